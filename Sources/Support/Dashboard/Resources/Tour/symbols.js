// Explains each of the picture's symbols at the stop where it first appears, and lists it from then on.

/** @typedef {{ kind: string, messages: object[], index: number, sketch?: object }} SymbolStop */

/** @type {(isMatch: (symbol: { kind: string, letter?: string, isLost: boolean }) => boolean) => (stop: SymbolStop) => boolean} */
const drawsMessage = (isMatch) => (stop) =>
  visibleMessages(stop).some((message) => isMatch({ ...messageSymbol(message), isLost: neverArrives(message) }));

/** @type {(kind: string) => (stop: SymbolStop) => boolean} */
const drawsRequest = (kind) => drawsMessage((symbol) => symbol.kind === kind && !symbol.letter && !symbol.isLost);

/** @type {(isMatch: (state: { commit: number, log: { count: number } }) => boolean) => (stop: SymbolStop) => boolean} */
const drawsState = (isMatch) => (stop) => trace.hasLogs && !stop.sketch && trace.servers.some((server) => isMatch(stateAt(server, stop.index)));

/** @type {[meaning: string, isDrawn: (stop: SymbolStop) => boolean][]} */
const SYMBOLS = [
  ["A message marked V asks for a vote.", drawsRequest("RequestVote")],
  ["✓ is a reply that says yes.", drawsMessage(({ letter, isLost }) => letter === "✓" && !isLost)],
  ["– is a reply that says no.", drawsMessage(({ letter, isLost }) => letter === "–" && !isLost)],
  ["♥ is a heartbeat.", drawsRequest("heartbeat")],
  ["A message marked A carries log entries.", drawsRequest("AppendEntries")],
  ["✕ is a lost message.", drawsMessage(({ isLost }) => isLost)],
  ["A dashed entry isn't known to be committed.", drawsState(({ commit, log }) => log.count > commit)],
  ["A solid entry is committed.", drawsState(({ commit }) => commit > 0)],
  ["A dashed red line is a partition.", ({ kind }) => kind === "partition"],
];

/** @type {(stops: SymbolStop[], position: number) => void} */
function renderSymbols(stops, position) {
  const firstStops = SYMBOLS.map(([, isDrawn]) => stops.findIndex(isDrawn));
  /** @type {(isMatch: (first: number) => boolean) => string} */
  const meanings = (isMatch) => SYMBOLS.filter((_, offset) => isMatch(firstStops[offset])).map(([meaning]) => meaning).join(" ");
  setText(byId("new-symbols"), meanings((first) => first === position));
  setText(byId("known-symbols"), meanings((first) => first >= 0 && first < position));
}
