"""The smoke audit killed at twenty random moments, in every stage, ends with the same bytes."""

import random
import re
from collections import Counter

import pytest

from workflow_helpers import SMOKE, STAGES, exhibits, kill_when, running, started

pytestmark = pytest.mark.slow

KILLS = 20
FOLLOWING_SAMPLES = dict.fromkeys(("fetch", "corpus", "prompts"), ("generate_clips", "mitigate_clips"))
FOLLOWING_SAMPLES |= dict.fromkeys(("detect", "generate"), ("mitigate_clips",))
"""Stage -> the rules that a forced job of it makes run again, and that replace their samples only on order."""


def timed_rules(smoke) -> dict[str, str]:
    """A rule of every stage of the smoke audit, one with a benchmark if there is one: those take long enough to be hit."""
    timed = {path.stem for path in (smoke[0] / "results/smoke/work/benchmarks").iterdir()}
    counted = set(re.findall(r"^(\w+) +\d+$", smoke[1], re.M)) & set(STAGES)
    return {STAGES[rule]: rule for rule in [*sorted(counted - timed), *sorted(counted & timed)]}


def test_killed_at_twenty_moments_in_every_stage(smoke, project, run):
    folder, moments, hit, rules = project(), random.Random(20), {}, timed_rules(smoke)
    assert rules.keys() >= {"corpus", "prompts", "generate", "features", "index", "search", "score", "exhibits", "verdict"}
    tries = Counter()
    for kill in range(KILLS):
        left = sorted(rules.keys() - set(hit))
        # Stages that were not hit yet come first: a job of theirs is made to run again, and killed. Then whatever comes next.
        stage, nth = left[0] if left else "", moments.randint(1, 3)
        again = ("--forcerun", rules[stage]) if stage else ()
        again += FOLLOWING_SAMPLES.get(stage, ())
        if not stage and (folder / "results/smoke/verdict.json").exists():  # a fast machine would soon have no job left
            again = ("--forcerun", "write_thresholds")
        delay = moments.uniform(0, 0.3 / 10 ** tries[stage] if stage else 1.2)  # sooner, if its job was over the last time
        tries[stage] += 1

        def ready(text: str, stage=stage, nth=nth) -> bool:
            return stage in running(text) if stage else len(started(text)) >= nth

        for met in running(kill_when(folder, ready, delay, (*SMOKE, *again))):
            hit.setdefault(met, kill)
    assert set(hit) == rules.keys()
    run(folder, "--cores", "2", *SMOKE)
    first, second = exhibits(smoke[0], "smoke"), exhibits(folder, "smoke")
    assert first.keys() == second.keys()
    assert [name for name in first if first[name] != second[name]] == []
    # Snakemake does not repeat a forced job that was killed while all that follows from it is up to date.
    unfinished = [path.with_name(path.stem[1:]) for path in (folder / "results/smoke").rglob(".*.tmp")]
    assert [path for path in unfinished if path.exists()] == []
    run(folder, "--cores", "2", *SMOKE, "--", "all", *(str(path.relative_to(folder)) for path in unfinished))
    assert list((folder / "results/smoke").rglob(".*.tmp")) == []
    assert list((folder / "results/smoke").rglob("parts")) == []
    assert "Nothing to be done" in run(folder, "-n", "--cores", "2", *SMOKE).text


def test_a_list_of_shards_does_not_outlive_a_killed_shard(smoke, finished, run):
    def describing(text: str) -> bool:
        return "describe_frames" in [rule for job, rule in started(text).items() if f"Finished jobid: {job} " not in text]

    data = smoke[0] / "results/smoke/work/data"
    made = [path.relative_to(smoke[0]) for path in sorted(data.rglob("*.descriptors.npy"))]
    for delay in (0.3, 0.15, 0.6, 0.0, 1.0):  # a short job may be over before it is killed, or not have begun
        kill_when(finished, describing, delay, (*SMOKE, "--forcerun", "describe_frames"))
        gone = [path for path in made if not (finished / path).exists()]
        if gone:
            break
    assert gone
    assert [path for path in gone if (finished / path.parent / "shards-content.json").exists()] == []
    # What follows reads the lists. With a list that names a file that is gone, it would fail.
    run(finished, "--cores", "2", "--forcerun", "score_clips", "search_content", *SMOKE)
    assert [path for path in made if (finished / path).read_bytes() != (smoke[0] / path).read_bytes()] == []
    first, second = exhibits(smoke[0], "smoke"), exhibits(finished, "smoke")
    assert [name for name in first if first[name] != second.get(name)] == []
