// Passes a reply from one task to another. When does the waiter wake up?
// Top-level code and `@MainActor` code take turns on one thread.

@MainActor
func deliverReply(to continuation: CheckedContinuation<String, Never>) {
  print("Delivering the reply")
  continuation.resume(returning: "A is up")
  print("Delivered the reply")
}

let reply = await withCheckedContinuation { continuation in
  Task { @MainActor in deliverReply(to: continuation) }
  print("Waiting")
}
print(reply)
