internal import Contracts
internal import Curriculum
internal import Foundation
internal import Platform
internal import Raft
internal import Server

/// The version of a server's folder, which determines what its session commands mean.
enum FolderFormat: Int, CaseIterable, Sendable {
  /// Any client is served, registered or not, if its sequence number is its highest so far.
  case lastResponse = 1
  /// Chapter 7's rules.
  case sessions = 2

  /// The file that holds a folder's version.
  static let fileName: String = ".format"
  /// The file that holds the version that a migration started from.
  static let originFileName: String = ".migrated-from"

  /// The release that wrote this format without recording it.
  var release: String { self == .lastResponse ? "0.2" : "0.3" }

  init(release: String) throws(WorkbookError) {
    let format = Self.allCases.first { $0.release == Release.named(release)?.version }
    guard let format else { throw WorkbookError("--written-by must be 0.2 or 0.3.") }
    self = format
  }

  /// Reads a version from a file, or returns nil if the file doesn't exist.
  init?(file name: String, in folder: URL) throws {
    guard let file = try DurableFile(existing: folder.appending(path: name)) else { return nil }
    let text = String(decoding: try file.contents(), as: UTF8.self)
    let number = Int(text.trimmingCharacters(in: .whitespacesAndNewlines))
    guard let format = number.flatMap(Self.init(rawValue:)) else {
      throw StorageError.unusable(
        file: file.path, reason: "it's corrupt, or a newer version of the workbook wrote it")
    }
    self = format
  }

  func write(to name: String, in folder: URL) throws {
    try DurableFile.replace(name, in: folder) { try $0.append(Array("\(rawValue)\n".utf8)) }
  }
}

/// Learners may have kept the Given.swift of any release, so these properties probe the store.
extension StateMachine {
  /// The format whose rules this store follows.
  static var folderFormat: FolderFormat {
    var store = Self()
    return store.apply(Command("once 1 1 1 put x 1")) == .done ? .lastResponse : .sessions
  }

  /// Whether this store understands the marked commands that `LogTranslator` writes.
  static var appliesMarkedCommands: Bool {
    var store = Self()
    return store.apply(Command("register 1 done")) == .registered(1)
  }

  /// The number of clients that have ever registered.
  var registeredCount: Int {
    var store = self
    guard case .registered(let id) = store.apply(ClientRequest.register.command) else { return 0 }
    return id - 1
  }

  /// Each client's last response, or nil if this isn't the provided store.
  var lastResponses: [Int: SessionRow.Row]? {
    if self is any SessionAwareStateMachine {
      return (self as? any MigratableStore)?.pendingRows ?? [:]
    }
    return Mirror(reflecting: self).descendant("last") as? [Int: SessionRow.Row]
  }
}
