internal import Contracts
internal import Raft

/// The tasks that may be waiting in a loop such as `while !isDone { await Task.yield() }`.
///
/// Such a loop is always ready to run, so it would hold the clock still. Once a run is known to
/// have one, a task that yields is parked instead. Whenever nothing else is ready, the parked tasks
/// take turns. A turn is idle if the task only yields again, and the clock advances once all are.
struct Pollers {
  struct Poller {
    let task: UnsafeCurrentTask?
    /// The actor on which the task yielded, if any.
    let actor: ObjectIdentifier?
    let continuation: UnsafeContinuation<Void, Never>
    /// The number of idle turns that it has had in a row.
    var idleTurns: Int = 0
  }

  /// What a parked task has done since it was resumed.
  struct Turn {
    let task: UnsafeCurrentTask?
    /// Whether to find out if the task's server has applied any entries, which is slow.
    let inspectsServer: Bool
    var hasAppliedEntries: Bool = false
    var hasReadClock: Bool = false
    /// The earliest future time with which the task compared the clock.
    var deadline: Int64?
    /// The task, once it has yielded again.
    var poller: Poller?
  }

  /// The idle turns that a task gets at first, so that a short loop ends before time passes.
  static let firstTurns: Int = 50
  /// The idle turns that each task gets whenever anything has happened. One wouldn't be enough,
  /// because a task can leave one loop, unblock another task, and enter a second loop.
  static let rounds: Int = 3
  /// The idle turns after which a run fails, if nothing else is left to happen.
  static let lastTurns: Int = 100_000
  /// The most jobs that one pass of a loop is taken to need.
  static let maxJobsPerTurn: Int = 20
  /// How far the clock can jump while a task reads it with no known deadline, in nanoseconds.
  static let tick: Int64 = 1_000_000

  /// Whether tasks that yield are parked. Until then, they go to the back of the ready queue.
  var isParking: Bool = false
  /// Whether a short sleep on the injected clock counts as a yield.
  var areShortSleepsYields: Bool = false
  /// The short sleeps on the injected clock that began before that.
  var shortSleeperIDs: [Int] = []
  /// The tasks that have yielded, oldest first.
  var parked: [Poller] = []
  /// The tasks of servers that are gone, which get no turns until the run ends.
  var abandoned: [Poller] = []
  /// The checks that are waiting for every parked task to be idle.
  var observers: [UnsafeContinuation<Void, Never>] = []
  var turn: Turn?
  /// When a task that watches the clock needs its next turn, or `Int64.max` if none does.
  var nextTick: Int64 = .max
  /// Each server's `lastApplied`, as of its last inspection. Holding the server keeps a later one
  /// from reusing its address.
  private var lastApplied: [ObjectIdentifier: (server: any Actor, index: LogIndex)] = [:]

  /// Parks the calling task, or ends its turn if it has one.
  mutating func park(_ continuation: UnsafeContinuation<Void, Never>, on actor: (any Actor)?) {
    let poller = Poller(
      task: withUnsafeCurrentTask { $0 }, actor: actor.map { ObjectIdentifier($0) },
      continuation: continuation)
    guard let turn, turn.task == poller.task else { return parked.append(poller) }
    self.turn?.poller = poller
  }

  /// Returns whether a server has applied any entries since the last call.
  ///
  /// That's progress, although it needn't wake any other task. The caller must be on the actor.
  mutating func hasAppliedEntries(_ actor: (any Actor)?) -> Bool {
    guard let server = actor as? any ServerContract else { return false }
    let index: LogIndex = server.currentReport.lastApplied
    let earlier = lastApplied.updateValue((server, index), forKey: ObjectIdentifier(server))
    return index != (earlier?.index ?? 0)
  }
}

extension ServerContract {
  fileprivate nonisolated var currentReport: ServerReport { assumeIsolated { $0.report } }
}
