"""Make the exhibits of a release: small finished runs, packed with the records and the dates that its own code left.

    PYTHONPATH=tests/support:workflow_scripts python tests/museum/make.py COMMIT [KIND...]

Each kind is a folder beside this file. Without a kind, all are made.

    audits      the audit in the folder audit, with the commit's own thresholds; and in unfinished, what a kill leaves of it
    generated   `vidmem content --model` with options for its samples
    folders     `vidmem audit` of two folders with whole videos
    decisions   what changes in that audit when decisions are saved on its page and applied by --labels; needs Chromium
    duplicates  `vidmem duplicates`
    splits      `vidmem split` of the same files
    examples    `vidmem.split` of a set with captions, masks, a list, controls and a tar
    caches      the feature cache of a `vidmem.scan`, with its files and its matches
    checkpoints `vidmem audit --sources` of the samples of three training steps
    inversions  `vidmem invert` with a model of the hub, because it would store the absolute path of a local one
    first_pass  `vidmem audit` with a first pass, of training data that has one photograph twice
    literature  `vidmem audit` and `vidmem literature` of small square images, which are read as windows
    arrays      `vidmem audit` of two files of arrays, whose training rows have three versions of one photograph
    parts       the small paper-video-part.yaml: half of a tiny WebVid with dead links, and curated prompts
    pairs       the small paper-video-captions.yaml: videos of repeated captions, motion only in pairs, and the paper's tables

An exhibit has all that then lies in a user's folder, but for fetched weights, figures and pages, which take many bytes.
It must hold no path of the machine that made it.
"""

import csv
import lzma
import os
import re
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Iterable
from pathlib import Path

import numpy as np
import skimage.data
import yaml
from PIL import Image

from long_videos import EDITS, film, seconds, write
from small_data import CAPTIONS, laion, write_rows
from sscd_network import SHA256, VARIABLE, use_sscd
from training_sets import write_set

MUSEUM = Path(__file__).parent
LAST_RELEASE = "a71a3c05"
"""The runs of this release go on. Those of all others only open."""
WEIGHTS = f"sscd_int8-{SHA256[:8]}"
"""The name of the network in results/weights, for the runs of that release."""
SECTIONS = ("content", "motion")
SNAKEMAKE = [sys.executable, "-m", "snakemake", "--cores", "all", "--configfile", "museum.yaml", "--replace-workflow-config"]
PACKED = ("museum.yaml", "museum/**/*", "results/museum/**/*", ".snakemake/metadata/**/*")
UNFINISHED = {
    "work/data/generated-text/0.frames.npy": ("work/data/generated-text/parts/*.json", 4),
    "work/inversion/pixels/0.parquet": ("work/inversion/pixels/*.checkpoint", 1),
}
"""Target -> files that its job keeps for a job that goes on after a kill, and the number of them at which it is killed."""
LEFT_OUT = {"logs", "figures", "report.html", "duplicates.html", "invmm.html"}
PAPER_FIGURES = ("paper/*.png", "paper/*.svg", "paper/*.pdf")
QUICK = ("--cores", "2", "--config", "descriptors={preset: sscd-160}")
FOLDERS = ("audit", "--training", "clips", "--generated", "samples", *QUICK,
           "controls={clips: 1, twins: 0, camera: 0, scenes: 0}")  # fmt: skip
"""The command that audits two folders."""
FOLDERS_PACKED = ("clips/*", "samples/*", "results/samples/**/*", ".snakemake/metadata/**/*")
DECIDED = {"copy.mp4": "u", "slow.mp4": "s", "stars.jpg": "c"}
"""Sample -> the key that is pressed on its match by content: unrelated, same scene, and copy."""
DUPLICATES = ("duplicates", "footage", *QUICK)
SPLIT = ("split", "footage", "--out", "data", "--held-out", "0.4", *QUICK)
FOOTAGE_PACKED = ("footage/*", "results/footage-*/**/*", ".snakemake/metadata/**/*")
CHECKPOINTS = ("audit", "--sources", "^[a-z]+", *FOLDERS[1:])
INVERT = ("invert", "items", "--model", "google/ddpm-cifar10-32", "--held-out", "unseen", "--name", "inverted",
          "--device", "cpu", "--max-steps", "1", "--steps", "2", "--plan", "batch=1", "--plan", "samples=1")  # fmt: skip
