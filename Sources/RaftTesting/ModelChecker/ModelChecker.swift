internal import Contracts
package import Raft
internal import Tracing

/// Where a search begins: all servers start at once, from these disks.
///
/// A run with many elections takes too many steps for a search. So searches also begin in the
/// middle: with disks that a cluster may leave behind when all its servers crash.
package struct SearchSetup: Sendable {
  let name: String
  /// Two or more; a server alone waits for no message.
  let servers: Int
  /// S1's first; empty where this has none.
  let disks: [PersistentState]
  /// At most so many elections begun, commands taken, and crashes, in all.
  let maxElections, maxCommands, maxRestarts: Int

  package init(
    name: String, servers: Int, disks: [PersistentState] = [], maxElections: Int,
    maxCommands: Int = 0,
    maxRestarts: Int = 0
  ) {
    (self.name, self.servers, self.disks) = (name, servers, disks)
    (self.maxElections, self.maxCommands, self.maxRestarts) = (
      maxElections, maxCommands, maxRestarts
    )
  }
}

/// Tries everything that can happen to a small cluster, up to a depth: every order of messages,
/// any of them lost or repeated, every timeout, every crash.
///
/// Rules are called one at a time, as a host calls them between two messages. Conversations are not
/// begun, since all that they do is to carry messages. The search goes on only once from situations
/// that look the same, and by the shortest way: so a breach is reported in as few steps as
/// possible. Two situations look the same if all servers report the same after the same calls, in
/// whatever order, the same was sent, and the same may still happen. A call after which a server
/// reports what it did before, and that sends nothing new, is taken for one that changes nothing.
struct ModelChecker<Server: RaftServer>: Sendable {
  /// What a search came to.
  struct Result: Sendable {
    /// How many different situations were seen.
    var stateCount = 0
    /// Every situation so many steps away was seen.
    var depth = 0
    /// Whether there was nothing left to try within the bounds.
    var isComplete = false
    var counterexample: Counterexample?
  }

  /// The shortest way to something that must not happen.
  struct Counterexample: Sendable {
    let violation: InvariantViolation
    let steps: Int
    let events: [Trace.Event]
  }

  let chapter: Int
  let start: SearchSetup
  private let tree: ExecutionTree<Server>

  init(chapter: Int, start: SearchSetup, rules: SearchHandlers<Server>) {
    (self.chapter, self.start) = (chapter, start)
    tree = ExecutionTree(servers: start.servers, rules: rules)
  }

  /// Searches, nearest situations first, until something is wrong, a bound is reached, or `mayGoOn`
  /// says no.
  ///
  /// - Parameters:
  ///   - situations: how many different ones; with the frontier, this bounds the memory.
  ///   - depth: how many steps from the start.
  func search(
    maxStates: Int, maxDepth: Int = .max, while mayGoOn: @escaping @Sendable () -> Bool = { true }
  ) throws -> Result {
    try runInOrder {
      let first = await initialState()
      var seen: Set<Int> = [first.fingerprint]
      // Where the search has been, so that the way to each situation is known.
      var steps: [(parent: Int, move: SearchMove)] = []
      var frontier = [(place: -1, world: first)]
      var result = Result(stateCount: 1)
      while !frontier.isEmpty, result.depth < maxDepth {
        var next: [(place: Int, world: GlobalState)] = []
        for (place, world) in frontier {
          for move in moves(in: world) {
            guard let found = await apply(move, in: world), seen.insert(found.fingerprint).inserted
            else {
              continue
            }
            steps.append((place, move))
            result.stateCount += 1
            if !found.invariants.violations.isEmpty {
              let way = sequence(first: (parent: place, move: move)) {
                $0.parent < 0 ? nil : steps[$0.parent]
              }
              result.counterexample = await replay(way.map(\.move).reversed())
              return result
            }
            next.append((steps.count - 1, found))
          }
          guard result.stateCount < maxStates, mayGoOn() else { return result }
        }
        frontier = next
        result.depth += 1
      }
      result.isComplete = frontier.isEmpty
      return result
    }
  }

  /// Plays the moves that lead to a breach once more, and keeps their events.
  private func replay(_ moves: [SearchMove]) async -> Counterexample? {
    let recorder = ClusterRecorder()
    var world = await initialState(recorder)
    for move in moves {
      recorder.time += 1_000_000
      world = await apply(move, in: world, recorder) ?? world
    }
    guard let broken = world.invariants.violations.first else { return nil }
    recorder.add(recorder.event(of: broken))
    return Counterexample(violation: broken, steps: moves.count, events: recorder.events)
  }

  /// Starts every server from its disk.
  private func initialState(_ recorder: ClusterRecorder? = nil) async -> GlobalState {
    var world = GlobalState(invariants: InvariantChecker(servers: start.servers))
    for number in 1...start.servers {
      let disk = number <= start.disks.count ? start.disks[number - 1] : PersistentState()
      let life = await tree.root(ServerID(number), from: disk, restarts: 0)
      world.nodes.append(life)
      recorder?.add(.started(life.server, life.state.report))
      world.invariants.checkStart(life.server, life.state)
    }
    return world
  }

