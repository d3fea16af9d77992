extension Rename {
  /// Every name in learners' code that differs between the legacy edition and the current one.
  ///
  /// A group starts with its type's legacy name, or `-` for the top level and `()` for a tuple. The
  /// numbers limit it to those chapters.
  static let table: String = """
    -
      TasksChapter → TasksContract, CounterChapter → CounterContract,
      ElectionsChapter → ElectionsContract, ReplicationChapter → ReplicationContract,
      DisksChapter → DisksContract, ConsistencyChapter → ConsistencyContract,
      ClientsChapter → ClientsContract, ReadsChapter → ReadsContract,
      SnapshotsChapter → SnapshotsContract, MembershipChapter → MembershipContract,
      RaftServer → ServerContract, DeadlineExceeded → TimeoutError, Files → AsyncFileSystem,
      Disk → BlockingDisk, Threads → BlockingExecutor, Guarded → IntMutex, Unreachable → RPCTimeout,
      Commit → CommittedEntry, Proposal → ProposalResult, Damage → CorruptionError,
      Gap → LogGapError, Change → WALChange, DataFolder → DataDirectory, Undecided → BudgetExceeded,
      NumberedCommand → SessionCommand, SessionMachine → SessionStateMachine,
      ClientNetwork → ClientTransport, SnapshotMachine → SnapshottableStateMachine,
      MissingLog → MissingWALError, bytes(of:) → encodeStrings(_:), texts(in:) → decodeStrings(_:);
    KeyValue
      Answer → Response;
    AppendEntries
      Conflict → ConflictHint;
    DataFolder 5 9 10
      cut(_:to:) → truncate(_:to:), syncFolder() → syncDirectory(),
      replace(_:with:) → rename(_:to:);
    ServerSetup
      saved → persistedState, folder → directory, founders → initialConfiguration;
    ClientOperation 6
      Ending → Completion, ending → completion, called → callTime, returned → returnTime,
      answer → response, unanswered → asPending,
      init(client:_:called:returned:ending:) → init(client:_:callTime:returnTime:completion:);
    NumberedCommand 7
      client → clientID, number → sequenceNumber, firstAwaited → lowestInFlight,
      init(client:number:firstAwaited:_:) → init(clientID:sequenceNumber:lowestInFlight:_:);
    AtMostOnce 7 9 10
      init(most:) → init(maxSessions:), most → maxSessions, registered → lastClientID,
      requests → requestCount, forgetClient() → evictSession(),
      forgetAnswers(of:before:) → discardResponses(of:before:);
    ClientNetwork 7
      pause() → backOff();
    ReadIndex
      readerID → followerID, init(term:readerID:) → init(term:followerID:);
    Snapshot 9 10
      servers → configuration, contents → data,
      init(lastIncludedIndex:lastIncludedTerm:servers:contents:)
        → init(lastIncludedIndex:lastIncludedTerm:configuration:data:);
    Command 10
      servers → configuration, bothLists → jointConfiguration,
      init(servers:) → init(configuration:), init(servers:then:) → init(jointConfigurationFrom:to:);
    Log
      init(_:after:of:) → init(_:baseIndex:baseTerm:), Place → Lookup, place(at:) → lookup(_:),
      Change → Difference;
    Change
      kept → lastCommonIndex, init(kept:appended:) → init(lastCommonIndex:appended:);
    State 1
      readInTurn(_:) → readSequentially(_:), readAtOnce(_:_:_:) → readConcurrently(_:_:_:),
      withDeadline(_:_:) → withTimeout(_:_:), period → timeout, resetTimer() → restartTimer(),
      fulfilled → fulfilledValue, time(_:workers:) → duration(of:workers:);
    State 2
      init(id:peers:network:tickets:) → init(id:peers:network:lastTicket:), tickets → lastTicket,
      queue → waiters, nextInQueue → nextWaiterID, leaveQueue(_:) → cancelWaiter(_:),
      losingSchedule() → lostUpdateInterleaving(), counters → counts;
    State 3 4 5 8 9 10
      takeEntries(of:) → appendEntries(from:), entries(for:) → makeAppendEntries(for:),
      requestForVotes() → makeRequestVote();
    State 5 9 10
      answer(_:) → handleRequest(_:), wire → transport, folder → directory, file → walFile,
      record(of:) → encodeRecord(_:), records(in:) → decodeRecords(_:), save() → persist(),
      saved → durableState, saving → lastPersist, persistent → persistentState, open() → recover(),
      rewrite() → compactWAL();
    State 4 5 8 9 10
      backingUp(from:to:) → nextIndex(afterRejectionAt:hint:), conflict(at:) → conflictHint(at:),
      committed → commitContinuation, waiting → pendingClients, leadershipWon() → didBecomeLeader(),
      leadershipLost() → didStepDown();
    - 5 9 10
      Door → PersistingNetwork;
    State 5
      draft → temporaryFile;
    State 6
      init(steps:) → init(searchBudget:), steps → searchBudget, Situation → SearchState,
      keeps(_:_:) → satisfies(_:_:), behind(_:in:) → writerSession(before:in:),
      firstImpossible(in:) → firstViolation(in:), isBefore(_:_:) → precedes(_:_:),
      source(of:in:) → observedPutIndex(_:in:), isCausal(_:) → isCausallyConsistent(_:);
    Situation 6
      done → appliedCounts;
    Session 7 9 10
      answers → responses, firstAwaited → lowestInFlight, lastRequest → lastUsed;
    State 7
      init(servers:network:attempts:) → init(servers:network:maxAttempts:), attempts → maxAttempts,
      client → clientID, number → lastSequenceNumber, awaited → inFlight,
      ask(_:) → sendWithRetries(_:), call(_:) → execute(_:);
    State 8 10
      news() → waitForChange(), readers → waiters, wake() → resumeWaiters(),
      noteAnswer(of:in:) → recordAck(from:round:), lastAnsweredRound → confirmedRound,
      began → roundStartTimes, isStillLeader() → confirmLeadership(), beginTerm() → appendNoOp(),
      termStart → noOpIndex;
    State 8
      answered → ackedRounds, answeredBefore → confirmedRoundAtLastCheck,
      leaderTimeoutElapsed() → checkQuorum();
    State 10
      answeredRounds → ackedRounds, teach(_:) → catchUp(_:), newcomer → nonVoter,
      newcomerReplied() → nonVoterReplied(), lastNewcomerReply → lastNonVoterReply,
      goal → catchUpTarget, roundStart → catchUpRoundStart, lastRoundWasFast → lastCatchUpWasFast,
      stand() → startElection(), wouldWin() → requestPreVotes(), hearsLeader() → hasActiveLeader(),
      goOnWithNewServers() → leaveJointConfiguration(), next → incomingConfiguration,
      servers → configuration, servers(upTo:) → configuration(at:), founders → initialConfiguration,
      noteServers(since:) → updateConfiguration(since:), isMajority(_:) → isQuorum(_:),
      isMember() → canCampaign(), answered → recentlyActive,
      noteReply(from:in:) → recordReply(from:round:), mayChange(to:) → canChangeConfiguration(to:),
      allows(_:) → canStartChange(to:), allows(_:inPlaceOf:) → canStartChange(to:from:);
    State 9 10
      file(of:) → encodeSnapshot(_:), snapshot(in:) → decodeSnapshot(_:),
      snapshot(for:) → makeInstallSnapshot(for:), write(_:toNew:) → writeAtomically(_:to:),
      writeLog(of:) → rewriteWAL(with:), withoutCompacted(_:) → droppingCompactedEntries(_:);
    () 2
      ticket → id;
    () 5 9 10
      length → validLength;
    SessionStore 9 10
      contents → serialize(), init(contents:) → init(serialized:), makeContents() → serialize(),
      number(_:) → parseCount(_:), NotAStore → InvalidSnapshotError, format → formatVersion;
    """

  /// The renamed parameters of the skeletons' functions, by the function's legacy name.
  package static let parameters: [String: [String: String]] = [
    "withDeadline": ["limit": "timeout"], "startTimer": ["period": "timeout"],
    "leaveQueue": ["ticket": "waiterID"], "backingUp": ["conflict": "hint"],
    "forgetAnswers": ["client": "clientID", "number": "cutoff"],
    "noteAnswer": ["number": "ackedRound"], "isMajority": ["voters": "servers"],
    "mayChange": ["new": "proposed"], "teach": ["newcomer": "server"],
  ]

  /// The legacy function whose two arguments have changed places.
  package static let swapsArguments: String = "replace(_:with:)"
  /// The legacy functions that have become requirements of a contract.
  package static let madePublic: Set<String> = ["makeContents()", "usesReadIndex()"]
}
