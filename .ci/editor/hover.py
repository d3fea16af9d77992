"""hover.py PATH TEXT: prints the hover for the symbol that TEXT starts with."""

import sys
from pathlib import Path

from lsp_client import CARET, Client

with Client(Path.cwd(), timeout=600) as editor:
    document = editor.open(sys.argv[1])
    editor.wait_until_prepared(document, CARET + sys.argv[2])
    print(editor.hover(document, CARET + sys.argv[2]))
