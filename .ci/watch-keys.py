"""Tries the keys, signals and job control of `workbook watch`, on a clone whose chapters 1 and 2 are done.

What its screens say is in `.ci/weekends`.
"""

from __future__ import annotations

import json
import os
import signal
import time
from pathlib import Path

from pseudo_terminal import PROMPT, Terminal

STATE = Path("Chapters/03-Elections/State.swift")
HINTS = Path(".workbook/hints.json")
FOOTER = "Watching Chapters/03-Elections. Save to regrade, h for a hint, q to quit."
PLAIN_FOOTER = "press Ctrl-C to stop."
PASTE = "echo the quick $((6 * 7))\n" * 40


def save(terminal: Terminal, text: str, *expected: str) -> None:
    terminal.forget()
    STATE.write_text(text)
    terminal.expect(*expected)


def expect_exit(terminal: Terminal, code: int) -> None:
    terminal.expect(PROMPT)
    assert terminal.is_restored
    earlier = terminal.output
    terminal.type("echo code=$?\n", f"code={code}", PROMPT)
    assert "quick 42" not in earlier + terminal.output and "not found" not in earlier + terminal.output


def reports_the_last_step_first(terminal: Terminal) -> None:
    wrong = STATE.read_text().replace('todo("3.1 Adopting a higher term")', "currentTerm = term")
    STATE.write_text(wrong)
    terminal.type("workbook watch\n", "Next: fix 3.1", FOOTER)
    save(terminal, wrong + "\n", FOOTER)
    assert any("✗ 3.1" in screen and "still being graded" in screen for screen in terminal.screen.cleared)
    terminal.type("Q")
    expect_exit(terminal, 0)


def ignores_pasted_text(terminal: Terminal) -> None:
    terminal.type("workbook watch\n", FOOTER)
    assert terminal.screen.marks_pastes
    for paste in [f"\x1b[200~{PASTE}\x1b[201~", "\x1b[200~q\x1b[201~", "\x1b[200~h\x1b[201~", PASTE, "q\n"]:
        terminal.type(paste)
        # Grading the save takes longer than the pause that ends a key.
        save(terminal, STATE.read_text() + f"\nlet unused{len(STATE.read_text())} = 0", FOOTER)
    assert not HINTS.exists()
    terminal.type("H", "hint 1 of 3", FOOTER)
    assert json.loads(HINTS.read_text()) == {"3.1": 1}
    # Ctrl-C in the middle of a paste still stops it, but the shell gets none of the rest.
    terminal.type(PASTE + "\x03" + PASTE)
    expect_exit(terminal, 130)


def restores_the_terminal_after_signals(terminal: Terminal) -> None:
    terminal.type("workbook watch\n", FOOTER)
    for _ in range(2):
        assert not terminal.is_restored
        terminal.type("\x1a", "Stopped", PROMPT)
        assert terminal.is_restored
        terminal.type("fg\n", FOOTER)
    terminal.type("h", "hint 2 of 3")
    terminal.type("\x03")
    expect_exit(terminal, 130)
    terminal.type("workbook watch\n", FOOTER)
    os.killpg(os.tcgetpgrp(terminal.descriptor), signal.SIGTERM)
    expect_exit(terminal, 130)


def leaves_the_next_command_to_the_shell(terminal: Terminal) -> None:
    for key in ["\x03", "\x1a"]:
        terminal.type("workbook watch\n", FOOTER)
        terminal.type(key)
        # After `q`, typing at this pace would count as the rest of a word.
        for letter in "echo $((6 * 7))nd\n":
            time.sleep(0.25)
            os.write(terminal.descriptor, letter.encode())
        terminal.expect("42nd")
    terminal.type("fg\n", FOOTER)
    terminal.type("q")
    expect_exit(terminal, 0)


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
    save(terminal, STATE.read_text() + "\n", PLAIN_FOOTER)
    assert terminal.is_restored
    terminal.type("fg\n", FOOTER)
    terminal.type("q")
    expect_exit(terminal, 0)


def follows_saves_after_a_restart(terminal: Terminal) -> None:
    terminal.type("workbook watch\n", FOOTER)
    Path("Sources/Commands/subcommands/Subcommands.swift").touch()
    save(terminal, STATE.read_text() + "\n", "rebuilding the workbook")
    terminal.expect(FOOTER)
    Path("Chapters/02-Counter/State.swift").touch()
    terminal.expect("Watching Chapters/02-Counter")
    terminal.type("q")
    expect_exit(terminal, 0)


def main() -> None:
    terminal = Terminal()
    for check in [
        reports_the_last_step_first,
        ignores_pasted_text,
        restores_the_terminal_after_signals,
        leaves_the_next_command_to_the_shell,
        leaves_the_keys_to_others,
        follows_saves_after_a_restart,
    ]:
        check(terminal)
        print(check.__name__.replace("_", " "), flush=True)


if __name__ == "__main__":
    main()
