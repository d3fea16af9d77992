import Contracts
import Raft

/// A state machine that sells each seat at most once.
///
/// It passes other commands to the key-value store, so the chapter's steps still pass.
public struct Theater: StateMachine {
  /// The customer who holds each seat that has been sold.
  private(set) var holders: [Int: String] = [:]
  private var store: KeyValueStore = KeyValueStore()

  public init() {}

  /// Applies a command such as "book 7 ann", and responds with the name of the seat's holder.
  ///
  /// A Boolean wouldn't be safe to retry: a customer whose first response was lost would be told
  /// that the seat is taken, without learning that it's theirs.
  public mutating func apply(_ command: Command) -> KeyValue.Response {
    let words = command.text.split(separator: " ")
    guard words.count == 3, words[0] == "book", let seat = Int(words[1]) else {
      return store.apply(command)
    }
    if holders[seat] == nil { holders[seat] = String(words[2]) }
    return .value(holders[seat])
  }

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    store.apply(operation)
  }
}
