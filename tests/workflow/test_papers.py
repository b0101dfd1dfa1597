"""Shipped configurations: their plan on a machine without the data, their preflight, and small versions that run to the end."""

import json
import re

import numpy as np
import pandas as pd
import pytest
import yaml

from vidmem._base.hashes import hash_file
from vidmem._models.families.records import FAMILIES
from vidmem._workflow.estimate.dry_run import parse_job_stats
from workflow_helpers import ROOT, config_in

SMALL = sorted(path.stem for path in (ROOT / "tests/config").glob("*.yaml") if path.stem not in ("smoke", "hub", "adapted"))
CONFIGS = sorted(
    path.stem
    for path in (ROOT / "configs").glob("*.yaml")
    if path.stem not in ("regions", "published-samples") and "cifar10" not in path.stem
)
"""test_region_audit.py and test_used_collection.py run audits like the others. test_published_samples.py plans its own."""
PLACES = {"path", "revision", "variant"}
"""Keys that say where the files of a model are: a folder here, a repository there."""
ONLY_SMALL = {"plan", "steps"}
"""Keys that a small version may have in addition, to be done soon."""
ONLY_FULL = {"obtain", "estimate"}
"""Keys that no job reads."""
SHARDS = {"shards", "sample_shards"}
"""Keys that follow from the size of a corpus, unless they are stated."""
LARGE = ("paper-video", "video-dit")
"""Configurations whose corpus gets more than 16 shards."""
PARTS = ("paper-video-captions", "paper-video-part")
"""Configurations of a part of WebVid. test_caption_part.py and test_growing_part.py run their small versions."""
AMOUNTS = ("fps", "fraction", "repeated_captions")
"""Keys of a source whose numbers a small version may change."""


WEBVID = {("webvid", "member", "ok"): 5, ("webvid", "member", "gone"): 1, ("webvid-val", "heldout", "ok"): 4}
LAION = {("laion", "image", "ok"): 3, ("laion", "image", "gone"): 1}
LISTED = {
    "webvid-laion": WEBVID | LAION,
    "ucf101": {("ucf101", "member", "ok"): 4, ("ucf101", "heldout", "ok"): 2},
    "cifar10": {("cifar10", "member", "ok"): 4, ("cifar10", "heldout", "ok"): 3, ("cifar10", "member", "missing"): 4},
    "celeba-hq": {("celeba-hq", "member", "ok"): 4},
    "ffhq": {("ffhq", "member", "ok"): 4},
    "laion": LAION,
    "laion-inverted": LAION | {("normal", "image", "ok"): 2},
    "openvid": {("openvid", "member", "ok"): 6},
    "mine": {("clips", "member", "ok"): 3, ("clips", "heldout", "ok"): 2},
}
"""Of every corpus of the small configurations what tests/support/small_data.py made, by source, split and status."""


def read(path) -> dict:
    return config_in(ROOT, path)


@pytest.fixture(scope="module")
def bare(project):
    """A copy of the project without data."""
    return project()


def loaded(config: dict) -> dict:
    """Everything of a configuration that is loaded: models and inversions by their names."""
    return config["models"] | config.get("inversions", {})


def converter(model: dict) -> dict | None:
    """What of a checkpoint decides how it is converted."""
    checkpoint = model.get("checkpoint")
    return checkpoint and {key: checkpoint.get(key) for key in ("layout", "variant", "file")} | {"based": "base" in checkpoint}


def test_every_configuration_has_a_small_version():
    assert set(SMALL) == set(CONFIGS) - {"invmm-factors", "detection-study", "motion-study"}  # which run on reference models


