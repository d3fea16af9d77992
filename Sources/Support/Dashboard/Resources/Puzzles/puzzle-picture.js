// Draws a puzzle's cluster after one move: the servers, their logs, the clients and the messages.

/**
 * `overwritten` names the writes that the move removed from the log, and `hasLoss` says that one was committed.
 * An exchange's `letter` names the last write that its request carries.
 * @typedef {{ role: string, term: number, commit: number, log: { term: number, command: string }[],
 *   overwritten: string[], hasLoss: boolean }} PuzzleServer
 * @typedef {{ write: string, status: "waiting" | "done" | "lost", text: string }} PuzzleClient
 * @typedef {{ kind: string, from: number, to: number, isAccepted: boolean, letter: string | null }} PuzzleExchange
 * @typedef {{ servers: PuzzleServer[], clients: PuzzleClient[], messages: PuzzleExchange[], sentence: string,
 *   hasEffect: boolean }} PuzzleFrame
 */

/** The time for one message, and the most for all of a move's messages, in milliseconds. */
const HOP_TIME = 400, MAX_FLIGHT_TIME = 1600;
let latestFlight = 0;

/** @type {() => boolean} */
const prefersStillness = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** @type {(onSelect: (server: number) => void) => void} */
function buildPuzzleRing(onSelect) {
  buildRing(3, { onSelect, lineOffsets: [-22, 6, 32], size: 1, radii: [225, 105] });
  setAttributes(byId("ring"), { viewBox: "-20 62 560 316" });
}

/** @type {(frame: PuzzleFrame) => void} */
function drawPuzzleRing(frame) {
  cluster = { store: [], servers: frame.servers.map(({ role, term, hasLoss }, index) =>
    ({ view: { server: index + 1, state: role, term, commit: null }, cut: [], hasViolation: hasLoss })) };
  cluster.servers.forEach((server, index) => {
    drawServer(server, index, undefined);
    const { state, term } = server.view;
    setAttributes(serverElements[index].group, { "aria-label": `S${index + 1}, ${state}, term ${term}` });
  });
  links.forEach(drawLink);
  flyExchanges(frame.messages);
}

/**
 * Sends each request and then its reply, and leaves the last pair on its link.
 * @type {(exchanges: PuzzleExchange[]) => void}
 */
function flyExchanges(exchanges) {
  const flight = latestFlight += 1, began = performance.now(), hopCount = 2 * exchanges.length;
  const hopTime = Math.min(HOP_TIME, MAX_FLIGHT_TIME / hopCount);
  const draw = () => {
    if (flight !== latestFlight) return;
    if (!exchanges.length) return drawMessages([]);
    const hops = prefersStillness() ? hopCount : Math.min(hopCount, (performance.now() - began) / hopTime);
    const round = Math.min(exchanges.length - 1, Math.floor(hops / 2));
    const { kind, from, to, isAccepted, letter } = exchanges[round];
    const pair = [
      { kind, from, to, letter, description: kind },
      { kind, from: to, to: from, reply: true, letter: isAccepted ? "✓" : "–", description: isAccepted ? "accepted" : "rejected" },
    ];
    drawMessages(pair.flatMap((message, offset) => {
      const fraction = Math.min(1, hops - 2 * round - offset);
      return fraction < 0 ? [] : { ...message, key: `${flight} ${round} ${offset}`, progress: 0.8 * fraction };
    }));
    if (hops < hopCount) requestAnimationFrame(draw);
  };
  draw();
}

/**
 * Draws a row for each server's log, and one for the clients.
 * @type {(parent: Element, frame: PuzzleFrame) => void}
 */
function drawLogsAndClients(parent, frame) {
  parent.replaceChildren();
  frame.servers.forEach((server, index) => addLogRow(parent, server, index + 1));
  const row = addElement("div", parent, "row clients");
  addElement("strong", row, "", "Clients");
  const list = addElement("div", row, "items");
  if (!frame.clients.length) addElement("span", list, "none", "no writes yet");
  for (const { write, status, text } of frame.clients) addElement("span", list, `client ${status}`, `${write}: ${text}`);
}

/** @type {(parent: Element, server: PuzzleServer, number: number) => void} */
function addLogRow(parent, { role, term, commit, log, overwritten, hasLoss }, number) {
  const row = addElement("div", parent, "row");
  const name = addElement("strong", row, "", `S${number} `);
  addElement("span", name, `role ${role}`, `${role}, term ${term}`);
  const cells = addElement("div", row, "items");
  if (!log.length) addElement("span", cells, "none", "empty log");
  log.forEach((entry, offset) => addLogCell(cells, entry, offset + 1, commit));
  if (!overwritten.length) return;
  addElement("span", cells, hasLoss ? "overwritten lost" : "overwritten", `✕ ${overwritten.join(", ")} overwritten`);
}
