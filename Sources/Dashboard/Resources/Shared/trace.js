// What the trace says, in the form in which it is drawn. The picture stands in picture.js.

const MILLISECOND = 1e6;

// One pass over the events: arrows for messages, and for each server how it came to be what it is.
function readTrace(text) {
  const lines = JSON.parse("[" + text.trim().split("\n").join(",") + "]");
  const header = lines[0];
  const events = lines.slice(1);
  const servers = Array.from({ length: header.servers }, (_, at) => ({
    number: at + 1,
    looks: [{ index: -1, time: 0, term: 0, role: "down", log: emptyLog() }],
  }));
  const messages = new Map();
  const arrows = [];
  let bad = -1;
  events.forEach((event, index) => {
    followServer(servers[event.server - 1], event, index);
    followMessage(messages, arrows, event, index);
    if (bad < 0 && (event.kind === "broken" || event.kind === "misuse")) bad = index;
  });
  const end = events.length ? events[events.length - 1].time : 0;
  for (const message of messages.values()) {
    if (!message.ends) arrows.push({ message, start: message.time, end, fate: "on its way" });
  }
  arrows.sort((one, other) => one.start - other.start);
  const failed = events.findIndex((event) => event.kind === "failed");
  return {
    header, events, servers, messages, arrows, end, failed,
    // Chapter 3 has none: then there is nothing to say of them.
    hasLogs: events.some((event) => event.log && event.log.appended.length > 0),
    hasSnapshots: events.some((event) => event.after && event.after.baseIndex),
    bad: bad < 0 ? failed : bad,
    longest: arrows.reduce((most, arrow) => Math.max(most, arrow.end - arrow.start), 0),
  };
}

function followServer(server, event, index) {
  if (!server) return;
  const last = server.looks[server.looks.length - 1];
  const look = Object.assign({}, last, { index, time: event.time });
  const state = event.after;
  if (event.kind === "crashed") look.role = "down";
  else if (event.kind === "paused") look.paused = true;
  else if (event.kind === "resumed") look.paused = false;
  else if (event.kind === "applied") look.read = event.index;
  else if (event.kind === "saved") {
    // Only of a server that saves by itself there is a disk to show.
    if (!event.log) return;
    const known = look.disk ? look.disk.log : emptyLog();
    look.disk = { term: state.term, votedFor: state.votedFor, log: changedLog(known, event.log, state.baseIndex) };
    return server.looks.push(look);
  }
  else if (!state && !event.log) return;
  if (event.kind === "started") Object.assign(look, { paused: false, read: 0, log: emptyLog() });
  if (state) {
    look.term = state.term;
    look.role = state.role;
    look.votedFor = state.votedFor;
    look.commit = state.commitIndex;
    look.applied = state.lastApplied;
  }
  const shown = state || event.before;
  if (shown) look.log = changedLog(look.log, event.log, shown.baseIndex);
  server.looks.push(look);
}

const emptyLog = () => ({ entries: [], count: 0, base: 0 });

// Logs share their entries as long as one is the beginning of the other. The entry of index 1 has
// the place 0, and so on. Up to `base` all are in a snapshot, and their places may be empty; so may
// those be that a trace does not tell of, since only its end was kept.
function changedLog(log, change, base = 0) {
  if (!change && base === log.base) return log;
  const { kept, appended } = change || { kept: Math.max(log.count, base), appended: [] };
  const entries = kept === log.entries.length ? log.entries : log.entries.slice(0, kept);
  entries.length = kept;
  for (const entry of appended) entries.push(entry);
  return { entries, count: kept + appended.length, base };
}

function followMessage(messages, arrows, event, index) {
  if (event.kind === "sent") {
    const request = messages.get(event.answers);
    const isBeat = event.message.kind === "AppendEntries" && !event.message.count;
    messages.set(event.number, {
      number: event.number, from: event.server, to: event.peer, time: event.time, index, ends: 0,
      body: event.message, answers: event.answers,
      kind: isBeat || (request && request.kind === "heartbeat") ? "heartbeat" : event.message.kind,
    });
  } else if (event.kind === "delivered" || event.kind === "lost") {
    const message = messages.get(event.number);
    if (!message) return;
    message.ends += 1;
    arrows.push({
      message, start: message.time, end: event.time, index,
      fate: event.kind === "lost" ? event.word : "arrives", isLost: event.kind === "lost",
    });
  }
}

