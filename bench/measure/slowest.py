"""Which seconds of a run were the slowest, and what the nodes did in them that they did not do in the others."""
import dataclasses
import pathlib
import re
import time
from collections.abc import Callable
from typing import Any

from .machine import busy_seconds, disk_written
from .statistics import median
from .table import number

Look = dict[str, float]  # what a node or the machine counts, by name
Second = dict[str, Any]  # the generator's figures of an interval, `doings` of that time, `events`


@dataclasses.dataclass(frozen=True)
class Doing:
    """`of`: how much of it there was between two looks. Less than `least` explains nothing."""
    what: str
    unit: str
    of: Callable[[Look, Look], float]
    least: float


def _is(name: str, times: float = 1) -> Callable[[Look, Look], float]:
    return lambda _, now: times * now[name]


def _grew(name: str, times: float = 1) -> Callable[[Look, Look], float]:
    return lambda before, now: times * (now[name] - before[name])


def _not_durable(_: Look, now: Look) -> float:
    return now["mainstay_applied_index"] - now["mainstay_durable_applied_index"]


NODE = [
    Doing("changes of the known leader", "", _grew("mainstay_leader_changes_total"), 1),
    Doing("snapshots made", "", _grew("mainstay_snapshots_made_total"), 1),
    Doing("slowest flush of the log", "ms", _is("mainstay_log_write_slowest_seconds", 1000), 20),
    Doing("time in apply transactions", "ms", _grew("mainstay_apply_seconds_sum", 1000), 200),
    # A busy node keeps rows in memory for up to five seconds before it flushes them. This is twice that time, in rounds of 2 ms.
    Doing("entries that no checkpoint has", "", _not_durable, 5000),
    Doing("ticks that came late", "", _grew("mainstay_ticks_late_total"), 5),
]
STOLEN = Doing("taken by the hypervisor", "ms", _grew("stolen", 1000), 100)
MACHINE = [Doing("written to the disk", "MiB", _grew("written", 1 / 2**20), 20), STOLEN]
_METRIC = re.compile(r"^(mainstay_\w+) (\S+)$", re.MULTILINE)


class Watch:
    """Looks at the machine, and at the nodes if they are ours, at the end of each interval of the load generator."""

    def __init__(self, cluster: Any, place: pathlib.Path) -> None:
        self.cluster, self.place, self.began = cluster, place, 0.0
        self.seconds: list[Second] = []
        self._events: list[str] = []
        self._before: dict[Any, Look] = {}
        self._clients: dict[int, Any] = {}  # kept open, because TLS handshakes would load the nodes

    def on_line(self, figures: dict[str, Any] | None) -> None:
        """To be given to the generator."""
        if figures is None:
            self._before, self.began = self._look(), time.monotonic()
        elif "interval" in figures:
            now, events = self._look(), self._events
            self._events = []
            self.seconds.append({**figures, "doings": doings(self._before, now), "events": events})
            self._before = now

    def note(self, event: str) -> None:
        self._events.append(event)

    def _look(self) -> dict[Any, Look]:
        looks = {"machine": {"written": disk_written(self.place) or 0, "stolen": busy_seconds()[1]}}
        if self.cluster.name == "mainstay":
            looks.update({node: look for node in self.cluster.ids if (look := self._metrics(node))})
        return looks

    def _metrics(self, node: int) -> Look:
        lab = self.cluster.cluster
        if node not in self._clients:
            self._clients[node] = lab.client([node], timeout=1)
        try:
            answer = self._clients[node].request("GET", "/metrics", headers=lab.authorization(), deadline=0.02)
        except OSError:
            return {}  # it was killed, or has no time: the others tell
        return {name: float(value) for name, value in _METRIC.findall(answer.body.decode())}


def doings(before: dict[Any, Look], now: dict[Any, Look]) -> dict[str, float]:
    """What was done between two looks, by the node that did most of it."""
    found: dict[str, float] = {}
    for who in before.keys() & now.keys():
        for doing in MACHINE if who == "machine" else NODE:
            found[doing.what] = max(found.get(doing.what, 0), round(doing.of(before[who], now[who]), 1))
    return found


def stolen(seconds: list[Second], processors: int) -> float:
    """The share of all processors' time that the hypervisor took."""
    taken: float = sum(second["doings"][STOLEN.what] for second in seconds)
    return taken / (1000 * max(1, len(seconds)) * processors)


def slowest(seconds: list[Second], count: int = 3) -> list[tuple[Second, list[str]]]:
    """[(second, what stood out)], where the longest request grew most: nodes that cannot keep up are slower each second."""
    grown = [second["max_ms"] - before for second, before in zip(seconds, [0, *(one["max_ms"] for one in seconds)])]
    order = sorted(range(len(seconds)), key=lambda at: -grown[at])[:count]
    return [(seconds[at], _unusual(seconds, at, max(0, round(grown[at] / 1000)))) for at in order]


def _unusual(seconds: list[Second], at: int, stood: int) -> list[str]:
    """What there was twice as much of as in the median second, in this one and while requests `stood` still before it."""
    span = seconds[max(0, at - stood):at + 1]
    found = [event for second in span for event in second["events"]]
    for doing in NODE + MACHINE:
        usual = median([second["doings"].get(doing.what, 0) for second in seconds])
        much = max(second["doings"].get(doing.what, 0) for second in span)
        if much >= max(doing.least, 2 * usual):
            found.append(f"{doing.what}: {number(much)} {doing.unit}".rstrip() + f" (normally {number(usual)})")
    return found


_SENTENCES = {
    "changes of the known leader": "The number of leader changes was {}",
    "snapshots made": "The number of new snapshots was {}",
    "slowest flush of the log": "The slowest log flush took {}",
    "time in apply transactions": "Applying log entries took {}",
    "entries that no checkpoint has": "The number of log entries applied since the last checkpoint was {}",
    "ticks that came late": "The number of late Raft timer ticks was {}",
    "taken by the hypervisor": "The hypervisor took {} of CPU time",
    "written to the disk": "The machine wrote {} to disk",
}


def reasons(found: list[tuple[Second, list[str]]]) -> list[str]:
    """The result of `slowest` as one paragraph for each second."""
    return [f"In second {second['interval']:.0f}, the slowest request took {second['max_ms']:,.0f} ms. "
            f"The system completed {second['ops']:,.0f} requests in that second. "
            + (" ".join(map(sentence, findings)) or "No unusual activity was recorded.")
            for second, findings in found]


def sentence(finding: str) -> str:
    """A finding of `slowest` as a sentence for a report."""
    if (match := re.fullmatch(r"(.+): ([\d ]+)( \w+)? \(normally (.+)\)", finding)) and match[1] in _SENTENCES:
        much, usual = (amount.replace(" ", ",") + (match[3] or "") for amount in (match[2], match[4]))
        return f"{_SENTENCES[match[1]].format(much)}, compared with {usual} in a typical second."
    if match := re.fullmatch(r"(node \d+) killed \(leader\)", finding):
        return f"The test had killed the leader, {match[1]}."
    return f"The test recorded this event: {finding}."
