/// A step's chapter and its position in that chapter, written as "1.4".
public struct StepID: Hashable, Codable, Comparable, Sendable, LosslessStringConvertible {
  public let chapter: Int
  public let position: Int

  public init?(_ text: String) {
    self.init(prefixOf: text)
    guard description == text else { return nil }
  }

  /// Parses the step that begins a heading or rule ID, such as "1.3 Task groups" or "1.3.order".
  public init?(prefixOf text: some StringProtocol) {
    let numbers = text.prefix { $0 != " " }.split(separator: ".").map { Int($0) }
    guard numbers.count >= 2, let chapter = numbers[0], let position = numbers[1] else {
      return nil
    }
    (self.chapter, self.position) = (chapter, position)
  }

  public var description: String { "\(chapter).\(position)" }

  public static func < (left: StepID, right: StepID) -> Bool {
    (left.chapter, left.position) < (right.chapter, right.position)
  }
}

extension StepID: ExpressibleByStringLiteral {
  public init(stringLiteral text: String) {
    guard let id = StepID(prefixOf: text) else { preconditionFailure("'\(text)' isn't a step") }
    self = id
  }
}
