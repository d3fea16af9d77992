public import Contracts
public import Raft

/// A handler call that a host made, and its result.
public enum HostCall: Hashable, Sendable {
  /// A call to the handler for a peer's request.
  case deliver(AnyMessage, from: ServerID, reply: AnyMessage)
  case propose(Command, ProposalResult)
}

/// A message in flight.
public struct Envelope: Hashable, Sendable {
  /// The message's sequence number within the run. A duplicate has the same number.
  public let number: Int
  public let from: ServerID
  public let to: ServerID
  public let message: AnyMessage
  /// For a reply, the number of the request that it answers. Otherwise nil.
  public let requestNumber: Int?
  public let request: AnyMessage?
}

/// A server's observable state at one moment. It's an immutable class so that it's cheap to share.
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

/// A violation of the contract between a server and its host.
public struct HostMisuse: Hashable, Sendable {
  public enum Kind: Hashable, Sendable {
    case sentToItself
    case sentToNonPeer(ServerID)
    /// More than `count` messages and timeouts in one virtual second, so the host stops the server.
    case flood(count: Int)
  }

  public let server: ServerID
  public let kind: Kind
  public let time: Duration

  public var summary: String {
    switch kind {
    case .sentToItself: "\(server) sent a message to itself."
    case .sentToNonPeer(let recipient):
      "\(server) sent a message to \(recipient), which isn't a peer."
    case .flood: "\(server) flooded the cluster with messages or timeouts, so its host stopped it."
    }
  }

  public var expected: String {
    switch kind {
    case .sentToItself, .sentToNonPeer: "messages to peers only"
    case .flood(let count): "at most \(count) per second"
    }
  }

  public var actual: String {
    switch kind {
    case .sentToItself: "a message to \(server)"
    case .sentToNonPeer(let recipient): "a message to \(recipient)"
    case .flood(let count): "more than \(count) in one second"
    }
  }
}

/// A violation of a property that holds in every correct cluster.
public struct InvariantViolation: Hashable, Sendable {
  /// The number by which graders and tests refer to the invariant.
  public let number: Int
  public let name: String
  /// A one-sentence description of what happened.
  public let summary: String
  public let expected, actual: String
  public let servers: [ServerID]
  public let time: Duration

  /// Whether the invariant is one of the five in the paper's Figure 3.
  var isSafetyProperty: Bool { number <= 5 }
}
