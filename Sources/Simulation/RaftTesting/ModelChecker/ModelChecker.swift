package import Contracts
package import Raft
package import Tracing

/// The initial state and bounds for one run of the model checker.
///
/// Starting from empty disks, the search can't go deep enough to cover many elections. A setup can
/// skip ahead by starting from the disks that a cluster could leave behind if every server crashed.
package struct SearchSetup: Sendable {
  package let name: String
  /// The cluster size. It's at least two, because a single server has no messages to reorder.
  package let servers: Int
  /// The initial disks, starting with S1's. The remaining disks are empty.
  let disks: [PersistentState]
  /// These limits apply to the whole cluster, not to each server.
  let maxElections, maxCommands, maxRestarts: Int

  package init(
    name: String, servers: Int, disks: [PersistentState] = [], maxElections: Int,
    maxCommands: Int = 0, maxRestarts: Int = 0
  ) {
    (self.name, self.servers, self.disks) = (name, servers, disks)
    self.maxElections = maxElections
    (self.maxCommands, self.maxRestarts) = (maxCommands, maxRestarts)
  }
}

/// Explores every behavior of a small cluster up to a given depth, including message reordering,
/// loss and duplication, timeouts and crashes.
///
/// It calls handlers directly and skips the `async` methods, which only carry messages. The search
/// is breadth-first, so a counterexample is as short as possible.
///
/// Two states are equivalent if (1) each server has handled the same calls, in any order, and
/// reports the same state, (2) the same messages were sent, and (3) the remaining limits are equal.
/// A call that neither changes the report nor sends a new message is treated as a no-op.
package struct ModelChecker<Server: ServerContract>: Sendable {
  package struct Result: Sendable {
    package var stateCount = 0
    /// The depth to which every state was visited.
    package var depth = 0
    /// Whether the search exhausted every state within the setup's bounds.
    package var isComplete = false
    package var counterexample: Counterexample?
  }

  package struct Counterexample: Sendable {
    package let violation: InvariantViolation
    package let stepCount: Int
    package let events: [Trace.Event]
  }

  package let chapter: Int
  package let setup: SearchSetup
  private let tree: ExecutionTree<Server>

  package init(chapter: Int, setup: SearchSetup, handlers: SearchHandlers<Server>) {
    (self.chapter, self.setup) = (chapter, setup)
    tree = ExecutionTree(servers: setup.servers, handlers: handlers)
  }

  /// Searches until it finds a violation, reaches a bound, or `shouldContinue` returns false.
  ///
  /// - Parameter maxStates: The number of distinct states to visit, which also bounds memory use.
  package func search(
    maxStates: Int, maxDepth: Int = .max,
    while shouldContinue: @escaping @Sendable () -> Bool = { true }
  ) throws -> Result {
    try runInOrder {
      let initial = await initialState()
      var seen: Set<Int> = [initial.fingerprint]
      // Each state's parent and move, for reconstructing the path to a state.
      var steps: [(parent: Int, move: SearchMove)] = []
      var frontier = [(index: -1, state: initial)]
      var result = Result(stateCount: 1)
      while !frontier.isEmpty, result.depth < maxDepth {
        var next: [(index: Int, state: GlobalState)] = []
        for (index, state) in frontier {
          for move in moves(in: state) {
            guard let successor = await apply(move, in: state),
              seen.insert(successor.fingerprint).inserted
            else { continue }
            steps.append((index, move))
            result.stateCount += 1
            if !successor.invariants.violations.isEmpty {
              let path = sequence(first: (parent: index, move: move)) {
                $0.parent < 0 ? nil : steps[$0.parent]
              }
              result.counterexample = await replay(path.map(\.move).reversed())
              return result
            }
            next.append((steps.count - 1, successor))
          }
          guard result.stateCount < maxStates, shouldContinue() else { return result }
        }
        frontier = next
        result.depth += 1
      }
      result.isComplete = frontier.isEmpty
      return result
    }
  }

  /// Replays the moves that lead to a violation, recording their events.
  private func replay(_ moves: [SearchMove]) async -> Counterexample? {
    let recorder = ClusterRecorder()
    var state = await initialState(recorder)
    await tree.rerun(moves, from: state.nodes)
    for move in moves {
      recorder.time += 1_000_000
      state = await apply(move, in: state, recorder) ?? state
    }
    guard let violation = state.invariants.violations.first else { return nil }
    recorder.add(recorder.event(for: violation))
    return Counterexample(violation: violation, stepCount: moves.count, events: recorder.events)
  }

  private func initialState(_ recorder: ClusterRecorder? = nil) async -> GlobalState {
    var state = GlobalState(invariants: InvariantChecker(servers: setup.servers))
    for number in 1...setup.servers {
      let disk = number <= setup.disks.count ? setup.disks[number - 1] : PersistentState()
      let node = await tree.root(ServerID(number), from: disk, restarts: 0)
      state.nodes.append(node)
      recorder?.add(.started(node.server, node.state.report))
      state.invariants.checkStart(node.server, node.state)
    }
    return state
  }

  /// Returns every possible next move, with message deliveries first.
  private func moves(in state: GlobalState) -> [SearchMove] {
    var moves: [SearchMove] = []
    for number in state.sentMessages.numbers {
      let message = tree.messages[number]
      // After a crash, nothing is waiting for the replies to earlier requests.
      if message.requestNumber == nil || message.restarts == state[message.to].restarts {
        moves.append(.receive(message.to, number))
      }
    }
    let leaders = state.nodes.filter { $0.state.role == .leader }
    moves += leaders.map { .heartbeat($0.server) }
    if tree.acceptsCommands, state.commandCount < setup.maxCommands {
      moves += leaders.map { .propose($0.server, Command("x \(state.commandCount + 1)")) }
    }
    if state.electionCount < setup.maxElections {
      moves += state.nodes.filter { $0.state.role != .leader && $0.isElectionTimerRunning }
        .map { .timeout($0.server) }
    }
    if state.nodes.reduce(0, { $0 + $1.restarts }) < setup.maxRestarts {
      moves += state.nodes.map { .restart($0.server) }
    }
    return moves
  }

  /// Applies a move and checks invariants. Returns the new state, or nil if nothing changed.
  private func apply(
    _ move: SearchMove, in state: GlobalState, _ recorder: ClusterRecorder? = nil
  ) async -> GlobalState? {
    let id = move.server
    let before = state[id]
    let node = await tree.child(of: before, move)
    let sendsNewMessage = node.sentMessages.contains { !state.sentMessages.contains($0) }
    if !sendsNewMessage, before.stateHash == node.stateHash { return nil }
    var next = state
    next[id] = node
    switch move {
    case .restart:
      recorder?.add(Trace.Event(.crashed, id))
      recorder?.add(.started(id, node.state.report))
      next.invariants.checkStart(id, node.state)
      return next
    case .timeout:
      next.electionCount += 1
      recorder?.add(.timer(.timerExpired, .election, server: id))
    case .heartbeat: recorder?.add(.timer(.timerExpired, .heartbeat, server: id))
    case .receive(_, let number): recorder?.add(.delivered(tree.envelope(number)))
    case .propose: next.commandCount += 1
    }
    if let recorder { record(from: before.state, to: node, in: recorder) }
    checkInvariants(from: before.state, to: node, using: &next.invariants)
    for number in node.sentMessages { next.sentMessages.insert(number) }
    return next
  }

  /// Checks invariants in the order in which a host works: change state, save, and then send.
  private func checkInvariants(
    from before: ServerState, to node: ExecutionNode, using invariants: inout InvariantChecker
  ) {
    let after = node.state
    if before != after { invariants.checkChange(node.server, from: before, to: after) }
    if let call = node.hostCall {
      invariants.checkCall(call, server: node.server, stateBefore: before)
    }
    let disk = after.persistent
    if before.persistent != disk { invariants.recordSave(node.server, disk) }
    for number in node.sentMessages {
      invariants.checkOutgoing(tree.envelope(number), after, disk: disk)
    }
  }

  private func record(
    from before: ServerState, to node: ExecutionNode, in recorder: ClusterRecorder
  ) {
    let (id, after) = (node.server, node.state)
    recorder.add(.roleChange(id, from: before.report, to: after.report))
    if let call = node.hostCall {
      recorder.add(.called(id, call, before: before, after: after))
    } else if before != after {
      recorder.add(.changed(id, from: before.report, to: after.report))
    }
    for number in node.sentMessages { recorder.add(.sent(tree.envelope(number))) }
  }
}

