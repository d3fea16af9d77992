internal import Grading

/// The rules of steps 7.1 to 7.3.
extension RandomHistory.Property {
  private static let applyCommand: String = "apply(_: SessionCommand)"

  static let uniqueID: Self = Self(
    "Every client gets a unique ID. An ID is never reused, even after its session is evicted.",
    section: "§8", ids: ["7.1.unique-id", "7.3.unique-id"], in: "register", "evictSession")
  static let newCommand: Self = Self(
    "A new command is applied, and its client gets the store's response.", "7.1.applies",
    in: [applyCommand, "register"])
  static let duplicate: Self = Self(
    "A duplicate command changes nothing and gets the original response. A get may run again.",
    "7.1.once", in: [applyCommand])
  static let anyOrder: Self = Self(
    "A client can have several commands in flight, and they can arrive in any order.",
    "7.1.any-order", in: [applyCommand])
  static let unknownClient: Self = Self(
    "A command from an unknown client isn't applied, and gets the response `expired`.",
    "7.1.unknown-client", in: [applyCommand])
  static let keepsAwaited: Self = Self(
    "Responses that a client still awaits are kept, and so are other clients' responses.",
    "7.2.in-flight", in: ["discardResponses", applyCommand])
  static let lateCopy: Self = Self(
    "A duplicate isn't applied again, even if the original response has been discarded.",
    "7.2.late-duplicate", in: ["discardResponses", applyCommand])
  static let longWait: Self = Self(
    "An awaited response is kept, no matter how many requests arrive.", "7.2.slow-client",
    in: ["discardResponses", applyCommand])
  static let memory: Self = Self(
    "Responses below the client's `lowestInFlight` and evicted sessions use no memory.",
    "7.2.memory", "7.3.memory", in: ["discardResponses", applyCommand])
  static let leastRecent: Self = Self(
    "The least recently used session is evicted. Registrations, commands, and duplicates all count "
      + "as use.", "7.3.least-recent", in: ["evictSession", applyCommand, "register"])
  static let evicted: Self = Self(
    "An evicted client's commands get the response `expired`.", "7.3.expired",
    in: ["evictSession", applyCommand])
  static let deterministic: Self = Self(
    "Servers that apply the same log reach the same state.", "7.3.deterministic",
    in: ["evictSession", "register", applyCommand])
  static let exactlyOnce: Self = Self(
    "The store applies each new command once, and a duplicate gets the original response.")
}

/// The rules of step 7.4.
extension RandomHistory.Property {
  static let afterTimeout: Self = Self(
    "If a server doesn't respond, the client tries another server.", "7.4.next-server")
  static let followsHint: Self = Self(
    "If a rejection names a leader, the client goes there next.", "7.4.hint")
  static let afterRejection: Self = Self(
    "If a server doesn't know the leader, the client tries another server.", "7.4.no-hint")
  static let afterUnknown: Self = Self(
    "The client retries after an unknown outcome, in case the command was lost.", "7.4.unknown")
  static let staleHint: Self = Self(
    "A leader hint can be stale, so the client eventually tries every server.", "7.4.stale-hint")
  static let hintToTriedServer: Self = Self(
    "The client follows a hint to a server it already tried, which may now be the leader.",
    "7.4.hint-after-rejection")
  static let hintToSilentServer: Self = Self(
    "The client follows a hint to a server that timed out earlier, which may now be the leader.",
    "7.4.hint-after-timeout")
  static let usesAttempts: Self = Self(
    "The client tries up to `maxAttempts` times, even if there's only one server.", "7.4.attempts")
  static let givesUp: Self = Self(
    "After its last attempt, the client returns nil: the outcome is unknown.", "7.4.gives-up")
  static let backsOff: Self = Self(
    "While no server knows of a leader, the client backs off at least once per pass, in which "
      + "attempts that time out count too.",
    "7.4.backs-off")
  static let remembersLeader: Self = Self(
    "A request goes first to the server that handled the last request.", "7.4.caches-leader")
  static let concurrentRequests: Self = Self(
    "Requests can be concurrent, and each request reaches the leader.", "7.4.concurrent")
  static let cancellation: Self = Self(
    "If its task is canceled, the client stops retrying and returns.", "7.4.cancelled")
  static let finalResponse: Self = Self(
    "`sendWithRetries` returns the first response it gets, unchanged.")
}

/// The rules of step 7.5.
extension RandomHistory.Property {
  static let registers: Self = Self(
    "Once it has an ID, a client sends that ID with every command until its session expires.",
    "7.5.registers")
  static let numbering: Self = Self(
    "Each operation gets a new sequence number, and all its retries send the identical command.",
    "7.5.sequence-number")
  static let ownResponse: Self = Self(
    "Calls can be concurrent, and each call gets its own response.", "7.5.own-response")
  static let stillAwaited: Self = Self(
    "`lowestInFlight` never exceeds the sequence number of a call that's in flight.",
    "7.5.in-flight")
  static let movesOn: Self = Self(
    "A finished call is no longer in flight, whether it got a response or gave up.",
    "7.5.finished-calls")
  static let expiredSession: Self = Self(
    "If the session has expired, an earlier attempt may have been applied, so the outcome is "
      + "unknown. The client registers again for its next command.", "7.5.expired")
  static let survivesFaults: Self = Self(
    "Sequence numbers and results stay correct through outages, expired sessions, and "
      + "cancellation. Once the faults end, calls succeed again.", "7.5.faults")
}

extension RandomHistory.Property {
  /// The rules of all steps, in the order in which `rules` lists them.
  static let all: [Self] = [
    .uniqueID, .newCommand, .duplicate, .anyOrder, .unknownClient, .keepsAwaited, .lateCopy,
    .longWait, .leastRecent, .evicted, .deterministic, .memory, .afterTimeout, .followsHint,
    .afterRejection, .afterUnknown, .staleHint, .hintToTriedServer, .hintToSilentServer,
    .usesAttempts, .givesUp, .backsOff, .remembersLeader, .concurrentRequests, .cancellation,
    .registers, .numbering, .ownResponse, .stillAwaited, .movesOn, .expiredSession, .survivesFaults,
  ]

  private init(_ statement: String, _ ids: String..., in functions: [String] = []) {
    self = Self(statement, section: "§8", ids: ids).suspecting(functions)
  }
}
