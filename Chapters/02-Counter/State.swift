// If your code doesn't compile, run `swift run workbook check 2`, which explains the error.

import Contracts
import Raft

/// Chapter 2: a counter shared by many tasks.
public actor State: CounterContract {
  /// This server's ID.
  let id: ServerID
  /// The other servers in the cluster.
  let peers: [ServerID]
  /// The network for sending requests to peers.
  let network: any Network

  /// The shared counter (2.2 and 2.3).
  public var value = 0
  /// The last ticket number issued, behind a mutex (2.5).
  let lastTicket: any IntMutex
  /// The highest known count for each server, including this one (2.7).
  public var counts: [ServerID: Int]

  // The async lock (2.4).

  /// Whether a task holds the lock.
  var isHeld = false
  /// The tasks that are waiting for the lock, oldest first.
  var waiters: [(id: Int, continuation: CheckedContinuation<Void, any Error>)] = []
  /// The ID for the next task that has to wait.
  var nextWaiterID = 0

  public init(id: ServerID, peers: [ServerID], network: any Network, lastTicket: any IntMutex) {
    self.id = id
    self.peers = peers
    self.network = network
    self.lastTicket = lastTicket
    counts = [id: 0]
  }

  // MARK: - Lost updates

  /// Returns the range of possible final values when `tasks` tasks each read the counter, wait, and
  /// then write the value they read plus one.
  public func finalValues(tasks: Int) -> ClosedRange<Int> {
    // TODO: 2.1 Work out the lowest and the highest value that the counter can end up with.
    todo("2.1 Predicting a race")
  }

  /// Returns an interleaving of two tasks that loses one of their increments.
  public func lostUpdateInterleaving() -> [CounterEvent] {
    // TODO: 2.1 Order two tasks' reads and writes so that the counter ends at 1.
    todo("2.1 Predicting a race")
  }

  /// Increments the counter, awaits `pause` once (in either order), and returns the value that this
  /// call produced. One task's pause must not delay another task.
  public func increment(pausing pause: any Pause) async -> Int {
    // TODO: 2.2 Increment the counter and pause, without ever losing an update.
    todo("2.2 Atomic updates")
  }

  /// Increments the counter if `permission` is granted and the counter is below `limit`, and
  /// returns whether it did. One task's wait for permission must not delay another task.
  public func increment(upTo limit: Int, asking permission: any Permission) async -> Bool {
    // TODO: 2.3 Increment only with permission, and never let the counter exceed `limit`.
    todo("2.3 Reentrancy")
  }

  // MARK: - Locks

  /// Acquires the lock. If it's held, tasks wait in first-in, first-out order.
  ///
  /// Throws `CancellationError`, without holding the lock, if the task is canceled while waiting.
  public func acquire() async throws {
    // TODO: 2.4 Optional: take the lock, or wait your turn. A canceled task must stop waiting.
    todo("2.4 An async lock")
  }

  /// Releases the lock. The task that has waited longest gets it next.
  public func release() {
    // TODO: 2.4 Optional: give up the lock, without letting a new task jump the queue.
    todo("2.4 An async lock")
  }

  /// Handles the cancellation of the waiter with this ID.
  func cancelWaiter(_ waiterID: Int) {
    // TODO: 2.4 Optional: end this task's wait with an error, unless it already has the lock.
    todo("2.4 An async lock")
  }

  /// Returns the next number in the sequence 1, 2, 3, …, which is unique across all threads.
  ///
  /// `lastTicket` may be shared with other servers.
  public nonisolated func nextTicket() -> Int {
    // TODO: 2.5 Optional: issue the next number, so that no two threads ever get the same one.
    todo("2.5 A thread-safe counter")
  }

  /// Moves `amount` from `source` to `target` if `source` has enough, and returns whether it had
  /// enough. A transfer from an account to itself leaves the balance unchanged.
  public nonisolated func transfer(
    _ amount: Int, from source: any Account, to target: any Account
  ) async throws -> Bool {
    // TODO: 2.6 Optional: move the money atomically, in a way that can't deadlock with another
    // transfer.
    todo("2.6 Lock ordering")
  }

  // MARK: - A counter per peer

  /// Sets this server's count to one more than the highest known count, and returns it.
  public func tick() -> Int {
    // TODO: 2.7 Move your own count past every count that you know.
    todo("2.7 A counter per peer")
  }

  /// Records a peer's count, and replies with this server's own count.
  public func receive(_ request: Count) -> Count.Reply {
    // TODO: 2.7 Learn the sender's count, and reply with yours. The request may be stale.
    todo("2.7 A counter per peer")
  }

  /// Records the count in a peer's reply.
  public func receive(_ reply: Count.Reply, from peer: ServerID) {
    // TODO: 2.7 Learn the peer's count. The reply may be stale.
    todo("2.7 A counter per peer")
  }

  /// Ticks, sends the new count to all peers concurrently, and handles each reply as it arrives.
  /// Returns once every request has succeeded or failed.
  public func exchange() async {
    // TODO: 2.7 Tick, and exchange counts with every peer. A slow peer must not delay the others.
    todo("2.7 A counter per peer")
  }

  // MARK: - Lock contention

  /// Evaluates a sample and adds the result to `total`, holding the lock as briefly as possible.
  /// Errors from `evaluate` propagate to the caller.
  public nonisolated func add(_ sample: any Sample, to total: any Account) async throws {
    // TODO: 2.8 Add the sample's result to the total, without making other samples wait for it.
    todo("2.8 Lock contention")
  }
}