@pytest.mark.parametrize("name", SMALL)
def test_a_small_version_has_the_structure_of_its_configuration(name):
    full, small = read(f"configs/{name}.yaml"), read(f"tests/config/{name}.yaml")
    assert set(full) - ONLY_FULL - SHARDS == set(small) - ONLY_SMALL - SHARDS
    assert {key: value for key, value in full["corpora"].items() if key not in small["corpora"]} == {}
    for key, corpus in full["corpora"].items():
        assert set(corpus) == set(small["corpora"][key])
        sources = (
            [{k: v for k, v in source.items() if k not in AMOUNTS} for source in side["corpora"][key]["sources"]]
            for side in (full, small)
        )
        assert next(sources) == next(sources)
    for kind in ("models", "inversions"):
        assert list(full.get(kind, {})) == list(small.get(kind, {}))
        for key, model in full.get(kind, {}).items():
            other = small[kind][key]
            assert set(model) - PLACES == set(other) - PLACES - ONLY_SMALL | (set(model) & ONLY_SMALL), (kind, key)
            for same in ("kind", "corpus", "pipeline", "preset", "label", "scheduler", "guidance", "vae"):
                assert model.get(same) == other.get(same), (kind, key, same)
            assert converter(model) == converter(other), (kind, key)
            assert model.get("arguments") == other.get("arguments"), (kind, key)
            prompts, others = model.get("prompts", {}), other.get("prompts", {})
            assert prompts | {"limit": 0} == others | {"limit": 0}
    for key in set(full) & set(small) - {"corpora", "models", "inversions"}:
        assert type(full[key]) is type(small[key])
        assert not isinstance(full[key], dict) or set(full[key]) == set(small[key]), key


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.slow] * (name != "your-model")) for name in CONFIGS])
def test_a_dry_run_plans_everything_without_the_data(bare, run, name):
    """Every table, figure, clip and the verdict, and every stage for every model."""
    config = read(f"configs/{name}.yaml")
    text = run(bare, "--dry-run", "--forceall", "--quiet", "host", "--cores", "1", "--configfile", f"configs/{name}.yaml").text
    jobs = parse_job_stats(text)
    models, inversions = config["models"], config.get("inversions", {})
    prompted = [model for model in models.values() if not model.get("unconditional")]
    shards = min(16, config.get("sample_shards", config.get("shards", 16 if name in LARGE else 2)))
    assert jobs["generate_clips"] == shards * len(models)
    assert jobs["probe_guidance"] == shards * len(prompted)
    assert jobs.get("invert_images", 0) == shards * len(inversions)
    assert jobs["fetch_model"] == len(models) + len(inversions)
    # Of models of one checkpoint there is one conversion.
    assert jobs.get("convert_model", 0) == len(
        {model["checkpoint"]["file"] for model in loaded(config).values() if "checkpoint" in model}
    )
    kept = {key for key, corpus in config["corpora"].items() if corpus.get("keep_frames", True)}
    assert (jobs.get("read_corpus", 0) > 0) == (bool(kept) and config.get("coverage") != "whole")
    assert ("read_videos" in jobs) == (name in (*LARGE, *PARTS, "your-model"))
    root = f"results/{config['run']}"
    tables = ["metric_validation", "memorization_rates", "content_detectors", "motion_detectors"]
    of_videos = [model for model in models.values() if model.get("pipeline") != "StableDiffusionPipeline"]
    frames = [(model.get("frames", 16), config["corpora"][model["corpus"]].get("frames", 16)) for model in of_videos]
    figures = ["matches_near_threshold", "score_distributions"]
    figures += ["motion_matches"] if any(min(both) > 1 for both in frames) else []
    figures += ["detection_roc", "guidance_magnitudes", "flagged_by_duplication"] if prompted else []
    figures += [] if "motion_matches" in figures else ["best_matches"]
    exhibits = [f"{root}/tables/{table}.csv" for table in tables] + [f"{root}/figures/{figure}.png" for figure in figures]
    exhibits += [f"{root}/tables/invmm_scores.csv", f"{root}/figures/invmm_distribution.png"] if inversions else []
    for exhibit in exhibits:
        assert exhibit in text, exhibit
    assert ("show_paper" in jobs) == ("motion_matches" in figures)
    rule = text.split("rule show_corpus:")[1].split("output:")[0]
    if name in ("paper-video", "paper-image", "video-dit"):
        section = (ROOT / "docs/how-to/papers.md").read_text().split(f"`configs/{name}.yaml`")[1]
        (told,) = re.findall(r"([\d,]+) jobs|jobs \| ([\d,]+)", section)[:1]
        assert int("".join(told).replace(",", "")) == sum(jobs.values())
    read_by = {entry["corpus"] for entry in [*models.values(), *inversions.values()]}
    assert set(re.findall(r"corpus-([a-z0-9-]+)/shards-clips.json", rule)) == read_by
    assert f"{root}/verdict.json" in text


