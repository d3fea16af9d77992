/// Searches for a linearization of one key's operations (Wing and Gong, with Lowe's memoization).
///
/// The search processes calls and returns in time order, and tracks the set of possible states. It
/// linearizes an operation as late as possible: when it returns, or when another operation's
/// response depends on it. Four reductions keep the set small, even with many clients:
///
/// - A read is linearized as soon as it matches the current value, which never loses a solution.
/// - An unobserved write needs no state of its own: it can go just before any later write.
/// - Values that no operation observes are interchangeable.
/// - If two states are otherwise equal, only the state that has used fewer operations is kept.
struct LinearizationSearch {
  /// What an operation does to the value, or requires of it. Values are represented as numbers.
  enum Effect: Hashable {
    case write(Int)
    case read(Int)
    /// A successful compare-and-set.
    case swap(from: Int, to: Int)
    /// A failed compare-and-set, which requires any value except this one.
    case mismatch(Int)
  }

  struct Operation {
    let effect: Effect
    let called: Int64
    /// Nil if the operation is indeterminate: it may take effect at any later time, or never.
    let returned: Int64?
  }

  enum Result: Equatable {
    case linearizable
    /// No ordering explains the history up to this operation's return.
    case violation(Int)
    /// There were too many states to explore.
    case undecided
  }

  private struct Event {
    let time: Int64
    let isReturn: Bool
    let operation: Int
  }

  /// The value of an absent key.
  static let noValue = 0

  private let operations: [Operation]
  private var budget: Int
  private var states: [LinearizationState]
  /// The pending operations, each in a slot that corresponds to a bit in a state's mask.
  private var slots: [Int?] = []
  private var slotByOperation: [Int: Int] = [:]
  private var callEvent: [Int: Int] = [:]
  /// The distinct effects of indeterminate operations. `callCounts` says how often each occurs.
  private var kinds: [Effect] = []
  private var kindByEffect: [Effect: Int] = [:]
  private var callCounts: [Int] = []
  private var swapKinds: [Int] = []

  /// - Parameter values: The key's possible initial values.
  init(_ operations: [Operation], initialValues values: [Int] = [noValue], budget: Int) {
    self.operations = operations
    states = values.map { LinearizationState(value: $0) }
    self.budget = budget
  }

  /// The limit on concurrent operations, which is the width of a state's mask.
  private static let maxPendingCount = 128

  mutating func run() -> Result {
    for (number, event) in events().enumerated() {
      if !event.isReturn {
        guard processCall(event.operation, event: number) else { return .undecided }
        continue
      }
      guard let next = processReturn(event.operation, event: number) else { return .undecided }
      guard !next.isEmpty else { return .violation(event.operation) }
      states = next
      for kind in LinearizationState.removeCommonKinds(in: &states) { callCounts[kind] -= 1 }
    }
    return .linearizable
  }

  /// Returns the calls and returns in time order. Calls win ties, so tied operations overlap.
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
  /// Processes a call. Returns false if too many operations are pending.
  private mutating func processCall(_ number: Int, event: Int) -> Bool {
    let operation = operations[number]
    guard operation.returned != nil else {
      addIndeterminate(operation.effect)
      return true
    }
    let slot = slots.firstIndex(of: nil) ?? slots.count
    guard slot < Self.maxPendingCount else { return false }
    if slot == slots.count { slots.append(number) } else { slots[slot] = number }
    slotByOperation[number] = slot
    callEvent[number] = event
    for index in states.indices { linearizeReads(&states[index]) }
    return true
  }

  private mutating func addIndeterminate(_ effect: Effect) {
    let kind = kindByEffect[effect] ?? kinds.count
    if kind == kinds.count {
      kindByEffect[effect] = kind
      kinds.append(effect)
      callCounts.append(0)
      if case .swap = effect { swapKinds.append(kind) }
    }
    callCounts[kind] += 1
  }

  /// Linearizes every pending read whose response matches the state's value.
  private func linearizeReads(_ state: inout LinearizationState) {
    for (slot, number) in slots.enumerated() {
      guard let number, state.linearizedSlots & (1 << UInt128(slot)) == 0 else { continue }
      let matches =
        switch operations[number].effect {
        case .read(let value): state.value == value
        case .mismatch(let value): state.value != value
        case .write, .swap: false
        }
      if matches { state.linearizedSlots |= 1 << UInt128(slot) }
    }
  }
}

// MARK: - Returns

extension LinearizationSearch {
  /// Returns the states in which the operation has been linearized, or nil if the budget runs out.
  private mutating func processReturn(_ number: Int, event: Int) -> [LinearizationState]? {
    guard let slot = slotByOperation[number] else { return states }
    defer {
      slots[slot] = nil
      slotByOperation[number] = nil
    }
    let bit: UInt128 = 1 << UInt128(slot)
    let isWrite = if case .write = operations[number].effect { true } else { false }
    var seen = Set(states)
    var stack = states
    var finished: Set<LinearizationState> = []
    while let state = stack.popLast() {
      budget -= 1
      if budget < 0 { return nil }
      if state.linearizedSlots & bit != 0 {
        var after = state
        after.linearizedSlots &= ~bit
        finished.insert(after)
        continue
      }
      if isWrite, state.lastWrite > callEvent[number] ?? event { finished.insert(state) }
      for next in successors(of: state, goal: number, event: event) where seen.insert(next).inserted
      {
        stack.append(next)
      }
    }
    return LinearizationState.removingDominated(
      Set(finished.map { normalized($0, without: number) }))
  }

