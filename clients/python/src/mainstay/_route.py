"""Finds out which of the configured addresses is the leader. Nodes name themselves and the leader by
ID in their responses to writes, so a server can never direct the client to another address."""
from __future__ import annotations

from dataclasses import dataclass
from typing import Iterable, Mapping

from ._lock import ProcessLock

# Seconds for which an address that failed is avoided. The time doubles with each further failure.
AVOID_FIRST, AVOID_MAX = 1.0, 300.0


@dataclass
class _Address:
    node_id: str | None = None
    avoid_until: float = float("-inf")
    avoid_next: float = AVOID_FIRST

    def avoid(self, now: float) -> None:
        self.avoid_until = now + self.avoid_next
        self.avoid_next = min(2 * self.avoid_next, AVOID_MAX)


class LeaderRoute:
    """Thread-safe. Times come from any monotonic clock."""

    def __init__(self, configured: Iterable[str]):
        self._addresses = {address: _Address() for address in configured}
        self._leader: str | None = None
        self._reads_locally = False
        self._written = 0                    # the revision of the newest write
        self._written_at: str | None = None  # who answered that write, if it was routed
        self._lock = ProcessLock()

    def pick(self, usual: str, now: float) -> str | None:
        """Where to send a write instead of `usual`: to the leader, or to an address that has not
        identified itself yet."""
        with self._lock:
            leading = [address for address, known in self._addresses.items()
                       if known.node_id == self._leader]
            if self._reads_locally or self._leader is None or usual in leading:
                return None
            for address in leading:
                if now >= self._addresses[address].avoid_until:
                    return address
            return None if leading else self._unidentified(usual, now)

    def pick_for_local_read(self) -> str | None:
        """A local read must see the client's own writes, as it does when one node gets both. So it
        goes where the newest write was routed, and no later write is routed."""
        with self._lock:
            self._reads_locally = True
            return self._written_at

    def node_ahead_of(self, revision: int) -> str | None:
        """Who answered the newest write, if that write was routed and is later than `revision`."""
        with self._lock:
            return self._written_at if revision < self._written else None

    def wrote(self, revision: int, routed_to: str | None) -> None:
        with self._lock:
            if revision >= self._written:
                self._written, self._written_at = revision, routed_to

    def _unidentified(self, usual: str, now: float) -> str | None:
        for address, known in self._addresses.items():
            if known.node_id is None and address != usual and now >= known.avoid_until:
                known.avoid_until = now + AVOID_FIRST  # Only one write at a time tries it.
                return address
        return None

    def answered(self, address: str, now: float, status: int, headers: Mapping[str, str]) -> None:
        """Takes the final response to a write."""
        node_id, leader = headers.get("mainstay-node"), headers.get("mainstay-leader")
        with self._lock:
            if leader:
                self._leader = leader
            known = self._addresses.get(address)
            if known is None:
                return
            if node_id and leader:
                self._addresses[address] = _Address(node_id)
            elif status < 300:  # A proxy may remove the headers.
                known.node_id = None
                known.avoid(now)

    def failed(self, address: str, now: float) -> None:
        with self._lock:
            if address == self._written_at:
                self._written, self._written_at = 0, None  # A restore may lower the revisions.
            if address in self._addresses:
                self._addresses[address].avoid(now)
