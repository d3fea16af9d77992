/// The mistakes of a learner who writes chapter 4 as if it were Python.
extension FollowedAdviceTests {
  static let logMistakes: [Mistake] = [
    upToDate(term: "log.lastTerm", index: "SLOT", wrong: "log.count - 1"),
    upToDate(term: "SLOT", wrong: "log.last?.term ?? 0"),
    upToDate(
      term: "(SLOT?.term ?? 0)", wrong: "log[log.lastIndex.number]", right: "log[ADVICE]",
      ellipsis: "log.lastIndex.number"),
    upToDate(term: "(SLOT ? 0 : log.lastTerm)", wrong: "!log"),
    upToDate(term: "(SLOT == nil ? 0 : log.lastTerm)", wrong: "log.first"),
    Mistake(
      step: "4.1", function: "isUpToDate",
      body: """
        var term: Term = 0
        SLOT
        return (request.lastLogTerm, request.lastLogIndex) >= (term, log.lastIndex)
        """, wrong: "for entry in log { term = entry.term }",
      right: """
        var index: LogIndex = 1
        while index <= log.lastIndex { term = ADVICE ?? 0; index += 1 }
        """),
    proposal(wrong: "log += [entry]", quotation: "log.append(entry"),
    proposal(wrong: "log += entries"),
    proposal(wrong: "log.append(command)"),
    Mistake(
      step: "4.3", function: "makeAppendEntries",
      body: """
        let index = nextIndex[peer] ?? 1
        return AppendEntries(
          term: currentTerm, leaderID: id, prevLogIndex: index - 1,
          prevLogTerm: log.term(at: index - 1) ?? 0, entries: SLOT, leaderCommit: commitIndex)
        """, wrong: "log[index...]"),
    merging(truncation: "SLOT", wrong: "del log[index:]", quotation: "log.truncate"),
    merging(term: "SLOT", wrong: "log[index].term"),
    Mistake(
      step: "4.1", function: "isUpToDate",
      body: """
        let entries = log.entries
        let copy: Log = SLOT
        return (request.lastLogTerm, request.lastLogIndex) >= (copy.lastTerm, copy.lastIndex)
        """, wrong: "entries"),
    Mistake(
      step: "5.3", function: "changes",
      body: """
        var changes: [WALChange] = []
        if earlier.currentTerm != later.currentTerm || earlier.votedFor != later.votedFor {
          changes.append(.promise(term: later.currentTerm, votedFor: later.votedFor))
        }
        let index = later.log.lastCommonIndex(with: earlier.log) + 1
        let entries: [LogEntry] = SLOT
        if index <= earlier.log.lastIndex || !entries.isEmpty {
          changes.append(.entries(entries, after: index - 1))
        }
        return changes
        """, wrong: "later.log[index...]", right: "later.ADVICE"),
    Mistake(
      step: "9.2", function: "takeSnapshot",
      body: """
        let index = lastApplied
        guard index > log.baseIndex, let term = log.term(at: index) else { return }
        snapshot = Snapshot(
          lastIncludedIndex: index, lastIncludedTerm: term, configuration: ([id] + peers).sorted(),
          data: store.serialize())
        log = SLOT
        """, wrong: "log[(index + 1)...]"),
    Mistake(
      step: "9.3", function: "isSnapshotDue", body: "return SLOT > store.size + 100",
      wrong: "log.count", right: "lastApplied - ADVICE"),
  ]

  static let pythonMistakes: [Mistake] = [
    deletion(pattern: "SLOT", wrong: "key"),
    deletion(name: "SLOT", wrong: "delete"),
    deletion(test: "SLOT", wrong: "key in values"),
    deletion(removal: "SLOT", wrong: "del values[key]"),
    deletion(removal: "SLOT", wrong: "values.pop(key)"),
    leaderSetup("matchIndex = SLOT", wrong: "{}"),
    leaderSetup(
      "typealias Key = ServerID\ntypealias Value = LogIndex\nSLOT\nmatchIndex = next",
      wrong: "var next = {}"),
    leaderSetup(
      "typealias Key = ServerID\ntypealias Value = LogIndex\nSLOT\nmatchIndex = values",
      wrong: "var values = [:]"),
    leaderSetup("matchIndex = SLOT", wrong: "dict()"),
    Mistake(
      step: "4.3", function: "didBecomeLeader",
      body: """
        var values: [ServerID: LogIndex] = [:]
        SLOT
        matchIndex = values
        for peer in peers { nextIndex[peer] = log.lastIndex + 1 }
        """, wrong: "values = {key: 0 for key in peers}", right: "for key in peers { ADVICE }",
      ellipsis: "0"),
    commitRule(index: "indexes[indexes.count SLOT 2]"),
    commitRule(condition: "copies > indexes.count SLOT 2"),
    leaderSetup(
      "let key = peers.first ?? id, value: LogIndex = 0\nmatchIndex = SLOT", wrong: "{key: value}"),
    leaderSetup("votes = SLOT", wrong: "set()"),
    leaderSetup("votes = SLOT", wrong: "{}"),
    peerLoop(wrong: "0..<len(peers)", right: "0..<ADVICE"),
    peerLoop(wrong: "range(count)", right: "ADVICE"),
  ]

