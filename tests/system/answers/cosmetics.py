"""A seeded cosmetics plant that makes no mistakes, other than those that it corrects. It writes the messages of the WMS and MES guides, and
keeps its own books. It knows nothing of how Mainstay computes an answer.

All quantities are pieces. A lot is a pair of an item and a number. Products are numbered by the day, and materials by the week."""
import collections
import dataclasses
import datetime
import random
from collections.abc import Callable, Iterable
from typing import Any

Json = dict[str, Any]
Lot = tuple[str, str]

MATERIALS, BULKS, PRODUCTS = ("SHEA", "WAX", "OIL"), ("BASE", "PASTE"), ("CREAM", "BALM", "SOAP")
ITEMS = (*MATERIALS, *BULKS, *PRODUCTS, "SET", "PALLET")
PLACES = {"MAIN": ("warehouse", None), "A-01": ("bin", "MAIN"), "DOCK": ("dock", "MAIN"), "DEPOT": ("warehouse", None),
          "ROAD": ("transit", None)}
BIN, PALLETS = "A-01", ("PALLET", "-")


@dataclasses.dataclass
class Books:
    stock: collections.Counter[tuple[Lot, str]] = dataclasses.field(default_factory=collections.Counter)
    # The quantities of each lot by "in_production" and "written_off".
    totals: collections.Counter[tuple[Lot, str]] = dataclasses.field(default_factory=collections.Counter)
    # The quantities of each lot by customer, and by "shipped" and "returned".
    sales: collections.Counter[tuple[Lot, str, str]] = dataclasses.field(default_factory=collections.Counter)
    products: dict[Lot, set[Lot]] = dataclasses.field(default_factory=dict)
    orders: dict[str, list[int]] = dataclasses.field(default_factory=dict)  # The ordered and the delivered quantity.

    def affected_by(self, lot: Lot) -> set[Lot]:
        found, rest = {lot}, [lot]
        while rest:
            new = self.products[rest.pop()] - found
            found |= new
            rest += new
        return found


