"""Opens the current clone in sourcekit-lsp, and prints what a learner would find wrong with it."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from fnmatch import fnmatch
from pathlib import Path

from lsp_client import JSON, Client

WEEKEND = ["01-Tasks", "02-Counter", "03-Elections", "04-Replication"]


def state(chapter: int) -> str:
    return f"Chapters/{WEEKEND[chapter - 1]}/State.swift"


def indexes_only_what_learners_need(editor: Client) -> Iterator[str]:
    editor.open(state(1))
    editor.wait_for_index()
    targets = set(re.findall(r"Preparing (\w+)", "\n".join(editor.log())))
    print(f"Indexed {len(targets)} targets in {editor.cpu_seconds():.0f} CPU seconds.")
    if "Chapter01" not in targets:
        yield "chapter 1 wasn't indexed"
    for target in sorted(targets):
        if re.fullmatch(r"CLI|Server|\w*(Runner|Curriculum|Solution)\d\d", target):
            yield f"{target} was indexed"


def shows_only_true_diagnostics(editor: Client) -> Iterator[str]:
    patterns = [
        "Chapters/*/State.swift",
        "Tests/Experiments/0[1-4]*/*.swift",
        "Tests/ChapterTests/Chapter[1-4].swift",
        # Mentors and maintainers open these too.
        "Solutions/0[1-4]*/*.swift",
        "Sources/Curriculum/04*/Graders/ReplicationChecks.swift",
        "Sources/Commands/CLI/Subcommands/CheckCommand.swift",
        "Package.swift",
    ]
    for pattern in patterns:
        paths = sorted(Path().glob(pattern))
        if not paths:
            yield f"nothing matches {pattern}"
        for path in paths:
            for item in editor.diagnostics(editor.open(str(path))):
                yield f"{path}: {item['message']}"
    tasks = editor.open(state(1))
    with editor.typed(tasks, 'todo("1.1 Sequential awaits")', "nonsense"):
        if not any("nonsense" in item["message"] for item in editor.diagnostics(tasks)):
            yield "a real error isn't marked"


def completes_library_names(editor: Client) -> Iterator[str]:
    document = editor.open(state(4))
    for typed, expected in [
        ("Comm", "CommittedEntry"),
        ("Prop", "ProposalResult"),
        ("AppendEntries.Conf", "ConflictHint"),
        ("KeyValue.", "Response"),
        ("log.", "truncate"),
        ("Quorum(of: 3).", "size"),
    ]:
        items = editor.completions(document, 'todo("4.7 Applying entries")', f"{typed}‸")
        names = [item["label"].partition("(")[0] for item in items]
        if expected not in names:
            yield f"{typed} offers {names[:20]}"


def documents_what_answers_use(editor: Client) -> Iterator[str]:
    symbols: set[str] = set()
    for chapter, folder in enumerate(WEEKEND, 1):
        document = editor.open(state(chapter))
        solution = Path("Solutions", folder, "State.swift").read_text()
        with editor.typed(document, document.text, solution):
            for item in editor.diagnostics(document):
                yield f"the solution to {folder}: {item['message']}"
            for word in re.finditer(r"//.*|import \w+|([A-Za-z]\w*)", solution):
                if not word[1]:
                    continue
                position = document.at(f"‸{word[1]}", word.start())
                found = editor.request("textDocument/symbolInfo", position)
                # A symbol's unique name starts with that of the module that declares it.
                new = {symbol.get("usr", "") for symbol in found} - symbols
                if not any(name.startswith(("s:4Raft", "s:9Contracts")) for name in new):
                    continue
                symbols |= new
                hover = editor.request("textDocument/hover", position)["contents"]["value"]
                if re.search(r"\n```\s*(\Z|---)", hover):
                    yield f"{word[1]} in {folder} has no documentation: {hover!r}"
    if len(symbols) < 100:
        yield f"only {len(symbols)} symbols were found"


def never_leads_into_solutions(editor: Client) -> Iterator[str]:
    tasks, elections = editor.open(state(1)), editor.open(state(3))
    editor.wait_for_index()
    found = {"symbols": editor.symbols("readAll"), "files": searchable_files()}
    with editor.typed(tasks, 'todo("1.1 Sequential awaits")', '[try await files.read("a")]'):
        found["references"] = editor.references(tasks, "files.re‸ad")
    send = "_ = try? await network.send(makeRequestVote(), to: id)"
    with editor.typed(elections, 'todo("3.6 Requesting votes")', send):
        found["definitions"] = editor.definitions(elections, "network.se‸nd")
    for kind, places in found.items():
        if not places:
            yield f"no {kind} were found"
        for place in places:
            if place.startswith(("Solutions/", "Tests/Mutants/", "Tests/Workbook/Stored/")):
                yield f"the {kind} include {place}"


def searchable_files() -> list[str]:
    """Applies VS Code's settings to the files, since VS Code itself isn't running."""
    excluded = json.loads(Path(".vscode/settings.json").read_text())["search.exclude"]
    paths = subprocess.check_output(["git", "ls-files"], text=True).splitlines()
    return [path for path in paths if not any(fnmatch(path, f"{glob}/*") for glob in excluded)]


def discovers_every_test(editor: Client) -> Iterator[str]:
    def labels(items: list[JSON]) -> Iterator[str]:
        for item in items:
            yield item["label"]
            yield from labels(item["children"])

    found = "\n".join(labels(editor.request("workspace/tests", {})))
    files = [*Path("Tests/ChapterTests").glob("*.swift"), *Path("Tests/Experiments").glob("*/*.swift")]
    names = [name for file in files for name in re.findall(r"func `(.+)`", file.read_text())]
    if not names:
        yield "the clone has no tests"
    yield from (f"{name} is missing" for name in names if name not in found)


def setup_quotes_the_error_for_a_subfolder(editor: Client) -> Iterator[str]:
    with Client(editor.root / "Chapters/01-Tasks") as narrow:
        errors = [item["message"] for item in narrow.diagnostics(narrow.open("State.swift"))]
    if not errors or f"`{errors[0]}`" not in Path("Chapters/Setup.md").read_text():
        yield f"the errors are {errors}"


def main() -> int:
    status = 0
    with Client(Path.cwd()) as editor:
        for check in [
            indexes_only_what_learners_need,
            shows_only_true_diagnostics,
            completes_library_names,
            documents_what_answers_use,
            never_leads_into_solutions,
            discovers_every_test,
            setup_quotes_the_error_for_a_subfolder,
        ]:
            for fault in check(editor):
                print(f"error: {check.__name__}: {fault}", flush=True)
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
