"""The answer in words: a table that fits a terminal, the strongest match, and what limits the numbers."""

import copy

import pytest

from vidmem.analysis._statement import statement_of
from vidmem.analysis.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED
from vidmem.analysis.summary import _brief_summary, comparison_of, notes_of, summary_lines

FLOOR = {"n": 60, "n_scored": 60, "share": 0.0667, "low": 0.026, "high": 0.16}
MODEL = {
    "label": "Reference", "corpus": "c", "prompted": True, "prompts": ["a", "b"], "n_prompts": 96, "n_ok": 96, "n_failed": 0,
    "replayed": {"content": ["a", "b"], "motion": []}, "training": {"n_clips": 78, "n_compared": 78}, "notes": [],
    "generated_sha256": "0" * 64, "model": {"path": "a/b", "revision": None},
    "content": {"share": 0.354, "low": 0.27, "high": 0.45, "answer": REPLAYS, "reason": "so", "n_scored": 96, "held_out": FLOOR,
                "definition": {"metric": "gsscd", "threshold": 0.5}, "tries": 2,
                "worst": [{"generated": "p-1", "training": "t-2", "score": 0.9648, "memorised": True}]},
    "motion": {"share": 0.031, "low": 0.011, "high": 0.088, "answer": NO_EVIDENCE, "reason": "so", "n_scored": 87,
               "held_out": FLOOR | {"share": 0.1}, "definition": {"metric": "wofs_k", "threshold": 0.5}, "tries": 2,
               "worst": []},
}  # fmt: skip


def changed(**parts):
    """The model with other keys; a dictionary changes the part of that name."""
    model = copy.deepcopy(MODEL)
    for key, value in parts.items():
        model[key] = model[key] | value if isinstance(value, dict) and key in model else value
    return model


@pytest.mark.parametrize("count", [1, 2, 4, 6])
def test_the_answers_on_several_models_fit_one_screen_and_name_prompts_and_files(count):
    pair = MODEL["content"]["worst"][0] | {"verified": True, "prompt": "a red car", "training_file": "car.mp4"}
    content = {"worst": [pair] * 5, "verified": {"n": 9, "of": 96, "training": [["t-2"]], "stills": False}}
    models = {step: changed(label=f"step-{step}", content=content) for step in range(count)}
    screen = _brief_summary({"models": models, "summary": summary_lines([*models.values()], 0.95)})[-19:]
    assert sum("9 of 96 samples are verified copies" in line for line in screen) == count
    assert ("  0.96  “a red car” matches car.mp4" in screen) == (count < 6)


def test_the_table_has_a_row_a_model_and_one_for_chance():
    other = changed(label="A model with a name that is long", content={"share": None, "answer": UNDEFINED, "worst": []})
    lines = summary_lines([MODEL, other], 0.95)
    assert lines == [
        "Memorization rate of prompts, with its 95 % interval:",
        "",
        "                         Content                     Motion",
        "Reference                memorized    35 % (27-45)   no evidence 3.1 % (1.1-8.8)",
        "A model with a name      not defined                 no evidence 3.1 % (1.1-8.8)",
        "  that is long",
        "Held-out baseline                    6.7 % (2.6-16)               10 % (2.6-16)",
        "",
        "Strongest match, at least 0.95 of 1:",
        "  generated  p-1",
        "  training   t-2",
        "",
        "Reference: 9 of 96 prompts have no motion score. A score needs motion other than",
        "camera motion.",
        "",
        "A model with a name that is long: 9 of 96 prompts have no motion score. A score",
        "needs motion other than camera motion.",
    ]


def test_what_was_found_of_parts_and_what_many_clips_share_is_told():
    parts = MODEL["content"] | {"share": 0.25, "low": 0.07, "high": 0.6, "answer": INCONCLUSIVE, "worst": []}
    told = "\n".join(summary_lines([changed(regions=parts, shared={"n": 11, "of": 18})], 0.95))
    assert "Reference, regions: inconclusive 25 % (7-60)." in told
    assert "11 of 18 matching samples match several training items at once" in told


def test_no_line_is_wider_than_a_terminal_whatever_the_names_are():
    name = "clips/of a very long/path " * 9
    best = {"generated": "p" * 90, "generated_file": name, "training": "t" * 90, "score": 0.7, "memorised": True}
    unsure = {"worst": [best], "answer": INCONCLUSIVE, "reason": "there are too few " * 9}
    model = changed(label=f"a\u2028{name}", content=unsure)
    lines = summary_lines([model, changed(corpus="d" * 90)], 0.95)
    assert max(map(len, lines)) <= 80
    assert not [line for line in lines if "\u2028" in line or "\n" in line]
    assert "inconclusive. There are too few" in " ".join(lines)


