"""What people try first works, or is refused in a few lines."""

import pickle

import pytest

from vidmem._cli.arguments import COMMANDS, TASKS, parse, parser
from vidmem._inputs.listing.trainers.possible_steps import possible_steps
from vidmem._weights.loading import WeightsError
from vidmem.errors import ClipError, VidmemError


def test_the_help_lists_every_command_under_one_task():
    assert sorted(name for names in TASKS.values() for name in names) == sorted(COMMANDS)
    text = parser().format_help()
    assert all(f"{task}:\n  {names[0]} " in text for task, names in TASKS.items())


@pytest.mark.parametrize("words", ["--out here", "--output=here", "-o here", "--output_dir here", "--outdir 2027-01"])
def test_an_option_for_the_output_is_answered_with_the_right_one(words):
    with pytest.raises(VidmemError, match="--name NAME"):
        parse(["audit", *words.split()])


@pytest.mark.parametrize(
    "error", [VidmemError("a", lambda: 1, "c", "d"), WeightsError("a", 2, "c"), ClipError("missing", "no such file")]
)
def test_an_error_leaves_the_process_of_a_pool(error):
    restored = pickle.loads(pickle.dumps(error))
    assert (type(restored), str(restored), vars(restored).keys()) == (type(error), str(error), vars(error).keys())


def test_plainly_counted_samples_get_no_hint_on_steps():
    assert possible_steps([f"sample_{number}.mp4" for number in range(5)]) is None
