internal import Lab
internal import Raft

/// What a server sends: every message has a number of its own, and the last ones are kept for pages
/// that show the cluster. On the loop's thread.
final class Traffic: @unchecked Sendable {
  /// A message as the network saw it.
  struct Sent {
    /// Its place among all that this server has sent.
    let place: Int
    let number: Int
    let peer: ServerID
    let kind: AnyMessage.Kind
    let term: Term
    let loss: Loss?
    /// The last entry in the snapshot that it brings; nil where it brings none.
    let snapshotIndex: LogIndex?
  }

  /// How long what this server sends to its peers is held back, in nanoseconds.
  var delay: Int64 = 0

  /// How many messages are kept.
  static let most = 64

  private let id: ServerID
  private let tracer: Tracer?
  private var questions: Int
  /// The last message's place.
  private(set) var last: Int
  private var kept: [Sent] = []

  /// - Parameter start: when the server's life began, in nanoseconds. Both counts begin with it, so
  ///   that they go on rising from life to life: none sends 100,000 messages a second.
  init(of id: ServerID, _ tracer: Tracer? = nil, since start: Int64) {
    self.id = id
    self.tracer = tracer
    questions = Int(start / 10_000) / Self.most * Self.most
    last = questions
    kept.reserveCapacity(Self.most)
  }

  /// The number that a question's frame carries, and its reply's.
  func nextQuestion() -> Int {
    questions += 1
    return questions
  }

  /// A message's number in the whole cluster: sender and receiver come to the same.
  ///
  /// - Parameter question: as the frame says, so it may be anything.
  static func number(_ question: Int, from asker: ServerID, isReply: Bool) -> Int {
    (question &* 100 &+ asker.number) &* 2 &+ (isReply ? 1 : 0)
  }

  /// Notes a request to a peer, or the reply to a peer's, and why it is lost, where that is known.
  ///
  /// - Parameter question: the number of the request.
  func sent(_ message: AnyMessage, _ question: Int, to peer: ServerID, _ loss: Loss?) {
    let kind = message.kind
    let asker = kind.isReply ? peer : id
    let number = Self.number(question, from: asker, isReply: kind.isReply)
    keep(number, peer, message, loss)
    let asked = kind.isReply ? Self.number(question, from: asker, isReply: false) : nil
    tracer?.sent(message, number, to: peer, answers: asked, loss)
  }

  /// Notes that a reply has come, and whether a conversation has waited for it.
  func received(_ reply: AnyMessage, _ question: Int, from peer: ServerID, isAwaited: Bool) {
    guard let tracer else { return }
    let number = Self.number(question, from: id, isReply: true)
    guard isAwaited else { return tracer.lost(number, from: peer, to: id, .unawaited) }
    let asked = Self.number(question, from: id, isReply: false)
    tracer.delivered(reply, number, from: peer, answers: asked)
  }

  /// Notes that no reply came in time.
  func gaveUp(_ question: Int, to peer: ServerID) {
    tracer?.gaveUp(Self.number(question, from: id, isReply: false), to: peer)
  }

  private func keep(_ number: Int, _ peer: ServerID, _ message: AnyMessage, _ loss: Loss?) {
    last += 1
    let message = Sent(
      place: last, number: number, peer: peer, kind: message.kind, term: message.term, loss: loss,
      snapshotIndex: (message.base as? InstallSnapshot)?.snapshot.lastIncludedIndex)
    if kept.count < Self.most {
      kept.append(message)
    } else {
      // Both counts began at a multiple: this is where the oldest stands.
      kept[(last - 1) % Self.most] = message
    }
  }

  /// What was sent after the message of this place, in order, as far as it is kept.
  func messages(after place: Int) -> [Sent] {
    kept.filter { $0.place > place }.sorted { $0.place < $1.place }
  }
}
