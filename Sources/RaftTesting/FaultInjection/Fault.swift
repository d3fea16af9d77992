public import Raft

/// Something that goes wrong in a cluster, or is put right again.
public enum Fault: Hashable, Sendable {
  /// The server loses everything volatile; what its host saved stays.
  case crash(ServerID)
  /// The server crashes right after it has sent this many more messages, replies included.
  case crashAfterSending(ServerID, messages: Int)
  /// The server's machine loses its power, and the disk all that was not synced, or some of it
  /// (chapter 5).
  case powerFailure(ServerID, leaving: DiskContents.SurvivingWrites = .nothing)
  /// The same at one of its disk's next operations: at the next one for 1.
  case powerFailureAt(ServerID, operation: Int, leaving: DiskContents.SurvivingWrites = .nothing)
  /// One of its disk's next operations fails (chapter 5).
  case failDisk(ServerID, operation: Int = 1)
  /// A crashed server starts again, from what its host saved.
  case restart(ServerID)
  /// The server stands still: nothing is delivered and no timer elapses until it resumes.
  case pause(ServerID)
  case resume(ServerID)
  /// The consumer stops reading the server's commits, until it is let go on (chapter 4).
  case blockConsumer(ServerID)
  case unblockConsumer(ServerID)
  /// Nothing arrives that goes one way; the other way stays open.
  case blockLink(from: ServerID, to: ServerID)
  /// No message from the server arrives, and none reaches it.
  case isolate(ServerID)
  /// Only servers of one group reach each other; a server in no group is alone.
  case partition([[ServerID]])
  /// Everything that the server sends from now on arrives so much later; zero ends that.
  case slow(ServerID, by: Duration)
  /// The server's election timer runs out at once, if it runs.
  case forceElection(ServerID)
  /// Every way is open again, and no server is slow.
  case heal
  case conditions(NetworkConditions)
  /// No fault: a client hands a command to the leader, if there is one (chapter 4).
  case command(Command)
}

/// Which faults happen when.
public struct FaultPlan: Hashable, Sendable {
  public struct ScheduledFault: Hashable, Sendable {
    public let time: Duration
    public let fault: Fault

    public init(_ time: Duration, _ fault: Fault) {
      self.time = time
      self.fault = fault
    }
  }

  public var faults: [ScheduledFault]

  public init(_ entries: [ScheduledFault] = []) { self.faults = entries }

  /// A script: `[(.seconds(1), .crash(2)), …]`.
  public init(_ script: [(Duration, Fault)]) {
    faults = script.map { ScheduledFault($0.0, $0.1) }
  }

  public static let none = FaultPlan()

  /// When the last fault happens.
  public var end: Duration { faults.map(\.time).max() ?? .zero }
}
