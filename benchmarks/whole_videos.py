"""The search of whole videos against simpler tools, and against the length of the training video.

    python benchmarks/whole_videos.py peers SET            SET has training/, generated/ and truth.csv (generated, training)
    python benchmarks/whole_videos.py length FILM SAMPLES [options of vidmem]

All times are CPU seconds of one run, and are printed as ratios. The perceptual hash needs `pip install perception`.
"""

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

LIBRARY = Path(__file__).resolve().parents[1] / "workflow_scripts"
sys.path.insert(0, str(LIBRARY))

import av
import numpy as np
import pandas as pd

from vidmem.features.descriptors import PRESETS, describer


def vidmem(work, *words):
    """CPU seconds of a command, and the peak memory of its largest process in MB."""
    command = [sys.executable, "-m", "vidmem", *map(str, words)]
    environment = os.environ | {"PYTHONPATH": str(LIBRARY), "VIDMEM_CACHE": "off"}
    process = subprocess.Popen(command, cwd=work, env=environment, stdout=sys.stderr)
    _, status, used = os.wait4(process.pid, 0)
    assert status == 0
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 1024


def frames_of(video, fps):
    """The central square of a frame every 1 / fps seconds, without blank ones."""
    kept = []
    with av.open(str(video)) as file:
        for frame in file.decode(video=0):
            if (frame.time or 0) * fps >= len(kept) + 0.25:
                side = min(frame.height, frame.width)
                kept.append(
                    frame.to_ndarray(format="rgb24")[(frame.height - side) // 2 :, (frame.width - side) // 2 :][:side, :side]
                )
    return [frame for frame in kept if frame.std() > 5]


def scanned(folder, describe, rates, threshold):
    """Flagged source of each sample by one matrix product, and the CPU seconds."""
    began = time.process_time()
    training = {video.name: describe(frames_of(video, rates[0])) for video in (folder / "training").iterdir()}
    found = {}
    for video in (folder / "generated").iterdir():
        own = describe(frames_of(video, rates[1]))
        score, source = max((float((own @ theirs.T).max()), name) for name, theirs in training.items())
        found |= {video.name: source} if score >= threshold else {}
    return found, time.process_time() - began


def hashes(frames):
    """pHash of 256 bits as unit vectors: a cosine of 0.6 is a Hamming distance of 0.2."""
    from perception.hashers import PHash

    hasher = PHash(hash_size=16)
    return np.stack([hasher.compute(np.ascontiguousarray(frame), "vector") for frame in frames]) / 8 - 1 / 16


def peers(folder, work):
    folders, found = ["--training", folder / "training", "--generated", folder / "generated", "--name", "run"], {}
    content = vidmem(work, "content", *folders)[0]
    whole = content + vidmem(work, "audit", *folders)[0]
    rows = pd.read_csv(work / "results/run/content.csv").query("flagged").drop_duplicates("generated_file")
    flagged = dict(zip(rows["generated_file"], rows["training_file"]))
    sscd = describer(PRESETS["sscd-288"], work / "results/weights/sscd_int8")
    found["SSCD at 1 and 4 frames a second"] = scanned(folder, sscd, (1, 4), 0.5)
    found["pHash at 8 frames a second"] = scanned(folder, hashes, (8, 8), 0.6)
    found |= {"vidmem content": (flagged, content), "vidmem audit": (flagged, whole)}
    truth, unit = pd.read_csv(folder / "truth.csv").set_index("generated")["training"], next(iter(found.values()))[1]
    for name, (sources, seconds) in found.items():
        right = sum(truth[sample] == source for sample, source in sources.items())
        print(f"{name}: {right} of {truth.count()} found, {len(sources) - right} false, {seconds / unit:.2f} ({seconds:.0f} s)")


def repeated(film, path, minutes):
    """Write a film again and again, with other light in each round, so that no frame is described from memory."""
    with av.open(str(film)) as file:
        frames = [frame.to_ndarray(format="yuv420p", width=320, height=136) for frame in file.decode(video=0)][::3]
    path.parent.mkdir(parents=True)
    with av.open(str(path), "w") as file:
        stream = file.add_stream("libx264", rate=8, width=320, height=136, options={"preset": "ultrafast"})
        for number in range(minutes * 60 * 8):
            frame = frames[number % len(frames)].copy()
            frame[:136] = frame[:136] * (1 - 0.003 * (number // len(frames)))
            file.mux(stream.encode(av.VideoFrame.from_ndarray(frame, format="yuv420p")))
        file.mux(stream.encode())


def length(film, samples, work, options):
    measured = []
    for minutes in (6, 60):
        repeated(film, work / f"{minutes}/film.mp4", minutes)
        seconds, peak = vidmem(work, "audit", "--training", minutes, "--generated", samples, "--name", f"m{minutes}", *options)
        size = sum(path.stat().st_size for path in (work / f"results/m{minutes}").rglob("*") if path.is_file())
        measured.append(seconds)
        print(
            f"{minutes} minutes: {seconds / measured[0]:.1f} ({seconds:.0f} s), peak {peak:.0f} MB, results {size / 1e6:.0f} MB"
        )


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        if sys.argv[1] == "peers":
            peers(Path(sys.argv[2]).resolve(), Path(scratch))
        else:
            length(Path(sys.argv[2]).resolve(), Path(sys.argv[3]).resolve(), Path(scratch), sys.argv[4:])
