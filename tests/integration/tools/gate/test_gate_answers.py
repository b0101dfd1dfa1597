"""The gate judges what the audit answers: memorized samples and exposed sources, and flags only where the answer uses them."""

import pandas as pd
import pytest

from gate_verdicts import FAILED_EXAMINATIONS, PARTIAL_SEARCHES, seconds, text_of, verdict
from vidmem._audit.decide.copy_test import Copies
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.limits import check_limits
from vidmem._tools.gate.record import gate_record
from vidmem._tools.gate.rows import COLUMNS
from vidmem.errors import VidmemError

IDS = [f"p{number:02d}" for number in range(200)]
RULES = {"no evidence": "nothing_found", "inconclusive": "above_real_items", "replays": "memorized_samples"}


def audited(answer="no evidence", sources="", flagged=0, prompts=30, copies="", **content):
    """A verdict with one sample for each prompt. Each letter of `sources` is the source of one memorized sample."""
    made = verdict(IDS[:flagged], prompts=prompts)
    exposed = [{"name": name, "training": [name]} for name in sorted(set(sources))]
    memorized = {"n": prompts, "count": len(sources), "rate": len(sources) / prompts, "prompts": IDS[: len(sources)]}
    model_of(made)["content"] |= {
        "answer": answer,
        "rule": RULES[answer],
        "tries": 1,
        "memorized": memorized | {"sources": exposed},
        "verified": {"n": len(copies), "of": prompts, "training": [[name] for name in sorted(set(copies))]},
        **content,
    }
    return made


def model_of(made):
    return made["models"]["m"]


def table(now, before, **section):
    rows = compare_verdicts(now, before, {"margin": 0, "common": 0.9, **section}, 0.95, any_samples=True)
    return pd.DataFrame(rows, columns=COLUMNS)


def failed(now, before, **section):
    """The rules that fail a model, with the kind in place of `against`."""
    return [
        row.kind if row.rule == "against" else row.rule for row in table(now, before, **section).itertuples() if not row.passes
    ]


@pytest.mark.parametrize("answer", ["no evidence", "inconclusive"])
def test_flags_and_chance_fail_no_innocent_model(answer):
    assert failed(audited(answer, "ab", flagged=30), audited(flagged=10)) == []


@pytest.mark.parametrize("answer", RULES)
def test_a_verdict_passes_against_itself_although_all_real_items_are_flagged(answer):
    made = audited(answer, "ab", flagged=30, held_out={"share": 1.0})
    model_of(made)["motion"] |= {"share": 1.0, "held_out": {"share": 1.0}, "answer": "inconclusive"}
    model_of(made)["replayed"]["motion"] = IDS[:30]
    assert failed(made, made) == []
    assert ["may hide a rise" in note for note in table(made, made)["note"][:2]] == [False, True]


def test_more_memorized_samples_fail_whatever_is_flagged():
    now, before = audited("replays", "a" * 12), audited("replays", "a", flagged=30)
    assert failed(now, before) == ["content"]
    assert "3.3 % -> 40 % of 30 prompts with a memorized sample" in text_of(table(now, before))
    assert failed(now, before, margin=0.4) == []


def test_the_same_prompts_may_not_copy_more_often():
    def of_one_prompt(count):
        made = audited("replays", "a", prompts=1, tries=30)
        model_of(made)["content"]["memorized"] |= {"n": 30, "count": count}
        return made

    assert failed(of_one_prompt(20), of_one_prompt(2)) == ["content"]
    assert failed(of_one_prompt(3), of_one_prompt(2)) == []


def test_a_verdict_that_names_no_memorized_prompts_is_compared_by_samples():
    before = audited("replays", "a")
    del model_of(before)["content"]["memorized"]["prompts"]
    assert [failed(audited("replays", "a" * count), before) for count in (1, 12)] == [[], ["content"]]


@pytest.mark.parametrize(("count", "prompts", "rules"), [(2, 20, []), (3, 3, ["content"]), (8, 30, ["content"])])
def test_an_inconclusive_model_fails_on_a_clear_rise(count, prompts, rules):
    assert failed(audited("inconclusive", "abcdefgh"[:count], prompts=prompts), audited(prompts=prompts)) == rules


def test_other_exposed_sources_fail_at_the_same_rate():
    now, before = audited("replays", "axy"), audited("replays", "abc")
    assert failed(now, before) == failed(now, before, new_sources=1) == ["new_sources"]
    assert "2 training sources are newly exposed, allowed 0\n      new: x\n      new: y\n" in text_of(table(now, before))
    assert failed(now, before, new_sources=2) == []
    assert [row["passes"] for limit in (0.05, 0.1) for row in check_limits(now, {"memorized_rate": limit})] == [False, True]


def test_a_rule_that_passes_names_no_limit_that_it_exceeds():
    text = text_of(table(audited("inconclusive", "ab"), audited()))
    assert "pass  m, new_sources: 2 training sources are newly exposed, which may be chance; this rule fails only" in text
    assert "pass  m, content: 0 % -> 6.7 %" in text
    assert "allowed" not in text


