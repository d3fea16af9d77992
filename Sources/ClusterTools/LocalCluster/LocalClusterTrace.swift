internal import Foundation
internal import Grading
internal import Platform
internal import Raft
internal import Synchronization
internal import Tracing

/// The trace of a fleet: each server writes what it saw, and this notes what was done to the
/// servers.
///
/// All processes of a machine have one clock, so that what they wrote can be put in order.
final class LocalClusterTrace: Sendable {
  /// Time 0, as `MonotonicClock` counts.
  let start = MonotonicClock.nanoseconds
  private let folder: URL
  private let state = Mutex<(events: [Trace.Event], files: [URL], isOver: Bool)>(([], [], false))

  /// - Parameter folder: for the servers' files; what is there is removed.
  /// - Throws: `WorkbookError`, where it cannot be written.
  init(_ folder: URL) throws {
    self.folder = folder
    do {
      try? FileManager.default.removeItem(at: folder)
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    } catch {
      throw WorkbookError(
        "\(folder.path) cannot be written: it may be read-only, or the disk full.")
    }
  }

  /// The file for a server's next life.
  func file(for server: Int) -> URL {
    state.withLock { noted in
      let file = folder.appendingPathComponent("S\(server)-\(noted.files.count + 1).jsonl")
      noted.files.append(file)
      return file
    }
  }

  /// The arguments that have a server write that file.
  func arguments(for server: Int) -> [String] {
    ["--trace", file(for: server).path, "--trace-start", "\(start)"]
  }

  /// Notes what was done to a server, or to the network.
  ///
  /// - Parameter delay: how much later everything arrives that the server sends, where that has
  ///   changed, in nanoseconds.
  func record(
    _ kind: Trace.Kind, _ server: Int? = nil, peer: Int? = nil, delay: Int64? = nil
  ) {
    state.withLock { noted in
      guard !noted.isOver else { return }
      var event = Trace.Event(
        at: MonotonicClock.nanoseconds - start, kind, server.map(ServerID.init(_:)),
        peer: peer.map(ServerID.init(_:)))
      event.delay = delay
      if let id = event.server, let delay { event.sentence = Trace.describeDelay(id, by: delay) }
      noted.events.append(event)
    }
  }

  /// From here on, the end of a server belongs to the end of the run, and is not noted.
  func finish() { state.withLock { $0.isOver = true } }

  /// All that was written, in one.
  ///
  /// - Throws: `WorkbookError`, where a server's file cannot be read.
  func merged(_ header: Trace.Header) throws -> Trace {
    let (noted, files) = state.withLock { ($0.events, $0.files) }
    var events = noted
    for file in files {
      // A server that was killed at once has not begun its file, or not ended the first line.
      guard let data = try? Data(contentsOf: file), data.contains(UInt8(ascii: "\n")) else {
        continue
      }
      do {
        events += try Trace(jsonLines: data).events
      } catch {
        throw WorkbookError("\(file.path): \(error)")
      }
    }
    // What happened at the same time stays in the order in which one of them wrote it.
    let order = events.indices.sorted { (events[$0].time, $0) < (events[$1].time, $1) }
    return Trace(header: header, events: MergedMessages(order.map { events[$0] }).events)
  }
}

/// Completes the messages of a merged trace: each that arrived was also sent, and each that was
/// sent arrives, is lost, or is still on its way at the end. Servers that were killed could not
/// write their last events.
private struct MergedMessages {
  private(set) var events: [Trace.Event] = []
  private var sent: Set<Int> = []
  /// Where messages are that never arrive.
  private var undelivered: [Int: Link] = [:]
  private var blockedLinks: Set<Link> = []
  private var down: Set<ServerID> = []

  private struct Link: Hashable {
    let from, to: ServerID
  }

  init(_ events: [Trace.Event]) {
    let arrived = Set(
      events.lazy.filter { $0.kind == .delivered || $0.kind == .lost }.compactMap(\.number))
    self.events.reserveCapacity(events.count)
    for event in events { add(event, arrived) }
  }

  private mutating func add(_ event: Trace.Event, _ arrived: Set<Int>) {
    var event = event
    switch event.kind {
    case .sent:
      if let number = event.number { sent.insert(number) }
    case .delivered:
      addMissingSend(for: event)
      (event.message, event.answers) = (nil, nil)
    case .lost:
      // Where a killed server never wrote that it sent a message, its loss is left out as well.
      guard let number = event.number, sent.contains(number) else { return }
    case .cut:
      if let from = event.server, let to = event.peer {
        blockedLinks.insert(Link(from: from, to: to))
      }
    case .healed: blockedLinks = []
    case .crashed: if let id = event.server { down.insert(id) }
    case .started: if let id = event.server { down.remove(id) }
    default: break
    }
    events.append(event)
    if event.kind == .sent, let number = event.number, !arrived.contains(number),
      let from = event.server, let to = event.peer
    {
      undelivered[number] = Link(from: from, to: to)
    }
    if [.sent, .cut, .crashed].contains(event.kind) { addLosses(at: event.time) }
  }

  /// Adds the event of sending, where a killed server could not write it.
  private mutating func addMissingSend(for event: Trace.Event) {
    guard let number = event.number, let sender = event.peer, let message = event.message,
      sent.insert(number).inserted
    else { return }
    var sending = Trace.Event(
      at: event.time, .sent, sender, peer: event.server, number: number)
    (sending.message, sending.answers) = (message, event.answers)
    events.append(sending)
  }

  /// Adds the loss of messages that cannot arrive any more after this event.
  private mutating func addLosses(at time: Int64) {
    for (number, way) in undelivered.sorted(by: { $0.key < $1.key }) {
      let isCut = blockedLinks.contains(way)
      guard isCut || down.contains(way.from) || down.contains(way.to) else { continue }
      undelivered[number] = nil
      var event = Trace.Event(at: time, .lost, way.to, peer: way.from, number: number)
      event.word = isCut ? "cut" : "down"
      events.append(event)
    }
  }
}
