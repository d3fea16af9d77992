// Pings two servers concurrently. Which lines could change places?

func ping(_ server: String, delay: Duration) async throws -> String {
  print("Asking \(server)")
  try await Task.sleep(for: delay)
  print("\(server) answered")
  return "\(server) is up"
}

func pingBoth() async throws {
  async let a = ping("A", delay: .seconds(0.3))
  async let b = ping("B", delay: .seconds(0.1))
  try await print(a, "and", b)
}

let start = ContinuousClock.now
try await pingBoth()
print("Took \(ContinuousClock.now - start)")
