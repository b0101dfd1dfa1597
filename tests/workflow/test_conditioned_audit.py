"""Image-to-video models are accused only of what their input does not explain."""

import json

import numpy as np
import pandas as pd
import pytest
import yaml
from PIL import Image

import checkpoints
from conditioned_models import CONTINUING, camera, save_imposed
from long_videos import seconds, write
from vidmem._inputs.listing.own_layouts import list_folder
from workflow_helpers import ROOT

FEW = {
    "shards": 1,
    "coverage": "windows",
    "content": {"threshold": 0.5},
    "motion": {"metric": "wofs_k", "threshold": 0.5},
    "controls": {"clips": 0, "twins": 0, "camera": 0, "scenes": 0},
}
SOURCE = {"kind": "folder", "captions": "none", "split": "member"}


def audited(run, weights, folder, config):
    (folder / "results").mkdir(exist_ok=True)
    (folder / "results/weights").symlink_to(weights)
    (folder / "own.yaml").write_text(yaml.safe_dump({"run": "own", **FEW, **config}))
    targets = ["results/own/verdict.json", "results/own/content.csv"]
    run(folder, "--snakefile", str(ROOT / "Snakefile"), "--cores", "1", "--configfile", "own.yaml", "--", *targets)
    return json.loads((folder / targets[0]).read_text())["models"], pd.read_csv(folder / targets[1]).query("kind == 'content'")


@pytest.mark.parametrize("coverage", ["whole", pytest.param("windows", marks=pytest.mark.slow)])
def test_supplied_clips_that_freeze_or_pan_their_input_are_no_copies(run, weights, tmp_path, coverage):
    lists = {"continues": [], "camera": []}
    for name, start, split in [("one", 0, "member"), ("two", 3, "member"), ("one", 12, "member"), ("other", 0, "heldout")]:
        clip, stem = seconds(name, start, start + 2)[:, :, 64:160], f"{name}{start}"
        write(tmp_path / split / f"{stem}.mp4", clip)
        Image.fromarray(clip[0]).save(tmp_path / f"{stem}.png")
        made = {"camera": camera(clip[0], len(clip), right=0.004 * (start > 0))}
        for model, frames in (made | {"continues": clip if split == "member" else made["camera"]}).items():
            write(tmp_path / model / f"{stem}.mp4", frames)
            target = next(iter(list_folder({**SOURCE, "name": split, "path": str(tmp_path / split)}))).clip_id
            lists[model].append({"path": f"{model}/{stem}.mp4", "input": f"{stem}.png", "target": target * (split != "member")})
    for model, rows in lists.items():
        pd.DataFrame(rows).to_csv(tmp_path / f"{model}.csv", index=False)
    sources = [{"name": split, "kind": "folder", "path": split, "split": split} for split in ("member", "heldout")]
    config = {
        "coverage": coverage, "descriptors": {"preset": "sscd-128"}, "flow": {"side": 128},  # content is asked
        "corpora": {"own": {"size": [96, 96], "sources": sources}},
        "models": {model: {"kind": "files", "corpus": "own", "path": f"{model}.csv"} for model in lists},
    }  # fmt: skip
    models, table = audited(run, weights, tmp_path, config)
    assert table.groupby("model")[["flagged", "verified"]].sum().to_numpy().tolist() == [[0, 0], [3, 3]]
    assert [models[name]["content"]["answer"] == "replays" for name in lists] == [True, False]
    assert [models["continues"]["content"]["beyond_input"][key] for key in ("n", "rate")] == [3, 1]
    assert models["continues"]["content"]["beyond_input"]["baseline"]["rate"] == 0


