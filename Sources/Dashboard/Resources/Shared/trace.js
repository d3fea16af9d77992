// Parses a trace into a form that's easy to draw, and describes its events.

const MILLISECOND = 1e6;
const isFailure = (event) => ["broken", "misuse", "failed"].includes(event.kind);

// Builds an arrow for each message and a state history for each server in one pass over the events.
function readTrace(text) {
  const [header, ...events] = JSON.parse("[" + text.trim().split("\n").join(",") + "]");
  const servers = Array.from({ length: header.servers }, (_, offset) => ({
    number: offset + 1,
    states: [{ index: -1, time: 0, term: 0, role: "down", log: emptyLog() }],
  }));
  const messages = new Map();
  const arrows = [];
  events.forEach((event, index) => {
    trackServer(servers[event.server - 1], event, index);
    trackMessage(messages, arrows, event, index);
  });
  const firstViolation = events.findIndex(({ kind }) => kind === "broken" || kind === "misuse");
  const end = events.length ? events[events.length - 1].time : 0;
  for (const message of messages.values()) {
    if (!message.endCount) arrows.push({ message, start: message.time, end, outcome: "in flight" });
  }
  arrows.sort((a, b) => a.start - b.start);
  const failureIndex = events.findIndex((event) => event.kind === "failed");
  return {
    header, events, servers, messages, arrows, end, failureIndex,
    // Chapter 3 has no logs, so its pages hide all log details.
    hasLogs: events.some((event) => event.log && event.log.appended.length > 0),
    hasSnapshots: events.some((event) => event.after && event.after.baseIndex),
    violationIndex: firstViolation < 0 ? failureIndex : firstViolation,
    longestFlight: arrows.reduce((max, arrow) => Math.max(max, arrow.end - arrow.start), 0),
  };
}

function trackServer(server, event, index) {
  if (!server) return;
  const state = { ...server.states[server.states.length - 1], index, time: event.time };
  const after = event.after;
  if (event.kind === "crashed") state.role = "down";
  else if (event.kind === "paused") state.paused = true;
  else if (event.kind === "resumed") state.paused = false;
  else if (event.kind === "applied") state.read = event.index;
  else if (event.kind === "saved") {
    // A disk is shown only for servers that manage their own files.
    if (!event.log) return;
    const diskLog = state.disk ? state.disk.log : emptyLog();
    state.disk = { term: after.term, votedFor: after.votedFor, log: applyLogChange(diskLog, event.log, after.baseIndex) };
    return server.states.push(state);
  } else if (!after && !event.log) return;
  if (event.kind === "started") Object.assign(state, { paused: false, read: 0, log: emptyLog() });
  if (after) {
    const { term, role, votedFor, commitIndex: commit, lastApplied: applied } = after;
    Object.assign(state, { term, role, votedFor, commit, applied });
  }
  const reported = after || event.before;
  if (reported) state.log = applyLogChange(state.log, event.log, reported.baseIndex);
  server.states.push(state);
}

const emptyLog = () => ({ entries: [], count: 0, base: 0 });

// Returns `log` with `change` applied. Two logs share an array if one is a prefix of the other.
// The entry with index 1 is at offset 0. The array may have holes, both for compacted entries (up
// to `base`) and for entries that are missing because only the end of the trace was kept.
function applyLogChange(log, change, base = 0) {
  if (!change && base === log.base) return log;
  const { kept, appended } = change || { kept: Math.max(log.count, base), appended: [] };
  const entries = kept === log.entries.length ? log.entries : log.entries.slice(0, kept);
  entries.length = kept;
  for (const entry of appended) entries.push(entry);
  return { entries, count: kept + appended.length, base };
}

function trackMessage(messages, arrows, event, index) {
  if (event.kind === "sent") {
    const request = messages.get(event.answers);
    const isHeartbeat = event.message.kind === "AppendEntries" && !event.message.count;
    messages.set(event.number, {
      number: event.number, from: event.server, to: event.peer, time: event.time, index, endCount: 0,
      body: event.message, answers: event.answers,
      kind: isHeartbeat || (request && request.kind === "heartbeat") ? "heartbeat" : event.message.kind,
    });
  } else if (event.kind === "delivered" || event.kind === "lost") {
    const message = messages.get(event.number);
    if (!message) return;
    message.endCount += 1;
    arrows.push({
      message, start: message.time, end: event.time, index,
      outcome: event.kind === "lost" ? event.word : "arrives", isLost: event.kind === "lost",
    });
  }
}

