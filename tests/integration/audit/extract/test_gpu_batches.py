"""On the pretended GPU both networks get full batches, and give the features of the CPU."""

import threading
from dataclasses import replace

import numpy as np
import pytest
import torch

import fake_cuda
from gpu_machine import SmallFlowNetwork
from long_videos import seconds, write
from sscd_layout import save_torchscript
from trainer_folders import folder_source
from vidmem._audit.extract import flow
from vidmem._audit.extract.descriptors import IMAGENET_MEAN, IMAGENET_STD, PRESETS, load_encoder
from vidmem._audit.extract.indexing import Describer, index_video, index_videos
from vidmem._audit.pipeline.extract import extract
from vidmem._audit.pipeline.files import as_queries
from vidmem._audit.pipeline.listed_videos import training_videos
from vidmem._audit.pipeline.pairs import ALL_FRAMES, choose_pairs
from vidmem._audit.pipeline.records import Corpus, Flow, Queries, Settings
from vidmem._audit.pipeline.search import NO_MATCHES, closest_keyframes
from vidmem._audit.search.references import OpenReferences
from vidmem._base.cache import Cache, using
from vidmem._base.clip_shards import ClipShards
from vidmem._inputs.datasets import reading
from vidmem._inputs.listing.corpus import list_corpus
from vidmem.errors import ClipError

PRESET = "sscd-mixup-288"


@pytest.fixture
def calls(tmp_path, monkeypatch, cuda):
    """The first input of each call of the two networks, by name. All threads have the GPU."""
    seen = {"sscd": [], "raft": []}
    run_thread = threading.Thread.run

    def watched(name, network):
        network.register_forward_pre_hook(lambda _, inputs: seen[name].append(inputs[0]))
        return network

    def run_with_gpu(thread):
        with fake_cuda.FakeCuda():
            run_thread(thread)

    # To a random network, many frames look like the plain pictures, and would get zeros.
    monkeypatch.setattr("vidmem._audit.extract.indexing.without_plain", lambda descriptors, *_: descriptors)
    monkeypatch.setattr(threading.Thread, "run", run_with_gpu)
    monkeypatch.setattr(
        torch.jit, "load", lambda *at, **how: watched("sscd", fake_cuda.PlacedScript(*at, **how)), raising=False
    )
    monkeypatch.setattr(flow, "raft_network", lambda name: watched("raft", SmallFlowNetwork()))
    return seen


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    folder = tmp_path_factory.mktemp("batches")
    torch.manual_seed(0)
    layers = torch.nn.AvgPool2d(18), torch.nn.GroupNorm(3, 3), torch.nn.Flatten(), torch.nn.Linear(768, 512)
    save_torchscript(torch.nn.Sequential(*layers), folder / "sscd.pt")
    torch.save(SmallFlowNetwork().state_dict(), folder / "raft.pt")
    for name, span in {"a": ("one", 0, 2), "b": ("one", 0, 6), "d": ("two", 0, 3), "e": ("two", 1, 3)}.items():
        write(folder / f"videos/{name}.mp4", seconds(*span))
    (folder / "videos/c.mp4").write_bytes(b"damaged")
    return folder


def test_raft_gets_no_more_large_frames_than_cudnn_takes(files, calls):
    frames = np.broadcast_to(np.arange(13, dtype=np.uint8)[:, None, None, None], (13, 480, 832, 3))
    flows = flow.clip_flows(frames, flow.load_estimator("raft-small", files / "raft.pt", "cuda"), 256, 64)
    assert len(flows) == 12
    assert [len(batch) for batch in calls["raft"]] == [6, 6]  # 11 pairs of 60 x 104 cells would exceed 65,535


def features_on(device, files, calls):
    source = folder_source(files / "videos", fps=8, fit="crop")
    corpus = {"frames": 8, "size": [64, 64], "min_information": 0, "sources": [source]}
    describe = Describer(PRESET, files / "sscd.pt", device=device, batch=5)
    describe.of_inputs(np.zeros((1, 288, 288, 3), np.uint8))  # loading describes the plain pictures
    raft = {"flow": Flow("raft-small", 128), "flow_weights": files / "raft.pt"}
    settings = Settings(whole=True, size=(64, 64), describe=describe, device=device, threads=3, **raft)
    for seen in calls.values():
        seen.clear()
    found = extract(training_videos(corpus, "own", list_corpus([source]), whole=True), settings)
    return [(video.descriptors.copy(), video.flows) for _, video in found if video]


