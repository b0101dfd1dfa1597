"""The curve and the grid of a training run show what the verdict states, whatever the size of the run."""

import math
from xml.etree import ElementTree

import numpy as np
import pandas as pd
import pytest

from vidmem._report.pages.checkpoint_curve import BOTTOM, LEFT, RIGHT, TOP, curve_of
from vidmem._report.pages.checkpoint_grid import Grid
from vidmem._report.pages.rendering import render_page

RUN = {"unit": "step", "chosen": None, "first_copy": None, "closer_from": None, "baseline": None, "answer": 'It is <"so">.'}


def sample(step, prompt="", similarity=0.2, copy=False, file="a.png"):
    return {"step": step, "prompt": prompt, "similarity": similarity, "copy": copy, "memorized": copy, "file": file}


def checkpoints_of(samples, chosen=None):
    return [
        {
            "unit": "step",
            "step": step,
            "label": f"step {step}",
            "chosen": step == chosen,
            "is_base_model": step == 0,
            "copies": rows["copy"].sum(),
            "mean_similarity": rows["similarity"].mean() if rows["similarity"].notna().any() else None,
        }
        for step, rows in pd.DataFrame(samples).groupby("step")
    ]


def drawn(samples, **stated):
    curve = curve_of(RUN | stated, checkpoints_of(samples, stated.get("chosen")), pd.DataFrame(samples))
    svg = ElementTree.fromstring(render_page(curve, "curve.svg.j2"))
    return curve, [text.text for text in svg.findall(".//{*}text")]


def test_the_curve_names_what_the_verdict_names():
    samples = [sample(0), sample(100), sample(200), sample(1000, similarity=1.0, copy=True)]
    baseline = {"low": 0.1, "mean": 0.2, "high": 0.3, "label": "held-out items"}
    curve, texts = drawn(samples, ruled_out_from=100, closer_from=0, baseline=baseline)
    assert {"base model", "ruled out from step 100", "closer than real items from step 0", "step with copies"} <= set(texts)
    assert "usual for real items (held-out items)" in texts
    assert curve["dots"]["copy"] == [(curve["axes"].x(1000), TOP)]


@pytest.mark.parametrize("similarities", [[0.5], [math.nan], [-0.3, 1.0001], [3.0, 40.0], np.linspace(0, 1, 300)])
def test_all_dots_lie_inside_the_plot(similarities):
    curve, texts = drawn([sample(1000 * place, similarity=value) for place, value in enumerate(similarities, 1)])
    dots = curve["dots"].get("other", [])
    assert len(dots) == np.isfinite(similarities).sum()
    assert all(LEFT < x < RIGHT and TOP <= y <= BOTTOM for x, y in dots)
    assert len(curve["x_ticks"]) < 10
    assert not [text for text in texts if text.startswith(("base", "ruled", "closer", "usual", "copy"))]


def test_the_mean_is_not_drawn_across_a_step_that_was_not_compared():
    curve, _ = drawn([sample(1), sample(2, similarity=math.nan), sample(3), sample(4)])
    assert [letter for letter in curve["mean_path"] if letter.isalpha()] == ["M", "M", "L"]


def test_further_samples_of_a_prompt_get_further_rows():
    samples = [sample(1, "prompt 10"), sample(2, "prompt 9", file="10.png"), sample(2, "prompt 9", file="9.png")]
    grid = Grid.of_samples(RUN, checkpoints_of(samples), samples)
    assert grid.rows == [("prompt 9", 1, {2: samples[2]}), ("prompt 9", 2, {2: samples[1]}), ("prompt 10", 1, {1: samples[0]})]
    assert grid.reduced_to(6) is grid


@pytest.mark.parametrize(("n_prompts", "n_steps", "n_cells"), [(20, 50, 200), (1, 200, 50), (100, 12, 60), (20, 50, 6)])
def test_a_reduced_grid_keeps_what_the_answer_rests_on(n_prompts, n_steps, n_cells):
    samples = [
        sample(step, str(prompt), step / n_steps, copy=step > 8 or (step, prompt) == (8, n_prompts - 1))
        for step in range(n_steps)
        for prompt in range(n_prompts)
    ]
    stated = RUN | {"closer_from": 3, "chosen": 7, "first_copy": 8}
    grid = Grid.of_samples(stated, checkpoints_of(samples), samples).reduced_to(n_cells)
    assert 0.8 * n_cells < grid.n_cells <= n_cells
    assert {0, 3, 7, 8, n_steps - 1} <= grid.columns.keys()
    assert grid.rows[-1].cells[8]["copy"]
