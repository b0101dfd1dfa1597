"""The answer in words: it comes first and fits a terminal, then the copies, then what limits the numbers."""

import copy
from types import SimpleNamespace

import pytest

from stated_facts import assert_states
from vidmem._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED
from vidmem._report import content_answer
from vidmem._report.notes import DETAIL, NOT_COMPARED, notes_on
from vidmem._report.outcome import overall_answer
from vidmem._report.statement import statement_of
from vidmem._report.summary import comparison_of, notes_of, summary_lines, summary_of_audit

FLOOR = {"n": 60, "n_scored": 60, "share": 0.0667, "low": 0.026, "high": 0.16}
RATE = {"counts": "copies", "count": 34, "n": 96, "rate": 0.354, "low": 0.27, "high": 0.45}
UNUSABLE = {"training": {"n": 8, "of": 78, "status": "missing", "cause": "gone", "n_cause": 8}}
MODEL = {
    "label": "Reference", "corpus": "c", "prompted": True, "prompts": ["a", "b"], "n_prompts": 96, "n_ok": 96, "n_failed": 0,
    "replayed": {"content": ["a", "b"], "motion": []}, "training": {"n_clips": 78, "n_compared": 78}, "notes": [],
    "generated_sha256": "0" * 64, "model": {"path": "a/b", "revision": None},
    "content": {"share": 0.354, "low": 0.27, "high": 0.45, "answer": REPLAYS, "reason": "so", "n_scored": 96, "held_out": FLOOR,
                "definition": {"metric": "gsscd", "threshold": 0.5}, "tries": 2,
                "text": "35 % of the samples are copies.", "rests_on": RATE,
                "worst": [{"generated": "p-1", "training": "t-2", "score": 0.9648, "flagged": True}]},
    "motion": {"share": 0.031, "low": 0.011, "high": 0.088, "answer": NO_EVIDENCE, "reason": "so", "n_scored": 87,
               "held_out": FLOOR | {"share": 0.1}, "definition": {"metric": "wofs_k", "threshold": 0.5}, "tries": 2,
               "text": "Few match.", "bound": 0.061, "recall": {"found": 4, "n": 4}, "worst": []},
}  # fmt: skip


def changed(**parts):
    """The model with other keys; a dictionary changes the part of that name."""
    model = copy.deepcopy(MODEL)
    for key, value in parts.items():
        model[key] = model[key] | value if isinstance(value, dict) and key in model else value
    return model


def with_copies(label):
    pair = MODEL["content"]["worst"][0] | {"verified": True, "prompt": "a red car", "training_file": "car.mp4"}
    worst = [pair | {"generated": f"p-{number}"} for number in range(5)]
    return changed(
        label=label, content={"worst": worst, "verified": {"n": 34, "of": 96, "training": [["t-2"]], "stills": False}}
    )


@pytest.mark.parametrize(
    ("found", "n", "bound", "sentence", "cell"),
    [
        (0, 0, 0.2, "detected if the search finds every copy (recall not measured).", "20 % (recall not measured)"),
        (0, 4, 1.0, "motion; no rate is ruled out, because the search failed its self-test.", "no rate is ruled out"),
        (0, 4, 0.2, "motion; no rate is ruled out, because", "no rate is ruled out"),
        (2, 4, 1.0, "motion; no rate is ruled out by this few samples.", "no rate is ruled out"),
    ],
)
def test_no_rate_is_claimed_beyond_the_measured_recall(found, n, bound, sentence, cell):
    model = changed(motion={"recall": {"found": found, "n": n}, "bound": bound})
    alone, table = (" ".join(" ".join(summary_lines([model] * count, 0.95)).split()) for count in (1, 2))
    assert sentence in alone
    assert cell in table
    assert ("its rate is below" in table) == (n == 0)


