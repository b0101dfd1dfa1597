"""What a start may do while another run works in the same folder, and what a start without jobs leaves alone."""

import pytest

from vidmem._base.machine.file_locks import hold_locks
from workflow_helpers import SMOKE, changed

STATUS = "results/smoke/tables/corpus_status.csv"
AGAIN = ("--cores", "2", "--force", STATUS)


@pytest.fixture
def running(finished):
    """A finished smoke audit that another process works on."""
    with hold_locks({finished / "results/smoke.lock": ""}):
        yield finished


def test_a_second_start_of_an_audit_is_refused_before_its_first_job(running, run):
    before = (running / STATUS).stat().st_mtime_ns
    ended = run(running, *AGAIN, *SMOKE, check=False)
    assert ended.returncode != 0
    parts = ("Directory cannot be locked", "Expected no other run", "Got process ", "Where: results/smoke.lock", "--unlock")
    assert [part for part in parts if part not in ended.text] == []
    assert (running / STATUS).stat().st_mtime_ns == before


@pytest.mark.slow
def test_what_makes_no_file_of_the_audit_runs_beside_it(running, run):
    run(running, "-n", *AGAIN, *SMOKE)
    run(running, "--cores", "1", *SMOKE, "--", "preflight")
    run(running, "--cores", "2", *SMOKE)  # nothing to be done
    run(running, "--nolock", *AGAIN, *SMOKE)
    assert (running / "results/smoke.lock").exists()
    run(running, "--unlock", *SMOKE)
    (running / ".snakemake/locks").mkdir(exist_ok=True)
    (running / ".snakemake/locks/0.output.lock").write_text(f"{STATUS}\n")  # as a killed run of an earlier release left it
    run(running, *AGAIN, *SMOKE)


def test_another_audit_runs_beside_it(running, run):
    run(running, "--cores", "2", "results/other/work/data/corpus-tiny/0.frames.npy", *changed(running, "run", "other"))
    assert [path.name for path in (running / "results").glob("[!.]*.lock")] == ["smoke.lock"]


@pytest.mark.slow
def test_weights_are_fetched_by_one_run_at_a_time(finished, run):
    """Two audits that lack them would take each other's file. Once the file is there, nobody waits for the other run."""
    weights, other = finished / "results/weights/sscd_int8", changed(finished, "run", "other")
    with hold_locks({weights.with_name("sscd_int8.lock"): ""}):
        run(finished, "--cores", "1", "results/other/work/data/corpus-tiny/0.descriptors.npy", *other)
        ended = run(finished, "--cores", "1", "--force", "results/weights/sscd_int8", *other, check=False)
    assert (ended.returncode, "start again when results/weights/sscd_int8 is there" in ended.text) == (1, True)


def test_a_start_that_is_refused_leaves_results_as_they_are(finished, run):
    """Here a file of the user is gone. Results that it would have made again keep their dates, for when it is back."""
    date, wanted = (finished / STATUS).stat().st_mtime_ns, changed(finished, "labels", {"file": "gone.csv"})
    text = run(finished, *AGAIN, "results/smoke/tables/label_validation.csv", *wanted, check=False).text
    assert "What the run needs is not there" in text
    assert (finished / STATUS).stat().st_mtime_ns == date


@pytest.mark.slow
def test_touching_keeps_lists_of_shards(finished, run):
    lists = {path: path.read_bytes() for path in finished.rglob("shards-*.json")}
    run(finished, "--touch", "--cores", "1", "--forcerun", "read_corpus", "describe_frames", *SMOKE)
    assert lists == {path: path.read_bytes() for path in finished.rglob("shards-*.json")}
    assert "Nothing to be done" in run(finished, "-n", "--cores", "1", *SMOKE).text
