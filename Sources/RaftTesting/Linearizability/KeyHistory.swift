internal import Contracts

/// The operations on one key, as the search wants them.
struct KeyHistory {
  let all: [ClientOperation]

  init(_ operations: [ClientOperation]) { all = operations }

  func searchResult(budget: Int) -> LinearizationSearch.Result {
    searchResult(
      Subhistory(certain: Set(all.indices.filter { all[$0].hasResponse })), budget: budget)
  }

  /// A part of the operations. It never assumes more than is known: if the part has no order, the
  /// whole history has none either.
  private struct Subhistory {
    /// The operations whose answers count. A write among the others may take effect after its call,
    /// or never.
    var certain: Set<Int>
    /// Operations that returned before `start` are left out; the key may have any value then.
    var start = Int64.min
    var end = Int64.max
  }

  private func searchResult(_ part: Subhistory, budget: Int) -> LinearizationSearch.Result {
    let numbers = all.indices.filter { all[$0].called <= part.end && !hasReturned($0, part.start) }
    let values = ValueTable(numbers.map { all[$0] })
    var searched: [Int] = []
    var operations: [LinearizationSearch.Operation] = []
    for number in numbers {
      let operation = all[number]
      let isCertain = part.certain.contains(number) && operation.called >= part.start
      if isCertain, operation.hasMismatchedResponse { return .stuck(number) }
      guard let effect = values.effect(of: operation, isCertain: isCertain) else { continue }
      searched.append(number)
      operations.append(
        LinearizationSearch.Operation(
          effect: effect, called: operation.called,
          returned: isCertain ? operation.returned : nil))
    }
    let isWhole = all.allSatisfy { $0.called >= part.start }
    var search = LinearizationSearch(
      operations, from: isWhole ? [LinearizationSearch.noValue] : values.all, budget: budget)
    let finding = search.run()
    return if case .stuck(let index) = finding { .stuck(searched[index]) } else { finding }
  }

  private func hasReturned(_ number: Int, _ time: Int64) -> Bool {
    all[number].hasResponse && all[number].returned < time
  }
}

// MARK: - A few operations that say it all

extension KeyHistory {
  /// How many searches, and how long each, finding a small set of operations may cost.
  private static let maxSearchCount = 300
  private static let budget = 10_000

  /// A small set of operations that has no order whatever the others did; the last of them is the
  /// one whose answer can't be.
  ///
  /// Writes explain more than reads do, so reads are taken in only where writes are not enough. It
  /// looks at the last few operations first, then at twice as many, and so on. Then it takes away
  /// every operation without which there is still no order.
  func core(endingWith last: Int) -> [ClientOperation] {
    let before = all.indices.filter {
      all[$0].hasResponse && all[$0].returned <= all[last].returned
    }
    .sorted { (all[$0].called, $0) < (all[$1].called, $1) }
    let writes = before.filter { $0 == last || all[$0].isWrite }
    var searches = Self.maxSearchCount
    for candidates in [writes, before] {
      var size = 2
      while true {
        let kept = Array(candidates.suffix(size))
        var part = Subhistory(certain: Set(kept), end: all[last].returned)
        if kept.count < before.count, let first = kept.first { part.start = all[first].called }
        if isStuck(part, &searches) { return counterexample(minimize(part, &searches), last) }
        if size >= candidates.count { break }
        size *= 2
      }
    }
    return counterexample(Set(before), last)
  }

  private func isStuck(_ part: Subhistory, _ searches: inout Int) -> Bool {
    guard searches > 0 else { return false }
    searches -= 1
    return if case .stuck = searchResult(part, budget: Self.budget) { true } else { false }
  }

