#!/usr/bin/env python3
"""Fails if a page of the website has a link or an image that DocC won't show.

In a page's first paragraph, DocC drops a link to anything but its own pages, along with the link's
text, and gives no warning.
"""

import json
import sys
from pathlib import Path
from typing import Iterator


def identifiers(node: object) -> Iterator[str]:
    if isinstance(node, dict):
        if node.get("type") in ("reference", "image"):
            yield node["identifier"]
        node = list(node.values())
    if isinstance(node, list):
        for child in node:
            yield from identifiers(child)


def missing_links(path: Path) -> list[str]:
    page = json.loads(path.read_text(encoding="utf-8"))
    targets = page.pop("references", {})
    return [f"{path}: {name}" for name in identifiers(page) if name not in targets]


pages = sorted(Path(sys.argv[1], "data").rglob("*.json"))
if not pages:
    sys.exit("The site has no pages.")
missing = [line for path in pages for line in missing_links(path)]
if missing:
    sys.exit("\n".join(["Move these links out of their pages' first paragraphs:"] + missing))
