// Writes a move's caption: what happened, and why it matters.
//
// The code that ran may be wrong, so a caption gives a reason only if the trace bears it out.

const listFormat = new Intl.ListFormat("en-US");
const nameServers = (numbers) => listFormat.format(numbers.map((number) => "S" + number));
const quote = ({ command }) => `“${command}”`;
const asSentence = (text) => text[0].toUpperCase() + text.slice(1) + (text.endsWith(".") ? "" : ".");

// Returns a move's servers followed by a regular verb, such as "S1 votes" or "S1 and S2 vote".
const subject = ({ servers }, verb) => `${nameServers(servers)} ${verb}${servers.length === 1 ? "s" : ""}`;

// Raft's rules, as the captions state them. A prediction waits until its rule has been stated.
const RULES = {
  oneVote: "A server votes at most once per term.",
  upToDate: "A server votes only for a candidate whose log is at least as up to date as its own.",
  lastTerm: "Of two logs, the more up to date is the one whose last entry has the higher term, or else the longer one.",
  commit: "A leader commits its new entry once a quorum stores it.",
  ownTerm: "A leader may count copies only for entries from its own term.",
  durable: "A committed entry must never be lost or replaced.",
  higherTerm: "A server that hears of a higher term moves to that term as a follower.",
  conflict: "When logs conflict, the current leader's log wins.",
};

// Returns a move's `headline`, and an `explanation` that may be empty.
function writeCaption(run, move) {
  const [headline, ...reasons] = move.caption ?? CAPTIONS[move.kind](move, run);
  const sentences = [...reasons, move.note, ...describeSideEffects(move), ...describeResponses(move.responses)];
  return { headline, explanation: sentences.filter(Boolean).join(" ") };
}

// Each function returns the headline, followed by more sentences. Falsy ones are left out.
const CAPTIONS = {
  start: captionStart,
  candidacy: (move) => [
    `${subject(move, "time")} out and ${move.servers.length === 1 ? "starts an election" : "start elections at once"} for term ${move.after.term}.`,
    move.isFirst && "A term is a numbered period with at most one leader.",
    move.isFirst && move.after.votedFor === move.event.server && move.messages.length
      && "A candidate votes for itself, and asks the others for their votes.",
  ],
  splitVote: ({ servers, before }) => [
    `The vote is split, and nobody wins term ${before.term}.`,
    `${nameServers(servers)} have each voted for themselves, so they deny each other.`,
    "Their timers are set at random again, which makes another tie unlikely.",
  ],
  vote: captionVote,
  denial: captionDenial,
  victory: ({ event, after, votes = [], isFirst, index }, run) => [
    `S${event.server} becomes the leader of term ${after.term}.`,
    votes.length && `It has counted ${votes.length === 1 ? "a vote" : "votes"} from ${nameServers(votes)}. That's ${isQuorum(run, votes.length) ? "" : "not "}a quorum`
      + (isFirst ? ": more than half of all the servers. It doesn't wait for more votes." : "."),
    ...serversWithRole(run, index, "leader").filter((number) => stateOf(run, number, index).term < after.term)
      .map((number) => `S${number} is still in term ${stateOf(run, number, index).term}, and thinks that it's the leader.`),
  ],
  heartbeat: (move) => [
    `${subject(move, "get")} a heartbeat from S${move.request.from}.`,
    "Each heartbeat restarts a follower's timer, so nobody starts another election. The tour skips routine messages from now on.",
  ],
  append: captionAppend,
  replication: (move) => [
    `${subject(move, "store")} ${nameEntries(move.event.log.kept, move.after.lastIndex)} from S${move.request.from}.`,
    move.isFirst && move.event.message.success && "Its acknowledgment tells the leader that there's one more copy.",
  ],
  commit: captionCommit,
  withheldCommit: ({ event, entry, term }) => [
    `A quorum stores ${quote(entry)}, but S${event.server} doesn't commit it.`,
    `It's from term ${entry.term}, and this is term ${term}.`,
    RULES.ownTerm, "For all it knows, another server has a newer entry, and could win an election and replace this one.",
  ],
  notification: (move) => [
    `${subject(move, "mark")} ${nameEntries(move.before.commitIndex, move.after.commitIndex)} as committed${describeApplying(move)}.`,
    `The latest message from S${move.request.from} says that it has committed up to entry ${move.request.body.leaderCommit}.`,
    move.after.lastTerm < move.after.term && move.after.lastIndex > move.request.body.prevLogIndex + move.request.body.count
      && "Later entries can stay until the leader sends one that conflicts with them.",
  ],
  rejection: captionRejection,
  truncation: captionTruncation,
  newRole: (move) => [
    describeNewRole(move),
    move.before.role === "leader" && move.after.term > move.before.term && `It has heard of a higher term${move.messages.length ? ` from S${move.messages[0].from}` : ""}, so it knows that it's out of date.`,
  ],
  crash: ({ event, wasLeader, isFirst }) => [
    `S${event.server}${wasLeader ? ", the leader," : ""} crashes.`,
    isFirst && wasLeader && "The others notice only that the heartbeats have stopped.",
  ],
  restart: ({ event, after, isFirst, isTermRuleKnown }, run) => [
    `S${event.server} restarts as a ${after.role} in term ${after.term}.`,
    isFirst && after.lastIndex > 0 && !after.commitIndex && "Its log was on disk, but it has to find out again which entries are committed.",
    isFirst && !run.hasLogs && "A server has to remember its term and its vote across a crash.",
    isFirst && !isTermRuleKnown && RULES.higherTerm,
  ],
  partition: captionPartition,
  healing: () => ["The network heals.", "Every message can get through again."],
  other: ({ event }, run) => [asSentence(event.sentence ?? describeEvent(run, event))],
  failure: captionFailure,
  end: captionEnd,
};