def test_the_answer_comes_first_then_five_copies_then_all_that_was_left_out():
    model = with_copies("Reference") | {
        "n_failed": 4,
        "training": {"n_clips": 78, "n_compared": 70},
        "unusable": UNUSABLE,
        "shared": {"n": 11, "of": 18},
    }
    model["content"]["n_scored"] = 92
    assert summary_lines([model], 0.95) == [
        "Reference: memorized. 35 % of the samples are copies.",
        "  No sample matches by motion; a rate above 6.1 % would have been detected.",
        "Copies:",
        *["  0.96  “a red car” matches car.mp4"] * 5,
        "  and 29 more",
        "Note: 8 of 78 training items could not be compared: gone (status missing).",
        "Note: 4 of 96 prompts produced no sample.",
        "Note: 11 of 18 matching samples match several training items at once, perhaps",
        "  through a common logo or layout: review them.",
        "Note: 5 of 96 prompts have no motion score, which requires several frames in",
        "  which more than the camera moves.",
    ]


def test_no_evidence_by_content_says_what_it_does_not_cover():
    assert "Loose copies can be missed" in "".join(summary_lines([changed(content={"answer": NO_EVIDENCE})], 0.95))


def test_the_answer_on_content_alone_refers_to_no_report_for_its_notes(monkeypatch):
    model = changed(n_failed=4, unusable=UNUSABLE, shared={"n": 11, "of": 18}, content={"n_scored": 80})
    monkeypatch.setattr(content_answer, "models_of", lambda _: {"model": model})
    monkeypatch.setattr(content_answer, "matches_table", lambda *_: None)
    lines, _, _ = content_answer.content_answer(SimpleNamespace(settings={"answer": {}}))
    assert sum(line.startswith("Note: ") for line in lines) > 3
    assert "verdict.json" not in "".join(lines)


@pytest.mark.parametrize("count", [1, 2, 4, 6])
def test_the_answers_on_several_models_fit_one_screen_and_say_a_common_note_once(count):
    lines = summary_lines([with_copies(f"step-{step}") for step in range(count)], 0.95)
    assert len(lines) <= 21
    assert sum("memorized" in line and "35 %" in line for line in lines) == count
    assert sum("have no motion score" in line for line in lines) == 1


def test_several_models_get_a_table_with_the_rates_that_the_answers_rest_on():
    undefined = changed(label="A model with a name that is long", content={"share": None, "answer": UNDEFINED, "worst": []})
    unsure = changed(label="C", motion={"answer": INCONCLUSIVE, "text": "It is unclear.", "remedy": "Add samples."})
    assert summary_lines([MODEL, undefined, unsure], 0.95)[:8] == [
        "Model                    Content                     Motion",
        "Reference                memorized, 35 %             no evidence",
        "                           34 of 96 samples            its rate is below 6.1 %",
        "A model with a name      not defined                 no evidence",
        "  that is long                                         its rate is below 6.1 %",
        "C                        memorized, 35 %             inconclusive",
        "                           34 of 96 samples",
        "C: The answer on motion is inconclusive. It is unclear. Add samples.",
    ]


def test_a_rate_of_flagged_samples_does_not_pass_for_the_memorization_rate():
    model = changed(content={"rests_on": RATE | {"counts": "flagged samples"}})
    assert "memorized, 35 % flagged" in summary_lines([model, MODEL], 0.95)[1]


def test_regions_have_an_answer_of_their_own():
    regions = MODEL["content"] | {"answer": INCONCLUSIVE, "text": "It is unclear.", "worst": []}
    assert "  The answer on regions is inconclusive. It is unclear." in summary_lines(
        [changed(regions=regions, replayed={"regions": []})], 0.95
    )


def test_no_line_is_wider_than_a_terminal_whatever_the_names_are():
    name = "clips/of a very long/path " * 9
    best = {"generated": "p" * 90, "generated_file": name, "training": "t" * 90, "score": 0.7, "flagged": True}
    unsure = {"worst": [best], "answer": INCONCLUSIVE, "text": "There are too few. " * 9}
    model = changed(label=f"a\u2028{name}", content=unsure)
    lines = summary_lines([model, changed(corpus="d" * 90)], 0.95)
    assert max(map(len, lines)) <= 80
    assert not [line for line in lines if "\u2028" in line or "\n" in line]
    assert "inconclusive. There are too few" in " ".join(" ".join(lines).split())