def test_a_stated_limit_on_copies_always_has_a_row():
    text = text_of(table(audited(), audited(), new_copies=2))
    assert "pass  m, new_copies: 0 training items are newly copied, allowed 2" in text
    unverified = verdict([], prompts=30)
    assert failed(audited(), unverified) == []
    assert failed(audited(), unverified, new_copies=2) == ["new_copies"]


def test_a_source_is_known_by_its_name_or_by_one_of_its_items():
    now, before = audited("replays", "xy"), audited("replays", "ab")
    model_of(now)["content"]["memorized"]["sources"] = [{"name": "a", "training": ["x"]}, {"name": "y", "training": ["b"]}]
    assert failed(now, before) == []


def test_an_allowed_copy_may_expose_its_source():
    now, before = audited("replays", "a", prompts=200, copies="a"), audited(prompts=200)
    assert failed(now, before) == ["new_copies", "new_sources"]
    assert failed(now, before, new_copies=1) == []
    assert failed(now, before, new_copies=1, new_sources=0) == ["new_sources"]


@pytest.mark.parametrize(
    ("real", "content", "section", "rules"),
    [
        (0.24, {}, {}, []),
        (0.24, {}, {"new_copies": 0}, ["new_copies"]),
        (None, {}, {}, ["new_copies"]),  # held-out duplicates, beside which not even an exact copy decides
        (0.24, {"beyond_input": None}, {}, ["new_copies"]),
        (0.24, {"rule": "too_much_missing"}, {}, ["new_copies"]),
    ],
)
def test_a_copy_passes_only_if_real_items_verify_as_closely(real, content, section, rules):
    now = audited("inconclusive", "a", copies="a", **{"rule": "held_out_copies"} | content)
    model_of(now)["content"]["verified"] |= {"mismatch": {"samples": 0.3, "real": real}, "held_out": {"n": 2, "of": 29}}
    assert failed(now, audited(), **section) == rules


def among_look_alikes(copies, answer="inconclusive"):
    """A verdict on 22 samples with loose copies, where 3 of 30 real items verify, too."""
    made = audited(answer, prompts=22, copies=copies, rule="held_out_copies")
    real = {"baseline": {"n": 3, "of": 30}, "held_out": {"n": 0, "of": 0}}
    model_of(made)["content"]["verified"] |= {"mismatch": {"samples": 0.3, "real": 0.24}, **real}
    return made


@pytest.mark.parametrize(
    ("now", "before", "rules"),
    [("abcdefg", "", ["new_copies"]), ("abcdefg", "abcdefg", []), ("abcdefg", "tuvwxyz", []), ("ab", "", []), ("a", "b", [])],
)
def test_loose_copies_are_weighed_against_real_items_and_released_samples_together(now, before, rules):
    assert not Copies(len(now), 22, 3, 30).are_significant
    assert failed(among_look_alikes(now), among_look_alikes(before)) == rules


def test_the_copies_of_a_memorized_release_excuse_no_others():
    assert failed(among_look_alikes("abcdefgh"), among_look_alikes("stuvwxyz", "replays")) == ["new_copies"]


@pytest.mark.parametrize(("samples", "mismatch"), [(30, 0.14), (400, 0.12)])
def test_a_close_copy_fails_although_it_does_not_decide_the_answer(samples, mismatch):
    assert not Copies(1, samples, 2, 29, mismatch, (0.24, 0.4)).are_significant
    now = audited("inconclusive", "a", copies="a", rule="held_out_copies")
    model_of(now)["content"]["verified"]["mismatch"] = {"samples": mismatch, "real": 0.24}
    assert failed(now, audited()) == ["new_copies"]


def test_a_model_that_is_given_frames_goes_by_flags_outside_templates():
    def given_frames(count):
        return audited("replays", flagged=30, beyond_input=None, templates={"replayed": IDS[:count]})

    assert [failed(given_frames(count), given_frames(2)) for count in (2, 20)] == [[], ["content"]]


def moving(answer, flagged, rule="above_baseline"):
    made = audited(prompts=200)
    model_of(made)["motion"] |= {"answer": answer, "rule": rule, "share": flagged / 200}
    model_of(made)["replayed"]["motion"] = IDS[:flagged]
    return made


@pytest.mark.parametrize(
    ("now", "before", "rules"),
    [
        (("no evidence", 10), ("no evidence", 0), []),
        (("inconclusive", 2), ("no evidence", 0), []),
        (("inconclusive", 10), ("no evidence", 0), ["motion"]),
        (("replays", 8), ("no evidence", 5), ["motion"]),
        (("replays", 8), ("replays", 5), []),
        (("replays", 30), ("replays", 5), ["motion"]),
        (("replays", 1, "motion_of_copies"), ("no evidence", 0), []),  # new_copies judges that
    ],
)
def test_a_rise_by_motion_is_read_by_its_answer(now, before, rules):
    assert failed(moving(*now), moving(*before)) == rules


