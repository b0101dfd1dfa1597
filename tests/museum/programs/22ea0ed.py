"""Small programs for release 22ea0ed: the calls that it added.

22ea0ed.json has the results that the release itself computes; see c2f3d33.py. Add tests/support to PYTHONPATH.
"""

from __future__ import annotations

import json
import shutil
import tempfile
from pathlib import Path

from museum.make import MUSEUM, unpack

FAST = {"descriptors": "sscd-distilled-160", "progress": False, "cache": False, "device": "cpu"}


def finding_duplicates_and_leaks() -> list:
    """docs/how-to/duplicates.md."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "duplicates/22ea0ed.tar.xz", Path(place))
        training = [f"{place}/footage/{name}" for name in ("whole.mp4", "excerpt.mp4", "cat.jpg")]
        leaked = shutil.copy(f"{place}/footage/cat.jpg", f"{place}/leaked.jpg")
        found = vidmem.duplicates(training, against=[leaked], **FAST)
    relations = sorted(found.pairs["relation"])
    columns = [*found.items.columns[:11], *found.pairs.columns[:14]]  # a later release may append others
    return [*found.keep, *found.groups["file"], *found.leaks["file"], *relations, *columns]


def splitting_a_folder() -> list:
    """docs/how-to/duplicates.md: the same seed gives the same sides."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "duplicates/22ea0ed.tar.xz", Path(place))
        found = vidmem.split(f"{place}/footage", f"{place}/data", held_out=0.5, seed=3, copy=True, exclude=["*.mp4"], **FAST)
        written = sorted(path.relative_to(place).as_posix() for path in Path(place, "data").glob("*/*.jpg"))
    return [*found.items["file"], *found.items["side"], *written]


def loading_reviewed_results() -> list:
    """docs/how-to/label-pairs.md."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        for kind in ("folders", "decisions"):
            unpack(MUSEUM / f"{kind}/22ea0ed.tar.xz", Path(place))
        result = vidmem.load_results(f"{place}/results/samples")
    matches = result.matches.query("kind == 'content'").sort_values("generated_file")
    content = result.verdict["models"]["samples"]["content"]
    return [*matches["generated_file"], *matches["grade"], content["answer"], content["share"], content["verified"]["n"]]


PROGRAMS = (finding_duplicates_and_leaks, splitting_a_folder, loading_reviewed_results)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=float)}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
