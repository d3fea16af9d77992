internal import Platform

/// The first half of any suggested command that overwrites files.
///
/// The shell makes the copy, so it has any edits since the suggestion was printed. Each run gets a
/// new folder, so repeating the command can't overwrite an earlier copy.
package enum BackupCommand {
  /// Returns a command that copies files or folders, whose names must differ, below `folder`.
  package static func copying(_ paths: [String], below folder: String) -> String {
    let sources: String = paths.map(\.shellQuoted).joined(separator: " ")
    let template: String = "\(folder)/replaced.XXXXXX".shellQuoted
    return "cp -R \(sources) \"$(mktemp -d \(template))\""
  }
}
