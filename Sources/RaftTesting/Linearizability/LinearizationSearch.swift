/// Looks for an order of the operations on one key that explains every answer, each operation
/// between its call and its return (Herlihy and Wing; the search is Wing and Gong's, with Lowe's
/// memory of what has been tried).
///
/// It goes through calls and returns in order of time, with all the ways in mind in which the
/// operations so far may have taken effect, and lets one take effect at the last moment only: when
/// it returns, or when another that returns can't be explained without it. Four observations keep
/// the number of ways small, however many clients there are:
///
/// - An operation that only reads can take effect as soon as it fits. That never costs anything.
/// - A write that no operation sees before the next one may be put just before that one, whenever
///   there has been one since its call; so it need not be tried at every place.
/// - Values that no operation ever looks for are all alike.
/// - Of two ways that are otherwise the same, the one that has used up fewer operations makes the
///   other needless.
struct LinearizationSearch {
  /// What an operation does to the value, or demands of it. Values are numbers here.
  enum Effect: Hashable {
    case write(Int)
    case read(Int)
    /// Found the expected value, and put another in its place.
    case swap(from: Int, to: Int)
    /// Did not find this value.
    case mismatch(Int)
  }

  struct Operation {
    let effect: Effect
    let called: Int64
    /// Nil where the end is unknown: it may take effect at any later time, or never.
    let returned: Int64?
  }

  enum Result: Equatable {
    case linearizable
    /// Up to the return of this operation, no order explains the answers.
    case stuck(Int)
    /// Too many ways to look at all of them.
    case undecided
  }

  private struct Event {
    let time: Int64
    let isReturn: Bool
    let operation: Int
  }

  /// The value of a key that has none.
  static let noValue = 0

  private let operations: [Operation]
  private var budget: Int
  private var states: [LinearizationState]
  /// The operations between call and return, by slot.
  private var slots: [Int?] = []
  private var slotOf: [Int: Int] = [:]
  private var callEvent: [Int: Int] = [:]
  /// Operations without a known end: their kinds, and how many of each have been called.
  private var kinds: [Effect] = []
  private var kindOf: [Effect: Int] = [:]
  private var callCounts: [Int] = []
  private var swapKinds: [Int] = []

  /// `values` are those that the key may have at the beginning.
  init(_ operations: [Operation], from values: [Int] = [noValue], budget: Int) {
    self.operations = operations
    states = values.map { LinearizationState(value: $0) }
    self.budget = budget
  }

  /// How many operations may be between call and return at once, on one key.
  private static let maxPendingCount = 128

  mutating func run() -> Result {
    for (number, event) in events().enumerated() {
      if !event.isReturn {
        guard call(event.operation, at: number) else { return .undecided }
        continue
      }
      guard let next = finish(event.operation, at: number) else { return .undecided }
      guard !next.isEmpty else { return .stuck(event.operation) }
      states = next
      for kind in LinearizationState.removeCommonKinds(in: &states) { callCounts[kind] -= 1 }
    }
    return .linearizable
  }

  /// Calls and returns in order of time. At the same moment, calls come first: then the operations
  /// overlap, and either may have taken effect first.
  private func events() -> [Event] {
    var events: [Event] = []
    for (number, operation) in operations.enumerated() {
      events.append(Event(time: operation.called, isReturn: false, operation: number))
      if let returned = operation.returned {
        events.append(Event(time: returned, isReturn: true, operation: number))
      }
    }
    return events.sorted {
      ($0.time, $0.isReturn ? 1 : 0, $0.operation) < ($1.time, $1.isReturn ? 1 : 0, $1.operation)
    }
  }
}

// MARK: - Calls

extension LinearizationSearch {
  /// False where too much is pending.
  private mutating func call(_ number: Int, at event: Int) -> Bool {
    let operation = operations[number]
    guard operation.returned != nil else {
      addIndeterminate(operation.effect)
      return true
    }
    let slot = slots.firstIndex(of: nil) ?? slots.count
    guard slot < Self.maxPendingCount else { return false }
    if slot == slots.count { slots.append(number) } else { slots[slot] = number }
    slotOf[number] = slot
    callEvent[number] = event
    for index in states.indices { linearizeReads(&states[index]) }
    return true
  }

  /// Notes an operation that may take effect from now on, or never.
  private mutating func addIndeterminate(_ effect: Effect) {
    let kind = kindOf[effect] ?? kinds.count
    if kind == kinds.count {
      kindOf[effect] = kind
      kinds.append(effect)
      callCounts.append(0)
      if case .swap = effect { swapKinds.append(kind) }
    }
    callCounts[kind] += 1
  }

  /// Lets every operation take effect that only reads, and whose answer fits the value.
  private func linearizeReads(_ way: inout LinearizationState) {
    for (slot, number) in slots.enumerated() {
      guard let number, way.linearized & (1 << UInt128(slot)) == 0 else { continue }
      let fits =
        switch operations[number].effect {
        case .read(let value): way.value == value
        case .mismatch(let value): way.value != value
        case .write, .swap: false
        }
      if fits { way.linearized |= 1 << UInt128(slot) }
    }
  }
}

// MARK: - Returns

