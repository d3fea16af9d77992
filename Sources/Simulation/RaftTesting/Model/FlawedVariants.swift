package import Raft

// The servers that step 4.12 asks learners to break. Each lacks one of Raft's safety rules.

/// Treats every candidate's log as up to date.
package struct SkipsUpToDateCheck: ModelVariant {
  package init() {}

  package func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    let log: Log = server.log
    return server.receive(request.with(lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm))
  }
}

/// Compares logs by length, ignoring the last term.
package struct ComparesLengthOnly: ModelVariant {
  package init() {}

  package func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    server.receive(request.with(lastLogTerm: server.log.lastTerm))
  }
}

/// Commits any entry that a quorum has, even if it's from an earlier term (Figure 8).
package struct CommitsOldTerms: ModelVariant {
  package init() {}

  package func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {
    guard server.report.role == .leader else { return }
    server.commit(server.highestIndex(replicatedOn: server.quorum.size))
  }
}

extension RequestVote {
  /// Returns a copy with the given fields replaced.
  package func with(
    term: Term? = nil, candidateID: ServerID? = nil, lastLogIndex: LogIndex? = nil,
    lastLogTerm: Term? = nil
  ) -> RequestVote {
    RequestVote(
      term: term ?? self.term, candidateID: candidateID ?? self.candidateID,
      lastLogIndex: lastLogIndex ?? self.lastLogIndex, lastLogTerm: lastLogTerm ?? self.lastLogTerm)
  }
}
