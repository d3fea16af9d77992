// Reads two files while another task is runnable. When does it run?
// Top-level code and `@MainActor` code take turns on one thread.

import Foundation

func readBlocking(_ name: String) -> String {
  Thread.sleep(forTimeInterval: 0.2)
  return "Finished reading \(name)"
}

/// Suspends the caller until a Dispatch thread has read the file. Step 1.6 explains continuations.
func readOnAnotherThread(_ name: String) async -> String {
  await withCheckedContinuation { continuation in
    DispatchQueue.global().async {
      continuation.resume(returning: readBlocking(name))
    }
  }
}

let first = Task { @MainActor in print("Task 1 ran") }
print(readBlocking("a.txt"))
await first.value

let second = Task { @MainActor in print("Task 2 ran") }
print(await readOnAnotherThread("b.txt"))
await second.value
