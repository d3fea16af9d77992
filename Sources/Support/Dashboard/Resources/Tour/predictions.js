// The questions that the tour asks just before a turning point. The next move is the answer.

const chooseServer = (numbers, answer) => ({ choices: numbers.map((number) => "S" + number), answer: "S" + answer });
const yesOrNo = (isYes) => ({ choices: ["Yes", "No"], answer: isYes ? "Yes" : "No" });

// Each function returns a `question` about a move, with its `choices` and `answer`, or nothing if
// the move is no turning point. Each `topic` is raised only once.
const PREDICTIONS = {
  candidacy(move, run, previous) {
    const followers = serversWithRole(run, previous.index, "follower");
    // A message that's still in flight could restart the timers that the reader sees.
    const isVisible = followers.includes(move.event.server)
      && followers.every((number) => latest(run.servers[number - 1].timers, previous.index)?.due >= move.event.time)
      && latest(run.servers[move.event.server - 1].timers, previous.index).due === move.event.time;
    return (move.isFirst || previous.wasLeader) && followers.length > 1 && isVisible && {
      topic: `timeout ${move.isFirst}`, question: "Look at the timers. Which server will start an election first?",
      ...chooseServer(followers, move.event.server),
    };
  },
  vote: predictVote,
  denial: predictVote,
  append({ event, after, index, isRequested, isFirst }, run) {
    const isIsolated = isInMinority(run, event.server, index);
    const choices = ["Reject it", "Store it and wait", "Run it right away"];
    return isRequested && (isFirst || isIsolated) && {
      topic: `append ${isIsolated}`, choices, answer: choices[after.lastApplied < after.lastIndex ? 1 : 2],
      question: `A client is about to send the command ${quote(event.log.appended.at(-1))} to S${event.server}. What will S${event.server} do?`,
    };
  },
  commit: (move, run) => predictCommit(move, run, move.after.commitIndex),
  withheldCommit: (move, run) => predictCommit(move, run, move.logIndex),
  newRole(move, run, previous) {
    const leaders = serversWithRole(run, previous.index, "leader");
    return leaders.length > 1 && move.before.role === "leader" && move.after.role === "follower" && {
      topic: "two leaders", question: `${nameServers(leaders)} each claim to be the leader. Which will step down?`,
      ...chooseServer(leaders, move.event.server),
    };
  },
  truncation({ event: { server, log }, request, lost }) {
    const [replacement] = log.appended;
    return request && replacement && replacement.command !== lost.command && {
      topic: `conflict ${lost.reachedQuorum}`, choices: [quote(lost), quote(replacement)], answer: quote(replacement),
      question: `S${server} and S${request.from} have different entries at index ${log.kept + 1}. Which will S${server} end up with?`,
    };
  },
};

function predictVote(move) {
  const lead = Math.sign(candidateLead(move));
  return (lead || earlierVote(move)) && {
    topic: earlierVote(move) ? "second vote" : `logs ${lead}`,
    question: `Will ${nameServers(move.servers)} vote for S${move.request.from}?`, ...yesOrNo(move.kind === "vote"),
  };
}

function predictCommit(move, run, logIndex) {
  const { entry, holders } = findCopies(run, move, logIndex);
  const isOld = entry?.term < stateOf(run, move.event.server, move.index).term;
  return entry && (isOld || holders.length < run.servers.length) && {
    topic: `commit ${isOld}`, ...yesOrNo(move.kind === "commit"),
    question: `${quote(entry)} is on ${holders.length} of ${run.servers.length} servers. Will S${move.event.server} commit it?`,
  };
}

// Gives each turning point its `prediction`.
function addPredictions(run, moves) {
  const topics = new Set();
  moves.forEach((move, offset) => {
    const prediction = PREDICTIONS[move.kind]?.(move, run, moves[offset - 1]);
    if (!prediction || topics.has(prediction.topic)) return;
    topics.add(prediction.topic);
    move.prediction = prediction;
  });
}
