internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// A call to S1 in a random history, and what has happened since it began.
///
/// Its state is confined to the simulation's thread.
final class ReadCall: @unchecked Sendable {
  enum Kind {
    case confirmLeadership
    case read(key: String)
    case readIndex(ReadIndex)
    case followerRead(key: String)
  }

  enum Result {
    case confirmed, failed
    case refused(leader: ServerID?)
    case answer(KeyValue.Response)
    case index(ReadIndex.Reply)
  }

  let kind: Kind
  /// The call's position in the history, which failure messages use to tell calls apart.
  var number: Int = 0
  /// Whether the call began during a larger event, and so has no event of its own.
  var isUnrecorded: Bool = false
  /// S1's state, and the progress of the history, when the call began.
  let report: ServerReport
  let start: (time: Duration, round: Int, sentCount: Int, commitIndex: Int)
  var result: Result?
  /// The peers whose replies are recent enough to prove leadership.
  var witnesses: Set<ServerID> = []
  /// The peers that have acknowledged a round of the call's term that began after the call.
  var responders: Set<ServerID> = []
  /// The read indexes that S1 has requested and received since the call began.
  var indexes: [(term: Term, index: LogIndex)] = []
  /// Whether the witnesses formed a quorum before S1's term changed.
  var isConfirmedInOwnTerm: Bool = false
  /// Whether the call may fail even if S1's term and role stay the same.
  var mayFail: Bool = false
  /// Whether the call began behind another call or round, so that it may wait for a later batch.
  var isQueued: Bool = false
  /// Whether another call was pending when this one began, so that it may wait for its turn.
  var hasPredecessor: Bool = false
  /// Whether a rejection or an out-of-order reply has arrived during the call.
  var hasUnusualReply: Bool = false
  /// Whether another call, or a steady stream of writes, began during the call.
  var hasCompetition: Bool = false
  /// Whether a later call was a ReadIndex request.
  var precedesRequest: Bool = false

  init(_ kind: Kind, report: ServerReport, start: (Duration, Int, Int, Int)) {
    (self.kind, self.report, self.start) = (kind, report, start)
  }

  var name: String {
    switch kind {
    case .confirmLeadership: "confirmLeadership()"
    case .read(let key): "read(\"\(key)\")"
    case .readIndex: "receive(ReadIndex(…))"
    case .followerRead(let key): "readAsFollower(\"\(key)\")"
    }
  }

  var isFollowerRead: Bool { if case .followerRead = kind { true } else { false } }

  /// Whether the call may wait for earlier ones before it does anything.
  ///
  /// A leadership check may wait for their rounds (see `isQueued`), but it has to note its term and
  /// role first, since step 8.3 says when it returns false.
  var mayTakeTurns: Bool { if case .confirmLeadership = kind { false } else { hasPredecessor } }

  var succeeded: Bool {
    switch result {
    case nil, .failed, .refused: false
    case .confirmed, .answer: true
    case .index(let reply): reply.index != nil
    }
  }

  /// The rule that the call violates if it doesn't succeed when it could.
  var progressRule: CallRule {
    switch kind {
    case .confirmLeadership: hasUnusualReply ? .countsEveryReply : .confirms
    case .read: .waitsForIndex
    case .readIndex: .validIndex
    case .followerRead: .freshValue
    }
  }

  var resultDescription: String {
    switch (result, kind) {
    case (nil, _): "still waiting"
    case (.confirmed, _): "true"
    case (.failed, .confirmLeadership): "false"
    case (.failed, _): "unknown"
    case (.refused(let leader), _): Contracts.Outcome.refused(leader: leader).shortDescription
    case (.answer(let answer), _): answer.shortDescription
    case (.index(let reply), _): reply.shortDescription
    }
  }

  func isOrFollows(_ other: ReadCall?) -> Bool { other.map { $0.number <= number } ?? false }

  /// Notes the outcome of an RPC, whose `reply` is nil if it failed.
  func note(_ reply: AnyMessage?, to rpc: HeldNetwork.RPC, lease: Duration?) {
    let isFresh = rpc.number >= start.sentCount
    if rpc.isAcknowledged(by: reply) {
      if isFresh || lease.map({ rpc.time + $0 >= start.time }) == true {
        witnesses.insert(rpc.peer)
      }
      if rpc.round ?? 0 > start.round, rpc.request.term == report.currentTerm {
        responders.insert(rpc.peer)
      }
    } else if let reply = reply?.base as? ReadIndex.Reply, let index = reply.index {
      if isFresh { indexes.append((reply.term, index)) }
    } else if rpc.round == nil {
      mayFail = true
    }
  }

  func run(on server: some ReadsContract) async {
    func result(of outcome: Contracts.Outcome) -> Result {
      switch outcome {
      case .applied(let answer): .answer(answer)
      case .refused(let leader): .refused(leader: leader)
      case .unknown: .failed
      }
    }
    switch kind {
    case .confirmLeadership: self.result = await server.confirmLeadership() ? .confirmed : .failed
    case .read(let key): self.result = result(of: await server.read(key))
    case .readIndex(let request): self.result = .index(await server.receive(request))
    case .followerRead(let key): self.result = result(of: await server.readAsFollower(key))
    }
  }
}

extension HeldNetwork.RPC {
  /// Returns whether `reply` shows that the peer recognized S1 as its leader.
  func isAcknowledged(by reply: AnyMessage?) -> Bool {
    guard let reply, reply.term == request.term else { return false }
    return request.base is AppendEntries || request.base is InstallSnapshot
  }
}