FIRST_PASS = (*FOLDERS[:5], "--cores", "2", "--config", "first_pass=True", FOLDERS[-1])
LITERATURE = ("literature", "--held-out", "unseen", *FOLDERS[1:], "corpora={training: {size: [32, 32]}}")
GENERATED = ("content", "--training", "clips", "--model", "model", "--cores", "2")
SAMPLING = ("--samples", "1", "--steps", "3", "--guidance", "2")
ARRAYS = ("audit", "--training", "data.npz", "--generated", "samples.npy", "--name", "samples", *FOLDERS[5:])


def releases_in(kind: str) -> list[str]:
    """The commits that have an exhibit of a kind."""
    return sorted(path.name.removesuffix(".tar.xz") for path in (MUSEUM / kind).iterdir())


def check_out(commit: str, folder: Path) -> None:
    subprocess.run(["git", "clone", "--quiet", MUSEUM.parents[1], folder], check=True)
    subprocess.run(["git", "checkout", "--quiet", commit], cwd=folder, check=True)


def lend_network(cache: Path) -> None:
    """Give a release the SSCD of the tests. One that knows no VIDMEM_WEIGHTS finds it in a temporary cache folder."""
    (cache / "vidmem").mkdir(parents=True)
    shutil.copyfile(use_sscd(), cache / "vidmem/sscd_int8")
    os.environ["XDG_CACHE_HOME"] = str(cache)


def run_python(checkout: Path, folder: Path, *words: str) -> None:
    """Run Python in a folder, with the library of a checkout."""
    environment = os.environ | {"PYTHONPATH": str(checkout / "workflow_scripts")}
    subprocess.run([sys.executable, *words], cwd=folder, env=environment, check=True)


def run_audit(folder: Path) -> None:
    """Run the audit in a checkout."""
    shutil.copytree(MUSEUM / "audit", folder / "museum")
    stated, own = (yaml.safe_load(path.read_text()) for path in (folder / "museum/audit.yaml", folder / "config.yaml"))
    stated |= {name: own[name] for name in SECTIONS}
    (folder / "museum.yaml").write_text(yaml.safe_dump(stated, sort_keys=False))
    subprocess.run(SNAKEMAKE, cwd=folder, check=True)


def audit_folders(checkout: Path, folder: Path) -> None:
    """Write two films, a photograph and four samples, and audit them with the command of a checkout."""
    for name in ("one", "two"):
        write(folder / f"clips/{name}.mp4", film(name))
    write(folder / "samples/copy.mp4", EDITS["plain"](seconds("one", 3.5, 5.5)))
    write(folder / "samples/slow.mp4", EDITS["slow"](seconds("two", 0.5, 2)))
    write(folder / "samples/new.mp4", seconds("other", 0, 2))
    photograph = Image.fromarray(skimage.data.hubble_deep_field()).resize((160, 140))
    photograph.save(folder / "clips/stars.jpg")
    photograph.resize((128, 112)).save(folder / "samples/stars.jpg")
    run_python(checkout, folder, "-m", "vidmem", *FOLDERS)


def write_photograph(name: str, path: Path, size: tuple[int, int] = (160, 120)) -> None:
    """Write a small copy of one of scikit-image's photographs."""
    Image.fromarray(getattr(skimage.data, name)()).resize(size).save(path)


def write_footage(folder: Path) -> None:
    """Write two videos that overlap, a video with a mirrored excerpt of it, and three files that share nothing."""
    write(folder / "early.mp4", seconds("one", 0, 4))
    write(folder / "late.mp4", seconds("one", 2, 6))
    write(folder / "whole.mp4", seconds("two", 0, 3))
    write(folder / "excerpt.mp4", EDITS["mirrored"](seconds("two", 0.5, 2.5)))
    write(folder / "other.mp4", seconds("other", 0, 2))
    (folder / "other.txt").write_text("a brick wall")
    write_photograph("chelsea", folder / "cat.jpg")
    write_photograph("rocket", folder / "rocket.jpg")


