"""`python -m vidmem` is the command `vidmem`."""

import sys

from ._cli.command import main

sys.exit(main())
