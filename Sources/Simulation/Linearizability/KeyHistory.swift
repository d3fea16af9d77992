internal import Contracts

/// The operations on a single key.
struct KeyHistory {
  let allOperations: [ClientOperation]

  func searchResult(budget: Int) -> LinearizationSearch.Result {
    searchResult(
      Subhistory(
        certainOperations: Set(allOperations.indices.filter { allOperations[$0].hasResponse })),
      budget: budget)
  }

  /// A relaxed version of the history. If it isn't linearizable, neither is the full history.
  private struct Subhistory {
    /// The operations whose responses must be explained. Any other write may take effect at any
    /// time after its call, or never.
    var certainOperations: Set<Int>
    /// Operations that returned before this time are omitted, and the key may start with any value.
    var start = Int64.min
    var end = Int64.max
  }

  private func searchResult(_ subhistory: Subhistory, budget: Int) -> LinearizationSearch.Result {
    let numbers = allOperations.indices.filter {
      allOperations[$0].callTime <= subhistory.end && !hasReturned($0, before: subhistory.start)
    }
    let values = ValueTable(numbers.map { allOperations[$0] })
    var searched: [Int] = []
    var operations: [LinearizationSearch.Operation] = []
    for number in numbers {
      let operation = allOperations[number]
      let isCertain =
        subhistory.certainOperations.contains(number) && operation.callTime >= subhistory.start
      if isCertain, operation.hasMismatchedResponse { return .violation(number) }
      guard let effect = values.effect(of: operation, isCertain: isCertain) else { continue }
      searched.append(number)
      let returned = isCertain ? operation.returnTime : nil
      operations.append(.init(effect: effect, called: operation.callTime, returned: returned))
    }
    let includesFirstCall = allOperations.allSatisfy { $0.callTime >= subhistory.start }
    var search = LinearizationSearch(
      operations,
      initialValues: includesFirstCall ? [LinearizationSearch.noValue] : values.allNumbers,
      budget: budget)
    let result = search.run()
    return if case .violation(let index) = result { .violation(searched[index]) } else { result }
  }

  private func hasReturned(_ number: Int, before time: Int64) -> Bool {
    allOperations[number].hasResponse && allOperations[number].returnTime < time
  }
}

// MARK: - Minimal counterexamples

extension KeyHistory {
  /// Limits on minimization: the number of searches, and the number of steps per search.
  private static let maxSearchCount = 300
  private static let budget = 10_000

  /// Returns a small set of operations that isn't linearizable, whatever the other operations do.
  /// The last operation has the impossible response.
  ///
  /// Writes make a clearer explanation, so reads are included only if writes aren't enough. This
  /// doubles a window of recent operations until it contains a violation, and then minimizes it.
  func counterexample(endingWith last: Int) -> [ClientOperation] {
    let before = inCallOrder(
      allOperations.indices.filter {
        allOperations[$0].hasResponse
          && allOperations[$0].returnTime <= allOperations[last].returnTime
      })
    let writes = before.filter { $0 == last || allOperations[$0].isWrite }
    var searchesLeft = Self.maxSearchCount
    for candidates in [writes, before] {
      var size = 2
      while true {
        let kept = Array(candidates.suffix(size))
        var subhistory = Subhistory(
          certainOperations: Set(kept), end: allOperations[last].returnTime)
        if kept.count < before.count, let first = kept.first {
          subhistory.start = allOperations[first].callTime
        }
        if hasViolation(subhistory, &searchesLeft) {
          return operations(in: minimize(subhistory, &searchesLeft), last)
        }
        if size >= candidates.count { break }
        size *= 2
      }
    }
    return operations(in: Set(before), last)
  }

  private func inCallOrder(_ numbers: some Sequence<Int>) -> [Int] {
    numbers.sorted { (allOperations[$0].callTime, $0) < (allOperations[$1].callTime, $1) }
  }

  private func hasViolation(_ subhistory: Subhistory, _ searchesLeft: inout Int) -> Bool {
    guard searchesLeft > 0 else { return false }
    searchesLeft -= 1
    return if case .violation = searchResult(subhistory, budget: Self.budget) { true } else {
      false
    }
  }

