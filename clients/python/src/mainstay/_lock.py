"""A lock that is safe to inherit through fork()."""
from __future__ import annotations

import os
import threading


class ProcessLock:
    """Excludes the threads of one process. A child gets a lock of its own, because the thread that
    held its parent's lock at the fork does not exist in the child and would never release it."""

    def __init__(self) -> None:
        self._locks: dict[int, threading.Lock] = {}

    def __enter__(self) -> None:
        self._locks.setdefault(os.getpid(), threading.Lock()).acquire()

    def __exit__(self, *_: object) -> None:
        self._locks[os.getpid()].release()
