// Draws the servers in a ring, the links between them, and the messages in flight.

let cluster = { servers: [], store: [] };
let maxScale = 1, ringRadii = [172, 165];
const serverElements = [], links = [];

function ringPosition(index, count) {
  const angle = (index / count) * 2 * Math.PI - Math.PI / 2;
  return { x: 260 + ringRadii[0] * Math.cos(angle), y: 245 + ringRadii[1] * Math.sin(angle) };
}

// Servers shrink as the cluster grows so that they don't overlap.
const scale = (count) => (count < 2 ? 1 : Math.min(maxScale, (150 / 78) * Math.sin(Math.PI / count)));

// Rebuilds the ring. `onSelect` receives the number of a server that was clicked. A server shows
// as many lines of text as there are `lineOffsets`, and is scaled to `size` if there's room. The ring
// is an ellipse with the given `radii`.
function buildRing(count, { onSelect, lineOffsets = [-37, -17, 1, 18, 34, 49], size = 0.92, radii = [172, 165] }) {
  [maxScale, ringRadii] = [size, radii];
  const ring = byId("ring");
  ring.replaceChildren();
  serverElements.length = 0;
  links.length = 0;
  const marker = addElement("marker", addElement("defs", ring));
  setAttributes(marker, { id: "tip", viewBox: "0 0 10 10", refX: 9, refY: 5, markerWidth: 12,
    markerHeight: 12, markerUnits: "userSpaceOnUse", orient: "auto" });
  setAttributes(addElement("path", marker), { d: "M0 0 L10 5 L0 10 z" });
  for (let from = 0; from < count; from += 1) {
    for (let to = from + 1; to < count; to += 1) links.push({ line: addElement("line", ring, "link"), from, to });
  }
  for (let index = 0; index < count; index += 1) {
    const { x, y } = ringPosition(index, count);
    const group = addElement("g", ring);
    setAttributes(group, { role: "img", transform: `translate(${x} ${y}) scale(${scale(count)})` });
    setAttributes(addElement("circle", group, "mark"), { r: 77 });
    setAttributes(addElement("circle", group, "body"), { r: 66 });
    const timer = addElement("circle", group, "timer");
    setAttributes(timer, { r: 72, pathLength: 100, transform: "rotate(-90)" });
    const lines = lineOffsets.map((y, line) => {
      const text = addElement("text", group, ["name", "role", "term"][line] ?? "small");
      setAttributes(text, { y });
      return text;
    });
    if (onSelect) makeButton(group, () => onSelect(index + 1));
    serverElements.push({ group, lines, timer });
  }
  setAttributes(addElement("g", ring), { id: "messages" });
}

function makeButton(group, action) {
  setAttributes(group, { tabindex: 0, role: "button" });
  group.addEventListener("click", action);
  group.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    action();
  });
}

const isUp = (server) => ["leader", "follower", "candidate"].includes(server.view.state);

function drawServer(server, index, isSelected) {
  const { group, lines } = serverElements[index];
  const { state, term, commit, applied } = server.view;
  const name = `S${server.view.server}`;
  const isRunning = isUp(server);
  const isNonVoting = !!server.membership && server.membership !== "voting";
  setAttributes(group, { class: (isRunning ? state : "down") + (server.hasViolation ? " broken" : "") + (isNonVoting ? " non-voting" : "") });
  if (isSelected !== undefined) setAttributes(group, { "aria-pressed": isSelected });
  const facts = isRunning
    ? [`term ${term}`, isNonVoting ? server.membership : server.votedFor ? `voted for S${server.votedFor}` : "no vote",
      ...(commit === null ? ["", ""] : [`commit ${commit}`, `applied ${applied}`])]
    : ["", isNonVoting ? server.membership : "", "", ""];
  const role = state + (server.slow ? ", slow" : "");
  lines.forEach((line, offset) => setText(line, [name, role, ...facts][offset]));
  const delay = server.slow ? `delayed by ${server.slow} ms` : "";
  setAttributes(group, { "aria-label": [name, state, delay, ...facts].filter(Boolean).join(", ") });
  drawTimer(server, index, 0);
}

