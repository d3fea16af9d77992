internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// A slow operation that records whether it was canceled and whether it has finished.
struct SimulatedOperation: Sendable {
  enum CancellationBehavior: CaseIterable, Sendable {
    case throwsCancellationError, ignoresCancellation, throwsAnotherError
  }

  let env: TasksEnvironment
  let duration: Duration
  /// How long the operation keeps running after it's canceled.
  var cleanup = Duration.zero
  var onCancel = CancellationBehavior.throwsCancellationError
  /// When the operation noticed its cancellation, or nil if it never did.
  let cancellationTime = SharedVariable<Duration?>(nil)
  let hasStarted: SharedVariable<Bool> = SharedVariable(false)
  let hasFinished = SharedVariable(false)

  var cancellationSummary: String {
    cancellationTime.value.map { "operation canceled at \(ResultFormatter.describe($0))" }
      ?? "operation never canceled"
  }

  func runWithTimeout(_ limit: Duration, state: some TasksContract) async -> CallOutcome<Int> {
    await env.outcome { try await state.withTimeout(limit) { try await run() } }
  }

  func run() async throws -> Int {
    env.record("operation", "starts")
    hasStarted.value = true
    defer { hasFinished.value = true }
    do {
      if onCancel == .ignoresCancellation {
        await env.sleepIgnoringCancellation(duration)
      } else {
        try await env.clock.sleep(for: duration)
      }
    } catch {
      cancellationTime.value = env.now
      env.record("operation", "is canceled")
      if cleanup > .zero {
        await env.sleepIgnoringCancellation(cleanup)
        env.record("operation", "finishes cleanup")
      }
      throw onCancel == .throwsAnotherError ? WorkbookError.interrupted : error
    }
    env.record("operation", "returns 7")
    return 7
  }
}
