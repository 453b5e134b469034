"""The client's methods that change members. make_sync.py makes _sync_admin.py from this file."""
from __future__ import annotations

from typing import Mapping, Sequence, TypeVar

from . import _calls
from .model import JSON

T = TypeVar("T")


class AsyncAdminCalls:
    async def _run(self, call: _calls.Call[T], timeout: float | None, *, least: float = 0.0) -> T:
        raise NotImplementedError

    async def add_member(self, node: int, peer_address: str, api_address: str, *, timeout: float | None = None) -> str:
        return await self._administer("POST", ("cluster", "members"), {
            "id": node, "peer_address": peer_address, "api_address": api_address}, timeout)

    async def remove_member(self, node: int, *, timeout: float | None = None) -> str:
        return await self._administer("DELETE", ("cluster", "members", str(node)), None, timeout)

    async def promote_member(self, node: int, *, timeout: float | None = None) -> str:
        return await self._administer("POST", ("cluster", "members", str(node), "promote"), None, timeout)

    async def transfer(self, to: int | None = None, *, timeout: float | None = None) -> str:
        """Hands leadership over; without `to` to the most caught-up voter."""
        return await self._administer("POST", ("cluster", "transfer"), {} if to is None else {"to": to}, timeout)

    async def drain(self, node: int, *, timeout: float | None = None) -> str:
        """Takes a node out of service."""
        return await self._administer("POST", ("nodes", str(node), "drain"), None, timeout)

    async def _administer(self, method: str, segments: Sequence[str], body: Mapping[str, JSON] | None, timeout: float | None) -> str:
        return await self._run(_calls.administer(method, segments, body), timeout)
