internal import Foundation
internal import Platform
internal import Raft
internal import Synchronization
internal import Tracing

/// The trace of a local cluster, merged from each server's own trace and the injected faults.
///
/// All the processes share the machine's monotonic clock, so their events can be sorted by time.
final class LocalClusterTrace: Sendable {
  /// The `MonotonicClock` reading that corresponds to time 0.
  let startTime = MonotonicClock.nanoseconds
  private let folder: URL
  private let state = Mutex<(events: [Trace.Event], files: [URL], isOver: Bool)>(([], [], false))

  /// Creates an empty folder for the servers' trace files, deleting anything that was there.
  init(_ folder: URL) throws {
    self.folder = folder
    do {
      try? FileManager.default.removeItem(at: folder)
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    } catch {
      throw WorkbookError.cannotWrite(to: folder)
    }
  }

  /// Returns a new trace file for a server that's about to start.
  func makeFile(for server: Int) -> URL {
    state.withLock { state in
      let file = folder.appendingPathComponent("S\(server)-\(state.files.count + 1).jsonl")
      state.files.append(file)
      return file
    }
  }

  /// Records a fault or a recovery.
  ///
  /// - Parameter delay: The server's new outgoing delay in nanoseconds, if the delay changed.
  func record(_ kind: Trace.Kind, _ server: Int? = nil, peer: Int? = nil, delay: Int64? = nil) {
    state.withLock { state in
      guard !state.isOver else { return }
      var event = Trace.Event(
        time: MonotonicClock.nanoseconds - startTime, kind, server.map(ServerID.init(_:)),
        peer: peer.map(ServerID.init(_:)))
      event.delay = delay
      if let id = event.server, let delay {
        event.text = Trace.describeDelay(id, nanoseconds: delay)
      }
      state.events.append(event)
    }
  }

  /// Stops recording, so that the final shutdown doesn't appear as a series of crashes.
  func finish() { state.withLock { $0.isOver = true } }

  /// Merges all the events into one trace. Throws a `WorkbookError` if a file is malformed.
  func merged(_ header: Trace.Header) throws -> Trace {
    var (events, files) = state.withLock { ($0.events, $0.files) }
    for file in files {
      // A server that was killed right away may not have written a complete line.
      guard let data = try? Data(contentsOf: file), data.contains(UInt8(ascii: "\n"))
      else { continue }
      do {
        events += try Trace(jsonLines: data).events
      } catch {
        throw WorkbookError("\(file.path): \(error)")
      }
    }
    // Simultaneous events keep the order in which they were written.
    let order = events.indices.sorted { (events[$0].time, $0) < (events[$1].time, $1) }
    return Trace(header: header, events: MergedMessages(order.map { events[$0] }).events)
  }
}

/// Fills in the message events that killed servers didn't have time to write.
///
/// In the result, every delivery has a matching send, and every sent message is delivered, lost, or
/// still in flight when the trace ends.
private struct MergedMessages {
  private(set) var events: [Trace.Event] = []
  private var sentMessages: Set<Int> = []
  /// The links of the messages that never arrive and aren't marked as lost yet, by message number.
  private var undeliveredMessages: [Int: Link] = [:]
  private var blockedLinks: Set<Link> = []
  private var downServers: Set<ServerID> = []

  private struct Link: Hashable {
    let from, to: ServerID

    init?(event: Trace.Event) {
      guard let server = event.server, let peer = event.peer else { return nil }
      from = server
      to = peer
    }
  }

  init(_ events: [Trace.Event]) {
    let settledMessages = Set(
      events.lazy.filter { $0.kind == .delivered || $0.kind == .lost }.compactMap(\.number))
    self.events.reserveCapacity(events.count)
    for event in events { add(event, settledMessages) }
  }

  private mutating func add(_ event: Trace.Event, _ settledMessages: Set<Int>) {
    var event = event
    switch event.kind {
    case .sent: if let number = event.number { sentMessages.insert(number) }
    case .delivered:
      addMissingSend(for: event)
      (event.message, event.inReplyTo) = (nil, nil)
    case .lost:
      guard let number = event.number, sentMessages.contains(number) else { return }
    case .cut: if let link = Link(event: event) { blockedLinks.insert(link) }
    case .healed: blockedLinks = []
    case .crashed: if let id = event.server { downServers.insert(id) }
    case .started: if let id = event.server { downServers.remove(id) }
    default: break
    }
    events.append(event)
    if event.kind == .sent, let number = event.number, !settledMessages.contains(number) {
      undeliveredMessages[number] = Link(event: event)
    }
    if [.sent, .cut, .crashed].contains(event.kind) { addLosses(at: event.time) }
  }

  /// Adds a send event if the sender was killed before it could record one.
  private mutating func addMissingSend(for event: Trace.Event) {
    guard let number = event.number, let sender = event.peer, let message = event.message,
      sentMessages.insert(number).inserted
    else { return }
    var send = Trace.Event(time: event.time, .sent, sender, peer: event.server, number: number)
    (send.message, send.inReplyTo) = (message, event.inReplyTo)
    events.append(send)
  }

  /// Marks messages as lost if a partition or crash now keeps them from arriving.
  private mutating func addLosses(at time: Int64) {
    for (number, link) in undeliveredMessages.sorted(by: { $0.key < $1.key }) {
      let isPartitioned = blockedLinks.contains(link)
      guard isPartitioned || !downServers.isDisjoint(with: [link.from, link.to]) else { continue }
      undeliveredMessages[number] = nil
      var event = Trace.Event(time: time, .lost, link.to, peer: link.from, number: number)
      event.detail = isPartitioned ? "cut" : "down"
      events.append(event)
    }
  }
}
