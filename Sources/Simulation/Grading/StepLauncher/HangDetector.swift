package import Simulator

/// Decides from periodic samples of a thread whether the code on it will never finish.
///
/// It adds up CPU time and counts the samples in which the thread is blocked. Neither grows while
/// the thread waits for a core or the process is suspended, so waiting never counts.
package struct HangDetector {
  /// The number of seconds between samples.
  package static let sampleInterval: Double = 0.125

  private let cpuLimit: Double
  private var blockedSeconds: Double = 0
  private var call: CallMonitor.Call?
  /// The totals when the current call was first seen.
  private var callStart: (cpuSeconds: Double, blockedSeconds: Double) = (0, 0)

  /// - Parameter cpuLimit: The seconds of CPU time for all calls together.
  package init(cpuLimit: Double) { self.cpuLimit = cpuLimit }

  /// Records a sample, and returns the limit that has been reached, if any.
  ///
  /// - Parameter cpuSeconds: The thread's total CPU time.
  package mutating func sample(call: CallMonitor.Call?, cpuSeconds: Double, isBlocked: Bool)
    -> ExceededLimit?
  {
    if isBlocked { blockedSeconds += Self.sampleInterval }
    if call != self.call {
      self.call = call
      callStart = (cpuSeconds, blockedSeconds)
    }
    if let call {
      let allowed: Double = TimeLimit.cpuSeconds(for: call, after: callStart.cpuSeconds)
      if cpuSeconds - callStart.cpuSeconds >= allowed { return .loop }
      if blockedSeconds - callStart.blockedSeconds >= TimeLimit.blockedCall { return .blocked }
    }
    if blockedSeconds >= TimeLimit.blockedStep { return .blocked }
    return cpuSeconds >= cpuLimit ? .cpuTime : nil
  }
}