// What a server would have forgotten if its power went now, in words; nothing where it has no disk.
function forgottenWords({ disk, term, votedFor, log }) {
  if (!disk) return "";
  const words = [];
  if (disk.term !== term) words.push("term " + term);
  if (votedFor && (disk.term !== term || disk.votedFor !== votedFor)) words.push("its vote for S" + votedFor);
  const saved = Math.max(savedCount(disk, log), log.base);
  if (disk.log.count < log.base) words.push("the snapshot up to " + log.base);
  if (saved < log.count) words.push((saved + 1 === log.count ? "entry " : "entries ") + range(saved, log.count));
  return words.join(", ");
}

// How many entries of its log a server's disk has.
function savedCount(disk, log) {
  const base = Math.max(disk.log.base, log.base);
  let count = Math.min(disk.log.count, log.count);
  const isSame = (place) => disk.log.entries[place]?.term === log.entries[place]?.term;
  while (count > base && !isSame(count - 1)) count -= 1;
  return count;
}

// The last of a sorted list that `isBefore` holds for; -1 where there is none.
function lastWhere(list, isBefore) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(list[middle])) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

const lookAt = (server, index) =>
  server.looks[Math.max(0, lastWhere(server.looks, (look) => look.index <= index))];

// In words.

const seconds = (time) => (time / 1e9).toFixed(3) + " s";

const REASONS = {
  dropped: "the network drops it", cut: "the way is cut", down: "its receiver is down",
  unawaited: "no conversation waits for it any more", misaddressed: "it is for no peer",
};

// The parts of a message by their names, for a type that has no words of its own.
const partWords = (body) => Object.entries(body).filter(([name]) => name !== "kind")
  .map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(", ");

function messageWords(body) {
  const term = "term " + body.term;
  switch (body.kind) {
    case "RequestVote":
      return `RequestVote(${term}, candidate S${body.candidateID}, last log ${body.lastLogIndex} of term ${body.lastLogTerm})`;
    case "RequestVote.Reply": return `vote ${body.voteGranted ? "granted" : "refused"} (${term})`;
    case "PreVote.Reply": return `${body.voteGranted ? "would" : "would not"} vote (${term})`;
    case "AppendEntries": {
      const entries = body.count
        ? `${body.count} ${body.count === 1 ? "entry" : "entries"}` : "a heartbeat";
      return `AppendEntries(${term}, leader S${body.leaderID}, after ${body.prevLogIndex} of term ${body.prevLogTerm}, ${entries}, leaderCommit ${body.leaderCommit})`;
    }
    case "AppendEntries.Reply":
      return `${body.success ? "success" : "no success"} (${term}${body.conflict ? ", conflict at " + body.conflict.firstIndex : ""})`;
    case "InstallSnapshot":
      return `InstallSnapshot(${term}, leader S${body.leaderID}, up to ${body.snapshot.lastIncludedIndex} of term ${body.snapshot.lastIncludedTerm})`;
    default: return `${body.kind}(${partWords(body)})`;
  }
}

// The indices after the first, up to the last: "4" or "4–6".
const range = (first, last) => (first + 1 === last ? `${last}` : `${first + 1}–${last}`);

// A message in so few words that they fit beside an arrow.
function messageLabel(message) {
  const body = message.body;
  switch (body.kind) {
    case "RequestVote": return "RequestVote " + body.term;
    case "RequestVote.Reply": return (body.voteGranted ? "vote " : "no vote ") + body.term;
    case "AppendEntries":
      return body.count ? "Append " + range(body.prevLogIndex, body.prevLogIndex + body.count) : "♥ " + body.term;
    case "AppendEntries.Reply": return (body.success ? "ok " : "refused ") + body.term;
    case "InstallSnapshot": return "snapshot up to " + body.snapshot.lastIncludedIndex;
    case "InstallSnapshot.Reply": return "snapshot answered " + body.term;
    default: return `${body.kind} ${body.term}`;
  }
}

function wholeMessage(arrow) {
  const { message } = arrow;
  const lines = [
    `${message.number}: S${message.from} → S${message.to}, ${messageWords(message.body)}`,
    `sent ${seconds(message.time)}, ${arrow.isLost ? REASONS[arrow.fate] || "lost" : arrow.fate} ${seconds(arrow.end)}`,
  ];
  if (message.answers !== undefined) lines.push(`answers message ${message.answers}`);
  (message.body.entries || []).forEach((entry, at) => {
    lines.push(`  ${message.body.prevLogIndex + 1 + at}: term ${entry.term}, ${entry.command}`);
  });
  const rest = (message.body.count || 0) - (message.body.entries || []).length;
  if (rest > 0) lines.push(`  and ${rest} more`);
  return lines.join("\n");
}

