// Plays a winning list of moves on the flawed servers and on correct ones, side by side.

/**
 * `decisiveMove` is the number of the move at which the missing rule makes the difference.
 * @typedef {{ flawed: PuzzleFrame[], correct: PuzzleFrame[], decisiveMove: number | null, verdict: string,
 *   lesson: string }} PuzzleComparison
 */

/** How long a move stays on the screen, in milliseconds. */
const STEP_TIME = 900, DECISIVE_STEP_TIME = 4000;
const replay = { /** @type {PuzzleComparison} */ comparison: null, /** @type {string[]} */ moves: [], position: 0, timer: 0 };

/** @type {(comparison: PuzzleComparison, moves: string[]) => void} */
function startReplay(comparison, moves) {
  Object.assign(replay, { comparison, moves });
  setText(byId("verdict"), comparison.verdict);
  setText(byId("lesson"), comparison.lesson);
  byId("steps").replaceChildren();
  moves.forEach((move, position) => {
    const button = addElement("button", byId("steps"), isDecisive(position) ? "decisive" : "", String(position + 1));
    setAttributes(button, { type: "button", "aria-label": `Move ${position + 1}: ${move}` });
    button.addEventListener("click", () => showReplayStep(position));
  });
  if (prefersStillness()) showReplayStep(moves.length - 1);
  else playReplayFrom(0);
}

/** @type {(position: number) => boolean} */
const isDecisive = (position) => position + 1 === replay.comparison.decisiveMove;

function stopReplay() { clearTimeout(replay.timer); }

/** @type {(position: number) => void} */
function playReplayFrom(position) {
  showReplayStep(position);
  if (position + 1 === replay.moves.length) return;
  replay.timer = setTimeout(() => playReplayFrom(position + 1), isDecisive(position) ? DECISIVE_STEP_TIME : STEP_TIME);
}

/**
 * Shows both clusters after a move, and stays there.
 * @type {(position: number) => void}
 */
function showReplayStep(position) {
  stopReplay();
  if (position < 0 || position >= replay.moves.length) return;
  replay.position = position;
  [...byId("steps").children].forEach((button, offset) => setAttributes(button, { "aria-current": offset === position }));
  setText(byId("step-label"), `Move ${position + 1}: ${replay.moves[position]}${isDecisive(position) ? ". This is where the rule matters." : ""}`);
  for (const side of ["flawed", "correct"]) {
    const frame = replay.comparison[side][position];
    drawLogsAndClients(byId(`${side}-state`), frame);
    setText(byId(`${side}-sentence`), frame.sentence);
  }
}
