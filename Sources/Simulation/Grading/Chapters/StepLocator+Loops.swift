internal import SwiftSource

/// Finds the loop that a stopped thread was in, even if its backtrace lacks that loop's frame.
extension StepLocator {
  /// Returns whether a position is inside a loop that may never end.
  ///
  /// A function's first line stands for a frame that has no line, which can be anywhere in it.
  func isInUnboundedLoop(_ position: SourcePosition) -> Bool {
    guard let member = declaration(at: position) else { return false }
    return member.unboundedLoops.contains {
      $0.contains(position.line) || member.line == position.line
    }
  }

  /// Returns the start of the function that a line calls, if just one has an unbounded loop.
  func loopingCallee(at position: SourcePosition) -> SourcePosition? {
    guard let caller = declaration(at: position) else { return nil }
    var callees: [SourcePosition] = []
    for (path, source) in files {
      for callee in source.declarations
      where callee.isFunction && callee.key != caller.key && !callee.unboundedLoops.isEmpty
        && mayCall(callee, from: position)
      {
        callees.append(SourcePosition(file: path, line: callee.line))
      }
    }
    return callees.count == 1 ? callees[0] : nil
  }

  /// Returns the call that's missing between two frames, if just one function's loop fits there.
  ///
  /// - Parameter outer: The frame after `inner`, or nil if that's the grader's.
  func loopingCall(between inner: SourcePosition, and outer: SourcePosition?) -> SourcePosition? {
    guard let callee = declaration(at: inner), !mayCall(callee, from: outer) else { return nil }
    var calls: [SourcePosition] = []
    for (path, source) in files {
      for caller in source.declarations
      where !caller.isType && caller.key != callee.key && mayCall(caller, from: outer) {
        let lines: [SourcePosition] = caller.unboundedLoops.joined().map {
          SourcePosition(file: path, line: $0)
        }
        if let call = lines.first(where: { mayCall(callee, from: $0) }) { calls.append(call) }
      }
    }
    return calls.count == 1 ? calls[0] : nil
  }

  /// Returns whether a line names a member. Nil stands for the grader, which can call public ones.
  private func mayCall(_ member: Declaration, from position: SourcePosition?) -> Bool {
    guard let position else { return member.has("public") }
    let line: [Token] = declaration(at: position)?.tokens.filter { $0.line == position.line } ?? []
    return ![member].used(in: line[...]).isEmpty
  }
}
