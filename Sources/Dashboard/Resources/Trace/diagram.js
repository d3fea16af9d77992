// Draws a trace as a sequence diagram on a canvas.

const trace = readTrace(document.getElementById("trace").textContent);
const canvas = byId("lanes");
const context = canvas.getContext("2d");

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
  steps: [], hovered: null, playing: false, width: 0, height: 0, colors: {},
};

const LEFT = 128, TOP = 34, GAP = 84, RIGHT = 16;
const laneY = (number) => TOP + GAP / 2 + (number - 1) * GAP;
const timeToX = (time) => LEFT + ((time - view.start) / view.span) * (view.width - LEFT - RIGHT);
const xToTime = (x) => view.start + ((x - LEFT) / (view.width - LEFT - RIGHT)) * view.span;

// MARK: Filtering and scrolling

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

// Scrolls to keep the cursor visible.
function cursorDidMove() {
  const margin = view.span * 0.12;
  if (view.now < view.start + margin || view.now > view.start + view.span - margin) {
    view.start = view.now - view.span * (view.playing ? 0.2 : 0.6);
  }
  scrollToTime(view.start);
}

// Puts `time` at the left edge, without scrolling past either end of the run.
function scrollToTime(time) {
  view.start = Math.max(-view.span * 0.02, Math.min(time, trace.end - view.span * 0.8));
  refresh();
}

function zoom(factor, around = view.now) {
  const span = Math.max(5 * MILLISECOND, Math.min(view.span * factor, (trace.end || MILLISECOND) * 1.1));
  const start = around - ((around - view.start) / view.span) * span;
  view.span = span;
  scrollToTime(start);
}

// MARK: Drawing

// Everything below visits only the visible time range, so long traces stay responsive.

const refresh = oncePerFrame(() => {
  draw();
  renderPanels();
});

function resizeCanvas() {
  const style = getComputedStyle(document.documentElement);
  for (const name of ["panel", "text", "muted", "line", "follower", "candidate", "leader", "error",
    "vote", "append", "heartbeat", "cursor", "t0", "t1", "t2", "t3", "t4", "t5", "t6", "t7"]) {
    view.colors[name] = style.getPropertyValue("--" + name).trim();
  }
  const scale = window.devicePixelRatio || 1;
  view.width = canvas.clientWidth;
  view.height = TOP + GAP * trace.servers.length + 8;
  canvas.style.height = view.height + "px";
  canvas.width = Math.round(view.width * scale);
  canvas.height = Math.round(view.height * scale);
  context.setTransform(scale, 0, 0, scale, 0, 0);
  refresh();
}

const termColor = (term) => view.colors["t" + (term === 0 ? 0 : 1 + ((term - 1) % 7))];

function drawLine(x1, y1, x2, y2, color, width = 1, dash = []) {
  context.strokeStyle = color;
  context.lineWidth = width;
  context.setLineDash(dash);
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  context.stroke();
  context.setLineDash([]);
}

function drawText(text, x, y, color, font = "12px system-ui, sans-serif", align = "left") {
  context.font = font;
  context.textAlign = align;
  context.lineWidth = 3;
  context.strokeStyle = view.colors.panel;
  context.strokeText(text, x, y);
  context.fillStyle = color;
  context.fillText(text, x, y);
}

function draw() {
  context.clearRect(0, 0, view.width, view.height);
  context.save();
  context.beginPath();
  context.rect(LEFT - 8, 0, view.width, view.height);
  context.clip();
  drawTimeAxis();
  trace.servers.forEach(drawLane);
  drawArrows();
  drawMarks();
  drawCursor();
  context.restore();
  trace.servers.forEach(drawName);
}

function drawTimeAxis() {
  const steps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 30000, 60000];
  const minGap = (view.span / MILLISECOND / (view.width - LEFT)) * 110;
  const gap = (steps.find((step) => step >= minGap) || 120000) * MILLISECOND;
  for (let time = Math.max(0, Math.ceil(view.start / gap) * gap); time <= view.start + view.span; time += gap) {
    drawLine(timeToX(time), 20, timeToX(time), view.height, view.colors.line, 0.5);
    drawText(formatSeconds(time), timeToX(time) + 3, 14, view.colors.muted, "11px system-ui, sans-serif");
  }
}

const WIDTHS = { follower: 2, candidate: 6, leader: 10, down: 1 };