/// The state of every server, together with the messages sent so far.
private struct GlobalState {
  /// One node per server, starting with S1.
  var nodes: [ExecutionNode] = []
  var sentMessages = BitSet()
  var invariants: InvariantChecker
  var electionCount = 0
  var commandCount = 0

  subscript(id: ServerID) -> ExecutionNode {
    get { nodes[id.number - 1] }
    set { nodes[id.number - 1] = newValue }
  }

  /// A hash that's equal for equivalent states.
  var fingerprint: Int {
    var hasher = Hasher()
    for node in nodes {
      hasher.combine(node.stateHash)
      hasher.combine(node.callsHash)
    }
    hasher.combine(sentMessages)
    hasher.combine(electionCount)
    hasher.combine(commandCount)
    return hasher.finalize()
  }
}

/// A set of small nonnegative integers.
private struct BitSet: Hashable {
  private var words: [UInt64] = []

  mutating func insert(_ number: Int) {
    while words.count <= number >> 6 { words.append(0) }
    words[number >> 6] |= 1 << UInt64(number & 63)
  }

  func contains(_ number: Int) -> Bool {
    words.count > number >> 6 && words[number >> 6] & (1 << UInt64(number & 63)) != 0
  }

  /// The members in ascending order.
  var numbers: [Int] {
    var numbers: [Int] = []
    for (index, word) in words.enumerated() {
      var rest = word
      while rest != 0 {
        numbers.append(index << 6 | rest.trailingZeroBitCount)
        rest &= rest - 1
      }
    }
    return numbers
  }
}
