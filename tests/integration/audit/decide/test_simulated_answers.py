"""Properties of the answer, on many random or large tables of findings."""

import numpy as np
import pandas as pd
import pytest

from stated_findings import BENCHMARK, FOUND, answer_on, held_out, rows_of
from vidmem._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED
from vidmem._audit.decide.evidence import clustered_interval
from vidmem._base.statistics import IntervalRule


@pytest.mark.parametrize("seed", range(40))
def test_one_more_copy_never_makes_the_answer_milder(seed):
    """The copy is a further sample. Unless held-out items verify too, it may also be any sample that was none before."""
    stream, severity = np.random.default_rng(seed), {UNDEFINED: 0, NO_EVIDENCE: 0, INCONCLUSIVE: 1, REPLAYS: 2}

    def counts(total):
        weights = stream.dirichlet([0.3] * len(FOUND))
        return dict(zip(FOUND, stream.multinomial(total, weights)))

    total, n_real, leaks = stream.integers(1, 60), stream.integers(0, 60), stream.choice([0, 0, 1, 5])
    samples = rows_of(total, per_prompt=stream.choice([1, 4]), **counts(total))
    real = held_out(n_real + leaks, leaks, **counts(n_real) | ({} if seed % 3 == 0 else {"copy": 0}))
    options = {"missing": "half is missing", "doubt": "noise", "unread": "a file", "margin": 0.1, "benchmark": BENCHMARK}
    circumstances = {name: value for name, value in options.items() if stream.random() < 0.15}
    before = answer_on(samples, real, **circumstances)
    place = stream.integers(total)
    with_copy = [[*samples, samples[place] | {"sample": "new", "source": "t"} | FOUND["copy"]]]
    if samples[place]["source"] == "" or not any(row.get("pixels_show_copy") for row in real):
        with_copy.append([row | {"source": "t"} | FOUND["copy"] if row is samples[place] else row for row in samples])
    for changed in with_copy:
        after = answer_on(changed, real, **circumstances)
        assert severity[after.word] >= max(severity[before.word], 1), (before, after)


@pytest.mark.parametrize("method", ["wilson", "exact"])
@pytest.mark.parametrize("alike", [0.05, 1, 50])
def test_clustered_intervals_hold_the_true_rate(method, alike):
    stream, prompts, rule = np.random.default_rng(0), pd.Series(np.arange(480) // 8), IntervalRule(method=method)
    drawn = (stream.random(480) < np.repeat(stream.beta(alike, 4 * alike, 60), 8) for _ in range(200))
    ends = [clustered_interval(pd.Series(flags), prompts, rule) for flags in drawn]
    assert np.mean([one.low <= 0.2 <= one.high for one in ends]) >= 0.91
    assert np.mean([one.high - one.low for one in ends]) < (0.1 if alike == 50 else 0.23)


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "more"), [("motion", 0), ("content", 1)])
def test_more_samples_of_a_prompt_need_hardly_more_memorized_prompts(kind, more):
    """By content, two tests share the level."""

    def fewest(samples):
        real = held_out(300, kind=kind, flagged=2)
        answers = (answer_on(rows_of(200 * samples, kind, samples, high=count * samples), real, kind) for count in range(10))
        return [found.word for found in answers].index(REPLAYS)

    assert fewest(1) <= fewest(16) <= fewest(1) + more
