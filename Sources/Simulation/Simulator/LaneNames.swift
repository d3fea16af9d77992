/// Works out which server or task is running, in order to label what it prints.
struct LaneNames {
  private struct LabeledActor {
    weak var actor: (any Actor)?
    let lane: String
  }

  @TaskLocal static var inherited: String?

  private var actors: [LabeledActor] = []
  /// The lanes by task ID.
  private var tasks: [UInt64: String] = [:]
  private var unnamedTaskCount: Int = 0

  mutating func add(_ actor: any Actor, lane: String) {
    actors.append(LabeledActor(actor: actor, lane: lane))
  }

  /// Names the current task after the first lane such as "task 2" in which it records an event.
  mutating func noteEvent(in lane: String) {
    guard lane.hasPrefix("task "), let task = RuntimeHooks.currentTaskID else { return }
    if tasks[task] == nil { tasks[task] = lane }
  }

  /// Returns the running server or task. Tasks without a name get letters, starting with "task A".
  mutating func current() -> String {
    if let running = actors.last(where: { $0.actor?.isCurrentExecutor == true }) {
      return running.lane
    }
    if let lane = Self.inherited { return lane }
    if let only = actors.first?.lane, actors.allSatisfy({ $0.lane == only }) { return only }
    guard let task = RuntimeHooks.currentTaskID else { return "" }
    if let lane = tasks[task] { return lane }
    let (round, index) = unnamedTaskCount.quotientAndRemainder(dividingBy: 26)
    let letter = Character(Unicode.Scalar(UInt8(ascii: "A") + UInt8(index)))
    let lane = "task \(letter)" + (round == 0 ? "" : "\(round + 1)")
    unnamedTaskCount += 1
    tasks[task] = lane
    return lane
  }
}
