internal import Feedback
internal import Foundation
internal import Grading

/// The result of a single `doctor` check.
struct Diagnosis: Hashable, Sendable {
  enum Status: Sendable {
    case ok
    /// The workbook works, but something deserves attention.
    case warning
    case error
  }

  /// A short label, such as "Swift".
  let topic: String
  let status: Status
  let message: String
  let remedy: String?
  /// Program output that may help a mentor.
  let details: [String]

  init(
    _ topic: String, _ status: Status, _ message: String, remedy: String? = nil,
    details: [String] = []
  ) {
    self.topic = topic
    self.status = status
    self.message = message
    self.remedy = remedy
    self.details = details
  }
}

/// The results of `doctor`, formatted for the console and for a shareable file.
struct DoctorReport {
  let home: URL
  var diagnoses: [Diagnosis] = []

  var isReady: Bool { diagnoses.allSatisfy { $0.status != .error } }
  var isAllOK: Bool { diagnoses.allSatisfy { $0.status == .ok } }

  private static let column = 22
  /// The number of lines to keep from the end of a failed program's output.
  private static let maxDetailLines = 200

  func lines(for diagnosis: Diagnosis, style: TextStyle) -> [String] {
    let mark =
      switch diagnosis.status {
      case .ok: style.success("✓")
      case .warning: style.bold("!")
      case .error: style.failure("✗")
      }
    let remedy = diagnosis.remedy.map { style.wrapped(redactingHome($0), indent: Self.column) }
    return style.wrapped(
      redactingHome(diagnosis.message), label: "  \(mark) \(diagnosis.topic)", column: Self.column)
      + (remedy ?? [])
  }

  var text: String {
    let lines = diagnoses.flatMap { diagnosis in
      self.lines(for: diagnosis, style: .plain)
        + diagnosis.details.suffix(Self.maxDetailLines).map { "      | " + redactingHome($0) }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Replaces the home folder with "~", because its path often contains the user's name.
  private func redactingHome(_ text: String) -> String {
    home.path.count > 1 ? text.replacing(home.path, with: "~") : text
  }
}
