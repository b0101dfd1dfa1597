"""What makes no sense with --follow is refused before any work."""

import pytest

from refusals import refused
from vidmem._cli.arguments import parse
from vidmem._cli.follow_options import check_follow, threads_of

BOTH = "audit --follow --training clips --generated samples"


@pytest.mark.parametrize(
    ("line", "named"),
    [
        ("audit --follow", "no --training"),
        ("audit --follow --training clips", "no --generated"),
        ("audit audit.yaml --follow", "audit.yaml"),
        ("content --follow --training clips --generated samples", "vidmem content"),
        (f"{BOTH} --model mine", "--model"),
        (f"{BOTH} --generated others", "one --generated"),
        (f"{BOTH}.zip", "the file samples.zip"),
        (f"{BOTH}/..", "./results"),
        (f"{BOTH} -n", "-n"),
        (f"{BOTH} --config seed=1", "seed=1"),
        (f"{BOTH} --weights absent.pt", "absent.pt"),
    ],
)
def test_a_senseless_combination_is_refused(tmp_path, monkeypatch, line, named):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "samples.zip").touch()
    refused(lambda: check_follow(parse(line.split())), named)


@pytest.mark.parametrize(("words", "threads"), [("", 1), ("--cores 3", 3), ("--cores=3", 3), ("-c3", 3)])
def test_cores_are_threads(words, threads):
    given = parse(f"{BOTH} {words}".split())
    check_follow(given)
    assert threads_of(given) == threads
