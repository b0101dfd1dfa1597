"""An inversion that states another size than its corpus has gets a corpus of that size."""

from copy import deepcopy

import pytest

from vidmem._config.completion import complete_config
from vidmem._config.inversion_sizes import corpora_for_inversions


def with_inversion(size):
    return {
        "run": "sizes",
        "corpora": {"own": {"frames": 1, "size": [32, 32], "sources": [{"name": "images", "kind": "folder", "path": "data"}]}},
        "inversions": {
            "back": {
                "corpus": "own",
                "pipeline": "DDPMPipeline",
                "path": "./pixels",
                "preset": "small",
                "size": size,
            }
        },
        "estimate": {"clips": {"own": 1000}},
    }


def test_an_inversion_of_another_size_has_pictures_of_that_size(schema):
    given = with_inversion([64, 48])
    (notice,) = corpora_for_inversions(given)
    assert notice.startswith("inversions.back: its size is not that of corpus own")
    config = complete_config(given, schema)
    inversion, corpora = config["inversions"]["back"], config["corpora"]
    assert (inversion["size"], corpora["own"]["size"]) == ([64, 48], [32, 32])
    assert corpora[inversion["corpus"]] == corpora["own"] | {"size": [64, 48]}
    assert config["estimate"]["clips"][inversion["corpus"]] == 1000


@pytest.mark.parametrize(
    "config",
    [
        with_inversion([32, 32]),
        with_inversion(64),
        {"inversions": {"back": None}},
        *(with_inversion([64, 48]) | {"corpora": wrong} for wrong in (None, [], 3)),
    ],
)
def test_the_same_size_changes_nothing_and_a_wrong_value_is_left_to_the_check(config):
    before = deepcopy(config)
    assert list(corpora_for_inversions(config)) == []
    assert config == before
