// Describes a trace's messages and events.

const formatSeconds = (time) => (time / 1e9).toFixed(3) + " s";
const describeRole = ({ role, paused }) => (paused && role !== "down" ? "paused" : role);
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
const nameEntries = (previous, last) => `${previous + 1 === last ? "entry" : "entries"} ${formatRange(previous, last)}`;

// Returns a label that's short enough to fit next to an arrow.
function messageLabel({ body }) {
  switch (body.kind) {
    case "RequestVote": return "RequestVote, term " + body.term;
    case "RequestVote.Reply": return body.voteGranted ? "vote granted" : "vote denied";
    case "PreVote.Reply": return `pre-vote ${body.voteGranted ? "granted" : "denied"}`;
    case "AppendEntries":
      return body.count ? "Append " + formatRange(body.prevLogIndex, body.prevLogIndex + body.count) : "heartbeat";
    case "AppendEntries.Reply": return body.success ? "ok" : "rejected";
    case "InstallSnapshot": return "snapshot through " + body.snapshot.lastIncludedIndex;
    case "InstallSnapshot.Reply": return "snapshot reply";
    default: return `${body.kind}, term ${body.term}`;
  }
}

function messageTooltip(trace, arrow) {
  const { message } = arrow;
  const lines = [
    `#${message.number}: S${message.from} → S${message.to}, ${describeMessage(message.body)}`,
    `sent at ${formatSeconds(clockAt(trace, message.time))}; ${arrow.isLost ? "lost" : arrow.outcome} at ${formatSeconds(clockAt(trace, arrow.end))}`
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
  const configuration = log?.appended.map((entry) => parseConfiguration(entry.command)).findLast(Boolean);
  if (configuration) parts.push("now uses " + formatConfiguration(configuration));
  if (after.commitIndex > before.commitIndex) parts.push(`commitIndex ${before.commitIndex} → ${after.commitIndex}`);
  if (after.lastApplied > before.lastApplied) parts.push(`lastApplied → ${after.lastApplied}`);
  const taken = takenSnapshot(event);
  if (taken) parts.push(`takes a snapshot through index ${taken}`);
  return parts.join(", ");
}

// Describes the links that have been blocked at the time of a `cut` event, up to that event.
function describePartition({ events }, event) {
  const links = [];
  for (let index = events.indexOf(event); events[index]?.kind === "cut" && events[index].time === event.time; index -= 1) {
    const { server: from, peer: to } = events[index];
    const reverse = links.find((link) => link.from === to && link.to === from);
    if (reverse) Object.assign(reverse, { from: Math.min(from, to), to: Math.max(from, to), isMutual: true });
    else links.push({ from, to });
  }
  links.sort((a, b) => a.from - b.from || a.to - b.to);
  return "A partition blocks " + links.map(({ from, to, isMutual }) => `S${from} ${isMutual ? "↔" : "→"} S${to}`).join(", ");
}

function describeEvent(trace, event) {
  const { operation, session } = splitCommand(event.command ?? "");
  const text = describeRawEvent(trace, event);
  return session ? text.replace(`“${event.command}”`, () => `“${operation}” (${session})`) : text;
}

function describeRawEvent(trace, event) {
  const name = "S" + event.server;
  const message = trace.messages.get(event.number);
  const description = message ? describeMessage(message.body) : "a message";
  const snapshot = event.after && event.after.baseIndex ? `a snapshot through index ${event.after.baseIndex} and ` : "";
  switch (event.kind) {
    case "started":
      return `${name} starts in term ${event.after.term}, with ${snapshot}a log through index ${event.after.lastIndex}`;
    case "crashed": return name + (event.word ? " loses power" : " crashes");
    case "paused": return name + " is paused";
    case "resumed": return name + " resumes";
    case "cut": return describePartition(trace, event);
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
      const call = event.word === "propose" && event.command !== undefined ? `propose(${event.command})` : event.word;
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
