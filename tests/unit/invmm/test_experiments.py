"""Groups of inverted images, the detection table and the ablation of the weight."""

import json

import numpy as np
import pandas as pd
import pytest

from vidmem._base.statistics import IntervalRule
from vidmem._config.audit import inversion_keys
from vidmem._invmm.method.experiments import ablation_table, by_image, detection_table
from vidmem._invmm.method.groups import Groups
from vidmem._invmm.method.outcome import choose_targets, image_means
from vidmem.errors import VidmemError

FILES = ["data_batch_1-7", "data_batch_3-5", "test_batch-7", "cats/a.png"]
CLIPS = pd.DataFrame(
    {
        "clip_id": list("abcd"),
        "provenance": [json.dumps({"file": file}) for file in FILES],
        "source": ["cifar"] * 3 + ["own"],
        "split": ["member", "member", "heldout", "image"],
        "copies": [1, 16, 0, 64],
    }
)


def members(stated):
    groups = Groups({"groups": stated})
    found = groups.members(CLIPS)
    groups.check_complete()
    return dict(zip(found["clip_id"], found["group"]))


def test_each_group_gets_its_number_of_images():
    clips = Groups({"groups": {"often": {"min_copies": 16}, "held-out": {"split": "heldout"}}}).members(CLIPS)
    drawn = [choose_targets(clips, ["member", "image", "heldout"], 1, seed)["clip_id"] for seed in range(10)]
    assert {"".join(ids) for ids in drawn} == {"bc", "dc"}


def test_a_list_states_groups(tmp_path):
    (tmp_path / "groups.csv").write_text("path,caption,group\ncats/a.png,a cat,Confirmed\na,,normal\nb,,\n")
    assert members(str(tmp_path / "groups.csv")) == {"d": "confirmed", "a": "normal"}


@pytest.mark.parametrize("text", ["7\r\n20005\r\n", "[7, 20005]", "00007.png\n20005.png", None])
def test_indices_of_cifar_count_the_training_images(tmp_path, text):
    path = tmp_path / "ids.npy"
    np.save(path, [7, 20005]) if text is None else path.write_text(text)
    assert members({"memorized": {"list": str(path)}}) == {"a": "memorized", "b": "memorized"}


def test_mistakes_in_groups_are_errors(tmp_path):
    (tmp_path / "ids.txt").write_text("7\n8\n")
    for stated, words in [
        ({"one": {"source": "own"}, "other": {"min_copies": 2}}, "one and other"),
        ({"one": {"source": "mistyped"}}, "none in 'one'"),
        ({"one": {"source": "own"}, "nromal": {"split": "heldout"}}, "a group of negatives"),
        ({"one": {"list": str(tmp_path / "ids.txt")}}, "such as '8'"),
        ({"one": {"list": str(tmp_path / "absent.txt")}}, "absent.txt"),
    ]:
        with pytest.raises(VidmemError, match=words):
            members(stated)


def test_an_optional_list_counts_once_it_is_there(tmp_path):
    inversion = {"seeds": 1, "groups": {"one": {"list": str(tmp_path / "ids.txt"), "optional": True}}}
    assert (Groups(inversion).names, inversion_keys(inversion)) == ([], {"seeds": 1})
    (tmp_path / "ids.txt").write_text("7")
    first = inversion_keys(inversion)
    (tmp_path / "ids.txt").write_text("20005")
    assert Groups(inversion).names == ["one"]
    assert first != inversion_keys(inversion)


def scores_of(model, scores):
    status = np.where(np.isfinite(scores), "replicated", "not_replicated")
    return pd.DataFrame({"score": scores, "status": status, "best_similarity": 0.1}).assign(
        model=model, image_id=[*map(str, range(len(scores)))], copies=1, split="member"
    )


def test_a_single_score_or_none_has_no_lower_bound():
    images = image_means(scores_of("m", [0.2, np.inf]).assign(mode="caption", descriptor="sscd-160"))
    assert images["score_low"].isna().tolist() == [True, True]


@pytest.mark.parametrize("negatives", ["normal", "held-out", "heldout"])
def test_detection_agrees_with_counting_pairs(stream, negatives):
    is_confirmed = np.arange(230) < 30
    scores = scores_of("m", np.exp(stream.normal(size=230) - 2 * is_confirmed))
    evidence = scores.assign(group=np.where(is_confirmed, "confirmed", negatives), loss=stream.normal(size=230) + is_confirmed)
    table = detection_table(by_image(scores, evidence[::-1], 16), IntervalRule(), 0).set_index("method")
    assert table.index.tolist() == ["invmm", "loss"]
    for method, values in {"invmm": -scores["score"].to_numpy(), "loss": evidence["loss"].to_numpy()}.items():
        wins = values[:30, None] > values[30:]
        wanted = [wins.mean(), (wins.sum(axis=1) >= 198).mean(), wins.all(axis=1).sum()]
        assert table.loc[method, ["auc", "tpr", "n_above_all"]].tolist() == pytest.approx(wanted)


def test_weights_are_compared_on_the_same_images():
    scores = pd.concat([scores_of("zero", [0.2, 0.4, 0.6, 9.0]), scores_of("one", [0.1, np.inf, np.inf])], ignore_index=True)
    table = ablation_table(scores, by_image(scores, scores, 16), {"zero": "0", "one": "1"}, IntervalRule())
    found = table.query("group == 'all images'")[["n_images", "n_replicated", "score", "n_common", "common_score"]]
    np.testing.assert_allclose(found, [[3, 3, 0.4, 1, 0.2], [3, 1, 0.1, 1, 0.1]])
