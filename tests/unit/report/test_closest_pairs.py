"""Which pairs are shown whatever the answer is."""

import pytest

from vidmem._report.closest_pairs import closest_pairs


@pytest.mark.parametrize(
    ("items", "shown"),
    [
        ("", []),
        ("abcdefg", [0, 1, 2, 3, 4]),
        ("aaaaab", [0, 1, 2, 3, 4]),
        ("aaaabcb", [0, 1, 2, 4, 6]),
        ("abbbaa", [0, 1, 2, 4, 5]),
        ("AAAAbb", [0, 1, 2, 3, 4]),
    ],
)
def test_the_closest_training_items_take_turns_unless_their_pairs_are_flagged(items, shown):
    worst = [{"training": item, "flagged": item.isupper(), "score": -place} for place, item in enumerate(items)]
    assert [-match.score for _, match in closest_pairs([{"content": {"worst": worst}}])] == shown
