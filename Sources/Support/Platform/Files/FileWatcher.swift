public import Foundation

/// Reports when any of a set of files is saved, added, removed, or renamed.
///
/// It polls ten times a second. Polling works on every platform and file system, whether the
/// editor writes in place or replaces the file.
public struct FileWatcher: Sendable {
  /// Listing folders costs far more than checking known files, so it's done once a second.
  private static let pollsPerListing: Int = 10

  private let files: @Sendable () -> [URL]

  /// - Parameter files: Lists the files to watch. It's called again to find new ones.
  public init(listing files: @escaping @Sendable () -> [URL]) { self.files = files }

  /// A stream with one element per save. Saves in quick succession are coalesced.
  public var changes: AsyncStream<Void> {
    let (changes, continuation) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    var known: [String] = paths
    var previous: [String] = stamps(of: known)
    let poller = Task {
      for poll in 1... {
        try await Task.sleep(for: .milliseconds(100))
        if poll.isMultiple(of: Self.pollsPerListing) { known = paths }
        var current: [String] = stamps(of: known)
        guard current != previous else { continue }
        // A save can take several writes, so wait until the file stops changing.
        repeat {
          previous = current
          try await Task.sleep(for: .milliseconds(40))
          known = paths
          current = stamps(of: known)
        } while current != previous
        continuation.yield()
      }
    }
    continuation.onTermination = { _ in poller.cancel() }
    return changes
  }

  /// A value that changes with every save, even one that leaves the text as it was.
  package var stamps: [String] { stamps(of: paths) }

  private var paths: [String] { files().map(\.path) }

  private func stamps(of paths: [String]) -> [String] {
    paths.map { FileStamp.stamp(forFile: $0) ?? $0 }
  }
}
