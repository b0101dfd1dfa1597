"""How the matching segments of two videos are joined."""

from vidmem._audit.search.segments import Segment, joined_segments


def test_two_forward_segments_never_join_to_a_backward_one():
    slow, slower = Segment("a", "b", 0.9, 0, 10, 0, 10, 4, 0.5, fit=0.9), Segment("a", "b", 0.9, 4, 9, 4, 9, 3, 0.25, fit=0.9)
    assert [one.speed for one in joined_segments([slow, slower], 8, 8)] == [0.5]


def test_what_is_not_aligned_lengthens_no_segment():
    aligned = Segment("a", "b", 0.7, 2, 12, 0, 10, 8, fit=0.9)
    (joined,) = joined_segments([aligned, Segment("a", "b", 0.8, 12, 22, 8, 18, 9)], 8, 8)
    assert (joined.query_first, joined.frames, joined.score, joined.query_frame) == (0, 8, 0.8, 12)
