"""A few inversions of configs/invmm-factors.yaml, with few images: the score falls with duplication and with training."""

import pandas as pd
import pytest
import yaml

from printed_tables import with_printed_tables
from workflow_helpers import ROOT, config_in

pytestmark = pytest.mark.slow
SHORTENED = {
    "steps-9000": {"preset": "fast", "images_each": 2},
    "steps-1000": {"preset": "fast", "images_each": 1},
    "text-caption": {"preset": "fast", "images_each": 1, "seeds": 1},
    "clips": {
        "splits": ["member", "heldout"],
        "images_each": 1,
        "plan": {"steps": 30, "batch": 4, "check_every": 15, "sampler_steps": 10},
    },
}


@pytest.fixture(scope="module")
def tables(project, run):
    folder = project()
    config = config_in(ROOT, "configs/invmm-factors.yaml") | {"descriptors": {"preset": "sscd-160"}}
    config["inversions"] = {name: config["inversions"][name] | keys for name, keys in SHORTENED.items()}
    for keys in (*config["inversions"].values(), *config["models"].values(), *config["corpora"]["default"]["sources"]):
        keys["path"] = str(ROOT / keys["path"])
    (folder / "factors.yaml").write_text(yaml.safe_dump(config))
    run(folder, "--cores", "2", "--configfile", "factors.yaml", "--", "inversion")
    return folder / "results/invmm-factors/tables"


def test_inversion_falls_with_copies_and_with_training(tables):
    rows = pd.read_csv(tables / "invmm_factors.csv").set_index(["factor", "model"]).sort_index()
    for model in ("steps-9000", "text-caption", "clips"):
        copies = rows.loc[("copies", model)].set_index("level")
        assert copies.loc["all", "rank_correlation"] < 0
        assert copies.loc["64", "replicated_share"] > 0
        assert copies.loc["0", "replicated_share"] == 0
    assert rows.loc["training_steps"].set_index("level").loc["all", "rank_correlation"] < 0


def test_models_that_are_inverted_generate_what_they_saw(tables):
    rows = pd.read_csv(tables / "invmm_chance.csv").set_index(["model", "probe"])["share"]
    assert rows["steps-9000", "plain sample resembles a training image"] >= 0.5
    assert rows["steps-9000", "plain sample resembles a held-out image"] <= 0.01


@pytest.mark.parametrize("name", ["invmm_separation", "invmm_membership"])
def test_small_groups_are_printed_as_counts(tables, name):
    assert pd.read_csv(tables / f"{name}.csv")["auc"].notna().all()
    with_printed_tables(tables.parent)
    rows = [line for line in (tables / f"{name}.md").read_text().splitlines() if line.startswith("| steps-")]
    assert rows
    assert all(" of " in row and " to " not in row for row in rows)
