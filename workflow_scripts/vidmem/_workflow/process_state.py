"""Undo the settings that a script makes for its whole process, so that the next script can run in the same one."""

from __future__ import annotations

import contextlib
import logging
import os
import sys
import warnings
from collections.abc import Iterator

_LOGGERS = ("vidmem", "py.warnings")
"""Loggers to which start_logging adds the log of a job."""


@contextlib.contextmanager
def restored_after_success() -> Iterator[None]:
    """Restore variables, the import path, logging, warnings and the threads of OpenCV after a block.

    After an error, the job's log stays open, because the traceback is still to be written there.
    """
    import cv2

    variables = dict(os.environ)
    import_path = list(sys.path)
    on_error = sys.excepthook
    opencv_threads = cv2.getNumThreads()
    handlers = {logger: set(logger.handlers) for logger in map(logging.getLogger, _LOGGERS)}
    yield
    for name in os.environ.keys() - variables.keys():
        del os.environ[name]
    os.environ.update(variables)
    sys.path[:] = import_path
    sys.excepthook = on_error
    if cv2.getNumThreads() != opencv_threads:
        cv2.setNumThreads(opencv_threads)
    for logger, former in handlers.items():
        for handler in set(logger.handlers) - former:
            logger.removeHandler(handler)
            handler.close()
    logging.captureWarnings(False)
    with warnings.catch_warnings():
        pass  # this makes Python forget which warnings it has shown
