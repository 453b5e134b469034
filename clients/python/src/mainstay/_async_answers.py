"""The client's methods for a plant's daily questions. make_sync.py makes _sync_answers.py from this file."""
from __future__ import annotations

from datetime import date
from typing import Any, Callable, Iterable, Mapping, TypeVar

from . import _answers, _calls
from ._answers import SECONDS, Answer
from ._core import Response, path
from .model import Level

T = TypeVar("T")


class AsyncAnswerCalls:
    _level: Level

    async def _run(self, call: _calls.Call[T], timeout: float | None, *, least: float = 0.0) -> T:
        raise NotImplementedError

    async def _ask(self, route: str, parameters: Mapping[str, Any], read: Callable[[Response], T], timeout: float) -> T:
        # A short first attempt would make another node start the same long scan.
        return await self._run(_answers.call(path(*route.split("/")), parameters, self._level, read), timeout, least=timeout / 2)

    async def stock(
        self, item: str | None = None, *, location: str | None = None, lot: str | None = None, by: Iterable[str] | None = None,
        at: str | date | None = None, zone: str | None = None, basis: str | None = None, all: bool = False,
        ledger: str | None = None, units: str | None = None, timeout: float = SECONDS
    ) -> Answer:
        """The stock on hand per item and location. `at` is a month such as "2026-11", a day or a time, and needs a `zone` unless it has
        an offset. With basis="commit", late postings count from when they were posted. `all` includes suppliers and customers.
        With units="base", all quantities are in the item's base unit."""
        return await self._ask("stock", {
            "item": item, "location": location, "lot": lot, "by": by if by is None or isinstance(by, str) else ",".join(by),
            "at": at.isoformat() if isinstance(at, date) else at, "zone": zone, "basis": basis, "all": all, "ledger": ledger,
            "units": units,
        }, _answers.answer, timeout)

    async def orders(
        self, customer: str | None = None, *, open: bool | None = None, progress: str | None = None, status: str | None = None,
        item: str | None = None, since: str | date | None = None, until: str | date | None = None, count: bool = False,
        limit: int | None = None, after: str | None = None, overdue: bool = False, today: str | date | None = None, timeout: float = SECONDS
    ) -> Answer:
        """Sales orders with their progress. `since` and `until` are order dates, both included. With `count`, there are no rows. With
        `limit`, pass details["next"] as `after` to continue."""
        return await self._ask("orders", {
            "customer": customer, "open": open, "progress": progress, "status": status, "item": item, "from": since, "to": until,
            "count": count, "limit": limit, "after": after, "overdue": overdue or None,
            "today": today or (date.today() if overdue else None),
        }, _answers.answer, timeout)

    async def recall(self, lot: str, *, item: str | None = None, timeout: float = SECONDS) -> Answer:
        """The shipment lines with this lot or with a product of it. `details` has the `customers`, `lots`, `totals` and `returns`, and
        whether the lot is `known` and `balanced`. Without `item`, all items that have the number count."""
        return await self._ask("recall", {"lot": lot, "item": item}, _answers.answer, timeout)

    async def search(self, number: str, *, limit: int | None = None, timeout: float = SECONDS) -> Answer:
        """Records and rejected messages with this number, barcode, lot or name. `limit` applies to each collection."""
        return await self._ask("search", {"q": number, "limit": limit}, _answers.answer, timeout)

    async def csv(self, route: str, parameters: Mapping[str, Any] | None = None, *, timeout: float = SECONDS) -> bytes:
        """A whole list as a file for a spreadsheet. `route` is a path after /v1/, such as "stock" or "collections/orders/records", and
        `parameters` is its query. The last rows of a partial answer start with INCOMPLETE."""
        return await self._ask(route, {**(parameters or {}), "format": "csv"}, _answers.csv, timeout)
