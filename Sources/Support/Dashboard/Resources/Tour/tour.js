// The guided tour: a view of the page's trace that shows one captioned stop at a time.

// Captions need a whole simulated run, and don't cover snapshots or membership changes.
const hasTour = [3, 4].includes(trace.header.chapter) && trace.header.seed !== undefined && !trace.testedServer
  && !trace.hasSnapshots && trace.events[0]?.kind === "started" && trace.events[0].time === 0;
const isTourScenario = trace.header.scenario === "tour";

const tour = { stops: [], parts: [], symbolStops: [], position: 0, guesses: new Map() };
const isTourOpen = () => !byId("tour").hidden;

function prepareTour() {
  addHistories(trace);
  const moves = findMoves(trace), hasFailed = trace.violationIndex >= 0;
  tour.stops = isTourScenario ? tellStory(trace, moves) : moves;
  tour.position = hasFailed ? tour.stops.length - 1 : 0;
  addPredictions(trace, tour.stops);
  tour.symbolStops = firstSymbolStops(trace, tour.stops);
  buildPicture();
  addParts();
  byId("bug-warning").hidden = !hasFailed;
  for (const element of document.querySelectorAll("#tour .needs-logs")) element.hidden = !trace.hasLogs;
  setText(byId("tour-title"), tour.parts.length ? "A tour of Raft" : byId("title").textContent);
  // The website fills in the link to chapter 1. Anywhere else, it would open raw Markdown.
  const [link, path] = byId("ending").children;
  link.hidden = link.getAttribute("href").endsWith(".md");
  path.hidden = !link.hidden;
  byId("back").addEventListener("click", previousStop);
  byId("next").addEventListener("click", nextStop);
  byId("close-tour").addEventListener("click", TOUR_KEYS.t);
}

function addParts() {
  tour.stops.forEach(({ part, isOptional }, position) => {
    if (!part) return;
    const button = addElement("button", byId("parts"), isOptional ? "optional" : "", part);
    button.addEventListener("click", () => goToStop(position));
    tour.parts.push({ position, button, isOptional });
  });
}

// Opens the tour at a position, or else where the reader left it. A failed run opens at its failure.
function openTour(position) {
  if (!tour.stops.length) prepareTour();
  play(false);
  showView("tour");
  goToStop(Number.isInteger(position) ? position : tour.position);
}

function showView(id) {
  for (const name of ["tour", "timeline"]) byId(name).hidden = name !== id;
  document.title = byId(id).querySelector("h1").textContent;
  if (id === "timeline") resizeDiagram();
}

// Shows the current stop's moment on the timeline.
function closeTour() {
  showView("timeline");
  goTo(tour.stops[tour.position].index);
  updateURL();
}

const [previousStop, nextStop] = [-1, 1].map((step) => () => goToStop(tour.position + step));

// A presenter's clicker sends Page Up and Page Down.
const TOUR_KEYS = {
  ArrowLeft: previousStop, ArrowRight: nextStop, PageUp: previousStop, PageDown: nextStop,
  Home: () => goToStop(0), End: () => goToStop(Infinity), t: closeTour,
};

function goToStop(position) {
  tour.position = Math.max(0, Math.min(position, tour.stops.length - 1));
  const stop = tour.stops[tour.position];
  drawStop(stop, tour.stops[tour.position - 1] ?? stop);
  renderCaption(stop);
  renderSymbols(tour.symbolStops, tour.position);
  byId("recording").hidden = !!stop.sketch;
  renderQuestion(tour.stops[tour.position + 1]?.prediction);
  renderStepper();
  history.replaceState(null, "", `#stop=${tour.position + 1}`);
}

// The optional part is counted separately, so that the main part visibly ends.
function renderStepper() {
  const { position, stops, parts } = tour;
  const mainCount = parts.find(({ isOptional }) => isOptional)?.position ?? stops.length;
  setText(byId("position"), position < mainCount ? `${position + 1} of ${mainCount}`
    : `Optional: ${position + 1 - mainCount} of ${stops.length - mainCount}`);
  const isFork = !!stops[position + 1]?.isOptional;
  setText(byId("next"), isFork ? "Optional →" : "Next →");
  byId("next").classList.toggle("optional", isFork);
  // A disabled button would lose the focus.
  setAttributes(byId("back"), { "aria-disabled": position === 0 });
  setAttributes(byId("next"), { "aria-disabled": position === stops.length - 1 });
  const current = parts.findLast((part) => part.position <= position);
  for (const part of parts) setAttributes(part.button, { "aria-current": part === current });
}

// Sets an element's text, keeping each short command on one line.
function setCaption(element, text) {
  element.replaceChildren();
  text.split(/(“[^”]{1,16}”)/).forEach((piece, offset) => addElement("span", element, offset % 2 ? "command" : "", piece));
}

function renderCaption(stop) {
  const { headline, explanation } = writeCaption(trace, stop);
  setCaption(byId("headline"), headline);
  setCaption(byId("explanation"), explanation);
  byId("headline").className = stop.kind === "failure" ? "error" : "";
  byId("points").replaceChildren();
  for (const point of stop.points ?? []) addElement("li", byId("points"), "", point);
  byId("ending").hidden = !tour.parts.length || !["summary", "end"].includes(stop.kind);
  const guess = tour.guesses.get(stop.prediction);
  setText(byId("verdict"), !guess ? "" : guess === stop.prediction.answer ? "✓ You predicted it." : `Not this time. You predicted: ${guess}.`);
}

function renderQuestion(prediction) {
  if (byId("choices").contains(document.activeElement)) byId("next").focus({ preventScroll: true });
  byId("prediction").hidden = !prediction;
  setCaption(byId("question"), prediction?.question ?? "");
  byId("choices").replaceChildren();
  for (const choice of prediction?.choices ?? []) {
    addElement("button", byId("choices"), "", choice).addEventListener("click", () => {
      tour.guesses.set(prediction, choice);
      goToStop(tour.position + 1);
    });
  }
}
