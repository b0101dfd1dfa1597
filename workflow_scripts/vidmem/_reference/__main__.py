"""Entry point of `python -m vidmem._reference`."""

from .command import main

if __name__ == "__main__":
    raise SystemExit(main())
