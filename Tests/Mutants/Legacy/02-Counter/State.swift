import Contracts
import Raft

/// Chapter 2: a counter shared by many tasks.
public actor State: CounterChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let tickets: any Guarded

  /// The counter for steps 2.2 and 2.3.
  public var value = 0

  // 2.4: whether the lock is held, and the tasks waiting for it, oldest first.
  var isHeld = false
  var queue: [(ticket: Int, continuation: CheckedContinuation<Void, any Error>)] = []
  var nextInQueue = 0

  /// 2.7: the highest known count for each server, including this one.
  public var counters: [ServerID: Int]

  public init(id: ServerID, peers: [ServerID], network: any Network, tickets: any Guarded) {
    self.id = id
    self.peers = peers
    self.network = network
    self.tickets = tickets
    counters = [id: 0]
  }

  // MARK: - Lost updates

  /// Returns the range of possible final values when `tasks` tasks each read the counter, wait, and
  /// then write the value they read plus one.
  public func finalValues(tasks: Int) -> ClosedRange<Int> {
    // BEGIN 2.1 Predicting a race
    min(tasks, 1)...tasks
    // END 2.1
  }

  /// Returns an interleaving of two tasks that loses one of their increments.
  public func losingSchedule() -> [CounterEvent] {
    // BEGIN 2.1 Predicting a race
    [.read(1), .read(2), .write(1), .write(2)]
    // END 2.1
  }

  /// Increments the counter, awaits `pause` once (in either order), and returns the value that this
  /// call produced. One task's pause must not delay another task.
  public func increment(pausing pause: any Pause) async -> Int {
    // BEGIN 2.2 Atomic updates
    await pause()
    value += 1
    return value
    // END 2.2
  }

  /// Increments the counter if `permission` is granted and the counter is below `limit`, and
  /// returns whether it did. One task's wait for permission must not delay another task.
  public func increment(upTo limit: Int, asking permission: any Permission) async -> Bool {
    // BEGIN 2.3 Reentrancy
    guard await permission.ask(), value < limit else { return false }
    value += 1
    return true
    // END 2.3
  }

  // MARK: - Locks

  /// Acquires the lock. If it's held, tasks wait in first-in, first-out order.
  ///
  /// Throws `CancellationError`, without holding the lock, if the task is canceled while waiting.
  public func acquire() async throws {
    // BEGIN 2.4 An async lock
    try Task.checkCancellation()
    guard isHeld else {
      isHeld = true
      return
    }
    let ticket = nextInQueue
    nextInQueue += 1
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { queue.append((ticket, $0)) }
    } onCancel: {
      Task { await self.leaveQueue(ticket) }
    }
    // END 2.4
  }

  /// Releases the lock. The task that has waited longest gets it next.
  public func release() {
    // BEGIN 2.4 An async lock
    if queue.isEmpty {
      isHeld = false
    } else {
      queue.removeFirst().continuation.resume()
    }
    // END 2.4
  }

  /// Handles the cancellation of the waiter with this ticket.
  func leaveQueue(_ ticket: Int) {
    // BEGIN 2.4 An async lock
    guard let index = queue.firstIndex(where: { $0.ticket == ticket }) else { return }
    queue.remove(at: index).continuation.resume(throwing: CancellationError())
    // END 2.4
  }

  /// Returns the next number in the sequence 1, 2, 3, …, which is unique across all threads.
  ///
  /// `tickets` holds the last number issued and may be shared with other servers.
  public nonisolated func nextTicket() -> Int {
    // BEGIN 2.5 A thread-safe counter
    tickets.withLock { last in
      last += 1
      return last
    }
    // END 2.5
  }

  /// Moves `amount` from `source` to `target` if `source` has enough, and returns whether it had
  /// enough. A transfer from an account to itself leaves the balance unchanged.
  public nonisolated func transfer(
    _ amount: Int, from source: any Account, to target: any Account
  ) async throws -> Bool {
    // BEGIN 2.6 Lock ordering
    guard source.id != target.id else {
      try await source.acquire()
      defer { source.release() }
      return await source.read() >= amount
    }
    let (first, second) = source.id < target.id ? (source, target) : (target, source)
    try await first.acquire()
    defer { first.release() }
    try await second.acquire()
    defer { second.release() }
    let balance = await source.read()
    guard balance >= amount else { return false }
    await source.write(balance - amount)
    await target.write(await target.read() + amount)
    return true
    // END 2.6
  }

  // MARK: - A counter per peer

  /// Sets this server's count to one more than the highest known count, and returns it.
  public func tick() -> Int {
    // BEGIN 2.7 A counter per peer
    let next = (counters.values.max() ?? 0) + 1
    counters[id] = next
    return next
    // END 2.7
  }

  /// Records a peer's count, and replies with this server's own count.
  public func receive(_ request: Count) -> Count.Reply {
    // BEGIN 2.7 A counter per peer
    counters[request.sender] = max(counters[request.sender] ?? 0, request.value)
    return Count.Reply(value: counters[id] ?? 0)
    // END 2.7
  }

  /// Records the count in a peer's reply.
  public func receive(_ reply: Count.Reply, from peer: ServerID) {
    // BEGIN 2.7 A counter per peer
    counters[peer] = max(counters[peer] ?? 0, reply.value)
    // END 2.7
  }

  /// Ticks, sends the new count to all peers concurrently, and handles each reply as it arrives.
  /// Returns once every request has succeeded or failed.
  public func exchange() async {
    // BEGIN 2.7 A counter per peer
    let request = Count(sender: id, value: tick())
    await withDiscardingTaskGroup { group in
      for peer in peers {
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer)
        }
      }
    }
    // END 2.7
  }

  // MARK: - Lock contention

  /// Evaluates a sample and adds the result to `total`, holding the lock as briefly as possible.
  /// Errors from `evaluate` propagate to the caller.
  public nonisolated func add(_ sample: any Sample, to total: any Account) async throws {
    // BEGIN 2.8 Lock contention
    let result = try await sample.evaluate()
    try await total.acquire()
    defer { total.release() }
    await total.write(await total.read() + result)
    // END 2.8
  }
}
