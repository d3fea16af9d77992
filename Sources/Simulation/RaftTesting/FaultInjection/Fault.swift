public import Raft

/// A fault to inject into a cluster, or an action that repairs a fault.
public enum Fault: Hashable, Sendable {
  /// The server loses its volatile state and keeps its persistent state.
  case crash(ServerID)
  /// The server crashes right after sending this many more messages, including replies.
  case crashAfterSending(ServerID, messages: Int)
  /// The machine loses power, along with some or all of its unsynced writes (chapter 5).
  case powerFailure(ServerID, survivingWrites: DiskContents.SurvivingWrites = .nothing)
  /// The machine loses power at a future disk operation. The next operation is number 1.
  case powerFailureAt(
    ServerID, operation: Int, survivingWrites: DiskContents.SurvivingWrites = .nothing)
  /// An upcoming disk operation fails with an I/O error (chapter 5).
  case failDisk(ServerID, operation: Int = 1)
  /// A crashed server restarts from its persistent state.
  case restart(ServerID)
  /// The server gets no messages or timeouts until it resumes.
  case pause(ServerID)
  case resume(ServerID)
  /// The server's commit consumer stops reading until it's unblocked (chapter 4).
  case blockConsumer(ServerID)
  case unblockConsumer(ServerID)
  /// Messages are dropped in one direction only.
  case blockLink(from: ServerID, to: ServerID)
  /// All messages to and from the server are dropped.
  case isolate(ServerID)
  /// Only servers in the same group can communicate. A server in no group is isolated.
  case partition([[ServerID]])
  /// The server's outgoing messages are delayed by this additional amount. Zero removes the delay.
  case slow(ServerID, by: Duration)
  /// The server's election timer fires immediately, if it's running.
  case forceElection(ServerID)
  /// All partitions, extra delays and scheduled disk faults are removed.
  case heal
  case conditions(NetworkConditions)
  /// Not a fault: a client submits a command to the leader, if there is one (chapter 4).
  case command(Command)
}

/// A schedule of faults.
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

  public init(_ faults: [ScheduledFault] = []) { self.faults = faults }

  /// Creates a plan from (time, fault) pairs, as in `[(.seconds(1), .crash(2))]`.
  public init(_ script: [(Duration, Fault)]) { faults = script.map { ScheduledFault($0.0, $0.1) } }

  public static let none = FaultPlan()

  /// The time of the last fault.
  public var endTime: Duration { faults.map(\.time).max() ?? .zero }
}
