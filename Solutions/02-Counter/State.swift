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
    min(tasks, 1)...tasks
  }

  /// Returns an interleaving of two tasks that loses one of their increments.
  public func lostUpdateInterleaving() -> [CounterEvent] {
    [.read(1), .read(2), .write(1), .write(2)]
  }

  /// Increments the counter, awaits `pause` once (in either order), and returns the value that this
  /// call produced. One task's pause must not delay another task.
  public func increment(pausing pause: any Pause) async -> Int {
    await pause()
    value += 1
    return value
  }

  /// Increments the counter if `permission` is granted and the counter is below `limit`, and
  /// returns whether it did. One task's wait for permission must not delay another task.
  public func increment(upTo limit: Int, asking permission: any Permission) async -> Bool {
    // Check the limit after the await, because other tasks can increment while this one waits.
    guard await permission.ask(), value < limit else { return false }
    value += 1
    return true
  }

  // MARK: - Locks

  /// Acquires the lock. If it's held, tasks wait in first-in, first-out order.
  ///
  /// Throws `CancellationError`, without holding the lock, if the task is canceled while waiting.
  public func acquire() async throws {
    try Task.checkCancellation()
    guard isHeld else {
      isHeld = true
      return
    }
    let waiterID = nextWaiterID
    nextWaiterID += 1
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { waiters.append((waiterID, $0)) }
    } onCancel: {
      Task { await self.cancelWaiter(waiterID) }
    }
  }

  /// Releases the lock. The task that has waited longest gets it next.
  public func release() {
    if waiters.isEmpty {
      isHeld = false
    } else {
      // The lock passes straight to the waiter, so no other task can take it in between.
      waiters.removeFirst().continuation.resume()
    }
  }

  /// Handles the cancellation of the waiter with this ID.
  func cancelWaiter(_ waiterID: Int) {
    guard let index = waiters.firstIndex(where: { $0.id == waiterID }) else { return }
    waiters.remove(at: index).continuation.resume(throwing: CancellationError())
  }

  /// Returns the next number in the sequence 1, 2, 3, …, which is unique across all threads.
  ///
  /// `lastTicket` may be shared with other servers.
  public nonisolated func nextTicket() -> Int {
    lastTicket.withLock { last in
      last += 1
      return last
    }
  }

  /// Moves `amount` from `source` to `target` if `source` has enough, and returns whether it had
  /// enough. A transfer from an account to itself leaves the balance unchanged.
  public nonisolated func transfer(
    _ amount: Int, from source: any Account, to target: any Account
  ) async throws -> Bool {
    guard source.id != target.id else {
      try await source.acquire()
      defer { source.release() }
      return await source.read() >= amount
    }
    // Every transfer locks the lower ID first, so two transfers can't wait for each other.
    let first = source.id < target.id ? source : target
    let second = source.id < target.id ? target : source
    try await first.acquire()
    defer { first.release() }
    try await second.acquire()
    defer { second.release() }
    let balance = await source.read()
    guard balance >= amount else { return false }
    await source.write(balance - amount)
    await target.write(await target.read() + amount)
    return true
  }

  // MARK: - A counter per peer

  /// Sets this server's count to one more than the highest known count, and returns it.
  public func tick() -> Int {
    let next = (counts.values.max() ?? 0) + 1
    counts[id] = next
    return next
  }

  /// Records a peer's count, and replies with this server's own count.
  public func receive(_ request: Count) -> Count.Reply {
    counts[request.sender] = max(counts[request.sender] ?? 0, request.value)
    return Count.Reply(value: counts[id] ?? 0)
  }

  /// Records the count in a peer's reply.
  public func receive(_ reply: Count.Reply, from peer: ServerID) {
    counts[peer] = max(counts[peer] ?? 0, reply.value)
  }

  /// Ticks, sends the new count to all peers concurrently, and handles each reply as it arrives.
  /// Returns once every request has succeeded or failed.
  public func exchange() async {
    let request = Count(sender: id, value: tick())
    await withDiscardingTaskGroup { group in
      for peer in peers {
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer)
        }
      }
    }
  }

  // MARK: - Lock contention

  /// Evaluates a sample and adds the result to `total`, holding the lock as briefly as possible.
  /// Errors from `evaluate` propagate to the caller.
  public nonisolated func add(_ sample: any Sample, to total: any Account) async throws {
    let result = try await sample.evaluate()
    try await total.acquire()
    defer { total.release() }
    await total.write(await total.read() + result)
  }
}
