public import Raft

/// The operations and responses of the key-value store that the servers replicate.
///
/// Raft never interprets commands, so the store is separate from it (Raft, §2). See `Command` for
/// the other kinds of commands that can appear in the log.
public enum KeyValue {
  /// A request to read or write one key.
  public enum Operation: Hashable, Codable, Sendable {
    /// Sets the key's value.
    case put(key: String, value: String)
    /// Reads the key's value.
    case get(key: String)
    /// Removes the key.
    case delete(key: String)
    /// Sets the key to `value` if its current value is `expected`, where nil means absent.
    case compareAndSet(key: String, expected: String?, value: String)
  }

  /// The state machine's response to a command.
  public enum Response: Hashable, Codable, Sendable {
    /// The response to a put.
    case done
    /// The response to a get, or nil if the key has no value.
    case value(String?)
    /// The response to a delete: whether the key had a value.
    case deleted(Bool)
    /// The response to a compare-and-set: whether the value matched and was replaced.
    case swapped(Bool)
    /// The store didn't recognize the command, so nothing changed.
    case notUnderstood
    /// The client has been registered with this ID (chapter 7).
    case registered(Int)
    /// The session or this command's cached response has expired (chapter 7).
    ///
    /// This attempt had no effect, but an earlier one may have, so the outcome is unknown.
    case expired
  }
}

/// A replicated state machine: every server applies the same commands in the same order (Raft, §2).
///
/// It must be deterministic, so its state can't depend on anything but the commands.
public protocol StateMachine: Sendable {
  /// Creates a state machine that has applied no commands.
  init()

  /// Applies an operation and returns the response.
  mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response

  /// Applies a log command. By default, this decodes the command as an operation.
  mutating func apply(_ command: Command) -> KeyValue.Response
}

extension StateMachine {
  /// Applies the operation in a command, or returns `.notUnderstood` if it doesn't hold one.
  public mutating func apply(_ command: Command) -> KeyValue.Response {
    KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }
}

/// A state machine that can be saved to and restored from a snapshot (Raft, §7).
public protocol SnapshottableStateMachine: StateMachine {
  /// The serialized state, including everything that future responses depend on.
  func serialize() -> [UInt8]

  /// Restores a state machine from its serialized state, or throws if the bytes aren't valid.
  init(serialized: [UInt8]) throws
}

/// The outcome of a client's command.
public enum Outcome: Hashable, Codable, Sendable {
  /// The command was committed and applied, and this is the state machine's response.
  case applied(KeyValue.Response)
  /// The server didn't append the command. `leader` is the current leader, if known.
  ///
  /// Usually, the server isn't the leader. In chapter 10, a leader also rejects a configuration
  /// change that's invalid or can't start yet, and then `leader` is its own ID.
  case refused(leader: ServerID?)
  /// The server lost leadership while the command was pending. The command might still be applied.
  case unknown
}
