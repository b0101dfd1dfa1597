"""Two tiny runs of the stages with a recipe, for what the smoke audit does not run or cannot repeat exactly.

Optical flow, clustering and training amplify a difference of one grey level, and decoders differ by that much. The videos
here are therefore computed with whole numbers and stored as lossless RGB: every machine reads the same pixels.
"""

import hashlib
from pathlib import Path

import av
import numpy as np
import yaml
from safetensors.numpy import load_file, save_file

from float_network import as_sscd
from forked_snakemake import snakemake
from small_data import make_official
from workflow_helpers import ROOT

SIDE = 64
FRAMES = 12
FPS = 8
TRAINING_LIST = """path,caption,copies,split
0.mkv,a red ball,4,member
1.mkv,two cats on a wall,1,member
2.mkv,a long road,1,member
3.mkv,a grey sea,0,heldout
"""
SAMPLE_LIST = """path,prompt
4.mkv,a red ball
"""
SOURCES = [{"name": "videos", "kind": "list", "path": "training.csv", "fps": 4}]
CORPUS = {"frames": 6, "size": [32, 32], "sources": SOURCES}
COMMON = {
    "seed": 0,
    "device": "cpu",
    "shards": 1,
    "sample_shards": 1,
    "descriptors": {"preset": "sscd-160"},
    "content": {"threshold": 0.5},
    "motion": {"metric": "wofs_k", "threshold": 0.5},
    "models": {"supplied": {"kind": "files", "corpus": "tiny", "path": "samples.csv"}},
}
INVERSION = {
    "corpus": "tiny",
    "pipeline": "StableDiffusionPipeline",
    "path": "./reference_models/text-to-image",
    "preset": "small",
    "mode": "caption",
    "descriptor": "sscd-160",
    "size": [32, 32],
    "images_each": 1,
    "replays": 1,
    "splits": ["member", "heldout"],
    "plan": {"steps": 4, "check_every": 4, "batch": 2, "sampler_steps": 2, "samples": 2, "scales": [2.0]},
}
TRAINED_MODEL = {
    "widths": [16, 32],
    "text_width": 32,
    "text_layers": 1,
    "vocabulary": 600,
    "steps": 3,
    "batch": 2,
    "image_every": 0,
    "rate": 0.5,  # the warm-up leaves a hundredth of it, and the weights must move visibly
}


