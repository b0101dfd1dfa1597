"""Folders whose files get many kinds of reasons, and what an audit, a search for duplicates and a split make of them.

As a script, it puts MARK before the text of every reason: python many_reasons.py FOLDER OUT WEIGHTS
"""

import json
import shutil
import sys
from pathlib import Path
from typing import Any

import numpy as np
import skimage.data
from PIL import Image

from rough_flow import rough_flow

MARK = "X"
"""No file here has it in its name."""
PHOTOGRAPHS = {"cat": "chelsea", "cup": "coffee", "rocket": "rocket", "stars": "hubble_deep_field", "pilot": "astronaut"}


def photograph(name: str) -> Image.Image:
    return Image.fromarray(getattr(skimage.data, PHOTOGRAPHS[name])()).resize((160, 120))


def write_folders(folder: Path) -> Path:
    """Write the folders training, test and samples."""
    from long_videos import seconds, write
    from trainer_folders import view

    training, test, samples = (folder / name for name in ("training", "test", "samples"))
    for place in (training / "masks", test, samples):
        place.mkdir(parents=True)

    film = seconds("one", 0, 1)
    write(training / "film.mp4", film)
    Image.fromarray(film[0]).save(training / "film.png")  # its preview
    for name in PHOTOGRAPHS:
        photograph(name).save(training / f"{name}.png")
    photograph("cat").resize((80, 60)).save(training / "cat-small.jpg", quality=90)
    (training / "cat.txt").write_text("a cat")
    # Each of two duplicates has an annotation that the other lacks, so both stay.
    shutil.copy(training / "cup.png", training / "cup-again.png")
    (training / "cup.txt").write_text("a cup")
    Image.fromarray(np.tri(120, 160, dtype=np.uint8) * 255).save(training / "masks/cup-again.png")
    shutil.copy(training / "pilot.png", training / "pilot-twin.png")
    (training / "stars.txt").write_bytes(b"a\0sky")
    photograph("rocket").save(test / "launch.jpg", quality=95)
    Image.fromarray(view(7, 120, 160)).save(test / "unrelated.png")

    Image.fromarray(view(8)).save(training / ".hidden.png")
    Image.fromarray(np.dstack([view(9), np.tri(64, dtype=np.uint8) * 255])).save(training / "transparent.png")
    Image.fromarray(view(10)[..., 0].astype(np.uint16) * 4).save(training / "deep.png")
    np.save(training / "faint.npy", np.stack([view(11), view(12)]) / 255 - 0.5)
    np.save(training / "strange.npy", np.random.default_rng(0).random((3, 40, 50, 60, 7)))
    (training / "broken.png").write_bytes(b"no image")
    (training / "pointer.png").write_bytes(b"version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 9\n")
    (training / "packed.7z").write_bytes(b"7z\xbc\xaf\x27\x1c" + bytes(4096))
    (training / "notes.yaml").write_text("seed: 0")

    photograph("cat").save(samples / "copy.jpg", quality=90)
    Image.fromarray(view(13)).save(samples / "new.png")
    Image.fromarray(view(14)).save(samples / ".hidden.png")
    Image.new("RGB", (64, 64)).save(samples / "black.png")
    shutil.copy(training / "packed.7z", samples)
    return folder


def write_decisions(clips: Path, labels: Path) -> Path:
    """Write that a person has confirmed one pair of duplicates and overruled another. `clips` is their clip table."""
    from vidmem._audit.decide.review import contents_of
    from vidmem._base.store import load_table

    table = load_table(clips)
    by_id = contents_of(table)
    contents = {json.loads(row.provenance)["file"]: by_id.get(row.clip_id) for row in table.itertuples()}
    decisions = [("cat.png", "cat-small.jpg", "copy"), ("pilot.png", "pilot-twin.png", "same scene")]
    rows = [f"{contents[first]},{contents[second]},{label},content\n" for first, second, label in decisions]
    labels.write_text("".join(["first,second,label,kind\n", *rows]))
    return labels


@rough_flow()
def outcomes(folder: Path, out: Path, weights: Path) -> dict[str, Any]:
    """Run the three commands on the folders of write_folders, and return their results as JSON holds them."""
    import vidmem
    from vidmem._base.store import load_table

    def records(table: Any) -> list[dict]:
        return json.loads(table.to_json(orient="records"))

    def of_search(result: Any) -> dict[str, Any]:
        return {"answer": result.answer} | {name: records(getattr(result, name)) for name in ("items", "pairs", "files")}

    out.mkdir()
    training, test, samples = (folder / name for name in ("training", "test", "samples"))
    quick = {"descriptor": "sscd-128", "weights": weights, "progress": False, "cache": out / "cache"}
    audit = vidmem.scan(training, samples, **quick)
    tables = sorted(audit.path.glob("work/data/[cg]*/0.clips.parquet"))
    labels = write_decisions(audit.path / "work/data/corpus-training/0.clips.parquet", out / "labels.csv")
    duplicates = vidmem.duplicates(training, test, labels=labels, **quick)
    split = vidmem.split(training, out / "split", 0.3, against=test, labels=labels, **quick)
    repeated = vidmem.split(training, out / "split", 0.3, against=test, labels=labels, **quick)
    results = {
        "clips": [row for table in tables for row in records(load_table(table).drop(columns="provenance"))],
        "verdict": {key: audit.verdict[key] for key in ("outcome", "models")},
        "matches": records(audit.matches),
        "duplicates": of_search(duplicates),
        "split": of_search(split),
        "repeated split": of_search(repeated),
    }
    return json.loads(json.dumps(results).replace(out.name, "out"))  # a split names its folder


def mark_every_reason() -> None:
    """Put MARK before each reason that is made from now on. Many are constants, so call it before the library is imported."""
    from vidmem._base.reasons import Reason

    make = Reason.__new__
    Reason.__new__ = staticmethod(lambda cls, codes, text, details=None: make(cls, codes, MARK + text, details))


if __name__ == "__main__":
    mark_every_reason()
    given, made, network = map(Path, sys.argv[1:])
    results = outcomes(given, made, network)
    (made / "outcomes.json").write_text(json.dumps(results))