@pytest.mark.parametrize("name", PARTS)
def test_a_part_measures_as_the_whole_audit(name):
    first, whole = read(f"configs/{name}.yaml"), read("configs/paper-video.yaml")
    for key in ("seed", "coverage", "descriptors", "flow", "content", "motion", "detection"):
        assert first[key] == whole[key], key
    assert first["search"].items() <= whole["search"].items()
    own = {"corpus": None, "prompts": None}
    assert first["models"]["modelscope"] | own == whole["models"]["modelscope"] | own


@pytest.mark.slow
def test_the_first_step_fits_a_night_at_its_stated_rates(bare, run):
    """CPU times follow this machine, so only the GPU's computing is compared with the page."""
    run(bare, "--cores", "1", "--configfile", "configs/paper-video-part.yaml", "--", "estimate")
    rules = json.loads((bare / "results/paper-video-part/estimate.json").read_text())["rules"]
    hours = sum(rule["gpu_s"] for rule in rules) / 3600
    assert hours < 8
    assert f"The GPU computes for {hours:.1f}" in (ROOT / "docs/how-to/papers.md").read_text()


def test_the_files_of_a_part_need_its_lists_and_no_gpu(bare, run):
    result = run(bare, "--cores", "1", "--configfile", "configs/paper-video-part.yaml", "--", "part", check=False)
    assert result.returncode != 0
    assert "Expected a list or a folder" in result.text
    assert "Expected a GPU" not in result.text


def test_a_run_that_lacks_hashes_stops_before_its_first_job(bare, run):
    (bare / "unpinned.yaml").write_text(yaml.safe_dump(read("configs/paper-video.yaml")))
    wanted = [f"results/paper-video/work/models/{name}.json" for name in ("modelscope", "lavie")]
    result = run(bare, "--cores", "1", "--configfile", "unpinned.yaml", "--", *wanted, check=False)
    assert result.returncode != 0
    assert "sha256sum data/models/lavie_base.pt" in result.text
    assert "--configfile unpinned.yaml --cores 1 preflight" in result.text
    assert not (bare / "results/paper-video/work/models").exists()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["paper-image", "video-dit"])
def test_every_command_of_the_page_is_one_that_snakemake_takes(bare, run, name):
    path = f"configs/{name}.yaml"
    page = run(bare, "--cores", "1", "--configfile", path, "--", "preflight", check=False).stdout
    targets = re.findall(rf"-> snakemake --configfile {path} --cores 1 (\S+)$", page, re.M)
    assert len(targets) > 1
    planned = run(bare, "--dry-run", "--quiet", "host", "--cores", "1", "--configfile", path, "--", *targets).text
    for target in targets:
        assert target in planned, target


def test_preflight_prints_a_page_and_fails_where_something_is_missing(bare, run):
    result = run(bare, "--cores", "1", "--configfile", "configs/video-dit.yaml", "--", "preflight", check=False)
    assert result.returncode != 0
    assert "Traceback" not in result.text
    page = (bare / "results/video-dit/preflight.txt").read_text()
    assert page in result.stdout
    assert "data/openvid/data/train/OpenVid-1M.csv" in page
    record = json.loads((bare / "results/video-dit/preflight.json").read_text())
    assert not record["complete"]
    assert {"missing", "fetch", "here"} <= {need["state"] for need in record["needs"]}
    assert result.stdout.rstrip().endswith("The same as JSON: results/video-dit/preflight.json")


@pytest.fixture(scope="session")
def stocked(project, tmp_path_factory):
    """A copy of the project with the data sets and checkpoints of the small configurations."""
    from small_data import make_checkpoints, make_data, make_official

    folder = project()
    make_data(folder / "data")
    make_official(folder / "data/models")
    every = [
        entry
        for name in SMALL
        for kind in ("models", "inversions")
        for entry in read(f"tests/config/{name}.yaml").get(kind, {}).values()
    ]
    make_checkpoints(folder / "data/checkpoints", [entry["pipeline"] for entry in every if "path" in entry])
    return folder


def test_preflight_succeeds_where_everything_is_there(stocked, run):
    result = run(stocked, "--cores", "1", "--configfile", "tests/config/your-model.yaml", "--", "preflight")
    assert "Nothing is missing: snakemake --configfile tests/config/your-model.yaml --cores all" in result.stdout
    assert "MISSING" not in result.stdout
    assert json.loads((stocked / "results/mine/preflight.json").read_text())["complete"]


