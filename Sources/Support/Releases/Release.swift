/// A release of the workbook, whose stored data has to keep opening.
///
/// .github/Releases.md lists the same releases.
package struct Release: Hashable, Sendable {
  package let version: String
  package let commit: String

  /// The earlier releases.
  package static let all: [Release] = [
    Release(version: "0.1", commit: "73909b2"), Release(version: "0.2", commit: "ccf5eae"),
    Release(version: "0.3", commit: "8ef8ee86"), Release(version: "0.4", commit: "5e934802"),
    Release(version: "0.5", commit: "970ec953"), Release(version: "0.6", commit: "79f556d1"),
    Release(version: "0.7", commit: "d4352c66"), Release(version: "0.8", commit: "dc3e45a5"),
    Release(version: "0.9", commit: "ce5d857f"), Release(version: "0.10", commit: "d433bfcc"),
    Release(version: "1.0", commit: "4d68cf51"), Release(version: "1.0.1", commit: "8cde8f57"),
    Release(version: "1.1", commit: "fa13d01b"), Release(version: "1.2", commit: "20a80e24"),
    Release(version: "1.2.1", commit: "ae1d5e85"), Release(version: "2.0", commit: "ba053e75"),
    Release(version: "3.0", commit: "c5f99217"),
  ]

  package static func named(_ name: String) -> Release? {
    all.first { name == $0.version || name.hasPrefix($0.commit.prefix(7)) }
  }
}
