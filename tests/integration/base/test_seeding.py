"""A seed follows from the identity of what it is for."""

from vidmem._base.seeding import seed_of, torch_stream


def test_seeds_are_what_a_thing_is():
    assert seed_of(0, "p", 1) != seed_of(0, "p1", "")
    assert torch_stream(1, "a").initial_seed() == torch_stream(1, "a").initial_seed() != torch_stream(2, "a").initial_seed()
