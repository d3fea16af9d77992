import Contracts
import Raft
import Tracing

extension ScenarioPromise {
  /// The expectations for chapter 7.
  static let clients: [ScenarioPromise] = [
    ScenarioPromise("none", "Clients are served, and no response is lost.") { run in
      run.isCalm && !run.moments.acknowledgments.isEmpty
    },
    ScenarioPromise(
      "lost-answer", "A retried write doesn't overwrite another client's later write."
    ) { run in
      let writes: [Moment] = run.moments.acknowledgments
      guard writes.count == 3, writes[0].command == writes[2].command else { return false }
      guard writes[0].command.hasSuffix("put x 1"), writes[1].command.hasSuffix("put x 2") else {
        return false
      }
      return run.after(writes[2]).contains { $0.answers(.value("2")) }
    },
    ScenarioPromise("lost-answers", "A client retries a write that was already applied.") { run in
      !run.lostAnswers.isEmpty
    },
    ScenarioPromise(
      "leader-crashes", "Three leaders crash, and a client retries a command that was in flight."
    ) { run in
      let crashes: [Period] = run.crashes.filter { $0.wasLeader && !$0.after.isEmpty }
      guard crashes.count >= 3 else { return false }
      return crashes.contains { period in
        let accepted: [LogEntry] = run.before(period.start).writes.flatMap { $0.appended }
        let retried: [LogEntry] = run.after(period.start).writes.flatMap { $0.appended }
        let numbered: [Command] = accepted.map(\.command).filter { $0.text.hasPrefix("once ") }
        return retried.contains { numbered.contains($0.command) }
      }
    },
    ScenarioPromise(
      "random", "Servers crash, and clients search for the leader and are served.",
      runs: [Options(), Options(seed: 3)]
    ) { run in
      guard let crash = run.moments.all(.crashed).first else { return false }
      return !run.after(crash).refusals.isEmpty && run.servesClientsDespiteFaults
    },
  ]

  /// The expectations for chapter 8.
  static let reads: [ScenarioPromise] = [
    ScenarioPromise("none", "Clients read and write, and no read enters the log.") { run in
      let isLogged = run.moments.all(.applied).contains { $0.command.hasPrefix("get ") }
      let hasWrites = !run.moments.acknowledgments.isEmpty
      return run.isCalm && hasWrites && !run.answeredReads.isEmpty && !isLogged
    },
    ScenarioPromise(
      "old-leader", "A deposed leader that hasn't stepped down yet rejects a read."
    ) { run in
      run.isolations.contains { period in
        let serverEvents: [Moment] = period.during.at(period.server)
        guard period.replacesLeader, let write = period.during.acknowledgments.first,
          let read = serverEvents.all(.submitted).first(where: { $0.command == "get x" })
        else { return false }
        let isRefused = serverEvents.refusals.contains { $0.event.number == read.event.number }
        return read.isLeader && write.position < read.position && isRefused
      }
    },
    ScenarioPromise(
      "no-majority", "A leader without a quorum steps down and responds to its waiting client."
    ) { run in
      run.periods(where: { event, id in !event.reachesQuorum(id) }).contains { period in
        let serverEvents: [Moment] = period.during.at(period.server)
        guard period.wasLeader, let stepDown = serverEvents.becoming(.follower).first else {
          return false
        }
        let isSameTerm = stepDown.term == period.start.term(of: period.server)
        return isSameTerm && serverEvents.contains { $0.reports(.unknown) }
      }
    },
    ScenarioPromise("minority-cut", "The leader stays leader while a minority is isolated.") {
      run in
      let isolated: [Period] = run.isolations.filter { $0.wasFollower && $0.milliseconds > 1_000 }
      guard isolated.count == (run.servers.count - 1) / 2, run.moments.elections.count == 1 else {
        return false
      }
      return run.moments.at(run.moments.elections[0].server).becoming(.follower).isEmpty
    },
    ScenarioPromise(
      "random", "Faults force a change of leader, and each read waits for a quorum.",
      runs: [Options(), Options(servers: 5, seed: 7)]
    ) { run in
      run.isTurbulent && !run.answeredReads.isEmpty && !run.answersReadImmediately
    },
    ScenarioPromise("leases", "Despite faults, a leader answers reads with no round trip.") { run in
      run.isTurbulent && run.answersReadImmediately
    },
  ]
}

extension RecordedRun {
  /// The moments at which a client gets the value that it asked for.
  fileprivate var answeredReads: [Moment] {
    var results: [KeyValue.Answer] = [.value(nil)]
    var reads: [Moment] = []
    for event in moments {
      // The last word of a write is the value that it stores.
      if event.event.kind == .submitted, let word = event.command.split(separator: " ").last {
        results.append(.value(String(word)))
      }
      guard event.event.kind == .answered, event.command.hasPrefix("get ") else { continue }
      if results.contains(where: { event.answers($0) }) { reads.append(event) }
    }
    return reads
  }

  /// Whether a leader answers a read the instant it arrives, which requires a lease.
  fileprivate var answersReadImmediately: Bool {
    let requests: [Moment] = moments.all(.submitted).filter { $0.isLeader }
    return answeredReads.contains { read in
      requests.contains { $0.event.number == read.event.number && $0.event.time == read.event.time }
    }
  }
}
