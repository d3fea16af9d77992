// Cancels a task once. How many of its sleeps are interrupted?
// Top-level code and `@MainActor` code take turns on one thread.

@MainActor
func sleepTwice() async {
  for number in 1...2 {
    do {
      try await Task.sleep(for: .seconds(0.2))
      print("Sleep \(number) finished")
    } catch {
      print("Sleep \(number) was interrupted")
    }
  }
  print("Reached the end")
}

let task = Task { await sleepTwice() }
task.cancel()
await task.value