  private static func upToDate(
    term: String, index: String = "log.lastIndex", wrong: String, right: String = "ADVICE",
    ellipsis: String = ""
  ) -> Mistake {
    Mistake(
      step: "4.1", function: "isUpToDate",
      body: """
        let term: Term = \(term)
        let index: LogIndex = \(index)
        return (request.lastLogTerm, request.lastLogIndex) >= (term, index)
        """, wrong: wrong, right: right, ellipsis: ellipsis)
  }

  private static func merging(
    term: String = "log.term(at: index)", truncation: String = "log.truncate(after: index)",
    wrong: String, quotation: String = ""
  ) -> Mistake {
    Mistake(
      step: "4.4", function: "appendEntries",
      body: """
        leader = request.leaderID
        var index = request.prevLogIndex
        guard \(term) == request.prevLogTerm else {
          return AppendEntries.Reply(term: currentTerm, success: false)
        }
        for entry in request.entries {
          if log.term(at: index + 1) != entry.term {
            \(truncation)
            log.append(entry)
          }
          index += 1
        }
        commitIndex = max(commitIndex, min(request.leaderCommit, index))
        applyCommitted()
        return AppendEntries.Reply(term: currentTerm, success: true)
        """, wrong: wrong, quotation: quotation)
  }

  private static func commitRule(
    index: String = "indexes[indexes.count / 2]", condition: String = "copies > 0"
  ) -> Mistake {
    Mistake(
      step: "4.6", function: "advanceCommitIndex",
      body: """
        guard role == .leader else { return }
        let indexes = (peers.map { matchIndex[$0] ?? 0 } + [log.lastIndex]).sorted(by: >)
        let index = \(index)
        let copies = indexes.count { $0 >= index }
        guard \(condition) else { return }
        if index > commitIndex, log.term(at: index) == currentTerm { commitIndex = index }
        applyCommitted()
        """, wrong: "//")
  }

  private static func proposal(wrong: String, quotation: String = "") -> Mistake {
    Mistake(
      step: "4.2", function: "propose",
      body: """
        guard role == .leader else { return .refused(leader: leader) }
        let entry = LogEntry(term: currentTerm, command: command)
        let entries = [entry]
        SLOT
        advanceCommitIndex()
        return .accepted(index: log.lastIndex, term: currentTerm)
        """, wrong: wrong, quotation: quotation)
  }

  private static func leaderSetup(_ statements: String, wrong: String) -> Mistake {
    Mistake(
      step: "4.3", function: "didBecomeLeader",
      body: """
        \(statements)
        for peer in peers { nextIndex[peer] = log.lastIndex + 1; matchIndex[peer] = 0 }
        """, wrong: wrong)
  }

  private static func peerLoop(wrong: String, right: String) -> Mistake {
    Mistake(
      step: "4.3", function: "didBecomeLeader",
      body: """
        let count = peers.count
        for i in SLOT { nextIndex[peers[i]] = log.lastIndex + 1; matchIndex[peers[i]] = 0 }
        """, wrong: wrong, right: right)
  }

  private static func deletion(
    name: String = ".delete", pattern: String = "let key", test: String = "values[key] != nil",
    removal: String = "values[key] = nil", wrong: String
  ) -> Mistake {
    Mistake(
      step: "4.8", function: "apply",
      body: """
        switch operation {
        case \(name)(\(pattern)):
          let existed = \(test)
          \(removal)
          return .deleted(existed)
        case let .get(key): return .value(values[key])
        case let .put(key, value): values[key] = value; return .done
        case let .compareAndSet(key, expected, value):
          guard values[key] == expected else { return .swapped(false) }
          values[key] = value
          return .swapped(true)
        }
        """, wrong: wrong, right: removal == "SLOT" ? "values.ADVICE" : "ADVICE", ellipsis: "key")
  }
}
