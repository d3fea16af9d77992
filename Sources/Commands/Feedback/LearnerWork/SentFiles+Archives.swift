internal import Foundation

extension SentFiles {
  /// Returns the zip files whose checksums prove that all of their code is on disk.
  ///
  /// Nothing else can tell. A name says little about what an archive holds, and copying, moving or
  /// unpacking a file changes its times.
  func unpackedArchives() -> Set<SentItem> {
    let archives: [SentItem] = files.filter(\.isArchive)
    guard !archives.isEmpty else { return [] }
    let onDisk: Set<UInt32> = Set((files + textFiles).compactMap(\.zipChecksum))
    let unpacked: [SentItem] = archives.filter { archive in
      guard let listing = ZipListing(contentsOf: archive.url) else { return false }
      let code: Set<UInt32> = Self.checksums(ofCodeIn: listing)
      return !code.isEmpty && code.isSubset(of: onDisk)
    }
    return Set(unpacked)
  }

  /// Returns the checksums of the files that would be listed if the archive were unpacked.
  private static func checksums(ofCodeIn listing: ZipListing) -> Set<UInt32> {
    var skipped: Set<String> = alwaysSkipped
    if listing.entries.contains(where: { $0.path.contains("Chapters") }) {
      skipped.formUnion(workbookFolders + ["Examples"])
    }
    let code: [ZipListing.Entry] = listing.entries.filter { entry in
      // Some Windows programs separate the folders with backslashes.
      let path: String = entry.path.replacing("\\", with: "/")
      let names: [String] = path.split(separator: "/").filter { $0 != "." }.map(String.init)
      let isSkipped: Bool = names.contains { isHiddenOrBundle($0) || skipped.contains($0) }
      guard !isSkipped, !path.hasSuffix("/"), let name = names.last else { return false }
      let item = SentItem(path: path, url: URL(fileURLWithPath: "/" + name, isDirectory: false))
      return item.hasSourceName || item.isArchive || item.isText
    }
    return Set(code.map(\.checksum))
  }
}
