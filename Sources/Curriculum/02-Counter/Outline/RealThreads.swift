internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// Real threads on real cores. Shown and not graded: no two runs are the same.
public enum RealThreads {
  private static let threadCount = 4
  private static let incrementsPerThread = 1_000_000

  /// What four threads make of a counter without protection, and of one behind a mutex.
  ///
  /// The first loads and stores atomically, so that losing is all it does: without atomics, two
  /// threads at one variable have no meaning at all in Swift.
  public static func lines() -> [String] {
    let loose = Atomic(0)
    let looseEnd = run {
      loose.store(loose.load(ordering: .relaxed) + 1, ordering: .relaxed)
    } reading: {
      loose.load(ordering: .relaxed)
    }
    let guarded = Mutex(0)
    let guardedEnd = run {
      guarded.withLock { $0 += 1 }
    } reading: {
      guarded.withLock { $0 }
    }
    let due = threadCount * incrementsPerThread
    return [
      "\(threadCount) real threads add one to a counter, \(grouped(incrementsPerThread)) times each.",
      "",
      line("load, then store", looseEnd, due),
      line("Mutex.withLock", guardedEnd, due),
      "",
      looseEnd == due
        ? "Nothing was lost this time. That proves nothing: run it again."
        : "The threads took turns by chance, so the next run loses another number.",
      "The simulator chooses: swift run workbook explore 2 --seed 7",
    ]
  }

  private static func line(_ name: String, _ end: Int, _ due: Int) -> String {
    let name = name.padded(to: 18)
    let lost = due - end
    return "  \(name) \(grouped(end)) of \(grouped(due)), "
      + (lost == 0 ? "none lost" : "\(grouped(lost)) lost")
  }

  /// Calls `increment` as often as said on each thread, waits for all, and reads the end.
  ///
  /// No thread begins before all are running. Else the first is done before the last is there, and
  /// nothing is lost.
  private static func run(
    _ increment: @escaping @Sendable () -> Void, reading end: () -> Int
  ) -> Int {
    let running = DispatchGroup()
    let arrived = Atomic(0)
    for _ in 0..<threadCount {
      running.enter()
      Thread {
        arrived.add(1, ordering: .relaxed)
        while arrived.load(ordering: .relaxed) < threadCount {}
        for _ in 0..<incrementsPerThread { increment() }
        running.leave()
      }.start()
    }
    running.wait()
    return end()
  }

  /// A number with its thousands apart: "400,000".
  private static func grouped(_ number: Int) -> String {
    var digits = Array(String(number))
    for index in stride(from: digits.count - 3, to: 0, by: -3) { digits.insert(",", at: index) }
    return String(digits)
  }
}
