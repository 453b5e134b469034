"""Feeds months of a correct, generated plant through the mappings of the WMS and MES guides, and compares the answers with its books.
In each month, one message is first held as a dead letter. A recall must then name every customer, or be incomplete.

    python3 -m tests.system.answers.generated_test --build DIR
    MAINSTAY_PLANT_SEEDS=1-50 python3 -m tests.system.answers.generated_test --build DIR
"""
import collections
import contextlib
import json
import os
import pathlib
import random
import shutil
import unittest
import urllib.parse

from tests.system.answers.cosmetics import MATERIALS, PALLETS, PLACES, Cosmetics
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.contracts import declared_type
from tests.system.lab.process import wait_until
from tests.system.records.harness import OPTIONS

EXAMPLES = pathlib.Path("config/examples/adapters")
SYSTEMS = {"wms": ["postgres/wms_place", "postgres/wms_move", "postgres/wms_shipment"], "mes": ["mqtt/mes_report"]}
MONTHS = 3


def seeds():
    first, _, last = os.environ.get("MAINSTAY_PLANT_SEEDS", "3-5").partition("-")
    return range(int(first), int(last or first) + 1)


def garbled(message):
    return json.loads(json.dumps(message).replace('"quantity": "', '"quantity": "about '))


class Hub(contextlib.ExitStack):
    """One node. The messages travel as files, so that no database or broker is needed."""

    def start(self):
        self.directory = pathlib.Path(scratch.make("generated")).resolve()
        self.callback(scratch.remove, self.directory)
        self.files, self.stored = 0, {}
        adapters = self.directory / "adapters"
        adapters.mkdir()
        for system, mappings in SYSTEMS.items():
            for folder in "in", "out":
                (self.directory / system / folder).mkdir(parents=True)
            (adapters / f"{system}.toml").write_text(self.definition(system, mappings))
        for mapping in (*SYSTEMS["wms"], *SYSTEMS["mes"], "postgres/wms_order"):
            shutil.copy(EXAMPLES / f"{mapping}.json", adapters)
        cluster = Cluster(self.directory, 1, OPTIONS.build, {"adapters.directory": str(adapters)})
        self.callback(cluster.stop)
        cluster.start()
        self.http = self.enter_context(contextlib.closing(cluster.client(timeout=60)))
        for file in pathlib.Path("schemas/records").glob("*.json"):
            wait_until(lambda name=file.stem: self.http.request("GET", f"/v1/collections/{name}").status == 200, 60, file.stem)

    def definition(self, system, mappings):
        types = [mapping.partition("/")[2] for mapping in mappings]
        text = f'kind = "file"\n[settings]\ndirectory = "{self.directory / system}"\narrival = "rename"\nidentity = "content_and_time"\n'
        text += "".join(f'[[settings.in]]\ntype = "{one}"\npattern = "{one}-*"\nformat = "ndjson"\nsplit = "row"\n' for one in types)
        if system == "wms":
            for one in "shipping_order", "order_change":
                text += f'[[settings.out]]\ntype = "{one}"\nname = "{one}_{{key}}.json"\nformat = "json"\n'
            text += '[[export]]\ncollection = "orders"\nmapping = "wms_order.json"\ninput = "instruction"\nwhere = {}\n'
        return text + '[source]\npoll = "100ms"\n[source.types]\n' + "".join(
            f'{one} = {declared_type(f"{one}.json", (EXAMPLES / f"{mapping}.json").read_text())}\n'
            for one, mapping in zip(types, mappings))

    def ask(self, path, method="GET", body=None, **query):
        response = self.http.request(method, f"/v1/{path}?{urllib.parse.urlencode(query)}", body and json.dumps(body))
        return response.json() if response.status < 300 else {"error": response.body.decode()}

    def store(self, records):
        """Stores the ERP's new records, and waits until the warehouse has the orders."""
        writes = [{"put": {"collection": collection, "key": key, "value": value}}
                  for (collection, key), value in records.items() if self.stored.get((collection, key)) != value]
        assert "error" not in (outcome := self.ask("transactions", "POST", {"operations": writes})), outcome
        self.stored = dict(records)
        orders = sum(collection == "orders" for collection, _ in records)
        wait_until(lambda: len(list((self.directory / "wms/out").glob("shipping_order_*.json"))) >= orders, 60, "the orders")

    def send(self, messages):
        for kind in dict(messages):
            self.files += 1
            (self.directory / "upload").write_text("".join(json.dumps(one) + "\n" for own, one in messages if own == kind))
            file = (self.directory / "upload").rename(self.directory / kind[:3] / "in" / f"{kind}-{self.files}.ndjson")
            wait_until(lambda file=file: not file.exists(), 60, file.name)

    def letters(self):
        return [(system, one) for system in SYSTEMS for one in self.ask(f"adapters/{system}/letters")["letters"]]

    def discard_letters(self):
        for system, letter in self.letters():
            if letter["direction"] == "in":
                self.ask(f"adapters/{system}/letters/{urllib.parse.quote(letter['letter'], safe='')}/discard", "POST")


def recall(hub, books, lot):
    """The item is left out if the number is unique, so that both forms are tried."""
    is_shared = sum(number == lot[1] for _, number in books.products) > 1
    return hub.ask("recall", lot=lot[1], **({"item": lot[0]} if is_shared else {}))


def nonzero(pairs):
    sums = collections.Counter()
    for name, quantity in pairs:
        sums[name] += int(quantity)
    return {name: quantity for name, quantity in sums.items() if quantity}


