internal import Networking
internal import Raft
internal import Tracing

/// Assigns IDs to a server's messages and keeps the most recent ones for the dashboard.
///
/// Use only on the event loop's thread.
final class TrafficRecorder: @unchecked Sendable {
  struct SentMessage {
    /// The message's position among all messages that this server has sent.
    let sequence: Int
    let messageID: Int
    let peer: ServerID
    let kind: AnyMessage.Kind
    let term: Term
    let loss: LossReason?
    /// The snapshot's last included index, if the message carries a snapshot.
    let snapshotIndex: LogIndex?
  }

  /// The injected delay for outgoing messages, in nanoseconds.
  var delay: Int64 = 0

  static let capacity = 64

  private let id: ServerID
  private let loop: EventLoop?
  private let tracer: NodeTracer?
  private var lastRequestID: Int
  private(set) var lastSequence: Int
  private var recentMessages: [SentMessage] = []

  /// - Parameter start: The server's start time in nanoseconds, which seeds `lastRequestID` and
  ///   `lastSequence`. Both counters therefore keep increasing across restarts, provided that the
  ///   server sends fewer than 100,000 messages per second.
  init(
    server id: ServerID, loop: EventLoop? = nil, tracer: NodeTracer? = nil, startTime start: Int64
  ) {
    self.id = id
    self.loop = loop
    self.tracer = tracer
    lastRequestID = Int(start / 10_000) / Self.capacity * Self.capacity
    lastSequence = lastRequestID
    recentMessages.reserveCapacity(Self.capacity)
  }

  /// Returns the ID for a new request. Its reply carries the same ID.
  func nextRequestID() -> Int {
    lastRequestID += 1
    return lastRequestID
  }

  /// Returns a cluster-wide message ID, which the sender and receiver compute independently.
  ///
  /// `requestID` comes off the wire and can have any value, so the arithmetic wraps.
  static func messageID(requestID: Int, requester: ServerID, isReply: Bool) -> Int {
    (requestID &* 100 &+ requester.number) &* 2 &+ (isReply ? 1 : 0)
  }

  /// Records an outgoing request or reply. `loss` is non-nil if the message couldn't be sent.
  func recordSent(_ message: AnyMessage, _ requestID: Int, to peer: ServerID, _ loss: LossReason?) {
    loop?.assertInLoop()
    let isReply = message.kind.isReply
    let requester = isReply ? peer : id
    let globalID = Self.messageID(requestID: requestID, requester: requester, isReply: isReply)
    store(message, messageID: globalID, peer: peer, loss: loss)
    let request = Self.messageID(requestID: requestID, requester: requester, isReply: false)
    tracer?.recordSend(message, globalID, to: peer, inReplyTo: isReply ? request : nil, loss)
  }

  /// Records an incoming reply and whether its RPC was still waiting.
  func recordReceived(_ reply: AnyMessage, _ requestID: Int, from peer: ServerID, isAwaited: Bool) {
    guard let tracer else { return }
    let globalID = Self.messageID(requestID: requestID, requester: id, isReply: true)
    guard isAwaited else { return tracer.recordLoss(globalID, from: peer, to: id, .unawaited) }
    let request = Self.messageID(requestID: requestID, requester: id, isReply: false)
    tracer.recordDelivery(reply, globalID, from: peer, inReplyTo: request)
  }

  func recordTimeout(_ requestID: Int, peer: ServerID) {
    let globalID = Self.messageID(requestID: requestID, requester: id, isReply: false)
    tracer?.recordTimeout(globalID, peer: peer)
  }

  private func store(_ message: AnyMessage, messageID: Int, peer: ServerID, loss: LossReason?) {
    lastSequence += 1
    let message = SentMessage(
      sequence: lastSequence, messageID: messageID, peer: peer, kind: message.kind,
      term: message.term,
      loss: loss, snapshotIndex: (message.base as? InstallSnapshot)?.snapshot.lastIncludedIndex)
    if recentMessages.count < Self.capacity {
      recentMessages.append(message)
    } else {
      // `lastSequence` starts at a multiple of `capacity`, so this overwrites the oldest message.
      recentMessages[(lastSequence - 1) % Self.capacity] = message
    }
  }

  /// Returns the retained messages that were sent after `sequence`, oldest first.
  func messages(after sequence: Int) -> [SentMessage] {
    loop?.assertInLoop()
    return recentMessages.filter { $0.sequence > sequence }.sorted { $0.sequence < $1.sequence }
  }
}
