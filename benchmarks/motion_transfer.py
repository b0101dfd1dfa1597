"""What the motion metrics find of real motion transfers, and the numbers of COFS and WOFS-k that come from real footage.

    python benchmarks/motion_transfer.py recall SET...       # folders with training/, generated/ and truth.csv
    python benchmarks/motion_transfer.py threshold FOLDER    # unrelated real clips; gives cofs.HALF
    python benchmarks/motion_transfer.py spectrum FOLDER     # real footage; prints _metrics/spectrum.txt

truth.csv has the columns generated, training and kind ('motion', or 'none' for an unrelated clip). Training files whose names
differ only after '--' show one scene. Clips are read as an audit of two folders reads them.
`repeat_figures.py --only-fetch` builds such sets.
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

from dataclasses import fields

import numpy as np
import pandas as pd

from vidmem._audit.extract.clip_features import ClipFeatures
from vidmem._audit.pipeline.extract import extract
from vidmem._audit.pipeline.records import Settings, Video
from vidmem._audit.search.motion_search import search_motion_set
from vidmem._audit.search.references import OpenReferences
from vidmem._inputs.datasets.items.item import VIDEO_SUFFIXES, Item, Place
from vidmem._inputs.datasets.reading import wanted_of
from vidmem._inputs.datasets.recording import Recording
from vidmem._metrics.background import fit_background
from vidmem._metrics.cofs import THRESHOLD, evidence_of
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem._metrics.motion_rule import MotionRule
from vidmem._metrics.registry import searched_metrics
from vidmem._video_paper.method.flow_measures import FlowFeatures
from vidmem._video_paper.method.natural_motion import PAPER_FILTER, NaturalMotionFilter

CORPUS = {"frames": 16, "size": [256, 256], "min_information": 0, "max_damaged": 1}
RULE = MotionRule(filter=NaturalMotionFilter(0.005, 0.65, 0.1), views=("mirrored", "cropped"))
PAPER = MotionRule(cosine="all_pixels", filter=PAPER_FILTER)
VIDEOS, RATE = 20, 0.01


def flows_of(folder):
    """Pooled flows of the videos below a folder, by their paths in it."""
    arrays, rows, spans = [], [], {}
    for path in sorted(path for path in Path(folder).rglob("*") if path.suffix in VIDEO_SUFFIXES):
        video = Recording.of_item(Item("", "", "folder", Place(str(path))), wanted_of(CORPUS, {"fps": 8, "fit": "crop"}))
        name, first = str(path.relative_to(folder)), sum(map(len, arrays))
        whole = Video({"set": "generated"}, video.excerpt(0, sum(1 for _ in video.pictures(range(2**20)))))
        ((_, found),) = extract([whole], Settings(whole=True), ["motion"])
        arrays.append(found.flows)
        rows.append(pd.DataFrame(found.flow_measures, columns=[one.name for one in fields(FlowFeatures)]))
        spans[name] = 0, first, sum(map(len, arrays))
    clips = pd.DataFrame({"clip_id": [*spans], "set": "generated-all", "split": "generated", "status": "ok"})
    return ClipFeatures(clips, spans, [np.concatenate(arrays)], pd.concat(rows, ignore_index=True), "dis")


def background_of(flows):
    return fit_background("", "dis", ((name, flows.of(name)) for name in flows.spans))


def matches_of(samples, training, metric, rule=RULE, top=1):
    comparison = MotionComparison(rule, tuple(searched_metrics("motion", metric)), background_of(training))
    references = dict.fromkeys(("motion", "pooled"), OpenReferences(training, [*training.spans]))
    found = search_motion_set(comparison, samples, references, {"top_k": top}, lambda _: None)
    return found[~found["metric"].str.endswith("_unfiltered")]


def scene(file):
    return Path(str(file)).stem.partition("--")[0]


def best_matches(folder):
    """The best match of each sample by each metric, with its truth."""
    samples, training = flows_of(folder / "generated"), flows_of(folder / "training")
    found = pd.concat(
        [matches_of(samples, training, "cofs"), matches_of(samples, training, "ofs_k", PAPER).assign(metric="paper")]
    )
    found = found.merge(pd.read_csv(folder / "truth.csv", dtype=str), left_on="query", right_on="generated")
    right = found["reference"].map(scene) == found["training"].map(scene)
    return found.assign(set=folder.name, right=right, scene=found["training"].fillna(found["query"]).map(scene))


def cross_validated(rows):
    """Which rows are flagged by a threshold that the other scenes chose: the highest score of a wrong match among them."""
    wrong = rows[~rows["right"]]
    return rows["score"] > rows["scene"].map(lambda own: wrong.loc[wrong["scene"] != own, "score"].max())


def recall(*folders):
    for metric, rows in pd.concat([best_matches(Path(folder)) for folder in folders], ignore_index=True).groupby("metric"):
        for name, flagged in (("at 0.5", rows["score"] >= THRESHOLD), ("cross-validated", cross_validated(rows))):
            counts = rows.assign(n=1, found=flagged & rows["right"], false=flagged & ~rows["right"], none=rows["score"].isna())
            print(f"{metric}, {name}", counts.groupby(["set", "kind"])[["n", "found", "false", "none"]].sum(), sep="\n")


def threshold(folder):
    """The evidence that a clip reaches with probability RATE among VIDEOS others: the tail of all pairs, of those that move."""
    flows = flows_of(folder)
    found = matches_of(flows, flows, "cofs", top=len(flows.spans)).query("metric == 'cofs' and query != reference").dropna()
    moving, evidence = found["query"].nunique(), np.sort(evidence_of(found["score"].to_numpy(float)))[::-1]
    print(f"{moving} of {len(flows.spans)} clips move; evidence {evidence[int(moving * (moving - 1) * RATE / VIDEOS)]:.3f}")
    print(f"at 0.5, {(found.groupby('query')['score'].max() >= THRESHOLD).sum()} match one of all the others")


def spectrum(folder):
    np.savetxt(sys.stdout, background_of(flows_of(folder)).spectrum().reshape(32, 16), "%.2e")


if __name__ == "__main__":
    {"recall": recall, "threshold": threshold, "spectrum": spectrum}[sys.argv[1]](*sys.argv[2:])
