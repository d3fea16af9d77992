// The questions that the tour asks just before a turning point. The next stop reveals the answer.
//
// The code that ran may be wrong, so it's never the answer key. Raft's rules give the `answer`, and
// a question is asked only if the run's `outcome` agrees.

const yesOrNo = (answer, outcome) => ({ choices: ["Yes", "No"], answer: answer ? "Yes" : "No", outcome: outcome ? "Yes" : "No" });

// Each function returns a `question` about a move and the `rule` that it tests, or nothing if the
// move is no turning point. Each `topic` is raised only once.
const PREDICTIONS = {
  vote: predictVote,
  denial: predictVote,
  splitVote: ({ servers, index }, run) => servers.every((number) => reachesOnly(run, number, servers, index)) && {
    topic: "split vote", rule: RULES.oneVote, question: "Will either candidate win this election?", ...yesOrNo(false, false),
  },
  append({ event, after, index, isRequested, client = "A client" }, run) {
    const [commit, wait] = ["Commit it", "Keep the client waiting"];
    return isRequested && isInMinority(run, event.server, index) && {
      topic: "isolated leader", rule: RULES.commit,
      question: `${client} is about to send ${quote(event.log.appended.at(-1))} to S${event.server}. What will S${event.server} do?`,
      choices: [commit, wait], answer: wait, outcome: after.commitIndex < after.lastIndex ? wait : commit,
    };
  },
  commit: (move, run) => predictCommit(move, run, move.after.commitIndex),
  withheldCommit: (move, run) => predictCommit(move, run, move.logIndex),
  newRole(move, run, previous) {
    const leaders = serversWithRole(run, previous.index, "leader");
    const [stale] = leaders.toSorted((one, other) => stateOf(run, one, previous.index).term - stateOf(run, other, previous.index).term);
    return leaders.length === 2 && move.before.role === "leader" && move.after.role === "follower" && {
      topic: "two leaders", rule: RULES.higherTerm, question: `${nameServers(leaders)} each claim to be the leader. Which will step down?`,
      choices: leaders.map((number) => "S" + number), answer: "S" + stale, outcome: "S" + move.event.server,
    };
  },
  truncation({ event: { server, log }, before, request, lost }) {
    const [replacement] = log.appended;
    return request && replacement && replacement.command !== lost.command && {
      topic: `conflict ${lost.reachedQuorum}`, rule: request.body.leaderCommit > log.kept ? RULES.durable : RULES.conflict,
      question: `S${server} and S${request.from} disagree about entry ${log.kept + 1}. Which will S${server} end up with?`,
      choices: [quote(lost), quote(replacement)], answer: quote(request.body.term < before.term ? lost : replacement), outcome: quote(replacement),
    };
  },
};

// Returns whether every server outside a group is down, or partitioned from one of its members.
const reachesOnly = (run, member, group, index) => run.servers.every(({ number }) => group.includes(number)
  || stateOf(run, number, index).role === "down" || latest(run.servers[member - 1].cuts, index).peers.includes(number));

function predictVote(move) {
  const lead = Math.sign(candidateLead(move)), rival = earlierVote(move);
  const topic = rival ? "oneVote" : differInLastTerm(move) ? "lastTerm" : "upToDate";
  return (lead || rival) && move.request.body.term >= move.before.term && {
    topic, rule: RULES[topic], question: `Will ${nameServers(move.servers)} vote for S${move.request.from}?`,
    ...yesOrNo(!rival && lead > 0, move.kind === "vote"),
  };
}

function predictCommit(move, run, logIndex) {
  const { entry, holders } = findCopies(run, move, logIndex);
  const isOld = entry?.term < stateOf(run, move.event.server, move.index).term;
  return entry && (isOld || holders.length < run.servers.length) && {
    topic: `commit ${isOld}`, rule: isOld ? RULES.ownTerm : RULES.commit,
    question: `${quote(entry)} is on ${holders.length} of ${run.servers.length} servers. Will S${move.event.server} commit it?`,
    ...yesOrNo(!isOld && isQuorum(run, holders.length), move.kind === "commit"),
  };
}

// Gives each turning point its `prediction`. A run that fails gets none.
function addPredictions(run, stops) {
  if (run.violationIndex >= 0) return;
  const topics = new Set(), statedRules = new Set();
  stops.forEach((stop, offset) => {
    const prediction = PREDICTIONS[stop.kind]?.(stop, run, stops[offset - 1]);
    if (prediction && prediction.answer === prediction.outcome && statedRules.has(prediction.rule) && !topics.has(prediction.topic)) {
      topics.add(prediction.topic);
      stop.prediction = prediction;
    }
    const { explanation } = writeCaption(run, stop);
    for (const rule of Object.values(RULES)) if (explanation.includes(rule)) statedRules.add(rule);
  });
}
