public import Contracts
public import Raft

extension Trace {
  /// The sentence that a person reads about a server's new role.
  ///
  /// - Parameter votes: those that a leader was elected with.
  public static func roleSentence(
    _ id: ServerID, _ role: Role, _ term: Term, _ before: Role, _ votes: [ServerID]
  ) -> String {
    switch role {
    case .candidate:
      return "\(id) stands in term \(term)"
    case .leader:
      // Nine are more than a cluster of this book has: beyond them, a count says as much.
      var voters = votes.prefix(9).map(\.description).joined(separator: ", ")
      if votes.count > 9 { voters += " and \(votes.count - 9) more" }
      return "\(id) leads term \(term)" + (votes.isEmpty ? "" : " with \(voters)")
    case .follower:
      return before == .leader
        ? "\(id) leads no longer: it is in term \(term)"
        : "\(id) stands no longer: it is in term \(term)"
    }
  }

  /// The sentence that a person reads about a server's answer to a client.
  public static func answerSentence(
    _ id: ServerID, _ command: Command, _ outcome: Outcome
  ) -> String {
    let text = short(command)
    return switch outcome {
    case .applied(let answer): "\(id) answers “\(text)”: \(words(answer))"
    case .refused(id?): "\(id) refuses “\(text)” for now"
    case .refused(let leader?): "\(id) refuses “\(text)”: \(leader) leads"
    case .refused(nil): "\(id) refuses “\(text)”: it knows no leader"
    case .unknown: "\(id) cannot say what becomes of “\(text)”"
    }
  }

  /// What a store answered, in a word or two.
  public static func words(_ answer: KeyValue.Answer) -> String {
    switch answer {
    case .done: "done"
    case .value(nil): "no value"
    case .value(let value?): "“\(short(Command(value)))”"
    case .deleted(let hadValue): hadValue ? "deleted" : "nothing to delete"
    case .swapped(let isSwapped): isSwapped ? "swapped" : "not swapped"
    case .notUnderstood: "not understood"
    case .registered(let client): "client \(client)"
    case .expired: "expired"
    }
  }

  /// The sentence that a person reads when a server's messages begin to arrive later than others,
  /// by so many nanoseconds, or on time again.
  public static func slowSentence(_ id: ServerID, by delay: Int64) -> String {
    delay == 0
      ? "\(id) is slow no longer" : "what \(id) sends arrives \(delay / 1_000_000) ms later"
  }
}

extension ClientOperation {
  /// What was asked and answered: "put x 1 → done".
  public var text: String {
    let answer =
      switch ending {
      case .ok(let answer): Trace.words(answer)
      case .failed: "refused"
      case .unknown: "no answer"
      }
    return "\(Trace.short(operation.command)) → \(answer)"
  }
}
