// Starts a task from a function. Which of the two finishes first?
// Top-level code and `@MainActor` code take turns on one thread.

@MainActor
func startPing(_ server: String) -> Task<String, Never> {
  let task = Task {
    print("Asking \(server)")
    return "\(server) is up"
  }
  print("Returning the task")
  return task
}

let ping = startPing("A")
print("Waiting")
print(await ping.value)
print(await ping.value)  // Does this ask A again?
