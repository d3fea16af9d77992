"""Plays a learner's actions in a terminal, and compares each screen with its transcript.

Run it from the root of a built clone. In a transcript, `----` ends a group of actions, and the rows
of the screen follow, each after a `|`. The edits in a group are saved together. The time in a
backup's name is masked.

    window COLUMNS ROWS        Open a terminal of this size. The first one is 80 by 24.
    write STEP...              Write the solution's code for these steps.
    replace CHAPTER OLD NEW    Replace text that occurs once in the chapter's State.swift.
    type COMMAND               Enter a command at the shell's prompt.
    press KEY                  Press a key in `watch`.
    elsewhere COMMAND          Run a workbook command in another terminal.
"""

from __future__ import annotations

import argparse
import difflib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from pseudo_terminal import PROMPT, Terminal

FOOTER = "h for a hint, q to quit."
TIMESTAMP = re.compile(r"\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d")
TAKE_STEP = Path(__file__).resolve().with_name("take-step.py")


class Learner:
    def __init__(self, drafts: Path) -> None:
        #: A copy of the chapters with the edits that haven't been saved yet.
        self.drafts = drafts
        (drafts / "Solutions").symlink_to(Path("Solutions").resolve())
        self.edited: list[Path] = []
        self.terminal = Terminal()

    @property
    def is_watching(self) -> bool:
        return self.terminal.screen.text.rstrip().endswith(FOOTER)

    def draft(self, chapter: str) -> Path:
        [state] = Path("Chapters").glob(f"{int(chapter):02}-*/State.swift")
        if state not in self.edited:
            (self.drafts / state.parent).mkdir(parents=True, exist_ok=True)
            shutil.copy(state, self.drafts / state)
            self.edited.append(state)
        return self.drafts / state

    def act(self, line: str) -> None:
        action, *arguments = shlex.split(line)
        if action == "window":
            os.close(self.terminal.descriptor)
            self.terminal = Terminal(*map(int, arguments))
        elif action == "write":
            for step in arguments:
                self.draft(step.split(".")[0])
                subprocess.run([sys.executable, TAKE_STEP, step], cwd=self.drafts, check=True)
        elif action == "replace":
            chapter, old, new = arguments
            draft = self.draft(chapter)
            assert draft.read_text().count(old) == 1, f"This must match once: {line}"
            draft.write_text(draft.read_text().replace(old, new))
        elif action in ("type", "press"):
            self.save()
            self.terminal.type(" ".join(arguments) + ("\n" if action == "type" else ""))
            self.wait()
        else:
            assert action == "elsewhere", f"Unknown action: {line}"
            self.save()
            self.terminal.forget()
            subprocess.run([f".build/bin/{arguments[0]}", *arguments[1:]], check=True, capture_output=True)
            self.wait()

    def save(self) -> None:
        for state in self.edited:
            self.terminal.forget()
            state.write_text((self.drafts / state).read_text())
            if self.is_watching:
                self.wait()
        self.edited = []

    def wait(self) -> None:
        def is_settled() -> bool:
            output = self.terminal.output
            return output.endswith(PROMPT) or output.endswith("\n") and "\x1b[2J" in output and self.is_watching

        self.terminal.wait_until(is_settled, "a result or a prompt")


def play(transcript: str, learner: Learner) -> str:
    lines: list[str] = []
    for line in transcript.splitlines():
        if line.startswith("|"):
            continue
        lines.append(line)
        if line == "----":
            learner.save()
            screen = TIMESTAMP.sub("YYYY-MM-DDThh-mm-ss", learner.terminal.screen.text)
            lines += [f"| {row}".rstrip() for row in screen.rstrip().split("\n")]
        elif line and not line.startswith("#"):
            learner.act(line)
    return "\n".join(lines) + "\n"


def play_from_skeletons(transcript: str) -> str:
    changes = subprocess.check_output(["git", "status", "--porcelain", "--", "Chapters/*.swift"])
    if changes or Path(".workbook").exists():
        sys.exit("This needs the chapters as they're committed, and no .workbook folder.")
    with tempfile.TemporaryDirectory() as drafts:
        learner = Learner(Path(drafts))
        try:
            return play(transcript, learner)
        finally:
            os.close(learner.terminal.descriptor)
            subprocess.run(["git", "checkout", "-q", "--", "Chapters/*.swift"], check=True)
            shutil.rmtree(".workbook", ignore_errors=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--record", action="store_true", help="replace the transcript's screens")
    parser.add_argument("transcript", type=Path)
    arguments = parser.parse_args()
    expected: str = arguments.transcript.read_text()
    actual = play_from_skeletons(expected)
    if arguments.record:
        arguments.transcript.write_text(actual)
    elif actual != expected:
        sys.exit("\n".join(difflib.unified_diff(expected.split("\n"), actual.split("\n"), lineterm="")))
    print(f"{actual.splitlines().count('----')} screens {'recorded' if arguments.record else 'match'}")


if __name__ == "__main__":
    main()
