/// What the page and the terminal say about each puzzle. Its hints are in chapter 4's `Hints.md`.
extension Puzzle {
  package var title: String {
    switch self {
    case .anyLog: "Any log"
    case .longerLog: "Longer log"
    case .oldTerm: "Old term"
    }
  }

  /// The rule that the servers lack, for someone who has read only the introduction.
  package var missingRule: String {
    switch self {
    case .anyLog:
      "The election restriction: a voter rejects a log that's less up to date than its own."
    case .longerLog:
      "A voter rejects a log that ends in a lower term than its own, however long that log is."
    case .oldTerm:
      "The commit rule: an entry from an old term is committed only along with one from the "
        + "current term."
    }
  }

  /// What the servers do instead, in few enough words to share a line with the puzzle's number.
  package var flaw: String {
    switch self {
    case .anyLog: "Servers vote for any candidate, whatever its log."
    case .longerLog: "Voters compare the logs' lengths, but not their terms."
    case .oldTerm: "Leaders commit any entry on a quorum, even from an old term."
    }
  }

  /// Why the missing rule exists.
  package var lesson: String {
    switch self {
    case .anyLog:
      "A leader overwrites whatever conflicts with its log, so it must already have every "
        + "committed entry. Any two quorums overlap, so one of a candidate's voters has each of "
        + "them. The election restriction makes that voter reject a candidate that missed one."
    case .longerLog:
      "A long log proves nothing, because an isolated leader can append entries all by itself. A "
        + "higher term takes an election, so it does show which log is newer. That's why voters "
        + "compare the last entries' terms first."
    case .oldTerm:
      "The commit rule doesn't prevent this overwrite; it only withholds the promise. An old "
        + "term's entry isn't safe even on a quorum, because a log that ends in a higher term can "
        + "still win. So a leader says “done” only once a quorum also has an entry from its own "
        + "term, after which no server that lacks the write can win."
    }
  }
}
