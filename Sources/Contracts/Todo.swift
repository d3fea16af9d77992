/// A placeholder for code you haven't written yet.
///
/// It never returns, so it compiles wherever a value is expected. Reaching it isn't a failure: the
/// grader reports the step as "not implemented yet" and shows this file and line.
public func todo(_ step: String, path: String = #filePath, line: Int = #line) -> Never {
  Todo.reached(step, path, line)
}
