import Contracts
import Raft

/// The files of a server, as far as there is nothing new to say of them.
extension State {
  /// A snapshot as it stands in its file: behind a checksum.
  func file(of snapshot: Snapshot) -> [UInt8] {
    var bytes = snapshot.bytes
    bytes.insert(contentsOf: checksum(bytes).bytes, at: 0)
    return bytes
  }

  /// The snapshot that stands in a file.
  public func snapshot(in bytes: [UInt8]) throws -> Snapshot {
    guard bytes.count > 4, UInt32(bytes[..<4]) == checksum(bytes[4...]) else {
      throw Damage(at: 0, "the snapshot does not fit its checksum")
    }
    return try Snapshot(bytes[4...])
  }

  /// Gives a file new contents, all at once: the four calls of step 5.9.
  func write(_ bytes: [UInt8], toNew file: String) async throws {
    let draft = file + ".new"
    try await folder.cut(draft, to: 0)
    try await folder.append(bytes, to: draft)
    try await folder.sync(draft)
    try await folder.replace(file, with: draft)
    try await folder.syncFolder()
  }

  /// Writes the log's file anew: this term and vote, these entries, and nothing else.
  func writeLog(of state: PersistentState) async throws {
    let whole: [Change] = [
      .promise(term: state.currentTerm, votedFor: state.votedFor),
      .entries(state.log.entries, after: state.log.baseIndex),
    ]
    try await write(whole.flatMap(record), toNew: file)
  }

  /// A host may ask for a new file. Here a snapshot brings one.
  public func rewrite() async throws {
    takeSnapshot()
    try await save()
  }
}

/// The way to the peers: that of chapter 5, solved.
struct Door: Network {
  let server: State

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // What a leader sends may leave while its own disk writes: it has saved its term before, and a
    // snapshot has only what is committed.
    if request is RequestVote { try await server.save() }
    return try await server.wire.send(request, to: peer)
  }
}

/// The store of chapter 4, which also knows the clients of chapter 7: a command that comes again is
/// not carried out again.
public struct SessionStore: StateMachine {
  var values: [String: String] = [:]
  /// How many clients have registered: the next one gets the next number.
  var clients = 0
  /// Of each client, the number of its last command, and the answer.
  var last: [Int: (number: Int, answer: KeyValue.Answer)] = [:]

  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
    switch operation {
    case .put(let key, let value):
      values[key] = value
      return .done
    case .get(let key):
      return .value(values[key])
    case .delete(let key):
      return .deleted(values.removeValue(forKey: key) != nil)
    case .compareAndSet(let key, let expected, let value):
      guard values[key] == expected else { return .swapped(false) }
      values[key] = value
      return .swapped(true)
    }
  }

  /// Carries out what stands in a command. A client sends the next one when it has its answer.
  public mutating func apply(_ command: Command) -> KeyValue.Answer {
    switch ClientRequest(command) {
    case .register?:
      clients += 1
      return .registered(clients)
    case .command(let command)?:
      if let last = last[command.client], command.number <= last.number {
        return command.number == last.number ? last.answer : .expired
      }
      let answer = apply(command.operation)
      last[command.client] = (command.number, answer)
      return answer
    case nil:
      return KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
    }
  }

  public var contents: [UInt8] { makeContents() }

  struct NotAStore: Error {}

  /// The number that a text stands for.
  func number(_ text: String?) throws -> Int {
    guard let number = text.flatMap({ Int($0) }) else { throw NotAStore() }
    return number
  }
}
