"""Save the curve of the tutorial "Which checkpoint?" from its finished audit.

python docs/pictures/checkpoints.py results/sample
"""

import sys
from pathlib import Path

from vidmem._report.pages.checkpoint_section import standalone_curves

if __name__ == "__main__":
    (curve,) = standalone_curves(sys.argv[1])
    Path(__file__).with_suffix(".svg").write_text(curve, encoding="utf-8")
