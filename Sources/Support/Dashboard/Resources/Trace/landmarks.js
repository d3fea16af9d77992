// Finds the events that the overview marks and that the reader can jump to.

const isElection = (event) => event.kind === "role" && event.word === "candidate";
const isVictory = (event) => event.kind === "role" && event.word === "leader";
const isCrash = (event) => event.kind === "crashed";
const isCut = (event) => event.kind === "cut";

// A server's first start isn't a restart, even if it has to read its disk first.
const isRestart = (event, index, trace) => event.kind === "started"
  && stateAt(trace.servers[event.server - 1], index - 1).index >= 0;

// A partition is recorded as a `healed` event followed by a `cut` event for each link. Its last
// event stands for all of them.
const isPartition = (event, index, { events }) => isCut(event) && events[index + 1]?.kind !== "cut";
const isHealing = (event, index, { events }) => event.kind === "healed"
  && !(events[index + 1]?.kind === "cut" && events[index + 1].time === event.time);

// Returns the configuration that a leader, or the server under test, appends in this event.
function newConfiguration(event, index, trace) {
  if (!event.before || !event.log) return null;
  if ((event.after ?? event.before).role !== "leader" && !trace.testedServer) return null;
  return event.log.appended.map((entry) => parseConfiguration(entry.command)).findLast(Boolean);
}

// Each kind has the key that jumps to it, and its symbol and color in the overview.
const LANDMARK_KINDS = [
  { name: "election", key: "e", symbol: "★", color: "leader",
    matches: (event) => isElection(event) || isVictory(event) },
  { name: "crash or pause", key: "c", symbol: "✕", color: "error",
    matches: (...found) => isCrash(found[0]) || found[0].kind === "paused" || isRestart(...found) },
  { name: "partition", key: "p", symbol: "↯", color: "candidate",
    matches: (...found) => isPartition(...found) || isHealing(...found) },
  { name: "snapshot", key: "s", symbol: "▤", color: "muted",
    matches: (event) => takenSnapshot(event) || installedSnapshot(event) },
  { name: "membership change", key: "m", symbol: "◆", color: "vote", matches: newConfiguration },
];

// Returns the kinds that occur in a trace, each with the `indexes` of its events.
function findLandmarks(trace) {
  return LANDMARK_KINDS.map((kind) => ({
    ...kind,
    indexes: [...trace.events.keys()].filter((index) => kind.matches(trace.events[index], index, trace)),
  })).filter(({ indexes }) => indexes.length);
}