function captionStart({ index }, run) {
  const count = run.servers.length;
  return [
    count === 1 ? "This cluster has a single server." : `These ${count} servers have to agree on ${run.hasLogs ? "one list of commands, the log" : "a leader"}.`,
    run.hasLogs && count > 1 && "They do that by electing a leader and copying its log.",
    "The arc around a server shows the time left on its election timer, which is set at random.",
    run.servers.some((server) => stateAt(server, index).log.count) && "In this run, the logs start with entries from earlier terms.",
  ];
}

// Returns a positive number if a candidate's log is ahead of the voter's, and 0 if they're level.
const candidateLead = ({ request: { body }, before }) => body.lastLogTerm - before.lastTerm || body.lastLogIndex - before.lastIndex;

// Returns whether two logs end in different terms, which makes their lengths irrelevant.
const differInLastTerm = ({ request: { body }, before }) => body.lastLogTerm && before.lastTerm && body.lastLogTerm !== before.lastTerm;

function compareLogs(move) {
  const { request: { body, from }, before, servers } = move;
  const describe = (term, index) => (differInLastTerm(move) ? `ends with an entry from term ${term}` : index ? `ends with entry ${index}` : "is empty");
  return `S${from}'s log ${describe(body.lastLogTerm, body.lastLogIndex)}, and ${servers.length === 1 ? `S${servers[0]}'s` : "each voter's"} `
    + `${describe(before.lastTerm, before.lastIndex)}.`;
}

const earlierVote = ({ before, request }) =>
  (before.term === request.body.term && before.votedFor !== request.from ? before.votedFor : undefined);

function captionVote(move) {
  const rival = earlierVote(move), lead = candidateLead(move);
  return [
    `${subject(move, "vote")} for S${move.request.from} in term ${move.request.body.term}.`,
    rival && `That term's vote had already gone to S${rival}.`,
    (move.isFirst || rival) && RULES.oneVote,
    lead && compareLogs(move), lead < 0 && RULES.upToDate, differInLastTerm(move) && RULES.lastTerm,
  ];
}

