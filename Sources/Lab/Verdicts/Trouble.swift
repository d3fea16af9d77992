/// Something that stands in the way, in a sentence. A command that ends with it exits with 1.
public struct Trouble: Error, Hashable, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
}