  /// Takes away as much as can be, in larger pieces first.
  private func minimize(_ part: Subhistory, _ searches: inout Int) -> Set<Int> {
    var part = part
    var core = part.certain.sorted { (all[$0].called, $0) < (all[$1].called, $1) }
    var size = max(core.count / 2, 1)
    while searches > 0 {
      var start = 0
      var isSmaller = false
      while start < core.count, core.count > 1 {
        let rest = Array(core[..<start] + core[min(start + size, core.count)...])
        part.certain = Set(rest)
        if !rest.isEmpty, isStuck(part, &searches) {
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

  /// The operations in order, the last one last; with them, the write of the value that it found.
  private func counterexample(_ core: Set<Int>, _ last: Int) -> [ClientOperation] {
    let sorted = core.sorted { (all[$0].called, $0) < (all[$1].called, $1) }
    let end = core.contains(last) ? last : sorted.max { all[$0].returned < all[$1].returned }
    var told = sorted.filter { $0 != end }.map { all[$0] }
    guard let end else { return told }
    let start = told.first?.called ?? all[end].called
    if let value = all[end].observedValue, !told.contains(where: { $0.mayHaveWritten(value) }),
      let source = all.last(where: {
        $0.mayHaveWritten(value) && $0.hasResponse && $0.returned < start
      })
    {
      told.insert(source, at: 0)
    }
    return told + [all[end]]
  }
}

extension ClientOperation {
  /// Whether the client got an answer.
  fileprivate var hasResponse: Bool { if case .ok = ending { true } else { false } }

  /// Whether it may have changed something.
  fileprivate var isWrite: Bool {
    switch operation {
    case .get: false
    case .put: true
    case .delete: ending != .ok(.deleted(false))
    case .compareAndSet: ending != .ok(.swapped(false))
    }
  }

  /// The value that it found at its key.
  var observedValue: String? {
    switch (operation, ending) {
    case (.get, .ok(.value(let value))): value
    case (.compareAndSet(_, let expected, _), .ok(.swapped(true))): expected
    default: nil
    }
  }

  /// Whether it may have put `value` there.
  func mayHaveWritten(_ value: String) -> Bool {
    guard ending != .failed else { return false }
    return switch operation {
    case .put(_, value): true
    case .compareAndSet(_, _, value): ending != .ok(.swapped(false))
    default: false
    }
  }

  /// Whether the answer does not fit this kind of operation at all.
  var hasMismatchedResponse: Bool {
    guard case .ok(let answer) = ending else { return false }
    return switch (operation, answer) {
    case (.put, .done), (.delete, .deleted), (.get, .value), (.compareAndSet, .swapped): false
    default: true
    }
  }
}

/// The values on a key as numbers. All values that no operation looks for share one number.
private struct ValueTable {
  private var numbers: [String: Int] = [:]
  private static let other = 1

  init(_ operations: [ClientOperation]) {
    for operation in operations {
      if case .ok(.value(let value?)) = operation.ending { register(value) }
      if case .compareAndSet(_, let expected?, _) = operation.operation { register(expected) }
    }
  }

  /// Every value there may be.
  var all: [Int] { Array(0..<numbers.count + 2) }

  private mutating func register(_ value: String) {
    if numbers[value] == nil { numbers[value] = numbers.count + 2 }
  }

  private func number(_ value: String?) -> Int {
    value.map { numbers[$0] ?? Self.other } ?? LinearizationSearch.noValue
  }

  /// What an operation does; nil where it does nothing that matters.
  func effect(of operation: ClientOperation, isCertain: Bool) -> LinearizationSearch.Effect? {
    if operation.ending == .failed { return nil }
    switch operation.operation {
    case .put(_, let value): return .write(number(value))
    case .delete:
      if case .ok(.deleted(false)) = operation.ending {
        return isCertain ? .read(LinearizationSearch.noValue) : nil
      }
      // Whether there was a value is not asked here: any would do, so that there would be far more
      // orders to try. The checks of the store ask it.
      return .write(LinearizationSearch.noValue)
    case .get:
      guard isCertain, case .ok(.value(let value)) = operation.ending else { return nil }
      return .read(number(value))
    case .compareAndSet(_, let expected, let value):
      if case .ok(.swapped(false)) = operation.ending {
        return isCertain ? .mismatch(number(expected)) : nil
      }
      return .swap(from: number(expected), to: number(value))
    }
  }
}
