"""What the preset `fast` costs and changes against the published loop with the constants of `small`, on the default corpus.

    python benchmarks/inversion_fast.py frames.json sscd.onnx rows.jsonl [--half 1] [--seeds 2 3] [--loop 8]

`frames.json` is the list of the default corpus' frames (results/default/work/data/corpus-default/shards-frames.json), the model
is the reference model of images. Images of each number of copies stand in the order of a hash. Those at even places
(`--half 0`) chose the parameters of `fast`, those at odd places measure it. Each image is inverted with `small`, which
gives the answers of the published loop, and with `fast`. Rows are kept in a file, from which a killed run goes on.

Then `--loop` images, spread over the numbers of copies, are inverted by the published loop and by `fast` in turns, each on
one thread with the same descriptor: that gives the images an hour.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import math
import sys
from pathlib import Path

import numpy as np
import torch

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "workflow_scripts"), str(Path(__file__).resolve().parent)]

from diffusers import DiffusionPipeline
from inversion_ratios import PlainWeight, seconds_of
from scipy.stats import spearmanr

from vidmem._base.clip_table import usable
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._invmm.method.engine import Inverter, Target
from vidmem._invmm.method.inputs import load_describer
from vidmem._invmm.method.plans import PRESETS, InversionPlan

MODEL = Path(__file__).resolve().parents[1] / "reference_models/unconditional-image"
EACH = {64: 15, 16: 12, 4: 12, 1: 8, 0: 13}
PLANTED = 16
SLOTS = 4
AT_ONCE = 12


def images(listed: str, half: int) -> list[tuple[Target, int]]:
    """Targets of a half with their copies: the middle frames of clips, numbers of copies in turns."""
    frames = Frames.listed([listed])
    table = usable(frames.clips)
    table = table.assign(order=table["clip_id"].map(lambda name: hashlib.sha256(f"o{name}".encode()).hexdigest()))
    groups = []
    for copies, most in EACH.items():
        rows = table[table["copies"] == copies].sort_values("order").head(most).iloc[half::2]
        groups.append([(row.set, row.clip_id, copies) for row in rows.itertuples()])
    turns = [row for place in range(max(EACH.values())) for group in groups for row in group[place : place + 1]]
    found = []
    for name, clip_id, copies in turns:
        frames.read(name, [clip_id])
        whole = frames.of(name, clip_id)
        found.append((Target(clip_id, np.array(whole[len(whole) // 2 :][:1])), copies))
    return found


def invert(model: InvertibleModel, describe, targets: list[tuple[Target, int]], seed: int, rows: Path) -> None:
    """Invert what has no row yet with `small`, and append its rows."""
    done = {row["id"] for row in read(rows) if row["seed"] == seed}
    left = [pair for pair in targets if pair[0].image_id not in done]
    for first in range(0, len(left), AT_ONCE):
        part = left[first : first + AT_ONCE]
        results = Inverter(model, PRESETS["small"], describe, seed, SLOTS).run([target for target, _ in part])
        with open(rows, "a") as file:
            for (_, copies), result in zip(part, results, strict=True):
                row = {"id": result.image_id, "copies": copies, "seed": seed, "steps": result.steps}
                row |= {"score": result.score if math.isfinite(result.score) else None, "trace": result.trace}
                file.write(json.dumps(row) + "\n")


def read(rows: Path) -> list[dict]:
    return [json.loads(line) for line in rows.read_text().splitlines()] if rows.exists() else []


def compare(rows: list[dict], targets: list[tuple[Target, int]], seeds: list[int]) -> None:
    """Print what `fast` changes. Its random numbers are those of `small`, so its scores follow from the traces of `small`."""
    names, copies = [target.image_id for target, _ in targets], np.array([number for _, number in targets])
    plan = PRESETS["fast"]
    checks = plan.give_up_after // plan.weights.check_every
    for seed in seeds:
        found = {row["id"]: row for row in rows if row["seed"] == seed}
        steps = np.array([found[name]["steps"] for name in names])
        scores = np.array([math.inf if found[name]["score"] is None else found[name]["score"] for name in names])
        hopeless = np.array([max(found[name]["trace"][:checks]) < plan.give_up_below for name in names])
        given_up = hopeless & (steps > plan.give_up_after)
        fast = np.where(given_up, math.inf, scores)
        taken = np.where(given_up, plan.give_up_after, steps)
        print(f"seed {seed}: {len(names)} images, {np.isfinite(scores).sum()} replicated; {given_up.sum()} given up, "
              f"{np.isfinite(scores[given_up]).sum()} of them would have replicated; steps {steps.sum()} -> {taken.sum()}; "
              f"AUC {area(scores, copies):.3f} -> {area(fast, copies):.3f}; "
              f"rank correlation {spearmanr(scores, fast)[0]:.3f}")  # fmt: skip


def area(scores: np.ndarray, copies: np.ndarray) -> float:
    """AUC of images planted often against held-out ones; a lower score is more memorised, and censored scores tie last."""
    often, never = scores[copies >= PLANTED][:, None], scores[copies == 0][None]
    return float(((often < never) + 0.5 * (often == never)).mean())


def published(model: InvertibleModel, describe, targets: list[Target], plan: InversionPlan) -> None:
    """The published loop for a pixel model of any prediction: one image, all noises sampled at every check."""
    unet, path = model.network.requires_grad_(False), model.path
    for target in targets:
        clean, wanted = model.encode(target.frames)[None], describe(target.frames)
        mean, log_variance = (torch.zeros_like(clean).requires_grad_() for _ in range(2))
        adam, weight = torch.optim.Adam([mean, log_variance], lr=plan.rate), PlainWeight(plan.weights)
        for step in range(plan.steps):
            start = mean + (log_variance / 2).exp() * torch.randn(plan.batch, *clean.shape[1:])
            times = torch.randint(len(path.alphas), (plan.batch,))
            noisy = path.mix(clean, start, times)
            error = ((path.denoised(noisy, unet(noisy, times).sample, times) - clean) ** 2).mean()
            loss = error + weight.value * 0.5 * (mean**2 + log_variance.exp() - log_variance - 1).mean()
            adam.zero_grad()
            loss.backward()
            adam.step()
            if weight.due(step, error.item()) and passes(model, describe, plan, mean, log_variance, wanted):
                break


@torch.no_grad()
def passes(model: InvertibleModel, describe, plan: InversionPlan, mean, log_variance, wanted: np.ndarray) -> bool:
    latents = mean + (log_variance / 2).exp() * torch.randn(plan.acceptance.samples, *mean.shape[1:])
    sampler = model.scheduler(plan.sampler, plan.sampler_steps)
    for time_ in sampler.timesteps:
        output = model.network(latents, time_.expand(len(latents))).sample
        latents = sampler.step(output, time_, latents).prev_sample
    return bool((describe(model.decode(latents)[:, 0]) @ wanted.T).min() >= plan.acceptance.threshold)


def turns(model: InvertibleModel, describe, targets: list[Target], rounds: int) -> None:
    """Print the seconds of the published loop, of `small` and of `fast` for the same images, in turns."""
    taken: dict[str, list[float]] = {"loop": [], "small": [], "fast": []}
    for number in range(rounds):
        taken["loop"].append(seconds_of(lambda: published(model, describe, targets, PRESETS["small"])))
        for preset in ("small", "fast"):
            engine = Inverter(model, PRESETS[preset], describe, number, SLOTS)
            taken[preset].append(seconds_of(lambda engine=engine: engine.run(targets)))
        for name, seconds in taken.items():
            ratio = taken["loop"][-1] / seconds[-1]
            print(f"round {number}: {name}: {3600 * len(targets) / seconds[-1]:.0f} images an hour, {ratio:.2f} times the loop")


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("frames")
    parser.add_argument("weights")
    parser.add_argument("rows", type=Path)
    parser.add_argument("--half", type=int, default=1)
    parser.add_argument("--seeds", type=int, nargs="+", default=[2, 3])
    parser.add_argument("--loop", type=int, default=0)
    parser.add_argument("--rounds", type=int, default=2)
    given = parser.parse_args()
    torch.set_num_threads(1)
    model = InvertibleModel(DiffusionPipeline.from_pretrained(MODEL), (32, 32))
    describe, targets = load_describer(given.weights, "sscd-288", 1), images(given.frames, given.half)
    for seed in given.seeds:
        invert(model, describe, targets, seed, given.rows)
    compare(read(given.rows), targets, given.seeds)
    if given.loop:
        turns(model, describe, [target for target, _ in targets[: given.loop]], given.rounds)


if __name__ == "__main__":
    main()
