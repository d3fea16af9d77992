// Draws the sequence diagram on a canvas. Only the visible time range is visited, so that long
// traces stay responsive.

const canvas = byId("lanes");
const context = canvas.getContext("2d");

const LEFT = 124, TOP = 40, RIGHT = 12, BAND = 9;
const laneY = (number) => TOP + 26 + (number - 1) * view.laneGap;
const timeToX = (time) => LEFT + ((time - view.start) / view.span) * (view.width - LEFT - RIGHT);
const xToTime = (x) => view.start + ((x - LEFT) / (view.width - LEFT - RIGHT)) * view.span;
const termColor = (term) => view.colors[termColorName(term)];
const roleColor = (role) => view.colors[role === "down" ? "error" : role];

// Sets a canvas's height in drawing units, and gives it one pixel per device pixel.
function sizeCanvas(element, height) {
  const ratio = window.devicePixelRatio || 1;
  element.style.height = height * view.scale + "px";
  element.width = Math.round(element.clientWidth * ratio);
  element.height = Math.round(height * view.scale * ratio);
  element.getContext("2d").setTransform(ratio * view.scale, 0, 0, ratio * view.scale, 0, 0);
}

// Fits the lanes into the window, leaving room for the current event below them.
function resizeDiagram() {
  if (byId("timeline").hidden) return;
  const style = getComputedStyle(document.documentElement);
  for (const name of ["panel", "text", "muted", "line", "follower", "candidate", "leader", "error",
    "vote", "append", "heartbeat", "cursor", "t0", "t1", "t2", "t3", "t4", "t5", "t6", "t7"]) {
    view.colors[name] = style.getPropertyValue("--" + name).trim();
  }
  view.scale = parseFloat(style.fontSize) / 15;
  view.width = canvas.clientWidth / view.scale;
  resizeOverview();
  const room = (window.innerHeight - canvas.getBoundingClientRect().top - window.scrollY) / view.scale;
  const gaps = Math.max(1, trace.servers.length - 1);
  view.laneGap = Math.max(52, Math.min((room - TOP - 56 - 100) / gaps, 140));
  view.height = laneY(trace.servers.length) + 30;
  sizeCanvas(canvas, view.height);
  refresh();
}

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

const fontOf = (style) => style + " system-ui, sans-serif";

function drawText(text, x, y, color, style = "12px", align = "left") {
  context.font = fontOf(style);
  context.textAlign = align;
  context.lineWidth = 3;
  context.lineJoin = "round";
  context.strokeStyle = view.colors.panel;
  context.strokeText(text, x, y);
  context.fillStyle = color;
  context.fillText(text, x, y);
}

// The rectangles that the lanes and this frame's labels take up.
let occupied = [];

// Draws a label at the first of the positions, each [x, y, alignment], where it's entirely visible
// and overlaps nothing. If there's no such position, the label is left out.
function placeLabel(text, color, style, positions) {
  context.font = fontOf(style);
  const { width } = context.measureText(text);
  for (const [x, y, align] of positions) {
    const left = x - width * ({ right: 1, center: 0.5 }[align] ?? 0);
    const box = { left: left - 2, right: left + width + 2, top: y - 10, bottom: y + 2 };
    const overlaps = (other) => other.left < box.right && box.left < other.right
      && other.top < box.bottom && box.top < other.bottom;
    if (box.left < LEFT - 10 || box.right > view.width || occupied.some(overlaps)) continue;
    occupied.push(box);
    return drawText(text, left, y, color, style);
  }
}

const besides = (x, y) => [[x + 5, y], [x - 5, y, "right"]];

