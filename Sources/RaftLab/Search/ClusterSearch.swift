internal import Contracts
internal import Lab
package import Raft

/// Where a search begins: all servers start at once, from these disks.
///
/// A run with many elections takes too many steps for a search. So searches also begin in the
/// middle: with disks that a cluster may leave behind when all its servers crash.
package struct SearchStart: Sendable {
  let name: String
  /// Two or more; a server alone waits for no message.
  let servers: Int
  /// S1's first; empty where this has none.
  let disks: [PersistentState]
  /// At most so many elections begun, commands taken, and crashes, in all.
  let timeouts, commands, restarts: Int

  package init(
    name: String, servers: Int, disks: [PersistentState] = [], timeouts: Int, commands: Int = 0,
    restarts: Int = 0
  ) {
    (self.name, self.servers, self.disks) = (name, servers, disks)
    (self.timeouts, self.commands, self.restarts) = (timeouts, commands, restarts)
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
struct ClusterSearch<Server: RaftServer>: Sendable {
  /// What a search came to.
  struct Result: Sendable {
    /// How many different situations were seen.
    var situations = 0
    /// Every situation so many steps away was seen.
    var depth = 0
    /// Whether there was nothing left to try within the bounds.
    var isComplete = false
    var breach: Counterexample?
  }

  /// The shortest way to something that must not happen.
  struct Counterexample: Sendable {
    let broken: InvariantBroken
    let steps: Int
    let events: [Trace.Event]
  }

  let chapter: Int
  let start: SearchStart
  private let lives: SearchLives<Server>

  init(chapter: Int, start: SearchStart, rules: SearchRules<Server>) {
    (self.chapter, self.start) = (chapter, start)
    lives = SearchLives(servers: start.servers, rules: rules)
  }

  /// Searches, nearest situations first, until something is wrong, a bound is reached, or `mayGoOn`
  /// says no.
  ///
  /// - Parameters:
  ///   - situations: how many different ones; with the frontier, this bounds the memory.
  ///   - depth: how many steps from the start.
  func result(
    situations: Int, depth: Int = .max, while mayGoOn: @escaping @Sendable () -> Bool = { true }
  ) throws -> Result {
    try runInOrder {
      let first = await begin()
      var seen: Set<Int> = [first.key]
      // Where the search has been, so that the way to each situation is known.
      var steps: [(parent: Int, move: SearchMove)] = []
      var frontier = [(place: -1, world: first)]
      var result = Result(situations: 1)
      while !frontier.isEmpty, result.depth < depth {
        var next: [(place: Int, world: SearchWorld)] = []
        for (place, world) in frontier {
          for move in moves(in: world) {
            guard let found = await make(move, in: world), seen.insert(found.key).inserted else {
              continue
            }
            steps.append((place, move))
            result.situations += 1
            if !found.invariants.broken.isEmpty {
              let way = sequence(first: (parent: place, move: move)) {
                $0.parent < 0 ? nil : steps[$0.parent]
              }
              result.breach = await replay(way.map(\.move).reversed())
              return result
            }
            next.append((steps.count - 1, found))
          }
          guard result.situations < situations, mayGoOn() else { return result }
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
    var world = await begin(recorder)
    for move in moves {
      recorder.time += 1_000_000
      world = await make(move, in: world, recorder) ?? world
    }
    guard let broken = world.invariants.broken.first else { return nil }
    recorder.add(recorder.event(of: broken))
    return Counterexample(broken: broken, steps: moves.count, events: recorder.events)
  }

  /// Starts every server from its disk.
  private func begin(_ recorder: ClusterRecorder? = nil) async -> SearchWorld {
    var world = SearchWorld(invariants: Invariants(servers: start.servers))
    for number in 1...start.servers {
      let disk = number <= start.disks.count ? start.disks[number - 1] : PersistentState()
      let life = await lives.begin(ServerID(number), from: disk, restarts: 0)
      world.lives.append(life)
      recorder?.add(.started(life.server, life.situation.report))
      world.invariants.started(life.server, life.situation)
    }
    return world
  }

  /// All that can happen next, messages first.
  private func moves(in world: SearchWorld) -> [SearchMove] {
    var moves: [SearchMove] = []
    for number in world.sent.numbers {
      let parcel = lives.parcels[number]
      // After a crash, no conversation waits for a reply to an earlier request.
      if parcel.answers == nil || parcel.restarts == world[parcel.to].restarts {
        moves.append(.receive(parcel.to, number))
      }
    }
    let leaders = world.lives.filter { $0.situation.role == .leader }
    moves += leaders.map { .heartbeat($0.server) }
    if lives.takesCommands, world.commands < start.commands {
      moves += leaders.map { .propose($0.server, Command("x \(world.commands + 1)")) }
    }
    if world.timeouts < start.timeouts {
      moves += world.lives.filter { $0.situation.role != .leader && $0.isElectionTimerRunning }
        .map { .timeout($0.server) }
    }
    if world.lives.reduce(0, { $0 + $1.restarts }) < start.restarts {
      moves += world.lives.map { .restart($0.server) }
    }
    return moves
  }

  /// Lets something happen, and has the invariants look at it.
  ///
  /// - Returns: nil where it changes nothing.
  private func make(
    _ move: SearchMove, in world: SearchWorld, _ recorder: ClusterRecorder? = nil
  ) async -> SearchWorld? {
    let id = move.server
    let before = world[id]
    let life = await lives.go(on: before, move)
    let isNews = life.sent.contains { !world.sent.contains($0) }
    if !isNews, before.appearance == life.appearance { return nil }
    var next = world
    next[id] = life
    switch move {
    case .restart:
      recorder?.add(Trace.Event(.crashed, id))
      recorder?.add(.started(id, life.situation.report))
      next.invariants.started(id, life.situation)
      return next
    case .timeout:
      next.timeouts += 1
      recorder?.add(.timer(.timerElapsed, .election, of: id))
    case .heartbeat: recorder?.add(.timer(.timerElapsed, .heartbeat, of: id))
    case .receive(_, let number): recorder?.add(.delivered(lives.envelope(number)))
    case .propose: next.commands += 1
    }
    if let recorder { record(from: before.situation, to: life, in: recorder) }
    judge(from: before.situation, to: life, by: &next.invariants)
    for number in life.sent { next.sent.insert(number) }
    return next
  }

  /// In the order of a host: it sees what has changed, it saves, and only then something leaves.
  private func judge(from before: Situation, to life: SearchLife, by invariants: inout Invariants) {
    let after = life.situation
    if before != after { invariants.changed(life.server, from: before, to: after) }
    if let said = life.said { invariants.called(said, on: life.server, before: before) }
    let disk = after.persistent
    if before.persistent != disk { invariants.saved(life.server, disk) }
    for number in life.sent { invariants.leaving(lives.envelope(number), after, disk: disk) }
  }

  private func record(from before: Situation, to life: SearchLife, in recorder: ClusterRecorder) {
    let (id, after) = (life.server, life.situation)
    recorder.add(.role(id, from: before.report, to: after.report))
    if let said = life.said {
      recorder.add(.called(id, said, before: before, after: after))
    } else if before != after {
      recorder.add(.changed(id, from: before.report, to: after.report))
    }
    for number in life.sent { recorder.add(.sent(lives.envelope(number))) }
  }
}

/// A cluster in a search: what each server has gone through, and what was sent.
private struct SearchWorld {
  /// S1's first.
  var lives: [SearchLife] = []
  var sent = SearchSet()
  var invariants: Invariants
  var timeouts = 0
  var commands = 0

  subscript(id: ServerID) -> SearchLife {
    get { lives[id.number - 1] }
    set { lives[id.number - 1] = newValue }
  }

  /// The same for situations that look the same.
  var key: Int {
    var hasher = Hasher()
    for life in lives {
      hasher.combine(life.appearance)
      hasher.combine(life.experience)
    }
    hasher.combine(sent)
    hasher.combine(timeouts)
    hasher.combine(commands)
    return hasher.finalize()
  }
}

/// A set of small numbers.
private struct SearchSet: Hashable {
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
