// What each scenario is about, and its key event.

// A finder takes a trace, and returns the index of an event or -1. This one finds the first event
// that satisfies the last test, after events that satisfy each of the earlier tests in turn.
const first = (...tests) => (trace) => {
  let found = -1;
  for (const test of tests) {
    found = trace.events.findIndex((event, index) => index > found && test(event, index, trace));
    if (found < 0) break;
  }
  return found;
};

const isKind = (...kinds) => (event) => kinds.includes(event.kind);
const isRequest = (event, index, { servers }) => event.kind === "submitted"
  && stateAt(servers[event.server - 1], index).role === "leader";
const isProposal = (event, ...rest) => isRequest(event, ...rest) || (event.word === "propose" && !!event.log);
const isRead = (event, ...rest) => isRequest(event, ...rest) && event.command.startsWith("get ");
const isDrop = (event) => event.kind === "lost" && event.word === "dropped";
const isTruncation = (event) => event.before && event.log?.kept < event.before.lastIndex;
const isPreVote = (event) => event.kind === "sent" && event.message.kind === "PreVote";
const isFault = (...found) => isKind("crashed", "paused")(found[0]) || isPartition(...found);

// Returns whether a client sends a command again, although a server has already applied it.
const isDuplicate = (event, index, trace) => isRequest(event, index, trace)
  && event.command.startsWith("once ")
  && trace.events.some((other, offset) => offset < index && other.kind === "applied" && other.command === event.command);

const firstLeader = first(isVictory), firstProposal = first(isVictory, isProposal);
const firstCrash = first(isCrash), firstPartition = first(isPartition), firstFault = first(isFault);
const firstHealing = first(isCut, isHealing), firstTruncation = first(isTruncation);
const firstChange = first(newConfiguration);