// Describes what a server would lose in a power failure right now, or returns "" if it has no disk.
function describeUnsynced({ disk, term, votedFor, log }) {
  if (!disk) return "";
  const parts = [];
  if (disk.term !== term) parts.push("term " + term);
  if (votedFor && (disk.term !== term || disk.votedFor !== votedFor)) parts.push("its vote for S" + votedFor);
  const saved = Math.max(durableCount(disk, log), log.base);
  if (disk.log.count < log.base) parts.push("the snapshot through index " + log.base);
  if (saved < log.count) parts.push((saved + 1 === log.count ? "entry " : "entries ") + formatRange(saved, log.count));
  return parts.join(", ");
}

// Returns how many of the log's entries are durable.
function durableCount(disk, log) {
  const base = Math.max(disk.log.base, log.base);
  let count = Math.min(disk.log.count, log.count);
  const isSame = (offset) => disk.log.entries[offset]?.term === log.entries[offset]?.term;
  while (count > base && !isSame(count - 1)) count -= 1;
  return count;
}

// Returns the index of the last item of a sorted list that satisfies `isBefore`, or -1.
function findLastIndex(list, isBefore) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(list[middle])) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

const stateAt = (server, index) =>
  server.states[Math.max(0, findLastIndex(server.states, (state) => state.index <= index))];

// MARK: Descriptions

const formatSeconds = (time) => (time / 1e9).toFixed(3) + " s";
const describeVote = ({ votedFor }) => (votedFor ? `votedFor S${votedFor}` : "no vote");

const LOSS_REASONS = {
  dropped: "the network dropped it", cut: "the network is partitioned", down: "the receiver is down",
  unawaited: "the sender stopped waiting for it", misaddressed: "it isn't addressed to a peer",
};

// Lists a message's fields, for message types that have no description of their own.
const describeFields = (body) => Object.entries(body).filter(([name]) => name !== "kind")
  .map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(", ");

function describeMessage(body) {
  const term = "term " + body.term;
  switch (body.kind) {
    case "RequestVote":
      return `RequestVote(${term}, candidate S${body.candidateID}, lastLogIndex ${body.lastLogIndex}, lastLogTerm ${body.lastLogTerm})`;
    case "RequestVote.Reply": return `vote ${body.voteGranted ? "granted" : "denied"} (${term})`;
    case "PreVote.Reply": return `pre-vote ${body.voteGranted ? "granted" : "denied"} (${term})`;
    case "AppendEntries": {
      const entries = body.count ? `${body.count} ${body.count === 1 ? "entry" : "entries"}` : "heartbeat";
      return `AppendEntries(${term}, leader S${body.leaderID}, prevLogIndex ${body.prevLogIndex}, prevLogTerm ${body.prevLogTerm}, ${entries}, leaderCommit ${body.leaderCommit})`;
    }
    case "AppendEntries.Reply":
      return `${body.success ? "success" : "rejected"} (${term}${body.conflict ? ", conflict at index " + body.conflict.firstIndex : ""})`;
    case "InstallSnapshot":
      return `InstallSnapshot(${term}, leader S${body.leaderID}, lastIncludedIndex ${body.snapshot.lastIncludedIndex}, lastIncludedTerm ${body.snapshot.lastIncludedTerm})`;
    default: return `${body.kind}(${describeFields(body)})`;
  }
}

// Formats the indexes in (previous, last], such as "4" or "4–6".
const formatRange = (previous, last) => (previous + 1 === last ? `${last}` : `${previous + 1}–${last}`);

// Returns a label that's short enough to fit next to an arrow.
function messageLabel({ body }) {
  switch (body.kind) {
    case "RequestVote": return "RequestVote " + body.term;
    case "RequestVote.Reply": return (body.voteGranted ? "vote " : "denied ") + body.term;
    case "AppendEntries":
      return body.count ? "Append " + formatRange(body.prevLogIndex, body.prevLogIndex + body.count) : "♥ " + body.term;
    case "AppendEntries.Reply": return (body.success ? "ok " : "rejected ") + body.term;
    case "InstallSnapshot": return "snapshot through " + body.snapshot.lastIncludedIndex;
    case "InstallSnapshot.Reply": return "snapshot reply " + body.term;
    default: return `${body.kind} ${body.term}`;
  }
}

function messageTooltip(arrow) {
  const { message } = arrow;
  const lines = [
    `${message.number}: S${message.from} → S${message.to}, ${describeMessage(message.body)}`,
    `sent at ${formatSeconds(message.time)}; ${arrow.isLost ? "lost" : arrow.outcome} at ${formatSeconds(arrow.end)}`
      + (arrow.isLost && LOSS_REASONS[arrow.outcome] ? ` because ${LOSS_REASONS[arrow.outcome]}` : ""),
  ];
  if (message.answers !== undefined) lines.push(`reply to message ${message.answers}`);
  (message.body.entries || []).forEach((entry, offset) => {
    lines.push(`  ${message.body.prevLogIndex + 1 + offset}: term ${entry.term}, ${entry.command}`);
  });
  const rest = (message.body.count || 0) - (message.body.entries || []).length;
  if (rest > 0) lines.push(`  and ${rest} more`);
  return lines.join("\n");
}

