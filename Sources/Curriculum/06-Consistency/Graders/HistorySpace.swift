package import Contracts

/// Every history within some limits, for the steps that accept all kinds of operations.
///
/// Clients, keys, and values are named in order of appearance, so no two histories differ only in
/// names. Timestamps are event numbers: 1, 2, 3, and so on. No operation has `.failed`, because the
/// chapter promises that those have been removed.
package struct HistorySpace {
  /// The empty history, and every operation by itself with every response, even one of the wrong
  /// kind.
  package static let oneOperation: [[ClientOperation]] =
    [[]] + HistorySpace(operationCount: 1, allowsMismatchedResponses: true).histories

  /// Every history of two operations.
  package static let twoOperations: [[ClientOperation]] = HistorySpace(operationCount: 2).histories

  /// Every history in which three clients perform one operation each, on one key and one value.
  ///
  /// A second value would make over four times as many, which adds seconds to the step.
  package static let threeOperations: [[ClientOperation]] =
    HistorySpace(operationCount: 3, keyCount: 1, valueCount: 1, timing: .distinctOverlaps).histories

  /// Every history in which four clients put or get one of two values, and all get a response.
  ///
  /// It takes four operations to write a value, overwrite it, write it again, and read it.
  package static let fourPutsAndGets: [[ClientOperation]] =
    HistorySpace(operationCount: 4, keyCount: 1, valueCount: 2, timing: .distinctOverlaps) {
      switch $0.completion {
      case .ok(.done), .ok(.value(.some)): true
      default: false
      }
    }.histories

  private enum Timing {
    /// Calls and returns interleave in every way, and a client can perform several operations.
    case unrestricted
    /// Each operation has its own client, and there is one history for each real-time order.
    case distinctOverlaps
  }

  /// An operation and its outcome, without a client or timestamps.
  private struct Call {
    let operation: KeyValue.Operation
    let completion: ClientOperation.Completion
  }

  /// A sequence of calls, and the number of keys and values that they've introduced.
  private struct Script {
    var calls: [Call] = []
    var keyCount: Int = 0
    var valueCount: Int = 0
  }

  /// The client and the timestamps of one call.
  private struct Slot {
    let client: Int
    let callTime: Int64
    var returnTime: Int64?
  }

  private let operationCount: Int
  private let keyCount: Int
  private let valueCount: Int
  private let timing: Timing
  private let allowsMismatchedResponses: Bool
  private let includes: (Call) -> Bool

  private init(
    operationCount: Int, keyCount: Int = .max, valueCount: Int = .max,
    timing: Timing = .unrestricted, allowsMismatchedResponses: Bool = false,
    includes: @escaping (Call) -> Bool = { _ in true }
  ) {
    self.operationCount = operationCount
    self.keyCount = keyCount
    self.valueCount = valueCount
    self.timing = timing
    self.allowsMismatchedResponses = allowsMismatchedResponses
    self.includes = includes
  }

  private var histories: [[ClientOperation]] {
    var scripts = [Script()]
    for _ in 0..<operationCount { scripts = scripts.flatMap(extending) }

    var schedulesByPendingCalls: [[Bool]: [[Slot]]] = [:]
    var histories: [[ClientOperation]] = []
    for script in scripts {
      let isPending = script.calls.map { $0.completion == .unknown }
      let schedules = schedulesByPendingCalls[isPending] ?? schedules(isPending: isPending)
      schedulesByPendingCalls[isPending] = schedules
      for schedule in schedules {
        histories.append(
          zip(script.calls, schedule).map { call, slot in
            ClientOperation(
              client: slot.client, call.operation, callTime: slot.callTime,
              returnTime: slot.returnTime ?? .max, completion: call.completion)
          })
      }
    }
    return histories
  }

  // MARK: - Operations and responses

  /// Returns a copy of the script for every call that can come next.
  private func extending(_ script: Script) -> [Script] {
    var scripts: [Script] = []
    for key in 1...min(script.keyCount + 1, keyCount) {
      let operations = operations(on: ["x", "y"][key - 1], usedValues: script.valueCount)
      for (operation, usedByOperation) in operations {
        for (completion, used) in completions(of: operation, usedValues: usedByOperation) {
          let call = Call(operation: operation, completion: completion)
          guard includes(call) else { continue }
          scripts.append(
            Script(
              calls: script.calls + [call], keyCount: max(script.keyCount, key), valueCount: used))
        }
      }
    }
    return scripts
  }

  /// Returns each value that has been used, and one new value if the limit allows it.
  private func values(usedValues: Int) -> [(value: String, usedValues: Int)] {
    (1...min(usedValues + 1, valueCount)).map { ("\($0)", max(usedValues, $0)) }
  }

  private func operations(on key: String, usedValues: Int)
    -> [(operation: KeyValue.Operation, usedValues: Int)]
  {
    let values = values(usedValues: usedValues)
    var operations: [(operation: KeyValue.Operation, usedValues: Int)] = []
    for (value, used) in values { operations.append((.put(key: key, value: value), used)) }
    operations.append((.get(key: key), usedValues))
    operations.append((.delete(key: key), usedValues))
    for (value, used) in values {
      operations.append((.compareAndSet(key: key, expected: nil, value: value), used))
    }
    for (expected, usedByExpected) in values {
      for (value, used) in self.values(usedValues: usedByExpected) {
        operations.append((.compareAndSet(key: key, expected: expected, value: value), used))
      }
    }
    return operations
  }

  /// Returns the operation's possible outcomes, whether or not a correct store could produce them.
  private func completions(of operation: KeyValue.Operation, usedValues: Int)
    -> [(completion: ClientOperation.Completion, usedValues: Int)]
  {
    let fixedResponses: [KeyValue.Response] = [
      .done, .value(nil), .deleted(true), .deleted(false), .swapped(true), .swapped(false),
      .notUnderstood,
    ]
    var completions: [(completion: ClientOperation.Completion, usedValues: Int)] = []
    for response in fixedResponses where allows(response, for: operation) {
      completions.append((.ok(response), usedValues))
    }
    if allows(.value(nil), for: operation) {
      for (value, used) in values(usedValues: usedValues) {
        completions.append((.ok(.value(value)), used))
      }
    }
    return completions + [(.unknown, usedValues)]
  }

  private func allows(_ response: KeyValue.Response, for operation: KeyValue.Operation) -> Bool {
    switch (operation, response) {
    case (.put, .done), (.get, .value), (.delete, .deleted), (.compareAndSet, .swapped): true
    default: allowsMismatchedResponses
    }
  }

  // MARK: - Clients and timing

  /// Returns every way to finish a schedule. Each event is either the next call or a return.
  ///
  /// - Parameter firstToReturn: The lowest index that may return next. Swapping two consecutive
  ///   returns doesn't change the real-time order, so `.distinctOverlaps` keeps them sorted.
  private func schedules(
    isPending: [Bool], after slots: [Slot] = [], time: Int64 = 1, firstToReturn: Int = 0
  ) -> [[Slot]] {
    if time > operationCount * 2 { return [slots] }
    var schedules: [[Slot]] = []
    for index in firstToReturn..<slots.count where slots[index].returnTime == nil {
      var slots = slots
      slots[index].returnTime = time
      schedules += self.schedules(
        isPending: isPending, after: slots, time: time + 1,
        firstToReturn: timing == .distinctOverlaps ? index : 0)
    }
    guard slots.count < operationCount else { return schedules }
    for client in nextCallers(after: slots, isPending: isPending) {
      schedules += self.schedules(
        isPending: isPending, after: slots + [Slot(client: client, callTime: time)], time: time + 1)
    }
    return schedules
  }

  /// Returns the clients that can make the next call.
  private func nextCallers(after slots: [Slot], isPending: [Bool]) -> [Int] {
    let newClient = (slots.map(\.client).max() ?? 0) + 1
    switch timing {
    case .unrestricted:
      let unavailable = slots.indices.filter { slots[$0].returnTime == nil || isPending[$0] }
      return (1...newClient).filter { client in
        !unavailable.contains { slots[$0].client == client }
      }
    case .distinctOverlaps:
      // A pending operation precedes nothing, so its client may as well give up right away.
      let isWaiting = slots.indices.contains { slots[$0].returnTime == nil && isPending[$0] }
      return isWaiting ? [] : [newClient]
    }
  }
}
