"""The gate names the prompts, models and equations that changed after 0.6.0, and fails only over what the user changed."""

from copy import deepcopy

import pandas as pd
import pytest

import vidmem
from museum.test_verdicts import released
from refusals import refused
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.rows import COLUMNS, gate_text


def ids(start, stop):
    return [f"p{number:04d}" for number in range(start, stop)]


def set_prompts(model, start, stop):
    model |= {"prompts": ids(start, stop), "n_prompts": stop - start}


def flag(model, kind, prompts):
    model["replayed"][kind] = prompts
    model[kind]["share"] = len(prompts) / model["n_prompts"]


def add_copy(model, prompt):
    content = model["content"]
    content["answer"] = "replays"
    content["verified"] |= {"n": 1, "training": [["video"]]}
    content["memorized"] |= {"prompts": [prompt], "sources": [{"name": "video", "training": ["video"]}]}


def change_motion(model, key):
    definition = model["motion"]["definition"]
    definition |= {"search": "pairs"} if key == "search" else {"filter": definition["filter"] | {"per_frame": True}}


@pytest.fixture
def before():
    """The released verdict on a part, enlarged to 100 prompts of which none is flagged. 30 videos are missing."""
    verdict = released("parts/fb8af33a")
    model = verdict["models"]["modelscope"]
    set_prompts(model, 0, 100)
    model["training"] |= {"n_clips": 1000, "n_compared": 970}
    model["content"]["findings"]["check"]["neighbours"]["of"] = 0
    for kind in ("content", "motion"):
        flag(model, kind, [])
        model[kind]["held_out"]["share"] = 0
    return verdict


@pytest.fixture
def now(before):
    """Today's verdict on other samples of the same weights."""
    verdict = deepcopy(before)
    verdict["provenance"]["vidmem"] = vidmem.__version__
    verdict["models"]["modelscope"] |= {"prompt_choice": {"rank": "duplicates"}, "samples_sha256": "", "generated_sha256": ""}
    return verdict


@pytest.fixture
def model(now):
    return now["models"]["modelscope"]


def gate(now, before):
    """The heads of the rows that fail, and the whole text."""
    rows = compare_verdicts(now, before, {"margin": 0, "common": 0.9, "new_sources": 0}, 0.95)
    text = gate_text(pd.DataFrame(rows, columns=COLUMNS))
    return [line.partition(":")[0].split()[-1] for line in text.splitlines() if line.startswith("FAIL")], text


@pytest.mark.parametrize(("key", "words"), [("filter.per_frame", "Equation 5"), ("search", "of pairs")])
def test_a_change_of_motion_is_named_against_a_release_and_refused_otherwise(key, words, now, before, model):
    unchanged = deepcopy(now)
    change_motion(model, key)
    model["model"]["files"] = {"unet": "retrained"}
    before["models"]["modelscope"]["motion"]["held_out"]["share"] = 1
    for share in (0, None):
        model["motion"]["share"] = share
        failed, text = gate(now, before)
        assert failed == []
        assert words in text
    refused(lambda: gate(now, unchanged), "one definition", f"motion.{key}")
    refused(lambda: gate(unchanged, now), "one definition", f"motion.{key}")
    assert words not in gate(now, now)[1]


def test_a_rise_by_the_new_equation_passes_only_for_the_released_model(now, before, model):
    flag(model, "motion", ids(0, 20))
    assert gate(now, before)[0] == ["motion"]
    change_motion(model, "filter.per_frame")
    assert gate(now, before)[0] == []
    model["model"]["components"] = {"adapter": {"files": {"lora": "new"}}}
    assert gate(now, before)[0] == ["motion"]


@pytest.mark.parametrize(
    ("rank", "start", "words"),
    [
        ("duplicates", 80, "most duplicated videos"),
        ("duplicates", 100, "not checked: no prompt"),
        ("curated", 30, "missing now come last"),
        ("file", 30, "missing now come last"),
        ("copies", 30, "missing now come last"),
    ],
)
def test_our_change_of_prompts_is_named(rank, start, words, now, before, model):
    model["prompt_choice"]["rank"] = rank
    unchanged = deepcopy(now)
    set_prompts(model, start, start + 100)
    flag(model, "content", ids(100, 130))
    failed, text = gate(now, before)
    assert failed == []
    assert words in text
    refused(lambda: gate(now, unchanged), "of the prompts in both")


@pytest.mark.parametrize(
    "change",
    [
        pytest.param({"prompt_choice": {}}, id="a whole file of prompts"),
        pytest.param({"prompt_choice": {"rank": "curated"}}, id="more than the missing videos explain"),
        pytest.param({"prompts": ids(0, 50), "n_prompts": 50}, id="another limit"),
        pytest.param({"corpus": "mine"}, id="the new rank in an own configuration"),
    ],
)
def test_the_users_change_of_prompts_is_refused(change, now, before, model):
    set_prompts(model, 31, 131)
    model |= change
    refused(lambda: gate(now, before), "of the prompts in both")


def test_a_rise_and_a_copy_on_common_prompts_fail(now, before, model):
    set_prompts(model, 80, 180)
    flag(model, "content", ids(80, 90))
    add_copy(model, "p0080")
    model["content"]["memorized"]["prompts"].append("p0150")
    assert gate(now, before)[0] == ["content", "new_copies", "new_sources"]


def test_a_copy_from_a_new_prompt_passes_only_for_the_released_model(now, before, model):
    set_prompts(model, 80, 180)
    add_copy(model, "p0150")
    failed, text = gate(now, before)
    assert failed == []
    assert "1 training item is newly copied; the model is unchanged" in text
    model["model"]["files"] = {"unet": "retrained"}
    assert gate(now, before)[0] == ["new_copies", "new_sources"]


def test_only_the_models_that_we_retired_may_be_gone(now, before, model):
    before["models"] |= dict.fromkeys(("lavie-laion", "videocrafter-laion"), before["models"]["modelscope"])
    now["models"]["videocrafter1"] = model
    failed, text = gate(now, before)
    assert failed == []
    assert text.count("is no longer in paper-video.yaml") == 2
    assert "videocrafter1, against: new" in text
    before["models"]["lavie"] = before["models"]["modelscope"]
    assert len(gate(now, before)[0]) == 1
    model["prompt_choice"]["rank"] = "curated"  # the released file, from which the user has removed them
    assert len(gate(now, before)[0]) == 3


def test_ramvid_is_compared_on_its_first_thousand_samples(now, before, model):
    del model["prompt_choice"]
    for verdict, count in ((now, 1000), (before, 2000)):
        ramvid = verdict["models"]["ramvid"] = verdict["models"].pop("modelscope")
        ramvid |= {"corpus": "ucf101", "prompted": False}
        set_prompts(ramvid, 0, count)
    failed, text = gate(now, before)
    assert failed == []
    assert "1,000 samples of RaMViD" in text
    flag(model, "content", ids(0, 20))
    assert gate(now, before)[0] == ["content"]
    set_prompts(model, 0, 500)
    refused(lambda: gate(now, before), "500 of 2000")
