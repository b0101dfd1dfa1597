"""Nothing that is read is left out of the table of statuses, whether models are audited on it or inverted."""

import numpy as np
import pandas as pd

from exhibit_runs import run_of
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.shards import save_shards
from vidmem._base.store import save_array, save_table
from vidmem._report.exhibits.corpus import make

MOTION = {"k": 3, "filter": {"static": 0.1, "affine": 0.5, "entropy": 1.0}}


def listed(folder, corpus, statuses, kinds=("clips",)):
    """Lists of one shard of a corpus, a clip of each status."""
    place = folder / f"work/data/corpus-{corpus}"
    place.mkdir(parents=True)
    reasons = {status: "" if status == "ok" else "because" for status in statuses}
    rows = [
        clip_row({}, clip_id=f"{corpus}-{number}", set=place.name, source="s", split="member", status=status, reason=reason)
        for number, (status, reason) in enumerate(reasons.items())
    ]
    save_table(place / "0.clips.parquet", clip_table(rows))
    save_shards(place / "shards-clips.json", {"clips": [str(place / "0.clips.parquet")]})
    return place


def test_a_corpus_that_is_only_inverted_has_its_rows(tmp_path):
    audited = listed(tmp_path, "audited", ["ok", "gone"])
    listed(tmp_path, "inverted", ["ok", "missing", "mismatch"])
    pairs = pd.DataFrame({"clip_id": pd.Series([], dtype=str), "pair": pd.Series([], dtype=int)})
    save_table(audited / "0.flows.parquet", pairs)
    save_array(audited / "0.flows.npy", np.zeros((0, 2, 4, 4), np.float16))
    files = {"clips": "0.clips.parquet", "flows": "0.flows.npy", "pairs": "0.flows.parquet"}
    save_shards(audited / "shards-motion.json", {kind: [str(audited / name)] for kind, name in files.items()})
    make(run_of(tmp_path, {"motion": MOTION}, tmp_path))
    status = pd.read_csv(tmp_path / "tables/corpus_status.csv")
    assert status.set_index(["set", "status"])["clips"].to_dict() == {
        ("corpus-audited", "ok"): 1, ("corpus-audited", "gone"): 1,
        ("corpus-inverted", "ok"): 1, ("corpus-inverted", "missing"): 1, ("corpus-inverted", "mismatch"): 1,
    }  # fmt: skip
    assert len(pd.read_csv(tmp_path / "tables/corpus_motion.csv")) == 0
