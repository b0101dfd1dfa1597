"""What a finished run says of its inversions: the items that ordinary samples copy, and the scores that are in doubt."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ..._config.descriptor_words import DEFAULT_DESCRIPTOR, descriptor_note, network_name
from ..._run import paths
from ..run.context import Run


def inversion_notes(run: Run, named: str = DEFAULT_DESCRIPTOR) -> Iterator[str]:
    """What the checks of each stored inversion have found, a line for each finding.

    Args:
        named: the descriptor of the answer that these lines follow. An inversion that has its network does not name it again.
    """
    for name, inversion in run.config["inversions"].items():
        import pandas as pd

        from ..._invmm.check_words import check_lines, probed_sampler, sampler_lines

        with suppress(OSError, ValueError, KeyError):  # it has not run, or the run names the damaged file
            images = pd.read_csv(paths.TABLE.below(run.audit.root, name="invmm_images"), dtype={"model": str, "image_id": str})
            rows = images[images["model"] == name]
            names = rows["image_id"].mask(rows["split"] == "heldout", rows["image_id"] + " (held out)")
            sampler = probed_sampler(rows)
            lines = [*check_lines(rows, names), *(line for line in sampler_lines(sampler) if not sampler["is_alike"])]
            if network_name(inversion["descriptor"]) != network_name(named):
                lines.insert(0, descriptor_note(inversion["descriptor"]) or "Frames were compared by SSCD.")
            yield from (f"Inversion {name}: {line}" for line in lines)
