"""A machine that is short of something loses no video, and leaves no trace in the cache."""

import errno
import re
import struct

import av
import cv2
import pytest
import torch
from PIL import Image

import vidmem
from long_videos import write
from rough_flow import rough_flow
from sweeps import slow_except
from trainer_folders import fill, listed, pan, read_all, view
from vidmem._audit.extract import descriptors, flow
from vidmem._base.machine.faults import MachineError
from vidmem._inputs.video import reader
from workflow_helpers import SMOKE

pytestmark = pytest.mark.usefixtures("no_pauses")
FAST = {"descriptor": "sscd-128", "progress": False}
NO_MEMORY = av.error.MemoryError(errno.ENOMEM, "Cannot allocate memory")
NO_FILES = OSError(errno.EMFILE, "Too many open files")
FAULTS = {
    "opening": (av, "open", NO_FILES, "open files"),
    "opening without memory": (av, "open", MemoryError(), "memory"),
    "decoding": (reader, "packets_of", NO_MEMORY, "memory"),
    "describing": (descriptors, "prepare_frames", torch.OutOfMemoryError("CUDA out of memory"), "memory on the GPU"),
    "flow": (flow, "resize_flow", cv2.error("error: (-4:Insufficient memory) Failed to allocate 99 bytes"), "memory"),
}


def break_calls(monkeypatch, owner, name, error, fails):
    """Let a function raise an error in the calls for whose numbers `fails` holds. Returns the list of all calls."""
    calls, whole = [], getattr(owner, name)

    def broken(*given, **named):
        calls.append(1)
        if fails(len(calls)):
            raise error
        return whole(*given, **named)

    monkeypatch.setattr(owner, name, broken)
    return calls


@pytest.fixture(scope="module", autouse=True)
def cheap_flow():
    """Faults are raised around the flow, however good it is."""
    with rough_flow():
        yield


@pytest.fixture(scope="module")
def pair(tmp_path_factory):
    folder = tmp_path_factory.mktemp("pair")
    return write(folder / "sample.mp4", pan(0, 16)), write(folder / "training.mp4", pan(0, 20))


@pytest.fixture(scope="module")
def expected(pair):
    """The comparison without a fault."""
    return vidmem.compare(*pair, **FAST)


@pytest.mark.parametrize("step", FAULTS)
def test_a_lasting_fault_stops_a_call_and_is_not_cached(pair, tmp_path, monkeypatch, step):
    *fault, told = FAULTS[step]
    with monkeypatch.context() as patch, pytest.raises(MachineError, match=told):
        break_calls(patch, *fault, lambda number: True)
        vidmem.compare(*pair, cache=tmp_path / "cache", **FAST)
    assert vidmem.compare(*pair, cache=tmp_path / "cache", **FAST).verified


@pytest.mark.parametrize("step", ["opening", "decoding", "flow"])
def test_a_passing_fault_changes_no_result(pair, expected, monkeypatch, step):
    calls = break_calls(monkeypatch, *FAULTS[step][:3], lambda number: number == 2)
    assert (vidmem.compare(*pair, **FAST).matches.equals(expected.matches), len(calls) > 2) == (True, True)


def test_a_gpu_that_is_full_for_a_moment_loses_no_training_image(monkeypatch):
    monkeypatch.setenv("VIDMEM_PRETEND_GPUS", "1")
    full = torch.OutOfMemoryError("CUDA out of memory")
    calls = break_calls(monkeypatch, torch.nn.functional, "conv2d", full, lambda number: number == 1)
    monkeypatch.setattr("vidmem._audit.extract.indexing.shipped_descriptors", lambda _: torch.zeros(1, 512).numpy())
    found = vidmem.compare(view(0), view(0), descriptor="sscd-288-gpu", progress=False)
    assert (found.verified, len(calls) > 1) == (True, True)


def test_frames_are_not_taken_for_images_because_none_could_be_opened(tmp_path, monkeypatch):
    fill(tmp_path, {f"clip/{number}.png": frame for number, frame in enumerate(pan(0, 12))})
    with monkeypatch.context() as patch, pytest.raises(MachineError, match="open files"):
        break_calls(patch, Image, "open", NO_FILES, lambda number: True)
        listed(tmp_path)
    assert [*listed(tmp_path)] == ["clip"]


@pytest.mark.parametrize(("box", "offset"), [(b"stts", 8), (b"stsz", 24)], ids=["table", "packet"])
def test_a_file_that_states_an_absurd_size_is_damaged_unless_memory_is_short(tmp_path, monkeypatch, box, offset):
    write(tmp_path / "a.mp4", pan(0, 16))
    content = bytearray((tmp_path / "a.mp4").read_bytes())
    struct.pack_into(">I", content, content.rindex(box) + offset, 0x2FFFFFFF)
    (tmp_path / "a.mp4").write_bytes(content)
    ((row, _),) = read_all(tmp_path).values()
    assert "Cannot allocate memory" in row["reason"]
    monkeypatch.setattr("vidmem._inputs.video.container.can_allocate", lambda size: False)
    with pytest.raises(MachineError, match="a.mp4"):
        read_all(tmp_path)


@pytest.mark.parametrize(("patches", "processes"), slow_except([("on", 1), ("off", 2)], ("on", 1)))
def test_a_run_says_once_that_the_cache_of_its_jobs_has_stopped(patches, processes, project, run, tmp_path):
    folder = project()
    for number in range(16):
        (tmp_path / f"entries-{number:02d}.lock").mkdir()
    shards = [f"results/smoke/work/data/corpus-tiny/{shard}.descriptors.npy" for shard in range(2)]
    variables = {"VIDMEM_CACHE": str(tmp_path), "VIDMEM_PATCHES": patches}  # without them each job has its own process
    said = run(folder, "--cores", "1", *shards, *SMOKE, "--config", "shards=2", **variables).stderr
    logs = (folder / "results/smoke/work/logs").rglob("*.log")
    assert sum("The feature cache" in log.read_text() for log in logs) >= processes
    assert said.count(f"The feature cache {tmp_path} is left out") == 1


@pytest.mark.parametrize(("gpus", "threads"), slow_except([(0, 2), (1, 16), (4, 4)], (4, 4)))
def test_the_jobs_that_feed_the_gpus_share_all_cores(project, run, gpus, threads):
    folder = project()
    settings = ("--config", "shards=8", "descriptors={preset: sscd-288-gpu}")
    options = ("-n", "--quiet", "host", "--cores", "16", "--resources", f"gpu={gpus}", *SMOKE, *settings)
    plan = run(folder, *options, VIDMEM_PRETEND_GPUS="4").stdout
    assert {*re.findall(r"rule describe_frames:.*?threads: (\d+)", plan, re.DOTALL)} == {str(threads)}
