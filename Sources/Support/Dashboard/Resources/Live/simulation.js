// The dashboard for a simulated cluster. It plays a trace, which can be paused and rewound.

let trace = { events: [], servers: [], end: 0, violationIndex: -1 };
const view = { now: 0, index: 0, steps: [], playing: false };
let shownRun = 0, renderedIndex = -1;
const cursorDidMove = oncePerFrame(render);

// Returns the current event's index, advanced past the invisible events that accompany it.
function displayedIndex() {
  let { index } = view;
  const { events } = trace;
  while (index + 1 < events.length && events[index + 1].time <= view.now && !isStep(events[index + 1])) {
    index += 1;
  }
  return index;
}

function render() {
  if (!trace.events.length) return;
  const index = displayedIndex();
  cluster = { servers: serversAt(trace, index, view.now), store: storeAt(trace, index) };
  draw();
  drawMessages(messagesAt(trace, index, view.now));
  renderLeaderStatus();
  byId("clock").textContent = formatSeconds(view.now);
  byId("slider").value = view.now;
  if (view.index === renderedIndex) return;
  renderedIndex = view.index;
  byId("now").textContent = describeEvent(trace, trace.events[view.index]);
  renderNearbySteps();
}

function setSpeed(delta) {
  const { options, selectedIndex } = byId("speed");
  byId("speed").selectedIndex = Math.max(0, Math.min(selectedIndex + delta, options.length - 1));
}

Object.assign(actions, serverActions(injectNow), {
  " ": withURLUpdate(() => play(!view.playing)),
  ArrowLeft: withURLUpdate(() => { play(false); step(-1); }),
  ArrowRight: withURLUpdate(() => { play(false); step(1); }),
  Home: withURLUpdate(goToStart),
  End: withURLUpdate(() => goTo(trace.events.length - 1)),
  v: withURLUpdate(() => { if (trace.violationIndex >= 0) goTo(trace.violationIndex); }),
  l: killLeader,
  e: elect,
  z: undo,
  "+": () => setSpeed(1), "=": () => setSpeed(1), "-": () => setSpeed(-1),
});
addListeners();
byId("slider").addEventListener("input", () => goToTime(Number(byId("slider").value)));
byId("slider").addEventListener("change", updateURL);
window.addEventListener("hashchange", goToURLPosition);

byId("seeds").addEventListener("submit", (event) => {
  event.preventDefault();
  sendCommand(`seed ${byId("seed").value.trim()}`);
});

// MARK: Manual faults

let manualFaults = [];

// Injects a fault right after the current moment, replacing any manual faults that came later.
function injectNow(action) {
  play(false);
  const moment = Math.floor(view.now) + 1;
  const time = `${Math.floor(moment / MILLISECOND)}.${String(moment % MILLISECOND).padStart(6, "0")}`;
  const earlier = manualFaults.filter((fault) => parseFloat(fault) * MILLISECOND < moment);
  view.now = moment;
  return sendCommand(`hand ${[...earlier, `${time} ${action}`].join("; ")}`, `${action} at ${formatSeconds(moment)}`);
}

function undo() {
  if (!manualFaults.length) return showResult(false, "There's nothing to undo.");
  return sendCommand(`hand ${manualFaults.slice(0, -1).join("; ")}`.trim(), "undo");
}

const currentLeader = () => cluster.servers.filter((server) => server.view.state === "leader")
  .sort((a, b) => b.view.term - a.view.term)[0];

function killLeader() {
  const leader = currentLeader();
  return leader ? injectNow(`kill ${leader.view.server}`) : showResult(false, "There's no leader at this moment.");
}

function elect() {
  const idle = cluster.servers.filter(({ view, timer }) => selected.has(view.server) && !timer);
  return idle.length ? showResult(false, `S${idle[0].view.server}'s election timer isn't running at this moment.`)
    : applyToSelection("elect", injectNow);
}

byId("form").addEventListener("submit", (event) => {
  event.preventDefault();
  const [key, value] = [byId("key").value.trim(), byId("value").value.trim()];
  if (!key || !value) return showResult(false, "`put` needs a key and a value.");
  if (/\s/.test(key) || /[;']/.test(key + value)) {
    return showResult(false, "The key can't contain spaces, and neither field can contain ; or '.");
  }
  return currentLeader() ? injectNow(`put ${key} ${value}`)
    : showResult(false, "There's no leader at this moment to accept the command.");
});

// MARK: Runs

function renderRun() {
  const { header } = trace;
  setTitle(`Chapter ${header.chapter}, simulated: faults ${header.scenario}, seed ${header.seed}`);
  if (document.activeElement !== byId("seed")) byId("seed").value = header.seed;
  byId("slider").max = trace.end;
  setText(byId("legend"), "◆V is a RequestVote, ■A an AppendEntries, and ●♥ a heartbeat. Hollow shapes are replies: "
    + "✓ accepts and – rejects. ✗ marks a lost message."
    + (trace.hasSnapshots ? " " + SNAPSHOT_LEGEND : ""));
  renderFailure();
}

async function loadRun(run) {
  const response = await fetch("/trace");
  if (!response.ok) return;
  trace = addHistories(readTrace(await response.text()));
  findSteps(isStep);
  const isFirst = !shownRun;
  shownRun = run;
  renderedIndex = -1;
  renderRun();
  // Keep the cursor's time when the run changes, so that the two runs are easy to compare.
  if (!isFirst) goToTime(view.now);
  else if (!goToURLPosition()) goToStart();
}

const updates = new EventSource("/events");
updates.onmessage = (event) => {
  const { run, isTrouble, said, byHand: faultList } = JSON.parse(event.data);
  if (said) showResult(!isTrouble, said);
  manualFaults = faultList ? faultList.split("; ") : [];
  byId("manual-faults").hidden = !manualFaults.length;
  setText(byId("manual-faults"), "Manual actions (times in ms): " + manualFaults.join("; "));
  if (!run) setText(byId("status"), "There's no run yet.");
  else if (run !== shownRun) loadRun(run);
};
updates.onerror = () => {
  byId("status").className = "lost";
  setText(byId("status"), "The workbook has exited. You can still explore this run.");
};
