internal import Foundation

/// Which of a learner's functions a check called, and in what order.
struct CallTrace: Sendable {
  /// The positions of a function's first and last calls among all calls, or 0 if it has none.
  struct Calls: Sendable {
    let first, last: Int
  }

  /// The calls of each function that was traced, by key.
  private let calls: [String: Calls]

  /// The size of the file that a program with this many traced functions writes.
  static func fileSize(functions count: Int) -> Int { 2 * count * MemoryLayout<Int>.size }

  /// Reads that file, in which each function has two integers.
  init(_ data: Data, keys: [String]) {
    let numbers = data.withUnsafeBytes { bytes in
      (0..<2 * keys.count).map {
        bytes.loadUnaligned(fromByteOffset: $0 * MemoryLayout<Int>.size, as: Int.self)
      }
    }
    let all = keys.indices.map { Calls(first: numbers[2 * $0], last: numbers[2 * $0 + 1]) }
    calls = Dictionary(zip(keys, all)) { $0.last > $1.last ? $0 : $1 }
  }

  /// Returns a function's calls, or nil if it wasn't traced.
  subscript(key: String) -> Calls? { calls[key] }

  /// Returns false only if the function is known not to have run.
  func mayHaveRun(_ key: String) -> Bool { calls[key]?.last != 0 }
}
