"""Nodes on cores of their own, as on hosts of their own, where the machine has enough."""
import contextlib
import os
from collections.abc import Iterator


def shares(cores: list[int], nodes: int) -> list[set[int]]:
    """Equal ones for the nodes, then what is left for the load generator, one core at least; none where there are too few."""
    each = (len(cores) - 1) // nodes
    if each == 0:
        return []
    return [set(cores[node * each:(node + 1) * each]) for node in range(nodes)] + [set(cores[nodes * each:])]


def _confine(pid: int, cores: set[int]) -> None:
    for thread in os.listdir(f"/proc/{pid}/task"):
        with contextlib.suppress(ProcessLookupError):  # it has ended meanwhile, as those of checkpoints do
            os.sched_setaffinity(int(thread), cores)


@contextlib.contextmanager
def apart(nodes: list[int]) -> Iterator[int]:
    """Keeps these processes, and what this thread starts, on their shares. Gives the cores of a node; 0: all share all."""
    every = os.sched_getaffinity(0)
    divided = shares(sorted(every), len(nodes))
    if not divided:
        yield 0
        return
    for pid, cores in zip(nodes, divided):
        _confine(pid, cores)
    os.sched_setaffinity(0, divided[-1])
    try:
        yield len(divided[0])
    finally:
        os.sched_setaffinity(0, every)
