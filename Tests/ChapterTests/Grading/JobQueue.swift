import Platform

/// Runs jobs in the order in which they were added, one per core.
actor JobQueue {
  private var waiting: [AsyncStream<Void>.Continuation] = []
  private var idleCores: Int = MachineInfo.usableCores

  /// Adds a job for each input, and returns their tasks.
  func add<Input: Hashable & Sendable, Output: Sendable>(
    _ inputs: [Input], job: @escaping @Sendable (Input) async throws -> Output
  ) -> [Input: Task<Output, any Error>] {
    var tasks: [Input: Task<Output, any Error>] = [:]
    for input in inputs {
      let (turn, start) = AsyncStream<Void>.makeStream()
      waiting.append(start)
      tasks[input] = Task {
        for await _ in turn {}
        defer { finishJob() }
        return try await job(input)
      }
    }
    startJobs()
    return tasks
  }

  private func finishJob() {
    idleCores += 1
    startJobs()
  }

  private func startJobs() {
    while idleCores > 0, !waiting.isEmpty {
      idleCores -= 1
      waiting.removeFirst().finish()
    }
  }
}
