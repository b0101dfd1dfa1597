"""How often verification accuses a generator of fresh data, and how often it finds an exact copy, on CIFAR-10.

    python benchmarks/verification.py TRAIN.parquet TEST.parquet WORK

Both tables have PNG files in the column `image`. WORK keeps the descriptors, the findings, and sheets of the verified pairs.
Test images stand for fresh samples. WORK/others.txt may list, by their rows, those whose verified pair is no true duplicate.
"""

import io
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

import cv2
import numpy as np
import pandas as pd
from PIL import Image
from shared_network import use_sscd

from vidmem._audit.decide.evidence import Copies
from vidmem._audit.extract.indexing import Describer, Features, as_set
from vidmem._audit.pipeline.records import Corpus, Matches, Queries, Settings
from vidmem._audit.pipeline.verify import verify
from vidmem._audit.search.references import OpenReferences
from vidmem._audit.verify.candidates import look_up
from vidmem._audit.verify.rivals import COMPARED_ITEMS
from vidmem._inputs.datasets.recording import Recording

PRESET, SIZE, AUDITS, COPIES = "sscd-160", (32, 32), 10_000, 1000


def described(table, work, name):
    """The images of a table as stills with their descriptors, by their rows."""
    images = [np.asarray(Image.open(io.BytesIO(data)).convert("RGB")) for data in pd.read_parquet(table)["image"]]
    if not (kept := work / f"{name}.npy").exists():
        describe = Describer(PRESET, use_sscd(work))
        np.save(kept, np.concatenate([describe(images[first : first + 64], SIZE) for first in range(0, len(images), 64)]))
    stills = zip((Recording.of_frames(image[None], 0.0, SIZE) for image in images), np.load(kept))
    return {f"{name}{row}": Features(still, np.zeros(1, int), vector[None]) for row, (still, vector) in enumerate(stills)}


def verified(samples, training):
    references = OpenReferences(as_set(training, PRESET), [*training])
    pairs = look_up({name: (one.keyframes, one.descriptors) for name, one in samples.items()}, references, COMPARED_ITEMS)
    footage = [lambda names, side=side: {name: side[name].recording for name in names} for side in (samples, training)]
    queries, corpus = Queries({"content": as_set(samples, PRESET)}, footage[0]), Corpus({"content": references}, footage[1])
    settings = Settings(describe=Describer(PRESET, ""))  # images of this size are verified without a network
    return verify(Matches(queries, corpus, pairs), settings).verification.query("verified")


def save_sheets(pairs, images, work):
    """Sheets of 96 pairs, the test image left, with its row above it."""
    for first in range(0, len(pairs), 96):
        sheet = np.full((12 * 108, 8 * 200, 3), 255, np.uint8)
        for place, pair in enumerate(pairs[first : first + 96].itertuples()):
            top, left = place // 8 * 108 + 12, place % 8 * 200
            both = np.concatenate([images[name].recording.held[0] for name in (pair.query, pair.reference)], axis=1)
            sheet[top : top + 96, left : left + 192] = cv2.resize(both, (192, 96), interpolation=cv2.INTER_CUBIC)
            cv2.putText(sheet, pair.query.removeprefix("test"), (left, top - 1), cv2.FONT_HERSHEY_PLAIN, 0.9, (0, 0, 0))
        Image.fromarray(sheet).save(work / f"pairs-{first // 96}.png")


def accused(outcomes, samples, held_out, stream):
    """Share of audits that say 'replays', with samples and held-out images drawn from the outcomes with replacement."""
    counts = pd.DataFrame(stream.binomial([samples, held_out], np.mean(outcomes), (AUDITS, 2))).value_counts()
    return counts[[Copies(copies, samples, real, held_out).are_significant for copies, real in counts.index]].sum() / AUDITS


if __name__ == "__main__":
    cv2.setNumThreads(1)
    work = Path(sys.argv[3])
    work.mkdir(parents=True, exist_ok=True)
    training, test = described(sys.argv[1], work, "train"), described(sys.argv[2], work, "test")
    if not (findings := work / "findings.csv").exists():
        verified(test, training).sort_values("score").to_csv(findings, index=False)
        copies = {name: training[name] for name in [*training][:: len(training) // COPIES]}
        print(f"exact copies that verify: {verified(copies, training)['query'].nunique()} of {len(copies)}")
    pairs = pd.read_csv(findings)
    save_sheets(pairs, training | test, work)
    listed = work / "others.txt"
    others, found = {f"test{row}" for row in listed.read_text().split()} if listed.exists() else set(), set(pairs["query"])
    print(f"test images that verify: {len(found)} of {len(test)}; no true duplicates: {len(others & found)}")
    clean = [name in found for name in test if name not in found - others]
    for name, outcomes in {"without true duplicates": clean, "as it is": [name in found for name in test]}.items():
        for held_out in (0, 200, 2000):
            rates = [accused(outcomes, samples, held_out, np.random.default_rng(0)) for samples in (200, 1000, 10_000)]
            print(f"{name}, {held_out} held out: accused with 200, 1,000 and 10,000 samples:", *(f"{one:.2%}" for one in rates))
