"""First samples that do not fit the options of a followed audit."""

from pathlib import Path

import numpy as np
import pytest
from PIL import Image

from vidmem._cli.arguments import parse
from vidmem._inputs.setup.folder_audit import run_of
from vidmem._tools.follow.arrivals import Arrivals
from vidmem._tools.follow.loop import Follower
from vidmem._tools.follow.stopping import Stop
from vidmem.errors import VidmemError


@pytest.fixture(autouse=True)
def _folders(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for seed, name in enumerate(["clips/a.png", "first/b.png", "samples/c-5.png"]):
        Path(name).parent.mkdir()
        Image.fromarray(np.random.default_rng(seed).integers(0, 256, (64, 64, 3), np.uint8)).save(name)


def take(options, is_last=False):
    given = parse(f"audit --follow --training clips --generated samples {options}".split())
    with run_of(given) as folder:
        follower = Follower(given, folder, 1, Stop())
        follower._arrivals = Arrivals(follower._folder, clock=iter(range(100)).__next__)
        follower._arrivals.look()
        return follower._take(follower._arrivals.look(), is_last)


def test_a_pattern_that_matches_no_sample_is_refused():
    with pytest.raises(VidmemError, match="a pattern that matches a sample"):
        take("--sample-names c_{step}")


def test_it_waits_for_a_sample_with_an_input_until_the_end(capsys):
    assert not take("--first-frames first")
    assert "the audit waits" in capsys.readouterr().out
    with pytest.raises(VidmemError, match="that start from"):
        take("--first-frames first", is_last=True)
