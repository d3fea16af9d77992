// Tests for Chapters/07-Clients/State.swift. Run them with `CHAPTER=7 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter07
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(7), .serialized) struct Chapter7 {
  let state: any ClientsContract.Type = underTest(State.self)

  @Test(.grades("7.1"))
  func `7.1 Deduplicating commands`() {
    var machine = state.machine.init(maxSessions: 10)
    let client = machine.register()
    let claim = SessionCommand(
      clientID: client, sequenceNumber: 1, lowestInFlight: 1,
      .compareAndSet(key: "seat", expected: nil, value: "taken"))

    #expect(machine.apply(claim) == .swapped(true))
    #expect(machine.apply(claim) == .swapped(true), "A retry gets the original response.")
  }

  @Test(.grades("7.2"))
  func `7.2 Discarding responses`() {
    var machine = state.machine.init(maxSessions: 10)
    let client = machine.register()
    func command(_ number: Int, _ operation: KeyValue.Operation) -> ClientRequest {
      .command(
        SessionCommand(clientID: client, sequenceNumber: number, lowestInFlight: number, operation))
    }
    let first = command(1, .compareAndSet(key: "x", expected: nil, value: "1"))

    #expect(machine.apply(first) == .swapped(true))
    #expect(machine.apply(command(2, .delete(key: "x"))) == .deleted(true))
    #expect(machine.apply(first) != .swapped(true), "The first response has been discarded.")

    let read = machine.apply(command(3, .get(key: "x")))
    #expect(read == .value(nil), "Even without its response, a late copy mustn't run again.")
  }

  @Test(.grades("7.3"))
  func `7.3 Evicting sessions`() throws {
    var machine = state.machine.init(maxSessions: 2)
    let active = try #require(machine.apply(.register).clientID)
    let idle = try #require(machine.apply(.register).clientID)
    func write(as client: Int) -> ClientRequest {
      .command(
        SessionCommand(
          clientID: client, sequenceNumber: 1, lowestInFlight: 1, .put(key: "x", value: "1")))
    }

    _ = machine.apply(write(as: active))
    _ = machine.apply(.register)

    #expect(machine.apply(write(as: active)) == .done)
    #expect(machine.apply(write(as: idle)) == .expired, "The least recently used session goes.")
  }

  @Test(.grades("7.4"))
  func `7.4 Retrying`() async throws {
    let cluster = try TestCluster(stateMachine: state.machine)
    let client = state.make(on: cluster)

    // S1 is down, and the others haven't elected a leader yet.
    cluster.crash(1)
    let response = await client.sendWithRetries(.register)

    #expect(response != nil)
  }

  @Test(.grades("7.5"))
  func `7.5 Sequence numbers`() async throws {
    let cluster = try TestCluster(stateMachine: state.machine)
    let client = state.make(on: cluster)

    let write = await client.execute(.put(key: "x", value: "1"))
    let read = await client.execute(.get(key: "x"))

    #expect(write == .done)
    #expect(read == .value("1"), "The second command isn't mistaken for a retry of the first.")
  }

  @Test(.grades("7.6"))
  func `7.6 The cluster`() async throws {
    let cluster = try TestCluster(stateMachine: state.machine)
    let transport = TestTransport(cluster)
    let client = state.init(servers: cluster.servers, network: transport, maxAttempts: 30)
    _ = await client.execute(.put(key: "x", value: "1"))

    transport.dropNextResponse()
    let response = await client.execute(.delete(key: "x"))

    #expect(response == .deleted(true), "The command is in the log twice, but it's applied once.")
  }
}

extension KeyValue.Response {
  fileprivate var clientID: Int? { if case .registered(let id) = self { id } else { nil } }
}
