internal import Foundation
internal import Grading

/// Which of a learner's functions a check called, and which of them it called last.
struct CallTrace: Sendable {
  /// The position of each traced function's last call among all calls, or 0 if it has none.
  private let lastCalls: [String: Int]

  /// A function that has made this many calls in one of its own is taken to be looping.
  private static let minCallsInLoop: Int = 1_000

  /// The size of the file that a program with this many traced functions writes.
  static func fileSize(functions count: Int) -> Int { count * MemoryLayout<Int>.size }

  /// Reads that file, in which each function has one integer.
  init(_ data: Data, keys: [String]) {
    let numbers: [Int] = data.withUnsafeBytes { bytes in
      keys.indices.map {
        bytes.loadUnaligned(fromByteOffset: $0 * MemoryLayout<Int>.size, as: Int.self)
      }
    }
    lastCalls = Dictionary(zip(keys, numbers), uniquingKeysWith: max)
  }

  /// Returns the position of a function's last call, or 0 if it has none or wasn't traced.
  func lastCall(of key: String) -> Int { lastCalls[key] ?? 0 }

  /// Returns the call that contains an endless loop, given a stack with its outermost call first.
  ///
  /// The functions inside a loop are entered on every pass, so their last calls come long after
  /// that of the function with the loop. If there's no such gap, the loop is in the innermost call.
  func loopingCall(in stack: [Suspect]) -> Suspect? {
    let calls: [Suspect] = stack.filter { lastCall(of: $0.key) > 0 }
    let beforeGap = zip(calls, calls.dropFirst()).reversed().first { caller, callee in
      lastCall(of: callee.key) - lastCall(of: caller.key) >= Self.minCallsInLoop
    }
    return beforeGap?.0 ?? calls.last
  }

  /// Returns false only if the function is known not to have run.
  func mayHaveRun(_ key: String) -> Bool { lastCalls[key] != 0 }
}
