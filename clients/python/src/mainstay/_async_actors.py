"""The client's methods for durable actors. make_sync.py makes _sync_actors.py from this file."""
from __future__ import annotations

from typing import TypeVar

from . import _calls
from .model import JSON

T = TypeVar("T")


class AsyncActorCalls:
    async def _run(self, call: _calls.Call[T], timeout: float | None, *, least: float = 0.0) -> T:
        raise NotImplementedError

    async def call(
        self, kind: str, key: str, method: str, body: JSON = None, *,
        operation: str | None = None, timeout: float | None = None
    ) -> JSON:
        """Runs one turn of an actor and returns its reply. Raises Conflict if the handler refuses,
        and TurnFailed if it fails. After OutcomeUnknown, repeat the call with the same `operation`,
        or fence it."""
        return await self._run(_calls.actor_call(kind, key, method, body, operation, {}), timeout)

    async def send(
        self, kind: str, key: str, method: str, body: JSON = None, *,
        operation: str | None = None, timeout: float | None = None
    ) -> str:
        """Stores a message for an actor, and returns its ID for call_result()."""
        call = _calls.actor_call(kind, key, method, body, operation, {"Prefer": "respond-async"})
        stored = await self._run(call, timeout)
        return str(stored["id"])

    async def call_result(
        self, kind: str, key: str, id: str, *,
        timeout: float | None = None
    ) -> dict[str, JSON]:
        """The `state` of a call or message, with its `reply` or `error`."""
        return await self._run(_calls.actor(kind, key, "calls", id), timeout)

    async def actor(self, kind: str, key: str, *, timeout: float | None = None) -> dict[str, JSON]:
        """An actor's `state`, `timers`, `messages` and `dead_letters`."""
        return await self._run(_calls.actor(kind, key), timeout)
