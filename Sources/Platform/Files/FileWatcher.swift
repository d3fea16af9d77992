public import Foundation

/// Reports when any of the given files is saved.
///
/// It polls twenty times a second. Polling works on every platform and file system, whether the
/// editor writes in place or replaces the file.
public struct FileWatcher: Sendable {
  private let files: [URL]

  public init(_ files: [URL]) { self.files = files }

  /// A stream with one element per save. Saves in quick succession are coalesced.
  public var changes: AsyncStream<Void> {
    let (changes, continuation) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    var previous = stamps
    let poller = Task {
      while true {
        try await Task.sleep(for: .milliseconds(50))
        var current = stamps
        guard current != previous else { continue }
        // A save can take several writes, so wait until the file stops changing.
        repeat {
          previous = current
          try await Task.sleep(for: .milliseconds(40))
          current = stamps
        } while current != previous
        continuation.yield()
      }
    }
    continuation.onTermination = { _ in poller.cancel() }
    return changes
  }

  private struct Stamp: Hashable {
    let modified: Date?
    let size: UInt64?
    let inode: UInt64?
  }

  private var stamps: [Stamp] {
    files.map { file in
      let attributes = try? FileManager.default.attributesOfItem(atPath: file.path)
      return Stamp(
        modified: attributes?[.modificationDate] as? Date,
        size: (attributes?[.size] as? NSNumber)?.uint64Value,
        inode: (attributes?[.systemFileNumber] as? NSNumber)?.uint64Value)
    }
  }
}
