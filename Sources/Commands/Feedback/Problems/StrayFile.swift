package import Grading
internal import Platform
internal import SwiftSource

/// A file in a chapter's folder that keeps the chapter from building, however correct its code is.
package struct StrayFile: Hashable, Sendable {
  package enum Reason: Hashable, Sendable {
    /// SwiftPM can't have this kind of file in a Swift target.
    case unsupported
    case circularLink
    /// The workbook no longer provides it.
    case retired
    /// It's named main.swift.
    case entryPoint
    /// The file at this path has the same name.
    case sameName(as: String)
    /// It repeats the declarations of the file at this path, and so do any `others`.
    case copy(of: String, others: [String])
  }

  package let path: String
  package let reason: Reason
  /// The error that it caused, if it took a build to find the file.
  private let diagnostic: Diagnostic?

  package init(path: String, reason: Reason, diagnostic: Diagnostic? = nil) {
    self.path = path
    self.reason = reason
    self.diagnostic = diagnostic
  }

  /// Returns a stray file that can be recognized by its name or type, without building anything.
  package static func find(in chapter: Chapter, context: CommandContext) -> StrayFile? {
    let files = context.files(of: chapter)
    if let path = files.unsupportedFiles.first { return Self(path: path, reason: .unsupported) }
    if let path = files.circularLinks.first { return Self(path: path, reason: .circularLink) }
    if let path = chapter.retiredPaths.first(where: files.swiftFiles.contains) {
      return Self(path: path, reason: .retired)
    }
    var earlier = chapter.paths.filter(files.swiftFiles.contains)
    for path in context.addedFiles(in: chapter) {
      if path.fileName.lowercased() == "main.swift" { return Self(path: path, reason: .entryPoint) }
      if let other = earlier.first(where: { $0.fileName == path.fileName }) {
        return Self(path: path, reason: .sameName(as: other))
      }
      earlier.append(path)
    }
    return nil
  }

  /// Returns a copy of another file, if that's why the build failed.
  ///
  /// Every file manager, merge tool, and sync service names its copies differently, so this
  /// compares the functions that the files declare.
  package static func findCopy(in submission: Submission, errors: [Diagnostic]) -> StrayFile? {
    let redeclarations = errors.filter { $0.message.hasPrefix("invalid redeclaration") }
    guard !redeclarations.isEmpty else { return nil }
    let functions = submission.sources.mapValues { Set(SourceFile($0).functions.map(\.name)) }
    let givenPaths = submission.chapter.paths
    // A copy's name is usually the original's name with something added.
    let addedPaths = functions.keys.filter { !givenPaths.contains($0) }
      .sorted { ($0.count, $0) < ($1.count, $1) }
    let paths = givenPaths + addedPaths
    for (index, original) in paths.enumerated() {
      let copies = paths.dropFirst(max(index + 1, givenPaths.count)).filter { path in
        let (copied, declared) = (functions[path] ?? [], functions[original] ?? [])
        return 2 * copied.intersection(declared).count > max(copied.count, declared.count)
      }
      guard let first = copies.first,
        let error = redeclarations.first(where: { (copies + [original]).contains($0.file) })
      else { continue }
      return Self(
        path: first, reason: .copy(of: original, others: Array(copies.dropFirst())),
        diagnostic: error)
    }
    return nil
  }

  /// Returns why the file breaks the build, and what to do about it.
  package func message(style: TextStyle) -> String {
    let path: String = style.path(path)
    switch reason {
    case .unsupported:
      return "\(path) keeps the whole workbook from building, because a chapter can't contain C, "
        + "C++, Objective-C, assembly, or localized resources. Move it out of the Chapters folder."
    case .circularLink:
      return "\(path) is a symbolic link to a folder that contains it, so Swift finds every file "
        + "more than once. Remove the link."
    case .retired:
      return "\(path) came with an earlier version of the workbook, and isn't needed anymore. If "
        + "you've added code of your own to it, move that to another file."
    case .entryPoint:
      return "\(path) turns the chapter into a program, but the graders need a library. If the "
        + "file holds helpers, rename it. Otherwise, move it out of the Chapters folder."
    case .sameName(let other):
      return "\(path) has the same name as \(style.path(other)). Swift compiles subfolders too, "
        + "and every file needs its own name. If it's a backup, move it out of the Chapters "
        + "folder. Otherwise, rename it."
    case .copy(let original, let others):
      let also = others.map(\.fileName).joined(separator: ", ")
      return "\(path) looks like a copy of \(original.fileName)"
        + (others.isEmpty ? "" : ", and so \(others.count == 1 ? "does" : "do") \(also)")
        + ". Swift compiles every .swift file in the folder, so the same names are declared more "
        + "than once. A copy may have your latest changes: keep the version that you want in "
        + "\(original.fileName), and move the rest out of the Chapters folder."
        + (diagnostic.map { " " + $0.quotation(style: style) } ?? "")
    }
  }

  /// Returns the fix in a few words, to follow "Next:".
  package func remedy(style: TextStyle) -> String {
    let path: String = style.path(path)
    return switch reason {
    case .retired: "delete \(path)."
    case .circularLink: "remove the link \(path)."
    case .entryPoint, .sameName: "rename \(path), or move it out of the Chapters folder."
    case .unsupported: "move \(path) out of the Chapters folder."
    case .copy(let original, _):
      "compare \(path.fileName) with \(original.fileName), and keep only one of them."
    }
  }
}
