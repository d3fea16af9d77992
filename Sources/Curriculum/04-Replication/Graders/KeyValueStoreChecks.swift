internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.8: the key-value store, a value that is given operations and answers them.
///
/// Swift's `String` takes some keys for the same that have different bytes ("é" as one character,
/// and as an e followed by an accent). A dictionary of strings has one value for both, a store of
/// bytes two. Either is right, since it is the same on every server. So no check asks for that.
extension ReplicationChecks {
  @Checks static var keyValueStoreChecks: [Check] {
    Checks.defaults(calling: "apply(operation)", section: section)

    scriptedCheck(
      "4.8.put", "What was put last is what a get finds, and each key has a value of its own.",
      [
        (.put(key: "colour", value: "red"), .done),
        (.get(key: "colour"), .value("red")),
        (.put(key: "size", value: "4"), .done),
        (.put(key: "colour", value: "blue"), .done),
        (.get(key: "colour"), .value("blue")),
        (.get(key: "size"), .value("4")),
      ])

    scriptedCheck(
      "4.8.missing", "A key that nothing was put at has no value.",
      [
        (.get(key: "colour"), .value(nil)),
        (.put(key: "colour", value: "red"), .done),
        (.get(key: "size"), .value(nil)),
        (.get(key: "Colour"), .value(nil)),
      ])

    scriptedCheck(
      "4.8.delete", "A deleted key has no value. The answer says whether it had one.",
      [
        (.delete(key: "colour"), .deleted(false)),
        (.get(key: "colour"), .value(nil)),
        (.put(key: "colour", value: "red"), .done),
        (.put(key: "size", value: "4"), .done),
        (.delete(key: "colour"), .deleted(true)),
        (.delete(key: "colour"), .deleted(false)),
        (.get(key: "colour"), .value(nil)),
        (.get(key: "size"), .value("4")),
        (.put(key: "colour", value: "red"), .done),
        (.get(key: "colour"), .value("red")),
      ])

    compareAndSetChecks

    // Kills: texts that are trimmed, folded to lower case, normalized, cut, or split.
    Check(
      "4.8.any-text", "Any text is a key, and any text is a value: empty, long, in any writing."
    ) { runs in
      let long = String(repeating: "v", count: 1 << 20)
      try runScript(
        trickyStrings.map { (.put(key: $0, value: $0), .done) }
          + trickyStrings.map { (.get(key: $0), .value($0)) }
          + [
            (.put(key: "long", value: long), .done), (.get(key: "long"), .value(long)),
            (.compareAndSet(key: "long", expected: long, value: ""), .swapped(true)),
            (.get(key: "long"), .value("")),
          ]
          + trickyStrings.map { (.delete(key: $0), .deleted(true)) }
          + trickyStrings.map { (.get(key: $0), .value(nil)) }, runs)
    }

    manyKeys

    // Kills: values kept outside the store, or in an object that copies of it share.
    Check("4.8.independent", "A store is a value: what is done to one is done to no other.") {
      runs in
      var first = State.Store()
      _ = first.apply(.put(key: "colour", value: "red"))
      var others = [("A second store", State.Store(), KeyValue.Answer.value(nil))]
      others.append(("A copy of the store", first, .value("red")))
      _ = first.apply(.put(key: "colour", value: "blue"))
      for (name, store, right) in others {
        var store = store
        let answer = store.apply(.get(key: "colour"))
        _ = store.apply(.put(key: "colour", value: "green"))
        let own = first.apply(.get(key: "colour"))
        try runs.expect(
          answer == right && own == .value("blue"),
          "\(name) was there before colour was set to blue in the first one.",
          [
            Fact("it has", answer.shortDescription),
            Fact("then it put green, and the first has", own.shortDescription),
          ],
          reference: "\(right.shortDescription), and the first keeps \"blue\"")
      }
    }

    // Kills: whatever goes wrong only after some other operation.
    Check(
      "4.8.same-everywhere",
      "The same operations in the same order lead to the same answers, on every server."
    ) { runs in
      for seed in UInt64(1)...20 {
        var chance = SeededGenerator(seed: seed)
        var store = State.Store()
        var again = State.Store()
        var reference = KeyValue.Store()
        var before: [KeyValue.Operation] = []
        for _ in 1...200 {
          let operation = KeyValue.Operation.random(using: &chance)
          let answers = [store.apply(operation), again.apply(operation)]
          let right = reference.apply(operation)
          for answer in answers where answer != right {
            throw wrongAnswer(operation, answer, right, after: before, runs)
          }
          before.append(operation)
        }
      }
    }
  }

  private static var section: String { "§2, chapter 4, the key-value store" }

