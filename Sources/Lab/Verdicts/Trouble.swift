/// Something that stands in the way, in a sentence. Exit code 1.
public struct Trouble: Error, Hashable, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
}