extension LinearizationSearch {
  /// The ways in which `number` has taken effect by its return; nil when the budget is spent.
  private mutating func finish(_ number: Int, at event: Int) -> [LinearizationState]? {
    guard let slot = slotOf[number] else { return states }
    defer {
      slots[slot] = nil
      slotOf[number] = nil
    }
    let bit: UInt128 = 1 << UInt128(slot)
    let isWrite = if case .write = operations[number].effect { true } else { false }
    var seen = Set(states)
    var open = states
    var finished: Set<LinearizationState> = []
    while let way = open.popLast() {
      budget -= 1
      if budget < 0 { return nil }
      if way.linearized & bit != 0 {
        var after = way
        after.linearized &= ~bit
        finished.insert(after)
        continue
      }
      if isWrite, way.lastWrite > callEvent[number] ?? event { finished.insert(way) }
      for next in successors(from: way, for: number, at: event) where seen.insert(next).inserted {
        open.append(next)
      }
    }
    return LinearizationState.removingDominated(
      Set(finished.map { normalized($0, without: number) }))
  }

  /// The way, with its last write at the earliest event that makes no difference: what counts is
  /// only which of the writes under way were called before.
  private func normalized(_ way: LinearizationState, without number: Int) -> LinearizationState {
    var way = way
    let called = pendingWrites(in: way).filter { $0 != number }.compactMap { callEvent[$0] }
    way.lastWrite = called.filter { $0 < way.lastWrite }.max().map { $0 + 1 } ?? -1
    return way
  }

  /// The writes between call and return that have not taken effect.
  private func pendingWrites(in way: LinearizationState) -> [Int] {
    slots.enumerated().compactMap { slot, number in
      guard let number, way.linearized & (1 << UInt128(slot)) == 0,
        case .write = operations[number].effect
      else { return nil }
      return number
    }
  }

  /// The operations that may take effect next, where that can help to explain an answer.
  private func successors(from way: LinearizationState, for goal: Int, at event: Int)
    -> [LinearizationState]
  {
    let wanted = neededValues(in: way)
    var next: [LinearizationState] = []
    var written: [Int: Int] = [:]
    for (slot, number) in slots.enumerated() {
      guard let number, way.linearized & (1 << UInt128(slot)) == 0 else { continue }
      switch operations[number].effect {
      case .write(let value):
        guard number == goal || wanted.includes(value, replacing: way.value) else { continue }
        // Of two that write the same, the one that must be over sooner.
        if let other = written[value], returnTime(other) <= returnTime(number) { continue }
        written[value] = number
      case .swap(let from, let to) where from == way.value:
        next.append(after(way, value: to, slot: slot, event: nil))
      case .swap, .read, .mismatch: continue
      }
    }
    for (value, number) in written.sorted(by: { $0.key < $1.key }) {
      next.append(after(way, value: value, slot: slotOf[number], event: event))
    }
    for kind in candidateKinds(wanted, way) {
      switch kinds[kind] {
      case .write(let value) where written[value] == nil:
        // The value that is there already is written for one reason: another write under way may
        // then have come just before, and a swap still finds what it expects.
        let isOfUse =
          value != way.value
          || wanted.values.contains(value)
            && pendingWrites(in: way).contains { callEvent[$0] ?? event >= way.lastWrite }
        if isOfUse { next.append(after(way, value: value, kind: kind, event: event)) }
      case .swap(way.value, let to) where to != way.value:
        if wanted.includes(to, replacing: way.value) {
          next.append(after(way, value: to, kind: kind, event: nil))
        }
      default: continue
      }
    }
    return next
  }

  private func returnTime(_ number: Int) -> Int64 { operations[number].returned ?? .max }

  /// The value has changed: by the operation in `slot`, or by one of `kind`.
  private func after(
    _ way: LinearizationState, value: Int, slot: Int? = nil, kind: Int? = nil, event: Int?
  ) -> LinearizationState {
    var after = way
    after.value = value
    if let slot { after.linearized |= 1 << UInt128(slot) }
    if let kind {
      after.used.insert(kind, at: after.used.firstIndex { $0 > kind } ?? after.used.count)
    }
    if let event { after.lastWrite = event }
    linearizeReads(&after)
    return after
  }

  /// What the operations that have yet to take effect look for.
  private struct NeededValues {
    var values: Set<Int> = []
    /// An operation waits for any value but the present one.
    var needsAnyOther = false

    func includes(_ value: Int, replacing present: Int) -> Bool {
      values.contains(value) || (needsAnyOther && value != present)
    }
  }

  private func neededValues(in way: LinearizationState) -> NeededValues {
    var wants = NeededValues()
    for (slot, number) in slots.enumerated() {
      guard let number, way.linearized & (1 << UInt128(slot)) == 0 else { continue }
      switch operations[number].effect {
      case .read(let value), .swap(let value, _): wants.values.insert(value)
      case .mismatch: wants.needsAnyOther = true
      case .write: break
      }
    }
    for kind in swapKinds where isAvailable(kind, in: way) {
      if case .swap(let from, _) = kinds[kind] { wants.values.insert(from) }
    }
    return wants
  }

  /// Whether one of a kind is left that has not taken effect in this way.
  private func isAvailable(_ kind: Int, in way: LinearizationState) -> Bool {
    way.used.count { $0 == kind } < callCounts[kind]
  }

  /// Which operations without a known end may be of use.
  private func candidateKinds(_ wanted: NeededValues, _ way: LinearizationState) -> [Int] {
    let kinds =
      wanted.needsAnyOther
      ? Array(kinds.indices)
      : wanted.values.sorted().compactMap { kindOf[.write($0)] } + swapKinds
    return kinds.filter { isAvailable($0, in: way) }
  }
}
