// Playback controls for a trace. The page defines `view`, which holds the current time (`now`), the
// last event up to that time (`index`), and the indexes of the events to stop at (`steps`). It also
// defines `cursorDidMove`, which redraws.

// Returns a function that schedules `action` for the next frame, unless it's already scheduled.
function oncePerFrame(action) {
  let isScheduled = false;
  return () => {
    if (isScheduled) return;
    isScheduled = true;
    requestAnimationFrame(() => {
      isScheduled = false;
      action();
    });
  };
}

function findSteps(isStep) {
  view.steps = [...trace.events.keys()].filter((index) => isStep(trace.events[index]));
}

function goTo(index, { keepTime = false } = {}) {
  if (!trace.events.length) return;
  view.index = Math.max(0, Math.min(index, trace.events.length - 1));
  if (!keepTime) view.now = trace.events[view.index].time;
  cursorDidMove();
}

// Moves past the events at time 0, so that the initial servers have all started.
function goToStart() { goTo(findLastIndex(trace.events, (event) => event.time <= 0)); }

function goToTime(time) {
  view.now = Math.max(0, Math.min(time, trace.end));
  const offset = findLastIndex(view.steps, (index) => trace.events[index].time <= view.now);
  goTo(view.steps[Math.max(0, offset)] || 0, { keepTime: true });
}

function step(delta) {
  const offset = findLastIndex(view.steps, (index) => index <= view.index);
  const isOnStep = view.steps[offset] === view.index;
  const next = delta > 0 ? offset + delta : offset + delta + (isOnStep ? 0 : 1);
  goTo(view.steps[Math.max(0, Math.min(next, view.steps.length - 1))] || 0);
}

let lastFrameTime = 0;
function play(shouldPlay) {
  view.playing = shouldPlay;
  byId("play").firstChild.data = shouldPlay ? "pause " : "play ";
  lastFrameTime = performance.now();
  if (shouldPlay) requestAnimationFrame(playFrame);
}

function playFrame(timestamp) {
  if (!view.playing) return;
  const elapsed = Math.max(0, timestamp - lastFrameTime) * MILLISECOND * Number(byId("speed").value);
  lastFrameTime = timestamp;
  goToTime(view.now + elapsed);
  if (view.now >= trace.end) play(false);
  else requestAnimationFrame(playFrame);
}

const positionFragment = () => `#t=${(view.now / 1e9).toFixed(6)}&e=${view.index}`;

// Records the current position in the URL so that it can be shared.
function updateURL() { history.replaceState(null, "", positionFragment()); }

const withURLUpdate = (action) => () => { action(); updateURL(); };

// Moves to the position in the URL. Returns false if the URL has no position.
function goToURLPosition() {
  const parameters = new URLSearchParams(location.hash.slice(1));
  if (parameters.has("e")) goTo(Number(parameters.get("e")) || 0);
  else if (parameters.has("t")) goToTime((Number(parameters.get("t")) || 0) * 1e9);
  return parameters.has("e") || parameters.has("t");
}

function setTitle(title) { document.title = byId("title").textContent = title; }

function renderFailure() {
  const failure = trace.events[trace.failureIndex] || trace.events[trace.violationIndex];
  byId("failure").hidden = !failure;
  byId("failure-text").replaceChildren();
  if (!failure) return;
  addElement("b", byId("failure-text"), "", "✗ " + (failure.word ? failure.word + " " : ""));
  byId("failure-text").append(failure.sentence + " ");
}

// Lists the steps before and after the current step.
function renderNearbySteps() {
  const box = byId("nearby");
  box.replaceChildren();
  const current = findLastIndex(view.steps, (index) => index <= view.index);
  const first = Math.max(0, Math.min(current - 3, view.steps.length - 8));
  for (const index of view.steps.slice(first, first + 8)) {
    const event = trace.events[index];
    const button = addElement("button", addElement("li", box));
    button.type = "button";
    addElement("span", button, "", formatSeconds(clockAt(trace, event.time)));
    button.title = describeEvent(trace, event);
    button.append(button.title);
    if (index === view.index) {
      button.className = "current";
      button.setAttribute("aria-current", "step");
    }
    if (isFailure(event)) button.classList.add("error");
    button.addEventListener("click", () => goTo(index));
  }
}
