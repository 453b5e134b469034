"""Reads what the hub holds, for comparison with the plant's systems."""
import urllib.parse
from collections.abc import Sequence
from decimal import Decimal
from typing import Any

from .api import Api
from .plant.store import Document, Stock


class HubView:
    def __init__(self, endpoints: Sequence[str]) -> None:
        self.api = Api(endpoints)

    def ask(self, path: str) -> Any:
        return self.api.get(path)

    def listing(self, collection: str, field: str) -> list[Document]:
        """All pages of a collection's `records` or `balances`. A collection that is not declared yet is empty."""
        found: list[Document] = []
        after = ""
        while page := self.ask(f"/v1/collections/{collection}/{field}?limit=1000&after={urllib.parse.quote(after, safe='')}"):
            found += page[field]
            if not (after := page.get("next")):
                break
        return found

    def records(self, collection: str) -> dict[str, Any]:
        return {record["key"]: record["value"] for record in self.listing(collection, "records")}

    def records_from(self, system: str, collection: str) -> dict[str, Any]:
        """The records by the numbers that `system` gave them. A record that came from elsewhere keeps its whole key."""
        return {key.removeprefix(f"{system}/"): value for key, value in self.records(collection).items()}

    def orders(self) -> list[str]:
        return list(self.records_from("erp", "orders"))

    def shipments(self) -> list[str]:
        return [key.removeprefix("wms/") for key, value in self.records("shipments").items() if value["status"] == "shipped"]

    def balances(self) -> list[Document]:
        return self.listing("stock_moves", "balances")

    def positions(self) -> Stock:
        """The stock in the units of the WMS, which are pieces and grams."""
        found = {}
        for row in self.balances():
            quantity = Decimal(row["quantity"]) * (1000 if row["unit"] == "KGM" else 1)
            if quantity:
                found[(row["item"], row["lot"], row["location"])] = int(quantity)
        return found

    def ledger_sum(self) -> int:
        """The number of items whose balances do not add up to zero."""
        sums: dict[str, Decimal] = {}
        for row in self.balances():
            sums[row["item"]] = sums.get(row["item"], Decimal(0)) + Decimal(row["quantity"])
        return sum(1 for total in sums.values() if total)

    def letters(self, adapter: str | None = None) -> dict[str, Document]:
        """The open dead letters, by key."""
        return {key: letter for key, letter in self.records("hub-letters").items()
                if letter["state"] in ("parked", "replay") and adapter in (None, letter["adapter"])}

    def effects(self, adapter: str | None = None) -> dict[str, Document]:
        return {key: effect for key, effect in self.records("hub-effects").items() if adapter in (None, effect["adapter"])}

    def open(self) -> dict[str, int]:
        """The numbers of dead letters and of pending outbound operations."""
        states = [effect["state"] for effect in self.effects().values()]
        return {"letters": len(self.letters()), "effects": sum(state in ("intent", "sent", "unknown") for state in states)}

    def placement(self) -> dict[str, tuple[int, int]]:
        """The node and the epoch of each adapter."""
        return {adapter: (row["node"], row["epoch"]) for adapter, row in self.records("hub-adapters").items()}
