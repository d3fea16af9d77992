public import Contracts
public import Raft

/// A rule that a host called, and what it returned.
public enum HostCall: Hashable, Sendable {
  /// The rule for a request of a peer.
  case deliver(AnyMessage, from: ServerID, reply: AnyMessage)
  case propose(Command, Proposal)
}

/// A message on its way.
public struct Envelope: Hashable, Sendable {
  /// Counts the messages of a run; a copy keeps the number.
  public let number: Int
  public let from: ServerID
  public let to: ServerID
  public let message: AnyMessage
  /// The number of the request that this answers, and the request; nil for a request.
  public let requestNumber: Int?
  public let request: AnyMessage?
}

/// A server, seen from outside at one moment.
///
/// It never changes, and is an object so that many can hold the same one at the cost of a
/// reference.
public final class ServerState: Sendable {
  public let report: ServerReport

  public init(_ report: ServerReport) { self.report = report }

  public var persistent: PersistentState { report.persistent }
  public var currentTerm: Term { report.persistent.currentTerm }
  public var votedFor: ServerID? { report.persistent.votedFor }
  public var log: Log { report.persistent.log }
  public var role: Role { report.role }
  public var votes: Set<ServerID> { report.votes }
  public var commitIndex: LogIndex { report.commitIndex }
  public var lastApplied: LogIndex { report.lastApplied }
}

extension ServerState: Equatable {
  public static func == (left: ServerState, right: ServerState) -> Bool {
    left === right || left.report == right.report
  }
}

/// What a learner's server must never do to its host.
public struct HostMisuse: Hashable, Sendable {
  public enum Kind: Hashable, Sendable {
    case sentToItself
    case sentToNonPeer(ServerID)
    /// So many messages and timeouts within one virtual second that the host stopped the server.
    case flood(count: Int)
  }

  public let server: ServerID
  public let kind: Kind
  public let time: Duration

  public init(server: ServerID, kind: Kind, time: Duration) {
    self.server = server
    self.kind = kind
    self.time = time
  }

  public var summary: String {
    switch kind {
    case .sentToItself: "\(server) sent a message to itself."
    case .sentToNonPeer(let stranger): "\(server) sent a message to \(stranger), which is no peer."
    case .flood(let count):
      "\(server) sent more than \(count) messages within a second, and was stopped."
    }
  }
}

/// Something that holds in every correct cluster, and did not hold here.
public struct InvariantViolation: Hashable, Sendable {
  /// The invariant's number in the list that the graders share.
  public let number: Int
  public let name: String
  /// What happened, in a sentence.
  public let summary: String
  public let servers: [ServerID]
  public let time: Duration
}
