"""Threads that work ahead of their caller."""

import threading
import time

import pytest

from vidmem._base.machine.threads import in_order, while_awaited


def test_threads_stop_when_their_caller_does():
    begun, stopped = threading.Event(), threading.Event()

    def work(steps):
        try:
            for _ in while_awaited(range(steps)):
                begun.set()
                time.sleep(0.01)
        except KeyboardInterrupt:
            stopped.set()

    results = in_order(work, [0, 3000], 2)
    next(results)
    begun.wait(10)
    results.close()
    assert stopped.wait(10)


def test_threads_pass_on_an_error_and_take_few_items_ahead():
    items = iter(range(-5, 1000))
    with pytest.raises(ZeroDivisionError):
        list(in_order(lambda number: 1 / number, items, 2))
    assert next(items) <= 4
