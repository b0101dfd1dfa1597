"""Everything that runs on a GPU, measured in one run of at most eight minutes, beside the processor of the same machine.

    python benchmarks/gpu.py [--parts audit generation ...] [--size full|tiny] [--device cuda] [--out gpu.json]

Writes every number to a JSON file, and a page of the same name with the ending .md. A part that cannot be measured says why.
Networks have the published sizes and random weights, where nothing else is said: rates do not depend on the weights.
audit: the smoke audit of the tests on the device and on the processor; how far the scores are apart, and whose verdicts differ.
generation: a model of the size of ModelScope's text-to-video, in batches with a compiled denoiser against one prompt at a time,
both in bfloat16.
descriptors: the default SSCD network on the device against ONNX Runtime on the processor: frames a second, and the cosine.
flow: RAFT at 256 px (needs the extra raft).
search: 160,000 query frames against a million descriptors that are on the device, against the bare product in bfloat16.
index: an index of FAISS trained, filled and searched on the device and on the processor.
inversion: many images at once against one at a time.
With --size tiny everything is small: to see on a processor that it runs. After --seconds no further part begins.

The device needs two packages that requirements.txt does not have: torchvision, in the version that fits torch, for the flow,
and faiss-gpu in place of faiss-cpu for the index.
"""

from __future__ import annotations

import argparse
import json
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import torch
import yaml

TOLERANCE = 5.0
"""Grey levels of 255 in the mean by which pictures of compiled batches may differ from single ones."""
ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "workflow_scripts"))

from shared_network import use_sscd

from vidmem._audit.extract.descriptors import PRESETS, describe_frames, load_encoder, normalise
from vidmem._audit.extract.flow import clip_flows, load_estimator
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter, Request
from vidmem.errors import VidmemError

Measured = dict[str, float | str]
"""Numbers of a part by what they are, units included."""

SIZES = {
    "full": {"widths": (320, 640, 1280, 1280), "text": 1024, "text_layers": 23, "vae": (128, 256, 512, 512), "pixels": 256,
             "frames": 16, "steps": 50, "prompts": 64, "batch": 16, "single": 4, "described": 4096, "pairs": 256,
             "references": 1_000_000, "queries": 160_000, "raft": "raft-large", "heads": 64, "index": "IVF4096,PQ64",
             "slots": 32, "checks": 2, "pixel_widths": (128, 256, 256, 256), "plan": "ddpm"},
    "tiny": {"widths": (32, 64, 64, 64), "text": 32, "text_layers": 1, "vae": (32, 32, 32, 32), "pixels": 64,
             "frames": 4, "steps": 2, "prompts": 4, "batch": 2, "single": 2, "described": 8, "pairs": 2,
             "references": 20_000, "queries": 400, "raft": "raft-small", "heads": 16, "index": "IVF16,PQ64",
             "slots": 2, "checks": 1, "pixel_widths": (32, 32, 32, 32), "plan": "small"},
}  # fmt: skip


def timed(device: str, work: Callable, *arguments: object) -> tuple[Any, float]:
    """What a call returns, and its seconds, the device's own work included."""
    synchronise(device)
    began = time.perf_counter()
    returned = work(*arguments)
    synchronise(device)
    return returned, time.perf_counter() - began


def synchronise(device: str) -> None:
    """Wait until the device has done what it was given."""
    if device != "cpu":
        torch.cuda.synchronize()