// A key is the name that `simulate --faults` accepts. A chapter's number in front takes precedence.
const SCENARIOS = new Map(Object.entries({
  "none": [firstProposal, "Clients send commands, and nothing fails."],
  "3 none": [firstLeader, "The servers elect a leader, and nothing fails."],
  "8 none": [first(isVictory, isRead), "Clients read and write, and nothing fails."],
  "9 none": [first(takenSnapshot), "Servers compact their logs as clients write, and nothing fails."],
  "random": [firstFault, "The seed chooses the faults."],
  "swarm": [firstFault, "The seed chooses conditions that are never repaired."],
  "minority-down": [firstLeader, "The largest possible minority never starts."],

  "split-votes": [first(isElection), "Election timeouts are nearly equal, so elections can overlap."],
  "tied-election": [first(isElection), "Two servers become candidates at once, and neither can win."],
  "leader-isolated": [firstPartition, "The leader is isolated and later rejoins."],
  "leader-killed": [firstCrash, "The leader crashes and later restarts."],
  "follower-returns": [firstHealing, "A follower is isolated for a while and then rejoins."],
  "no-quorum": [firstPartition, "A partition leaves the leader without a quorum."],
  "all-isolated": [firstPartition, "Every server is isolated for a while."],
  "many-elections": [firstPartition, "One leader after another is isolated."],
  "partial-partition": [firstPartition, "The leader loses its quorum but can still reach one follower."],

  "tour": [firstLeader, "An election, a write, a crash, a partition, a split vote, and Figure 8, one at a time."],
  "concurrent-proposals": [firstProposal, "Many tasks propose commands concurrently."],
  "unacknowledged": [firstProposal, "Commands arrive before earlier ones are acknowledged."],
  "proposals-everywhere": [firstProposal, "Every server receives commands, even during elections."],
  "unusual-commands": [firstProposal, "Commands are empty, very long, or full of unusual characters."],
  "blocked-consumer": [first(isKind("consumerBlocked")), "Some commit consumers stop reading for a while."],
  "rpc-bytes": [firstProposal, "Each command should be sent to each peer about once."],
  "rpc-count": [firstProposal, "The cluster should send few unnecessary messages."],
  "follower-failure": [firstPartition, "Followers are isolated until no quorum is left."],
  "leader-failure": [firstPartition, "Leaders are isolated until no quorum is left."],
  "follower-rejoins": [firstHealing, "An isolated follower rejoins and has to catch up."],
  "followers-isolated": [firstPartition, "Most followers are isolated and later rejoin."],
  "rejoin": [firstTruncation, "A deposed leader rejoins with entries that no other server has."],
  "backup": [firstTruncation, "Leaders without a quorum collect entries that are later replaced."],
  "isolated-leader": [firstTruncation, "An isolated leader accepts commands that are replaced when it rejoins."],
  "short-log": [firstHealing, "A follower rejoins with a short log and a high term."],
  "dropped-rpcs": [firstPartition, "The leader's messages are briefly dropped while a client waits."],
  "brief-isolation": [firstPartition, "The leader is isolated for less than an election timeout."],
  "one-way": [firstPartition, "Links fail in only one direction."],
  "paused-leader": [first(isKind("paused")), "The leader is paused for a while."],
  "follower-crashes": [firstCrash, "A follower crashes and later restarts."],
  "leader-crashes": [firstCrash, "The leader crashes while clients send commands."],
  "all-crash": [firstCrash, "All servers crash at once."],
  "voter-crashes": [firstCrash, "A server crashes after voting, and is asked again in the same term."],
  "crash-every-message": [firstCrash, "Servers crash after sending one message, then two, and so on."],
  "figure-7": [firstLeader, "The paper's Figure 7: a new leader's followers have diverging logs."],
  "figure-8": [firstTruncation, "The paper's Figure 8: an entry that's stored on a quorum is overwritten."],
  "figure-8-crashes": [firstCrash, "Leaders crash right after accepting a command."],
  "figure-8-unreliable": [firstPartition, "Leaders are isolated on an unreliable network."],
  "unreliable": [first(isDrop), "The network drops, duplicates, and reorders messages."],

  "forgotten-write": [first((event) => isCrash(event) && !!event.word),
    "Two servers store a write, and one loses power while the other is down."],
  "power-failure": [firstCrash, "A server loses power just before a disk operation."],
  "all-lose-power": [firstCrash, "All servers lose power at once."],
  "leader-loses-power": [firstCrash, "The leader loses power with a command in flight."],
  "disk-fails": [firstCrash, "A disk fails, and the host stops its server."],

  "lost-response": [first(isDuplicate), "A response is lost, so the client retries a command that was already applied."],
  "lost-responses": [first(isDuplicate), "Many requests and responses are lost, so clients retry."],
  "client-swarm": [firstProposal, "The seed chooses faults that last for the whole run."],

  "old-leader": [first(isCut, isVictory, isRead), "A client reads from an isolated leader that has been replaced."],
  "minority-isolated": [firstPartition, "The largest possible minority is isolated."],
  "leases": [firstFault, "The seed chooses the faults, and leaders use leases."],

  "follower-offline": [first(installedSnapshot), "A follower needs entries that the leader has compacted."],

  "replaced": [firstChange, "New servers join one at a time, and the original servers leave."],
  "joint-consensus": [firstChange, "Joint consensus replaces several servers in one change."],
  "removed-server": [first(newConfiguration, isPreVote), "A removed server keeps running and asks for pre-votes."],
  "competing-changes": [firstChange, "Two leaders start competing configuration changes."],
  "sole-leader": [firstCrash, "A server becomes the only voter, wins alone, and loses power."],
  "reads": [firstFault, "Clients read from any server amid random faults and configuration changes."],
}));

const scenarioOf = ({ chapter, scenario }) =>
  SCENARIOS.get(`${chapter} ${scenario}`) ?? SCENARIOS.get(scenario) ?? [];

// These rules are checked at the end of a run, long after the election that breaks them.
const DISRUPTION_RULES = new Set(["10.9.no-disruption"]);

// Returns the `index` of the failure or key event, and the scenario's `summary`, if any.
function findFocus(trace) {
  const [finder, summary] = scenarioOf(trace.header);
  const isDisruption = DISRUPTION_RULES.has(trace.events[trace.violationIndex]?.word);
  // The seed or the learner's code can keep the expected event from happening.
  const finders = [isDisruption && first(isVictory, isElection), () => trace.violationIndex, finder,
    firstFault, firstLeader, first(isElection), first((event) => event.time > 0)];
  for (const find of finders.filter(Boolean)) {
    const index = find(trace);
    if (index >= 0) return { index, summary };
  }
  return { index: 0, summary };
}
