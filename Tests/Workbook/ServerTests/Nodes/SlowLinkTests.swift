import Contracts
import Foundation
import Networking
import Platform
import Raft
import Testing

@testable import Server

/// Requests on a connection whose other end reads only when the test lets it.
@Suite(.concurrent) struct SlowLinkTests {
  private func request(after index: LogIndex, term: Term = 1, count: Int = 2) -> AnyMessage {
    AnyMessage(
      AppendEntries(
        term: term, leaderID: 1, prevLogIndex: index, prevLogTerm: 1,
        entries: Array(repeating: LogEntry(term: 1, command: "x"), count: count)))
  }

  @Test func `a request in transit keeps its RPC alive, and its copies are held back`() async throws
  {
    let loop: EventLoop = try EventLoop()
    let listener: Listener = try Listener(
      address: #require(SocketAddress("127.0.0.1:0")), loop: loop)
    let ends: Locked<(sender: Connection?, receiver: Connection?)> = Locked((nil, nil))
    listener.onConnection = { connection in
      connection.isReading = false
      ends.withLock { $0.receiver = connection }
    }
    listener.start()
    Connection.connect(to: listener.address, on: loop) { result in
      let connection: Connection? = try? result.get()
      connection?.onOpen = { ends.withLock { $0.sender = connection } }
    }
    loop.start(threadName: "S1 and S2")
    defer { loop.stop() }
    let sender: Connection = try await eventually("a sender") { ends.value.sender }
    let receiver: Connection = try await eventually("a receiver") { ends.value.receiver }
    func onLoop<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
      await withCheckedContinuation { result in loop.execute { result.resume(returning: body()) } }
    }

    // No system buffers this much, so the request stays in transit.
    let (size, limits): (Int, NodeLimits) = (64 << 20, NodeLimits())
    let requests: Locked<OutgoingRequests> = Locked(OutgoingRequests())
    let copies: [Bool] = await onLoop {
      sender.send([UInt8](repeating: 0, count: size))
      return requests.withLock { requests in
        requests.add(PendingRPC(request(after: 4), peer: 2), id: 1, size: size, end: size, now: 0)
        requests.add(PendingRPC(request(after: 4), peer: 2), id: 2, size: 0, end: nil, now: 0)
        return [
          request(after: 4), request(after: 5), request(after: 6), request(after: 3),
          request(after: 4, term: 2), request(after: 4, count: 0),
        ].map { requests.isCopy($0, on: sender) }
      }
    }
    #expect(copies == [true, true, false, false, false, false])

    func deadlines(at now: Int64) async -> [Int64?] {
      await onLoop {
        requests.withLock { requests in
          requests.recordProgress(of: sender, now: now)
          return [1, 2].map { requests.deadline(of: $0, limits: limits) }
        }
      }
    }
    await onLoop { receiver.isReading = true }
    while await onLoop({ sender.deliveredByteCount < size }) { await Task.yield() }
    let wait: Int64 = limits.replyTimeout + Int64(size) * limits.timeoutPerByte
    #expect(await deadlines(at: 7) == [7 + wait, limits.lostRequestTimeout])
    await onLoop { sender.send([0]) }
    while await onLoop({ sender.deliveredByteCount <= size }) { await Task.yield() }
    #expect(await deadlines(at: 9) == [7 + wait, limits.lostRequestTimeout])
  }

  #if DEBUG
    @Test func `using a running loop from another thread traps`() async {
      await #expect(processExitsWith: .failure) {
        let loop: EventLoop = try EventLoop()
        loop.start(threadName: "loop")
        await withCheckedContinuation { result in loop.execute { result.resume() } }
        loop.after(1) {}
      }
    }
  #endif
}
