"""Scripts that ask every audit for the same figures and tables, and configurations that say what was said before."""

import re

import pandas as pd
import pytest
import yaml

from workflow_helpers import smoke_config

FIGURES = [
    "fig1_gallery_text", "fig2_motion_panel", "fig3_image_panel", "fig4_gallery_unconditional", "fig5_gallery_model",
    "fig6_score_distributions", "fig7_detection_roc", "fig8_magnitude_steps", "fig9_copies", "fig10_calibration",
    "fig11_score_normalisation", "fig12_regions", "fig13_training_steps",
    *(f"fig_invmm_{name}" for name in ("copies", "distribution", "samples", "training_steps", "sampling", "membership")),
]  # fmt: skip
TABLES = [
    "table1_metric_validation", "table2_memorization", "table3_content_detection", "table4_motion_detection", "copies",
    "filter_ablation", "not_done", "corpus_status", "corpus_motion", "prompts", "calibration", "label_validation", "mitigation",
    "regions", *(f"invmm_{name}" for name in ("scores", "images", "separation", "factors", "membership", "chance")),
]  # fmt: skip
LACKING = {
    "fig4_gallery_unconditional": "takes prompts",
    "fig12_regions": "regions",
    "fig13_training_steps": "checkpoints",
    "fig_invmm_sampling": "inver",
}
EMPTY = ("mitigation", "regions", "invmm_scores", "invmm_factors")


@pytest.fixture
def plain(project):
    """A project with an audit of one text model: no inversion, no mitigation."""
    folder = project()
    config = smoke_config(folder) | {"inversions": {}, "mitigations": {}, "run": "plain"}
    config["models"] = {name: model for name, model in config["models"].items() if not model.get("unconditional")}
    del config["train"]
    (folder / "plain.yaml").write_text(yaml.safe_dump(config))
    return folder


def test_every_figure_and_table_of_a_release_has_a_rule(plain, run):
    paths = [f"results/plain/figures/{name}.png" for name in FIGURES] + [f"results/plain/tables/{name}.csv" for name in TABLES]
    text = run(plain, "-n", "--quiet", "host", "--cores", "1", "--configfile", "plain.yaml", "--", *paths).text
    assert [path for path in paths if path not in text] == []
    all_of_it = run(plain, "-n", "--quiet", "host", "--cores", "1", "--configfile", "plain.yaml").text
    assert "explain_figure" not in all_of_it  # it is made only if it is asked for


@pytest.mark.slow
def test_what_shows_nothing_says_why(plain, run):
    figures = [f"results/plain/figures/{name}.png" for name in LACKING]
    tables = [f"results/plain/tables/{name}.csv" for name in EMPTY]
    command = ("--cores", "2", "--configfile", "plain.yaml", "--", *figures, *tables)
    run(plain, *command)
    for name, why in LACKING.items():
        words = (plain / f"results/plain/figures/{name}.svg").read_text()
        assert (plain / f"results/plain/figures/{name}.png").stat().st_size > 1000
        assert re.search(rf">[^<]*{why}[^<]*\.</text>", words)
    for name in EMPTY:
        table = pd.read_csv(plain / f"results/plain/tables/{name}.csv")
        assert len(table) == 0
        assert len(table.columns) > 5


@pytest.mark.slow
def test_a_figure_that_outlived_its_subject_is_replaced(finished, run):
    config = smoke_config(finished) | {"inversions": {}, "mitigations": {}}
    config["models"] = {name: model for name, model in config["models"].items() if not model.get("unconditional")}
    (finished / "changed.yaml").write_text(yaml.safe_dump(config))
    text = run(finished, "-n", "--quiet", "host", "--cores", "1", "--configfile", "changed.yaml").text
    replaced = set(re.findall(r"^rule explain_figure:\n +output: results/smoke/figures/(\w+).png$", text, re.M))
    assert replaced == {"fig4_gallery_unconditional"}
