internal import Contracts
internal import Grading
internal import RaftTesting
internal import Simulator

/// Step 4.8: random operations on a store and its copies, compared with a model.
///
/// Swift treats canonically equivalent strings as equal, such as "é" and "e" followed by a
/// combining accent. A store keyed by `String` sees them as one key, and a store keyed by bytes
/// sees two keys. Both designs are deterministic, so the checks accept either.
extension ReplicationChecks {
  static var keyValueStoreChecks: [Check] {
    let kinds: [(StoreFocus, count: Int, length: Int)] = [
      (.putsAndGets, 30, 4), (.basics, 300, 3), (.deterministic, 40, 100), (.anyString, 100, 40),
      (.valueSemantics, 20, 40), (.manyKeys, 1, 8),
    ]
    return kinds.map { focus, count, length in
      .randomHistories(
        step: "4.8", "A store and its copies give the right answers after any history.",
        call: "apply(operation)", count: count, length: length,
        properties: [.put, .missingKey, .delete, .compareAndSet, .expectsNil]
          + kinds.compactMap(\.0.property)
      ) { try runOperations(in: $0, focus: focus) }
    }
  }

  private static func runOperations(in history: RandomHistory, focus: StoreFocus) throws {
    var setup = history.setup
    var (keys, values) = (["color", "Color"], ["", "red", "blue"])
    if focus == .anyString {
      (keys, values) = (similarStrings(using: &setup), similarStrings(using: &setup))
      if setup.oneIn(25) { values.append(megabyteValue) }
    }
    // Reads can hide a bug by refreshing a cache, so some histories read only at the end.
    let readInterval = setup.pick(0, 1, 5)
    var stores = [(actual: State.Store(), model: KeyValue.Store())]
    // A wrong value is blamed on the operation that last wrote its key.
    var writers: [String: RandomHistory.Property] = [:]

    func apply(_ operation: KeyValue.Operation, to index: Int) throws {
      var property = RandomHistory.Property.missingKey
      switch operation {
      case .get(let key): property = writers[key] ?? property
      case .put(let key, _): (property, writers[key]) = (.put, .put)
      case .delete(let key): (property, writers[key]) = (.delete, .delete)
      case .compareAndSet(let key, let expected, _):
        property = expected?.isEmpty == false ? .compareAndSet : .expectsNil
        writers[key] = .compareAndSet
      }
      try history.expect(
        focus.property ?? property,
        "Store \(index + 1) gave the wrong answer to `\(operation.shortDescription)`.",
        equal: ComparedValue(
          "answer", expected: stores[index].model.apply(operation),
          actual: stores[index].actual.apply(operation), describe: \.shortDescription))
    }
    func readEverything() throws {
      for index in stores.indices { for key in keys { try apply(.get(key: key), to: index) } }
    }

    if focus == .manyKeys {
      keys = (1...5_000).map { "k\($0)" }
      history.recordSetup("store 1", "starts with 5,000 keys")
      for key in keys { try apply(.put(key: key, value: key), to: 0) }
    }
    for var rng in history.events {
      let index = rng.nextIndex(below: stores.count)
      if focus == .valueSemantics, rng.oneIn(6), stores.count < 3 {
        let isNew = rng.oneIn(3)
        stores.append(isNew ? (State.Store(), KeyValue.Store()) : stores[index])
        history.record(
          "store \(stores.count) is created" + (isNew ? "" : " as a copy of store \(index + 1)"))
        continue
      }
      let (key, value) = (rng.pick(from: keys), rng.pick(from: values))
      let operations: [KeyValue.Operation] = [
        .put(key: key, value: value), .put(key: key, value: value), .get(key: key),
        .delete(key: key),
        .compareAndSet(key: key, expected: nil, value: value),
        .compareAndSet(key: key, expected: rng.pick(from: values), value: value),
      ]
      let operation = rng.pick(
        from: focus == .putsAndGets ? Array(operations.prefix(3)) : operations)
      let count = rng.oneIn(200) && value.utf8.count < 1_000 ? 300 : 1
      history.record(
        "store \(index + 1) applies `\(operation.shortDescription)`"
          + (count > 1 ? " \(count) times" : ""))
      for _ in 1...count { try apply(operation, to: index) }
      if rng.oneIn(readInterval), keys.count < 10 { try readEverything() }
    }
    try readEverything()
  }

  /// Returns a few distinct strings that a store could confuse with one another.
  private static func similarStrings(using rng: inout SeededGenerator) -> [String] {
    let stem = rng.pick("", "a", "1", longKey)
    let candidates = [
      stem, stem + " ", " " + stem, stem + "\n", stem + "\0", stem + "a", stem + "A", stem + "/a",
      "0" + stem, stem + ".0", stem + "*", stem + "é", stem + "e",
    ]
    return [stem, rng.pick(from: trickyStrings)]
      + (0..<rng.int(in: 1...3)).map { _ in rng.pick(from: candidates) }
  }
}

private let longKey: String = String(repeating: "k", count: 300)
private let megabyteValue: String = String(repeating: "v", count: 1 << 20)

/// Strings that are distinct both as `String` values and as bytes.
private let trickyStrings: [String] = [
  "", " ", "  ", "\n", "\r\n", "\t", "\u{0}", "a", "A", "a ", " a", "a b", "a%20b", "%", "%2",
  "null", "nil", "0", "00", "ключ", "鍵", "مفتاح", "🗝️", "🗝", "👩‍👩‍👧", "e", "\u{435}", "fi", "ﬁ",
  "put a b", "\u{200B}", "\u{FEFF}a", String(repeating: "k", count: 10_000),
]

/// What a history of store operations stresses.
private enum StoreFocus {
  case putsAndGets, basics, deterministic, anyString, valueSemantics, manyKeys

  /// The property that a wrong answer violates, or nil if that depends on the operation.
  var property: RandomHistory.Property? {
    switch self {
    case .putsAndGets, .basics: nil
    case .deterministic: .deterministic
    case .anyString: .anyString
    case .valueSemantics: .valueSemantics
    case .manyKeys: .manyKeys
    }
  }
}

extension RandomHistory.Property {
  fileprivate static let put: Self = Self(
    "A get returns the last value that was written to its key.", id: "4.8.put")
  fileprivate static let missingKey: Self = Self(
    "A key that was never written has no value.", id: "4.8.missing")
  fileprivate static let delete: Self = Self(
    "A delete removes the key, and reports whether the key had a value.", id: "4.8.delete")
  fileprivate static let compareAndSet: Self = Self(
    "compareAndSet stores the new value if and only if the key has the expected value.",
    id: "4.8.compare-and-set")
  fileprivate static let expectsNil: Self = Self(
    "An expected value of nil matches only a missing key, not an empty string.",
    id: "4.8.expects-nil")
  fileprivate static let anyString: Self = Self(
    "Any string is a valid key or value, including empty, long, and non-Latin strings.",
    id: "4.8.any-string")
  fileprivate static let manyKeys: Self = Self(
    "A key keeps its value until it's deleted, even in a large store.", id: "4.8.many-keys")
  fileprivate static let valueSemantics: Self = Self(
    "Stores have value semantics, so each copy is independent.", id: "4.8.independent")
  fileprivate static let deterministic: Self = Self(
    "The same sequence of operations produces the same answers on every server.",
    id: "4.8.deterministic")

  private init(_ statement: String, id: String) {
    self.init(statement, section: "§2, chapter 4, The key-value store", ids: [id], in: "apply")
  }
}
