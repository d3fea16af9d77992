/// A min-heap of actions ordered by due time. Ties are broken by insertion order.
///
/// The methods are inlinable because the simulator calls them on every sleep.
/// After editing an inlinable body, delete `.build`, or optimized modules keep the old one.
public struct TimerHeap<Action> {
  public struct Element {
    public let due: Int64
    /// A number that's unique within the heap and increases with each insertion.
    public let id: Int
    public let action: Action

    @inlinable init(due: Int64, id: Int, action: Action) {
      self.due = due
      self.id = id
      self.action = action
    }

    @inlinable func precedes(_ other: Element) -> Bool {
      due == other.due ? id < other.id : due < other.due
    }
  }

  @usableFromInline var elements: [Element] = []
  @usableFromInline var lastID = 0

  @inlinable public init() {}

  @inlinable public var count: Int { elements.count }

  /// The element that's due first.
  @inlinable public var first: Element? { elements.first }

  /// Returns the element with the given ID, in O(n) time.
  public func element(withID id: Int) -> Element? { elements.first { $0.id == id } }

  /// Adds an action and returns its ID.
  @discardableResult
  @inlinable public mutating func insert(_ action: Action, due: Int64) -> Int {
    lastID += 1
    elements.append(Element(due: due, id: lastID, action: action))
    var child = elements.count - 1
    while child > 0, elements[child].precedes(elements[(child - 1) / 2]) {
      elements.swapAt(child, (child - 1) / 2)
      child = (child - 1) / 2
    }
    return lastID
  }

  /// Removes and returns the element that's due first.
  @inlinable public mutating func popFirst() -> Element? {
    guard let last = elements.popLast() else { return nil }
    guard let top = elements.first else { return last }
    var hole = 0
    while 2 * hole + 1 < elements.count {
      var child = 2 * hole + 1
      if child + 1 < elements.count, elements[child + 1].precedes(elements[child]) { child += 1 }
      guard elements[child].precedes(last) else { break }
      elements[hole] = elements[child]
      hole = child
    }
    elements[hole] = last
    return top
  }
}
