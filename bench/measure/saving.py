"""Backups beside a long run: by turns the cluster is saved, and is not; at the end the repository may be away."""
import threading
import time

from tests.system.lab.backups import Backups

from .soak import Series
from .statistics import median

SAVED, UNSAVED, AWAY = "backups", "no backups", "repository away"
TURN_SHARE = 1 / 16  # of the run
BY_TURNS = [(TURN_SHARE, SAVED), (TURN_SHARE, UNSAVED)]
TURNS = 8 * BY_TURNS
OUTAGE = [*TURNS, (1 / 2, AWAY)]
COST = Series("p99 latency beside backups", "ms", 0.1, 0.5)
TOOL_SECONDS = 60


class Saving(threading.Thread):
    """Takes `turns`, each for its share of `seconds` or as long as its backup takes. `log`: when each began."""

    def __init__(self, backups: Backups, turns: list[tuple[float, str]], seconds: float, began: float) -> None:
        super().__init__(daemon=True)
        self.backups, self.turns, self.seconds, self.began = backups, turns, seconds, began
        self.log: list[tuple[float, str]] = []
        self.trouble: Exception | None = None
        self._enough = threading.Event()
        self.start()

    def run(self) -> None:
        try:
            for share, turn in self.turns:
                end = time.monotonic() + share * self.seconds
                self.log.append((time.monotonic() - self.began, turn))
                self._begin(turn)
                if self._enough.wait(max(0.0, end - time.monotonic())):
                    return
        except Exception as error:  # told by end()
            self.trouble = error
        finally:
            if self.log[-1][1] == AWAY:
                self.backups.bring_back()

    def _begin(self, turn: str) -> None:
        tool = self.backups.cluster.run_tool
        if len(self.log) > 1 and self.log[-2][1] == AWAY:
            self.backups.bring_back()
        tool("service", "pause" if turn == UNSAVED else "resume", self.backups.service, seconds=TOOL_SECONDS)
        if turn == SAVED:  # a whole one; a fault may end it, then the service makes another one when it is due
            tool("backup", "run", "--full", "--wait", check=False, seconds=TOOL_SECONDS)
        elif turn == AWAY:
            self.backups.take_away()

    def ends_by(self, moment: float) -> bool:
        """Waits for the end of the last turn, until `moment` at most."""
        self.join(max(0.0, moment - time.monotonic()))
        return not self.is_alive()

    def end(self) -> None:
        self._enough.set()
        self.join(2 * TOOL_SECONDS)
        if self.trouble:
            raise self.trouble


def during(log: list[tuple[float, str]], turn: str, points: list[tuple[float, float]]) -> list[float]:
    """The values of the points that lie in turns of this kind."""
    ends = [at for at, _ in log[1:]] + [float("inf")]
    return [value for at, value in points if any(begin <= at < end and kind == turn for (begin, kind), end in zip(log, ends))]


def warm_median(log: list[tuple[float, str]], turn: str, points: list[tuple[float, float]]) -> float:
    """Of the turns of this kind, without the first pair: the cluster warms up then. 0 if they have no points."""
    return median(during(log[len(BY_TURNS):], turn, points))


def cost(log: list[tuple[float, str]], p99: list[tuple[float, float]]) -> tuple[float, bool | None]:
    """How much higher the p99 is beside backups, as a share, and whether that is within the bar, or None without points."""
    without, beside = (warm_median(log, turn, p99) for turn in (UNSAVED, SAVED))
    return ((beside - without) / without, COST.holds(without, beside)) if without and beside else (0.0, None)


def cost_by_pair(log: list[tuple[float, str]], p99: list[tuple[float, float]]) -> list[float]:
    """What backups add, in ms, in each pair of turns after the first that has points in both: the noise of `cost`."""
    begins = [at for at, _ in log] + [float("inf")]
    turns = [[value for at, value in p99 if begin <= at < end] for begin, end in zip(begins, begins[1:])]
    return [median(beside) - median(without) for beside, without in zip(turns[2::2], turns[3::2]) if beside and without]
