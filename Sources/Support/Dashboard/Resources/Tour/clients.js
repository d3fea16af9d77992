// Draws the clients in the `tour` scenario's picture.
//
// A trace doesn't say who sent a command, so a command is Ann's unless she's still waiting.

const CLIENT_NAMES = ["Ann", "Bob"];
// The paths from Ann to each of three servers. Bob's are their mirror image.
const CLIENT_PATHS = ["M112 112 L176 124", "M112 146 Q215 262 374 276", "M50 162 L54 214"];

/**
 * A client's latest request, which `isNew` if it has been sent or answered since the previous stop.
 * @typedef {{ command: string, servers: number[], status: string, isNew: boolean, isResponse?: boolean }} ClientRequest
 * @typedef {{ name: string, group: Element, lines: Element[], arrows: Element[] }} ClientElements
 */

/** @type {() => ClientElements[]} */
function addClients() {
  const tip = addElement("marker", addElement("defs", byId("ring")));
  setAttributes(tip, { id: "client-tip", viewBox: "0 0 10 10", refX: 8, refY: 5, markerWidth: 5, markerHeight: 5, orient: "auto-start-reverse" });
  setAttributes(addElement("path", tip), { d: "M0 0 L10 5 L0 10 z" });
  return CLIENT_NAMES.map(addClient);
}

/** @type {(name: string, offset: number) => ClientElements} */
function addClient(name, offset) {
  const isMirrored = offset === 1, center = isMirrored ? 474 : 46;
  const group = addElement("g", byId("ring"), "client");
  setAttributes(group, { role: "img" });
  setAttributes(addElement("rect", group), { x: center - 60, y: 68, width: 120, height: 88, rx: 8 });
  const lines = ["name", "term", "term"].map((className) => addElement("text", group, className));
  lines.forEach((line, row) => setAttributes(line, { x: center, y: 95 + 25 * row }));
  const arrows = (isMirrored ? [0, 2, 1] : [0, 1, 2]).map((path) => {
    const arrow = addElement("path", group);
    setAttributes(arrow, { d: CLIENT_PATHS[path], transform: isMirrored ? "matrix(-1 0 0 1 520 0)" : "scale(1)" });
    return arrow;
  });
  return { name, group, lines, arrows };
}

/**
 * Returns each client's latest request as of a stop.
 * @typedef {{ index: number, responses: any[] }} StopEvents
 * @type {(events: { kind: string, server: number, command: string, outcome?: string }[], stop: StopEvents, previous: StopEvents) => ClientRequest[]}
 */
function requestsAt(events, stop, previous) {
  // A response comes after the change that causes it.
  const [start, end] = [previous, stop].map(({ index, responses }) => Math.max(index, ...responses.map((event) => events.indexOf(event))));
  /** @type {ClientRequest[]} */
  const requests = [];
  events.slice(0, end + 1).forEach(({ kind, server, command, outcome }, index) => {
    if (kind === "submitted") {
      const isWaiting = requests[0] && !requests[0].isResponse;
      requests[isWaiting ? 1 : 0] = { command, servers: [server], status: "waiting…", isNew: index > start };
    }
    const request = kind === "answered" && requests.find((each) => each.command === command);
    if (!request) return;
    // A client whose server has crashed gives up without hearing anything.
    Object.assign(request, { status: outcome === "applied" ? "done ✓" : "unknown", isResponse: true, isNew: index > start && outcome !== "noResponse" });
  });
  return requests;
}

/** @type {(client: ClientElements, request?: ClientRequest) => void} */
function drawClient({ name, group, lines, arrows }, request) {
  group.classList.toggle("absent", !request);
  if (!request) return;
  const texts = [name, request.command, request.status];
  lines.forEach((line, row) => setText(line, texts[row]));
  setAttributes(group, { "aria-label": texts.filter(Boolean).join(", ") });
  arrows.forEach((arrow, offset) => {
    const isShown = request.isNew && request.servers.includes(offset + 1);
    setAttributes(arrow, { class: !isShown ? "absent" : request.isResponse ? "arrow response" : "arrow request" });
  });
}
