"""What an audit of whole videos costs: against simpler tools, on more cores, and with more footage.

    python benchmarks/whole_videos.py peers SET WORK       after `pip install perception vpdq`
    python benchmarks/whole_videos.py cores SET WORK
    python benchmarks/whole_videos.py length FILM SAMPLES WORK [options of vidmem]
    python benchmarks/whole_videos.py clips FILM SAMPLES WORK [options of vidmem]

SET has training/, generated/ and truth.csv (generated, kind, training).
Each audit starts with an empty cache, and leaves its results in a folder of WORK. Times are printed as ratios of one run.
"""

import os
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

LIBRARY = Path(__file__).resolve().parents[1] / "workflow_scripts"
sys.path.insert(0, str(LIBRARY))
os.environ["OPENBLAS_NUM_THREADS"] = "1"  # its idle threads would count as work of the simpler tools

import av
import numpy as np
import pandas as pd
from shared_network import use_sscd

from vidmem._audit.extract.descriptors import PRESETS, describer


def vidmem(work, *words, cores=1):
    """CPU seconds of a command in a new folder, the peak memory of its largest process in MB, and its wall time."""
    (work / "results/weights").mkdir(parents=True)
    shutil.copyfile(use_sscd(), work / "results/weights/sscd_int8")  # no job of the measured run copies it
    command = [sys.executable, "-m", "vidmem", *map(str, words), "--name", "run", "--cores", str(cores)]
    environment, began = os.environ | {"PYTHONPATH": str(LIBRARY), "VIDMEM_CACHE": str(work / "cache")}, time.monotonic()
    with open(work / "log.txt", "w") as log:
        process = subprocess.Popen(command, cwd=work, env=environment, stdout=log, stderr=log)
    _, status, used = os.wait4(process.pid, 0)
    assert status == 0, f"see {work}/log.txt"
    seconds = time.monotonic() - began
    shutil.rmtree(work / "cache")
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 1024, seconds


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


def by_vpdq(folder):
    """What `scanned` gives, by vPDQ at 8 frames a second. One frame within its usual distance, 31 of 256 bits, is a match."""
    import vpdq

    def bits(video):
        found = [one.hex for one in vpdq.computeHash(str(video), seconds_per_hash=1 / 8, thread_count=1) if one.quality >= 50]
        return np.unpackbits(np.frombuffer(bytes.fromhex("".join(found)), np.uint8)).reshape(-1, 256) * 2.0 - 1

    began, found = time.process_time(), {}
    training = {video.name: bits(video) for video in (folder / "training").iterdir()}
    for video in (folder / "generated").iterdir():
        own = bits(video)
        agreeing, source = max(((own @ theirs.T).max(initial=0), name) for name, theirs in training.items())
        found |= {video.name: source} if agreeing >= 256 - 2 * 31 else {}
    return found, time.process_time() - began


def peers(folder, work):
    folders, found = ["--training", folder / "training", "--generated", folder / "generated"], {}
    weights = use_sscd(work)
    # The speed of a shared machine changes from minute to minute. Taking turns on one core, all see the same changes.
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    with ThreadPoolExecutor() as pool:
        runs = {target: pool.submit(vidmem, work / target, target, *folders) for target in ("content", "audit")}
        sscd = describer(PRESETS["sscd-288"], weights)
        found["SSCD at 1 and 4 frames a second"] = baseline = scanned(folder, sscd, (1, 4), 0.5)
        found |= {"pHash at 8 frames a second": scanned(folder, hashes, (8, 8), 0.6), "vPDQ": by_vpdq(folder)}
    for target, run in runs.items():
        rows = pd.read_csv(work / target / "results/run/content.csv").query("flagged").drop_duplicates("generated_file")
        found[f"vidmem {target}"] = dict(zip(rows["generated_file"], rows["training_file"])), run.result()[0]
    truth = pd.read_csv(folder / "truth.csv").query("kind == 'content'").set_index("generated")["training"]
    for name, (sources, seconds) in found.items():
        right, ratio = sum(truth.get(sample) == source for sample, source in sources.items()), seconds / baseline[1]
        print(f"{name}: {right} of {len(truth)} found, {len(sources) - right} others flagged, {ratio:.2f} ({seconds:.0f} s)")


def cores(folder, work):
    folders = ["--training", folder / "training", "--generated", folder / "generated"]
    one, two = (vidmem(work / f"on-{count}", "audit", *folders, cores=count)[2] for count in (1, 2))
    print(f"wall time on two cores: {two / one:.2f} of that on one ({one:.0f} s)")


def repeated(film, folder, count, seconds):
    """Write a film again and again into some videos. Each round has other light, so that no frame is described from memory."""
    with av.open(str(film)) as file:
        frames = [frame.to_ndarray(format="yuv420p", width=320, height=136) for frame in file.decode(video=0)][::3]
    folder.mkdir(parents=True)
    for video in range(count):
        with av.open(str(folder / f"{video:03d}.mp4"), "w") as file:
            stream = file.add_stream("libx264", rate=8, width=320, height=136, options={"preset": "ultrafast"})
            for number in range(video * seconds * 8, (video + 1) * seconds * 8):
                frame = frames[number % len(frames)].copy()
                frame[:136] = frame[:136] * (1 - 0.003 * (number // len(frames)))
                file.mux(stream.encode(av.VideoFrame.from_ndarray(frame, format="yuv420p")))
            file.mux(stream.encode())


def growth(film, samples, work, sizes, options):
    measured = []
    for count, seconds in sizes:
        repeated(film, (own := work / f"{count}x{seconds}s") / "training", count, seconds)
        used, peak, _ = vidmem(own, "audit", "--training", "training", "--generated", samples, *options)
        size = sum(path.stat().st_size for path in (own / "results/run").rglob("*") if path.is_file())
        measured.append(used)
        print(
            f"{own.name}: {used / measured[0]:.1f} ({used:.0f} s), peak {peak:.0f} MB, results {size / 1e6:.0f} MB", flush=True
        )


if __name__ == "__main__":
    mode, paths = sys.argv[1], [Path(word).resolve() for word in sys.argv[2:5]]
    use_sscd(paths[-1])
    if mode == "peers":
        peers(*paths)
    elif mode == "cores":
        cores(*paths)
    else:
        growth(*paths, {"length": [(1, 120), (1, 1200)], "clips": [(60, 2), (600, 2)]}[mode], sys.argv[5:])
