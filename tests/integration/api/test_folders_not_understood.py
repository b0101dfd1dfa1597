"""A scan says what it has not understood of a folder of samples."""

import shlex

import cv2
import numpy as np
import pytest

import vidmem
from trainer_folders import fill, photograph, view


@pytest.fixture
def scan(weights_in_cache, tmp_path):
    training = fill(tmp_path / "images", {"cup.png": view(1, 64, 64)})

    def scan(files, **options):
        samples = fill(tmp_path / "samples", files)
        return vidmem.scan(training, samples, descriptors="sscd-distilled-160", progress=False, **options)

    return scan


def blobs(seed):
    return cv2.resize(
        np.random.default_rng(seed).integers(0, 255, (5, 5, 3), np.uint8), (64, 64), interpolation=cv2.INTER_CUBIC
    )


def test_one_unread_file_among_many_samples_forbids_no_evidence_and_steps_are_asked_for(scan):
    files = {f"{name}_{25 * step}_00.png": blobs([step, ord(name)]) for name in "abcd" for step in range(1, 7)}
    result = scan(files | {"more.7z": b"7z"})
    content = result.verdict["models"]["generated"]["content"]
    assert (content["answer"], content["rule"]) == ("inconclusive", "unread_data")
    assert "  --sample-names '{prompt}_{step}_00'" in result.verdict["summary"]
    assert str(result).count("is closest to cup.png") == 5


@pytest.mark.slow
def test_steps_are_asked_for_where_the_samples_were_taken_for_frames(scan):
    files = {f"sample-{number}.png": photograph(0)[20:148, 2 * number :][:, :128] for number in range(1, 13)}
    options = shlex.split(scan(files).verdict["models"]["generated"]["possible_steps"]["options"])
    assert options == ["--sample-names", "sample-{step}", "--sequences", "never"]
    assert list(scan({}, sample_names=options[1], sequences=options[3]).checkpoints["step"]) == list(range(1, 13))