function captionDenial(move) {
  const { before, request } = move;
  const headline = `${nameServers(move.servers)} won't vote for S${request.from}.`;
  if (request.body.term < before.term) return [headline, describeStaleTerm(move)];
  if (earlierVote(move)) return [headline, RULES.oneVote, `The vote for term ${before.term} has already gone to S${earlierVote(move)}.`];
  return candidateLead(move) < 0 ? [headline, compareLogs(move), RULES.upToDate, differInLastTerm(move) && RULES.lastTerm] : [headline];
}

const describeStaleTerm = ({ request, before }) => `The request is from term ${request.body.term}, but term ${before.term} has begun.`;

const nameRecipients = (messages) => nameServers(messages.map(({ to }) => to).sort());

function describeLosses(messages) {
  const lost = messages.filter(neverArrives);
  if (!lost.length) return "";
  return lost.length === messages.length ? ", but every message is lost on the way" : `, but the message to ${nameRecipients(lost)} is lost`;
}

function captionAppend(move, run) {
  const { server, log } = move.event;
  const entries = nameEntries(log.kept, move.after.lastIndex);
  return [
    move.isRequested && log.appended.length === 1 ? `${move.client ?? "A client"} sends ${quote(log.appended[0])} to S${server}, which appends it as ${entries}.`
      : `S${server} appends ${entries} to its log.`,
    move.messages.length && `S${server} sends it to ${nameRecipients(move.messages)}${describeLosses(move.messages)}.`,
    move.isFirst && move.after.commitIndex < move.after.lastIndex && `The entry isn't committed, or final, yet. ${RULES.commit}`,
    isInMinority(run, server, move.index) && `A leader that can't reach a quorum must not commit the entry${move.isRequested && !move.responses.length ? `, so ${move.client ?? "the client"} waits` : ""}.`,
  ];
}

const describeApplying = ({ before, after, servers }) => (after.lastApplied <= before.lastApplied ? ""
  : `, and ${servers.length === 1 ? "applies" : "apply"} ${after.lastApplied === before.lastApplied + 1 ? "it" : "them"}`);

function captionCommit(move, run) {
  const { before, after } = move;
  const { entry, holders } = findCopies(run, move, after.commitIndex);
  const isSafe = entry?.term === after.term && isQuorum(run, holders.length);
  return [
    `${subject(move, "commit")} ${nameEntries(before.commitIndex, after.commitIndex)}${describeApplying(move)}.`,
    entry && `${quote(entry)} is stored on ${holders.length} of ${run.servers.length} servers, which ${isQuorum(run, holders.length) ? "is" : "isn't"} a quorum.`,
    entry?.term < after.term && `But it's from term ${entry.term}, and this is term ${after.term}.`,
    isSafe && stateOf(run, move.event.server, move.index).log.entries[before.commitIndex].term < after.term
      && "It's also from the leader's own term, so no server without it can win a later election. That makes every entry before it safe too.",
    isSafe && move.isFirst && RULES.durable,
  ];
}

function captionRejection(move, run) {
  const { from, body } = move.request;
  const contents = body.count ? nameEntries(body.prevLogIndex, body.prevLogIndex + body.count) : "a heartbeat";
  const headline = `${subject(move, "reject")} ${contents} from S${from}.`;
  if (body.term < move.before.term) return [headline, describeStaleTerm(move)];
  const isMissing = body.prevLogIndex > 0 && findCopies(run, move, body.prevLogIndex).entry?.term !== body.prevLogTerm;
  return [headline, isMissing && "Every request from a leader, even a heartbeat, checks that the logs match. "
    + `S${from} expected an entry from term ${body.prevLogTerm} at index ${body.prevLogIndex}, so it has to back up and send that entry.`];
}

