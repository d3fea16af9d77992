// The puzzles' page. It keeps each board's moves, sends them to the workbook, and draws the response.

/**
 * @typedef {{ label: string, server: number, kind: string, caption: string, keys: string }} PuzzleChoice
 * @typedef {{ titles: string[], brief: string[][], hints: string[], choices: PuzzleChoice[], moves: string[],
 *   frame: PuzzleFrame, progress: string, call: string | null, code: string, comparison: PuzzleComparison | null }} PuzzleView
 */

/**
 * Session storage survives a reload, and each tab has its own.
 * @type {{ board: number, moves: Record<number, string[]>, solved: Record<number, boolean> }}
 */
const saved = { board: 1, moves: {}, solved: {}, ...JSON.parse(sessionStorage.getItem("puzzles") ?? "{}") };
/** @type {PuzzleView} */
let shownView = null;
let hintCount = 0, typedKeys = "", lastRequest = Promise.resolve();

/**
 * Changes a board's moves once the earlier requests are answered, so that quick clicks all count.
 * @param {(moves: string[]) => string[]} change
 * @param {number} [board] The board to open, if it isn't the current one.
 */
function changeMoves(change, board) {
  lastRequest = lastRequest.then(async () => {
    const number = board ?? saved.board;
    const { view, said, error } = await postCommand(`${number}: ${change(saved.moves[number] ?? []).join("; ")}`);
    byId("error").hidden = !!view;
    if (!view) return setText(byId("error"), error ?? said.join(" "));
    remember(number, view);
    drawView(view);
  });
}

/** @type {(board: number, view: PuzzleView) => void} */
function remember(board, view) {
  if (board !== saved.board) {
    hintCount = 0;
    scrollTo(0, 0);
  }
  saved.board = board;
  saved.moves[board] = view.moves;
  saved.solved[board] ||= !!view.comparison;
  sessionStorage.setItem("puzzles", JSON.stringify(saved));
}

/** @type {(move: string) => void} */
const playMove = (move) => changeMoves((moves) => (shownView.comparison ? moves : [...moves, move]));
const undoMove = () => changeMoves((moves) => moves.slice(0, -1));
/** @type {(board: number) => void} */
const openBoard = (board) => changeMoves((moves) => moves, board);

/** @type {(view: PuzzleView) => void} */
function buildControls({ titles, choices }) {
  titles.forEach((_, offset) => {
    const button = addElement("button", byId("boards"));
    setAttributes(button, { type: "button" });
    button.addEventListener("click", () => openBoard(offset + 1));
  });
  for (const server of new Set(choices.map((choice) => choice.server))) {
    const row = addElement("tr", byId("choice-rows"));
    setAttributes(addElement("th", row, "", `S${server}`), { scope: "row" });
    for (const kind of new Set(choices.map((choice) => choice.kind))) {
      const cell = addElement("div", addElement("td", row));
      for (const { label, caption, keys } of choices.filter((choice) => choice.server === server && choice.kind === kind)) {
        const button = addElement("button", cell, kind, caption);
        setAttributes(button, { type: "button", "aria-label": label, title: `${label} (${keys})` });
        button.addEventListener("click", () => playMove(label));
      }
    }
  }
}

/** @type {(view: PuzzleView) => void} */
function drawView(view) {
  if (!shownView) buildControls(view);
  shownView = view;
  const { frame, comparison } = view;
  const isFocusInPlay = ["choices", "victory", "comparison"].some((id) => byId(id).contains(document.activeElement));
  showComparison(false);
  drawHeader(view);
  drawPuzzleRing(frame);
  drawLogsAndClients(byId("state"), frame);
  setText(byId("sentence"), frame.sentence);
  byId("story").className = comparison ? "lost" : frame.hasEffect ? "" : "no-effect";
  setText(byId("progress"), view.progress);
  byId("choices").hidden = !!comparison;
  byId("victory").hidden = !comparison;
  // The focus mustn't be left on a button that has just been hidden.
  if (isFocusInPlay && comparison) byId("compare").focus();
  for (const id of ["undo", "restart"]) setAttributes(byId(id), { "aria-disabled": !view.moves.length });
  setText(byId("code"), view.code);
  setText(byId("call"), view.call ?? "");
  setText(byId("copy"), "Copy");
  byId("paste").hidden = !view.call;
  drawHints();
}

/** @type {(view: PuzzleView) => void} */
function drawHeader({ titles, brief }) {
  titles.forEach((title, offset) => {
    const button = byId("boards").children[offset];
    setText(button, `${offset + 1}. ${title}${saved.solved[offset + 1] ? " ✓" : ""}`);
    setAttributes(button, { "aria-current": offset + 1 === saved.board });
  });
  byId("brief").replaceChildren();
  for (const [term, text] of brief) {
    addElement("dt", byId("brief"), "", term);
    addElement("dd", byId("brief"), "", text);
  }
}

function drawHints() {
  const hints = shownView.comparison ? [] : shownView.hints;
  byId("hint").hidden = !hints.length;
  setText(byId("hint-caption"), hintCount === 0 ? "Hint" : hintCount < hints.length ? "Another hint" : "Hide the hint");
  setText(byId("hint-text"), hints[hintCount - 1] ?? "");
}

function showNextHint() {
  hintCount = (hintCount + 1) % (shownView.hints.length + 1);
  drawHints();
}

/** @type {(isShown: boolean) => void} */
function showComparison(isShown) {
  byId("game").hidden = isShown;
  byId("comparison").hidden = !isShown;
  if (!isShown) return stopReplay();
  setText(byId("next-board"), `Next: ${shownView.titles[saved.board]} →`);
  startReplay(shownView.comparison, shownView.moves);
  byId("steps").querySelector("button").focus();
}

/**
 * Points out a server's moves, for someone who has clicked the server itself.
 * @type {(server: number) => void}
 */
function selectServer(server) {
  byId("choice-rows").children[server - 1]?.querySelector("button").focus();
}

async function copyCode() {
  // If the browser denies access to the clipboard, the code is at least selected.
  getSelection().selectAllChildren(byId("code"));
  await navigator.clipboard.writeText(shownView.code);
  setText(byId("copy"), "Copied");
}

/** @type {(event: KeyboardEvent) => void} */
function handlePuzzleKey({ key, ctrlKey, metaKey, altKey }) {
  if (ctrlKey || metaKey || altKey || !shownView || key === "Shift") return;
  if (!byId("comparison").hidden) {
    // A presenter's clicker sends Page Up and Page Down.
    const direction = { ArrowLeft: -1, PageUp: -1, ArrowRight: 1, PageDown: 1 }[key];
    if (direction) showReplayStep(replay.position + direction);
    return;
  }
  if (key === "u") undoMove();
  if (key === "h") showNextHint();
  typedKeys = /^\d$/.test(key) ? typedKeys + key : key;
  const choice = shownView.choices.find(({ keys }) => keys === typedKeys);
  if (choice) playMove(choice.label);
}

buildPuzzleRing(selectServer);
byId("undo").addEventListener("click", undoMove);
byId("restart").addEventListener("click", () => changeMoves(() => []));
byId("hint").addEventListener("click", showNextHint);
byId("copy").addEventListener("click", copyCode);
byId("compare").addEventListener("click", () => showComparison(true));
byId("back").addEventListener("click", () => openBoard(saved.board));
byId("next-board").addEventListener("click", () => openBoard(saved.board + 1));
document.addEventListener("keydown", handlePuzzleKey);
openBoard(saved.board);
