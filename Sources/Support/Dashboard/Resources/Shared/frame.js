// Converts one moment of a simulated run to the format that a live cluster reports.

const MAX_ENTRIES = 10, MAX_ITEMS = 8;
// How long, in virtual time, a cross marks the spot where a message was lost.
const CROSS_TIME = 20 * MILLISECOND;

// Stepping skips events that change nothing on screen or that only accompany a visible event.
const HIDDEN_KINDS = new Set(["timerSet", "timerStopped", "timerFired", "saved", "role"]);
const isStep = (event) => !HIDDEN_KINDS.has(event.kind)
  && !(["called", "changed"].includes(event.kind) && !event.after && !event.log);

// Adds the history of each server's timer, leader, partitions, and delay to a trace, and returns it.
function addHistories(run) {
  for (const server of run.servers) {
    Object.assign(server, { timers: [], leaders: [], cuts: [{ index: -1, peers: [] }],
      delays: [{ index: -1, delay: 0 }] });
  }
  run.committed = committedEntries(run);
  run.events.forEach((event, index) => {
    if (event.kind === "healed") for (const server of run.servers) server.cuts.push({ index, peers: [] });
    const server = run.servers[event.server - 1];
    if (!server) return;
    trackTimer(server, event, index);
    if (event.kind === "cut") {
      const { peers } = server.cuts[server.cuts.length - 1];
      server.cuts.push({ index, peers: [...peers, event.peer] });
    }
    if (event.delay !== undefined) server.delays.push({ index, delay: event.delay });
    const request = event.kind === "delivered" && run.messages.get(event.number);
    if (request && request.body.leaderID !== undefined) {
      server.leaders.push({ index, leader: request.from, term: request.body.term });
    }
  });
  return run;
}

// Collects every entry that's eventually committed, by offset. A server's own log isn't enough,
// because it may have been compacted.
function committedEntries(run) {
  const committed = [];
  for (const { states } of run.servers) {
    let scanned = 0;
    for (const { log, commit = 0 } of states) {
      for (let offset = Math.max(scanned, log.base); offset < commit; offset += 1) committed[offset] ??= log.entries[offset];
      scanned = Math.max(scanned, commit);
    }
  }
  return committed;
}

function trackTimer(server, event, index) {
  const isReset = event.kind === "crashed" || event.kind === "started";
  if (!isReset && event.timer !== "election") return;
  if (event.kind === "timerSet") server.timers.push({ index, start: event.time, due: event.due });
  else if (event.kind !== "timerFired") server.timers.push({ index });
  // A scenario can fire a timer early. Its arc should then run out when the timer does.
  else if (server.timers.at(-1)?.due > event.time) server.timers.at(-1).due = event.time;
}

const latest = (list, index) => list[findLastIndex(list, (item) => item.index <= index)];

// Returns the servers' states at time `now`, after the event at `index`.
function serversAt(run, index, now) {
  const event = run.events[index] || {};
  return run.servers.map((server) => {
    const state = stateAt(server, index);
    const { entries, count, base } = state.log;
    const first = Math.max(base, count - MAX_ENTRIES);
    const lastLeader = latest(server.leaders, index);
    const timer = latest(server.timers, index);
    const hasViolation = event.server === server.number && isFailure(event);
    return {
      view: {
        server: server.number, state: state.paused && state.role !== "down" ? "paused" : state.role,
        term: state.term, commit: run.hasLogs && state.role !== "down" ? state.commit || 0 : null,
        applied: state.applied || 0, last: count,
      },
      votedFor: state.votedFor, leader: lastLeader && lastLeader.term === state.term ? lastLeader.leader : null,
      cut: latest(server.cuts, index).peers, slow: latest(server.delays, index).delay / MILLISECOND, hasViolation,
      snapshot: base, membership: membershipAt(run, server.number, index),
      configurationText: run.hasMembership ? describeConfiguration(run, state) : "",
      log: entries.slice(first, count).map((entry, offset) =>
        ({ index: first + offset + 1, term: entry.term, command: entry.command })).filter(Boolean),
      timer: timer && timer.due !== undefined
        ? { left: timer.due - now, full: timer.due - timer.start } : null,
    };
  });
}

// Returns the store's contents, newest first, as of the highest commit index on any server.
function storeAt(run, index) {
  const furthest = run.servers.map((server) => stateAt(server, index))
    .reduce((max, state) => ((state.commit || 0) > (max.commit || 0) ? state : max));
  const items = new Map();
  const { entries, base } = furthest.log;
  const before = run.committed.slice(0, Math.min(base, furthest.commit || 0));
  [...before, ...entries.slice(before.length, furthest.commit || 0)].forEach((entry, offset) => {
    if (!entry) return;
    const [verb, key, value] = entry.command.split(" ").map(decodeArgument);
    if (verb !== "get") items.delete(key);
    if (verb === "put" && value !== undefined) items.set(key, { key, value, index: offset + 1 });
  });
  return [...items.values()].reverse().slice(0, MAX_ITEMS);
}

// Decodes a command argument, whose spaces are percent-encoded.
function decodeArgument(word) {
  try { return decodeURIComponent(word); } catch { return word; }
}

// Returns the messages in flight at time `now`, along with those that were just lost.
function messagesAt(run, index, now) {
  const shown = [];
  const { arrows } = run;
  const first = findLastIndex(arrows, (arrow) => arrow.start < now - run.longestFlight - CROSS_TIME) + 1;
  for (let offset = first; offset < arrows.length && arrows[offset].start <= now; offset += 1) {
    const arrow = arrows[offset];
    const { message } = arrow;
    const isFinished = arrow.index !== undefined && arrow.index <= index;
    if (message.index > index || (isFinished && !(arrow.isLost && now - arrow.end < CROSS_TIME))) continue;
    const fraction = arrow.end > arrow.start ? (now - arrow.start) / (arrow.end - arrow.start) : isFinished ? 1 : 0;
    // A message that's lost immediately, or still in flight when the run ends, travels halfway.
    const reach = arrow.outcome === "arrives" ? 1 : arrow.end > arrow.start && arrow.isLost ? 0.85 : 0.5;
    shown.push({ ...messageSymbol(message), key: offset, lost: arrow.isLost, isFinished, progress: Math.min(1, fraction) * reach });
  }
  return shown;
}

// Returns how the ring draws a message, wherever it is on its way.
function messageSymbol({ from, to, kind, body, answers }) {
  const isReply = answers !== undefined;
  const succeeded = body.voteGranted ?? body.success ?? body.kind === "InstallSnapshot.Reply";
  return {
    from, to, term: body.term, reply: isReply, kind: kind === "heartbeat" ? kind : body.kind.replace(".Reply", ""),
    letter: isReply ? (succeeded ? "✓" : "–") : undefined, snapshotIndex: body.snapshot?.lastIncludedIndex,
    description: `S${from} → S${to}: ${describeMessage(body)}`,
  };
}
