// Works out each server's configuration, and who is voting, catching up, or removed.

// A server has stopped catching up if the leader has sent it nothing for this long.
const CATCH_UP_TIMEOUT = 300 * MILLISECOND;

// Returns the latest configuration in a server's log or snapshot, or else the initial one.
function configurationOf(trace, state) {
  return state.log.configurations.at(-1)
    ?? { servers: state.snapshotServers ?? trace.founders, isFromSnapshot: !!state.snapshotServers };
}

function describeConfiguration(trace, state) {
  const configuration = configurationOf(trace, state);
  const { index, isFromSnapshot } = configuration;
  const source = !index ? (isFromSnapshot ? "from its snapshot" : "initial")
    : `entry ${index}${index > (state.commit || 0) ? ", uncommitted" : ""}`;
  return `${formatConfiguration(configuration)} (${source})`;
}

// Returns the history of the cluster's membership, as a list of `statuses` by event index.
//
// Servers can disagree about the configuration, and a removed server may never learn that it was
// removed. So the statuses follow the configuration of the leader with the highest term.
function readMembership(trace) {
  const history = [];
  const formerVoters = new Set(), requested = new Set(), lastReplicated = new Map();
  let configuration = { servers: trace.founders }, term = 0;
  const statusOf = (number, time) => {
    if (votersOf(configuration).includes(number)) return "voting";
    // A leader may send a removed server a few more entries, which isn't catching up.
    const isWanted = !formerVoters.has(number) || requested.has(number);
    if (isWanted && time - lastReplicated.get(number) < CATCH_UP_TIMEOUT) return "catching up";
    return formerVoters.has(number) ? "removed" : "not a member";
  };
  trace.events.forEach((event, index) => {
    const server = trace.servers[event.server - 1];
    const state = server && stateAt(server, index);
    const isAuthority = trace.testedServer ? event.server === trace.testedServer
      : state?.role === "leader" && state.term >= term;
    if (isAuthority) {
      if (state.term > term) lastReplicated.clear();
      [configuration, term] = [configurationOf(trace, state), state.term];
      const request = event.kind !== "applied" && parseConfiguration(event.command);
      for (const number of request ? votersOf(request) : []) requested.add(number);
      if (event.kind === "sent" && event.message.leaderID) lastReplicated.set(event.peer, event.time);
    }
    for (const number of votersOf(configuration)) {
      formerVoters.add(number);
      requested.delete(number);
    }
    const statuses = trace.servers.map(({ number }) => statusOf(number, event.time));
    if (String(statuses) !== String(history.at(-1)?.statuses)) history.push({ index, statuses });
  });
  return history;
}

// Returns a server's status after the event at `index`, or "" if membership never changes.
function membershipAt(trace, number, index) {
  if (!trace.hasMembership) return "";
  trace.membership ??= readMembership(trace);
  const offset = findLastIndex(trace.membership, (item) => item.index <= index);
  return trace.membership[Math.max(0, offset)]?.statuses[number - 1] ?? "";
}