// Draws a band in the term's color, with a line whose thickness shows the server's role.
function drawLane(server) {
  const y = laneY(server.number);
  const { states } = server;
  const first = Math.max(0, findLastIndex(states, (state) => state.time <= view.start));
  let labelEnd = -Infinity;
  for (let offset = first; offset < states.length && states[offset].time <= view.start + view.span; ) {
    const state = states[offset];
    let next = offset + 1;
    while (next < states.length && states[next].role === state.role && states[next].term === state.term
      && states[next].paused === state.paused && states[next].time < view.start + view.span) next += 1;
    const from = Math.max(LEFT - 8, timeToX(state.time));
    const to = next < states.length ? timeToX(states[next].time) : timeToX(Math.max(trace.end, state.time));
    offset = next;
    if (next < states.length && states[next].time === state.time) continue;
    context.globalAlpha = view.servers.has(server.number) ? 1 : 0.3;
    if (state.role !== "down") {
      context.fillStyle = termColor(state.term);
      context.fillRect(from, y - 11, Math.max(1, to - from), 22);
    }
    const dash = state.role === "down" ? [2, 5] : state.paused ? [3, 6] : state.role === "candidate" ? [7, 4] : [];
    drawLine(from, y, to, y, view.colors[state.role === "down" ? "line" : state.role], WIDTHS[state.role], dash);
    const text = state.paused ? "paused" : state.role === "down" ? "down" : `${state.role} · term ${state.term}`;
    if (state.time >= view.start && from > labelEnd && (to - from > 30 || state.role !== "follower")) {
      drawText(text, from + 2, y + 26, view.colors[state.role === "down" ? "error" : state.role], "600 12px system-ui, sans-serif");
      labelEnd = from + context.measureText(text).width + 8;
    }
    context.globalAlpha = 1;
  }
}

function drawName(server) {
  const state = stateAt(server, view.index);
  const y = laneY(server.number);
  drawText("S" + server.number, 10, y - 2, view.colors.text, "700 16px system-ui, sans-serif");
  const color = state.role === "down" ? "error" : state.role;
  drawText(state.paused ? "paused" : state.role, 38, y - 4, view.colors[color], "600 13px system-ui, sans-serif");
  drawText("term " + state.term, 38, y + 12, view.colors.muted);
}

function arrowStyle(message) {
  if (message.kind === "heartbeat") return { color: view.colors.heartbeat, width: 1 };
  if (message.kind === "InstallSnapshot") return { color: view.colors.append, width: 4 };
  return { color: view.colors[message.body.kind.startsWith("RequestVote") ? "vote" : "append"], width: 1.8 };
}

// Returns an arrow's endpoints. A message that's lost immediately still gets a short arrow. If a
// message is in flight when the run ends, its arrow stops before reaching the receiver.
function arrowLine(arrow) {
  const { message } = arrow;
  const [y1, y2] = [laneY(message.from), laneY(message.to)];
  const x1 = timeToX(arrow.start);
  if (arrow.outcome === "arrives") return [x1, y1, timeToX(arrow.end), y2];
  if (!arrow.isLost) return [x1, y1, timeToX(arrow.end), y1 + (y2 - y1) * 0.6];
  const end = arrow.end > arrow.start ? timeToX(arrow.end) : x1 + 14;
  const fraction = arrow.end > arrow.start ? 0.85 : 0.5;
  return [x1, y1, x1 + (end - x1) * fraction, y1 + (y2 - y1) * fraction];
}

function shownArrows() {
  const { arrows, longestFlight } = trace;
  const first = findLastIndex(arrows, (arrow) => arrow.start < view.start - longestFlight) + 1;
  const last = findLastIndex(arrows, (arrow) => arrow.start <= view.start + view.span);
  return arrows.slice(first, last + 1).filter((arrow) => arrow.end >= view.start && isArrowShown(arrow));
}

function drawArrows() {
  const arrows = shownArrows();
  // When zoomed out, draw only one arrow per pixel, route, and kind.
  const isZoomedOut = arrows.length > 1500;
  const drawnKeys = new Set();
  const occupied = new Map();
  for (const arrow of arrows) {
    if (isZoomedOut) {
      const key = `${Math.round(timeToX(arrow.start))} ${arrow.message.from} ${arrow.message.to} ${arrow.message.kind}`;
      if (drawnKeys.has(key)) continue;
      drawnKeys.add(key);
    }
    drawArrow(arrow, isZoomedOut);
  }
  if (arrows.length <= 400) for (const arrow of arrows) labelArrow(arrow, occupied);
}

const isViolatingArrow = ({ message }) =>
  message.number !== undefined && trace.events[trace.violationIndex]?.number === message.number;

function drawArrow(arrow, isZoomedOut) {
  const [x1, y1, x2, y2] = arrowLine(arrow);
  const isSelected = arrow === view.hovered || arrow.message.number === selectedMessageNumber();
  const isViolating = isViolatingArrow(arrow);
  const { color, width } = arrowStyle(arrow.message);
  const strokeColor = isViolating ? view.colors.error : color;
  const dash = arrow.message.answers === undefined ? [] : [5, 3];
  drawLine(x1, y1, x2, y2, strokeColor, isSelected || isViolating ? Math.max(3.5, width + 1) : width, dash);
  if (isZoomedOut) return;
  if (arrow.isLost) return drawCross(x2, y2, strokeColor);
  if (arrow.outcome === "arrives") drawArrowhead(x2, y2, Math.atan2(y2 - y1, x2 - x1), strokeColor);
  if (view.now > arrow.start && view.now < arrow.end) {
    const fraction = (view.now - arrow.start) / (arrow.end - arrow.start);
    context.fillStyle = strokeColor;
    context.beginPath();
    context.arc(x1 + (x2 - x1) * fraction, y1 + (y2 - y1) * fraction, 4, 0, 7);
    context.fill();
  }
}