function drawDiagram() {
  context.clearRect(0, 0, view.width, view.height);
  context.save();
  context.beginPath();
  context.rect(LEFT - 8, 0, view.width, view.height);
  context.clip();
  occupied = trace.servers.map(({ number }) =>
    ({ left: 0, right: view.width, top: laneY(number) - BAND, bottom: laneY(number) + BAND }));
  const arrows = shownArrows();
  const phases = trace.servers.map((server) => phasesOf(server, view.start, view.start + view.span));
  drawTimeAxis();
  trace.servers.forEach((server, offset) => drawLane(server, phases[offset]));
  drawCursor();
  drawArrows(arrows);
  // The most important labels get the first choice of position.
  if (trace.violationIndex >= 0) drawViolation(trace.events[trace.violationIndex]);
  const indexes = visibleIndexes();
  indexes.forEach(drawFault);
  trace.servers.forEach((server, offset) => labelLane(server, phases[offset]));
  labelRequest(view.index);
  indexes.forEach(drawMark);
  if (arrows.length <= 400) labelArrows(arrows);
  context.restore();
  trace.servers.forEach(drawName);
}

// Returns the indexes of the events in the visible range, or none if there are too many to draw.
function visibleIndexes() {
  const start = findLastIndex(trace.events, (event) => event.time < view.start) + 1;
  const count = findLastIndex(trace.events, (event) => event.time <= view.start + view.span) + 1 - start;
  return Array.from({ length: count < 20000 ? count : 0 }, (_, offset) => start + offset);
}

function drawTimeAxis() {
  if (trace.isSpread) return drawText("Events in order; time is not to scale", LEFT, 14, view.colors.muted, "11px");
  const steps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 30000, 60000];
  const minGap = (view.span / MILLISECOND / (view.width - LEFT)) * 70;
  const gap = (steps.find((step) => step >= minGap) || 120000) * MILLISECOND;
  for (let time = Math.max(0, Math.ceil(view.start / gap) * gap); time <= view.start + view.span; time += gap) {
    drawLine(timeToX(time), 18, timeToX(time), view.height, view.colors.line, 0.5);
    placeLabel(formatSeconds(time), view.colors.muted, "11px", [[timeToX(time), 14, "center"]]);
  }
}

// MARK: Lanes

// Returns the periods between two times in which a server's role and term stay the same.
function phasesOf({ states }, start, end) {
  const phases = [];
  const firstOffset = Math.max(0, findLastIndex(states, (state) => state.time <= start));
  for (let offset = firstOffset; offset < states.length && states[offset].time <= end; offset += 1) {
    const { role, term, paused, time } = states[offset];
    const last = phases.at(-1);
    if (last?.role === role && last.term === term && last.paused === paused) continue;
    if (last) last.end = time;
    phases.push({ role, term, paused, start: time, end: trace.end });
  }
  return phases.filter((phase) => phase.end > phase.start || phase === phases.at(-1));
}

const WIDTHS = { follower: 2, candidate: 6, leader: 10, down: 1 };

// Draws a band in the term's color, with a line whose thickness shows the server's role.
function drawLane(server, phases) {
  const y = laneY(server.number);
  if (isScripted(trace, server)) return drawLine(LEFT, y, timeToX(trace.end), y, view.colors.line, 2);
  context.globalAlpha = view.servers.has(server.number) ? 1 : 0.3;
  for (const { role, term, paused, start, end } of phases) {
    const [from, to] = [Math.max(LEFT - 8, timeToX(start)), Math.min(view.width, timeToX(end))];
    if (role !== "down") {
      context.fillStyle = termColor(term);
      context.fillRect(from, y - BAND, Math.max(1, to - from), 2 * BAND);
    }
    const dash = role === "down" ? [2, 5] : paused ? [3, 6] : role === "candidate" ? [7, 4] : [];
    drawLine(from, y, to, y, view.colors[role === "down" ? "muted" : role], WIDTHS[role], dash);
  }
  context.globalAlpha = 1;
}

function labelLane(server, phases) {
  if (isScripted(trace, server)) return;
  const y = laneY(server.number) + BAND + 12;
  // A brief candidacy mustn't take the place of the leader's label.
  const longestFirst = [...phases].sort((a, b) => (b.end - b.start) - (a.end - a.start));
  for (const { role, term, paused, start, end } of longestFirst) {
    const [from, to] = [Math.max(LEFT - 8, timeToX(start)), timeToX(end)];
    if (role === "down" || (to - from < 30 && role === "follower")) continue;
    placeLabel(paused ? "paused" : `${role}, term ${term}`, roleColor(role), "600 11px",
      [[from + 2, y], [to - 2, y, "right"]]);
  }
}

