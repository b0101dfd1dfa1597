"""What to do with replayed training clips, and which matches a person has dismissed."""

import pandas as pd
import pytest

from vidmem._audit.decide.dismissed import dismissed_pairs, is_dismissed
from vidmem._report.clip_rows import COLUMNS
from vidmem._report.training_to_fix import clips_to_fix


def clip(name, **known):
    numbers = {f"{kind}_{part}": 0 for kind in ("content", "motion") for part in ("verdict", "times", "score")}
    return dict.fromkeys(COLUMNS, "") | {"clip_id": name, "copies": 1, "caption": name} | numbers | known


def test_replayed_clips_are_listed_with_their_strongest_cause():
    replayed = {"content_verdict": True, "content_times": 1, "content_score": 0.8}
    training = pd.DataFrame([
        clip("silent", copies=9), clip("like one", **replayed | {"content_times": 0}),
        clip("copied", copies=9, **replayed), clip("alike", **replayed | {"content_times": 5}),
        clip("named", **replayed), clip("shared", **replayed),
        clip("moves", motion_verdict=True, motion_times=1, motion_score=0.9),
    ])  # fmt: skip
    signals = pd.DataFrame({"target": ["alike", "named", "shared"], "n_near_duplicate_clips": [2.0, 0, None],
                            "n_identical_captions": [1, 1, 3]})  # fmt: skip
    found = clips_to_fix(training, signals).set_index("clip_id")
    assert list(found.index) == ["alike", "moves", "copied", "named", "shared"]
    assert found["action"].to_dict() == {
        "alike": "merge it with them", "moves": "train less on it", "copied": "keep one copy", "named": "train less on it",
        "shared": "train less on it",
    }  # fmt: skip
    assert found.loc["moves", ["kind", "score"]].tolist() == ["motion", 0.9]
    assert clips_to_fix(training.head(1), signals).empty
    assert list(clips_to_fix(training, signals, {("", "content"): 0.8})["clip_id"]) == ["moves"]  # chance explains the others


@pytest.mark.parametrize("names", ["g,t", "t,g", "generated-m/g,corpus-c/t", "corpus-c/t,g"])
def test_a_dismissed_match_is_no_replay_whatever_the_label_calls_it(tmp_path, names):
    (tmp_path / "labels.csv").write_text(f"first,second,label,kind\n{names},0,content\na,b,1,\n")
    pairs = dismissed_pairs(tmp_path / "labels.csv")
    matches = [("g", "t"), ("g", "u"), ("a", "b")]
    sets = ("generated-m", "corpus-c")
    assert [is_dismissed(match, sets, "content", pairs) for match in matches] == [True, False, False]
    assert not any(is_dismissed(match, sets, "motion", pairs) for match in matches)
    assert dismissed_pairs(None) == frozenset()