def save_decisions(report: Path, destination: Path) -> None:
    """Press the keys of DECIDED on a report's page, and let the page save its file of decisions."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=shutil.which("chromium"), args=["--no-sandbox"]).new_page()
        page.goto(report.as_uri())
        names = page.locator("#stage figure:not([hidden]) strong")
        for _ in DECIDED:  # the copies by content come first, and a decision goes on to the next pair
            page.keyboard.press(DECIDED[names.all_inner_texts()[1]])
        with page.expect_download() as download:
            page.keyboard.press("w")
        download.value.save_as(destination)


def run_until_killed(folder: Path) -> None:
    """Run the jobs of UNFINISHED once more, and kill each halfway."""
    results = folder / "results/museum"
    for target, (kept, count) in UNFINISHED.items():
        for path in (results / target).parent.glob("0.*"):
            path.unlink()
        run = subprocess.Popen([*SNAKEMAKE, "--", results.relative_to(folder) / target], cwd=folder, start_new_session=True)
        while run.poll() is None and len(list(results.glob(kept))) < count:
            time.sleep(0.002)
        os.killpg(run.pid, signal.SIGKILL)


def machine_paths(exhibit: Path) -> set[str]:
    """The absolute paths in the files and links of an exhibit that lead to a home, a checkout or a temporary folder."""
    tops = {"home", "Users", "root", "tmp", "var", *(Path(path).resolve().parts[1] for path in (MUSEUM, tempfile.gettempdir()))}
    content = lzma.decompress(exhibit.read_bytes()).decode("latin-1")
    return set(re.findall(rf"/(?<![A-Za-z_.-]/)(?:{'|'.join(map(re.escape, tops))})/[\w./-]{{3,}}", content, re.ASCII))


def is_left_out(path: Path) -> bool:
    return bool(LEFT_OUT & set(path.parts)) or any(map(path.match, PAPER_FIGURES))


def forget_weights(folder: Path) -> None:
    """A run notes the file that VIDMEM_WEIGHTS named. Only its name stays, so that the run finds it by its hash again."""
    weights = Path(os.environ.get(VARIABLE, ""))
    for record in folder.glob("results/*/work/*.json") if weights.is_file() else ():
        state, text = record.stat(), record.read_text()
        if str(weights) in text:
            record.write_text(text.replace(str(weights), weights.name))
            os.utime(record, ns=(state.st_atime_ns, state.st_mtime_ns))


def pack(folder: Path, parts: Iterable[str], exhibit: Path, since: float = 0) -> None:
    """Pack the files of a run that were written after a time, in seconds since 1970.

    Dates are kept to the nanosecond, because parameters of jobs depend on them.
    """
    forget_weights(folder)
    files = sorted({path for part in parts for path in folder.glob(part) if path.is_file() and path.stat().st_mtime > since})
    with tarfile.open(exhibit, "w:xz", preset=9) as archive:
        for path in (path for path in files if not is_left_out(path.relative_to(folder))):
            member, moment = archive.gettarinfo(path, path.relative_to(folder)), path.lstat().st_mtime_ns
            member.pax_headers["mtime"] = f"{moment // 10**9}.{moment % 10**9:09d}"
            with path.open("rb") as content:
                archive.addfile(member, content)
    if paths := machine_paths(exhibit):
        exhibit.unlink()
        sys.exit(f"Expected no path of this machine in {exhibit}\nGot {sorted(paths)}")


def unpack(exhibit: Path, folder: Path) -> None:
    """Unpack an exhibit with the dates of its files."""
    with tarfile.open(exhibit) as archive:
        archive.extractall(folder, filter="data")
        for member in archive:
            seconds, nanoseconds = member.pax_headers["mtime"].split(".")
            os.utime(folder / member.name, ns=(moment := int(seconds + nanoseconds), moment), follow_symlinks=False)


def link_weights(folder: Path, weights: Path) -> Path:
    """Let results/weights of a folder have the network of the tests, which lies in `weights`, under both its names."""
    (own := folder / "fetched").mkdir()
    for name in ("sscd_int8", WEIGHTS):
        (own / name).symlink_to(weights / "sscd_int8")
    (folder / "results").mkdir(exist_ok=True)
    (folder / "results/weights").unlink(missing_ok=True)
    (folder / "results/weights").symlink_to(own)
    return folder


def make_audits(checkout: Path, _: Path, exhibit: Path) -> None:
    run_audit(checkout)
    pack(checkout, PACKED, exhibit)
    run_until_killed(checkout)
    halves = ["results/museum/work/data/generated-text/parts/*", "results/museum/work/inversion/pixels/*.checkpoint"]
    pack(checkout, halves, MUSEUM / "unfinished" / exhibit.name)


def make_generated(checkout: Path, folder: Path, exhibit: Path) -> None:
    """The model is not packed. It is a copy of reference_models/text-to-image."""
    shutil.copytree(checkout / "reference_models/text-to-image", folder / "model")
    (folder / "clips").mkdir()
    for name in ("chelsea", "coffee"):
        write_photograph(name, folder / f"clips/{name}.jpg", (64, 64))
        (folder / f"clips/{name}.txt").write_text(f"a photograph of {name}")
    run_python(checkout, folder, "-m", "vidmem", *GENERATED, *SAMPLING)
    pack(folder, ("clips/*", "results/model/**/*", ".snakemake/metadata/**/*"), exhibit)


def make_folders(checkout: Path, folder: Path, exhibit: Path) -> None:
    audit_folders(checkout, folder)
    pack(folder, FOLDERS_PACKED, exhibit)


def make_decisions(checkout: Path, folder: Path, exhibit: Path) -> None:
    """Only the files that changed are packed. They are to be unpacked over the audit of folders."""
    unpack(MUSEUM / "folders" / exhibit.name, folder)
    began = time.time()
    run_python(checkout, folder, "-m", "vidmem", *FOLDERS)  # makes the page again
    save_decisions(folder / "results/samples/report.html", folder / "decisions.csv")
    run_python(checkout, folder, "-m", "vidmem", *FOLDERS, "--labels", "decisions.csv")
    pack(folder, ("decisions.csv", *FOLDERS_PACKED), exhibit, since=began)


def make_duplicates(checkout: Path, folder: Path, exhibit: Path) -> None:
    write_footage(folder / "footage")
    run_python(checkout, folder, "-m", "vidmem", *DUPLICATES)
    pack(folder, FOOTAGE_PACKED, exhibit)


def make_splits(checkout: Path, folder: Path, exhibit: Path) -> None:
    write_footage(folder / "footage")
    run_python(checkout, folder, "-m", "vidmem", *SPLIT)
    for stored in folder.glob("results/footage-duplicates/*.yaml"):  # the command writes the absolute path of --out there
        stored.write_text(stored.read_text().replace(str(folder.resolve()), "../.."))
    pack(folder, ("data/**/*", *FOOTAGE_PACKED), exhibit)


def make_examples(checkout: Path, folder: Path, exhibit: Path) -> None:
    images = {"images/cat.jpg": "chelsea", "images/cup.jpg": "coffee", "images/man.jpg": "camera"}
    images |= {"targets/rocket.jpg": "rocket", "controls/rocket.jpg": "rocket", "0.tar/coins.jpg": "coins"}
    files: dict[str, str | bytes] = {"images/man.txt": "a man", "0.tar/coins.txt": "coins"}
    files["metadata.csv"] = "file_name,text\r\nimages/cat.jpg,a cat\r\nimages/cup.jpg,a cup\r\n"
    folder.mkdir()
    for name, photograph in images.items():
        write_photograph(photograph, folder / "photograph.jpg")
        files[name] = (folder / "photograph.jpg").read_bytes()
    write_set(folder / "set", ["masks/cat.png", "images/man_mask.png", "0.tar/coins.json"], files)
    run_python(checkout, folder, "-c", "import vidmem; vidmem.split('set', 'data', 0.4, descriptors='sscd-160')")
    pack(folder, ("set/**/*", "data/**/*"), exhibit)


def make_caches(checkout: Path, folder: Path, exhibit: Path) -> None:
    """The videos are short, because the cache holds their frames."""
    write(folder / "clips/one.mp4", seconds("one", 0, 1.5)[:, :64, :96])
    write(folder / "samples/copy.mp4", seconds("one", 0.5, 1.5)[:, :64, :96])
    write_photograph("coffee", folder / "clips/coffee.jpg")
    write_photograph("rocket", folder / "samples/rocket.jpg")
    scan = "vidmem.scan('clips', 'samples', descriptors='sscd-160', cache='cache')"
    run_python(checkout, folder, "-c", f"import vidmem; {scan}.matches.to_parquet('matches.parquet')")
    pack(folder, ("clips/*", "samples/*", "cache/*", "matches.parquet"), exhibit)


def make_checkpoints(checkout: Path, folder: Path, exhibit: Path) -> None:
    """Two videos are of one source. The last step copies one of them, and a photograph."""
    write(folder / "clips/film 1.mp4", seconds("one", 0, 1.5)[:, :64, :96])
    write(folder / "clips/film 2.mp4", seconds("one", 4, 5)[:, :64, :96])
    write(folder / "samples/mine_000300_01_20260101120000.mp4", seconds("one", 0.5, 1.5)[:, :64, :96])
    for name in ("coffee", "chelsea"):
        write_photograph(name, folder / f"clips/{name}.jpg")
    for step, name in ((100, "coins"), (200, "camera"), (300, "chelsea")):
        write_photograph(name, folder / f"samples/mine_{step:06d}_00_20260101120000.png")
    run_python(checkout, folder, "-m", "vidmem", *CHECKPOINTS)
    pack(folder, FOLDERS_PACKED, exhibit)


def make_inversions(checkout: Path, folder: Path, exhibit: Path) -> None:
    for side, name in (("items", "chelsea"), ("unseen", "rocket")):
        (folder / side).mkdir(parents=True)
        write_photograph(name, folder / side / f"{name}.jpg")
    run_python(checkout, folder, "-m", "vidmem", *INVERT)
    pack(folder, ("items/*", "unseen/*", "results/inverted/**/*"), exhibit)


def make_first_pass(checkout: Path, folder: Path, exhibit: Path) -> None:
    """The samples copy a video, and the photograph that is in training at two sizes."""
    write(folder / "clips/one.mp4", seconds("one", 0, 1.5)[:, :64, :96])
    write(folder / "samples/copy.mp4", seconds("one", 0.5, 1.5)[:, :64, :96])
    photographs = {"clips/cat": "chelsea", "clips/cup": "coffee", "samples/cat": "chelsea", "samples/coins": "coins"}
    for path, name in photographs.items():
        write_photograph(name, folder / f"{path}.jpg")
    write_photograph("chelsea", folder / "clips/repost.jpg", (128, 96))
    run_python(checkout, folder, "-m", "vidmem", *FIRST_PASS)
    pack(folder, FOLDERS_PACKED, exhibit)


def make_literature(checkout: Path, folder: Path, exhibit: Path) -> None:
    sides = {"clips": ("chelsea", "coffee", "astronaut"), "unseen": ("rocket",), "samples": ("chelsea", "coins")}
    for side, names in sides.items():
        (folder / side).mkdir(parents=True)
        for name in names:
            write_photograph(name, folder / side / f"{name}.png", (32, 32))
    for command in ("audit", "literature"):
        run_python(checkout, folder, "-m", "vidmem", command, *LITERATURE[1:])
    pack(folder, ("unseen/*", *FOLDERS_PACKED), exhibit)


def make_arrays(checkout: Path, folder: Path, exhibit: Path) -> None:
    """The samples are floats from -1 to 1. The first copies the photograph that has versions."""

    def images(*names: str) -> np.ndarray:
        return np.stack([Image.fromarray(getattr(skimage.data, name)()).convert("RGB").resize((64, 64)) for name in names])

    training = images("astronaut", "astronaut", "astronaut", "coffee", "chelsea")
    training[1] = training[0, :, ::-1]
    training[2] = Image.fromarray(training[0, 3:-3, 3:-3]).resize((64, 64))
    folder.mkdir()
    np.savez(folder / "data.npz", x_train=training, y_train=np.arange(len(training)), x_test=images("rocket"))
    np.save(folder / "samples.npy", images("astronaut", "coins").transpose(0, 3, 1, 2).astype(np.float32) / 127.5 - 1)
    run_python(checkout, folder, "-m", "vidmem", *ARRAYS)
    pack(folder, ("data.npz", "samples.npy", *FOLDERS_PACKED), exhibit)


def small_config(checkout: Path, folder: Path, name: str) -> dict:
    """Copy a checkout to a folder. Return one of its small configurations of the video paper, with the data in museum/."""
    shutil.copytree(checkout, folder, ignore=shutil.ignore_patterns(".snakemake", "museum"))
    text = (folder / "tests/config" / name).read_text()
    config = yaml.safe_load(text.replace("../../data/", "museum/").replace("../../", ""))
    return config | {"run": "museum", "preset": "paper-video", "answer": {"missing": 0.5}}


def audit_webvid(folder: Path, config: dict, captions: list[str]) -> None:
    """Audit a part of a tiny WebVid with 20 captions, of which the last four are held out.

    Every fourth training video of the part is missing. The others rotate, because the paper's filter rejects pans.
    """
    (folder / "museum.yaml").write_text(yaml.safe_dump(config, sort_keys=False))
    laion(folder / "museum")
    for split, numbers in (("train", range(16)), ("val", range(16, 20))):
        rows = [{"videoid": one, "page_dir": "0001", "name": captions[one]} for one in numbers]
        write_rows(folder / f"museum/webvid/data/{split}/partitions/0000.csv", rows)
    subprocess.run([*SNAKEMAKE, "--", "part"], cwd=folder, check=True)
    photographs = iter(("astronaut", "coffee", "chelsea", "rocket", "camera", "coins", "page"))
    for place, row in enumerate(csv.DictReader((folder / "results/museum/part.csv").read_text().splitlines())):
        if place % 4 or row["split"] == "heldout":
            image = Image.fromarray(getattr(skimage.data, next(photographs))()).convert("RGB").resize((96, 96))
            if row["split"] == "heldout":  # a zoom matches no rotation, which keeps the baseline low
                frames = [image.crop((step, step, 96 - step, 96 - step)).resize((64, 64)) for step in range(14)]
            else:
                frames = [image.rotate(2 * step * (-1) ** place).crop((16, 16, 80, 80)) for step in range(14)]
            write(folder / row["path"], np.stack(frames))
    subprocess.run(SNAKEMAKE, cwd=folder, check=True)


def make_parts(checkout: Path, folder: Path, exhibit: Path) -> None:
    config = small_config(checkout, folder, "paper-video-part.yaml")
    for source in config["corpora"]["webvid"]["sources"]:
        source["fraction"] = 0.5
    audit_webvid(folder, config, [f"{CAPTIONS[one % len(CAPTIONS)]} {one}" for one in range(20)])
    pack(folder, PACKED, exhibit)


def make_pairs(checkout: Path, folder: Path, exhibit: Path) -> None:
    """Three captions are repeated, and the part has two videos of each."""
    config = small_config(checkout, folder, "paper-video-captions.yaml")
    training, held_out = config["corpora"]["webvid"]["sources"]
    training["repeated_captions"]["captions"], held_out["fraction"] = 3, 0.5
    audit_webvid(folder, config, [CAPTIONS[one % 3] if one < 10 else f"clip {one}" for one in range(20)])
    pack(folder, PACKED, exhibit)


MAKERS = {
    "audits": make_audits,
    "generated": make_generated,
    "folders": make_folders,
    "decisions": make_decisions,
    "duplicates": make_duplicates,
    "splits": make_splits,
    "examples": make_examples,
    "caches": make_caches,
    "checkpoints": make_checkpoints,
    "inversions": make_inversions,
    "first_pass": make_first_pass,
    "literature": make_literature,
    "arrays": make_arrays,
    "parts": make_parts,
    "pairs": make_pairs,
}

if __name__ == "__main__":
    commit = sys.argv[1]
    with tempfile.TemporaryDirectory() as place:
        project = Path(place, "project")
        check_out(commit, project)
        lend_network(Path(place, "cache"))
        for kind in sys.argv[2:] or MAKERS:
            (MUSEUM / kind).mkdir(exist_ok=True)
            MAKERS[kind](project, Path(place, kind), MUSEUM / kind / f"{commit}.tar.xz")
