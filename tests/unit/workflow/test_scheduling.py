"""One timer for the scheduler."""

import inspect
import threading

from snakemake.scheduling.job_scheduler import JobScheduler

from vidmem._workflow.snakemake_internals.patches.scheduler_timer import single_timer


def test_a_pending_timer_stands_for_all_others_and_keeps_no_process_alive():
    start, before = single_timer(lambda: None), set(threading.enumerate())
    for _ in range(100):
        start(3600)
    (timer,) = set(threading.enumerate()) - before
    timer.cancel()
    assert timer.daemon


def test_whoever_is_woken_can_ask_again_at_once():
    woken = threading.Semaphore(0)
    start = single_timer(woken.release)
    for _ in range(200):
        start(0)
        assert woken.acquire(timeout=30)


def test_snakemake_has_the_timer_that_is_replaced():
    assert "self._open_jobs.release()" in inspect.getsource(JobScheduler._schedule_reevalutation)