  /// Lowers `lastWrite` as far as possible, so that equivalent states compare equal. Its exact
  /// value doesn't matter, only which pending writes were called before it.
  private func normalized(_ state: LinearizationState, without number: Int) -> LinearizationState {
    var state = state
    let called = pendingWrites(in: state).filter { $0 != number }.compactMap { callEvent[$0] }
    state.lastWrite = called.filter { $0 < state.lastWrite }.max().map { $0 + 1 } ?? -1
    return state
  }

  /// Returns the pending writes that haven't been linearized.
  private func pendingWrites(in state: LinearizationState) -> [Int] {
    slots.enumerated().compactMap { slot, number in
      guard let number, state.linearizedSlots & (1 << UInt128(slot)) == 0,
        case .write = operations[number].effect
      else { return nil }
      return number
    }
  }

  /// Returns the states reached by linearizing one more operation that could explain a response.
  private func successors(
    of state: LinearizationState, goal: Int, event: Int
  ) -> [LinearizationState] {
    let needed = neededValues(in: state)
    var next: [LinearizationState] = []
    var written: [Int: Int] = [:]
    for (slot, number) in slots.enumerated() {
      guard let number, state.linearizedSlots & (1 << UInt128(slot)) == 0 else { continue }
      switch operations[number].effect {
      case .write(let value):
        guard number == goal || needed.includes(value, replacing: state.value) else { continue }
        // Among writes of the same value, prefer the write that returns first.
        if let other = written[value], returnTime(other) <= returnTime(number) { continue }
        written[value] = number
      case .swap(let from, let to) where from == state.value:
        next.append(successor(of: state, value: to, slot: slot, event: nil))
      case .swap, .read, .mismatch: continue
      }
    }
    for (value, number) in written.sorted(by: { $0.key < $1.key }) {
      next.append(successor(of: state, value: value, slot: slotByOperation[number], event: event))
    }
    for kind in candidateKinds(needed, state) {
      switch kinds[kind] {
      case .write(let value) where written[value] == nil:
        // Writing the current value again helps only if it overwrites a pending write, so that a
        // later swap still finds the value that it expects.
        let isUseful =
          value != state.value
          || needed.values.contains(value)
            && pendingWrites(in: state).contains { callEvent[$0] ?? event >= state.lastWrite }
        if isUseful { next.append(successor(of: state, value: value, kind: kind, event: event)) }
      case .swap(state.value, let to) where to != state.value:
        if needed.includes(to, replacing: state.value) {
          next.append(successor(of: state, value: to, kind: kind, event: nil))
        }
      default: continue
      }
    }
    return next
  }

  private func returnTime(_ number: Int) -> Int64 { operations[number].returned ?? .max }

  /// Linearizes the operation in `slot`, or an indeterminate operation of `kind`, in a new state.
  private func successor(
    of state: LinearizationState, value: Int, slot: Int? = nil, kind: Int? = nil, event: Int?
  ) -> LinearizationState {
    var after = state
    after.value = value
    if let slot { after.linearizedSlots |= 1 << UInt128(slot) }
    if let kind {
      after.usedKinds.insert(
        kind, at: after.usedKinds.firstIndex { $0 > kind } ?? after.usedKinds.count)
    }
    if let event { after.lastWrite = event }
    linearizeReads(&after)
    return after
  }

  /// The values that the remaining operations need to observe.
  private struct NeededValues {
    var values: Set<Int> = []
    /// Whether some operation needs any value except the current value.
    var needsAnyOther = false

    func includes(_ value: Int, replacing current: Int) -> Bool {
      values.contains(value) || (needsAnyOther && value != current)
    }
  }

  private func neededValues(in state: LinearizationState) -> NeededValues {
    var needed = NeededValues()
    for (slot, number) in slots.enumerated() {
      guard let number, state.linearizedSlots & (1 << UInt128(slot)) == 0 else { continue }
      switch operations[number].effect {
      case .read(let value), .swap(let value, _): needed.values.insert(value)
      case .mismatch: needed.needsAnyOther = true
      case .write: break
      }
    }
    for kind in swapKinds where isAvailable(kind, in: state) {
      if case .swap(let from, _) = kinds[kind] { needed.values.insert(from) }
    }
    return needed
  }

  private func isAvailable(_ kind: Int, in state: LinearizationState) -> Bool {
    state.usedKinds.count { $0 == kind } < callCounts[kind]
  }

  /// Returns the kinds of indeterminate operations that could be useful.
  private func candidateKinds(_ needed: NeededValues, _ state: LinearizationState) -> [Int] {
    let relevant =
      needed.needsAnyOther
      ? Array(kinds.indices)
      : needed.values.sorted().compactMap { kindByEffect[.write($0)] } + swapKinds
    return relevant.filter { isAvailable($0, in: state) }
  }
}