function drawName(server) {
  const state = stateAt(server, view.index);
  const y = laneY(server.number);
  drawText("S" + server.number, 8, y + 5, view.colors.text, "700 16px");
  if (isScripted(trace, server)) drawText("scripted", 36, y - 2, view.colors.muted);
  else drawText(describeRole(state), 36, y - 2, roleColor(state.role), "600 12px");
  const detail = membershipAt(trace, server.number, view.index)
    || (isScripted(trace, server) ? "peer" : "term " + state.term);
  drawText(detail, 36, y + 12, view.colors.muted, "11px");
}

// MARK: Events

function drawFault(index) {
  const event = trace.events[index];
  const x = timeToX(event.time);
  if (event.kind === "crashed") {
    drawCross(x, laneY(event.server), view.colors.error);
    placeLabel(event.word ? "loses power" : "crashes", view.colors.error, "600 11px",
      besides(x, laneY(event.server) - BAND - 4));
  }
  const text = isPartition(event, index, trace) ? "partition" : isHealing(event, index, trace) ? "network heals"
    : event.kind === "conditions" ? "network changes" : "";
  if (!text) return;
  drawLine(x, 20, x, view.height, view.colors.candidate, 1.5, [2, 3]);
  placeLabel(text, view.colors.candidate, "600 11px", besides(x, TOP - 5));
}

const MARKS = { timerElapsed: "◷", applied: "•", submitted: "▾", answered: "▴" };

// Marks an event that isn't a message above its server's lane.
function drawMark(index) {
  const event = trace.events[index];
  if (!event.server || !isShown(event)) return;
  const configuration = newConfiguration(event, index, trace);
  const snapshot = takenSnapshot(event) || installedSnapshot(event);
  const [x, y] = [timeToX(event.time), laneY(event.server) - BAND - 4];
  const positions = [[x - 5, y], [x - 5, y - 13], [x + 5, y, "right"]];
  if (configuration) placeLabel("◆ " + formatConfiguration(configuration), view.colors.vote, "600 11px", positions);
  else if (snapshot) placeLabel("▤ " + snapshot, view.colors.text, "600 11px", positions);
  else if (isTruncation(event)) placeLabel("✂ truncates", view.colors.text, "600 11px", positions);
  // These symbols are small enough to sit on the edge of the band, below the labels.
  else if (MARKS[event.kind]) drawText(MARKS[event.kind], x, y + 8, view.colors.text, "13px", "center");
  else if (trace.isSpread && event.before) drawText("○", x, y + 8, view.colors.text, "11px", "center");
}

// Shows a client's command next to its mark.
function labelRequest(index) {
  const event = trace.events[index];
  if (event?.kind !== "submitted") return;
  placeLabel(`“${event.command}”`, view.colors.text, "600 11px",
    besides(timeToX(event.time), laneY(event.server) - BAND - 4));
}

function drawViolation(event) {
  const x = timeToX(event.time);
  drawLine(x, 20, x, view.height, view.colors.error, 1.5, [6, 3]);
  placeLabel("✗ " + (event.word || "misuse"), view.colors.error, "700 12px", besides(x, TOP - 5));
  if (!event.server) return;
  occupied.push({ left: x - 15, right: x + 15, top: laneY(event.server) - 15, bottom: laneY(event.server) + 15 });
  context.strokeStyle = view.colors.error;
  context.lineWidth = 3.5;
  context.beginPath();
  context.arc(x, laneY(event.server), 13, 0, 7);
  context.stroke();
}

function drawCursor() {
  const x = timeToX(view.now);
  drawLine(x, 19, x, view.height, view.colors.cursor, 1.5);
  fillPolygon([[x - 5, 18], [x + 5, 18], [x, 24]], view.colors.cursor);
}
