// Draws a stop of the tour: the servers, their logs and their messages. The `tour` scenario has one
// key, so its picture also shows each server's value, and the clients that write it.

const VISIBLE_ENTRIES = 5, FLIGHT_MILLISECONDS = 600;

const picture = { flight: 0, longestTimeout: 1, values: [], clients: [], quorums: null, viewBox: "" };

function buildPicture() {
  const count = trace.servers.length;
  // A flat triangle leaves more of a phone's screen for the caption.
  const shape = count === 3 ? { size: 1, radii: [225, 105] } : { size: count < 3 ? 1.2 : 0.92 };
  buildRing(count, { lineOffsets: [-35, -12, 10, 31], ...shape });
  buildLogs(count);
  const heights = trace.servers.map((_, index) => ringPosition(index, count).y);
  const top = Math.min(...heights) - 80 * scale(count), bottom = Math.max(...heights) + 88 * scale(count);
  picture.viewBox = `-20 ${top} 560 ${bottom - top}`;
  picture.longestTimeout = trace.servers.flatMap(({ timers }) => timers)
    .reduce((longest, { start = 0, due = 0 }) => Math.max(longest, due - start), 1);
  picture.quorums = addElement("g", byId("ring"));
  byId("ring").prepend(picture.quorums);
  if (!isTourScenario) return;
  picture.values = serverElements.map(({ group }) => addValue(group));
  picture.clients = addClients();
}

function addValue(server) {
  const group = addElement("g", server, "value");
  setAttributes(addElement("rect", group), { x: -46, y: 50, width: 92, height: 34, rx: 17 });
  const text = addElement("text", group);
  setAttributes(text, { y: 75 });
  return { group, text };
}

function drawStop(stop, previous) {
  const { index, sketch } = stop;
  cluster = { servers: serversAt(trace, index, trace.events[index].time) };
  const states = trace.servers.map((server) => stateAt(server, index));
  // Every row shows the same indexes, so that the logs can be compared column by column.
  const longest = Math.max(...states.map(({ log }) => log.count));
  const start = Math.max(0, Math.min(indexOfInterest(stop.kind === "failure" ? previous : stop) - 3, longest - VISIBLE_ENTRIES));
  cluster.servers.forEach((server, offset) => {
    // With one scale for all timers, the shortest arc runs out first.
    drawServer({ ...server, timer: server.timer && { ...server.timer, full: picture.longestTimeout } }, offset);
    const { log: { entries, count }, commit } = states[offset];
    const log = entries.slice(start, Math.min(count, start + VISIBLE_ENTRIES))
      .map((entry, position) => ({ ...entry, index: start + position + 1 }));
    drawLog({ ...server, log, view: { ...server.view, commit } }, offset);
    for (const element of [serverElements[offset].group, byId("logs").children[offset]]) {
      element.classList.toggle("moving", stop.servers.includes(offset + 1));
    }
  });
  links.forEach(drawLink);
  byId("picture").classList.toggle("sketch", !!sketch);
  picture.values.forEach((_, offset) => drawValue(offset, sketch ? sketch.values[offset] : valueOn(states[offset]), !!sketch));
  setAttributes(byId("ring"), { viewBox: sketch?.viewBox ?? picture.viewBox });
  const requests = stop.caption ? sketch?.requests ?? [] : requestsAt(trace.events, stop, previous);
  picture.clients.forEach((client, offset) => drawClient(client, requests[offset]));
  drawQuorums(stop.quorums ?? []);
  flyMessages(visibleMessages(stop));
}

const visibleMessages = (stop) => stop.messages.filter(({ from, to }) => from !== to && trace.servers[to - 1]);

// Returns the log index that a move is about, or Infinity for the end of the longest log.
function indexOfInterest({ kind, event, after, request, logIndex }) {
  if (kind === "commit" || kind === "notification") return after.commitIndex;
  if (kind === "rejection") return request.body.prevLogIndex;
  return event.before && event.log ? event.log.kept + 1 : logIndex ?? Infinity;
}

// Returns the value of x after the entries that a server has applied. A crash erases it.
function valueOn({ role, log, applied = 0 }) {
  if (role === "down") return undefined;
  return log.entries.slice(0, applied).findLast(({ command }) => command.startsWith("put x "))?.command.slice("put x ".length);
}

function drawValue(offset, value, isSketch) {
  const { group, text } = picture.values[offset], server = serverElements[offset].group;
  setText(text, `x = ${value}`);
  group.classList.toggle("absent", value === undefined);
  server.classList.toggle("absent", isSketch && value === undefined);
  const label = isSketch ? `S${offset + 1}` : server.getAttribute("aria-label");
  setAttributes(server, { "aria-label": value === undefined ? label : `${label}, x = ${value}` });
}

// Draws a labeled band around each pair of servers.
function drawQuorums(quorums) {
  picture.quorums.replaceChildren();
  quorums.forEach(({ servers, label }, offset) => {
    const [one, other] = servers.map((number) => ringPosition(number - 1, trace.servers.length));
    const group = addElement("g", picture.quorums, `quorum quorum-${offset + 1}`);
    setAttributes(group, { role: "img", "aria-label": `${nameServers(servers)} ${label}` });
    setAttributes(addElement("line", group), { x1: one.x, y1: one.y, x2: other.x, y2: other.y });
    // The label sits toward the band's outer edge, clear of the values.
    const [x, y] = [(one.x + other.x) / 2, (one.y + other.y) / 2];
    setAttributes(addElement("text", group, "", label), { x: x + (x - 260) * 0.3, y: y + (y - 245) * 0.6 });
  });
}

// Moves messages along their links and leaves them there. A reply starts once its request is in.
function flyMessages(messages) {
  const flight = picture.flight += 1, began = performance.now();
  const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
  const draw = () => {
    if (flight !== picture.flight) return;
    const elapsed = isStill ? Infinity : (performance.now() - began) / FLIGHT_MILLISECONDS;
    drawMessages(messages.flatMap((message, offset) => {
      const fraction = Math.min(1, messages.some(({ number }) => number === message.answers) ? elapsed - 1 : elapsed);
      const lost = neverArrives(message);
      // A message stays behind an earlier one on the same link, which it would otherwise hide.
      const isSecond = messages.slice(0, offset).some(({ from, to }) => from === message.from && to === message.to);
      return fraction < 0 ? []
        : { ...messageSymbol(message), key: message.number, lost, isFinished: fraction === 1, progress: fraction * (isSecond ? 0.62 : lost ? 0.5 : 0.8) };
    }));
    if (messages.length && elapsed < 2) requestAnimationFrame(draw);
  };
  draw();
}
