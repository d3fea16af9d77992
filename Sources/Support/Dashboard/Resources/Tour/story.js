// Turns the moves of the `tour` scenario into the introduction's story: it drops the routine ones,
// and adds the problem, the reason that Raft is safe, and a summary.
//
// An added stop has a fixed `caption`, and shows the cluster as it is at an existing move.

const addedStop = (kind, { event, index }, details) => ({ kind, event, index, servers: [], messages: [], responses: [], ...details });

// Returns the story's stops. The first stop of each part has the name of its `part`. If the run
// fails or takes another course, there's no story to tell, and the moves are returned as they are.
function tellStory(run, moves) {
  if (run.violationIndex >= 0) return moves;
  const stops = moves.filter((move) => !isRoutine(move));
  const after = (previous, isMatch) => previous && stops.slice(stops.indexOf(previous) + 1).find(isMatch);
  const [start] = stops;
  const write = after(start, ({ isRequested }) => isRequested);
  const crash = after(write, ({ kind }) => kind === "crash");
  const commit = after(write, ({ kind, responses, index }) => kind === "commit" && responses.length && index < crash?.index);
  const { entry, holders = [] } = commit ? findCopies(run, commit, commit.after.commitIndex) : {};
  const denial = after(crash, ({ kind, event, request }) => kind === "denial" && holders.includes(event.server) && !holders.includes(request.from));
  const partition = after(denial, ({ kind }) => kind === "partition");
  const healing = after(partition, ({ kind }) => kind === "healing");
  const figure8 = after(healing, ({ isRequested }) => isRequested);
  if (!figure8) return moves;

  for (const stop of stops) if (stop.isRequested) stop.client = senderOf(run, stop);
  Object.assign(start, { part: "Election", caption: OPENING_CAPTION });
  write.part = "Write";
  Object.assign(crash, { part: "Crash", note: `Ann was told that her write succeeded, so the next leader must have it. ${RULES.upToDate}` });
  denial.note = RULES.higherTerm;
  for (const stop of stops.slice(stops.indexOf(denial))) stop.isTermRuleKnown = true;
  partition.part = "Partition";
  const newCommit = after(partition, ({ kind, index }) => kind === "commit" && index < healing.index);
  if (newCommit) newCommit.note = "The old leader's value is now stale, which is why reads need a quorum too.";
  const newWrite = after(after(partition, ({ isRequested }) => isRequested), ({ isRequested, index }) => isRequested && index < healing.index);
  if (newWrite) newWrite.note = "Ann is still waiting.";
  stops.splice(stops.indexOf(denial) + 1, 0, overlapStop(entry, holders, denial));
  const optional = stops.splice(stops.indexOf(figure8));
  const [overwrite, repeat] = optional.filter(({ kind }) => kind === "truncation");
  if (repeat && repeat.lost.command === overwrite.lost.command) repeat.isRepeat = true;
  // By now, the reader knows how an election starts.
  const isWorthShowing = (move, offset) => move.kind !== "candidacy" || optional[offset + 1].kind !== "victory";
  const shown = optional.filter(isWorthShowing);
  // The reader predicts this vote, so the rule that decides it has to come first.
  const vote = shown.findIndex((move) => move.kind === "vote" && differInLastTerm(move));
  if (vote > 0) shown[vote - 1].note = `Next, a voter has to compare logs. ${RULES.lastTerm}`;
  return [...problemStops(start), ...stops, summaryStop(stops.at(-1)), figure8Stop(moves, stops.at(-1)), ...shown];
}

// Returns the name of the client that the picture shows with a stop's new entry.
function senderOf(run, stop) {
  const { command } = stop.event.log.appended.at(-1);
  return CLIENT_NAMES[requestsAt(run.events, stop, stop).findIndex((request) => request.command === command)];
}

function isRoutine(move) {
  if (move.responses.length) return false;
  switch (move.kind) {
    case "rejection": return true;
    case "newRole": return move.before.role !== "leader";
    case "vote": return !move.isFirst && !candidateLead(move);
    case "withheldCommit": return !move.isFirst;
    default: return false;
  }
}

const sketchRequest = (command, servers) => ({ command, servers, status: "", isNew: true });

// These two stops come before the recording. Each has a `sketch` of the requests and the values.
const problemStops = (start) => [
  addedStop("oneServer", start, {
    part: "Problem", sketch: { values: ["1"], requests: [sketchRequest("put x 1", [1])], viewBox: "-24 55 370 185" },
    caption: [
      "One server works, until it fails.",
      "Ann, a client, stores a value with the command “put x 1”. Perhaps x says who has bought a theater seat.",
      "If this server crashes, nobody can read x. If its disk fails, x is gone.",
    ],
  }),
  addedStop("copies", start, {
    sketch: { values: ["1", "2", "1"], requests: [sketchRequest("put x 1", [1, 3]), sketchRequest("put x 2", [2])] },
    caption: [
      "Copies survive a crash, but they can disagree.",
      "Two clients write x at once. Ann's write reaches S1 and S3, and Bob's reaches only S2, so now the seat has two owners.",
      "Resending wouldn't fix it, because the servers would get the writes in different orders.",
      "Getting servers to agree on one order is called consensus. It's the problem that Raft solves.",
    ],
  }),
];

const OPENING_CAPTION = [
  "In Raft, one server leads and the others follow.",
  "The leader puts commands in a numbered list, the log, and its followers copy it. The rows show each server's log. Servers that apply, or run, the same commands in the same order hold the same value.",
  "There's no leader yet. The arc around each server is its election timer, which is set at random.",
];

// Explains why a server that stores a committed entry has denied its vote to one that doesn't.
function overlapStop(entry, holders, denial) {
  const voters = [denial.event.server, denial.request.from].sort();
  return addedStop("overlap", denial, {
    quorums: [{ servers: holders, label: "stored it" }, { servers: voters, label: "can vote" }],
    caption: [
      "That wasn't luck: any two quorums overlap.",
      `${quote(entry)} was committed on a quorum, ${nameServers(holders)}. To win, S${denial.request.from} needs votes from a quorum.`,
      `Two groups of more than half always share a server, here S${denial.event.server}, and it rejects a candidate that missed the write.`,
      "So a committed write survives its leader's crash.",
    ],
  });
}

const summaryStop = (last) => addedStop("summary", last, {
  caption: ["That's Raft: three servers that act as one."],
  points: [
    "Each term has at most one leader, because it takes a quorum of votes to win.",
    "A client is told that its write succeeded only once a quorum stores it.",
    "Any two quorums overlap, so every later leader has that write.",
  ],
});

function figure8Stop(moves, last) {
  const hasNoOps = moves.some(({ kind, event }) => kind === "victory" && event.log);
  return addedStop("figure8", last, {
    part: "Optional: Figure 8", isOptional: true,
    caption: [
      "Optional: when a quorum isn't enough.",
      `There's one more rule, which you won't need until chapter 4. ${RULES.ownTerm}`,
      hasNoOps ? "In this run, a new leader appends an entry of its own right away, so Figure 8 of the Raft paper plays out differently."
        : "This part follows Figure 8 of the Raft paper to show why. Two leaders will crash, each with an entry that nobody else has.",
    ],
  });
}
