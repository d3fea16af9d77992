// The trace page's state: the cursor, the visible time range, and the filters.

const trace = readTrace(byId("trace").textContent, { spreadsEvents: true });
const landmarks = findLandmarks(trace);
const opening = findFocus(trace);

const KINDS = [
  ["RequestVote", "RequestVote", true], ["RequestVote.Reply", "votes", true],
  ["AppendEntries", "AppendEntries", true], ["AppendEntries.Reply", "AppendEntries replies", true],
  ["heartbeat", "heartbeats", true], ["timer", "timers", false], ["saved", "disk writes", false],
  ["command", "clients and commits", true],
];
for (const { kind } of trace.messages.values()) {
  if (!KINDS.some(([known]) => known === kind)) KINDS.push([kind, kind, true]);
}

const view = {
  start: 0, span: 160 * MILLISECOND, // the visible time range
  now: 0, index: 0,                  // the cursor: a time and the last event up to it
  kinds: new Set(KINDS.filter((kind) => kind[2]).map((kind) => kind[0])),
  servers: new Set(trace.servers.map((server) => server.number)),
  steps: [], hovered: null, playing: false, colors: {},
  // The diagram's size in drawing units. A unit is `scale` pixels, and grows with the font size.
  width: 0, height: 0, laneGap: 0, scale: 1,
};

function drawPage() {
  if (byId("timeline").hidden) return;
  drawDiagram();
  drawOverview();
  renderPanels();
}

const refresh = oncePerFrame(drawPage);

// MARK: Filtering

function kindOf(event) {
  const messageKind = trace.messages.get(event.number)?.kind;
  switch (event.kind) {
    case "sent": case "delivered": case "lost": case "duplicated": return messageKind;
    case "timerSet": case "timerStopped": case "timerFired": case "timerElapsed": return "timer";
    case "saved": return "saved";
    case "submitted": case "answered": case "applied": return "command";
    case "called":
      if (event.word === "propose") return "command";
      return event.after || event.log ? null : messageKind;
    default: return null;
  }
}

const isMessage = (event) => ["sent", "delivered", "lost", "duplicated"].includes(event.kind);

function isShown(event) {
  const kind = kindOf(event);
  if (kind && !view.kinds.has(kind)) return false;
  if (event.server && !view.servers.has(event.server)) return false;
  return !isMessage(event) || view.servers.has(event.peer);
}

const isArrowShown = ({ message }) =>
  view.kinds.has(message.kind) && view.servers.has(message.from) && view.servers.has(message.to);

// MARK: Scrolling

// Scrolls to keep the cursor visible.
function cursorDidMove() {
  const margin = view.span * 0.12;
  if (view.now < view.start + margin || view.now > view.start + view.span - margin) {
    view.start = view.now - view.span * (view.playing ? 0.2 : 0.5);
  }
  scrollToTime(view.start);
}

// Puts `time` at the left edge, without scrolling past either end of the run.
function scrollToTime(time) {
  view.start = Math.max(-view.span * 0.02, Math.min(time, trace.end - view.span * 0.85));
  refresh();
}

const clampSpan = (span) => Math.max(5 * MILLISECOND, Math.min(span, trace.end * 1.2));

function zoom(factor, around = view.now) {
  const span = clampSpan(view.span * factor);
  const start = around - ((around - view.start) / view.span) * span;
  view.span = span;
  scrollToTime(start);
}

// Shows the key event, zoomed in far enough that the messages around it can be told apart.
function goToKeyEvent() {
  const time = trace.events[opening.index]?.time ?? 0;
  // A failure is explained by what came before it, and a fault by what follows.
  const lead = opening.index === trace.violationIndex ? 0.85 : 0.3;
  const before = (span) => Math.max(span * lead, time + span - trace.end);
  const arrowCount = (span) => trace.arrows.filter(({ start }) =>
    start >= time - before(span) && start <= time - before(span) + span).length;
  const spans = trace.isSpread ? [20 * SPREAD_STEP] : [300, 200, 150, 100, 70, 50].map((span) => span * MILLISECOND);
  // Of the spans that show as many arrows as will fit, the narrowest has the least empty space.
  const counts = spans.map(arrowCount);
  view.span = clampSpan(spans[counts.lastIndexOf(counts.find((count) => count <= view.width / 36))] ?? spans.at(-1));
  view.start = time - view.span * lead;
  goTo(opening.index);
}

// Shows a failure, or else the moment just before the key event, so that the reader sees it happen.
function goToOpening() {
  goToKeyEvent();
  if (trace.violationIndex >= 0) return;
  // A partition or a change of role is recorded as several events with the same time.
  const sameAction = { cut: ["cut", "healed"], role: ["changed", "called"] }[trace.events[opening.index]?.kind] ?? [];
  const previous = view.steps.findLast((index) => index < opening.index
    && (trace.events[index].time < view.now || !sameAction.includes(trace.events[index].kind)));
  if (previous === undefined) return;
  view.now = Math.max(trace.events[previous].time, view.now - MILLISECOND);
  goTo(previous, { keepTime: true });
}

// Moves to the next or previous landmark of a kind, wrapping around at the ends of the run.
function jump({ indexes }, direction) {
  play(false);
  goTo(direction > 0 ? indexes.find((index) => index > view.index) ?? indexes[0]
    : indexes.findLast((index) => index < view.index) ?? indexes.at(-1));
}
