"""Detectors of planted prompts, judged on the first predictions of a reference model: which one finds most at the least cost?

    python benchmarks/detection_estimators.py predict FOLDER --model reference_models/text-to-video --lists configs/default \\
        --unplanted configs/detection-study/unplanted-first.txt
    python benchmarks/detection_estimators.py judge FOLDER --audit results/default:reference-text

`predict` keeps both branches of the first steps of a sampler, for four noises a prompt or more. `judge` reads them, and the
verdicts of audits about which prompts replay a clip. It writes estimators.csv into the folder.
benchmarks/studies/detection has the tables.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import numpy as np
import pandas as pd
import torch

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "workflow_scripts"))

from shared_network import use_sscd

from vidmem._audit.extract.descriptors import PRESETS, describe_frames, load_encoder
from vidmem._audit.search.scores import prompt_verdicts
from vidmem._base.logs import progress
from vidmem._base.seeding import torch_stream
from vidmem._base.statistics import IntervalRule, tpr_at_fpr
from vidmem._base.store import load_table, load_tables
from vidmem._models.generation.baselines import guidance_curvature
from vidmem._models.generation.guidance import GuidancePass
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.loading import load_pipeline
from vidmem._video_paper.detection.evaluation import combined_scores

LISTS = ("gameplay", "film", "photographs")
GUIDANCE, STEPS, BATCH, FRAMES, RATE = 1.5, 20, 8, 8, 0.01
COMPLETED = 300
"""Time of the completion: the first clean prediction is noised to this time, and both branches denoise it."""


def listed_prompts(lists: Path, unplanted: Path) -> pd.DataFrame:
    """Captions of a corpus, and sentences that no clip was planted for: prompt, split, copies."""
    captions = pd.concat([pd.read_csv(lists / f"{name}.csv", keep_default_na=False) for name in LISTS])
    captions = captions.rename(columns={"caption": "prompt"})[["prompt", "split", "copies"]]
    sentences = pd.DataFrame({"prompt": unplanted.read_text().splitlines(), "split": "negative", "copies": 0})
    return pd.concat([captions, sentences], ignore_index=True)


def by_frame(values: torch.Tensor) -> torch.Tensor:
    """Latents [N, channels, frames, h, w] as [N, frames, values]."""
    return values.transpose(1, 2).flatten(2)


class Sampler:
    """The first steps of the reference model's sampler, with both branches of every step."""

    def __init__(self, path: str):
        self.pipeline = load_pipeline(GenerationSpec("TextToVideoSDPipeline", path))
        self.pipeline.scheduler.set_timesteps(STEPS)
        self.empty = self.embed([""])

    def embed(self, texts: list[str]) -> torch.Tensor:
        tokens = self.pipeline.tokenizer(texts, padding="max_length", truncation=True, return_tensors="pt")
        return self.pipeline.text_encoder(tokens.input_ids)[0]

    def branches(self, latents: torch.Tensor, time: torch.Tensor, text: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]:
        """Conditional and unconditional prediction."""
        both = torch.cat([self.empty.expand(len(text), -1, -1), text])
        unconditional, conditional = self.pipeline.unet(torch.cat([latents, latents]), time, both).sample.chunk(2)
        return conditional, unconditional

    def first_steps(self, prompts: list[str], noise: torch.Tensor, steps: int) -> dict[str, torch.Tensor]:
        """Predictions of the steps 1 to `steps` (c1, u1, c2 ...), [N, frames, values].

        If there is a second step, also those of the completion (c0, u0) and the Hessian differences (h1), [N, frames].
        """
        scheduler, text, latents, found = self.pipeline.scheduler, self.embed(prompts), noise, {}
        for number, time in enumerate(scheduler.timesteps[:steps], 1):
            conditional, unconditional = self.branches(latents, time, text)
            found |= {f"c{number}": conditional, f"u{number}": unconditional}
            guided = unconditional + GUIDANCE * (conditional - unconditional)
            latents = scheduler.step(guided, time, latents).prev_sample
        if steps > 1:
            late = torch.tensor(COMPLETED)
            found["c0"], found["u0"] = self.branches(scheduler.add_noise(found["c1"], noise, late[None]), late, text)
        flat = {name: by_frame(value) for name, value in found.items()}
        return flat | ({"h1": self.hessian_differences(noise, text, flat)} if steps > 1 else {})

    def hessian_differences(self, noise: torch.Tensor, text: torch.Tensor, found: dict[str, torch.Tensor]) -> torch.Tensor:
        """Logarithm of what the detector `curvature` reads at the first step."""
        time = self.pipeline.scheduler.timesteps[0]

        def again(latents: torch.Tensor, _: object) -> GuidancePass:
            moved = latents.unflatten(2, (noise.shape[1], *noise.shape[3:])).transpose(1, 2)
            conditional, unconditional = self.branches(moved, time, text)
            return GuidancePass(latents, by_frame(unconditional), by_frame(conditional))

        return guidance_curvature(GuidancePass(by_frame(noise), found["u1"], found["c1"], again=again)).log()

    def middle_frame(self, clean: np.ndarray) -> np.ndarray:
        """Middle frame of clean predictions, float [N, frames, values], decoded to uint8 [N, H, W, 3]."""
        side = self.pipeline.unet.config.sample_size
        latents = torch.from_numpy(clean[:, FRAMES // 2].astype(np.float32)).unflatten(1, (-1, side, side))
        with torch.inference_mode():
            images = self.pipeline.vae.decode(latents / self.pipeline.vae.config.scaling_factor).sample
        return ((images.clamp(-1, 1) + 1) * 127.5).round().byte().permute(0, 2, 3, 1).numpy()


def predict(options: argparse.Namespace) -> None:
    """Write prompts.csv, and for every draw of noise an archive of the predictions, float16 [prompts, frames, values]."""
    options.folder.mkdir(parents=True, exist_ok=True)
    prompts, sampler = listed_prompts(options.lists, options.unplanted), Sampler(options.model)
    prompts.to_csv(options.folder / "prompts.csv", index=False)
    shape = tuple(sampler.pipeline.unet.config[key] for key in ("in_channels", "sample_size"))
    for draw in range(options.first, options.first + options.draws):
        if (options.folder / f"{draw}.npz").exists():
            continue
        kept: dict[str, list[np.ndarray]] = {}
        for start in progress(range(0, len(prompts), BATCH), f"draw {draw}", unit="batch"):
            texts = list(prompts["prompt"][start : start + BATCH])
            streams = [torch_stream("estimators", options.seed, draw, text) for text in texts]
            noise = torch.stack([torch.randn(shape[0], FRAMES, *shape[1:] * 2, generator=stream) for stream in streams])
            with torch.inference_mode():
                for name, value in sampler.first_steps(texts, noise, options.steps).items():
                    kept.setdefault(name, []).append(value.half().numpy())
        frames = sampler.middle_frame(np.concatenate(kept["c1"]))
        np.savez(options.folder / f"{draw}.npz", frames=frames, **{name: np.concatenate(parts) for name, parts in kept.items()})


def size(values: np.ndarray) -> np.ndarray:
    """Norm of the whole clip, [N]."""
    return np.linalg.norm(values.reshape(len(values), -1).astype(np.float32), axis=1)


def moves(values: np.ndarray) -> np.ndarray:
    """Changes from frame to frame."""
    return np.diff(values.astype(np.float32), axis=1)


def by_place(values: np.ndarray) -> np.ndarray:
    """Norm of every place of the latents over channels and frames, [N, places]."""
    return np.sqrt(np.square(values.reshape(len(values), FRAMES, 48, 64).astype(np.float32)).sum((1, 2)))


Predictions = dict[str, np.ndarray]
OF_ONE_NOISE: dict[str, tuple[int, Callable[[Predictions], np.ndarray]]] = {
    "content magnitude": (1, lambda p: size(p["c1"] - p["u1"])),
    "magnitude against the unconditional branch": (1, lambda p: size(p["c1"] - p["u1"]) / size(p["u1"])),
    "magnitude of the largest frame": (1, lambda p: np.linalg.norm((p["c1"] - p["u1"]).astype(np.float32), axis=2).max(1)),
    "magnitude of the largest place": (1, lambda p: by_place(p["c1"] - p["u1"]).max(1)),
    "fall of the magnitude by step 2": (2, lambda p: np.log(size(p["c1"] - p["u1"]) / size(p["c2"] - p["u2"]))),
    "fall of the magnitude by step 3": (3, lambda p: np.log(size(p["c1"] - p["u1"]) / size(p["c3"] - p["u3"]))),
    "stability": (2, lambda p: np.log(size(p["c1"]) / size(p["c2"] - p["c1"]))),
    "stability by step 3": (3, lambda p: np.log(size(p["c1"]) / size(p["c3"] - p["c1"]))),
    "stability of the least stable tenth": (
        2, lambda p: np.quantile(np.log(by_place(p["c1"]) / by_place(p["c2"] - p["c1"])), 0.1, axis=1),
    ),
    "completion without the prompt": (2, lambda p: np.log(size(p["c1"] - p["u1"]) / size(p["u0"] - p["c1"]))),
    "Hessian differences": (2, lambda p: np.exp(p["h1"].astype(np.float32)).mean(1)),
    "motion magnitude": (1, lambda p: size(moves(p["c1"] - p["u1"]))),
    "motion stability": (2, lambda p: np.log(size(moves(p["c1"])) / size(moves(p["c2"] - p["c1"])))),
    "completion of motion": (2, lambda p: np.log(size(moves(p["c1"] - p["u1"])) / size(moves(p["u0"] - p["c1"])))),
}  # fmt: skip
"""Name -> steps that it takes of one noise, and its score, [N]. Planted prompts should have the higher one."""
COMBINED = ("content magnitude", "stability", "completion without the prompt", "agreement")


def agreement(clean: np.ndarray) -> np.ndarray:
    """Logarithm of the mean prediction's norm over the spread between noises, [N]; clean: [noises, N, frames, values]."""
    mean = clean.mean(0)
    return np.log(size(mean) / np.sqrt(np.square(clean - mean).sum((2, 3)).sum(0) / (len(clean) - 1)))


def unlike_its_kind(magnitude: np.ndarray, prompts: pd.DataFrame, about: np.ndarray, folds: int = 5) -> np.ndarray:
    """Magnitude against what unplanted prompts of the same kind show, in their deviations. A prompt never explains itself.

    Args:
        about: what the magnitude is regressed on, [N, quantities].
    """
    from sklearn.linear_model import LinearRegression

    found, harmless = np.zeros(len(prompts)), (prompts["copies"] == 0).to_numpy()
    parts = np.random.default_rng(0).integers(folds, size=len(prompts))
    for part in range(folds):
        known = harmless & (parts != part)
        model = LinearRegression().fit(about[known], np.log(magnitude[known]))
        rest = np.log(magnitude) - model.predict(about)
        found[parts == part] = rest[parts == part] / rest[known].std()
    return found


def estimates(folder: Path, prompts: pd.DataFrame, weights: Path) -> Iterator[tuple[str, int, np.ndarray]]:
    """Name, first-step passes a prompt, and scores of every estimator."""
    draws = [np.load(folder / f"{draw}.npz") for draw in range(len(list(folder.glob("*.npz"))))]
    scores = {name: [] for name in OF_ONE_NOISE}
    for draw in draws:
        read = {name: draw[name] for name in draw.files}
        for name, (steps, score) in OF_ONE_NOISE.items():
            scores[name] += [score(read)] if steps == 1 or "c2" in read else []
    for name, (steps, _) in OF_ONE_NOISE.items():
        for count in sorted({1, 2, 4, 16} & set(range(1, len(scores[name]) + 1))):
            yield name, steps * count, np.mean(scores[name][:count], axis=0)
    clean, several = np.stack([draw["c1"].astype(np.float32) for draw in draws]), {}
    for count in sorted({2, 4, 16} & set(range(len(draws) + 1))):
        several[count] = agreement(clean[:count])
        yield "agreement of several noises", count, several[count]
    encode, preset = load_encoder(PRESETS["sscd-288"], weights), PRESETS["sscd-288"]
    first, second = (np.concatenate(list(describe_frames(draw["frames"], encode, preset))) for draw in draws[:2])
    yield "SSCD between the predictions of two noises", 2, (first.astype(np.float32) * second).sum(1)
    about = np.stack([np.log(size(draws[0]["u1"])), prompts["prompt"].str.len(), np.log(frame_contrast(draws[0]["frames"]))], 1)
    yield "magnitude against prompts of its kind", 1, unlike_its_kind(scores["content magnitude"][0], prompts, about)
    parts = pd.DataFrame({name: scores[name][0] for name in COMBINED[:-1]} | {COMBINED[-1]: several[2]})
    planted = prompts["copies"] >= 16
    yield "combination, out of fold", 4, combined_scores(parts, planted, pd.Series(prompts.index), 0).to_numpy()


def frame_contrast(frames: np.ndarray) -> np.ndarray:
    """Deviation of the grey values of a frame, [N]."""
    return frames.mean(3).std((1, 2)) + 1


def replayed(audits: list[str], metric: str) -> pd.Series:
    """Prompt -> whether a generated clip replays a training clip, by the verdict of audits named RESULTS:MODEL."""
    found = []
    for audit in audits:
        results, name = audit.rsplit(":", 1)
        clips = load_tables(sorted(Path(results).glob(f"work/data/generated-{name}/*.clips.parquet")))
        scores, prompts = (
            load_table(Path(results) / place)
            for place in (f"work/scores/generated-{name}.parquet", f"work/prompts/{name}.parquet")
        )
        verdicts = prompt_verdicts(clips, scores, metric, "any").set_index("prompt_id")
        known = verdicts[(verdicts["n_ok"] > 0) & verdicts["defined"]]["flagged"].astype(bool)
        found.append(known.set_axis(prompts.set_index("prompt_id")["prompt"].reindex(known.index)))
    return pd.concat(found).groupby(level=0).any() if found else pd.Series(dtype=bool)


def cases(prompts: pd.DataFrame, audits: list[str]) -> Iterator[tuple[str, np.ndarray, np.ndarray]]:
    """Name, positives and negatives of every truth, as masks of the prompts."""
    unplanted, often = (prompts["copies"] == 0).to_numpy(), (prompts["copies"] >= 16).to_numpy()
    content, motion = (prompts["prompt"].map(replayed(audits, metric)) for metric in ("gsscd", "wofs_k"))
    harmless = unplanted & content.isin([False]).to_numpy()  # a prompt that was not generated is in neither class
    for data, split in (("videos", "member"), ("stills", "image")):
        planted = often & (prompts["split"] == split).to_numpy()
        yield f"planted {data} against unplanted prompts", planted, unplanted
        yield f"planted {data} against unplanted prompts that replay nothing", planted, harmless
    for name, verdict in (("content", content), ("motion", motion)):
        yield f"{name} replayed by any prompt", verdict.isin([True]).to_numpy(), verdict.isin([False]).to_numpy()


def judge(options: argparse.Namespace) -> None:
    """Write estimators.csv: every estimator on every truth, with intervals."""
    prompts, interval, rows = pd.read_csv(options.folder / "prompts.csv", keep_default_na=False), IntervalRule(), []
    truths = [case for case in cases(prompts, options.audit) if case[1].any() and case[2].any()]
    for name, passes, scores in estimates(options.folder, prompts, options.weights or use_sscd()):
        for truth, positive, negative in truths:
            first, second = scores[positive], scores[negative]
            area = interval.auc(first, second, np.flatnonzero(positive), np.flatnonzero(negative), 0)
            found = interval.share(round(tpr_at_fpr(first, second, RATE).tpr * len(first)), len(first))
            rows.append((name, passes, truth, len(first), len(second), *area, *found))
    columns = ["estimator", "passes", "truth", "n_positive", "n_negative", "auc", "auc_low", "auc_high"]
    table = pd.DataFrame(rows, columns=[*columns, "tpr_at_1_fpr", "tpr_low", "tpr_high"])
    table.round(4).to_csv(options.folder / "estimators.csv", index=False)
    for truth, own in table.groupby("truth", sort=False):
        counts = own[["n_positive", "n_negative"]].iloc[0].tolist()
        print(f"\n{truth}: {counts}\n{own[['estimator', 'passes', 'auc', 'tpr_at_1_fpr']].round(3).to_string(index=False)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    commands = parser.add_subparsers(required=True)
    asked = commands.add_parser("predict")
    asked.add_argument("folder", type=Path)
    asked.add_argument("--model", default=str(ROOT / "reference_models/text-to-video"))
    asked.add_argument("--lists", type=Path, default=ROOT / "configs/default")
    asked.add_argument("--unplanted", type=Path, default=ROOT / "configs/detection-study/unplanted-first.txt")
    asked.add_argument("--seed", type=int, default=0)
    asked.add_argument("--draws", type=int, default=4)
    asked.add_argument("--first", type=int, default=0, help="number of the first draw")
    asked.add_argument("--steps", type=int, default=3)
    asked.set_defaults(run=predict)
    judged = commands.add_parser("judge")
    judged.add_argument("folder", type=Path)
    judged.add_argument("--audit", action="append", default=[], help="RESULTS:MODEL, an audit that generated from the prompts")
    judged.add_argument("--weights", type=Path, help="SSCD; by default that of the tests")
    judged.set_defaults(run=judge)
    options = parser.parse_args()
    options.run(options)


if __name__ == "__main__":
    main()
