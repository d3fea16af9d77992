internal import Foundation
internal import Grading

/// What `doctor` has found out about one thing.
struct Diagnosis: Hashable, Sendable {
  enum Status: Sendable {
    case ok
    /// The workbook works, and something is worth knowing.
    case warning
    case error
  }

  /// In a word or two: "Swift".
  let topic: String
  let status: Status
  let message: String
  /// What to do, in a sentence.
  let remedy: String?
  /// What a program printed. A mentor may need it.
  let details: [String]

  init(
    _ subject: String, _ state: Status, _ finding: String, remedy: String? = nil,
    details: [String] = []
  ) {
    self.topic = subject
    self.status = state
    self.message = finding
    self.remedy = remedy
    self.details = details
  }
}

/// All that `doctor` has found out, for the screen and for a file that can be sent.
struct DoctorReport {
  let home: URL
  var diagnoses: [Diagnosis] = []

  var isReady: Bool { diagnoses.allSatisfy { $0.status != .error } }
  var isAllOK: Bool { diagnoses.allSatisfy { $0.status == .ok } }

  private static let column = 22
  /// The lines of a failed program that are kept, from its end.
  private static let maxDetailLines = 200

  func lines(for diagnosis: Diagnosis, style: TextStyle) -> [String] {
    let mark =
      switch diagnosis.status {
      case .ok: style.success("✓")
      case .warning: style.bold("!")
      case .error: style.failure("✗")
      }
    let next = diagnosis.remedy.map { style.wrapped(redactingHome($0), indent: Self.column) }
    return style.wrapped(
      redactingHome(diagnosis.message), after: "  \(mark) \(diagnosis.topic)", column: Self.column)
      + (next ?? [])
  }

  /// What goes to the file.
  var text: String {
    let lines = diagnoses.flatMap { diagnosis in
      self.lines(for: diagnosis, style: .plain)
        + diagnosis.details.suffix(Self.maxDetailLines).map { "      | " + redactingHome($0) }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// The text without the name of the home folder, which is often that of a person.
  private func redactingHome(_ text: String) -> String {
    home.path.count > 1 ? text.replacing(home.path, with: "~") : text
  }
}