  /// Removes as many operations as possible while preserving the violation, large chunks first.
  private func minimize(_ subhistory: Subhistory, _ searchesLeft: inout Int) -> Set<Int> {
    var subhistory = subhistory
    var core = inCallOrder(subhistory.certainOperations)
    var size = max(core.count / 2, 1)
    while searchesLeft > 0 {
      var start = 0
      var isSmaller = false
      while start < core.count, core.count > 1 {
        let rest = Array(core[..<start] + core[min(start + size, core.count)...])
        subhistory.certainOperations = Set(rest)
        if !rest.isEmpty, hasViolation(subhistory, &searchesLeft) {
          core = rest
          isSmaller = true
        } else {
          start += size
        }
      }
      if size == 1, !isSmaller { break }
      size = max(size / 2, 1)
    }
    return Set(core)
  }

  /// Sorts the operations so that the impossible one is last, and adds the write that it observed.
  private func operations(in core: Set<Int>, _ last: Int) -> [ClientOperation] {
    let sorted = inCallOrder(core)
    let end =
      core.contains(last)
      ? last : sorted.max { allOperations[$0].returnTime < allOperations[$1].returnTime }
    var operations = sorted.filter { $0 != end }.map { allOperations[$0] }
    guard let end else { return operations }
    let start = operations.first?.callTime ?? allOperations[end].callTime
    if let value = allOperations[end].observedValue,
      !operations.contains(where: { $0.mayHaveWritten(value) }),
      let source = allOperations.last(where: {
        $0.mayHaveWritten(value) && $0.hasResponse && $0.returnTime < start
      })
    {
      operations.insert(source, at: 0)
    }
    return operations + [allOperations[end]]
  }
}

extension ClientOperation {
  fileprivate var hasResponse: Bool { if case .ok = completion { true } else { false } }

  /// Whether the operation might have changed the key.
  fileprivate var isWrite: Bool {
    switch operation {
    case .get: false
    case .put: true
    case .delete: completion != .ok(.deleted(false))
    case .compareAndSet: completion != .ok(.swapped(false))
    }
  }

  /// The value that the operation saw at its key.
  var observedValue: String? {
    switch (operation, completion) {
    case (.get, .ok(.value(let value))): value
    case (.compareAndSet(_, let expected, _), .ok(.swapped(true))): expected
    default: nil
    }
  }

  func mayHaveWritten(_ value: String) -> Bool {
    guard completion != .failed else { return false }
    return switch operation {
    case .put(_, value): true
    case .compareAndSet(_, _, value): completion != .ok(.swapped(false))
    default: false
    }
  }

  var hasMismatchedResponse: Bool {
    guard case .ok(let answer) = completion else { return false }
    return switch (operation, answer) {
    case (.put, .done), (.delete, .deleted), (.get, .value), (.compareAndSet, .swapped): false
    default: true
    }
  }
}

/// Maps a key's values to numbers. Values that no operation observes all share one number.
private struct ValueTable {
  private var numbers: [String: Int] = [:]
  private static let unobservedValue = 1

  init(_ operations: [ClientOperation]) {
    for operation in operations {
      if case .ok(.value(let value?)) = operation.completion { register(value) }
      if case .compareAndSet(_, let expected?, _) = operation.operation { register(expected) }
    }
  }

  var allNumbers: [Int] { Array(0..<numbers.count + 2) }

  private mutating func register(_ value: String) {
    if numbers[value] == nil { numbers[value] = numbers.count + 2 }
  }

  private func number(_ value: String?) -> Int {
    value.map { numbers[$0] ?? Self.unobservedValue } ?? LinearizationSearch.noValue
  }

  /// Returns the operation's effect, or nil if it's irrelevant to the search.
  func effect(of operation: ClientOperation, isCertain: Bool) -> LinearizationSearch.Effect? {
    if operation.completion == .failed { return nil }
    switch operation.operation {
    case .put(_, let value): return .write(number(value))
    case .delete:
      if case .ok(.deleted(false)) = operation.completion {
        return isCertain ? .read(LinearizationSearch.noValue) : nil
      }
      // Requiring a successful delete to find a value would greatly enlarge the search. The
      // key-value store's own checks cover that requirement.
      return .write(LinearizationSearch.noValue)
    case .get:
      guard isCertain, case .ok(.value(let value)) = operation.completion else { return nil }
      return .read(number(value))
    case .compareAndSet(_, let expected, let value):
      if case .ok(.swapped(false)) = operation.completion {
        return isCertain ? .mismatch(number(expected)) : nil
      }
      return .swap(from: number(expected), to: number(value))
    }
  }
}
