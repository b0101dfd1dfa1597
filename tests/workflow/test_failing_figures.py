"""The exhibits stage: a failing figure, and what was set for rules by their earlier names."""

import pytest

from vidmem._audit.report.exhibits.undrawn import is_drawn
from workflow_helpers import SMOKE, exhibits

MATCHES = "workflow_scripts/vidmem/_audit/report/exhibits/matches.py"


@pytest.mark.slow
def test_a_figure_that_fails_ends_the_run_with_an_error_until_it_is_drawn(finished, run):
    before, module = exhibits(finished, "smoke"), finished / MATCHES
    text = module.read_text()
    module.write_text(
        text.replace("def image_panel(", 'def image_panel(*rows):\n    raise ValueError("no room")\n\n\ndef other(')
    )
    target = "results/smoke/figures/fig5_gallery_model.png"
    for _ in range(2):  # a second try does not end well with nothing to be done
        ended = run(finished, "--cores", "2", *SMOKE, "--", target, check=False)
        assert ended.returncode == 1
        assert "Some figures could not be drawn.\nresults/smoke/figures/fig3_image_panel.png" in ended.text
        after = exhibits(finished, "smoke")
        assert {name for name in after if after[name] != before[name]} == {
            f"figures/fig3_image_panel.{end}" for end in ("png", "svg")
        }
    module.write_text(text)
    assert run(finished, "--cores", "2", *SMOKE, "--", target).returncode == 0
    assert is_drawn(finished / "results/smoke/figures/fig3_image_panel.png")
    assert exhibits(finished, "smoke") == before


def test_settings_of_former_rules_hold_for_the_rules_that_make_their_files(smoke, run):
    settings = ("--set-resources", "tabulate_memorization:mem_mb=7000", "plot_scores:mem_mb=5000", "plot_scores:runtime=33",
                "--set-threads", "plot_galleries=3")  # fmt: skip
    forced = (
        "--forcerun",
        "plot_galleries",
        "plot_scores",
        "--",
        "results/smoke/tables/clips.csv",
        "results/smoke/figures/fig5_gallery_model.png",
    )
    text = run(smoke[0], "-n", "--quiet", "host", "--cores", "4", *SMOKE, *settings, *forced).text
    jobs = {part.split(":", 1)[0]: part for part in text.split("\nrule ")[1:]}
    assert {"mem_mb=7000", "runtime=33"} <= set(jobs["show_memorization"].replace(",", " ").split())
    assert "threads: 3" in jobs["show_matches"]
