// Explains each of the picture's symbols at the stop where it first appears, and lists it from then on.

/** @typedef {{ kind: string, messages: object[], index: number, sketch?: object }} SymbolStop */
/** @typedef {{ hasLogs: boolean, servers: object[] }} SymbolRun */
/** @typedef {(stop: SymbolStop, run: SymbolRun) => boolean} IsDrawn */

/** @type {(isMatch: (symbol: { kind: string, letter?: string, isLost: boolean }) => boolean) => IsDrawn} */
const drawsMessage = (isMatch) => (stop) =>
  visibleMessages(stop).some((message) => isMatch({ ...messageSymbol(message), isLost: neverArrives(message) }));

/** @type {(kind: string) => IsDrawn} */
const drawsRequest = (kind) => drawsMessage((symbol) => symbol.kind === kind && !symbol.letter && !symbol.isLost);

/** @type {(isMatch: (state: { commit: number, log: { count: number } }) => boolean) => IsDrawn} */
const drawsState = (isMatch) => (stop, run) => run.hasLogs && !stop.sketch && run.servers.some((server) => isMatch(stateAt(server, stop.index)));

/** @type {[meaning: string, isDrawn: IsDrawn][]} */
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

/**
 * Returns the position of the first stop that draws each symbol, or -1 if there's none.
 * @type {(run: SymbolRun, stops: SymbolStop[]) => number[]}
 */
const firstSymbolStops = (run, stops) => SYMBOLS.map(([, isDrawn]) => stops.findIndex((stop) => isDrawn(stop, run)));

/** @type {(firstStops: number[], position: number) => void} */
function renderSymbols(firstStops, position) {
  /** @type {(isMatch: (first: number) => boolean) => string} */
  const meanings = (isMatch) => SYMBOLS.filter((_, offset) => isMatch(firstStops[offset])).map(([meaning]) => meaning).join(" ");
  setText(byId("new-symbols"), meanings((first) => first === position));
  setText(byId("known-symbols"), meanings((first) => first >= 0 && first < position));
}
