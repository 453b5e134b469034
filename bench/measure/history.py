"""History that expires while clients write, and the evidence that it did."""
import contextlib
import json
import time
from typing import Any

from bench.peers.ours import Mainstay
from tests.system.lab.process import wait_until

# A row must outlive a checkpoint. Otherwise it would expire in memory, and never cost a write to the record file.
WINDOW_SECONDS = 10
EXPIRY_SECONDS_MAX = 900


def expiring_after(seconds: float) -> dict[str, str] | None:
    """The environment of the lab's daemon. 0 selects the released daemon, which keeps history for at least two hours."""
    return {"LAB_RETENTION_WINDOW_MS": str(round(1000 * seconds))} if seconds else None


def _ask(ours: Mainstay, method: str, path: str, body: str | None = None) -> Any:
    with contextlib.closing(ours.cluster.client()) as client:
        return client.request(method, path, body, ours.cluster.authorization()).json()


def newest_revision(ours: Mainstay) -> int:
    return int(_ask(ours, "GET", "/v1/changes?after=now&limit=1")["next"])


def expired_revision(ours: Mainstay) -> int:
    return int(_ask(ours, "GET", "/v1/changes?after=0&limit=1").get("floor", 0))


def wait_expired(ours: Mainstay) -> None:
    """Call it after a fill. Otherwise a run would start by expiring the fill, at several times its own write rate."""
    if not ours.cluster.environment:
        return  # The released daemon expires nothing during a run.
    filled = newest_revision(ours)

    def has_expired() -> bool:
        _ask(ours, "PUT", "/v1/collections/bench/records/waiting", json.dumps(time.time()))  # Only a write advances the time.
        return expired_revision(ours) >= filled
    wait_until(has_expired, EXPIRY_SECONDS_MAX, "the fill leaves the retention window", pause=0.5)


def retained_seconds(ours: Mainstay, writes_per_second: float) -> float:
    """The history that is left, in seconds of writes. Much more than the window means that a run has not paid for its expiry."""
    return round((newest_revision(ours) - expired_revision(ours)) / max(writes_per_second, 1), 1)
