"""How long the machine itself holds up whoever flushes a file. Other tests share its disk and processors, and no node can do better."""
import os
import pathlib
import tempfile
import threading
import time

PAUSE = 0.05


class Stalls(threading.Thread):
    """Flushes a byte in `directory` again and again, until stop(). `longest`: the seconds by which one flush came late."""

    def __init__(self, directory: pathlib.Path) -> None:
        super().__init__(name="stalls", daemon=True)
        self.directory = directory
        self.longest = 0.0
        self._enough = threading.Event()
        self.start()

    def run(self) -> None:
        with tempfile.TemporaryFile(dir=self.directory) as file:
            before = time.monotonic()
            while not self._enough.wait(PAUSE):
                os.pwrite(file.fileno(), b"x", 0)
                os.fdatasync(file.fileno())
                now = time.monotonic()
                self.longest, before = max(self.longest, now - before - PAUSE), now

    def stop(self) -> None:
        self._enough.set()
        self.join()
