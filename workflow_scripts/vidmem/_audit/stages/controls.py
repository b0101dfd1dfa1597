"""The controls of a corpus: edited copies of its videos, which the metrics should find."""

from __future__ import annotations

from ..._base.clip_table import clip_table
from ..._base.logs import progress
from ..._base.store import ArrayWriter, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.control_plan import CONTROL_COLUMNS
from ..calibrate.control_sets import controls_of


def make_controls(run: OpenRun, corpus: str, shard: str) -> None:
    """Make the frames and the clip table of one shard of controls. Every control names the clip that it was made from."""
    audit, config = run.audit, run.config
    controls = controls_of(
        frames=audit.corpus_list("frames", corpus),
        flows=audit.corpus_list("motion", corpus),
        corpus=config["corpora"][corpus],
        name=corpus,
        controls=config["controls"],
        copied_parts=config["controls"]["parts"] if "regions" in audit.kinds else 0,
        seed=config["seed"],
        part=(int(shard), config["sample_shards"]),
        whole={"grid": config["flow"]["grid"], "k": config["motion"]["k"]} if audit.whole else {},
    )
    clips, rows = f"controls-{corpus}", []
    with ArrayWriter(run.path(paths.FRAMES, set=clips, shard=shard), (*audit.frame_size(clips), 3), "uint8") as writer:
        for row, frames in progress(controls, "controls", unit="clip"):
            writer.append(frames)
            rows.append(row)
    save_table(audit.clip_table(clips, shard), clip_table(rows, CONTROL_COLUMNS))