def test_the_widest_cells_fit_a_terminal_with_an_interval_that_is_no_narrower():
    unsure = {"share": 0.031, "low": 0.017, "high": 0.082, "answer": INCONCLUSIVE}
    lines = summary_lines([changed(content=unsure, motion=unsure)], 0.95)
    assert lines[3] == "Reference                inconclusive 3.1 % (1-9)    inconclusive 3.1 % (1-9)"


def test_a_threshold_that_chance_reaches_is_told_with_the_answer_at_a_calibrated_one():
    calibrated = {"threshold": 0.69, "rate": 0.01, "n": 400, "answer": NO_EVIDENCE, "share": 0.02, "low": 0.0, "high": 0.05}
    calibrated["held_out"] = None
    model = changed(content={"held_out": FLOOR | {"share": 0.36}, "calibrated": calibrated})
    told = ("The threshold 0.5 has a false-positive rate of 36 %. "
            "At the threshold 0.69, with 1 % false positives: no evidence, 2 % (0-5).")  # fmt: skip
    assert f"Reference, content: {told}" in " ".join(summary_lines([model], 0.95))
    assert f"Content: {told}" in notes_of(model)
    calibrated["held_out"] = FLOOR | {"share": 0.002}  # measured on clips that did not choose the threshold
    assert "with 0.2 % false positives" in " ".join(notes_of(model))
    assert "To use this as the verdict" not in " ".join(notes_of(model))
    model["content"]["answer"] = INCONCLUSIVE
    assert "To use this as the verdict, set content: {threshold: 0.69}." in " ".join(notes_of(model))
    model["content"]["answer"], model["content"]["held_out"]["share"] = REPLAYS, 0.04
    assert not [note for note in notes_of(model) if "false-positive rate" in note]


def test_notes_say_what_limits_the_numbers_in_short_sentences():
    leaks = [{"held_out": f"h{n}", "training": "t", "score": 0.9} for n in range(5)]
    model = changed(
        leaks=leaks, n_failed=4, training={"n_compared": 70}, replayed={"motion": ["a", "b", "c"]},
        content={"definition": {"threshold": 0.5, "uncalibrated": {"n": 12, "needs": 100}},
                 "dismissed": {"n": 2, "share": 0.33}, "held_out": FLOOR | {"source": "training"}},
    )  # fmt: skip
    notes = notes_of(model)
    assert notes == [
        "Without 2 prompts whose matches were dismissed, the memorization rate of content is 33 %.",
        "Calibrating the content threshold needs 100 real videos or images, and there are 12: 0.5 is used.",
        "9 of 96 prompts have no motion score, and count as not memorized.",
        "Motion: 3 strong matches to review; their rate is not above the held-out baseline.",
        "A prompt counts if any of its 2 samples matches.",
        "8 of 78 training items could not be compared.",
        "4 of 96 prompts produced no sample.",
        "5 held-out items show a training scene and are excluded, such as h0 (matches t, 0.90).",
        "The baseline uses training items instead, each compared with all others.",
    ]
    assert max(len(part.split()) for note in notes for part in note.split(". ")) <= 20


def test_only_models_with_the_same_prompts_and_corpus_are_ranked():
    """By hand: 0.5 - 0.3 = 0.2, less and more hypot(0.1, 0.05) = 0.112."""
    first = changed(label="A", content={"share": 0.3, "low": 0.25, "high": 0.35})
    second = changed(label="B", content={"share": 0.5, "low": 0.4, "high": 0.6})
    assert comparison_of([first, second], 0.95) == [
        "Content: B memorizes more than A, by 8.8 to 31 percentage points (95 % interval).",
        "Motion: A and B do not differ significantly.",
    ]  # fmt: skip
    assert comparison_of([first, second | {"prompts": ["c"]}], 0.95) == []
    assert comparison_of([first, second | {"corpus": "d"}], 0.95) == []
    assert comparison_of([first], 0.95) == []


def test_a_statement_says_what_the_numbers_carry_and_names_stay_text():
    provenance = {"vidmem": "1", "commit": None, "config_sha256": "c", "corpus_sha256": "d"}
    model = changed(label="[x](http://y) <b>", motion={"answer": INCONCLUSIVE, "reason": "there are too few clips to tell"})
    verdict = {"run": "r", "models": {"m": model}, "answer": {"margin": 0.1}, "provenance": provenance}
    config = {"interval": {"level": 0.95}, "gate": {"limits": {"content_share": 0.1}}, "mitigations": {}}
    text = statement_of(verdict, config, {"content": (139, 140), "motion": (0, 0)})
    assert r"## \[x\](http://y) \<b\>" in text
    assert "**The model has memorized content from its training data.** 35 % of its prompts match a training item" in text
    assert (
        "inconclusive on whether the model has memorized motion from its training data. There are too few clips to tell."
        in text
    )
    assert "found 139 of 140 by content." in text
    assert "content_share at most 0.1" in text
