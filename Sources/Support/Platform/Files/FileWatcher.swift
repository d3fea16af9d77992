public import Foundation

/// Reports when any of a set of files is saved, added, removed, or renamed.
///
/// It polls twenty times a second. Polling works on every platform and file system, whether the
/// editor writes in place or replaces the file.
public struct FileWatcher: Sendable {
  private let files: @Sendable () -> [URL]

  /// - Parameter files: Lists the files to watch. It's called for every poll.
  public init(listing files: @escaping @Sendable () -> [URL]) { self.files = files }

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

  /// A value that changes with every save, even one that leaves the text as it was.
  package var stamps: [String] { files().map { FileStamp.stamp(forFile: $0.path) ?? $0.path } }
}
