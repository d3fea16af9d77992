"""button.py EVENTS: prints the icon that VS Code's Swift extension would give each test.

The extension ignores `testCancelled`, so a test that ends without any issue has passed.
"""

import json
import sys
from pathlib import Path

icons: dict[str, str] = {}
for line in Path(sys.argv[1]).read_text().splitlines():
    event = json.loads(line)["payload"]
    if "`" not in event.get("testID", ""):
        continue
    name = event["testID"].split("`")[1]
    if event["kind"] == "testSkipped":
        icons[name] = "skipped"
    elif event["kind"] == "testEnded":
        icons.setdefault(name, "passed")
    elif event["kind"] == "issueRecorded" and event["issue"]["isKnown"]:
        icons.setdefault(name, "skipped")
    elif event["kind"] == "issueRecorded" and event["issue"].get("severity") != "warning":
        icons[name] = "failed"
for name, icon in icons.items():
    print(icon, name)
