public import Contracts
import Platform
public import Raft

extension CounterContract {
  /// Returns S1, whose peers reply after one second.
  ///
  /// - Parameter peerCounts: The peers, each with the count that it reports.
  public static func make(peerCounts: [ServerID: Int] = [:]) -> Self {
    Self(
      id: 1, peers: peerCounts.keys.sorted(), network: CountNetwork(counts: peerCounts),
      lastTicket: TestMutex())
  }
}

struct CountNetwork: Network {
  let counts: [ServerID: Int]

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try await advanceTime(by: .seconds(1))
    guard let reply = counts[peer].map(Count.Reply.init) as? R.Reply else { throw RPCTimeout(peer) }
    return reply
  }
}

private struct TestMutex: IntMutex {
  private let value: Locked<Int> = Locked(0)

  func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result { value.withLock(body) }
}

/// A pause of one second.
public struct TestPause: Pause {
  public init() {}

  public func callAsFunction() async { try? await advanceTime(by: .seconds(1)) }
}

/// A permission that's granted after one second.
public struct TestPermission: Permission {
  public init() {}

  public func ask() async -> Bool { (try? await advanceTime(by: .seconds(1))) != nil }
}

/// A sample that takes one second to evaluate.
public struct TestSample: Sample {
  private let value: Int

  public init(_ value: Int) { self.value = value }

  public func evaluate() async throws -> Int {
    try await advanceTime(by: .seconds(1))
    return value
  }
}

/// An account on which acquiring, reading and writing each take a millisecond.
public struct TestAccount: Account {
  /// A place in the lock's queue. Its stream ends when it reaches the front.
  private final class Ticket: Sendable {
    let turn: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) =
      AsyncStream.makeStream()
  }

  public let id: Int
  private let storedBalance: Locked<Int>
  /// The lock's holder, followed by the tasks that are waiting.
  private let queue: Locked<[Ticket]> = Locked([])

  public init(id: Int, balance: Int) {
    self.id = id
    storedBalance = Locked(balance)
  }

  public var balance: Int { storedBalance.value }

  public func acquire() async throws {
    try await advanceTime(by: .milliseconds(1))
    let ticket = Ticket()
    queue.withLock { $0.append(ticket) }
    queue.value.first?.turn.continuation.finish()
    for await _ in ticket.turn.stream {}
    guard Task.isCancelled else { return }
    leaveQueue(ticket)
    throw CancellationError()
  }

  public func release() { leaveQueue(queue.value.first) }

  public func read() async -> Int {
    try? await advanceTime(by: .milliseconds(1))
    return balance
  }

  public func write(_ balance: Int) async {
    try? await advanceTime(by: .milliseconds(1))
    storedBalance.withLock { $0 = balance }
  }

  private func leaveQueue(_ ticket: Ticket?) {
    queue.withLock { $0.removeAll { $0 === ticket } }
    queue.value.first?.turn.continuation.finish()
  }
}
