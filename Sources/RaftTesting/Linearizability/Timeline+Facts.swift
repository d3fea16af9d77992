public import Grading
public import Tracing

extension Timeline {
  /// One fact per operation, drawn as a bar.
  public var facts: [Fact] {
    zip(operations, bars).map { Fact($0.client, "\($1)   \($0.text)") }
  }
}

extension LinearizabilityChecker.Violation {
  public var facts: [Fact] { timeline.facts }
}
