// Reduces a run to its moves: the events that are worth a stop on the guided tour.
//
// A move has a `kind`, its first `event`, the `servers` that make it, the `messages` to draw, and
// the `index` of its last event. Moves only report what was recorded, so they work for buggy code.

const isQuorum = (run, count) => count * 2 > run.servers.length;
const stateOf = (run, number, index) => stateAt(run.servers[number - 1], index);
const neverArrives = (message) => message.endCount > 0 && !message.isDelivered;
const isServerResponse = (event) => ["applied", "rejected", "unknown"].includes(event.outcome);
const entryKey = (entry, logIndex) => `${logIndex} ${entry?.term}`;

// Returns the moves in order. The last one is the first failure, if there is one.
function findMoves(run) {
  const { events } = run;
  const end = run.violationIndex < 0 ? events.length : run.violationIndex;
  let start = 0;
  while (start + 1 < end && !events[start + 1].time && /^(started|timerSet|saved)$/.test(events[start + 1].kind)) start += 1;
  const past = { entries: new Map(), acks: new Map(), confirmed: new Set(), reported: new Set(), requests: new Map() };
  const moves = [makeMove(run, start, { kind: "start", servers: [] })];
  for (let index = 0; index < end; index += 1) {
    remember(run, index, past);
    if (index <= start || extendMove(run, moves.at(-1), index)) continue;
    const details = classifyEvent(run, index, past);
    if (details) addMove(run, moves, makeMove(run, index, details));
  }
  moves.push(end < events.length ? makeMove(run, end, { kind: "failure" })
    : makeMove(run, end - 1, { kind: "end", servers: [] }));
  const kinds = new Set();
  for (const move of moves) {
    move.isFirst = !kinds.has(move.kind);
    kinds.add(move.kind);
  }
  return moves;
}

// The kinds of move that a reply can cause.
const REPLY_KINDS = ["victory", "commit", "withheldCommit", "newRole"];

// Returns the reply that a server received just before an event, if there is one.
function replyBehind(run, index) {
  const { server, time } = run.events[index];
  for (let offset = index; run.events[offset]?.time === time; offset -= 1) {
    const event = run.events[offset];
    const message = event.kind === "delivered" && event.server === server && run.messages.get(event.number);
    if (message) return message.answers === undefined ? null : message;
  }
  return null;
}

function makeMove(run, index, details) {
  const event = run.events[index];
  const cause = details.request ?? (REPLY_KINDS.includes(details.kind) && replyBehind(run, index));
  return {
    event, index, before: event.before, after: event.after ?? event.before, responses: [],
    servers: event.server ? [event.server] : [], messages: cause ? [cause] : [], ...details,
  };
}

// Adds a move, or merges it with the previous one if another server has just done the same thing.
function addMove(run, moves, move) {
  const last = moves.at(-1);
  const signature = (each) => JSON.stringify(writeCaption(run, { ...each, servers: move.servers }));
  const isTogether = move.kind === "candidacy" ? move.event.time === last.event.time && move.after.term === last.after?.term
    : move.request && last.request && move.kind === last.kind && signature(move) === signature(last);
  if (isSplitVote(run, last, move)) last.kind = "splitVote";
  else if (move.kind !== last.kind || !isTogether || last.servers.includes(move.event.server)) return moves.push(move);
  last.servers = [...last.servers, ...move.servers].sort();
  last.messages.push(...move.messages);
  last.index = move.index;
}

// Returns whether two candidates deny each other their votes, in a term that nobody wins.
function isSplitVote(run, one, other) {
  const denies = (move, rival) => move.kind === "denial" && move.before.role === "candidate"
    && move.before.term === move.request.body.term && move.request.from === rival.event.server;
  return denies(one, other) && denies(other, one)
    && !run.events.some(({ after }) => after?.role === "leader" && after.term === one.before.term);
}

// Adds an event to the move that caused it. Returns false if the event isn't part of that move.
function extendMove(run, move, index) {
  const event = run.events[index];
  if (!move.servers.includes(event.server) || event.time !== run.events[move.index].time) return false;
  if (event.kind === "role") move.votes = event.votes;
  else if (event.kind === "timerSet" && move.kind === "restart") move.index = index;
  else if (isServerResponse(event)) move.responses.push(event);
  else if (event.kind === "sent" && isSentBy(move, event)) move.messages.push(run.messages.get(event.number));
  else return false;
  return true;
}

function isSentBy(move, { message, answers, server, peer }) {
  if (answers !== undefined) return move.messages.some(({ number }) => number === answers);
  if (move.messages.some(({ from, to }) => from === server && to === peer)) return false;
  if (move.kind === "candidacy") return message.kind === "RequestVote";
  return move.kind === "append" && message.count > 0 && message.prevLogIndex + message.count >= move.after.lastIndex;
}

// Records which servers have ever stored each entry, and what has been committed and confirmed.
function remember(run, index, past) {
  const event = run.events[index];
  if (event.kind === "submitted") past.requests.set(event.server, event.command);
  if (event.outcome === "applied") past.confirmed.add(event.command);
  if (event.kind === "saved" || !(event.after || event.log)) return;
  event.log?.appended.forEach((entry, offset) => {
    const key = entryKey(entry, event.log.kept + offset + 1);
    if (!past.entries.has(key)) {
      const isolatedLeader = event.before && isInMinority(run, event.server, index) ? event.server : null;
      past.entries.set(key, { holders: new Set(), isolatedLeader, isInitial: !event.before });
    }
    past.entries.get(key).holders.add(event.server);
  });
  const { log, commit } = stateOf(run, event.server, index);
  for (let offset = event.before?.commitIndex ?? 0; offset < Math.min(commit, log.count); offset += 1) {
    const history = past.entries.get(entryKey(log.entries[offset], offset + 1));
    if (history) history.isCommitted = true;
  }
}