class Cosmetics:
    def __init__(self, seed: int) -> None:
        self.random, self.books = random.Random(seed), Books()
        self.now = datetime.datetime(2024, 1, 1, 6, tzinfo=datetime.timezone.utc)
        self.numbers: collections.Counter[str] = collections.Counter()
        self.messages: list[tuple[str, Json]] = [
            ("wms_place", {"location": code, "type": kind, **({"parent": parent} if parent else {})})
            for code, (kind, parent) in PLACES.items()]
        # The records of the ERP, by collection and key.
        self.records: dict[tuple[str, str], Json] = {("items", f"erp/{item}"): {"item": item, "unit": "C62"} for item in ITEMS}
        self.later: list[tuple[datetime.datetime, Callable[[], None]]] = []
        self.sets: dict[Lot, tuple[Lot, Lot]] = {}
        self.practiced: collections.Counter[str] = collections.Counter()
        self._move(PALLETS, "SUPPLIER", BIN, 1000, "receipt")

    def run_month(self) -> None:
        """Each practice is tried once a month, and the everyday ones more often."""
        practices = [self.use_contractor, self.run_weekly_order, self.sort_two_lots, self.rework, self.pack_sets, self.take_sets_apart,
                     self.relabel, self.count, self.return_to_supplier, self.transfer, self.refuse_delivery, self.correct_departure,
                     self.credit_return, self.start_batch, self.start_batch, *[self.buy, self.mix, self.fill, self.sell, self.sell] * 2]
        self.random.shuffle(practices)
        month, day = self.now.month, self.now
        for number, practice in enumerate([self.buy, self.buy, self.mix, self.fill, self.fill, self.fill, *practices]):
            self.now = max(self.now, day + datetime.timedelta(days=number // 3 * 2))
            for due, step in [one for one in self.later if one[0] <= self.now]:
                self.later.remove((due, step))
                step()
            before = len(self.messages)
            practice()
            self.practiced[practice.__name__] += len(self.messages) > before
        self.now = self.now.replace(month=month + 1, day=1, hour=6)

    def buy(self, item: str = "") -> Lot:
        lot, quantity = (item or self.random.choice(MATERIALS), f"{self.now:%y%W}"), self.random.randint(60, 90)
        if self.random.random() < 0.3:
            self._reverse(self._move(lot, "SUPPLIER", BIN, 10 * quantity, "receipt"))
        self._move(lot, "SUPPLIER", "DOCK", quantity, "receipt")
        self._move(lot, "DOCK", BIN, quantity, "put_away")
        return lot

    def mix(self) -> None:
        self._make(self.random.choice(BULKS), self._pick(MATERIALS, 12, count=2))

    def fill(self) -> None:
        self._make(self.random.choice(PRODUCTS), self._pick(BULKS, 12) + self._pick(MATERIALS, 12))

    def start_batch(self) -> None:
        for material in self._pick(MATERIALS, 10):
            product = (self.random.choice(PRODUCTS), self._number("R"))
            job = self._job(product, "running")
            self._issue(job, material, 10, product)
            self.books.totals[material, "in_production"] += 10

            def finish(material: Lot = material, product: Lot = product, job: str = job) -> None:
                self._move(product, "PRODUCTION", BIN, 40, "production", production_order=job)
                self.records["production_orders", f"erp/{job}"] = {**self._order_of(job, product), "status": "completed"}
                self.books.totals[material, "in_production"] -= 10
            self._after(self.random.choice((4, 30)), finish)

    def use_contractor(self) -> None:
        for bulk in self._pick(BULKS, 10):
            product = ("SOAP", self._number("X"))
            job = self._job(product, "completed", names_lot=False)
            self._move(bulk, BIN, "SUPPLIER", 10, "transfer", production_order=job)
            self._move(product, "SUPPLIER", BIN, 50, "receipt", production_order=job)
            self.books.products[bulk].add(product)

    def run_weekly_order(self) -> None:
        """One order makes two lots. The first material may be in both, but the second arrives only after the first lot is made."""
        job = self._job(("BALM", ""), "completed", names_lot=False)
        used: list[Lot] = []
        for _ in range(2):
            used.append(("OIL", self._number("W")))
            product = ("BALM", self._number("W"))
            self._move(used[-1], "SUPPLIER", BIN, 8, "receipt")
            self._issue(job, used[-1], 8, product)
            self._move(product, "PRODUCTION", BIN, 40, "production", production_order=job)
            for material in used:
                self.books.products[material].add(product)

    def sort_two_lots(self) -> None:
        for item in PRODUCTS:
            if len(lots := self._pick([item], 10, count=2)) == 2:
                job = self._job((item, ""), "completed", names_lot=False)
                for lot in lots:
                    self._issue(job, lot, 10)
                for lot in lots:
                    self._move(lot, "PRODUCTION", BIN, self.random.randint(8, 10), "production", production_order=job)
                return

    def rework(self) -> None:
        for lot, additive in zip(self._pick(PRODUCTS, 10), self._pick(MATERIALS, 2)):
            product = lot if self.random.random() < 0.5 else (lot[0], self._number("N"))
            job = self._job(product, "completed")
            self._issue(job, lot, 10, product)
            self._issue(job, additive, 2, product)
            self._move(additive, "PRODUCTION", BIN, 1, self.random.choice(("return", "transfer")), production_order=job)
            self._move(product, "PRODUCTION", BIN, 9, "production", production_order=job)

    def pack_sets(self) -> None:
        for first, second in zip(self._pick(["CREAM", "SOAP"], 12), self._pick(["BALM"], 12)):
            gift = ("SET", self._number("G"))
            job = self._job(gift, "completed")
            for content in first, second:
                self._issue(job, content, 12, gift)
            self._move(gift, "PRODUCTION", BIN, 12, "production", production_order=job)
            self.sets[gift] = first, second

    def take_sets_apart(self) -> None:
        if not self.sets:
            self.pack_sets()
        for gift in [one for one in self.sets if self.books.stock[one, BIN] >= 3][-1:]:
            job = self._job((self.sets[gift][0][0], ""), "completed", names_lot=False)
            self._issue(job, gift, 3)
            for content in self.sets[gift]:
                self._move(content, "PRODUCTION", BIN, 3, "production", production_order=job)

    def relabel(self) -> None:
        for lot in self._pick(PRODUCTS, 15):
            self._move(lot, BIN, BIN, 15, "correction", new_lot=self._number("E"))

    def count(self) -> None:
        for lot, is_found in zip(self._pick(ITEMS[:-1], 2, count=2), (False, True)):
            self._move(lot, *(("LOSS", BIN) if is_found else (BIN, "LOSS")), 2, self.random.choice(("count", "correction")))

    def return_to_supplier(self) -> None:
        for lot in self._pick(MATERIALS, 5):
            self._move(lot, BIN, "SUPPLIER", 5, "return")

    def transfer(self) -> None:
        for lot in self._pick(PRODUCTS, 6):
            number = self._number("T")
            self._shipment(number, self._number("TO"), [(lot, 6)])
            if self.random.random() < 0.3:
                self._move(lot, BIN, "DEPOT", 6, "transfer", shipment=number)
                return
            self._move(lot, BIN, "ROAD", 6, self.random.choice(("transfer", "ship")), shipment=number)

            def arrive(lot: Lot = lot, number: str = number) -> None:
                self._move(lot, "ROAD", "DEPOT", 6, "transfer", shipment=number)
            self._after(self.random.choice((2, 30)), arrive)

    def sell(self) -> None:
        for lot in self._pick((*PRODUCTS, "SET"), 5):
            self._deliver(self._order(lot[0], self.random.choice((5, 5, 8))), lot, 5)

    def refuse_delivery(self) -> None:
        for lot in self._pick(PRODUCTS, 10):
            order = self._order(lot[0], 10)
            self._take_back(order, lot, 5, shipment=self._deliver(order, lot, 5), owed_again=True)
            self.books.orders[order][1] -= 5
            if self.random.random() < 0.7:
                self._deliver(order, lot, 5)

    def credit_return(self) -> None:
        for lot in self._pick(PRODUCTS, 5):
            order = self._order(lot[0], 5)
            shipment = self._deliver(order, lot, 5)
            self._take_back(order, lot, 1)
            self._take_back(order, lot, 1, shipment=shipment)

    def correct_departure(self) -> None:
        """The WMS reverses a departure, and books what has really left. It does not send the shipment again."""
        for lot in self._pick(PRODUCTS, 6):
            order, number, left = self._order(lot[0], 6), self._number("S"), self.random.choice((0, 4, 6))
            self._shipment(number, order, [(lot, 6)], customer=self._customer(order))
            self._reverse(self._move(lot, BIN, "CUSTOMER", 6, "ship", order=order, shipment=number))
            if left:
                self._depart(order, number, lot, BIN, left)

    def _number(self, kind: str) -> str:
        self.numbers[kind] += 1
        return f"{kind}{self.numbers[kind]}"

    def _time(self) -> str:
        self.now += datetime.timedelta(minutes=1)
        return f"{self.now:%Y-%m-%dT%H:%M:%SZ}"

    def _after(self, days: int, step: Callable[[], None]) -> None:
        self.later.append((self.now + datetime.timedelta(days=days), step))

    def _pick(self, items: Iterable[str], quantity: int, count: int = 1) -> list[Lot]:
        lots = [lot for (lot, place), stock in self.books.stock.items() if place == BIN and stock >= quantity and lot[0] in items]
        return self.random.sample(lots, min(count, len(lots)))

    def _move(self, lot: Lot, source: str, target: str, quantity: int, reason: str, **more: str | bool) -> Json:
        new = (lot[0], str(more.get("new_lot", lot[1])))
        self.books.stock[lot, source] -= quantity
        self.books.stock[new, target] += quantity
        self.books.totals[lot, "written_off"] += quantity * (target == "LOSS")
        for one in lot, new:
            self.books.products.setdefault(one, set())
        self.books.products[lot].add(new)
        move = {"move": self._number("M"), "item": lot[0], "lot": lot[1], "from": source, "to": target, "quantity": str(quantity),
                "unit": "C62", "reason": reason, "time": self._time(), **more}
        self.messages.append(("wms_move", move))
        return move

    def _reverse(self, move: Json) -> None:
        references = {name: move[name] for name in ("order", "shipment") if name in move and self.random.random() < 0.5}
        self._move((move["item"], move["lot"]), move["to"], move["from"], int(move["quantity"]),
                   self.random.choice((move["reason"], "correction")), reverses=move["move"], **references)

    @staticmethod
    def _order_of(job: str, product: Lot) -> Json:
        return {"order": job, "item": product[0], "quantity": "60", "unit": "C62", **({"lot": product[1]} if product[1] else {})}

    def _job(self, product: Lot, status: str, names_lot: bool = True) -> str:
        job = self._number("WO")
        self.records["production_orders", f"erp/{job}"] = {**self._order_of(job, (product[0], product[1] * names_lot)), "status": status}
        return job

    def _issue(self, job: str, material: Lot, quantity: int, product: Lot | None = None) -> None:
        self._move(material, BIN, "PRODUCTION", quantity, "consumption", production_order=job)
        if product:
            self.books.products.setdefault(product, set())
            self.books.products[material].add(product)

    def _make(self, item: str, materials: list[Lot]) -> None:
        if not materials:
            return
        product, is_backflushed = (item, f"{self.now:%y%j}"), self.random.random() < 0.4
        job = self._job(product, "completed", names_lot=self.random.random() < 0.5)
        if is_backflushed:
            self._move(product, "PRODUCTION", BIN, 60, "production", production_order=job)
        for material in materials:
            unused = 0 if is_backflushed else self.random.choice((0, 2))
            self._issue(job, material, 10 + unused, product)
            if unused:
                self._move(material, "PRODUCTION", BIN, unused, self.random.choice(("return", "transfer")), production_order=job)
        if not is_backflushed:
            self._move(product, "PRODUCTION", BIN, 60, "production", production_order=job)
        if self.random.random() < 0.5:
            consumed = [{"item": lot[0], "lot": lot[1], "quantity": "10", "unit": "C62"} for lot in materials]
            self.messages.append(("mes_report", {"id": self._number("P"), "order": job, "good": "60", "unit": "C62", "lot": product[1],
                                                 "consumed": consumed, "time": self._time()}))

    def _order(self, item: str, quantity: int) -> str:
        order = self._number("SO")
        self.records["orders", f"erp/{order}"] = {
            "order": order, "status": "confirmed", "customer": f"C-{self.random.randint(1, 12)}",
            "lines": [{"line": "1", "item": item, "quantity": str(quantity), "unit": "C62"}]}
        self.books.orders[order] = [quantity, 0]
        return order

    def _customer(self, order: str) -> str:
        return str(self.records["orders", f"erp/{order}"]["customer"])

    def _shipment(self, number: str, order: str, lines: list[tuple[Lot, int]], **more: str) -> None:
        head = {"shipment": number, "order": order, "state": "shipped", "time": self._time(), **more}
        self.messages.append(("wms_shipment", {**head, "lines": [
            {"line": line, "item": lot[0], **({} if lot == PALLETS else {"lot": lot[1]}), "location": BIN, "quantity": str(quantity),
             "unit": "C62"} for line, (lot, quantity) in enumerate(lines, 1)]}))

    def _depart(self, order: str, shipment: str, lot: Lot, source: str, quantity: int) -> None:
        self._move(lot, source, "CUSTOMER", quantity, "ship", order=order, shipment=shipment)
        self.books.sales[lot, self._customer(order), "shipped"] += quantity
        self.books.orders[order][1] += quantity

    def _deliver(self, order: str, lot: Lot, quantity: int) -> str:
        number, lines, source = self._number("S"), [(lot, quantity)], self.random.choice((BIN, "DOCK"))
        if source != BIN:
            self._move(lot, BIN, source, quantity, "pick", order=order, shipment=number)
        self._depart(order, number, lot, source, quantity)
        if self.random.random() < 0.5:
            lines.append((PALLETS, 1))
            self._move(PALLETS, BIN, "CUSTOMER", 1, "ship", order=order, shipment=number)
        self._shipment(number, order, lines, **({"customer": self._customer(order)} if self.random.random() < 0.7 else {}))
        return number

    def _take_back(self, order: str, lot: Lot, quantity: int, **more: str | bool) -> None:
        self._move(lot, "CUSTOMER", BIN, quantity, "return", order=order, **more)
        self.books.sales[lot, self._customer(order), "returned"] += quantity
