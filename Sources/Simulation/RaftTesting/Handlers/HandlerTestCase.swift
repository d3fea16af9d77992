internal import Grading

/// A test case for a handler: the setup events, followed by the event under test.
struct HandlerTestCase: Hashable, Sendable {
  var path: EventPath
  /// For each event, the step that implements its handler.
  let steps: [Int]
}

/// A step's test cases in a form that decodes quickly. Initial states and events are deduplicated.
struct HandlerTestCaseTable: Codable {
  private struct Group: Codable {
    let rule: Rule
    let neededStep: Int
    /// One row per case: its initial state's index, its events' indices, and then its steps.
    let rows: [[Int]]
  }

  private var starts: [InitialState] = []
  private var events: [HandlerEvent] = []
  private var groups: [Group] = []

  /// - Parameter cases: The cases, grouped by rule and then by the latest step that they need.
  init(_ cases: [Rule: [Int: [HandlerTestCase]]]) {
    var startIndices: [InitialState: Int] = [:]
    var eventIndices: [HandlerEvent: Int] = [:]
    func index<Value>(of value: Value, _ indices: inout [Value: Int], _ values: inout [Value])
      -> Int
    {
      if let index = indices[value] { return index }
      indices[value] = values.count
      values.append(value)
      return values.count - 1
    }
    for (rule, byStep) in cases {
      for (neededStep, cases) in byStep {
        let rows = cases.map { testCase in
          [index(of: testCase.path.start, &startIndices, &starts)]
            + testCase.path.events.map { index(of: $0, &eventIndices, &events) } + testCase.steps
        }
        groups.append(Group(rule: rule, neededStep: neededStep, rows: rows))
      }
    }
  }

  var cases: [Rule: [Int: [HandlerTestCase]]] {
    var cases: [Rule: [Int: [HandlerTestCase]]] = [:]
    for group in groups {
      cases[group.rule, default: [:]][group.neededStep] = group.rows.map { row in
        let count = row.count / 2
        let path = EventPath(
          start: starts[row[0]], events: row[1...].prefix(count).map { events[$0] })
        return HandlerTestCase(path: path, steps: Array(row.suffix(count)))
      }
    }
    return cases
  }
}