// The last indices of snapshots that a server has got with an event: any, its leader's, or its own;
// 0 where it has got none. A check that calls a rule tells only which rule it was.
const newSnapshot = ({ before = {}, after = {} }) =>
  ((after.baseIndex || 0) > (before.baseIndex || 0) ? after.baseIndex : 0);
const installedSnapshot = (event) =>
  event.installed || (event.word === "InstallSnapshot" ? newSnapshot(event) : 0);
const takenSnapshot = (event) =>
  (event.before && newSnapshot(event) > installedSnapshot(event) ? newSnapshot(event) : 0);

function changeWords(event) {
  const { before, after = before, log } = event;
  if (!before) return "";
  const words = [];
  if (after.term !== before.term) words.push(`term ${before.term} → ${after.term}`);
  if (after.role !== before.role) words.push(`${before.role} → ${after.role}`);
  if (after.votedFor !== before.votedFor) {
    words.push(after.votedFor ? `votedFor S${after.votedFor}` : "no vote");
  }
  if (log && log.kept < before.lastIndex) words.push("drops " + range(log.kept, before.lastIndex));
  const installed = installedSnapshot(event);
  if (installed) words.push("installs the leader's snapshot up to " + installed);
  if (log && log.appended.length) {
    words.push("appends " + range(log.kept, log.kept + log.appended.length));
  }
  if (after.commitIndex > before.commitIndex) {
    words.push(`commitIndex ${before.commitIndex} → ${after.commitIndex}`);
  }
  if (after.lastApplied > before.lastApplied) words.push(`lastApplied → ${after.lastApplied}`);
  const taken = takenSnapshot(event);
  if (taken) words.push(`puts everything up to ${taken} into a snapshot`);
  return words.join(", ");
}

// An event as a sentence.
function eventWords(trace, event) {
  const name = "S" + event.server;
  const message = trace.messages.get(event.number);
  const said = message ? messageWords(message.body) : "a message";
  const snapshot = event.after && event.after.baseIndex ? `a snapshot up to ${event.after.baseIndex} and ` : "";
  switch (event.kind) {
    case "started":
      return `${name} starts in term ${event.after.term}, with ${snapshot}a log up to ${event.after.lastIndex}`;
    case "crashed": return name + " crashes";
    case "paused": return name + " stands still";
    case "resumed": return name + " goes on";
    case "cut": return `The way from ${name} to S${event.peer} is cut`;
    case "healed": return "Every way is open";
    case "sent": return `${name} sends S${event.peer} ${messageWords(event.message)}`;
    case "delivered": return `${name} receives ${said} from S${event.peer}`;
    case "duplicated": return `The network repeats ${said} from S${event.peer} to ${name}`;
    case "lost":
      return `${said} from S${event.peer} to ${name} is lost: ${REASONS[event.word] || event.word}`;
    case "unreachable": return `${name} gives up waiting for S${event.peer}'s reply`;
    case "timerSet": return `${name} sets its ${event.timer} timer to ${seconds(event.due)}`;
    case "timerStopped": return `${name} stops its ${event.timer} timer`;
    case "timerFired": return `${name} fires its ${event.timer} timer`;
    case "timerElapsed": return `${name}'s ${event.timer} timer elapses`;
    case "called": {
      const reply = event.message ? ` → ${messageWords(event.message)}` : "";
      const change = changeWords(event);
      const what = event.word === "propose" ? `propose(${event.command})` : event.word;
      return `${name}: ${what}${reply}${change ? "; " + change : ""}`;
    }
    case "changed":
      return `${name}: ${changeWords(event) || "what it knows of its peers changes"}`;
    case "saved":
      return `${name} saves term ${event.after.term}, ${event.after.votedFor ? "votedFor S" + event.after.votedFor : "no vote"}, ${snapshot}log up to ${event.after.lastIndex}`;
    case "submitted": return `A client hands ${name} “${event.command}”`;
    case "applied": return `${name} applies ${event.index}: “${event.command}”`;
    case "consumerBlocked": return `The consumer of ${name}'s commits stops reading`;
    case "consumerUnblocked": return `The consumer of ${name}'s commits reads again`;
    case "broken": return `${event.sentence} (${event.word})`;
    case "failed": return `${event.sentence} (${event.word})`;
    default: return event.sentence || `${name}: ${event.kind}`;
  }
}
