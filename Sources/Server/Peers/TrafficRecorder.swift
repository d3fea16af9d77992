internal import Raft
internal import Tracing

/// What a server sends: every message has a number of its own, and the last ones are kept for pages
/// that show the cluster. On the loop's thread.
final class TrafficRecorder: @unchecked Sendable {
  /// A message as the network saw it.
  struct SentMessage {
    /// Its place among all that this server has sent.
    let sequence: Int
    let number: Int
    let peer: ServerID
    let kind: AnyMessage.Kind
    let term: Term
    let loss: LossReason?
    /// The last entry in the snapshot that it brings; nil where it brings none.
    let snapshotIndex: LogIndex?
  }

  /// How long what this server sends to its peers is held back, in nanoseconds.
  var delay: Int64 = 0

  /// How many messages are kept.
  static let capacity = 64

  private let id: ServerID
  private let tracer: NodeTracer?
  private var lastRequestID: Int
  /// The last message's place.
  private(set) var lastSequence: Int
  private var recent: [SentMessage] = []

  /// - Parameter start: when the server's life began, in nanoseconds. Both counts begin with it, so
  ///   that they go on rising from life to life: none sends 100,000 messages a second.
  init(of id: ServerID, _ tracer: NodeTracer? = nil, since start: Int64) {
    self.id = id
    self.tracer = tracer
    lastRequestID = Int(start / 10_000) / Self.capacity * Self.capacity
    lastSequence = lastRequestID
    recent.reserveCapacity(Self.capacity)
  }

  /// The number that a question's frame carries, and its reply's.
  func nextRequestID() -> Int {
    lastRequestID += 1
    return lastRequestID
  }

  /// A message's number in the whole cluster: sender and receiver come to the same.
  ///
  /// - Parameter question: as the frame says, so it may be anything.
  static func messageID(_ question: Int, from asker: ServerID, isReply: Bool) -> Int {
    (question &* 100 &+ asker.number) &* 2 &+ (isReply ? 1 : 0)
  }

  /// Notes a request to a peer, or the reply to a peer's, and why it is lost, where that is known.
  ///
  /// - Parameter question: the number of the request.
  func recordSent(_ message: AnyMessage, _ question: Int, to peer: ServerID, _ loss: LossReason?) {
    let kind = message.kind
    let asker = kind.isReply ? peer : id
    let number = Self.messageID(question, from: asker, isReply: kind.isReply)
    remember(number, peer, message, loss)
    let asked = kind.isReply ? Self.messageID(question, from: asker, isReply: false) : nil
    tracer?.sent(message, number, to: peer, answers: asked, loss)
  }

  /// Notes that a reply has come, and whether a conversation has waited for it.
  func recordReceived(_ reply: AnyMessage, _ question: Int, from peer: ServerID, isAwaited: Bool) {
    guard let tracer else { return }
    let number = Self.messageID(question, from: id, isReply: true)
    guard isAwaited else { return tracer.lost(number, from: peer, to: id, .unawaited) }
    let asked = Self.messageID(question, from: id, isReply: false)
    tracer.delivered(reply, number, from: peer, answers: asked)
  }

  /// Notes that no reply came in time.
  func recordTimeout(_ question: Int, to peer: ServerID) {
    tracer?.timedOut(Self.messageID(question, from: id, isReply: false), to: peer)
  }

  private func remember(_ number: Int, _ peer: ServerID, _ message: AnyMessage, _ loss: LossReason?)
  {
    lastSequence += 1
    let message = SentMessage(
      sequence: lastSequence, number: number, peer: peer, kind: message.kind, term: message.term,
      loss: loss,
      snapshotIndex: (message.base as? InstallSnapshot)?.snapshot.lastIncludedIndex)
    if recent.count < Self.capacity {
      recent.append(message)
    } else {
      // Both counts began at a multiple: this is where the oldest stands.
      recent[(lastSequence - 1) % Self.capacity] = message
    }
  }

  /// What was sent after the message of this place, in order, as far as it is kept.
  func messages(after place: Int) -> [SentMessage] {
    recent.filter { $0.sequence > place }.sorted { $0.sequence < $1.sequence }
  }
}
