"""Shows whether a node's resource use and the latency level off during a long run, while actors work beside the load."""
import contextlib
import time
from collections.abc import Iterator
from typing import Any

from bench.actor_runs.runs import calls, path_of
from bench.peers.ours import Mainstay
from tests.system.lab.process import wait_until

from .load import Load, Running
from .soak import SERIES, Watch
from .statistics import median
from .table import number

SPARED = 1  # This node is never killed, because a restart would hide what it has leaked.
CALLS_PER_SECOND, ACTORS = 100, 1000
PARTS, SAMPLES = 6, 360

Points = list[tuple[float, float]]  # (second, value)


@contextlib.contextmanager
def watched(ours: Mainstay, seconds: float, found: dict[str, Any]) -> Iterator[None]:
    """Calls actors and samples the spared node during the block. Each call sets a timer, which adds a small permanent record."""
    ours.cluster.declare("lateness")
    load = Load("write", 16, 2 * seconds, 0, CALLS_PER_SECOND, keys=ACTORS, extra=("--failover", "--retry", "--attempt-ms", 500))
    running = Running(*calls(ours, path_of("arm"), load))
    watch = Watch(ours, SPARED, seconds / SAMPLES, time.monotonic())
    try:
        yield
        found.update(calls=running.stop(), series=watch.series)
    finally:
        running.abandon()
        watch.stop()


def victim(ours: Mainstay) -> int:
    """The leader to kill. If the spared node leads, it first transfers its leadership."""
    def other_leader() -> int | None:
        if (leader := int(ours.cluster.leader())) != SPARED:
            return leader
        ours.cluster.run_tool("transfer", "--to", str(ours.ids[-1]), check=False)
        return None
    return int(wait_until(other_leader, 30, "another node leads"))


def by_part(points: Points) -> list[float]:
    """The median of each part of the run. Growth that levels off looks the same as a leak if only the two ends are compared."""
    return [median([value for _, value in points[part * len(points) // PARTS:(part + 1) * len(points) // PARTS]]) for part in range(PARTS)]


def lines(found: dict[str, Any], seconds: list[dict[str, Any]]) -> list[str]:
    latencies = {name: [(second["interval"], second[f"{name}_ms"]) for second in seconds] for name in ("p50", "p99")}
    called = found["calls"]
    return [f"{number(called['ops'])} actor calls were answered, {called['over_1s']} of them after more than a second. "
            f"Medians of {PARTS} equal parts of the run, with the resources of node {SPARED}:",
            *(f"{name} {SERIES[name].unit}".strip() + ": " + ", ".join(number(value, 1) for value in by_part(points))
              for name, points in {**found["series"], **latencies}.items())]
