"""The words by which a name says that it holds training data, test data, other real images or samples.

Tables, arrays and the files of trainers share them. Standard library only.
"""

from __future__ import annotations

import re

TRAINING = "training|train"
TEST = "testing|test|validation|valid|val|dev|eval"
REAL = r"reals?|gt|ground[-_ ]?truth"
RECONSTRUCTION = "recon|reconstructions?"
CONDITION = "cond|condition|conditioning|control"
INPUT = f"{REAL}|{RECONSTRUCTION}|{CONDITION}|inputs?|ref|reference|targets?|source|orig|original|diffusion_row"
"""What scripts save beside their samples. It shows real images, so it would count as a copy."""
GENERATED = "fakes?|generated|generations?|gen|preds?|predictions?"
OUTPUT = "samples?|outputs?|results?"
"""Words for samples that real data has, too, as in `real_samples`."""
_SPLIT_NAME = re.compile(rf"(?:partial-)?(?:({TRAINING})|{TEST})(?![a-z])")
"""How the names of the files and folders of a split begin on the Hub."""


def split_by_name(name: str) -> str:
    """The split that the relative path of a table states, by its innermost part that states one; '' for none.

    >>> [*map(split_by_name, ("data/train-0.parquet", "en/validation/0.parquet", "valleys.parquet"))]
    ['member', 'heldout', '']
    """
    for part in reversed(name.split("/")):
        if found := _SPLIT_NAME.match(part):
            return "member" if found[1] else "heldout"
    return ""
