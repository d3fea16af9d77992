internal import Grading

/// The properties that `MembershipHistory` checks.
extension RandomHistory.Property {
  static let initialConfiguration: Self = Self(
    "If the log has no configuration entry, the initial configuration applies.",
    section: "dissertation, §4.1", ids: ["10.1.initial"], in: "configuration", "init")
  static let latest: Self = Self(
    "A server uses the latest configuration in its log, whether or not it's committed.",
    section: "dissertation, §4.1", ids: ["10.1.latest"], in: "configuration")
  static let ownIndex: Self = Self(
    "A configuration takes effect at its own index, and no earlier.", section: "dissertation, §4.1",
    ids: ["10.1.at-index"], in: "configuration")
  static let overwritten: Self = Self(
    "A configuration that has been overwritten no longer applies.", section: "dissertation, §4.1",
    ids: ["10.1.overwritten"], in: "configuration")
  static let compacted: Self = Self(
    "After compaction, a server gets its configuration from the snapshot.",
    section: "dissertation, §4.1", ids: ["10.1.snapshot"], in: "configuration", "takeSnapshot")
  static let installed: Self = Self(
    "An installed snapshot replaces every earlier configuration.", section: "dissertation, §4.1",
    ids: ["10.1.installed-snapshot"], in: "configuration")
  static let majority: Self = Self(
    "A quorum is more than half of the configuration.", section: "dissertation, §4.1",
    ids: ["10.2.more-than-half"], in: "isQuorum")
  static let strangers: Self = Self(
    "Only servers in the configuration count toward a quorum.", section: "dissertation, §4.1",
    ids: ["10.2.voters-only"], in: "isQuorum")
  static let votes: Self = Self(
    "A candidate needs a quorum, and its own vote counts only if it's a voter.",
    section: "dissertation, §4.1", ids: ["10.2.votes"], in: "isQuorum",
    "receive(_: RequestVote.Reply, from: ServerID, to: RequestVote)")
  static let commits: Self = Self(
    "An entry is committed once a quorum has persisted it.", section: "dissertation, §4.1",
    ids: ["10.2.commits"], in: "advanceCommitIndex")
  static let removedLeader: Self = Self(
    "A leader that isn't in the latest configuration doesn't count itself.",
    section: "dissertation, §4.1", ids: ["10.2.removed"], in: "advanceCommitIndex")
  static let ownDisk: Self = Self(
    "The leader counts its own copy of an entry only once that copy is durable.",
    section: "dissertation, §4.1", ids: ["10.2.own-disk"], in: "advanceCommitIndex")
  static let ownTerm: Self = Self(
    "Only a leader counts replicas, and only for entries from its own term.", section: "§5.4.2",
    ids: ["10.2.own-term"], in: "advanceCommitIndex")
  static let single: Self = Self(
    "A change can add or remove a single server.", section: "dissertation, §4.1",
    ids: ["10.3.single-change"],
    in: "canChangeConfiguration")
  static let tooMany: Self = Self(
    "A change must involve only one server, or the old and new quorums might not overlap.",
    section: "dissertation, §4.1", ids: ["10.3.quorum-overlap"], in: "canChangeConfiguration")
  static let emptyChange: Self = Self(
    "A change must alter the configuration, and must not leave it empty.",
    section: "dissertation, §4.1", ids: ["10.3.valid-change"], in: "canChangeConfiguration")
  static let oneByOne: Self = Self(
    "A change can start once the previous change is committed, and no sooner.",
    section: "dissertation, §4.1", ids: ["10.3.one-at-a-time"], in: "canChangeConfiguration")
  static let refused: Self = Self(
    "If a change can't start yet, the leader rejects it.", section: "dissertation, §4.1",
    ids: ["10.3.rejected"], in: "canChangeConfiguration", "propose", "submit")
  static let ownEntryFirst: Self = Self(
    "A leader commits an entry from its own term before it starts a change.",
    section: "chapter 10, Single-server changes", ids: ["10.3.own-term"],
    in: "canChangeConfiguration")
  static let waits: Self = Self(
    "A new server can't join while its log is behind.", section: "dissertation, §4.2.1",
    under: [.fastRound], in: "catchUp")
  static let member: Self = Self(
    "A server is a member as soon as its latest configuration includes it.",
    section: "dissertation, §4.2.2", ids: ["10.5.member"], in: "canCampaign")
  static let notMember: Self = Self(
    "A server isn't a member unless it's in the committed configuration or a later configuration.",
    section: "dissertation, §4.2.2", ids: ["10.5.non-member"], in: "canCampaign")
  static let leaving: Self = Self(
    "A removed server can campaign until its removal is committed.",
    section: "dissertation, §4.2.2", ids: ["10.5.until-committed"], in: "canCampaign")
  static let handsOver: Self = Self(
    "A leader that removes itself keeps leading until the change is committed. Then it announces "
      + "the commit and steps down.", section: "dissertation, §4.2.2", ids: ["10.5.removed-leader"],
    in: "canCampaign", "heartbeatIntervalElapsed")
  static let readOnly: Self = Self(
    "Handling a pre-vote never changes the receiver's state or timers.",
    section: "dissertation, §9.6", ids: ["10.6.changes-nothing"], in: "receive(_: PreVote)")
  static let grants: Self = Self(
    "A server with no leader grants a pre-vote to an up-to-date candidate.",
    section: "dissertation, §9.6", ids: ["10.6.grants"], in: "receive(_: PreVote)")
  static let logBehind: Self = Self(
    "A server rejects a pre-vote from a candidate whose log is behind.",
    section: "dissertation, §9.6", ids: ["10.6.log"], in: "receive(_: PreVote)")
  static let staleTerm: Self = Self(
    "A server rejects a pre-vote with a stale term.", section: "dissertation, §9.6",
    ids: ["10.6.term"], in: "receive(_: PreVote)")
  static let anybody: Self = Self(
    "A voter ignores its own configuration, which may be out of date.",
    section: "dissertation, §9.6", ids: ["10.6.any-candidate"], in: "receive(_: PreVote)")
  static let loyal: Self = Self(
    "A server rejects every pre-vote if it's the leader or has a current leader.",
    section: "dissertation, §4.2.3", ids: ["10.6.leader"], in: "hasActiveLeader",
    "receive(_: PreVote)")
  static let undisturbed: Self = Self(
    "A server with a current leader ignores a candidate's higher term.",
    section: "dissertation, §4.2.3", ids: ["10.6.no-disruption"], in: "hasActiveLeader")
  static let question: Self = Self(
    "A pre-vote carries the sender's term and last log position.", section: "dissertation, §9.6",
    ids: ["10.7.request"], in: "requestPreVotes")
  static let preVoteQuorum: Self = Self(
    "A pre-vote succeeds if and only if a quorum grants it.", section: "dissertation, §9.6",
    ids: ["10.7.majority"], in: "requestPreVotes")
  static let promptly: Self = Self(
    "A server asks all peers concurrently, and doesn't wait for slow peers.",
    section: "dissertation, §9.6", ids: ["10.7.concurrent"], in: "requestPreVotes")
  static let preVoteList: Self = Self(
    "Like votes, pre-votes are counted against the latest configuration.",
    section: "dissertation, §9.6", ids: ["10.7.configuration"], in: "requestPreVotes")
  static let fromScratch: Self = Self(
    "A pre-vote counts only in the round in which it was granted.", section: "dissertation, §9.6",
    ids: ["10.7.same-round"], in: "requestPreVotes")
  static let higherTerm: Self = Self(
    "A server adopts a higher term from a pre-vote reply.", section: "dissertation, §9.6",
    ids: ["10.7.higher-term"], in: "requestPreVotes")
  static let stands: Self = Self(
    "A server that wins the pre-vote starts an election in the next term.",
    section: "dissertation, §9.6", ids: ["10.8.starts-election"], in: "electionTimeoutElapsed")
  static let standsAgain: Self = Self(
    "A candidate that times out runs another pre-vote and another election.",
    section: "dissertation, §9.6", ids: ["10.8.retries"], in: "electionTimeoutElapsed")
  static let stays: Self = Self(
    "A server that loses the pre-vote keeps its term and tries again later.",
    section: "dissertation, §9.6", ids: ["10.8.keeps-term"], in: "electionTimeoutElapsed")
  static let forgets: Self = Self(
    "A server forgets its leader when its election timer fires.", section: "dissertation, §9.6",
    ids: ["10.8.forgets-leader"], in: "electionTimeoutElapsed")
  static let abandons: Self = Self(
    "A server abandons its pre-vote if it hears from a leader or its term changes.",
    section: "dissertation, §9.6", ids: ["10.8.abandons"], in: "electionTimeoutElapsed")
  static let alreadyLeader: Self = Self(
    "Once a server is the leader, late pre-vote replies change nothing.",
    section: "dissertation, §9.6", ids: ["10.8.late-replies"], in: "electionTimeoutElapsed")
  static let onlyMembers: Self = Self(
    "Only members start elections. A server is a member until its removal is committed.",
    section: "dissertation, §9.6", ids: ["10.8.members"], in: "electionTimeoutElapsed")
  static let stepsDown: Self = Self(
    "A leader steps down when it no longer hears from a quorum.", section: "dissertation, §6.2",
    ids: ["10.8.steps-down"], in: "electionTimeoutElapsed")
  static let leadsOn: Self = Self(
    "A leader keeps leading as long as it hears from a quorum.", section: "dissertation, §6.2",
    ids: ["10.8.keeps-leading"], in: "electionTimeoutElapsed")
  static let jointCheckQuorum: Self = Self(
    "A leader steps down unless it hears from a majority of each configuration.",
    section: "dissertation, §6.2", ids: ["10.10.steps-down"], in: "electionTimeoutElapsed")
  static let jointEnds: Self = Self(
    "After the joint configuration is committed, the leader appends the new one.", section: "§6",
    ids: ["10.10.leaves-joint"], in: "leaveJointConfiguration")
  static let jointFirst: Self = Self(
    "The joint configuration commits before the new one is added.", section: "§6",
    ids: ["10.10.committed-first"], in: "leaveJointConfiguration")
  static let jointInherited: Self = Self(
    "A new leader completes a change that its predecessor started.", section: "§6",
    ids: ["10.10.another-leader"], in: "leaveJointConfiguration")
  static let jointQuorum: Self = Self(
    "During joint consensus, a quorum is a majority of each configuration.", section: "§6",
    ids: ["10.10.joint-quorum"], in: "isQuorum")
  static let jointCommit: Self = Self(
    "During joint consensus, a commit needs a majority of each configuration.", section: "§6",
    ids: ["10.10.commits"], in: "advanceCommitIndex", "isQuorum")
  static let jointElection: Self = Self(
    "A server in either configuration can be elected, with votes from both.", section: "§6",
    ids: ["10.10.elects"], in: "isQuorum")
  static let readAnswered: Self = Self(
    "A read is answered once a quorum confirms the leader.", section: "dissertation, §6.4",
    ids: ["10.11.joint-quorum"], in: "recordAck")
  static let readVoters: Self = Self(
    "Only the voters of the current configuration can confirm the leader.",
    section: "dissertation, §6.4", ids: ["10.11.voters"], in: "recordAck")
  static let formerVoters: Self = Self(
    "Removed servers don't count toward a read's quorum.", section: "dissertation, §6.4",
    ids: ["10.11.removed"], in: "recordAck")
  static let lateReply: Self = Self(
    "A reply to an old round doesn't override a newer reply.", section: "dissertation, §6.4",
    ids: ["10.11.late-reply"], in: "recordAck")
  static let jointUnderLoad: Self = Self(
    "A leader completes a joint change even while commands keep arriving.", section: "§6",
    under: [.jointConsensus], in: "leaveJointConfiguration")
  static let noEntry: Self = Self(
    "A read adds nothing to the log.", section: "dissertation, §6.4", ids: ["10.11.no-entry"],
    in: "usesReadIndex")
  static let caughtUp: Self = Self(
    "A new server that has the leader's whole log has caught up.", section: "dissertation, §4.2.1",
    in: "catchUp")
  static let keepsProgress: Self = Self(
    "Repeated calls to `catchUp` don't erase a new server's progress, however slow it is.",
    section: "dissertation, §4.2.1", in: "catchUp")
  static let applies: Self = Self(
    "Newly committed entries are applied.", section: "§5.3", under: commits.rules,
    in: "advanceCommitIndex", "applyCommitted")
  static let noActiveLeader: Self = Self(
    "A server has no active leader until it wins or hears from the leader of its term.",
    section: "dissertation, §4.2.3", under: grants.rules, in: "hasActiveLeader")
  static let repliesWithTerm: Self = Self(
    "A pre-vote reply carries the receiver's current term.", section: "dissertation, §9.6",
    in: "receive(_: PreVote)")
  static let keepsVote: Self = Self(
    "A leader keeps its term and vote when its election timer fires, even if it steps down.",
    section: "dissertation, §6.2", under: stepsDown.rules, in: "electionTimeoutElapsed")
  static let timeoutKeepsVote: Self = Self(
    "A server keeps its vote until its term changes, even if its election times out.",
    section: "§5.2", ids: ["10.8.keeps-vote"], in: "electionTimeoutElapsed")
  static let healthyChange: Self = Self(
    "A change on a healthy network doesn't cost the leader its term.", section: "§6",
    ids: ["10.10.keeps-leading"], in: "electionTimeoutElapsed", "append")
  static let timerRuns: Self = Self(
    "Whatever a server decides at an election timeout, its timer must fire again.",
    section: "dissertation, §6.2 and §9.6", ids: ["10.8.timer-running"],
    in: "electionTimeoutElapsed")
  static let jointMember: Self = Self(
    "During joint consensus, a server in either configuration can campaign.", section: "§6",
    under: jointElection.rules, in: "canCampaign")
  static let jointPreVote: Self = Self(
    "During joint consensus, a pre-vote goes to both configurations and needs a majority of each.",
    section: "§6", under: jointElection.rules, in: "requestPreVotes", "isQuorum")
  static let jointKeepsOld: Self = Self(
    "At a joint entry, `configuration(at:)` still returns the old servers.", section: "§6",
    under: jointQuorum.rules, in: "configuration")
  static let jointSnapshot: Self = Self(
    "A server takes no snapshot while its last applied configuration is joint.", section: "§6",
    under: jointQuorum.rules, in: "takeSnapshot")
  static let follower: Self = Self(
    "A follower stores and commits what its leader sends.", section: "§5.3", in: "appendEntries")

  static let withRuleIDs: [Self] = [
    .timeoutKeepsVote,
    .initialConfiguration, .latest, .ownIndex, .overwritten, .compacted, .installed, .majority,
    .strangers,
    .votes, .commits, .removedLeader, .ownDisk, .ownTerm, .single, .tooMany, .emptyChange,
    .oneByOne, .refused, .ownEntryFirst, .waits, .member, .notMember, .leaving, .handsOver,
    .readOnly, .grants, .logBehind, .staleTerm, .anybody, .loyal, .undisturbed, .question,
    .preVoteQuorum, .promptly, .preVoteList, .fromScratch, .higherTerm, .stands, .standsAgain,
    .stays, .forgets, .abandons, .alreadyLeader, .onlyMembers, .stepsDown, .leadsOn,
    .jointCheckQuorum, .jointEnds, .jointFirst, .jointInherited, .jointQuorum, .jointCommit,
    .jointElection, .readAnswered, .readVoters, .formerVoters, .lateReply, .jointUnderLoad,
    .noEntry, .timerRuns,
  ]
}
