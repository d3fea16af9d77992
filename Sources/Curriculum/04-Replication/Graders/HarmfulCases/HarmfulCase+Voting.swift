internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Step 4.1: votes for a candidate that lacks a committed entry.
extension HarmfulCase {
  static var voting: [Self] {
    [
      shorterLog("4.1.longer-log-wins", asking: .isUpToDate),
      olderLog("4.1.higher-last-term-wins", asking: .isUpToDate),
      shorterLog("4.1.election-restriction", asking: .handler),
      olderLog("4.1.election-restriction", asking: .handler),
    ]
  }

  private enum Question {
    case isUpToDate, handler

    var wrongAnswer: String {
      switch self {
      case .isUpToDate: "S1 considered S2's log up to date"
      case .handler: "S1 voted for S2"
      }
    }

    func fact(about request: RequestVote) -> Fact {
      switch self {
      case .isUpToDate: Fact("call", "isUpToDate(\(request.shortDescription))")
      case .handler: Fact("received", request.shortDescription)
      }
    }

    func mistake(of harness: ServerHarness<State>, on request: RequestVote) async -> Mistake? {
      switch self {
      case .isUpToDate:
        let isUpToDate: Bool = await harness.invoke(handler: "isUpToDate") {
          $0.isUpToDate(request)
        }
        return isUpToDate ? ("false", "true") : nil
      case .handler:
        let isGranted: Bool = await harness.deliver(request)?.voteGranted == true
        return isGranted ? ("voteGranted false", "voteGranted true") : nil
      }
    }
  }

  private static func shorterLog(_ ruleID: String, asking question: Question) -> Self {
    let request = RequestVote(term: 2, candidateID: 2, lastLogIndex: 1, lastLogTerm: 1)
    return Self(
      ruleID: ruleID,
      summary: "\(question.wrongAnswer), although it lacks committed entry 2. With S1's vote, S2 "
        + "wins and overwrites that entry.",
      facts: [
        Fact("history", "S3 led term 1, and committed entry 2 once S1 had it"),
        Fact("logs", "S1 [1 1], S2 [1], S3 [1 1]"), question.fact(about: request),
      ], term: 1, log: [1, 1]
    ) { await question.mistake(of: $0, on: request) }
  }

  private static func olderLog(_ ruleID: String, asking question: Question) -> Self {
    let request = RequestVote(term: 3, candidateID: 2, lastLogIndex: 2, lastLogTerm: 1)
    return Self(
      ruleID: ruleID,
      summary: "\(question.wrongAnswer), although it lacks committed entry 1. With S1's vote, S2 "
        + "wins and overwrites that entry.",
      facts: [
        Fact("history", "S2 led term 1, and appended two entries while it was isolated"),
        Fact("then", "S3 led term 2, and committed its entry once S1 had it"),
        Fact("logs", "S1 [2], S2 [1 1], S3 [2]"), question.fact(about: request),
      ], term: 2, log: [2]
    ) { await question.mistake(of: $0, on: request) }
  }
}
