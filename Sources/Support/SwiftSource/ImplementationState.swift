/// How much of a function or a step the learner has written, as far as the source code shows.
///
/// Every command uses this definition. One that also grades the code lets the result outrank it.
package enum ImplementationState: Comparable, Sendable {
  /// None of the learner's code can run: the body starts with `todo`, or is still the placeholder.
  case unwritten
  /// Some of a step's functions are unwritten, and others aren't.
  case partlyWritten
  /// There's a `todo` among the learner's code, and only a run can tell whether it's reached.
  case callsTodo
  case written

  /// - Parameter isPlaceholder: Whether the body is the code that the skeleton starts with.
  package init(of function: SourceFile.Function, isPlaceholder: Bool = false) {
    let tokens: [Token] = function.tokens.filter(\.isActive)
    let firstTodo: Int? = tokens.indices.first { Self.isTodoCall(at: $0, in: tokens) }
    if isPlaceholder || firstTodo == 1 {
      self = .unwritten
    } else if let firstTodo, !Self.hasReturned(after: tokens[..<firstTodo]) {
      self = .callsTodo
    } else {
      self = .written
    }
  }

  /// Combines the states of a step's functions, or returns nil if it has none.
  package init?(combining states: [ImplementationState]) {
    guard let least = states.min() else { return nil }
    self = least == .unwritten && states.max() != .unwritten ? .partlyWritten : least
  }

  package var isStarted: Bool { self != .unwritten }
  package var hasUnwrittenFunction: Bool { self <= .partlyWritten }

  private static func isTodoCall(at index: Int, in tokens: [Token]) -> Bool {
    tokens[index].text == "todo" && tokens[..<index].last?.text != "."
      && tokens[(index + 1)...].prefix(2).map(\.text) == ["(", Token.literal]
  }

  /// Returns whether the start of a body has a complete `return` statement at its top level.
  private static func hasReturned(after start: ArraySlice<Token>) -> Bool {
    let body: ArraySlice<Token> = start.dropFirst()
    // Swift takes the line after a bare `return` as its value.
    guard body.last?.text != "return" else { return false }
    let isBalanced: Bool =
      body.count { Bracket($0.text) == .opening } == body.count { Bracket($0.text) == .closing }
    return isBalanced
      && body.indices(outsideBrackets: \.text).contains { body[$0].text == "return" }
  }
}

extension ReferenceSolution {
  /// Returns the state of the functions that a step introduces, or nil if the files have none.
  package func state(ofStep number: String, in files: [String: SourceFile]) -> ImplementationState?
  {
    let states: [ImplementationState] = regions.filter { $0.step == number }.flatMap { region in
      implementations(of: region, in: files).compactMap(\.declaration.function).map(region.state)
    }
    return ImplementationState(combining: states)
  }
}

extension ReferenceSolution.Region {
  /// Returns the state of a learner's version of this function.
  package func state(of function: SourceFile.Function) -> ImplementationState {
    ImplementationState(of: function, isPlaceholder: isPlaceholder(function))
  }
}

extension Declaration {
  /// The state of the body, for when there's no placeholder to compare it with.
  package var state: ImplementationState { body.map { ImplementationState(of: $0) } ?? .written }
}
