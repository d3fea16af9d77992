// The dashboard for a cluster of real processes. It redraws on every update from the workbook.

Object.assign(actions, serverActions(sendCommand), { l: () => sendCommand("kill leader") });
addListeners();

// Commands are split at whitespace, as in the terminal, so a key can't contain whitespace.
function submitStoreCommand(verb) {
  const [key, value] = [byId("key").value.trim(), byId("value").value.trim()];
  if (!key || (verb === "put" && !value)) {
    return showResult(false, verb === "put" ? "`put` needs a key and a value." : `\`${verb}\` needs a key.`);
  }
  if (/\s/.test(key)) return showResult(false, "A key entered here can't contain spaces.");
  return sendCommand(verb === "put" ? `put ${key} ${value}` : `${verb} ${key}`);
}

byId("form").addEventListener("submit", (event) => {
  event.preventDefault();
  submitStoreCommand("put");
});
byId("get").addEventListener("click", () => submitStoreCommand("get"));
byId("delete").addEventListener("click", () => submitStoreCommand("delete"));

// MARK: Animation

// Each new message is animated once, slowly enough to follow, and timers keep running between
// updates. With reduced motion, messages appear halfway along and timers change only on an update.
const FLIGHT_MS = 300, CROSS_MS = 300, MAX_IN_FLIGHT = 300;
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
let inFlight = [], seenIDs = new Set(), lastUpdateTime = 0, isAnimating = false;

function addMessages(messages) {
  for (const message of messages) {
    if (seenIDs.has(message.id) || inFlight.length >= MAX_IN_FLIGHT) continue;
    inFlight.push({ ...message, key: message.id, start: performance.now() });
  }
  seenIDs = new Set(messages.map((message) => message.id));
  if (!isAnimating) animate();
}

function animate() {
  const now = performance.now();
  const isStatic = reducedMotion.matches;
  inFlight = inFlight.filter((message) =>
    now - message.start < FLIGHT_MS + (message.lost || isStatic ? CROSS_MS : 0));
  drawMessages(inFlight.map((message) => {
    const fraction = Math.min(1, (now - message.start) / FLIGHT_MS);
    return { ...message, isFinished: fraction === 1,
      progress: message.progress ?? (isStatic || message.lost ? 0.5 : 1) * (isStatic ? 1 : fraction) };
  }));
  const elapsed = isStatic ? 0 : now - lastUpdateTime;
  cluster.servers.forEach((server, index) => drawTimer(server, index, elapsed));
  isAnimating = inFlight.length > 0
    || (!isStatic && cluster.servers.some(({ timer }) => timer && timer.left > elapsed));
  if (isAnimating) requestAnimationFrame(animate);
}

// MARK: Updates

// Describes each server's configuration. A removed server may not know that it was removed, so the
// leader's configuration decides who is voting.
function addMembership(servers) {
  const [leader] = servers.filter(({ view }) => view.state === "leader").sort((a, b) => b.view.term - a.view.term);
  for (const server of servers.filter(({ configuration }) => configuration)) {
    const voters = leader?.configuration ?? server.configuration;
    server.membership = voters.includes(server.view.server) ? "voting" : "non-voting";
    server.configurationText = formatServers(server.configuration);
  }
}

const events = new EventSource("/events");
events.onmessage = (event) => {
  const next = JSON.parse(event.data);
  if (!next.servers) return;
  cluster = next;
  addMembership(cluster.servers);
  lastUpdateTime = performance.now();
  renderLeaderStatus();
  draw();
  setText(byId("legend"), cluster.messages
    ? "◆V is a RequestVote and ■A is an AppendEntries. Hollow shapes are replies, and ✗ marks a lost message."
      + (cluster.servers.some((server) => server.snapshot) ? " " + SNAPSHOT_LEGEND : "")
    : "Individual messages aren't drawn because the servers don't report them.");
  addMessages(cluster.messages || []);
};
events.onerror = () => {
  byId("status").className = "lost";
  setText(byId("status"), events.readyState === EventSource.CLOSED
    ? "The workbook rejected the connection: either it has exited or too many pages are open. Reload to try again."
    : "The workbook isn't responding: it's busy or has exited. Retrying…");
};
