"""Which jobs have ended, when the controller and accounting lag, forget, fail or disagree."""

import pytest

from vidmem._workflow import slurm_states
from vidmem.errors import VidmemError

DOWN = VidmemError("an answer", "Connection refused", "Slurm")
DISABLED = VidmemError("an answer", "Slurm accounting storage is disabled", "sacct")


def states_with(monkeypatch, squeue, sacct, warn=print):
    def ask(command):
        answer = {"squeue": squeue, "sacct": sacct}[command[0]]
        if isinstance(answer, Exception):
            raise answer
        return answer

    monkeypatch.setattr(slurm_states, "ask_slurm", ask)
    return slurm_states.JobStates("run", warn)


@pytest.mark.parametrize(
    ("squeue", "sacct", "at_once", "later"),
    [
        ("5_2|RUNNING\n5_4|FAILED", "", None, None),
        ("5_[1-3%2]|PENDING", "", None, None),
        ("5_2|PENDING", "5_2|PREEMPTED", None, None),
        ("5_2|COMPLETING", "5_2|CANCELLED by 7", None, None),
        ("5_2|SUSPENDED", "", None, None),
        ("5_2|PREEMPTED", "", "PREEMPTED", "PREEMPTED"),
        ("5_2|COMPLETED", DOWN, "COMPLETED", "COMPLETED"),
        ("", "5_2|TIMEOUT\n5_[2-4]|PENDING", "TIMEOUT", "TIMEOUT"),
        ("", "5_[2-4]|CANCELLED by 1000", "CANCELLED", "CANCELLED"),
        ("", "5_[1-9:2]|CANCELLED by 1000", None, "LOST"),
        ("", "5_2|RUNNING", None, None),
        ("5_1|RUNNING", "5_[2-4]|PENDING", None, "LOST"),
        ("", "", None, "LOST"),
        ("", DISABLED, None, "LOST"),
        ("", DOWN, None, None),
        (DOWN, "", None, None),
        (DOWN, "5_2|NODE_FAIL", None, None),
        (DOWN, "5_2|COMPLETED", "COMPLETED", "COMPLETED"),
    ],
)
def test_a_task_ends_only_by_its_own_state(monkeypatch, squeue, sacct, at_once, later):
    states = states_with(monkeypatch, squeue, sacct)
    assert states.ended(["5_2", "9"]).get("5_2") == at_once
    monkeypatch.setattr(slurm_states, "LOST_AFTER_S", 0)
    assert states.ended(["5_2", "9"]).get("5_2") == later


def test_a_failure_is_told_once(monkeypatch):
    told = []
    states = states_with(monkeypatch, "", DOWN, told.append)
    assert states.ended(["5"]) == states.ended(["5"]) == {}
    assert told == ["sacct failed, and will be asked again: Connection refused"]