  /// All that can happen next, messages first.
  private func moves(in world: GlobalState) -> [SearchMove] {
    var moves: [SearchMove] = []
    for number in world.sent.numbers {
      let parcel = tree.messages[number]
      // After a crash, no conversation waits for a reply to an earlier request.
      if parcel.requestNumber == nil || parcel.restarts == world[parcel.to].restarts {
        moves.append(.receive(parcel.to, number))
      }
    }
    let leaders = world.nodes.filter { $0.state.role == .leader }
    moves += leaders.map { .heartbeat($0.server) }
    if tree.acceptsCommands, world.commandCount < start.maxCommands {
      moves += leaders.map { .propose($0.server, Command("x \(world.commandCount + 1)")) }
    }
    if world.electionCount < start.maxElections {
      moves += world.nodes.filter { $0.state.role != .leader && $0.isElectionTimerRunning }
        .map { .timeout($0.server) }
    }
    if world.nodes.reduce(0, { $0 + $1.restarts }) < start.maxRestarts {
      moves += world.nodes.map { .restart($0.server) }
    }
    return moves
  }

  /// Lets something happen, and has the invariants look at it.
  ///
  /// - Returns: nil where it changes nothing.
  private func apply(
    _ move: SearchMove, in world: GlobalState, _ recorder: ClusterRecorder? = nil
  ) async -> GlobalState? {
    let id = move.server
    let before = world[id]
    let life = await tree.child(of: before, move)
    let isNews = life.sent.contains { !world.sent.contains($0) }
    if !isNews, before.stateHash == life.stateHash { return nil }
    var next = world
    next[id] = life
    switch move {
    case .restart:
      recorder?.add(Trace.Event(.crashed, id))
      recorder?.add(.started(id, life.state.report))
      next.invariants.checkStart(id, life.state)
      return next
    case .timeout:
      next.electionCount += 1
      recorder?.add(.timer(.timerElapsed, .election, of: id))
    case .heartbeat: recorder?.add(.timer(.timerElapsed, .heartbeat, of: id))
    case .receive(_, let number): recorder?.add(.delivered(tree.envelope(number)))
    case .propose: next.commandCount += 1
    }
    if let recorder { record(from: before.state, to: life, in: recorder) }
    checkInvariants(from: before.state, to: life, using: &next.invariants)
    for number in life.sent { next.sent.insert(number) }
    return next
  }

  /// In the order of a host: it sees what has changed, it saves, and only then something leaves.
  private func checkInvariants(
    from before: ServerState, to life: ExecutionNode, using invariants: inout InvariantChecker
  ) {
    let after = life.state
    if before != after { invariants.checkChange(life.server, from: before, to: after) }
    if let said = life.hostCall { invariants.checkCall(said, on: life.server, before: before) }
    let disk = after.persistent
    if before.persistent != disk { invariants.recordSave(life.server, disk) }
    for number in life.sent { invariants.checkOutgoing(tree.envelope(number), after, disk: disk) }
  }

  private func record(
    from before: ServerState, to life: ExecutionNode, in recorder: ClusterRecorder
  ) {
    let (id, after) = (life.server, life.state)
    recorder.add(.role(id, from: before.report, to: after.report))
    if let said = life.hostCall {
      recorder.add(.called(id, said, before: before, after: after))
    } else if before != after {
      recorder.add(.changed(id, from: before.report, to: after.report))
    }
    for number in life.sent { recorder.add(.sent(tree.envelope(number))) }
  }
}

/// A cluster in a search: what each server has gone through, and what was sent.
private struct GlobalState {
  /// S1's first.
  var nodes: [ExecutionNode] = []
  var sent = BitSet()
  var invariants: InvariantChecker
  var electionCount = 0
  var commandCount = 0

  subscript(id: ServerID) -> ExecutionNode {
    get { nodes[id.number - 1] }
    set { nodes[id.number - 1] = newValue }
  }

  /// The same for situations that look the same.
  var fingerprint: Int {
    var hasher = Hasher()
    for life in nodes {
      hasher.combine(life.stateHash)
      hasher.combine(life.callsHash)
    }
    hasher.combine(sent)
    hasher.combine(electionCount)
    hasher.combine(commandCount)
    return hasher.finalize()
  }
}

/// A set of small numbers.
private struct BitSet: Hashable {
  private var words: [UInt64] = []

  /// Adds a number; the set is the same as before if it is there.
  mutating func insert(_ number: Int) {
    while words.count <= number >> 6 { words.append(0) }
    words[number >> 6] |= 1 << UInt64(number & 63)
  }

  func contains(_ number: Int) -> Bool {
    words.count > number >> 6 && words[number >> 6] & (1 << UInt64(number & 63)) != 0
  }

  /// The numbers, in order.
  var numbers: [Int] {
    var found: [Int] = []
    for (index, word) in words.enumerated() {
      var rest = word
      while rest != 0 {
        found.append(index << 6 | rest.trailingZeroBitCount)
        rest &= rest - 1
      }
    }
    return found
  }
}
