internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting

/// What the chapter opens with, told of the servers of chapter 4 and of clients without numbers.
extension ClientsChecks {
  static func explore(_ shown: RunOptions) throws -> RunOutput? {
    var options = ClusterOptions()
    options.isTraced = true
    let run = ClusterRun(
      Array(repeating: ModelNode.self, count: 3), seed: 1, duration: .zero,
      options: options)
    let outcome = try run.outcome { cluster in
      let scene = ClusterHarness(cluster, ClientsScenario.properties)
      let leader = try await scene.waitForLeader("after the start")
      /// A client that asks until it has an answer.
      func client(losing answers: Set<Int>) -> ClusterHarness.ClientCall {
        let door = SimulatedClientNetwork(to: cluster, droppingResponses: answers)
        return { operation in
          for _ in 1...20 {
            let outcome = try? await door.submit(operation.command, to: leader)
            if case .applied(let answer) = outcome { return answer }
          }
          return nil
        }
      }
      _ = await scene.runLostResponse(client(losing: [1]), client(losing: []))
    }
    let story = ClusterNarrator.lines(outcome.events, width: shown.width)
    return .lines(story.filter { $0.contains(" leads ") || $0.contains(" answers ") })
  }
}

extension ClusterHarness {
  typealias ClientCall = @Sendable (KeyValue.Operation) async -> KeyValue.Answer?

  /// One client sets x to 1, and does not hear the answer. Before it asks again, another client
  /// sets x to 2. Then x should be 2.
  ///
  /// - Returns: what the second client finds in the end.
  func runLostResponse(
    _ first: @escaping ClientCall, _ second: ClientCall
  ) async -> KeyValue.Answer? {
    async let put = first(.put(key: "x", value: "1"))
    await cluster.run(for: .milliseconds(120))
    _ = await second(.put(key: "x", value: "2"))
    _ = await put
    return await second(.get(key: "x"))
  }
}