def moving_texture(seed: int) -> list[np.ndarray]:
    """Frames uint8 [SIDE, SIDE, 3] of a random texture whose halves move in different directions."""
    blocks = np.random.RandomState(seed).randint(0, 256, (16, 16, 3))
    texture = blocks.repeat(8, axis=0).repeat(8, axis=1)
    for axis in (0, 1):
        texture = sum(np.roll(texture, shift, axis) for shift in range(4)) // 4
    frames = []
    for step in range(FRAMES):
        upper = np.roll(texture, step, axis=seed % 2)[: SIDE // 2, :SIDE]
        lower = np.roll(texture, -step, axis=seed // 2 % 2)[-SIDE // 2 :, :SIDE]
        frames.append(np.concatenate([upper, lower]).astype(np.uint8))
    return frames


def write_footage(project: Path) -> None:
    (project / "training.csv").write_text(TRAINING_LIST)
    (project / "samples.csv").write_text(SAMPLE_LIST)
    for seed in range(5):
        with av.open(str(project / f"{seed}.mkv"), "w") as file:
            stream = file.add_stream("ffv1", rate=FPS, width=SIDE, height=SIDE, pix_fmt="bgr0")
            for frame in moving_texture(seed):
                file.mux(stream.encode(av.VideoFrame.from_ndarray(frame, format="rgb24")))
            file.mux(stream.encode())


def official_models(project: Path) -> dict[str, dict]:
    """One model of each family that needs a conversion, with the small random checkpoints of the papers' audits."""
    make_official(project / "data/models")
    models = {}
    for name, section in (("paper-video", "models"), ("paper-image", "inversions")):
        text = (ROOT / f"tests/config/{name}.yaml").read_text().replace("../../", "./")
        for model in yaml.safe_load(text)[section].values():
            if checkpoint := model.get("checkpoint"):
                checkpoint["sha256"] = hashlib.sha256((project / checkpoint["file"]).read_bytes()).hexdigest()
                kept = {key: model[key] for key in ("pipeline", "checkpoint", "size")}
                unconditional = {} if "prompts" in model else {"unconditional": 1}
                models[checkpoint["layout"]] = {"kind": "diffusers", "corpus": "tiny", **kept, **unconditional}
    return models


def fix_component_signs(path: Path) -> None:
    """Make the largest entry of each principal component positive. LAPACK may return either sign."""
    tensors = load_file(path)
    basis = tensors["basis"]
    largest = np.take_along_axis(basis, np.abs(basis).argmax(axis=0, keepdims=True), axis=0)
    save_file(tensors | {"basis": basis * np.sign(largest)}, path, {"format": "pt"})


def make(project: Path, config: dict, targets: list[str]) -> Path:
    """Make some files of a run, and return its folder."""
    if (project / "results/weights").is_symlink():  # other tests share that folder
        (project / "results/weights").unlink()
    (project / "recipes.yaml").write_text(yaml.safe_dump(config | {"weights": as_sscd(project / "floats.onnx")}))
    results = f"results/{config['run']}"
    files = [f"{results}/{target}" for target in targets]
    snakemake(project, "--cores", "1", "--notemp", "--configfile", "recipes.yaml", "--", *files)
    return project / results


def run_windows(project: Path) -> Path:
    """Read windows of videos and index them; convert, invert and train models."""
    write_footage(project)
    official = official_models(project)
    config = COMMON | {
        "run": "windows",
        "coverage": "windows",
        "corpora": {"tiny": CORPUS, "streamed": CORPUS | {"keep_frames": False}},
        "models": COMMON["models"] | official,
        "inversions": {"stills": INVERSION},
        "motion": {"metric": "ofs_k", "threshold": 0.5, "filter": {"affine": None}},  # else all this motion is a camera's
        "search": {"method": "index", "index": "IVF1,Flat", "parameters": "nprobe=1", "gpu": False},
        "train": {
            "corpus": "tiny",
            "output": "results/windows/trained",
            "autoencoder": {"patch": 4, "latent_channels": 8},
            "models": {"text-to-video": TRAINED_MODEL},
        },
    }
    autoencoder = "work/train/autoencoder/diffusion_pytorch_model.safetensors"
    targets = [
        autoencoder,
        "work/data/corpus-streamed/0.flows.npy",
        "work/data/corpus-tiny/0.pooled.npy",
        "work/data/generated-supplied/0.frames.npy",
        "work/index/tiny/content.faiss",
        "work/index/tiny/motion.faiss",
        "work/inversion/stills/0.parquet",
        "work/inversion/stills/membership.parquet",
        *(f"work/models/{name}.json" for name in official),
    ]
    results = make(project, config, targets)
    fix_component_signs(results / autoencoder)
    make(project, config, ["trained/text-to-video/training.json"])
    for name in official:  # these folders end with a hash, which depends on the machine that saved the checkpoint
        (converted,) = results.glob(f"converted/{name}-*")
        converted.rename(converted.with_name(name))
    return results


def run_whole(project: Path) -> Path:
    """Read whole videos, and curate them as a large corpus."""
    write_footage(project)
    config = COMMON | {"run": "whole", "coverage": "whole", "corpora": {"tiny": CORPUS | {"size": [SIDE, SIDE]}}}
    config["curation"] = {"blocks": 1, "caption_similarity": 0.01}
    targets = ["work/data/corpus-tiny/0.flows.npy", "work/data/generated-supplied/0.flows.npy", "prompts/curated-tiny.parquet"]
    return make(project, config, targets)
