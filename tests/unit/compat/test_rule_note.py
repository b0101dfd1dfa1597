"""The gate names the rule by which a released verdict judged other takes."""

import json

from vidmem._compat.older_audits import device_note, rule_note


def test_only_a_verdict_from_before_the_rule_on_takes_gets_its_note(root):
    models = json.loads((root / "tests/museum/files/6e8024d6/verdict.json").read_text())["models"]
    released = next(model for model in models.values() if "verified" in model["content"])
    now = released | {"content": released["content"] | {"recall": {"found": 3, "n": 4}}}
    assert "another take of a scene" in rule_note(now, released)
    assert (rule_note(now, now), rule_note(released, released)) == ("", "")


def test_descriptors_that_moved_to_a_gpu_are_named():
    on_cpu, on_gpu = ({"provenance": {"computed_by": [f"{preset} 86386042"]}} for preset in ("sscd-288", "sscd-288-gpu"))
    assert "on a GPU" in device_note(on_gpu, on_cpu)
    assert device_note(on_gpu, on_gpu) == device_note(on_cpu, on_cpu) == ""
