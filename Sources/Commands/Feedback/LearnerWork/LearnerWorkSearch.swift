internal import Foundation
internal import Grading
internal import Platform

/// Looks for a learner's work at a path, or inside the wrapper folders that unzipping leaves.
///
/// Each chapter is looked for separately, so only two answers to the same chapter are rivals.
struct LearnerWorkSearch {
  enum Layout {
    /// A folder that contains `Chapters` and `Package.swift`.
    case clone
    /// A folder that contains `Chapters`.
    case workbook
    /// A folder that contains chapters' folders.
    case chapters
    case chapterFolder(Chapter)
    /// A folder with a chapter's `State.swift`, under any name. The chapter may be unknown.
    case looseFiles(Chapter?, answer: SentItem)
    /// A chapter's `State.swift` by itself.
    case file(Chapter?)
  }

  struct Match {
    let item: SentItem
    let layout: Layout

    /// Whether the match doesn't say which chapter it's for, so it stands for any.
    var isUnidentified: Bool {
      switch layout {
      case .looseFiles(nil, _), .file(nil): true
      default: false
      }
    }

    /// The path that a mentor would give to choose this match.
    var path: String {
      if case .looseFiles(_, let answer) = layout, answer.name != "State.swift" {
        return answer.path
      }
      return item.path
    }

    /// Returns the chapter's folder or file, or nil if this match is for other chapters.
    func place(of chapter: Chapter) -> SentItem? {
      let folder: SentItem
      switch layout {
      // Grade a whole clone exactly as its owner would, even if files are missing.
      case .clone: return item.child("Chapters").child(chapter.folder)
      case .workbook: folder = item.child("Chapters").child(chapter.folder)
      case .chapters: folder = item.child(chapter.folder)
      case .chapterFolder(let own): return own == chapter ? item : nil
      case .looseFiles(let own, _), .file(let own): return own == nil || own == chapter ? item : nil
      }
      return folder.url.exists ? folder : nil
    }
  }

  let sent: SentFiles

  /// Returns the matches in groups that have an equal claim, starting with the strongest.
  ///
  /// The usual names take precedence over others, and then whatever is nearest to the path.
  func run() throws -> [[Match]] {
    guard sent.start.url.exists else { throw error("doesn't exist.") }
    guard sent.start.url.isFolder else { return [[try match(file: sent.start)]] }
    var groups: [[Match]] = byDepth(sent.folders.compactMap(match(folder:)))
    // Reading every file takes time, and a clone has every chapter.
    if case .clone = groups.first?.first?.layout { return groups }
    let looseFiles: [SentItem] = sent.files.filter { $0.parent.chapterByName == nil }
    groups += byDepth(looseFiles.compactMap(match(looseFile:)))
    groups += byDepth(sent.textFiles.compactMap(match(textFile:)))
    // A file that names no chapter stands for any, but only if nothing else was sent.
    let identified: [[Match]] = groups.map { group in group.filter { !$0.isUnidentified } }
      .filter { !$0.isEmpty }
    if !identified.isEmpty { return identified + guesses(for: groups) }
    if let first = groups.first { return [first] }
    if let item = (sent.folders + sent.files).first(where: \.isUnreadable) {
      throw WorkbookError.unreadable(item.path)
    }
    if let archive = sent.files.first(where: \.isArchive) {
      throw error("has no Chapters folder or State.swift. Try unpacking \(archive.path).")
    }
    throw NoWorkError(path: sent.start.path)
  }

  /// Assigns chapters to the answers that don't name one, perhaps because of a typo.
  private func guesses(for groups: [[Match]]) -> [[Match]] {
    groups.map { group in
      group.compactMap { match in
        guard case .looseFiles(nil, let answer) = match.layout,
          let chapter = answer.chapterByFunctions
        else { return nil }
        return Match(item: match.item, layout: .looseFiles(chapter, answer: answer))
      }
    }
  }

  private func byDepth(_ matches: [Match]) -> [[Match]] {
    Dictionary(grouping: matches, by: \.item.depth).sorted { $0.key < $1.key }.map(\.value)
  }

  private func match(folder: SentItem) -> Match? {
    if folder.child("Chapters").hasChapters {
      let isClone: Bool = folder.child("Package.swift").url.exists
      return Match(item: folder, layout: isClone ? .clone : .workbook)
    }
    if folder.hasChapters { return Match(item: folder, layout: .chapters) }
    if let chapter = folder.chapterByName {
      return Match(item: folder, layout: .chapterFolder(chapter))
    }
    // Use the listing, because a Mac would say that State.swift exists if there's a state.swift.
    let state: SentItem = folder.child("State.swift")
    guard state.url.exists, sent.files.contains(where: { $0.path == state.path }) else {
      return nil
    }
    return Match(item: folder, layout: .looseFiles(state.chapterByContract, answer: state))
  }

  private func match(looseFile file: SentItem) -> Match? {
    guard file.isAnswer else { return nil }
    return Match(item: file.parent, layout: .looseFiles(file.chapterByContract, answer: file))
  }

  private func match(textFile file: SentItem) -> Match? {
    file.declaresState ? Match(item: file, layout: .file(file.chapterByContract)) : nil
  }

  private func match(file: SentItem) throws -> Match {
    // A State.swift that's still in its chapter's folder may need the files beside it.
    if file.name == "State.swift", let chapter = file.parent.chapterByName {
      return Match(item: file.parent, layout: .chapterFolder(chapter))
    }
    if file.isArchive { throw error("is an archive. Unpack it, and give the folder instead.") }
    if file.isUnreadable { throw WorkbookError.unreadable(file.path) }
    let chapter: Chapter? = file.chapterByContract
    guard chapter != nil || file.hasSourceName else {
      throw error("isn't a folder or a Swift file.")
    }
    return Match(item: file, layout: .file(chapter))
  }

  private func error(_ predicate: String) -> WorkbookError {
    WorkbookError("\(sent.start.path) \(predicate)".escapingControlCharacters)
  }
}
