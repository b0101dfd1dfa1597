"""A detector that only this file knows, judged on the finished smoke audit."""

from __future__ import annotations

import pandas as pd
import pytest
from sklearn.metrics import roc_auc_score

from exhibit_runs import run_of
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._report.exhibits.detection import make
from vidmem._workflow.registries import registered_names
from vidmem.extend import DetectorRecord, register_detector, unregister
from workflow_helpers import smoke_config

TOY = DetectorRecord(
    "branch_gap", "gap between the branches", ("conditional", "unconditional"),
    lambda seen: seen["conditional"] - seen["unconditional"], higher=False,
)  # fmt: skip


@pytest.fixture(scope="module")
def tables(smoke, root, tmp_path_factory):
    """Folder of the audit, and its table of the detectors with the toy and without."""
    schema = load_schema(root / "rules/schemas/config.schema.yaml", registered_names())
    config = complete_config(smoke_config(root), schema)
    folder, made = smoke[0] / "results/smoke", tmp_path_factory.mktemp("tables")
    register_detector(TOY)
    try:
        make(run_of(folder, config, made))
    finally:
        unregister(TOY)
    return folder, *(pd.read_csv(place / "tables/content_detectors.csv") for place in (made, folder))


def gaps(folder, ending):
    """Gap of every prompt, and how it was planted, computed from the files of the audit without the library."""
    rows = pd.concat(
        [pd.read_parquet(path) for path in sorted(folder.glob(f"work/data/generated-tiny-text/*.{ending}.parquet"))]
    )
    rows = rows[rows["clip_id"].str.endswith("-s0")]
    steps = rows.groupby(["prompt_id", "quantity", "step"])["value"].mean()
    means = steps.groupby(["prompt_id", "quantity"]).mean().unstack()
    prompts = pd.concat([pd.read_parquet(path) for path in sorted(folder.glob("work/prompts/tiny-text*.parquet"))])
    return prompts.set_index("prompt_id").assign(gap=means["conditional"] - means["unconditional"]).dropna(subset="gap")


@pytest.mark.parametrize(("steps", "ending"), [("1", "probe"), ("all", "guidance")])
def test_the_table_has_the_toy_with_its_auc(tables, steps, ending):
    folder, table, _ = tables
    rows = table[(table["detector"] == "branch_gap") & (table["truth"] == "planted") & (table["data"] == "video")]
    row = rows[(rows["steps"] == steps) & (rows["generations"] == 1) & (rows["copies"] == "4+")].squeeze()
    found = gaps(folder, ending)
    planted = (found["split"] == "member") & (found["copies"] >= 4)
    harmless = found["split"].isin(["negative", "heldout"])
    harmless &= (found["split"] == "heldout") | (ending == "probe")  # negative prompts are only probed
    chosen = found[planted | harmless]
    assert (row["status"], row["overhead_percent"]) == ("ok", 0)
    assert (row["n_positive"], row["n_negative"]) == (planted.sum(), harmless.sum())
    assert row["auc"] == pytest.approx(roc_auc_score(planted[chosen.index], -chosen["gap"]), abs=1e-6)


def test_all_other_rows_are_those_of_the_audit(tables):
    _, table, without = tables
    pd.testing.assert_frame_equal(table[table["detector"] != "branch_gap"].reset_index(drop=True), without)
    cases = ["model", "steps", "generations", "truth", "data", "copies"]
    own = table[table["detector"] == "branch_gap"]
    assert len(own) == len(without[without["detector"] == "content"]) == len(own.drop_duplicates(cases))
