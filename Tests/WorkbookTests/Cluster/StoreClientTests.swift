import Contracts
import Foundation
import Networking
import Server
import Simulator
import Testing

@testable import ClusterTools

@Suite(.concurrent) struct StoreClientTests {
  @Test(arguments: [
    (KeyValue.Operation.get(key: "a b"), ["GET", "a b"]),
    (.put(key: "größe", value: ""), ["SET", "größe", ""]), (.delete(key: "a"), ["DEL", "a"]),
    (.compareAndSet(key: "a", expected: "x", value: "z"), ["SET", "a", "z", "IFEQ", "x"]),
    (.compareAndSet(key: "a", expected: nil, value: "z"), ["SET", "a", "z", "NX"]),
  ])
  func `an operation is asked for as any client of Redis does`(
    _ operation: KeyValue.Operation, _ words: [String]
  ) {
    #expect(operation.redisArguments == words)
  }

  @Test func `a command with a number is asked for by that, and has the answer of its operation`() {
    let command = NumberedCommand(
      client: 3, number: 8, firstAwaited: 6, .compareAndSet(key: "a", expected: "x", value: "z"))
    let request = ClientRequest.command(command)
    #expect(request.redisArguments == ["ONCE", "3", "8", "6", "SET", "a", "z", "IFEQ", "x"])
    #expect(request.interpret(.null, from: "S1") == .answered(.swapped(false)))
    #expect(request.interpret(.error("EXPIRED gone"), from: "S1") == .answered(.expired))
    #expect(ClientRequest.register.redisArguments == ["REGISTER"])
    #expect(ClientRequest.register.interpret(.integer(3), from: "S1") == .answered(.registered(3)))
  }

  @Test func `an operation that failed is told apart from one with an unknown outcome`() {
    let get = KeyValue.Operation.get(key: "a")
    let put = KeyValue.Operation.put(key: "a", value: "1")
    let delete = KeyValue.Operation.delete(key: "a")
    let swap = KeyValue.Operation.compareAndSet(key: "a", expected: "1", value: "2")
    func meaning(_ operation: KeyValue.Operation, _ answer: RedisValue) -> StoreClient.Response {
      operation.interpret(answer, from: "S1")
    }
    #expect(meaning(put, .ok) == .answered(.done))
    #expect(meaning(delete, .integer(1)) == .answered(.deleted(true)))
    #expect(meaning(get, .text("1")) == .answered(.value("1")))
    #expect(meaning(get, .null) == .answered(.value(nil)))
    #expect(meaning(swap, .ok) == .answered(.swapped(true)))
    #expect(meaning(swap, .null) == .answered(.swapped(false)))
    #expect(meaning(put, .error("CLUSTERDOWN later")) == .retryable("later"))
    #expect(meaning(put, .error("TRYAGAIN later")) == .retryable("later"))
    #expect(meaning(put, .error("ERR no store")) == .rejected("no store"))
    #expect(meaning(put, .error("UNKNOWN ?")) == .unknown("?"))
    #expect(meaning(put, .error("MISMATCH no fit")) == .mismatched("no fit"))
    #expect(meaning(put, .null) == .unknown("S1 gave an answer that does not fit."))
  }

  @Test func `no client is sent on to another machine`() {
    #expect(StoreClient.redirectPort(in: .error("MOVED 9502 127.0.0.1:8102")) == 8_102)
    #expect(StoreClient.redirectPort(in: .error("MOVED 9502 192.0.2.1:8102")) == nil)
    #expect(StoreClient.redirectPort(in: .error("CLUSTERDOWN 9502 127.0.0.1:8102")) == nil)
    #expect(StoreClient.redirectPort(in: .text("MOVED 9502 127.0.0.1:8102")) == nil)
  }

  @Test func `a reply is read once it is whole`() throws {
    let text =
      "HTTP/1.1 404 Not Found\r\ncontent-length: 2\r\nConnection: close\r\n\r\n"
    #expect(NodeResponse(Array(text.utf8.dropLast())) == nil)
    #expect(NodeResponse(Array((text + "{").utf8)) == nil)
    let reply = try #require(NodeResponse(Array((text + "{}").utf8)))
    #expect(reply.status == 404 && !reply.keepsAlive)
    #expect(reply.body == Data("{}".utf8))
  }

  @Test func `a port is given once, also where no program has opened it yet`() throws {
    let all = try (1...5).flatMap { _ in
      var chance = SeededGenerator(seed: 2)
      return try #require(LoopbackPort.allocate(4, using: &chance))
    }
    #expect(Set(all).count == 20)
  }

  @Test func `where no program listens, nothing has happened`() throws {
    var chance = SeededGenerator(seed: 1)
    let ports = try #require(LoopbackPort.allocate(1, using: &chance))
    let client = StoreClient(ports: ports)
    let put = KeyValue.Operation.put(key: "a", value: "1")
    #expect(client.attempt(put, timeout: .seconds(5)) == .retryable("S1 is not there."))
  }
}
