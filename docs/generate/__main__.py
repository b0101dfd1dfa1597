"""Entry point of `python -m docs.generate`."""

import sys

from .pages import LIBRARY

if __name__ == "__main__":
    sys.path.insert(0, str(LIBRARY.parent))  # the pages describe the library of this clone, whichever one is installed
    from .command import main

    raise SystemExit(main())
