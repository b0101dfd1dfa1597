"""Tasks of a job array: each takes its own job's command, the first and single jobs go on as they are."""

import base64
import json
import random
import zlib
from types import SimpleNamespace

import pytest

from vidmem._workflow.snakemake_internals.patches.slurm_arrays import LONGEST, arrays_of
from vidmem._workflow.snakemake_internals.patches.slurm_tasks import OPTION, own_command
from vidmem.errors import VidmemError

COMMANDS = {"2": "python -m snakemake --target-jobs 'two'", "3": "python -m snakemake --target-jobs 'three' && true"}


def payload(commands):
    told = {task: zlib.compress(command.encode(), level=9).hex() for task, command in commands.items()}
    return base64.b64encode(json.dumps(told).encode()).decode()


def started(task, first="1", *, behind=True, commands=COMMANDS):
    value = payload(commands)
    arguments = ["__main__.py", "--target-jobs", "one", *([OPTION, value] if behind else [f"{OPTION}={value}"])]
    return own_command(arguments, {"SLURM_ARRAY_TASK_ID": task, "SLURM_ARRAY_TASK_MIN": first})


@pytest.mark.parametrize("behind", [True, False])
def test_a_task_has_the_command_of_its_own_job(behind):
    assert started("2", behind=behind) == COMMANDS["2"]
    assert started("3", behind=behind) == COMMANDS["3"]


def test_the_first_task_and_single_jobs_go_on():
    assert started("1") is None
    assert started("2", first="2") is None
    assert (
        own_command(["__main__.py", "--target-jobs", "one"], {"SLURM_ARRAY_TASK_ID": "2", "SLURM_ARRAY_TASK_MIN": "1"}) is None
    )
    assert own_command(["__main__.py", OPTION, payload(COMMANDS)], {}) is None


def test_an_array_without_this_task_and_other_forms_are_refused():
    with pytest.raises(VidmemError, match="command of task 4 in --slurm-jobstep-array-execs\nGot KeyError"):
        started("4")
    told = {"SLURM_ARRAY_TASK_ID": "2", "SLURM_ARRAY_TASK_MIN": "1"}
    for value in ("", "not base64!", base64.b64encode(b"[1]").decode(), base64.b64encode(b'{"2": "00"}').decode()):
        with pytest.raises(VidmemError, match="command of task 2"):
            own_command(["__main__.py", OPTION, value], told)


def test_the_plugin_reads_what_is_read_here():
    """The same command as the executor's own reading, in the version that is installed."""
    from snakemake_executor_plugin_slurm_jobstep import parse_array_execs

    read = parse_array_execs(payload(COMMANDS))
    assert {task: zlib.decompress(bytes.fromhex(told)).decode() for task, told in read.items()} == COMMANDS


def divided(jobs, largest=1000, length=3000):
    """Sizes of the arrays of jobs, and the commands of each array. A job is the letter of its rule, once for each attempt."""
    text = random.Random(0).randbytes(length // 2).hex()
    executor = SimpleNamespace(max_array_size=largest, format_job_exec=lambda job: f"{text} {job.number}")
    given = [SimpleNamespace(name=rule[0], attempt=len(rule), number=number, resources={}) for number, rule in enumerate(jobs)]
    arrays = list(arrays_of(executor, given))
    assert sorted(job.number for array in arrays for job in array) == list(range(len(jobs)))
    assert all(len({(job.name, job.attempt) for job in array}) == 1 for array in arrays)
    return [len(array) for array in arrays], [[executor.format_job_exec(job) for job in array] for array in arrays]


def test_the_commands_of_an_array_fit_into_one_argument_and_fill_it():
    sizes, arrays = divided(["a"] * 1100)
    first, *others = arrays[0]
    given = len(first) + len(payload({str(task): command for task, command in enumerate(others, start=2)}))
    assert 0.9 * LONGEST < given <= LONGEST
    assert len(set(sizes[:-1])) == 1


def test_an_array_has_one_rule_and_no_more_tasks_than_the_cluster_allows():
    assert divided(["b", "a"] * 5, largest=4)[0] == [4, 1, 4, 1]
    assert divided(["a", "aa", "a"])[0] == [2, 1]
    assert divided(["a"] * 3, length=200_000)[0] == [1, 1, 1]


def test_the_shards_of_a_large_corpus_are_in_no_array_with_those_of_a_small_one():
    """An array gets the resources of its first job."""
    executor = SimpleNamespace(max_array_size=1000, format_job_exec=lambda job: "")
    requests = [{"runtime": minutes, "disk_mb": number} for number, minutes in enumerate((60, 200, 60, 200, 60))]
    arrays = arrays_of(executor, [SimpleNamespace(name="a", attempt=1, resources=own) for own in requests])
    assert sorted([job.resources["runtime"] for job in array] for array in arrays) == [[60] * 3, [200] * 2]
