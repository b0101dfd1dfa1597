"""Write the clips of a "model" that copies parts of its training clips, for configs/regions.yaml.

    python benchmarks/part_copies.py [--config configs/regions.yaml] [--clips 42]

Two thirds of the clips show a part of a training clip on a picture that is not in the training data. The others show such a
picture alone. They are written as H.264 to the folder of the list that the configuration names, with the list (generated.csv:
path, prompt, target) and the truth (truth.csv: path, control, origin, box).
"""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

import numpy as np
import pandas as pd

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

from vidmem._audit.calibrate.control_plan import PICTURE_INFORMATION
from vidmem._audit.calibrate.region_controls import INSETS, PARTS, part_copy
from vidmem._base.seeding import random_stream
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._config.strict_yaml import read_strictly
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import list_corpus
from vidmem._report.exhibits.playable_clips import save_mp4

MADE = (*INSETS, *PARTS, "object")
SEED = "collage"  # not the seed of the controls, so that no clip is one of them


def main(path: Path, count: int) -> None:
    config = complete_config(read_strictly(path), load_schema("rules/schemas/config.schema.yaml"))
    (model,) = config["models"].values()
    corpus = config["corpora"][model["corpus"]]
    for source in corpus["sources"]:
        source["path"] = str(path.parent / source["path"])
    clips = [(row, frames) for row, frames in read_clips(corpus, model["corpus"], list_corpus(corpus["sources"]))
             if row["status"] == "ok" and row["information"] >= PICTURE_INFORMATION]  # fmt: skip
    training, others = ([one for one in clips if (one[0]["split"] == "heldout") == held] for held in (False, True))
    folder = (path.parent / model["path"]).resolve().parent
    folder.mkdir(parents=True, exist_ok=True)
    stream, listed, truth = random_stream(SEED), [], []
    for place, chosen in enumerate(stream.permutation(len(training))[:count]):
        (row, frames), (_, around) = training[chosen], others[int(stream.integers(len(others)))]
        control, name = (MADE[place // 3 % len(MADE)], f"clip-{place:03d}.mp4") if place % 3 else ("", f"clip-{place:03d}.mp4")
        if control:
            frames = frames if len(frames) > 1 else np.repeat(frames, corpus["frames"], axis=0)
            made, box = part_copy(frames, around[0], control, stream)
        else:
            made, box = np.repeat(around[:1], corpus["frames"], axis=0), None
        save_mp4(folder / name, made, model["fps"], corpus["size"][0], 1)
        listed.append({"path": name, "prompt": row["caption"], "target": row["clip_id"]})
        truth.append({"path": name, "control": control, "origin": row["clip_id"] if control else "", "box": box and box.text()})
    pd.DataFrame(listed).to_csv(folder / "generated.csv", index=False)
    pd.DataFrame(truth).to_csv(folder / "truth.csv", index=False)
    print(f"{len(listed)} clips in {folder}")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--config", type=Path, default=Path("configs/regions.yaml"))
    parser.add_argument("--clips", type=int, default=42)
    given = parser.parse_args()
    main(given.config, given.clips)