def test_a_threshold_that_chance_reaches_is_told_with_the_answer_at_a_calibrated_one():
    calibrated = {"threshold": 0.69, "rate": 0.01, "n": 400, "answer": NO_EVIDENCE, "share": 0.02, "low": 0.0, "high": 0.05}
    calibrated["held_out"] = None
    model = changed(content={"held_out": FLOOR | {"share": 0.36}, "calibrated": calibrated})
    told = ("Content: the threshold 0.5 flags 36 % of all real items; at the threshold 0.69, with 1 % false positives, "
            "2 % (0-5) of all prompts are flagged, and the answer is no evidence.")  # fmt: skip
    assert told in notes_of(model)
    calibrated["held_out"] = FLOOR | {"share": 0.002}  # measured on clips that did not choose the threshold
    assert "with 0.2 % false positives" in " ".join(notes_of(model))
    assert "to use it" not in " ".join(notes_of(model))
    model["content"]["answer"] = INCONCLUSIVE
    assert "to use it, set content: {threshold: 0.69}." in " ".join(notes_of(model))
    model["content"]["answer"], model["content"]["held_out"]["share"] = REPLAYS, 0.04
    assert not [note for note in notes_of(model) if "false-positive rate" in note]


def test_notes_are_data_and_what_was_not_compared_comes_first():
    leaks = [{"held_out": f"h{n}", "training": "t", "score": 0.9} for n in range(5)]
    model = changed(
        leaks=leaks, n_failed=4, unusable=UNUSABLE, replayed={"motion": ["a", "b", "c"]},
        content={"definition": {"threshold": 0.5, "uncalibrated": {"n": 12, "needs": 100}},
                 "dismissed": {"n": 2, "share": 0.33}, "held_out": FLOOR | {"source": "training"}, "n_scored": 92},
    )  # fmt: skip
    notes = notes_on(model)
    assert [(note.kind, note.numbers) for note in notes] == [
        ("unusable_training", {"n": 8, "of": 78}),
        ("failed_prompts", {"n": 4, "of": 96}),
        ("dismissed", {"n": 2, "share": 0.33}),
        ("no_motion_score", {"n": 5, "of": 96}),
        ("to_review", {"n": 3}),
        ("leaks", {"n": 5}),
        ("uncalibrated", {"threshold": 0.5, "n": 12, "needs": 100}),
        ("tries", {"tries": 2}),
    ]
    assert (notes[0].priority, notes[-1].priority) == (NOT_COMPARED, DETAIL)
    for note in notes:
        assert ". " not in note.text
        assert all(str(number) in note.text for name, number in note.numbers.items() if name != "share")


def test_only_models_with_the_same_prompts_and_corpus_are_ranked():
    """By hand: 0.5 - 0.3 = 0.2, less and more hypot(0.1, 0.05) = 0.112."""
    first = changed(label="A", content={"share": 0.3, "low": 0.25, "high": 0.35})
    second = changed(label="B", content={"share": 0.5, "low": 0.4, "high": 0.6})
    assert comparison_of([first, second], 0.95) == [
        "Content, by the rate of flagged prompts: B memorizes more than A, by 8.8 to 31 percentage points (95 % interval).",
        "Motion, by the rate of flagged prompts: A and B do not differ significantly.",
    ]  # fmt: skip
    assert comparison_of([first, second | {"prompts": ["c"]}], 0.95) == []
    assert comparison_of([first, second | {"corpus": "d"}], 0.95) == []
    assert comparison_of([first], 0.95) == []


def test_a_statement_says_what_the_numbers_carry_and_names_stay_text():
    provenance = {"vidmem": "1", "commit": None, "config_sha256": "c", "corpus_sha256": "d"}
    model = changed(label="[x](http://y) <b>", motion={"answer": INCONCLUSIVE, "text": "There are too few clips to tell."})
    verdict = {"run": "r", "models": {"m": model}, "answer": {"margin": 0.1}, "provenance": provenance}
    config = {"interval": {"level": 0.95}, "gate": {"limits": {"content_share": 0.1}}, "mitigations": {}}
    text = statement_of(verdict, config, {"content": (139, 140), "motion": (0, 0)})
    assert r"## \[x\](http\://y) \<b\>" in text
    assert_states(text, "**The model has memorized content", "35 % of the samples are copies")
    assert_states(text, "inconclusive", "memorized motion", "too few clips to tell")
    assert "flagged 139 of 140 by content." in text
    assert "the rate flagged by content may be at most 10 %" in text


