internal import Foundation

/// The file that receives whatever one server prints, across its restarts.
struct ServerOutputFile: Sendable {
  /// The size at which a file stops growing, so that a `print` in a loop can't fill the disk.
  private static let maxSize: UInt64 = 16 << 20

  private let handle: FileHandle

  /// Opens the file for appending, and creates it if necessary.
  init(server: Int, in clusterFolder: URL) throws {
    let folder = clusterFolder.appendingPathComponent("output")
    let file = folder.appendingPathComponent("S\(server).txt")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    if !FileManager.default.fileExists(atPath: file.path) { try Data().write(to: file) }
    handle = try FileHandle(forWritingTo: file)
  }

  /// Appends a line. Errors are ignored, because a server can run without this file.
  func append(_ line: String) {
    guard let size = try? handle.seekToEnd(), size < Self.maxSize else { return }
    var text = line + "\n"
    if size + UInt64(text.utf8.count) >= Self.maxSize {
      text += "This file has reached \(Self.maxSize >> 20) MB, so later output is discarded.\n"
    }
    try? handle.write(contentsOf: Data(text.utf8))
  }
}

extension LocalCluster.Plan {
  /// A sentence that says where the servers' output is.
  var outputNotice: String {
    "Anything that your code prints is in .workbook/\(folder.lastPathComponent)/output, one file "
      + "per server."
  }
}