// Returns whether a partition keeps a server's messages from reaching a quorum.
const isInMinority = (run, number, index) =>
  !isQuorum(run, run.servers.length - latest(run.servers[number - 1].cuts, index).peers.length);

// Returns true only once for each key, so that retries don't become stops.
const isNews = (past, key) => !past.reported.has(key) && !!past.reported.add(key);

// Returns the details of the move that an event makes, or nothing if the event is routine.
function classifyEvent(run, index, past) {
  const event = run.events[index];
  switch (event.kind) {
    case "called": case "changed": return classifyChange(run, index, past);
    case "delivered": return findWithheldCommit(run, index, past);
    case "crashed": return { kind: "crash", wasLeader: stateOf(run, event.server, index - 1).role === "leader" };
    case "started": return { kind: isRestart(event, index, run) ? "restart" : "other" };
    case "cut": return isPartition(event, index, run) && { kind: "partition", servers: [] };
    case "healed": return isHealing(event, index, run) && { kind: "healing" };
    case "answered": return event.sentence && { kind: "other" };
    case "paused": case "resumed": case "conditions": case "consumerBlocked": case "consumerUnblocked":
      return { kind: "other" };
    default: return null;
  }
}

function classifyChange(run, index, past) {
  const event = run.events[index];
  const { before, after = before, log, message: reply } = event;
  const request = reply && run.messages.get(event.number);
  const isNewRole = after.role !== before.role || after.term !== before.term;
  if (isNewRole && after.role !== "follower" && !request) return { kind: after.role === "leader" ? "victory" : "candidacy" };
  if (request?.body.kind === "RequestVote") return { kind: reply.voteGranted ? "vote" : "denial", request };
  if (log?.kept < before.lastIndex) return { kind: "truncation", request, lost: firstLostEntry(run, index, past) };
  if (log?.appended.length && request) return { kind: "replication", request };
  if (log?.appended.length) {
    return { kind: "append", isRequested: (event.command ?? past.requests.get(event.server)) === log.appended.at(-1).command };
  }
  if (after.commitIndex > before.commitIndex) return { kind: request ? "notification" : "commit", request };
  if (request && !reply.success) {
    const key = `rejection ${event.server} ${request.body.term} ${request.body.prevLogIndex}`;
    if (isNews(past, key)) return { kind: "rejection", request };
  }
  if (isNewRole) return { kind: "newRole", request };
  if (event.after || event.sentence) return { kind: "other" };
  // The first leader's heartbeats stand for all the others.
  if (request?.kind !== "heartbeat" || !reply.success) return null;
  past.firstTerm ??= after.term;
  return after.term === past.firstTerm && isNews(past, `heartbeat ${event.server}`) && { kind: "heartbeat", request };
}

// Returns the first entry that a truncation removes, and what had happened to it by then.
function firstLostEntry(run, index, past) {
  const { server, log } = run.events[index];
  const entry = stateOf(run, server, index - 1).log.entries[log.kept];
  const { holders, ...history } = past.entries.get(entryKey(entry, log.kept + 1));
  return { ...entry, ...history, reachedQuorum: isQuorum(run, holders.size), isConfirmed: past.confirmed.has(entry.command) };
}

// Finds the moment in Figure 8: a quorum has acknowledged an entry from an earlier term, and the
// leader leaves it uncommitted.
function findWithheldCommit(run, index, past) {
  const { server, peer, number, time } = run.events[index];
  const reply = run.messages.get(number);
  const request = reply?.body.success && run.messages.get(reply.answers)?.body;
  if (!request) return null;
  const logIndex = request.prevLogIndex + request.count;
  const { role, term, commit, log, paused } = stateOf(run, server, findLastIndex(run.events, (event) => event.time <= time));
  const entry = log.entries[logIndex - 1];
  if (role !== "leader" || paused || term !== request.term || commit >= logIndex || !(entry?.term < term)) return null;
  const key = `acks ${term} ${logIndex}`;
  past.acks.set(key, (past.acks.get(key) ?? new Set([server])).add(peer));
  return isQuorum(run, past.acks.get(key).size) && !past.entries.get(entryKey(entry, logIndex))?.isCommitted
    && isNews(past, key) && { kind: "withheldCommit", logIndex, entry, term };
}

// Returns the entry at an index of the moving server's log, and the servers that also store it.
function findCopies(run, move, logIndex) {
  const entryOn = (number) => {
    const { entries, count } = stateOf(run, number, move.index).log;
    return logIndex <= count ? entries[logIndex - 1] : undefined;
  };
  const entry = entryOn(move.event.server);
  const holders = run.servers.map(({ number }) => number).filter((number) => entry && entryOn(number)?.term === entry.term);
  return { entry, holders };
}

const serversWithRole = (run, index, role) =>
  run.servers.filter((server) => stateAt(server, index).role === role).map(({ number }) => number);
