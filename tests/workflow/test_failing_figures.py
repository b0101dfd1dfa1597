"""The exhibits stage: a failing figure, and what was set for rules by their earlier names."""

import pytest

from vidmem._report.exhibits.undrawn import is_drawn
from workflow_helpers import SMOKE, exhibits

MATCHES = "workflow_scripts/vidmem/_report/exhibits/matches.py"


@pytest.mark.slow
def test_a_figure_that_fails_ends_the_run_with_an_error_until_it_is_drawn(finished, run):
    before, module = exhibits(finished, "smoke"), finished / MATCHES
    text = module.read_text()
    module.write_text(
        text.replace("def motion_panel(", 'def motion_panel(*rows):\n    raise ValueError("no room")\n\n\ndef other(')
    )
    target = "results/smoke/figures/matches_near_threshold.png"
    for _ in range(2):  # a second try does not end well with nothing to be done
        ended = run(finished, "--cores", "2", *SMOKE, "--", target, check=False)
        assert ended.returncode == 1
        assert "Some figures could not be drawn.\nresults/smoke/figures/motion_matches.png" in ended.text
        after = exhibits(finished, "smoke")
        assert {name for name in after if after[name] != before[name]} == {
            f"figures/motion_matches.{end}" for end in ("png", "svg", "pdf")
        }
    module.write_text(text)
    assert run(finished, "--cores", "2", *SMOKE, "--", target).returncode == 0
    assert is_drawn(finished / "results/smoke/figures/motion_matches.png")
    assert exhibits(finished, "smoke") == before
