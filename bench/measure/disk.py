"""The disk space of the nodes, measured and predicted."""
import contextlib
import os
import pathlib
import re
from collections.abc import Iterator

from bench.peers.ours import Mainstay
from tests.system.lab.process import wait_until


def allocated(directory: pathlib.Path) -> dict[str, int]:
    """The allocated bytes of each file below the directory."""
    found = {}
    for path in sorted(directory.rglob("*")):
        try:
            if path.is_file():
                found[str(path.relative_to(directory))] = 512 * path.stat().st_blocks
        except FileNotFoundError:
            continue
    return found


def wait_for_checkpoints(ours: Mainstay) -> None:
    def indexes(name: str) -> Iterator[float]:
        for node in ours.ids:
            with contextlib.closing(ours.cluster.client([node])) as client:
                text = client.request("GET", "/metrics", headers=ours.cluster.authorization()).body.decode()
            yield float(re.findall(rf"^mainstay_{name}_index (\S+)$", text, re.MULTILINE)[0])
    applied = max(indexes("applied"))
    wait_until(lambda: min(indexes("durable_applied")) >= applied, 60, "all writes are in the record files", pause=0.2)


def evict(directory: pathlib.Path) -> None:
    """Removes the files below the directory from the page cache. No process may have them mapped."""
    for path in filter(pathlib.Path.is_file, directory.rglob("*")):
        with path.open("rb") as file:
            os.fsync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def predicted(records: int, value_bytes: int, rate: float, window_seconds: float) -> int:
    """The bytes of the record file, by "Estimate disk space" in docs/operations.md."""
    return round(records * 2 * value_bytes + rate * window_seconds * (1.4 * value_bytes + 600))
