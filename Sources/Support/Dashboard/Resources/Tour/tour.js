// The guided tour: a view of the page's trace that shows one captioned move at a time.

// Captions need a whole simulated run, and don't cover snapshots or membership changes.
const hasTour = [3, 4].includes(trace.header.chapter) && trace.header.seed !== undefined && !trace.testedServer
  && !trace.hasSnapshots && trace.events[0]?.kind === "started" && trace.events[0].time === 0;
const isTourScenario = trace.header.scenario === "tour";

// Each part of the `tour` scenario begins once its `kinds` of move have happened, in order.
const TOUR_PARTS = [
  { name: "Election", kinds: ["start"] },
  { name: "Write", kinds: ["append"], note: "A put command stores a value under a key, here x." },
  { name: "Crash", kinds: ["crash"] },
  { name: "Partition", kinds: ["partition"] },
  { name: "Figure 8", kinds: ["healing", "append"],
    note: "A network can lose messages even without a partition. The rest of the tour follows this entry through Figure 8 of the Raft paper: will it be safe once a quorum stores it?" },
];
const NO_OP_NOTE = "In this run, a new leader appends an entry of its own right away, so Figure 8 of the Raft paper plays out differently.";
const CLOSING_NOTE = "Chapters 3 and 4 of the workbook show how to build these servers.";
const VISIBLE_ENTRIES = 5, FLIGHT_MILLISECONDS = 600;

const tour = { moves: [], parts: [], stop: 0, guesses: new Map(), flight: 0, longestTimeout: 1 };
const isTourOpen = () => !byId("tour").hidden;

function prepareTour() {
  addHistories(trace);
  tour.moves = findMoves(trace);
  addPredictions(trace, tour.moves);
  if (isTourScenario) addParts();
  const count = trace.servers.length;
  buildRing(count, { lineOffsets: [-33, -10, 12, 32], size: count <= 3 ? 1.2 : 0.92 });
  buildLogs(count);
  const bottom = Math.max(...trace.servers.map((_, index) => ringPosition(index, count).y));
  setAttributes(byId("ring"), { viewBox: `10 -15 500 ${bottom + 110}` });
  tour.longestTimeout = trace.servers.flatMap(({ timers }) => timers)
    .reduce((longest, { start = 0, due = 0 }) => Math.max(longest, due - start), 1);
  for (const element of document.querySelectorAll("#tour .needs-logs")) element.hidden = !trace.hasLogs;
  setText(byId("tour-title"), isTourScenario ? "A tour of Raft" : byId("title").textContent);
  byId("back").addEventListener("click", TOUR_KEYS.ArrowLeft);
  byId("next").addEventListener("click", TOUR_KEYS.ArrowRight);
  byId("close-tour").addEventListener("click", TOUR_KEYS.t);
}

function addParts() {
  let stop = -1;
  for (const { name, kinds, note } of TOUR_PARTS) {
    for (const kind of kinds) {
      stop = tour.moves.findIndex((move, offset) => offset > stop && move.kind === kind);
      if (stop < 0) return;
    }
    tour.moves[stop].note = note;
    const part = { stop, button: addElement("button", byId("parts"), "", name) };
    part.button.addEventListener("click", () => goToStop(part.stop));
    tour.parts.push(part);
  }
  if (tour.moves.some(({ kind, event }) => kind === "victory" && event.log)) tour.moves[stop].note = NO_OP_NOTE;
  if (trace.violationIndex < 0) tour.moves.at(-1).note = CLOSING_NOTE;
}

function openTour(stop = tour.stop) {
  if (!tour.moves.length) prepareTour();
  play(false);
  showView("tour");
  goToStop(stop);
}

function showView(id) {
  for (const name of ["tour", "timeline"]) byId(name).hidden = name !== id;
  document.title = byId(id).querySelector("h1").textContent;
  if (id === "timeline") resizeDiagram();
}

// Shows the current stop's moment on the timeline.
function closeTour() {
  showView("timeline");
  goTo(tour.moves[tour.stop].index);
  updateURL();
}

const TOUR_KEYS = {
  ArrowLeft: () => goToStop(tour.stop - 1), ArrowRight: () => goToStop(tour.stop + 1),
  Home: () => goToStop(0), End: () => goToStop(Infinity), t: closeTour,
};