// Draws the election timer as it is `elapsed` milliseconds after the server reported it.
function drawTimer(server, index, elapsed) {
  const { left, full } = (isUp(server) && server.timer) || { left: 0, full: 1 };
  const fraction = Math.max(0, Math.min(100, Math.round(((left - elapsed) / full) * 100)));
  setAttributes(serverElements[index].timer,
    { "stroke-dasharray": `${fraction} 100`, class: fraction ? "timer" : "timer over" });
}

// Returns the line between the rims of two servers, shifted sideways by `side`.
function segmentBetween(from, to, side) {
  const [start, end] = [from, to].map((index) => ringPosition(index, serverElements.length));
  const length = Math.hypot(end.x - start.x, end.y - start.y) || 1;
  const [dx, dy] = [(end.x - start.x) / length, (end.y - start.y) / length];
  const gap = scale(serverElements.length) * 66 + 9;
  return {
    x1: start.x + dx * gap - dy * side, y1: start.y + dy * gap + dx * side,
    x2: end.x - dx * gap - dy * side, y2: end.y - dy * gap + dx * side,
  };
}

function drawLink({ line, from, to }) {
  const [one, other] = [cluster.servers[from], cluster.servers[to]];
  const isCut = one.cut.includes(to + 1) || other.cut.includes(from + 1);
  const leads = (a, b) => isUp(a) && isUp(b) && a.view.state === "leader"
    && a.view.term === b.view.term && (b.leader ?? b.votedFor) === a.view.server;
  const isFollowed = !isCut && (leads(one, other) || leads(other, one));
  const [start, end] = leads(other, one) ? [to, from] : [from, to];
  setAttributes(line, { class: "link" + (isCut ? " cut" : isFollowed ? " follows" : ""),
    ...segmentBetween(start, end, 0), "marker-end": isFollowed ? "url(#tip)" : "none" });
}

// MARK: Messages in flight

const SHAPES = { RequestVote: "M0 -12 L12 0 L0 12 L-12 0 z",
  AppendEntries: "M-9 -9 H9 V9 H-9 z", InstallSnapshot: "M-18 -10 H18 V10 H-18 z", heartbeat: "M-8 0 A8 8 0 1 1 8 0 A8 8 0 1 1 -8 0 z" };
const LETTERS = { RequestVote: "V", AppendEntries: "A", heartbeat: "♥" };
const SNAPSHOT_LEGEND = "A wide box labeled ≤12 is a leader's snapshot through index 12.";
const CROSS = "M-7 -7 L7 7 M-7 7 L7 -7";
const messageElements = new Map();

// Replaces the visible messages. Each message has a unique `key` and a `progress` from 0 to 1.
// A lost message turns into a cross once `isFinished` is true.
function drawMessages(messages) {
  const keys = new Set(messages.map((message) => message.key));
  for (const [key, parts] of messageElements) {
    if (keys.has(key)) continue;
    parts.group.remove();
    messageElements.delete(key);
  }
  for (const message of messages) {
    if (!messageElements.has(message.key)) messageElements.set(message.key, makeMessage(message));
    drawMessage(message, messageElements.get(message.key));
  }
}

function makeMessage({ kind, reply, from, to, term, description }) {
  const group = addElement("g", byId("messages"));
  addElement("title", group, "",
    description || `${kind}${reply ? ".Reply" : ""}, term ${term}, S${from} → S${to}`);
  return { group, trail: addElement("line", group, "trail"), shape: addElement("path", group, "shape"),
    letter: addElement("text", group, "letter") };
}

function drawMessage(message, { group, trail, shape, letter }) {
  const { x1, y1, x2, y2 } = segmentBetween(message.from - 1, message.to - 1, 8);
  const [x, y] = [x1 + (x2 - x1) * message.progress, y1 + (y2 - y1) * message.progress];
  const isCross = message.lost && message.isFinished;
  setAttributes(group, { class: ["message", message.kind, message.reply ? "reply" : "",
    isCross ? "lost" : ""].filter(Boolean).join(" ") });
  setAttributes(trail, { x1, y1, x2: x, y2: y });
  setAttributes(shape, { d: isCross ? CROSS : SHAPES[message.kind] || SHAPES.AppendEntries, transform: `translate(${x} ${y})` });
  setAttributes(letter, { x, y: y + 4 });
  const upTo = message.snapshotIndex && "≤" + message.snapshotIndex;
  setText(letter, isCross ? "" : message.letter || upTo || LETTERS[message.kind] || message.kind[0]);
}