def test_videos_share_batches_and_keep_their_own_features(files, calls, tmp_path):
    expected = features_on("cpu", files, calls)
    assert set(map(len, calls["raft"])) == {1}
    with using(Cache(tmp_path / "cache")):
        computed = features_on("cuda", files, calls)
        assert set(map(len, calls["sscd"][:-1])) == {5}
        assert min(map(len, calls["raft"])) >= 8
        cached = features_on("cuda", files, calls)
        assert calls == {"sscd": [], "raft": []}
    assert len(expected) == 4
    for found in (computed, cached):
        for video, single in zip(found, expected, strict=True):
            for batched, alone in zip(video, single):
                assert alone.any()
                np.testing.assert_allclose(batched, alone, rtol=0.001, atol=1e-4)  # one step of float16


@pytest.mark.parametrize(("device", "sizes"), [("cuda", [40]), ("cpu", [16, 16, 8])])
def test_only_a_cpu_caps_the_batch_and_torch_normalizes_as_numpy_does(files, calls, device, sizes):
    images = np.random.default_rng(0).integers(0, 256, (40, 288, 288, 3), np.uint8)
    load_encoder(PRESETS[PRESET], files / "sscd.pt", device=device)(images)
    assert list(map(len, calls["sscd"])) == sizes
    given = torch.cat(calls["sscd"]).permute(0, 2, 3, 1).cpu().numpy()
    np.testing.assert_array_equal(given, (images.astype(np.float32) / 255 - IMAGENET_MEAN) / IMAGENET_STD)


def noting_threads(monkeypatch, owner, name):
    """The threads that call a function from now on. The first two calls wait for each other."""
    threads = []
    both = threading.Barrier(2, timeout=30)
    function = getattr(owner, name)

    def noted(*given):
        threads.append(threading.get_ident())
        if len(threads) <= 2:
            both.wait()
        return function(*given)

    monkeypatch.setattr(owner, name, noted)
    return threads


@pytest.fixture
def paired(files, calls, tmp_path):
    """The settings of an audit of pairs on the GPU, and its four readable videos."""
    source = folder_source(files / "videos", fps=8, fit="crop")
    describe = Describer(PRESET, files / "sscd.pt", device="cuda", batch=20)
    settings = Settings(whole=True, only_pairs=True, size=(64, 64), describe=describe, device="cuda", threads=3)
    listed = training_videos({"frames": 8, "size": [64, 64], "min_information": 0}, "own", list_corpus([source]), whole=True)
    return settings, as_queries(extract(listed, settings, ["content"]), settings, tmp_path / "corpus-own", None)


def test_pairs_are_prepared_in_threads_and_share_batches(paired, calls, monkeypatch):
    settings, videos = paired
    stored = videos.features["content"]
    names = list(stored.spans)
    alone = {name: index_video(one, settings.describe, False, every_frame=True) for name, one in videos.footage(names).items()}
    targets = stored.clips["clip_id"].map(dict(zip(names, [names[2], names[2], names[0], names[0]]))).fillna("")
    samples = Queries({"content": replace(stored, clips=stored.clips.assign(target=targets, caption=""))}, videos.footage)
    corpus = Corpus({"content": OpenReferences(stored, names)}, videos.footage)
    vars(corpus)["clip_shards"] = ClipShards.of(stored.clips)

    calls["sscd"].clear()
    threads = noting_threads(monkeypatch, settings.describe, "inputs")
    pairs = choose_pairs(samples, NO_MATCHES, corpus, settings)
    assert len(set(threads)) > 1
    assert sum(len(batch) < 20 for batch in calls["sscd"]) <= 2  # the last of the matched pairs, and of the mismatched ones
    scored = pairs[pairs["frames"] == ALL_FRAMES]
    assert len(scored) == 8
    for row in scored.itertuples():
        assert row.gsscd == pytest.approx(closest_keyframes(alone[row.clip_id], alone[row.match]).score, abs=1e-4)


def test_a_video_that_is_gone_does_not_stop_the_others(paired, tmp_path):
    settings, videos = paired
    video, *_ = videos.footage(list(videos.features["content"].spans)).values()
    gone = replace(video, file=str(tmp_path / "gone.mp4"))
    found = dict(index_videos([("gone", gone, False), ("here", video, False)], settings.describe, threads=2))
    assert isinstance(found["gone"], ClipError)
    assert found["here"].descriptors.any(axis=1).all()


def test_windows_are_decoded_in_threads(files, monkeypatch):
    source = folder_source(files / "videos", fps=8, fit="crop")
    corpus = {"frames": 8, "size": [64, 64], "min_information": 0}
    expected = list(training_videos(corpus, "own", list_corpus([source]), whole=False))
    threads = noting_threads(monkeypatch, reading, "read_items")
    found = list(training_videos(corpus, "own", list_corpus([source]), whole=False, threads=3))
    assert len(set(threads)) > 1
    np.testing.assert_equal(found, expected)
