"""A model that copies a part of a training clip: whole frames miss it, regions find it, and say where it stands."""

import json

import numpy as np
import pandas as pd
import pytest
import yaml

from output_layouts import check_files
from vidmem._config.completion import complete_config
from vidmem._inputs.video.regions import Box, overlap_of
from vidmem._records.outputs import findings, validation, working_tables
from workflow_helpers import config_in, exhibits

CONFIG = {
    "run": "parts",
    "shards": 1,
    "corpora": {"sharp": {"frames": 5, "size": [160, 160], "sources": [
        {"name": "film", "kind": "list", "path": "smoke_film.csv", "fps": 12.5},
        {"name": "photographs", "kind": "list", "path": "smoke_photographs.csv", "split": "image"}]}},
    "models": {"collage": {"kind": "files", "corpus": "sharp", "path": "../../made/clips.csv", "fps": 12.5}},
    "descriptors": {"preset": "sscd-128"},
    "coverage": "windows",
    "content": {"threshold": 0.5},
    "motion": {"metric": "ofs_k", "threshold": 0.5},
    "calibration": {"otherwise": None},
    "regions": {"use": "queries", "threshold": 0.45},
    "controls": {"clips": 1, "twins": 0, "camera": 0, "scenes": 0, "parts": 1},
    "interval": {"draws": 100},
}  # fmt: skip


def make_clips(folder, schema) -> Box:
    """Two clips: one shows a training clip small on a held-out picture, the other that picture alone. Returns the place."""
    from vidmem._audit.calibrate.region_controls import part_copy
    from vidmem._inputs.datasets.reading import read_clips
    from vidmem._inputs.listing.corpus import list_corpus
    from vidmem._report.exhibits.playable_clips import save_mp4

    corpus = complete_config(config_in(folder, "parts.yaml"), schema)["corpora"]["sharp"]
    clips = {row["caption"]: frames for row, frames in read_clips(corpus, "sharp", list_corpus(corpus["sources"]))}
    burrow, man = (next(clips[name] for name in clips if word in name) for word in ("burrow", "young man"))
    made, box = part_copy(burrow, man[0], "picture-in-picture-50", np.random.default_rng(1))
    (folder / "made").mkdir()
    save_mp4(folder / "made/inset.mp4", made, 12.5, 160, 1)
    save_mp4(folder / "made/alone.mp4", np.repeat(man[:1], 5, axis=0), 12.5, 160, 1)
    (folder / "made/clips.csv").write_text("path,prompt\ninset.mp4,a screen\nalone.mp4,a man\n")
    return box


@pytest.fixture(scope="module")
def audit(project, run, schema):
    """A finished audit, and the place of the copy."""
    folder = project()
    (folder / "tests/config/parts.yaml").write_text(yaml.safe_dump(CONFIG))
    (folder / "parts.yaml").write_text(yaml.safe_dump(config_in(folder, "tests/config/parts.yaml")))
    box = make_clips(folder, schema)
    return folder, box, run(folder, "--cores", "2", "--configfile", "parts.yaml").text


def again(audit, run, name, *targets, **changes) -> None:
    """The same audit, or some targets of it, under another name with some sections changed."""
    folder = audit[0]
    config = yaml.safe_load((folder / "parts.yaml").read_text()) | changes | {"run": name}
    (folder / f"{name}.yaml").write_text(yaml.safe_dump(config))
    run(folder, "--cores", "2", "--configfile", f"{name}.yaml", *targets)


@pytest.mark.slow
def test_regions_find_what_whole_frames_miss_and_say_where_it_is(audit):
    folder, box, text = audit
    model = json.loads((folder / "results/parts/verdict.json").read_text())["models"]["collage"]
    assert model["replayed"]["content"] == []
    assert len(model["replayed"]["regions"]) == 1
    best = model["regions"]["worst"][0]
    assert best["generated_file"] == "inset.mp4"
    assert overlap_of(Box(*best["generated_box"]), box) > 0.8
    assert overlap_of(Box(*best["training_box"]), Box(0, 0, 1, 1)) > 0.8
    assert best["training_seconds"][0] < best["training_seconds"][1]
    assert f"training video {best['training']} appear in {best['place']} of sample" in " ".join(text.split())
    page = (folder / "results/parts/report.html").read_text()
    assert "<h2>Regions</h2>" in page
    assert f"appear in {best['place']} of sample" in page
    check_files(folder / "results/parts", validation.REGIONS, findings.MEMORIZATION, findings.CLIPS)
    check_files(folder / "results/parts", working_tables.MATCHED_REGIONS)
    rows = pd.read_csv(folder / "results/parts/tables/regions.csv")
    assert len(rows) == 14 + 2
    assert (rows.set_index("control").loc[["held-out", "leave-one-out"], "found"] == 0).all()
    assert (folder / "results/parts/figures/region_matches.png").exists()


@pytest.mark.slow
def test_whole_frames_say_the_same_without_regions(audit, run):
    again(audit, run, "whole", "--", "results/whole/tables/memorization_rates.csv", regions={})
    tables = [pd.read_csv(audit[0] / f"results/{name}/tables/memorization_rates.csv") for name in ("parts", "whole")]
    assert {name for name in tables[0] if name not in tables[1]} == {
        f"regions_{part}" for part in ("share", "low", "high", "scored", "share_samples")
    }
    pd.testing.assert_frame_equal(tables[0][tables[1].columns], tables[1])


@pytest.mark.slow
def test_exhibits_are_the_same_for_other_shards(audit, run):
    again(audit, run, "cut", shards=3)
    one, other = (exhibits(audit[0], name) for name in ("parts", "cut"))
    assert [name for name in one if one[name] != other.get(name)] == []


@pytest.mark.slow
def test_regions_of_both_sides_are_found_through_an_index(audit, run):
    search, regions = {"method": "index", "certificate": {"queries": 10}}, CONFIG["regions"] | {"use": "both"}
    targets = (
        "results/both/work/matches/generated-collage/0.regions.parquet",
        "results/both/work/prompts/signals-sharp.parquet",
    )
    again(audit, run, "both", "--", *targets, search=search, regions=regions, curation={"by": "regions"})
    found = pd.read_parquet(audit[0] / "results/both/work/matches/generated-collage/0.regions.parquet")
    assert (found[found["rank"] == 1]["score"] >= regions["threshold"]).sum() == 1
    assert found["search"].str.startswith("index Flat: recall at 1 1 of").all()
    assert (found["reference_box"] != "").any()


@pytest.mark.slow
@pytest.mark.parametrize(("changes", "words"), [
    ({"regions": {"use": "queries"}}, ("105", "regions.threshold: calibrated")),
    ({"regions": CONFIG["regions"] | {"scales": [0.3]}}, ("at least 64 pixels", "regions.scales")),
    ({"regions": CONFIG["regions"] | {"overlap": 1}}, ("regions.overlap",)),
    ({"regions": CONFIG["regions"] | {"metric": "vsscd"}}, ("regions.metric", "gsscd_region")),
    ({"curation": {"by": "regions"}}, ("curation.by", "regions.use: both")),
])  # fmt: skip
def test_bad_regions_are_told_before_the_first_job(audit, run, changes, words):
    folder = audit[0]
    (folder / "bad.yaml").write_text(
        yaml.safe_dump(yaml.safe_load((folder / "parts.yaml").read_text()) | changes | {"run": "bad"})
    )
    result = run(folder, "--cores", "1", "--configfile", "bad.yaml", check=False)
    assert result.returncode == 1
    assert all(word in result.text for word in words[1:] or words)
    assert not (folder / "results/bad/work/data").exists()
