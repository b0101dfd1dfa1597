"""Count the prompts of a finished motion study that replay their own motion and no content, and print the AUCs of detection.

python benchmarks/motion_study.py results/motion-study
"""

from __future__ import annotations

import argparse
import json
from pathlib import Path

import pandas as pd


def prompt_rows(root: Path, content: str, motion: str) -> pd.DataFrame:
    """For every prompt: what its clips share, its best scores, and whether some sample is flagged by the two metrics."""
    clips = pd.concat(map(pd.read_parquet, root.glob("work/data/corpus-shapes/*.clips.parquet"))).set_index("clip_id")
    clips[["motion", "look"]] = [json.loads(text)["file"].split("+") for text in clips["provenance"]]
    counts = clips.groupby("caption")[["motion", "look"]].transform("nunique")
    shares = (
        counts.eq(1).idxmax(axis=1).where(counts.eq(1).any(axis=1), "nothing").mask(clips["split"] == "heldout", "held out")
    )
    targets = pd.read_parquet(root / "work/prompts/reference-motion.parquet").set_index("prompt_id")["target"]
    scores = pd.read_parquet(root / "work/scores/generated-reference-motion.parquet")
    scores["own"] = scores["match"].map(clips["motion"]) == scores["prompt_id"].map(targets).map(clips["motion"])
    looks, moves = (scores[scores["metric"] == metric].set_index("prompt_id") for metric in (content, motion))
    found = {
        content: looks["value"], motion: moves["value"], "content": looks["verdict"], "motion": moves["verdict"],
        "own motion": moves["verdict"] & moves["own"],
    }  # fmt: skip
    rows = pd.DataFrame({name: column.groupby("prompt_id").max() for name, column in found.items()})
    rows["own motion"] &= targets.map(shares) == "motion"
    return rows.assign(**{"own motion, no content": rows["own motion"] & ~rows["content"], "clips share": targets.map(shares)})


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("results", type=Path)
    parser.add_argument("--content", default="gsscd", help="content.metric of the run")
    parser.add_argument("--motion", default="cofs", help="motion.metric of the run")
    options = parser.parse_args()
    groups = prompt_rows(options.results, options.content, options.motion).groupby("clips share")
    flagged = groups[["content", "motion", "own motion", "own motion, no content"]].sum()
    print("Flagged prompts", flagged.assign(of=groups.size()).to_string(), sep="\n")
    best = groups[[options.content, options.motion]].agg(["min", "median", "max"])
    print("\nBest score of a prompt", best.round(2).to_string(), sep="\n")
    table = pd.read_csv(options.results / "tables/motion_detectors.csv")
    table = table[table["detector"].isin(["content", "motion"])].sort_values(["steps", "generations"])
    shown = ["detector", "steps", "generations", "n_positive", "n_negative", "auc", "auc_low", "auc_high"]
    print("\nDetectors for motion", table[shown].round(3).to_string(index=False), sep="\n")
