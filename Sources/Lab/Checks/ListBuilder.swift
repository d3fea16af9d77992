/// Makes a list of what is written one below the other: single elements, and lists of them.
@resultBuilder package enum ListBuilder<Element> {
  package static func buildExpression(_ element: Element) -> [Element] { [element] }
  package static func buildExpression(_ elements: [Element]) -> [Element] { elements }
  package static func buildBlock(_ parts: [Element]...) -> [Element] { parts.flatMap(\.self) }
}

/// The checks of a step, in the order in which they are made.
package typealias Checks = ListBuilder<Check>

extension ListBuilder<Check> {
  package typealias Defaults = (call: String, section: String)

  /// As the first line of a list: the call that its checks judge, and where their rules come from.
  /// A check that names its own call or section keeps it.
  package static func all(calling call: String = "", section: String = "") -> Defaults {
    (call, section)
  }

  package static func buildExpression(_ defaults: Defaults) -> Defaults { defaults }

  package static func buildBlock(_ defaults: Defaults, _ parts: [Check]...) -> [Check] {
    parts.joined().map { $0.calling(defaults.call, section: defaults.section) }
  }
}
