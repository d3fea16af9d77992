internal import Foundation

/// An archive's name says little about what it unpacks to, so these compare contents and times.
extension SentFiles {
  /// Returns the archives that have been unpacked, or that newer work has replaced.
  func unpackedArchives() -> Set<SentItem> {
    let archives: [SentItem] = files.filter(\.isArchive)
    guard !archives.isEmpty else { return [] }
    let onDisk: Set<UInt32> = Set(files.filter(\.hasSourceName).compactMap(\.zipChecksum))
    // These zip files hold no code but what's already here.
    var present: [SentItem: Set<UInt32>] = [:]
    for archive in archives {
      guard let listing = ZipListing(contentsOf: archive.url) else { continue }
      let code: Set<UInt32> = Self.checksums(ofCodeIn: listing)
      if !code.isEmpty, code.isSubset(of: onDisk) { present[archive] = code }
    }
    let unpacked: [SentItem] = archives.filter { archive in
      if present[archive] != nil { return true }
      // An answer that came from an earlier zip file says nothing about this archive.
      let earlierCode: Set<UInt32> = Set(
        present.filter { archive.isAsNew(as: $0.key.url) }.values.joined())
      return answers(newerThan: archive).contains { answer in
        guard let checksum = answer.zipChecksum else { return true }
        return !earlierCode.contains(checksum)
      }
    }
    return Set(unpacked)
  }

  /// Returns the checksums of the Swift files that would be listed if the archive were unpacked.
  private static func checksums(ofCodeIn listing: ZipListing) -> Set<UInt32> {
    var skipped: Set<String> = alwaysSkipped
    if listing.entries.contains(where: { $0.path.contains("Chapters") }) {
      skipped.formUnion(workbookFolders + ["Examples"])
    }
    let code: [ZipListing.Entry] = listing.entries.filter { entry in
      // Some Windows programs separate the folders with backslashes.
      let names: [Substring] = entry.path.split { $0 == "/" || $0 == "\\" }.filter { $0 != "." }
      return entry.path.hasSuffix(".swift")
        && !names.contains { $0.hasPrefix(".") || skipped.contains(String($0)) }
    }
    return Set(code.map(\.checksum))
  }

  /// Returns the answers that have appeared or changed beside an archive since it arrived.
  private func answers(newerThan archive: SentItem) -> [SentItem] {
    var candidates: [SentItem] = answers(in: archive.parent)
    // If the work is in folders, a loose answer was probably sent separately.
    if candidates.contains(where: { $0.depth > archive.depth }) {
      candidates.removeAll { $0.depth == archive.depth }
    }
    // A folder that's named after a different archive came from that one.
    for other in files where other.isArchive {
      let name: String = other.url.deletingPathExtension().lastPathComponent
      if name == "Chapters" || archive.name.hasPrefix(name) { continue }
      candidates.removeAll { other.parent.child(name).contains($0.url) }
    }
    // In a tie, a needless warning is better than ignoring work silently.
    return candidates.filter { !archive.isAsNew(as: $0.url) }
  }
}
