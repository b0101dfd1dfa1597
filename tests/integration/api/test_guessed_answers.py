"""No guess about the files decides the answer of a scan, and none changes its counts."""

import cv2
import numpy as np
import pytest

import vidmem
from photographs import photograph
from takes import repetition, sentence, write
from trainer_folders import fill


def scan(folder, **options):
    result = vidmem.scan(folder / "train", folder / "out", descriptor="sscd-128", progress=False, **options)
    return result, result.verdict["models"]["generated"]["content"]


@pytest.fixture
def folder(tmp_path):
    fill(tmp_path / "train", {f"{name}.png": photograph(number) for number, name in enumerate("abc")})
    return tmp_path


def test_copies_that_a_name_leaves_out_make_the_answer_inconclusive_and_enter_no_count(folder):
    fill(folder / "out", {"lora_gen/x.png": photograph(4), "lora_ref/y.png": photograph(0)[4:-4, 4:-4]})
    result, content = scan(folder)
    assert (result.answer, content["rule"]) == ("inconclusive", "rests_on_guess")
    assert set(result.matches["generated_file"]) == {"lora_gen/x.png"}
    assert result.verdict["outcome"]["models"]["generated"]["n_compared"] == 1
    assert "lora_ref/y.png" in str(result)


@pytest.mark.parametrize(
    ("old", "new", "answer"),
    [(3, 3, "memorized"), pytest.param(3, 4, "no evidence", marks=pytest.mark.slow), (0, 4, "inconclusive")],
)
def test_a_sample_with_a_link_in_the_training_folder_is_searched_on_both_sides(folder, old, new, answer):
    fill(folder / "out", {"old.png": photograph(old)[2:-2, 2:-2], "new.png": photograph(new)[6:-6, 6:-6]})
    (folder / "train/picked.png").symlink_to(folder / "out/old.png")
    assert scan(folder)[0].answer == answer


def test_animated_first_frames_are_inconclusive_until_the_user_says_that_none_were_given(tmp_path):
    for number in range(3):
        frames = np.stack([photograph(number)] * 24)
        frames[:, 32:96, 32:96] = [cv2.resize(frame, (64, 64)) for frame in (repetition, sentence)[number % 2](number, 48)[::2]]
        write(tmp_path / f"train/{'abc'[number]}.mp4", frames, 8)
        if number < 2:
            zoom = [cv2.resize(frames[0, step : 128 - step, step : 128 - step], (128, 128)) for step in range(12)]
            write(tmp_path / f"out/{'xy'[number]}.mp4", np.stack(zoom), 8)
    result, content = scan(tmp_path)
    assert content["answer"] == "inconclusive"
    assert "--first-frames none" in " ".join(str(result).split())
    result, content = scan(tmp_path, first_frames="none")
    assert "--first-frames" not in str(result)
    assert content["memorized"]["count"] == 2