def compare_recall(answer, books, lot):
    lots = books.affected_by(lot)
    sales = [(key, quantity) for key, quantity in books.sales.items() if key[0] in lots]
    stock = [(key, quantity) for key, quantity in books.stock.items() if key[0] in lots and key[1] in PLACES]
    totals = [*(((own, field), quantity) for (own, _, field), quantity in sales),
              *(((own, "in_transit" if place == "ROAD" else "on_hand"), quantity) for (own, place), quantity in stock),
              *((key, quantity) for key, quantity in books.totals.items() if key[0] in lots)]
    fields = ("shipped", "returned", "on_hand", "in_transit", "in_production", "written_off")
    yield "gaps", answer["gaps"], []
    yield "lots", set(answer["lots"]), {number for _, number in lots}
    yield ("rows", nonzero((((row["item"], row["lot"]), row["customer"], field), row["quantity"])
                           for field, name in (("shipped", "rows"), ("returned", "returns")) for row in answer[name]), nonzero(sales))
    yield "customers", {row["customer"] for row in answer["customers"]}, {customer for (_, customer, _), _ in sales}
    yield ("totals", nonzero((((row["item"], row["lot"]), field), row.get(field, 0)) for row in answer["totals"] for field in fields),
           nonzero(totals))
    yield ("stock", nonzero((((row["item"], row["lot"]), row["location"]), row["quantity"])
                            for row in answer.get("stock", ()) if "location" in row), nonzero(stock))
    yield ("path", {((row["from_item"], row["from_lot"]), (row["item"], row["lot"])) for row in answer.get("links", ())},
           {(own, product) for own in lots for product in books.products[own] - {own}})


def comparisons(hub, books, month_ends):
    """Yields a subject, the answer and the books' figure."""
    for query, stock in (({}, books.stock), *(({"at": month, "zone": "UTC"}, stock) for month, stock in month_ends.items())):
        answer = hub.ask("stock", by="item,lot,location", **query)
        yield (f"stock {query}", (answer["gaps"], nonzero((((row["item"], row["lot"]), row["location"]), row["quantity"])
                                                          for row in answer["rows"])),
               ([], nonzero((key, quantity) for key, quantity in stock.items() if key[1] in PLACES and key[1] != "ROAD")))
    answer = hub.ask("orders")
    yield "gaps of the orders", answer["gaps"], []
    rows = {row["order"]: (row["is_open"], int(row["lines"][0]["shipped"]), int(row["lines"][0]["open"])) for row in answer["rows"]}
    for order, (ordered, delivered) in books.orders.items():
        yield f"order {order}", rows.get(order), (delivered < ordered, delivered, ordered - delivered)
    for lot in sorted(set(books.products) - {PALLETS}):
        answer = recall(hub, books, lot)
        for name, found, expected in [("error", answer["error"], None)] if "error" in answer else compare_recall(answer, books, lot):
            yield f"recall of {lot}: {name}", found, expected
    yield "dead letters", hub.letters(), []
    yield "notices", [one for system in SYSTEMS for one in hub.ask(f"adapters/{system}/notices")["notices"]], []


def silent_omissions(hub, books, held):
    """Asks for the materials, and for the lots that the held message names."""
    named = json.dumps(held)
    for lot in sorted(lot for lot in books.products if lot[0] in MATERIALS or (f'"{lot[1]}"' in named and lot != PALLETS)):
        answer, lots = recall(hub, books, lot), books.affected_by(lot)
        missing = {customer for own, customer, _ in books.sales if own in lots} - {row["customer"] for row in answer.get("customers", ())}
        if missing and answer.get("complete"):
            yield f"while {named} is held, the recall of {lot} omits {missing}"


def faults_of(seed):
    plant, chance, month_ends, faults = Cosmetics(seed), random.Random(seed), {}, []
    with Hub() as hub:
        hub.start()
        for _ in range(MONTHS):
            month = f"{plant.now:%Y-%m}"
            plant.run_month()
            month_ends[month] = plant.books.stock.copy()
            messages, plant.messages = plant.messages, []
            # Each type of message and each reason of a move is held equally often.
            kinds = collections.defaultdict(list)
            for kind, message in messages:
                if kind != "wms_place":
                    kinds[kind, message.get("reason")].append((kind, message))
            held = chance.choice(chance.choice(list(kinds.values())))
            hub.store(plant.records)
            hub.send([(kind, garbled(message) if message is held[1] else message) for kind, message in messages])
            assert any(letter["direction"] == "in" for _, letter in hub.letters()), held
            faults += silent_omissions(hub, plant.books, held[1])
            hub.discard_letters()
            hub.send([held])
        faults += [f"{subject}: the answer is {found}, but the books have {expected}"
                   for subject, found, expected in comparisons(hub, plant.books, month_ends) if found != expected]
    return faults


class GeneratedPlant(unittest.TestCase):
    def test_the_answers_equal_the_books(self):
        for seed in seeds():
            with self.subTest(seed=seed):
                faults = faults_of(seed)
                self.assertFalse(bool(faults), "\n".join([f"{len(faults)} faults", *(one[:600] for one in faults[:12])]))

    def test_each_seed_has_every_practice(self):
        for seed in seeds():
            plant = Cosmetics(seed)
            for _ in range(MONTHS):
                plant.run_month()
            self.assertEqual([name for name, count in plant.practiced.items() if not count], [], seed)
            self.assertEqual(min(stock for (_, place), stock in plant.books.stock.items() if place in PLACES), 0, seed)


if __name__ == "__main__":
    run_tests(OPTIONS)