  /// Kills: a comparison forgotten, turned round, or made with "" where there is no value; a value
  /// put although the comparison failed, or not put although it held; a wrong answer about that.
  @Checks private static var compareAndSetChecks: [Check] {
    scriptedCheck(
      "4.8.compare-and-set",
      "compareAndSet puts its value where it finds what it expects, and nothing elsewhere.",
      [
        (.put(key: "colour", value: "red"), .done),
        (.compareAndSet(key: "colour", expected: "red", value: "blue"), .swapped(true)),
        (.get(key: "colour"), .value("blue")),
        (.compareAndSet(key: "colour", expected: "red", value: "green"), .swapped(false)),
        (.get(key: "colour"), .value("blue")),
        (.compareAndSet(key: "size", expected: "4", value: "5"), .swapped(false)),
        (.get(key: "size"), .value(nil)),
        (.compareAndSet(key: "colour", expected: "blue", value: "blue"), .swapped(true)),
      ])

    scriptedCheck(
      "4.8.expects-nothing",
      "To expect nil is to expect no value. An empty value is a value.",
      [
        (.compareAndSet(key: "colour", expected: "", value: "red"), .swapped(false)),
        (.get(key: "colour"), .value(nil)),
        (.compareAndSet(key: "colour", expected: nil, value: ""), .swapped(true)),
        (.get(key: "colour"), .value("")),
        (.compareAndSet(key: "colour", expected: nil, value: "red"), .swapped(false)),
        (.compareAndSet(key: "colour", expected: "", value: "red"), .swapped(true)),
        (.get(key: "colour"), .value("red")),
        (.delete(key: "colour"), .deleted(true)),
        (.compareAndSet(key: "colour", expected: "red", value: "blue"), .swapped(false)),
        (.compareAndSet(key: "colour", expected: nil, value: "blue"), .swapped(true)),
        (.get(key: "colour"), .value("blue")),
      ])
  }

  private typealias Exchange = (operation: KeyValue.Operation, answer: KeyValue.Answer)

  private static func scriptedCheck(
    _ id: String, _ sentence: String, _ exchanges: [Exchange]
  ) -> Check {
    Check(id, sentence, section: section, calling: "apply(operation)") { runs in
      try runScript(exchanges, runs)
    }
  }

  /// Gives an empty store the operations, and compares each answer.
  private static func runScript(_ exchanges: [Exchange], _ runs: CheckContext) throws {
    var store = State.Store()
    var before: [KeyValue.Operation] = []
    for (operation, right) in exchanges {
      let answer = store.apply(operation)
      if answer != right { throw wrongAnswer(operation, answer, right, after: before, runs) }
      before.append(operation)
    }
  }

  private static func wrongAnswer(
    _ operation: KeyValue.Operation, _ answer: KeyValue.Answer, _ right: KeyValue.Answer,
    after before: [KeyValue.Operation], _ runs: CheckContext
  ) -> RuleViolation {
    runs.violation(
      "\(before.isEmpty ? "A new store" : "A store") gave a wrong answer to \(operation.shortDescription).",
      [
        Fact(
          "it had got",
          before.isEmpty
            ? "nothing" : before.suffix(4).map(\.shortDescription).joined(separator: "; ")),
        Fact("it got", operation.shortDescription), Fact("it said", answer.shortDescription),
      ], reference: right.shortDescription)
  }

  /// Texts that are different in every way of comparing them.
  static var trickyStrings: [String] {
    [
      "", " ", "  ", "\n", "\r\n", "\t", "\u{0}", "a", "A", "a ", " a", "a b", "a%20b", "%", "%2",
      "null", "nil", "0", "00", "ключ", "鍵", "مفتاح", "🗝️", "🗝", "👩‍👩‍👧", "e", "\u{435}", "fi", "ﬁ",
      "put a b", "\u{200B}", "\u{FEFF}a", String(repeating: "k", count: 10_000),
    ]
  }

  /// Kills: a store that holds only so many keys, or forgets the first ones.
  private static var manyKeys: Check {
    let keys = (1...5_000).map { "k\($0)" }
    return scriptedCheck(
      "4.8.many-keys", "A key has its value until it is deleted, however many others there are.",
      keys.map { (.put(key: $0, value: $0), .done) } + keys.map { (.get(key: $0), .value($0)) })
  }
}

extension KeyValue.Operation {
  /// One of all operations, on few keys and values, so that they meet.
  static func random(using chance: inout SeededGenerator) -> KeyValue.Operation {
    func text(_ texts: [String]) -> String { texts.randomElement(using: &chance) ?? "" }
    let key = text(["a", "b", ""])
    let values = ["", "1", "2"]
    switch Int.random(in: 0..<5, using: &chance) {
    case 0: return .get(key: key)
    case 1: return .delete(key: key)
    case 2: return .put(key: key, value: text(values))
    case 3: return .compareAndSet(key: key, expected: nil, value: text(values))
    default: return .compareAndSet(key: key, expected: text(values), value: text(values))
    }
  }
}
