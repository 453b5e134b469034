"""Where the processor time went in each phase of a run, and how long requests took in it."""
import collections
import dataclasses
import os
import time
from typing import Any

from bench.peers.peer import cpu_of

from .counts import CPU, threads
from .feed import FeedReader
from .machine import busy_seconds
from .slowest import Second

QUANTILES = [(0.5, "p50_ms"), (0.9, "p90_ms"), (0.99, "p99_ms"), (1.0, "max_ms")]
GENERATOR, READERS, SCRIPT = "load generator", "feed readers", "benchmark script"
OTHERS, STOLEN = "kernel and other programs", "taken by the hypervisor"


def _slower_than(second: Second, limit_ms: float) -> float:
    """The number of requests that took longer, interpolated between the quantiles of that second."""
    share, ms = 0.0, 0.0
    for next_share, key in QUANTILES:
        if limit_ms < second[key]:
            return float(second["ops"] * (1 - share - (next_share - share) * (limit_ms - ms) / (second[key] - ms)))
        share, ms = next_share, second[key]
    return 0.0


def estimated_quantile(seconds: list[Second], share: float) -> float:
    """In ms, over all these seconds. The load generator reports only a few quantiles of each second."""
    allowed = (1 - share) * sum(second["ops"] for second in seconds)
    low, high = 0.0, float(max(second["max_ms"] for second in seconds))
    while high - low > 0.01:
        middle = (low + high) / 2
        low, high = (middle, high) if sum(_slower_than(second, middle) for second in seconds) > allowed else (low, middle)
    return round(high, 1)


@dataclasses.dataclass
class _Phase:
    seconds: list[Second] = dataclasses.field(default_factory=list)
    length: float = 0.0
    cpu: dict[str, float] = dataclasses.field(default_factory=lambda: collections.defaultdict(float))


class Phases:
    """Adds each interval of the load generator to the phase that `current` names when the interval ends."""

    def __init__(self, current: str, cluster: Any, readers: list[FeedReader]) -> None:
        self.current, self.generator = current, 0  # the generator's process ID, once it runs
        self._cluster, self._readers = cluster, readers
        self._phases: dict[str, _Phase] = collections.defaultdict(_Phase)
        self._totals: dict[tuple[int, str], float] = {}  # by process ID and name, because a replaced node starts at zero
        self._interval = 0.0

    def on_line(self, figures: Second | None) -> None:
        """To be given to the generator."""
        if figures is None:
            self._spent()
        elif "interval" in figures:
            phase = self._phases[self.current]
            phase.seconds.append(figures)
            phase.length += figures["interval"] - self._interval
            self._interval = figures["interval"]
            for name, seconds in self._spent().items():
                phase.cpu[name] += seconds

    def result(self) -> list[dict[str, Any]]:
        """`cpu` is in ms for each second of the phase, so 1,000 is one core."""
        return [{"name": name, "seconds": round(phase.length, 1), "p50_ms": estimated_quantile(phase.seconds, 0.5),
                 "p99_ms": estimated_quantile(phase.seconds, 0.99), "max_ms": max(second["max_ms"] for second in phase.seconds),
                 "cpu": {who: round(1000 * max(0.0, seconds) / phase.length, 1) for who, seconds in phase.cpu.items()}}
                for name, phase in self._phases.items() if phase.length > 0]

    def _grown(self, pid: int, name: str, total: float) -> float:
        """A total falls when a thread or a process ends."""
        before, self._totals[pid, name] = self._totals.get((pid, name), 0.0), total
        return max(0.0, total - before)

    def _spent(self) -> dict[str, float]:
        """Processor seconds since the previous call."""
        spent: dict[str, float] = {}
        for node, process in sorted(self._cluster.processes.items()):
            spent.update({f"node {node}: {name}": seconds for name, seconds in self._spent_by_threads(process.pid).items()})
        spent[GENERATOR] = self._grown(self.generator, GENERATOR, cpu_of(self.generator))
        spent[READERS] = self._grown(os.getpid(), READERS, sum(reader.cpu_seconds for reader in self._readers))
        spent[SCRIPT] = self._grown(os.getpid(), SCRIPT, time.process_time()) - spent[READERS]
        busy, stolen = busy_seconds()
        spent[STOLEN] = self._grown(0, STOLEN, stolen)
        spent[OTHERS] = self._grown(0, OTHERS, busy) - sum(spent.values())
        return spent

    def _spent_by_threads(self, pid: int) -> dict[str, float]:
        try:
            totals = threads(pid)
        except (FileNotFoundError, ProcessLookupError):
            return {}  # The node was killed.
        spent = {name.removeprefix(CPU): self._grown(pid, name, micros / 1e6) for name, micros in totals.items() if name.startswith(CPU)}
        return {**spent, "short-lived threads": self._grown(pid, "", cpu_of(pid)) - sum(spent.values())}