function goToStop(stop) {
  tour.stop = Math.max(0, Math.min(stop, tour.moves.length - 1));
  const move = tour.moves[tour.stop];
  drawMove(move);
  renderCaption(move);
  renderQuestion(tour.moves[tour.stop + 1]?.prediction);
  setText(byId("position"), `${tour.stop + 1} of ${tour.moves.length}`);
  // A disabled button would lose the focus.
  setAttributes(byId("back"), { "aria-disabled": tour.stop === 0 });
  setAttributes(byId("next"), { "aria-disabled": move === tour.moves.at(-1) });
  const current = tour.parts.findLast((part) => part.stop <= tour.stop);
  for (const part of tour.parts) setAttributes(part.button, { "aria-current": part === current });
  history.replaceState(null, "", `#stop=${tour.stop + 1}`);
}

// Sets an element's text, keeping each short command on one line.
function setCaption(element, text) {
  element.replaceChildren();
  text.split(/(“[^”]{1,16}”)/).forEach((piece, offset) => addElement("span", element, offset % 2 ? "command" : "", piece));
}

function renderCaption(move) {
  const { headline, explanation } = writeCaption(trace, move);
  setCaption(byId("headline"), headline);
  setCaption(byId("explanation"), move.note ? `${explanation} ${move.note}` : explanation);
  byId("headline").className = move.kind === "failure" ? "error" : "";
  const guess = tour.guesses.get(move.prediction);
  setText(byId("verdict"), !guess ? "" : guess === move.prediction.answer ? "✓ You predicted it." : `Not this time. You predicted: ${guess}.`);
}

function renderQuestion(prediction) {
  if (byId("choices").contains(document.activeElement)) byId("next").focus({ preventScroll: true });
  byId("prediction").hidden = !prediction;
  setCaption(byId("question"), prediction?.question ?? "");
  byId("choices").replaceChildren();
  for (const choice of prediction?.choices ?? []) {
    addElement("button", byId("choices"), "", choice).addEventListener("click", () => {
      tour.guesses.set(prediction, choice);
      goToStop(tour.stop + 1);
    });
  }
}

function drawMove(move) {
  cluster = { servers: serversAt(trace, move.index, trace.events[move.index].time) };
  const states = trace.servers.map((server) => stateAt(server, move.index));
  // Every row shows the same indexes, so that the logs can be compared column by column.
  const longest = Math.max(...states.map(({ log }) => log.count));
  const start = Math.max(0, Math.min(indexOfInterest(move) - 3, longest - VISIBLE_ENTRIES));
  cluster.servers.forEach((server, offset) => {
    // With one scale for all timers, the shortest arc runs out first.
    drawServer({ ...server, timer: server.timer && { ...server.timer, full: tour.longestTimeout } }, offset);
    const { log: { entries, count }, commit } = states[offset];
    const log = entries.slice(start, Math.min(count, start + VISIBLE_ENTRIES))
      .map((entry, position) => ({ ...entry, index: start + position + 1 }));
    drawLog({ ...server, log, view: { ...server.view, commit } }, offset);
    for (const element of [serverElements[offset].group, byId("logs").children[offset]]) {
      element.classList.toggle("moving", move.servers.includes(offset + 1));
    }
  });
  links.forEach(drawLink);
  flyMessages(move.messages.filter(({ from, to }) => from !== to && trace.servers[to - 1]));
}

// Returns the log index that a move is about, or Infinity for the end of the longest log.
function indexOfInterest({ kind, event, after, request, logIndex }) {
  if (kind === "failure") return indexOfInterest(tour.moves.at(-2));
  if (kind === "commit" || kind === "notification") return after.commitIndex;
  if (kind === "rejection") return request.body.prevLogIndex;
  return event.before && event.log ? event.log.kept + 1 : logIndex ?? Infinity;
}

// Moves messages along their links and leaves them there. A reply starts once its request is in.
function flyMessages(messages) {
  const flight = tour.flight += 1, began = performance.now();
  const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
  const draw = () => {
    if (flight !== tour.flight) return;
    const elapsed = isStill ? Infinity : (performance.now() - began) / FLIGHT_MILLISECONDS;
    drawMessages(messages.flatMap((message) => {
      const fraction = Math.min(1, message.answers === undefined ? elapsed : elapsed - 1);
      const lost = neverArrives(message);
      return fraction < 0 ? []
        : { ...messageSymbol(message), key: message.number, lost, isFinished: fraction === 1, progress: fraction * (lost ? 0.5 : 0.8) };
    }));
    if (messages.length && elapsed < 2) requestAnimationFrame(draw);
  };
  draw();
}