def save_model(folder: Path, sizes: dict, dtype: torch.dtype) -> None:
    """A text-to-video pipeline of ModelScope's architecture (diffusers' UNet3DConditionModel, CLIP, an autoencoder)."""
    from diffusers import AutoencoderKL, DDIMScheduler, TextToVideoSDPipeline, UNet3DConditionModel
    from transformers import CLIPTextConfig, CLIPTextModel

    from vidmem._models.families.reference import build_tokenizer

    tokenizer, width = build_tokenizer(["a cat", "a dog"], 600), sizes["text"]
    text = CLIPTextConfig(hidden_size=width, intermediate_size=4 * width, num_attention_heads=max(1, width // 64),
                          num_hidden_layers=sizes["text_layers"], vocab_size=len(tokenizer),
                          max_position_embeddings=tokenizer.model_max_length, bos_token_id=tokenizer.bos_token_id,
                          eos_token_id=tokenizer.eos_token_id)  # fmt: skip
    unet = UNet3DConditionModel(sample_size=sizes["pixels"] // 8, block_out_channels=sizes["widths"], cross_attention_dim=width,
                                attention_head_dim=sizes["heads"], layers_per_block=2)  # fmt: skip
    vae = AutoencoderKL(block_out_channels=sizes["vae"], down_block_types=("DownEncoderBlock2D",) * 4,
                        up_block_types=("UpDecoderBlock2D",) * 4, layers_per_block=2, latent_channels=4,
                        sample_size=sizes["pixels"])  # fmt: skip
    parts = {"vae": vae, "text_encoder": CLIPTextModel(text), "unet": unet}
    print(f"generation: denoiser of {sum(p.numel() for p in unet.parameters()) / 1e9:.2f} billion parameters", flush=True)
    pipeline = TextToVideoSDPipeline(tokenizer=tokenizer, scheduler=DDIMScheduler(), **parts).to(dtype)
    pipeline.save_pretrained(folder, safe_serialization=True)


def audit(sizes: dict, device: str) -> Measured:
    """Scores and verdicts of the smoke audit: everything on the device, and everything on the processor."""
    scores = {kind: audited(kind) for kind in dict.fromkeys((device, "cpu"))}
    joined = scores[device].join(scores["cpu"], rsuffix="_cpu", how="outer")
    apart = (joined["value"] - joined["value_cpu"]).abs()
    return {
        "work/scores": len(joined),
        "scores of one side only": int((joined["value"].isna() != joined["value_cpu"].isna()).sum()),
        "largest difference of a score (goal 0.01)": round(float(apart.max()), 5),
        "verdicts that differ (goal 0)": int((joined["verdict"] != joined["verdict_cpu"]).sum()),
    }


def audited(kind: str) -> pd.DataFrame:
    """Scores of a smoke audit on a device, by clip and metric."""
    own = {"run": f"gpu-py-{kind}", "device": kind, "descriptors": {"preset": "sscd-288" if kind == "cpu" else "sscd-288-gpu"}}
    config = yaml.safe_load((ROOT / "tests/config/smoke.yaml").read_text()) | own | {"search": {"gpu": kind != "cpu"}}
    with tempfile.NamedTemporaryFile("w", suffix=".yaml", dir=ROOT / "tests/config") as file:  # its paths start there
        yaml.safe_dump(config, file)
        file.flush()
        command = [sys.executable, "-m", "snakemake", "--cores", "all", "--configfile", file.name]
        command += [] if kind == "cpu" else ["--resources", "gpu=1"]
        ended = subprocess.run([*command, "--config", "cache={use: false}"], cwd=ROOT, capture_output=True, text=True)
    if ended.returncode:
        raise VidmemError("a finished smoke audit", ended.stderr[-2000:], kind)
    tables = [
        pd.read_parquet(path) for path in sorted((ROOT / "results" / own["run"] / "work/scores").glob("generated-*.parquet"))
    ]
    return pd.concat(tables).set_index(["clip_id", "metric"])[["value", "verdict"]]


def generation(sizes: dict, device: str) -> Measured:
    name = "bfloat16" if device != "cpu" else "float32"
    with tempfile.TemporaryDirectory() as folder:
        torch.manual_seed(0)
        save_model(Path(folder), sizes, getattr(torch, name))
        side = (sizes["pixels"],) * 2
        base = {"steps": sizes["steps"], "guidance": 7.5, "frames": sizes["frames"], "size": side, "dtype": name}
        single = GenerationSpec("TextToVideoSDPipeline", folder, batch=1, **base)
        many = replace(single, batch=sizes["batch"], compile=True)
        requests = [Request(f"p{number}", f"a cat and {number} dogs", 0) for number in range(sizes["prompts"])]
        slow, slow_memory, one = generated(single, requests[: sizes["single"]], device)
        fast, fast_memory, other = generated(many, requests, device)
    apart = [np.abs(first.frames.astype(int) - second.frames.astype(int)) for first, second in zip(one, other)]
    return {
        "one prompt at a time, samples an hour": round(3600 * slow),
        f"batches of {sizes['batch']}, compiled, samples an hour": round(3600 * fast),
        "ratio (goal 2)": round(fast / slow, 2),
        "peak memory of both, GiB": f"{slow_memory:.1f}, {fast_memory:.1f}",
        f"difference of the pictures, levels of 255 in the mean (goal {TOLERANCE:g})": round(float(np.mean(apart)), 2),
    }


def generated(spec: GenerationSpec, requests: list[Request], device: str) -> tuple[float, float, list]:
    """Samples a second without loading and compiling, peak memory in GiB, and the samples."""
    if device != "cpu":
        torch.cuda.reset_peak_memory_stats()
    adapter = PipelineAdapter(spec, 0, device)
    list(adapter.generate(requests[: spec.batch]))
    batches, took = timed(device, lambda: list(adapter.generate(requests)))
    samples = [sample for batch in batches for sample in batch]
    failed = sorted({sample.reason for sample in samples if sample.status != "ok"})
    if failed:
        raise VidmemError("samples", failed, f"batches of {spec.batch}")
    return len(samples) / took, 0.0 if device == "cpu" else torch.cuda.max_memory_allocated() / 2**30, samples


def descriptors(sizes: dict, device: str) -> Measured:
    stream, weights = np.random.default_rng(0), use_sscd()
    coarse = stream.integers(0, 255, (sizes["described"], 16, 16, 3), dtype=np.uint8)
    frames = coarse.repeat(16, 1).repeat(16, 2)
    made, rate = described("sscd-288-gpu", weights, device, frames)
    reference, plain = described("sscd-288", weights, "cpu", frames[:32])
    cosines = (made[:32] * reference).sum(1)
    return {
        "frames a second on the device": round(rate),
        "frames a second of ONNX Runtime, one thread": round(plain),
        "least cosine of both (goal 0.99)": round(float(cosines.min()), 5),
    }


def described(name: str, weights: Path, device: str, frames: np.ndarray) -> tuple[np.ndarray, float]:
    """Descriptors of a preset, float32, and frames a second."""
    preset = PRESETS[name]
    encode = load_encoder(preset, weights, threads=1, device=device)
    list(describe_frames(frames[:64], encode, preset, 64))
    made, took = timed(device, lambda: list(describe_frames(frames, encode, preset, 64)))
    return np.concatenate(made).astype(np.float32), len(frames) / took


def flow(sizes: dict, device: str) -> Measured:
    from safetensors.torch import save_file

    from vidmem._audit.extract.flow import raft_network

    with tempfile.TemporaryDirectory() as folder:
        network = raft_network(sizes["raft"].replace("-", "_"))
        save_file(network.state_dict(), f"{folder}/raft")
        estimate = load_estimator(sizes["raft"], f"{folder}/raft", device)
        frames = np.random.default_rng(0).integers(0, 255, (sizes["pairs"] + 1, 256, 256, 3), dtype=np.uint8)
        clip_flows(frames[:2], estimate, 256, 64)
        _, took = timed(device, clip_flows, frames, estimate, 256, 64)
    return {f"{sizes['raft']}, frame pairs a second": round(sizes["pairs"] / took, 1)}


def search(sizes: dict, device: str) -> Measured:
    from vidmem._audit.search.exact_gpu import search_clips_gpu

    stream, frames = np.random.default_rng(0), 16
    references = normalise(stream.standard_normal((sizes["references"], 512), dtype=np.float32)).astype(np.float16)
    queries = normalise(stream.standard_normal((sizes["queries"], 512), dtype=np.float32))
    counts, step = np.full(len(queries) // frames, frames), 16 * 8192
    resident = torch.from_numpy(references).to(device)
    blocks = [(resident[at : at + step], np.full(len(references[at : at + step]) // frames, frames))
              for at in range(0, len(references), step)]  # fmt: skip
    search_clips_gpu(queries[: frames * 8], counts[:8], blocks[:1], 5, device)
    _, took = timed(device, search_clips_gpu, queries, counts, blocks, 5, device)
    bare = product_rate(device)
    rate = len(queries) * len(references) * 512 * 2 / took
    return {
        "seconds": round(took, 2),
        "TFLOP/s": round(rate / 1e12, 2),
        "share of the bare product in bfloat16 (goal 0.5)": round(rate / bare, 2),
    }


def product_rate(device: str, side: int = 8192) -> float:
    """Operations a second of a product of descriptors in bfloat16 that are on the device."""
    rows = side if device != "cpu" else 1024
    first, second = (torch.randn(rows * count, 512, device=device, dtype=torch.bfloat16) for count in (1, 4))
    out = first @ second.T
    _, took = timed(device, lambda: [torch.mm(first, second.T, out=out) for _ in range(20)])
    return 20 * 2 * 512 * len(first) * len(second) / took


def index(sizes: dict, device: str) -> Measured:
    """Seconds of training, filling and searching, and how many of the nearest vectors both sides agree on."""
    import faiss

    if device != "cpu" and not faiss.get_num_gpus():
        raise VidmemError("faiss-gpu", "a build of FAISS for processors", "index", "envs/search-gpu.yaml")
    stream = np.random.default_rng(0)
    vectors = normalise(stream.standard_normal((sizes["references"], 512), dtype=np.float32))
    queries = normalise(vectors[:1000] + 0.02 * stream.standard_normal((1000, 512), dtype=np.float32))
    nearest, here = searched(sizes["index"], vectors, queries, device)
    reference, there = searched(sizes["index"], vectors, queries, "cpu")
    return {
        "seconds to train, fill and search on the device": here,
        "the same on the processor": there,
        "share of queries with the same nearest vector": float((nearest == reference).mean()),
    }


def searched(factory: str, vectors: np.ndarray, queries: np.ndarray, device: str) -> tuple[np.ndarray, str]:
    """Nearest vector of every query in an index made on a device, and the seconds of every step."""
    from vidmem._audit.search.faiss_gpus import from_gpus, to_gpus
    from vidmem._audit.search.faiss_index import add_vectors, train_index

    gpu = device != "cpu"
    trained, training = timed(device, train_index, 512, factory, vectors[: len(vectors) // 4], "nprobe=16", gpu)
    placed = to_gpus(trained, gpu)
    _, filling = timed(device, add_vectors, placed, vectors, np.arange(len(vectors)))
    found, searching = timed(device, placed.search, queries, 1)
    _, back = timed(device, from_gpus, placed, gpu)
    return found[1], f"{training:.2f}, {filling:.2f}, {searching:.2f} (and {back:.2f} back)"


def inversion(sizes: dict, device: str) -> Measured:
    """Images an hour of the engine on a pixel model of the size of DDPM's for CIFAR-10, all of which fail every check."""
    from diffusers import DDIMPipeline, DDIMScheduler, UNet2DModel

    from vidmem._invmm.method.adapters import InvertibleModel
    from vidmem._invmm.method.engine import Inverter, Target
    from vidmem._invmm.method.plans import PRESETS as PLANS

    torch.manual_seed(0)
    blocks = ("DownBlock2D", "AttnDownBlock2D", "DownBlock2D", "DownBlock2D")
    unet = UNet2DModel(
        sample_size=32, block_out_channels=sizes["pixel_widths"], layers_per_block=2,
        down_block_types=blocks, up_block_types=("UpBlock2D", "UpBlock2D", "AttnUpBlock2D", "UpBlock2D"),
    )  # fmt: skip
    plan = PLANS[sizes["plan"]]
    plan = replace(plan, steps=sizes["checks"] * plan.weights.check_every)
    pictures = np.random.default_rng(0).integers(0, 256, (sizes["slots"], 1, 32, 32, 3), dtype=np.uint8)
    targets = [Target(f"i{number}", frames) for number, frames in enumerate(pictures)]
    model = InvertibleModel(DDIMPipeline(unet, DDIMScheduler(clip_sample=False)).to(device))
    rates = []
    for slots, images in ((1, targets[:2]), (len(targets), targets)):
        engine = Inverter(model, plan, centred_pixels, 0, slots=slots)
        engine.run(targets[:1])
        rates.append(len(images) / timed(device, engine.run, images)[1])
    alone, together = rates
    return {
        "one at a time, images an hour": round(3600 * alone),
        f"{len(targets)} at a time, images an hour": round(3600 * together),
        "ratio (goal 8)": round(together / alone, 2),
    }


def centred_pixels(frames: np.ndarray) -> np.ndarray:
    """A descriptor that costs next to nothing and under which random pictures differ."""
    flat = frames.reshape(len(frames), -1).astype(np.float32)
    flat -= flat.mean(1, keepdims=True)
    return flat / np.maximum(np.linalg.norm(flat, axis=1, keepdims=True), 1e-6)


def page_of(found: dict) -> str:
    """Markdown page of all results."""
    rows = [f"| {part} | {what} | {value} |" for part, values in found["parts"].items() for what, value in values.items()]
    return "\n".join(
        [f"# {found['device']}, torch {found['torch']}", "", "| part | what | measured |", "| --- | --- | --- |", *rows, ""]
    )


def time_over(*_: object) -> None:
    """End the part that runs when the time of all parts is over."""
    raise TimeoutError("the time for all parts was over")


def main(parts: list[str], size: str, device: str, out: Path, limit_s: float) -> None:
    name = torch.cuda.get_device_name() if device != "cpu" else "processor"
    found: dict = {"device": name, "torch": torch.__version__, "size": size, "parts": {}}
    started = time.monotonic()
    signal.signal(signal.SIGALRM, time_over)
    for part in parts:
        began = time.monotonic()
        signal.setitimer(signal.ITIMER_REAL, max(1.0, limit_s - (began - started)))
        try:
            found["parts"][part] = PARTS[part](SIZES[size], device)
        except Exception as error:  # a part that fails must not cost the lease of the others
            found["parts"][part] = {"not measured": f"{type(error).__name__}: {' '.join(str(error).split())[:600]}"}
        signal.setitimer(signal.ITIMER_REAL, 0)
        found["parts"][part]["seconds of this part"] = round(time.monotonic() - began)
        print(part, json.dumps(found["parts"][part]), flush=True)
        out.write_text(json.dumps(found, indent=2) + "\n")
        out.with_suffix(".md").write_text(page_of(found))


PARTS = {"audit": audit, "generation": generation, "descriptors": descriptors, "flow": flow, "search": search, "index": index,
         "inversion": inversion}  # fmt: skip

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--size", choices=SIZES, default="full")
    parser.add_argument("--device", default="cuda")
    parser.add_argument("--out", type=Path, default=Path("results/gpu.json"))
    parser.add_argument("--seconds", type=float, default=450)
    given = parser.parse_args()
    use_sscd()
    main(given.parts, given.size, given.device, given.out, given.seconds)
