"""A rehearsal of the video paper's audit on a synthetic WebVid; see README.md. Start reading at `benchmarks/rehearse.py`."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
