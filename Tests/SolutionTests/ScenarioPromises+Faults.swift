import Raft
import Tracing

/// A kind of fault that leaves evidence in a trace.
enum ObservedFault: Hashable, Sendable {
  case crash, powerFailure, pause, partition, lostMessage, duplicateMessage, lateMessage, lostAnswer
}

extension RecordedRun {
  /// The kinds of faults in the run. A partition counts only if it blocks a message.
  var faults: Set<ObservedFault> {
    var found: Set<ObservedFault> = []
    var sent: [Int: Int] = [:]
    var resumed: [ServerID: Int] = [:]
    for moment in moments {
      let event = moment.event
      switch event.kind {
      case .crashed: found.insert(event.detail == "power" ? .powerFailure : .crash)
      case .paused: found.insert(.pause)
      case .resumed: resumed[moment.server] = moment.milliseconds
      case .duplicated: found.insert(.duplicateMessage)
      case .lost:
        if event.detail == LossReason.cut.rawValue { found.insert(.partition) }
        if event.detail == LossReason.dropped.rawValue { found.insert(.lostMessage) }
      case .sent: sent[event.number ?? 0] = moment.milliseconds
      case .delivered:
        // A message that waited for a paused server wasn't delayed by the network.
        guard let start = sent[event.number ?? 0], resumed[moment.server] != moment.milliseconds
        else { continue }
        if moment.milliseconds - start > 30 { found.insert(.lateMessage) }
      default: break
      }
    }
    if !lostAnswers.isEmpty { found.insert(.lostAnswer) }
    return found
  }

  /// The acknowledgments of numbered commands that the client retried anyway.
  var lostAnswers: [Moment] {
    let requests: [Moment] = moments.all(.submitted)
    return moments.acknowledgments.filter { answer in
      guard answer.command.hasPrefix("once ") else { return false }
      return requests.contains { $0.position > answer.position && $0.command == answer.command }
    }
  }

  /// Whether a message overtakes an earlier one on the same link.
  var reordersMessages: Bool {
    var highest: [[ServerID?]: Int] = [:]
    var seen: Set<Int> = []
    for moment in moments.all(.delivered) {
      guard let number = moment.event.number, seen.insert(number).inserted else { continue }
      let link: [ServerID?] = [moment.event.peer, moment.event.server]
      if number < highest[link, default: 0] { return true }
      highest[link] = number
    }
    return false
  }

  /// Whether the run has no faults and only one leader.
  var isCalm: Bool { faults.isEmpty && moments.elections.count == 1 }

  /// Whether there are faults, and the leadership changes at least once.
  var isTurbulent: Bool { !faults.isEmpty && moments.elections.count > 1 }

  /// Whether the run is turbulent, and a later leader still acknowledges a write.
  var servesClientsDespiteFaults: Bool {
    guard isTurbulent else { return false }
    return !after(moments.elections[1]).acknowledgments.isEmpty
  }

  /// Whether the largest possible minority is down for the whole run.
  var lacksMinority: Bool {
    let absent: [Period] = crashes.filter { $0.start.event.time == 0 && $0.after.isEmpty }
    return !absent.isEmpty && absent.count == (servers.count - 1) / 2
  }
}

extension ScenarioPromise {
  /// The faults that each chapter's `random` scenario lists in its doc comment.
  ///
  /// Chapter 8's comment names no kinds, and its fault plan draws from the same ones as chapter 3.
  static let randomFaults: [Int: Set<ObservedFault>] = [
    3: [.crash, .pause, .partition, .lostMessage, .duplicateMessage, .lateMessage],
    4: [.crash, .pause, .partition, .lostMessage, .duplicateMessage, .lateMessage],
    5: [.crash, .powerFailure, .lostMessage, .duplicateMessage, .lateMessage],
    7: [.crash, .pause, .partition, .lostMessage, .lostAnswer],
    8: [.crash, .pause, .partition, .lostMessage, .duplicateMessage, .lateMessage],
    9: [.crash, .partition, .lostMessage, .duplicateMessage, .lateMessage],
  ]
}
