public import Raft

/// The requirements for your `State` in chapter 2.
///
/// Some methods are `async` even though their critical sections need no `await`. If they were
/// synchronous, the compiler would rule out the race conditions that this chapter is about.
/// Starting in chapter 3, handlers are synchronous for exactly that reason.
public protocol CounterContract: Actor {
  init(id: ServerID, peers: [ServerID], network: any Network, lastTicket: any IntMutex)

  /// Returns the counter's possible values after `tasks` non-atomic increments (step 2.1).
  func finalValues(tasks: Int) -> ClosedRange<Int>
  /// Returns an interleaving of two tasks that loses one of their increments (step 2.1).
  func lostUpdateInterleaving() -> [CounterEvent]

  /// The counter's current value.
  var value: Int { get }
  /// Increments the counter and returns the new value. It must also call `pause` (step 2.2).
  func increment(pausing pause: any Pause) async -> Int

  /// Increments the counter if `permission` approves and the counter is below `limit` (step 2.3).
  /// Returns whether the counter was incremented.
  func increment(upTo limit: Int, asking permission: any Permission) async -> Bool

  /// Acquires the async lock. If another task holds it, this waits for `release` (step 2.4).
  func acquire() async throws
  /// Releases the async lock (step 2.4).
  func release()

  /// Returns the next ticket number (step 2.5).
  nonisolated func nextTicket() -> Int

  /// Moves `amount` between accounts, and returns whether the balance was sufficient (step 2.6).
  nonisolated func transfer(_ amount: Int, from source: any Account, to target: any Account)
    async throws -> Bool

  // MARK: Exchanging counts with peers (step 2.7)

  /// The highest known count for each server.
  var counts: [ServerID: Int] { get }
  /// Sets this server's count to one more than the highest known count, and returns the new count.
  func tick() -> Int
  /// Handles a peer's count, and replies with this server's own.
  func receive(_ request: Count) -> Count.Reply
  /// Handles a peer's reply.
  func receive(_ reply: Count.Reply, from peer: ServerID)
  /// Calls `tick()`, sends the new count to every peer, and records their replies.
  func exchange() async

  /// Evaluates a sample and adds the result to `total` (step 2.8).
  nonisolated func add(_ sample: any Sample, to total: any Account) async throws
}

/// One step in a non-atomic increment, which reads the counter, waits, and then writes it.
public enum CounterEvent: Hashable, Codable, Sendable, CustomStringConvertible {
  /// The given task reads the counter. Tasks are numbered from 1.
  case read(Int)
  /// The given task writes the value it read, plus one.
  case write(Int)

  public var description: String {
    switch self {
    case .read(let task): "read(\(task))"
    case .write(let task): "write(\(task))"
    }
  }
}

/// A delay that represents network or disk I/O. Other tasks can run in the meantime.
public protocol Pause: Sendable {
  /// Suspends the calling task for a while. Write the call as `await pause()`.
  func callAsFunction() async
}

/// A slow service that has to approve each increment.
public protocol Permission: Sendable {
  /// Waits for the service, and returns whether it approves.
  func ask() async -> Bool
}

/// An integer, initially 0, that's shared between threads and protected by a mutex.
///
/// This protocol lets the grader track who holds the lock. In your own projects, use
/// `Synchronization.Mutex`.
public protocol IntMutex: Sendable {
  /// Acquires the mutex, calls `body` with the integer, and releases the mutex.
  ///
  /// The mutex isn't reentrant, so calling this method from inside `body` deadlocks.
  func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result
}

/// A remote account balance, protected by an async lock.
///
/// Reads and writes take time, and you must hold the lock to perform them.
public protocol Account: Sendable {
  /// A number that no other account has.
  var id: Int { get }

  /// Acquires the lock. Waiting tasks are served in first-in, first-out order.
  ///
  /// - Throws: `CancellationError` if the task is canceled while waiting. In that case, the task
  ///   doesn't hold the lock.
  func acquire() async throws

  /// Releases the lock. Call this only from the task that holds the lock.
  func release()

  /// Returns the balance.
  func read() async -> Int
  /// Replaces the balance.
  func write(_ balance: Int) async
}

/// A measurement that's slow to evaluate. Several samples can be evaluated concurrently.
public protocol Sample: Sendable {
  /// Takes the measurement, and returns its value.
  func evaluate() async throws -> Int
}

/// A message that tells a peer the sender's current count (step 2.7).
public struct Count: Request, CustomStringConvertible {
  /// The server whose count this is.
  public let sender: ServerID
  /// The sender's count when it sent this message.
  public let value: Int

  /// Creates a message with a server's count.
  public init(sender: ServerID, value: Int) {
    self.sender = sender
    self.value = value
  }

  /// The peer's answer.
  public struct Reply: Hashable, Codable, Sendable, CustomStringConvertible {
    /// The peer's own count.
    public let value: Int

    /// Creates a reply with the peer's own count.
    public init(value: Int) { self.value = value }

    public var description: String { "Count.Reply(\(value))" }
  }

  public var description: String { "Count(\(value) from \(sender))" }
}