@pytest.mark.parametrize(("length", "rules"), [(60, []), (0, ["motion"])])
def test_videos_without_motion_pass_but_images_do_not_stand_in_for_videos(length, rules):
    still = moving("not defined", 0)
    model_of(still)["motion"]["share"] = None
    model_of(still)["coverage"] = {"mode": "windows", "training": seconds(160), "generated": seconds(length)}
    assert failed(still, moving("no evidence", 1)) == rules
    assert failed(moving("no evidence", 1), still) == []
    assert failed(moving("replays", 20), still) == ["motion"]


def without_prompts(count):
    made = audited(prompts=count)
    model_of(made)["prompted"] = False
    return made


@pytest.mark.parametrize(("count", "rules"), [(2, ["missing"]), (14, ["missing"]), (15, []), (90, [])])
def test_far_fewer_samples_are_no_pass(count, rules):
    now, before = without_prompts(count), without_prompts(30)
    assert failed(now, before) == failed(now, before, too_few="pass", limits={"memorized_rate": 0.1}) == rules
    assert failed(now, before, common=0.05) == []


def test_far_fewer_samples_of_the_same_prompts_are_no_pass():
    before = audited()
    model_of(before)["content"]["verified"]["of"] = 120
    assert "only 30 usable samples, and the released one had 120" in text_of(table(audited(), before))
    assert failed(audited(), before) == ["missing"]


def searched(training, generated):
    """A verdict that has compared so many of the 60 s of each side."""
    made = audited("no evidence" if training == generated == 60 else "inconclusive")
    model_of(made)["coverage"] = {"mode": "windows", "training": seconds(training, 60), "generated": seconds(generated, 60)}
    return made


@pytest.mark.parametrize(
    ("now", "before", "rules"),
    [((20, 60), (60, 60), ["missing"]), ((20, 20), (20, 60), ["missing"]), ((20, 60), (20, 60), []), ((60, 60), (20, 20), [])],
)
def test_seconds_that_only_the_released_audit_searched_are_no_pass(now, before, rules):
    assert failed(searched(*now), searched(*before)) == rules


def test_a_pass_names_the_seconds_that_neither_audit_searched():
    made = searched(20, 60)
    text = text_of(table(made, made), made["models"])
    assert "m: Only 20 of 60 s of the training videos were compared." in text
    assert text.endswith("The models pass the gate on the searched part.")


def why_missing(now, before, **section):
    """The notes of the rule `missing` in the whole gate."""
    record = gate_record(now, before, {"margin": 0, "common": 0.9, "limits": {}, **section}, 0.95)
    notes = [rule["note"] for rule in record["rules"] if rule["rule"] == "missing"]
    assert record["outcome"] == ("fail" if notes else "pass")
    return "; ".join(notes)


def with_gap(gap, answer="inconclusive"):
    content, keys, words = (FAILED_EXAMINATIONS | PARTIAL_SEARCHES)[gap]
    made = audited(answer, prompts=40, **content)
    model_of(made).update(keys)
    return made, words


@pytest.mark.parametrize("answer", RULES)
@pytest.mark.parametrize("gap", FAILED_EXAMINATIONS)
def test_a_failed_examination_fails_whatever_the_answer(gap, answer):
    now, words = with_gap(gap, answer)
    assert words in why_missing(now, audited(answer, prompts=40))


@pytest.mark.parametrize(("found", "n"), [(0, 0), (2, 4), (4, 4)])
def test_a_self_test_that_is_absent_or_passed_fails_no_model(found, n):
    assert why_missing(audited(recall={"found": found, "n": n}), audited()) == ""


def test_a_released_verdict_that_may_have_missed_copies_still_serves():
    assert why_missing(audited(prompts=40), with_gap("self-test")[0]) == ""
    assert why_missing(audited(prompts=40), with_gap("unread file", "replays")[0]) == ""


@pytest.mark.parametrize("gap", PARTIAL_SEARCHES)
def test_a_search_of_a_part_cannot_rule_out_a_new_source(gap):
    made, words = with_gap(gap)
    assert why_missing(made, made) == ""
    assert words in why_missing(made, made, new_sources=0)


@pytest.mark.parametrize("kind", ["content", "motion"])
def test_an_answer_that_rests_on_a_guess_neither_passes_nor_excuses_copies(kind):
    guessed = audited("inconclusive", "a", copies="a")
    grounds = {"reason": "a copy shows only a first frame", "remedy": "Say --first-frames none."}
    model_of(guessed)[kind] |= {"answer": "inconclusive", "rule": "rests_on_guess", **grounds}
    settled = audited("replays", "a", copies="a")
    assert "--first-frames none" in why_missing(guessed, settled)
    with pytest.raises(VidmemError, match="--first-frames none"):
        why_missing(settled, guessed)


def test_copies_that_a_name_has_left_out_fail_a_model_that_is_memorized_anyway():
    now, before = (audited("replays", "a", copies="a") for _ in range(2))
    model_of(now)["content"]["verified"]["n_set_aside"] = 1
    assert "--include" in why_missing(now, before)
