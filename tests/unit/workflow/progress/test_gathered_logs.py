"""The logs of jobs that have succeeded move into one file."""

from vidmem._base.store import save_text
from vidmem._workflow.progress.gathered_logs import gather


def test_no_line_is_lost_and_other_logs_stay(tmp_path):
    logs = {"logs/read/a.log": "5 done\n", "logs/empty.log": "", "weights.log": "fetched\n"}
    for name, text in (logs | {"logs/jobs.log": "earlier\n"}).items():
        save_text(tmp_path / name, text)
    gather(tmp_path / "logs", [tmp_path / name for name in (*logs, "logs/missing.log")])
    assert {path.name for path in tmp_path.rglob("*")} == {"logs", "jobs.log", "weights.log"}
    assert (tmp_path / "logs/jobs.log").read_text() == "earlier\n==> read/a.log <==\n5 done\n"