def runnable(folder, name: str) -> str:
    """The small configuration with the hashes of its checkpoints."""
    config = read(f"tests/config/{name}.yaml")
    for checkpoint in (model["checkpoint"] for model in loaded(config).values() if "checkpoint" in model):
        checkpoint["sha256"] = hash_file(folder / checkpoint["file"])
    (folder / f"{name}.yaml").write_text(yaml.safe_dump(config, sort_keys=False))
    return f"{name}.yaml"


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in SMALL if name not in PARTS])
def test_the_small_version_runs_to_every_table_and_figure(stocked, run, name):
    path = runnable(stocked, name)
    run(stocked, "--cores", "2", "--configfile", path)
    config = yaml.safe_load((stocked / path).read_text())
    root = stocked / "results" / config["run"]
    table = pd.read_csv(root / "tables/memorization_rates.csv")
    assert set(table["model"]) - {"real held-out clips"} == set(config["models"])
    made = pd.concat([pd.read_parquet(path) for path in root.glob("work/data/generated-*/*.clips.parquet")])
    untrained = made["reason"].str.startswith("every frame is noise")  # as two of these small networks leave it
    assert (made["status"] == np.where(untrained, "failed", "ok")).all(), made["reason"].unique()
    assert untrained.mean() < 0.5
    if name == "paper-video":
        assert pd.read_parquet(root / "work/prompts/modelscope-laion.parquet")["target"].str.startswith("laion-").all()
        published = {1: ("GSSCD", "0.995 | 0.919"), 2: ("LaVie (WebVid-10M)", "20.21 | 0.33")}
        for number, (row, values) in (published | {3: ("LaVie | 1-step", "0.892 | 0.749 | 0.709")}).items():
            lines = (root / f"paper/table{number}_baselines.md").read_text().splitlines()
            assert any(line.startswith(f"| {row} |") and line.endswith(f"| {values} |") for line in lines)
    official = {model["checkpoint"]["file"] for model in loaded(config).values() if "checkpoint" in model}
    conversions = [json.loads(path.read_text()) for path in sorted(root.glob("converted/*/conversion.json"))]
    assert sorted(record["file"] for record in conversions) == sorted(file.split("/")[-1] for file in official)
    if config.get("inversions"):
        assert set(pd.read_csv(root / "tables/invmm_scores.csv")["model"]) == set(config["inversions"])
    if name == "paper-image":
        detection = pd.read_csv(root / "paper/invmm_detection.csv").groupby(["model", "group", "against"])["method"].agg(list)
        assert detection["sd-1-4-caption", "confirmed", "normal"] == ["invmm", "magnitude", "loss"]
        assert detection["ddpm-cifar10", "memorized", "normal"] == ["invmm", "loss"]
        assert "| AUC" not in (root / "paper/invmm_detection.md").read_text()
        ablation = pd.read_csv(root / "paper/invmm_weight.csv").query("group == 'all images'")
        assert dict(zip(ablation["weight"], ablation["n_images"])) == {"fixed at 0": 2, "fixed at 1": 2, "adaptive": 2}
    status = pd.read_csv(root / "tables/corpus_status.csv")
    counted = status.groupby(["set", "source", "split", "status"])["clips"].sum().to_dict()
    assert counted == {(f"corpus-{name}", *key): count for name in config["corpora"] for key, count in LISTED[name].items()}
    assert set(pd.read_csv(root / "tables/corpus_motion.csv")["set"]) <= {
        f"corpus-{m['corpus']}" for m in config["models"].values()
    }
    for key, model in loaded(config).items():
        if "checkpoint" in model:
            record = json.loads((root / f"work/models/{key}.json").read_text())
            converted = json.loads((stocked / record["path"] / "model_index.json").read_text())
            assert converted["_class_name"] == FAMILIES[model["checkpoint"]["layout"]].pipeline
    verdict = json.loads((root / "verdict.json").read_text())
    assert set(verdict["models"]) == set(config["models"])
    if config.get("inversions"):
        check_early_verdict(stocked, run, path, root)


def check_early_verdict(folder, run, path, root):
    """The verdict is told while an inversion is left, which comes after it on one core; also among Snakemake's own lines."""
    verdict = root / "verdict.json"
    first = ("--prioritize", str(verdict.relative_to(folder)))
    for shown in ((), ("--quiet", "host")):
        for lost in (verdict, root / "tables/invmm_scores.csv", next(iter(root.glob("work/inversion/*/0.parquet")))):
            lost.unlink()
        assert "The verdict is there" in run(folder, "--cores", "1", *shown, "--configfile", path, *first).text