// These functions return the last index of an event's snapshot, or 0 if it has no snapshot. In
// order, they cover any snapshot, a snapshot from the leader, and a snapshot that the server took.
// When a check calls a handler directly, the event records only the handler's name.
const newSnapshot = ({ before = {}, after = {} }) =>
  ((after.baseIndex || 0) > (before.baseIndex || 0) ? after.baseIndex : 0);
const installedSnapshot = (event) =>
  event.installed || (event.word === "InstallSnapshot" ? newSnapshot(event) : 0);
const takenSnapshot = (event) =>
  (event.before && newSnapshot(event) > installedSnapshot(event) ? newSnapshot(event) : 0);

function describeChange(event) {
  const { before, after = before, log } = event;
  if (!before) return "";
  const parts = [];
  if (after.term !== before.term) parts.push(`term ${before.term} → ${after.term}`);
  if (after.role !== before.role) parts.push(`${before.role} → ${after.role}`);
  if (after.votedFor !== before.votedFor) parts.push(describeVote(after));
  if (log && log.kept < before.lastIndex) parts.push("truncates " + formatRange(log.kept, before.lastIndex));
  const installed = installedSnapshot(event);
  if (installed) parts.push("installs the leader's snapshot through index " + installed);
  if (log?.appended.length) parts.push("appends " + formatRange(log.kept, log.kept + log.appended.length));
  if (after.commitIndex > before.commitIndex) parts.push(`commitIndex ${before.commitIndex} → ${after.commitIndex}`);
  if (after.lastApplied > before.lastApplied) parts.push(`lastApplied → ${after.lastApplied}`);
  const taken = takenSnapshot(event);
  if (taken) parts.push(`takes a snapshot through index ${taken}`);
  return parts.join(", ");
}

function describeEvent(trace, event) {
  const name = "S" + event.server;
  const message = trace.messages.get(event.number);
  const description = message ? describeMessage(message.body) : "a message";
  const snapshot = event.after && event.after.baseIndex ? `a snapshot through index ${event.after.baseIndex} and ` : "";
  switch (event.kind) {
    case "started":
      return `${name} starts in term ${event.after.term}, with ${snapshot}a log through index ${event.after.lastIndex}`;
    case "crashed": return name + " crashes";
    case "paused": return name + " is paused";
    case "resumed": return name + " resumes";
    case "cut": return `The link from ${name} to S${event.peer} goes down`;
    case "healed": return "The network heals";
    case "sent": return `${name} sends ${describeMessage(event.message)} to S${event.peer}`;
    case "delivered": return `${name} receives ${description} from S${event.peer}`;
    case "duplicated": return `The network duplicates ${description} from S${event.peer} to ${name}`;
    case "lost":
      return `${description} from S${event.peer} to ${name} is lost: ${LOSS_REASONS[event.word] || event.word}`;
    case "unreachable": return `${name} times out waiting for S${event.peer}'s reply`;
    case "timerSet": return `${name} sets its ${event.timer} timer to fire at ${formatSeconds(event.due)}`;
    case "timerStopped": return `${name} stops its ${event.timer} timer`;
    case "timerFired": return `${name} triggers its ${event.timer} timer early`;
    case "timerElapsed": return `${name}'s ${event.timer} timer fires`;
    case "called": {
      const reply = event.message ? ` → ${describeMessage(event.message)}` : "";
      const change = describeChange(event);
      const call = event.word === "propose" ? `propose(${event.command})` : event.word;
      return `${name}: ${call}${reply}${change ? "; " + change : ""}`;
    }
    case "changed":
      return `${name}: ${describeChange(event) || "updates what it knows about its peers"}`;
    case "saved":
      return `${name} persists term ${event.after.term}, ${describeVote(event.after)}, ${snapshot}its log through index ${event.after.lastIndex}`;
    case "submitted": return `A client submits “${event.command}” to ${name}`;
    case "applied": return `${name} applies entry ${event.index}: “${event.command}”`;
    case "consumerBlocked": return `The consumer of ${name}'s commits stops reading`;
    case "consumerUnblocked": return `The consumer of ${name}'s commits resumes reading`;
    case "broken": case "failed": return `${event.sentence} (${event.word})`;
    default: return event.sentence || `${name}: ${event.kind}`;
  }
}
