"""Uses `workbook watch` in an 80 by 24 pseudo-terminal, on a clone whose chapters 1 and 2 are done.

The shell is dash, because bash would repair the terminal's settings if `watch` didn't.
"""

from __future__ import annotations

import fcntl
import os
import pty
import re
import select
import signal
import struct
import termios
import time
from collections.abc import Callable
from pathlib import Path

STATE = Path("Chapters/03-Elections/State.swift")
SOLUTION = Path("Solutions/03-Elections/State.swift").read_text()
FOOTER = "Watching Chapters/03-Elections. Save to regrade, h for a hint, q to quit."
PLAIN_FOOTER = "press Ctrl-C to stop."
PROMPT = "ready> "


class Terminal:
    def __init__(self) -> None:
        pid, self.descriptor = pty.fork()
        if pid == 0:
            path = f"{Path.cwd()}/.build/bin:{os.environ['PATH']}"
            os.execvpe("dash", ["dash", "-i"], {**os.environ, "PATH": path, "PS1": PROMPT, "TERM": "xterm"})
        fcntl.ioctl(self.descriptor, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
        #: What has been printed since the last key or save.
        self.output = b""
        self.expect(PROMPT)
        self.settings = termios.tcgetattr(self.descriptor)

    @property
    def screens(self) -> list[str]:
        """What was visible each time that the screen was cleared, and what's visible now."""
        screens = []
        for text in self.output.decode(errors="replace").split("\x1b[2J"):
            lines = re.sub(r"\x1b\[[0-9;]*[A-Za-z]", "", text).split("\r\n")
            rows = [row for line in lines for row in re.findall(r".{1,80}|^$", line.split("\r")[-1])]
            screens.append("\n".join(rows[-24:]))
        return screens

    @property
    def is_restored(self) -> bool:
        return termios.tcgetattr(self.descriptor) == self.settings

    def wait_until(self, condition: Callable[[], bool], description: str) -> None:
        deadline = time.monotonic() + 600
        while not condition():
            assert time.monotonic() < deadline, f"Expected {description} in:\n{self.screens[-1]}"
            if select.select([self.descriptor], [], [], 0.01)[0]:
                self.output += os.read(self.descriptor, 1 << 16)

    def expect(self, *texts: str) -> None:
        self.wait_until(lambda: all(text in self.screens[-1] for text in texts), str(texts))

    def type(self, keys: str, *expected: str) -> None:
        self.output = b""
        os.write(self.descriptor, keys.encode())
        self.expect(*expected)

    def save(self, text: str, *expected: str) -> None:
        self.output = b""
        STATE.write_text(text)
        self.expect(*expected, FOOTER)

    def expect_exit(self, code: int) -> None:
        self.expect(PROMPT)
        assert self.is_restored
        self.type("echo code=$?\n", f"code={code}", PROMPT)


def with_solution(declaration: str) -> str:
    pattern = re.compile(re.escape(declaration) + r".*?\n  }\n", re.DOTALL)
    return pattern.sub(lambda _: str(pattern.findall(SOLUTION)[0]), STATE.read_text(), count=1)


def solves_three_steps(terminal: Terminal) -> None:
    terminal.type("workbook watch\n", "implement 3.1", FOOTER)
    terminal.type("h", "3.1 Adopting a higher term: hint 1 of 3", FOOTER)
    terminal.type("h", "hint 2 of 3", FOOTER)
    correct = with_solution("func observe(")
    terminal.save(correct.replace("votedFor = nil", "nonsense"), "hint 2 of 3", "nonsense")
    terminal.save(correct.replace("votedFor = nil", ""), "hint 2 of 3", "✗ 3.1")
    assert any("✗ 3.1" in screen and "still being graded" in screen for screen in terminal.screens)
    terminal.save(correct, "✓ 3.1", "implement 3.2")
    assert "hint 2 of 3" not in terminal.screens[-1]
    for level in [1, 2, 3, 1]:
        terminal.type("h", f"3.2 Granting votes: hint {level} of 3", FOOTER)
    terminal.save(with_solution("func receive(_ request: RequestVote)"), "implement 3.3")
    terminal.save(with_solution("func receive(_ request: AppendEntries)"), "✓ 3.1 to 3.3")
    terminal.type("q")
    terminal.expect_exit(0)


def restores_the_terminal_after_signals(terminal: Terminal) -> None:
    terminal.type("workbook watch\n", FOOTER)
    for _ in range(2):
        assert not terminal.is_restored
        terminal.type("\x1a", "Stopped", PROMPT)
        assert terminal.is_restored
        terminal.type("fg\n", FOOTER)
    terminal.type("h", "hint 1 of 3")
    terminal.type("\x03")
    terminal.expect_exit(130)
    terminal.type("workbook watch\n", FOOTER)
    os.killpg(os.tcgetpgrp(terminal.descriptor), signal.SIGTERM)
    terminal.expect_exit(130)


def leaves_the_keys_to_others(terminal: Terminal) -> None:
    for command in ["workbook watch | cat", "workbook watch </dev/null"]:
        terminal.type(command + "\n", PLAIN_FOOTER)
        assert terminal.is_restored
        terminal.type("\x03", PROMPT)
    terminal.type("workbook watch &\n", PLAIN_FOOTER)
    assert terminal.is_restored
    terminal.type("echo q; jobs\n", "Running")
    terminal.type("fg\n", FOOTER)
    terminal.type("\x1a", "Stopped", PROMPT)
    terminal.type("bg\n", PROMPT)
    STATE.write_text(STATE.read_text() + "\n")
    terminal.expect(PLAIN_FOOTER)
    assert terminal.is_restored
    terminal.type("fg\n", FOOTER)
    terminal.type("q")
    terminal.expect_exit(0)


def restores_the_terminal_after_a_restart(terminal: Terminal) -> None:
    terminal.type("workbook watch\n", FOOTER)
    Path("Sources/Commands/subcommands/Subcommands.swift").touch()
    terminal.save(STATE.read_text() + "\n")
    terminal.wait_until(lambda: b"rebuilding the workbook" in terminal.output, "a restart")
    terminal.expect(FOOTER)
    terminal.type("q")
    terminal.expect_exit(0)


def main() -> None:
    terminal = Terminal()
    for check in [
        solves_three_steps,
        restores_the_terminal_after_signals,
        leaves_the_keys_to_others,
        restores_the_terminal_after_a_restart,
    ]:
        check(terminal)
        print(check.__name__.replace("_", " "), flush=True)


if __name__ == "__main__":
    main()
