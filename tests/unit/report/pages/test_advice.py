"""What the page advises for memorized training items."""

from vidmem._report.pages.first_screen import advice
from vidmem._report.training_to_fix import KEEP_ONE, MERGE

MEMORIZED = {"content": {"answer": "replays"}, "motion": {"answer": "not defined"}}


def advice_for(action):
    return " ".join(advice([MEMORIZED], [{"file": "10_dog/a.jpg", "action": action}]))


def test_the_repeats_of_a_trainer_are_no_files_to_delete():
    assert "lower their number of repeats" in advice_for(KEEP_ONE)
    assert "keep one file" not in advice_for(KEEP_ONE)
    assert "keep one file" in advice_for(MERGE)