function captionTruncation(move) {
  const { lost, before, request, event: { log } } = move;
  const [replacement] = log.appended;
  const others = before.lastIndex - log.kept - 1;
  const removed = quote(lost) + (others ? ` and the ${others === 1 ? "entry" : `${others} entries`} after it` : "");
  const headline = replacement && request
    ? `${subject(move, "replace")} ${removed} with S${request.from}'s ${log.appended.length === 1 ? quote(replacement) : `${log.appended.length} entries`}.`
    : `${subject(move, "discard")} ${removed}.`;
  if (lost.isCommitted) return [headline, `${quote(lost)} had been committed, so it should never have been removed.`];
  if (move.isRepeat) return [headline, "The same rule applies as before."];
  const history = lost.reachedQuorum ? `${quote(lost)} had reached a quorum, but it wasn't committed. This is why counting copies isn't always enough.`
    : lost.isolatedLeader ? `S${lost.isolatedLeader} accepted ${quote(lost)} while a partition kept it from a quorum, so that write was never committed.`
      : `${quote(lost)} hadn't reached a quorum, and wasn't committed.`;
  return [
    headline, replacement && request && RULES.conflict, history,
    !lost.isConfirmed && !lost.isInitial && "No client was told that it had succeeded.",
  ];
}

function captionPartition({ event, index }, run) {
  const isBlocked = (from, to) => latest(from.cuts, index).peers.includes(to.number);
  const isolated = run.servers.filter((one) =>
    run.servers.every((other) => one === other || (isBlocked(one, other) && isBlocked(other, one))));
  const others = run.servers.filter((server) => !isolated.includes(server));
  const isSimple = others.every((one) => others.every((other) => !isBlocked(one, other)));
  const isLeader = isolated.length === 1 && stateAt(isolated[0], index).role === "leader";
  return [
    isSimple ? `A network partition isolates ${nameServers(isolated.map(({ number }) => number))}${isLeader ? ", the leader" : ""}.`
      : asSentence(describePartition(run, event)),
    "A partition doesn't stop any server, but no message can cross it.",
  ];
}

function captionFailure({ event }, run) {
  const rule = run.events[run.failureIndex]?.word;
  const headlines = { broken: `An invariant is violated: “${event.word}.”`, misuse: `S${event.server} misuses its host.` };
  return [headlines[event.kind] ?? "The run fails.", event.sentence, rule && `This breaks rule ${rule}, so the tour ends here.`, "Step back to see what led to it."];
}

function captionEnd({ index }, run) {
  const logs = run.servers.map((server) => stateAt(server, index).log).map(({ entries, count }) => JSON.stringify(entries.slice(0, count)));
  return [
    "The run is over, and no invariant was violated.",
    run.hasLogs && logs.length > 1 && new Set(logs).size === 1 && "Every server has the same log.",
    `Invariants are guarantees that must always hold. For example, a term never has two leaders${run.hasLogs ? ", and a committed entry is never lost" : ""}.`,
  ];
}

function describeNewRole(move) {
  const { before, after } = move;
  if (before.role === after.role) return `${subject(move, "move")} to term ${after.term}.`;
  if (before.role === "leader" && after.role === "follower") return `${subject(move, "step")} down in term ${after.term}.`;
  return `${subject(move, "become")} ${move.servers.length === 1 ? "a " + after.role : after.role + "s"} in term ${after.term}.`;
}

// Describes the changes that a move's headline doesn't cover.
function describeSideEffects(move) {
  const { kind, before, after, event } = move;
  if (!before || move.caption || ["other", "end"].includes(kind)) return [];
  const isNewRole = before.role !== after.role || (before.term !== after.term && kind !== "vote");
  return [
    isNewRole && !["candidacy", "victory", "newRole"].includes(kind) && describeNewRole(move),
    kind === "victory" && event.log?.appended.length && `It appends ${nameEntries(event.log.kept, after.lastIndex)}.`,
    after.commitIndex > before.commitIndex && !["commit", "notification"].includes(kind)
      && `${subject(move, "mark")} ${nameEntries(before.commitIndex, after.commitIndex)} as committed${describeApplying(move)}.`,
  ];
}

function describeResponses(responses) {
  if (responses.length > 2) return [`${responses.length} waiting clients get a response.`];
  return responses.map((event) => asSentence(event.sentence));
}
