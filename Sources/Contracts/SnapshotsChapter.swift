public import Raft

/// What chapter 9 asks of your `State`: it keeps a snapshot in place of its oldest entries (§7).
///
/// `report.persistent` has the snapshot, and the log after it.
public protocol SnapshotsChapter: DisksChapter where Store: SnapshotMachine {
  // Rules.

  /// Puts everything that is applied into a snapshot, and takes these entries out of the log.
  ///
  /// A host may call it at any time. It calls `save` right after that.
  func takeSnapshot()

  /// Whether the log is so long by now that a snapshot is worth the work.
  func isSnapshotDue() -> Bool

  /// The snapshot that stands in a file.
  ///
  /// - Throws: `Damage` where it is not as it was written.
  func snapshot(in bytes: [UInt8]) throws -> Snapshot

  /// The same message, without the entries that are in this server's snapshot already. Called where
  /// the message begins before the log does.
  func withoutCompacted(_ request: AppendEntries) -> AppendEntries

  /// The snapshot for a peer that lacks entries which this log has no longer; nil where the log has
  /// all that the peer lacks.
  func snapshot(for peer: ServerID) -> InstallSnapshot?

  /// - Throws: where the store cannot read what is in the snapshot. Then nothing has changed.
  func receive(_ request: InstallSnapshot) throws -> InstallSnapshot.Reply
  func receive(_ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot)
}

extension SnapshotsChapter {
  public func deliver(_ request: AnyMessage) -> AnyMessage? { deliverOfSnapshots(request) }

  /// Hands a request to its rule. A snapshot that cannot be read is not answered.
  public func deliverOfSnapshots(_ request: AnyMessage) -> AnyMessage? {
    switch request.base {
    case let request as AppendEntries:
      // After a power cut, a snapshot may be of a later term than the server knows. The entries of
      // a leader from before that term may be others, so its message is not made to fit.
      let log = report.log
      let isKnown = request.prevLogIndex < log.baseIndex && request.term >= log.baseTerm
      return AnyMessage(receive(isKnown ? withoutCompacted(request) : request))
    case let request as InstallSnapshot: return (try? receive(request)).map { AnyMessage($0) }
    default: return deliverOfFigure2(request)
    }
  }

  public func deliver(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage) {
    guard let reply = reply.base as? InstallSnapshot.Reply,
      let request = request.base as? InstallSnapshot
    else { return deliverOfFigure2(reply, from: peer, to: request) }
    receive(reply, from: peer, to: request)
  }
}

/// A server has a snapshot, but its log file is gone.
public struct MissingLog: Error, Hashable, Sendable, CustomStringConvertible {
  public let file: String

  public init(_ file: String) { self.file = file }

  public var description: String {
    "there is a snapshot, but the file \"\(file)\" with the term, the vote and the log is missing"
  }
}

// MARK: - Bytes, for files and snapshots

extension Snapshot {
  /// The snapshot as bytes, for a file.
  public var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.reserve(contents.count + 64)
    writer.put(lastIncludedIndex.number)
    writer.put(lastIncludedTerm.number)
    writer.put(unsigned: UInt64(servers.count))
    for server in servers { writer.put(server.number) }
    writer.put(contents)
    return writer.bytes
  }

  /// The snapshot that these bytes stand for.
  ///
  /// - Throws: where they stand for none: they were not made by `bytes`.
  public init(_ bytes: ArraySlice<UInt8>) throws {
    var reader = ByteReader(bytes)
    let (index, term) = (LogIndex(try reader.readInt()), Term(try reader.readInt()))
    let count = try reader.readCount(minElementSize: 1)
    var servers: [ServerID] = []
    for _ in 0..<count { servers.append(ServerID(try reader.readInt())) }
    self.init(
      lastIncludedIndex: index, lastIncludedTerm: term, servers: servers,
      contents: try reader.readBytes())
    try reader.expectEnd()
  }
}

/// Texts as bytes, each behind its length: for a snapshot, or for a file.
public func bytes(of texts: [String]) -> [UInt8] {
  var writer = ByteWriter()
  writer.reserve(texts.reduce(0) { $0 + $1.utf8.count + 3 })
  for text in texts { writer.put(text) }
  return writer.bytes
}

/// The texts that `bytes(of:)` has made these bytes of.
///
/// - Throws: where they were made in another way, or not all of them are there.
public func texts(in bytes: some Collection<UInt8>) throws -> [String] {
  var reader = ByteReader(Array(bytes)[...])
  var texts: [String] = []
  while reader.count > 0 { texts.append(try reader.readString()) }
  return texts
}

extension KeyValue.Answer {
  /// The answer as a text, for a snapshot: "value 3", or "done".
  public var text: String {
    switch self {
    case .done: "done"
    case .value(let value): value.map { "value \($0)" } ?? "value"
    case .deleted(let hadValue): "deleted \(hadValue)"
    case .swapped(let isSwapped): "swapped \(isSwapped)"
    case .notUnderstood: "notUnderstood"
    case .registered(let client): "registered \(client)"
    case .expired: "expired"
    }
  }

  /// The answer that a text stands for; nil where it stands for none.
  public init?(text: String) {
    // By bytes: a blank and an accent at the beginning of the value would be one character.
    let parts = text.utf8.split(separator: 0x20, maxSplits: 1, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    let (word, value) = (parts[0], parts.dropFirst().first)
    switch (word, value) {
    case ("done", nil): self = .done
    case ("value", _): self = .value(value)
    case ("deleted", let value?): self = .deleted(value == "true")
    case ("swapped", let value?): self = .swapped(value == "true")
    case ("notUnderstood", nil): self = .notUnderstood
    case ("registered", let value?):
      guard let client = Int(value) else { return nil }
      self = .registered(client)
    case ("expired", nil): self = .expired
    default: return nil
    }
  }
}
