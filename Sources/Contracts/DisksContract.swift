public import Raft

/// The requirements for your `State` in chapter 5: a server that persists its own state and
/// recovers it after a crash.
///
/// The host waits for `recover` to return before it starts timers or delivers messages. It then
/// passes each request to `handleRequest` and sends the reply. If either method throws, or the disk
/// fails, the host stops the server.
public protocol DisksContract: ReplicationContract {
  // MARK: Synchronous methods

  /// Encodes a change as a write-ahead log record that `decodeRecords(_:)` can decode.
  func encodeRecord(_ change: WALChange) -> [UInt8]

  /// Returns the changes in a write-ahead log and their length in bytes, ignoring any torn write.
  ///
  /// - Throws: `CorruptionError` if the file has corruption that a power failure can't explain.
  func decodeRecords(_ bytes: [UInt8]) throws -> (changes: [WALChange], validLength: Int)

  /// Returns the changes that turn `earlier` into `later`, or an empty array if they're equal.
  func changes(from earlier: PersistentState, to later: PersistentState) -> [WALChange]

  /// Returns the state that results from applying `changes` to a new server.
  ///
  /// - Throws: `LogGapError` if a change adds entries beyond the end of the log.
  func replay(_ changes: [WALChange]) throws -> PersistentState

  // MARK: Async methods

  /// Recovers the server's state from disk. If there are no files, the server starts fresh.
  func recover() async throws

  /// Persists the server's state, and returns once every change made before the call is durable.
  ///
  /// - Throws: An error if the disk fails during this call or has ever failed before.
  func persist() async throws

  /// Passes a request to its handler, and returns the reply once the server's state is durable.
  func handleRequest(_ request: AnyMessage) async throws -> AnyMessage?

  /// Replaces the write-ahead log with a new file that contains only the current state.
  ///
  /// The host may call this after `recover` and before the first request.
  func compactWAL() async throws
}

/// An error indicating file corruption that a power failure couldn't have caused.
public struct CorruptionError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The byte offset where the unreadable record starts.
  public let offset: Int
  public let reason: String

  public init(at offset: Int, _ reason: String) {
    self.offset = offset
    self.reason = reason
  }

  public var description: String { "corrupt at byte \(offset): \(reason)" }
}

/// An error indicating that entries are missing between the end of the log and the next change.
public struct LogGapError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The index of the last entry before the gap.
  public let last: LogIndex
  /// The index of the first entry after the gap.
  public let next: LogIndex

  public init(after last: LogIndex, before next: LogIndex) {
    self.last = last
    self.next = next
  }

  public var description: String { "the log ends at index \(last) but resumes at index \(next)" }
}
