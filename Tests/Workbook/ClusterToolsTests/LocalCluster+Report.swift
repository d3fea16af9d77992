import Feedback
import Foundation

@testable import ClusterTools
@testable import CommandSupport

extension LocalCluster {
  /// Returns the lines that `reportFailure` prints.
  func failureReport(for error: any Error) async -> [String] {
    let output = OutputRecorder()
    await reportFailure(error, on: .capturing(output.add))
    return output.text.components(separatedBy: "\n").dropLast()
  }
}
