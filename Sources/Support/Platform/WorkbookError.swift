/// An error with a message for the user. A command that throws this error exits with status 1.
public struct WorkbookError: Error, Hashable, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
}
