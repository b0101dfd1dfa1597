"""The values of the column `side`, beside TRAINING. The two SIDES are also the names of their folders."""

from ..._audit.keeping.tables import TRAINING

HELD_OUT, LEFT_OUT = "held-out", "left out"
SIDES = TRAINING, HELD_OUT
