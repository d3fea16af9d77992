/// What is to be done later, the earliest first; of the same moment, in the order of the asking.
struct TimerHeap {
  private struct Entry {
    let due: Int64
    let sequence: Int
    let body: () -> Void

    func isBefore(_ other: Entry) -> Bool { (due, sequence) < (other.due, other.sequence) }
  }

  private var entries: [Entry] = []
  private var count = 0

  /// When the earliest is due.
  var nextDue: Int64? { entries.first?.due }

  mutating func add(due: Int64, _ body: @escaping () -> Void) {
    count += 1
    entries.append(Entry(due: due, sequence: count, body: body))
    var index = entries.count - 1
    while index > 0, entries[index].isBefore(entries[(index - 1) / 2]) {
      entries.swapAt(index, (index - 1) / 2)
      index = (index - 1) / 2
    }
  }

  /// Takes out everything that is due.
  mutating func removeDue(at time: Int64) -> [() -> Void] {
    var bodies: [() -> Void] = []
    while let first = entries.first, first.due <= time {
      bodies.append(first.body)
      removeFirst()
    }
    return bodies
  }

  private mutating func removeFirst() {
    entries.swapAt(0, entries.count - 1)
    entries.removeLast()
    var index = 0
    while true {
      let children = (2 * index + 1)..<min(2 * index + 3, max(entries.count, 2 * index + 1))
      guard let least = children.min(by: { entries[$0].isBefore(entries[$1]) }),
        entries[least].isBefore(entries[index])
      else { return }
      entries.swapAt(index, least)
      index = least
    }
  }
}