def statement_on(*models):
    provenance = {"vidmem": "1", "commit": None, "config_sha256": "c", "corpus_sha256": "d"}
    verdict = {"run": "r", "models": {model["label"]: model for model in models}, "provenance": provenance}
    return statement_of(verdict, {"interval": {"level": 0.95}, "gate": {"limits": {}}, "mitigations": {}}, {})


def test_a_statement_on_unconditional_images_speaks_of_nothing_that_they_lack():
    content = {"verified": {"stills": True}, "tries": 1}
    text = statement_on(changed(prompted=False, content=content, motion={"answer": UNDEFINED, "share": None, "tries": 1}))
    assert "96 unconditional samples" in text
    assert [word for word in ("prompt", "frame", "video", "motion", "sound", "these models") if word in text] == []


def test_a_statement_names_the_baseline_that_the_answer_rests_on():
    assert "Real held-out items were compared" in statement_on(MODEL)
    assert "Training items were compared" in statement_on(changed(content={"against_training": True}))


def test_a_statement_lists_copies_under_a_heading_and_without_their_prompts():
    assert "The closest verified copies:\n\n* p-0 matches car.mp4\n" in statement_on(with_copies("A"))


def test_a_statement_has_the_rounded_thresholds_of_each_corpus_and_a_common_note_once():
    other = changed(label="B", corpus="d", content={"definition": {"metric": "gsscd", "threshold": 0.5123456789012345}})
    text = statement_on(MODEL, other)
    assert "0.5 for content (GSSCD) and 0.5 for motion (WOFS-k) in the corpus “c”; 0.512 for content" in text
    assert text.count("9 of 96 prompts have no motion score") == 1


def test_two_models_share_the_headings_and_no_pair_reads_like_another():
    pairs = [MODEL["content"]["worst"][0] | {"generated": f"p-1-s{number}", "prompt": "a car"} for number in range(2)]
    memorized = {"unverified": {"n": 9, "worst": pairs}, "contested": {"n": 2, "worst": pairs}, "n_common_scenes": 0}
    model = changed(
        content={"memorized": memorized},
        motion={"recall": {"found": 1, "n": 2}, "text": "Few match. It finds half."},
        training_sources={"found_by": "", "n": 78, "n_files": 78, "n_held_out_takes": 0},
    )
    lines = summary_of_audit([model | {"label": "A"}, model | {"label": "B"}], ["content", "motion"], verbose=True)
    assert lines[1:4:2] == [
        "A, motion: no evidence. Few match. It finds half.",
        "B, motion: no evidence. Few match. It finds half.",
    ]
    assert lines[4:9] == [
        "Memorized, without a verified copy:",
        "  0.96  A: “a car” (sample 0) matches t-2",
        "  0.96  B: “a car” (sample 0) matches t-2",
        "  0.96  A: “a car” (sample 1) matches t-2",
        "  and 15 more",
    ]
    assert lines[9].startswith("For review: the pixels of 4 samples")
    assert sum(line.startswith(("Memorized", "For review")) for line in lines) == 2


@pytest.mark.parametrize(("component", "is_said"), [("audio_vae", True), ("sound_tokenizer", True), ("vae", False)])
def test_the_sound_of_a_model_is_said_not_to_be_compared(component, is_said):
    """The terminal has the note, whatever else was left out."""
    files = {f"{component}/config.json": "0" * 64}
    model = changed(model={"files": files}, n_failed=4, training={"n_compared": 70}, without_input={"n": 1, "of": 96})
    assert ("sound, which was not compared" in "\n".join(summary_lines([model], 0.95))) == is_said
    assert (notes_on(model)[0].kind == "sound") == is_said


@pytest.mark.parametrize(
    ("content", "motion", "word"),
    [
        (REPLAYS, INCONCLUSIVE, "memorized"),
        (NO_EVIDENCE, REPLAYS, "memorized"),
        (NO_EVIDENCE, INCONCLUSIVE, "inconclusive"),
        (UNDEFINED, UNDEFINED, "inconclusive"),
        (NO_EVIDENCE, UNDEFINED, "no evidence"),
    ],
)
def test_people_and_scripts_get_the_gravest_answer(content, motion, word):
    model = changed(content={"answer": content}, motion={"answer": motion})
    assert overall_answer([changed(content={"answer": NO_EVIDENCE}), model]) == word
    assert summary_lines([model], 0.95)[0].startswith(f"Reference: {word}")
