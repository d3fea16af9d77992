// Pings a slow server and a fast one. Which answers first?

func ping(_ server: String, delay: Duration) async throws -> String {
  print("Asking \(server)")
  try await Task.sleep(for: delay)
  print("\(server) answered")
  return "\(server) is up"
}

let start = ContinuousClock.now
let a = try await ping("A", delay: .seconds(0.3))
let b = try await ping("B", delay: .seconds(0.1))
print(a, "and", b)
print("Took \(ContinuousClock.now - start)")
