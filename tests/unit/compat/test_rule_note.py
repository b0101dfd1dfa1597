"""The gate names the rule by which a released verdict judged other takes."""

import json

from vidmem._compat.older_audits import is_only_judged_otherwise, rule_note, with_other_weights


def test_only_a_verdict_from_before_the_rule_on_takes_gets_its_note(root):
    models = json.loads((root / "tests/museum/files/6e8024d6/verdict.json").read_text())["models"]
    released = next(model for model in models.values() if "verified" in model["content"])
    now = released | {"content": released["content"] | {"recall": {"found": 3, "n": 4}}}
    assert "another take of a scene" in rule_note(now, released)
    assert (rule_note(now, now), rule_note(released, released)) == ("", "")


def test_descriptors_that_moved_to_a_gpu_are_named_and_excuse_equal_samples(root):
    released = json.loads((root / "tests/museum/files/6e8024d6/verdict.json").read_text())
    on_gpu = released | {"provenance": {"computed_by": ["sscd-288-gpu 86386042"]}}
    compared, note = with_other_weights(on_gpu, released)
    assert "on a GPU" in note
    assert all(is_only_judged_otherwise(on_gpu["models"][name], model) for name, model in compared["models"].items())
    assert with_other_weights(on_gpu, on_gpu) == (on_gpu, "")