function fillPolygon(points, color) {
  context.fillStyle = color;
  context.beginPath();
  for (const [x, y] of points) context.lineTo(x, y);
  context.fill();
}

function drawArrowhead(x, y, angle, color) {
  const corner = (turn) => [x - 9 * Math.cos(angle + turn), y - 9 * Math.sin(angle + turn)];
  fillPolygon([[x, y], corner(-0.4), corner(0.4)], color);
}

function drawCross(x, y, color) {
  drawLine(x - 5, y - 5, x + 5, y + 5, color, 2.5);
  drawLine(x - 5, y + 5, x + 5, y - 5, color, 2.5);
}

// Draws a label near the tip of an arrow, unless it would overlap another label.
function labelArrow(arrow, occupied) {
  const [x1, y1, x2, y2] = arrowLine(arrow);
  if (x2 < LEFT || x2 > view.width || arrow.index === undefined) return;
  const text = messageLabel(arrow.message);
  const side = y2 > y1 ? -1 : 1;
  context.font = "11px system-ui, sans-serif";
  const width = context.measureText(text).width;
  for (const row of [0, 1]) {
    const y = arrow.isLost ? y2 + 4 + row * 12 : y2 + (side < 0 ? -15 - row * 12 : 38 + row * 11);
    const key = Math.round(y);
    const spans = occupied.get(key) || [];
    if (!spans.every(([from, to]) => x2 + 8 > to || x2 + 8 + width < from)) continue;
    spans.push([x2 + 5, x2 + 14 + width]);
    occupied.set(key, spans);
    return drawText(text, x2 + 8, y, isViolatingArrow(arrow) ? view.colors.error : arrowStyle(arrow.message).color, "11px system-ui, sans-serif");
  }
}

const MARKS = { timerElapsed: "◷", applied: "•", submitted: "▾", answered: "▴" };

// Draws the events that aren't messages, and the violation if there is one.
function drawMarks() {
  const { events } = trace;
  const first = findLastIndex(events, (event) => event.time < view.start) + 1;
  const last = findLastIndex(events, (event) => event.time <= view.start + view.span);
  for (let index = first; index <= last && last - first < 20000; index += 1) {
    const event = events[index];
    const x = timeToX(event.time);
    const symbol = MARKS[event.kind];
    if (symbol && isShown(event)) drawText(symbol, x, laneY(event.server) - 12, view.colors.text, "13px system-ui, sans-serif", "center");
    else if (takenSnapshot(event) && isShown(event)) {
      drawText("▤ " + takenSnapshot(event), x, laneY(event.server) - 25, view.colors.text, "600 12px system-ui, sans-serif", "center");
    } else if (event.kind === "crashed") drawCross(x, laneY(event.server), view.colors.error);
    else if (event.kind === "cut" || event.kind === "healed" || event.kind === "conditions") {
      drawLine(x, 20, x, view.height, view.colors.candidate, 1, [2, 3]);
      if (event.kind !== "cut" || (events[index - 1] || {}).kind !== "cut") {
        drawText(event.kind === "cut" ? "partition" : event.kind === "healed" ? "healed" : "conditions change", x + 3, 29, view.colors.candidate, "11px system-ui, sans-serif");
      }
    }
  }
  if (trace.violationIndex >= 0) drawViolation(events[trace.violationIndex]);
}

function drawViolation(event) {
  const x = timeToX(event.time);
  drawLine(x, 20, x, view.height, view.colors.error, 1.5, [6, 3]);
  const isNearRightEdge = x > view.width - 260;
  drawText("✗ " + (event.word || event.sentence), isNearRightEdge ? x - 5 : x + 5, 29, view.colors.error,
    "700 12px system-ui, sans-serif", isNearRightEdge ? "right" : "left");
  if (!event.server) return;
  context.strokeStyle = view.colors.error;
  context.lineWidth = 3.5;
  context.beginPath();
  context.arc(x, laneY(event.server), 15, 0, 7);
  context.stroke();
}

function drawCursor() {
  const x = timeToX(view.now);
  drawLine(x, 0, x, view.height, view.colors.cursor, 1.5);
  fillPolygon([[x - 6, 0], [x + 6, 0], [x, 8]], view.colors.cursor);
}
