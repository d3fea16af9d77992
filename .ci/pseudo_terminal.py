"""A shell in a pseudo-terminal, with the clone's `workbook` on its PATH.

The shell is dash, because bash would repair the terminal's settings if `watch` didn't.
"""

from __future__ import annotations

import codecs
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

PROMPT = "ready> "
TOKEN = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]|.", re.DOTALL)
UNFINISHED_ESCAPE = re.compile(r"\x1b(\[[0-9;?]*)?\Z")


class Screen:
    """The text in a terminal. It knows only the control sequences that the workbook prints."""

    def __init__(self, width: int, height: int) -> None:
        self.width = width
        self.height = height
        self.rows = [""]
        self.column = 0
        self.marks_pastes = False
        #: What was visible each time that the screen was cleared.
        self.cleared: list[str] = []
        self.pending = ""

    @property
    def text(self) -> str:
        return "\n".join(row.rstrip() for row in self.rows)

    def add(self, text: str) -> None:
        text = self.pending + text
        unfinished = UNFINISHED_ESCAPE.search(text)
        self.pending = unfinished[0] if unfinished else ""
        for token in TOKEN.findall(text.removesuffix(self.pending)):
            self.apply(token)

    def apply(self, token: str) -> None:
        if token == "\x1b[2J":
            self.cleared.append(self.text)
            self.rows = [""]
        elif token == "\x1b[2K":
            self.rows[-1] = ""
        elif token in ("\x1b[?2004h", "\x1b[?2004l"):
            self.marks_pastes = token.endswith("h")
        elif token in ("\r", "\x1b[H"):
            self.column = 0
        elif token == "\n":
            self.start_row()
        elif len(token) == 1:
            if self.column == self.width:
                self.start_row()
            row = self.rows[-1].ljust(self.column)
            self.rows[-1] = row[: self.column] + token + row[self.column + 1 :]
            self.column += 1

    def start_row(self) -> None:
        self.rows = (self.rows + [""])[-self.height :]
        self.column = 0


class Terminal:
    def __init__(self, width: int = 80, height: int = 24) -> None:
        pid, self.descriptor = pty.fork()
        if pid == 0:
            # Closing the terminal must end the shell and its command, even under `nohup`.
            signal.signal(signal.SIGHUP, signal.SIG_DFL)
            path = f"{Path.cwd()}/.build/bin:{os.environ['PATH']}"
            os.execvpe("dash", ["dash", "-i"], {**os.environ, "PATH": path, "PS1": PROMPT, "TERM": "xterm"})
        fcntl.ioctl(self.descriptor, termios.TIOCSWINSZ, struct.pack("4H", height, width, 0, 0))
        self.screen = Screen(width, height)
        self.decoder = codecs.getincrementaldecoder("utf-8")(errors="replace")
        #: What has been printed since `forget`.
        self.output = ""
        self.expect(PROMPT)
        self.settings = termios.tcgetattr(self.descriptor)

    @property
    def is_restored(self) -> bool:
        return termios.tcgetattr(self.descriptor) == self.settings and not self.screen.marks_pastes

    def forget(self) -> None:
        self.output = ""
        self.screen.cleared = []

    def wait_until(self, condition: Callable[[], bool], description: str) -> None:
        deadline = time.monotonic() + 900
        while not condition():
            assert time.monotonic() < deadline, f"Expected {description} in:\n{self.screen.text}"
            if select.select([self.descriptor], [], [], 0.1)[0]:
                text = self.decoder.decode(os.read(self.descriptor, 1 << 16))
                self.output += text
                self.screen.add(text)

    def expect(self, *texts: str) -> None:
        """Waits until the texts have been printed since `forget`, and since the screen was cleared."""
        self.wait_until(lambda: all(text in self.output.split("\x1b[2J")[-1] for text in texts), str(texts))

    def type(self, keys: str, *expected: str) -> None:
        self.forget()
        os.write(self.descriptor, keys.encode())
        self.expect(*expected)