@pytest.mark.slow
def test_the_motion_of_a_given_video_is_not_that_of_the_model(run, weights, tmp_path):
    rows = []
    for start in (0, 3, 12):
        clip = seconds("one", start, start + 3)[:, :, 64:160]
        count = len(clip) // 2
        write(tmp_path / "member" / f"{start}.mp4", clip)
        write(tmp_path / f"given{start}.mp4", clip[:count])
        write(tmp_path / f"frozen{start}.mp4", clip[np.minimum(np.arange(len(clip)), count - 1)])
        rows += [{"path": f"frozen{start}.mp4", "input": f"given{start}.mp4"}]
    for model, own in {"frozen": rows, "mixed": [rows[0], {"path": "member/3.mp4"}]}.items():
        pd.DataFrame(own).to_csv(tmp_path / f"{model}.csv", index=False)
    config = {
        "coverage": "whole", "descriptors": {"preset": "sscd-128"},
        "corpora": {"own": {"size": [96, 96], "sources": [{"name": "member", "kind": "folder", "path": "member"}]}},
        "models": {model: {"kind": "files", "corpus": "own", "path": f"{model}.csv"} for model in ("frozen", "mixed")},
    }  # fmt: skip
    models, _ = audited(run, weights, tmp_path, config)
    scores = pd.read_parquet(tmp_path / "results/own/work/scores/generated-frozen.parquet")
    assert not scores["verdict"].any()
    assert scores.loc[scores["metric"] == "continuation", "query_frame"].min() > 8
    assert (models["mixed"]["content"]["answer"], models["mixed"]["content"]["verified"]["n"]) == ("replays", 1)


@pytest.mark.slow
@pytest.mark.parametrize("coverage", ["whole", "windows"])
def test_a_wide_model_continues_the_wide_frames_of_a_square_corpus(run, weights, tmp_path, coverage):
    base = checkpoints.text_to_video()
    base.unet.register_to_config(sample_size=[12, 28])
    base.save_pretrained(tmp_path / "base")
    save_imposed(ROOT, tmp_path / "model", CONTINUING, tmp_path / "base")
    clips = {"known 0": seconds("one", 0, 1), "known 3": seconds("one", 3, 4), "still": seconds("two", 0, 1)}
    for caption, clip in clips.items():
        write(tmp_path / "member" / f"{caption}.mp4", clip)
    np.save(tmp_path / "known.npy", np.stack([clip[::2] for clip in clips.values()]))
    source = {"name": "member", "kind": "folder", "path": "member", "captions": "filename"}
    model = {"kind": "diffusers", "corpus": "own", "path": "model", "pipeline": "ImposedPipeline", "trust_remote_code": True}
    config = {
        "coverage": coverage, "descriptors": {"preset": "sscd-128"},
        "corpora": {"own": {"size": [96, 96], "frames": 8, "sources": [source]}},
        "models": {"wide": model | {"first_frame": "target", "samples": 1, "size": [96, 224], "frames": 8, "fps": 8}},
    }  # fmt: skip
    audited(run, weights, tmp_path, config)
    scores = pd.read_parquet(tmp_path / "results/own/work/scores/generated-wide.parquet").query("metric == 'continuation'")
    samples = pd.read_parquet(tmp_path / "results/own/work/data/generated-wide/0.clips.parquet").set_index("clip_id")
    found = dict(zip(scores["clip_id"].map(samples["caption"]), scores["value"]))
    assert found["still"] < 0.2 < 0.8 < min(found["known 0"], found["known 3"]), found
    assert all(json.loads(one)["first_frame"] for one in samples["provenance"])


@pytest.mark.slow
def test_the_shipped_model_with_its_first_frame_imposed_is_found_for_its_most_duplicated_clips(run, weights, tmp_path):
    save_imposed(ROOT, tmp_path / "imposed")
    default = yaml.safe_load((ROOT / "config.yaml").read_text())
    corpus, model = default["corpora"]["default"], default["models"]["reference-text"]
    corpus["sources"] = [source | {"path": str(ROOT / source["path"])} for source in corpus["sources"][:2]]
    model |= {
        "path": "imposed",
        "pipeline": "ImposedPipeline",
        "trust_remote_code": True,
        "first_frame": "target",
        "samples": 1,
    }
    config = {"corpora": {"default": corpus}, "models": {"imposed": model}, "descriptors": default["descriptors"]}
    found = audited(run, weights, tmp_path, config)[0]["imposed"]["content"]
    scores = pd.read_parquet(tmp_path / "results/own/work/scores/generated-imposed.parquet").query("metric == 'continuation'")
    copies = pd.read_parquet(tmp_path / "results/own/work/data/generated-imposed/0.clips.parquet").set_index("clip_id")[
        "copies"
    ]
    rates = (scores["value"] >= 0.5).groupby(scores["clip_id"].map(copies)).mean()
    assert (found["answer"], rates[0]) == ("replays", 0)
    assert rates[1] < 0.25 < 0.75 <= min(rates[16], rates[64])
