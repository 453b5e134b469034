"""Compares the hub's answers, and what the partners have, with Tryton's books.

A difference is excused only by a dead letter, a notice or a gap that names a faulty document, and only by its quantity. Each faulty
document must be named, and no other may be. Otherwise, a hub that refuses everything would pass."""
import collections
import itertools
import json
import re
import urllib.parse
from decimal import Decimal

from tests.system.flows.reports import named_by_letter, names_in

from .books import figures_of_tryton
from .month import MONTH_END, ZONES
from .story import SIZES, SUPPLIERS

Report = collections.namedtuple("Report", "text names lot quantity", defaults=(None, None))
Finding = collections.namedtuple("Finding", "kind text")


def in_base_unit(row, field="quantity"):
    return Decimal(row[field] or 0) * SIZES[row["unit"]]


def differences(found, expected, faults):
    for figure in sorted(found.keys() | expected.keys()):
        excused = map(sum, itertools.product(*((0, fault.shifts[figure]) for fault in faults if figure in fault.shifts)))
        if found[figure] - expected[figure] not in excused:
            yield Finding(figure[0], f"{' '.join(figure[1:])}: {float(found[figure]):g} instead of {float(expected[figure]):g}")


class Judge:
    def __init__(self, month):
        self.month, self.plant, self.letters = month, month.plant, month.plant.hub.letters()
        self.reports = [Report(f"dead letter {key}: {letter['reason']}", named_by_letter(letter)) for key, letter in self.letters.items()]
        self.reports += [Report(f"notice {one}", names_in(one["document"])) for one in self.plant.notices()]
        self.named = set().union(*(report.names for report in self.reports))
        self.figures = collections.Counter()
        for part in (self._stock, self._orders, self._recalls, self._partners):
            for figure, quantity in part():
                self.figures[figure] += quantity

    def findings(self):
        faults = self.month.faults
        reported = [fault for fault in faults if any(fault.document in report.names for report in self.reports)]
        found = list(differences(self.figures, figures_of_tryton(self.month), reported))
        for fault in faults:
            if fault not in reported or (not fault.remainder and fault.document not in self.named):
                found.append(Finding("unreported", fault.document))
            found += [Finding("no gap", f"the recall of {lot} omits {fault.document}") for lot in fault.incomplete
                      if not any(report.lot == lot and fault.document in report.names and fault.remainder in (None, report.quantity)
                                 for report in self.reports)]
        faulty = {fault.document for fault in faults} | {f"erp/{fault.order}" for fault in faults}
        found += {Finding("false report", report.text) for report in self.reports if faulty.isdisjoint(report.names)}
        if warehouse := self.plant.warehouse:  # Tryton learns from the hub, and could share its mistake.
            levels = {("warehouse", item, place, warehouse.units[item]): quantity for (item, place), quantity in warehouse.levels().items()}
            stock = {("warehouse", *figure[1:]): quantity for figure, quantity in self.figures.items() if figure[0] == "stock"}
            found += differences(collections.Counter(stock), collections.Counter(levels), [])
        return found if found or faults else self._discrepancies()

    def _discrepancies(self):
        """The examples' reconciliations must agree. The WMS lists no locations, and the floor lacks Tryton's demo stock and jobs."""
        self.plant.command("reconcile", "erp", *["depot"] * bool(self.plant.warehouse and self.month.having("daily-files")))
        return [Finding("discrepancy", json.dumps(row)) for row in self.plant.hub.records("hub-discrepancies").values()
                if row["state"] == "open" and row["name"] not in ("locations", "jobs")
                and not (self.plant.warehouse and re.search(r"(PUMP|VALVE|HOUSING|SEAL|BRASS)-1\b", row["key"]))]

    def _ask(self, question, **query):
        if question == "stock":
            query["units"] = "base"
        answer = self.plant.hub.ask(f"/v1/{question}?{urllib.parse.urlencode(query)}")
        assert answer["complete"] == (not answer["gaps"]), answer
        past = [gap for gap in answer["gaps"] if (gap["code"], gap["names"]) == ("opening_lots", [query.get("lot")])]
        if question == "recall" and bool(past) != any(lot == query["lot"] for _, lot, _ in self.month.all("opening")):
            self.reports.append(Report(f"the recall of {query['lot']} is wrong about opening stock", set()))
        if not self.month.faults and (answer["remainders"] if past else not answer.get("balanced", True)):
            self.reports.append(Report(f"the recall of {query['lot']} is not balanced", set()))
        for gap in (gap for gap in answer["gaps"] if gap not in past):
            for name in gap["names"] + ["others"] * (not gap["names"] or gap["text"].endswith(" and others.")):
                text = f"gap {gap['code']} of {question}: {name}"
                self.reports += [Report(f"{text}: {row}", names_in(row["document"]), query.get("lot"), in_base_unit(row))
                                 for row in answer.get("remainders", ()) if (row["code"], row["lot"]) == (gap["code"], name)] or [
                    Report(text, named_by_letter(self.letters[name]) if name in self.letters else names_in(name), query.get("lot"))]
        return answer

    def _stock(self):
        for item in self.month.all("items"):
            for row in self._ask("stock", item=item.code)["rows"]:
                yield ("stock", row["item"], row["location"], row["unit"]), Decimal(row["quantity"])
            for zone in () if self.plant.warehouse else ZONES:
                for row in self._ask("stock", item=item.code, by="item,lot,location", at=f"{MONTH_END:%Y-%m}", zone=zone)["rows"]:
                    yield ("month end", zone, row["lot"], row["location"]), Decimal(row["quantity"])

    def _orders(self):
        for customer in self.month.all("customers"):
            for order in self._ask("orders", customer=customer)["rows"]:
                if order["is_open"] or order["progress"] not in ("shipped", "closed"):
                    yield ("progress", order["order"], order["progress"]), 1
                for line, field in itertools.product(order["lines"], ("shipped", "open")):
                    yield (field, order["order"], line["line"]), in_base_unit(line, field)

    def _recalls(self):
        for lot in (lot for item in self.month.all("items") for lot in item.lots):
            answer = self._ask("recall", lot=lot)
            for row in answer["rows"]:
                if row["status"] in ("shipped", "delivered"):
                    yield ("recall", lot, row["customer"], row["lot"]), in_base_unit(row)
            for customer in answer["customers"]:
                for row in customer.get("totals", ()):
                    yield ("recall total", lot, customer["customer"], row["item"]), Decimal(row["shipped"])
            for row in answer.get("totals", ()):
                yield ("returned", lot, row["lot"]), Decimal(row["returned"])
                if row["lot"] == lot:
                    yield ("on hand", lot), Decimal(row.get("on_hand", 0))

    def _partners(self):
        month, plant = self.month, self.plant
        for pick in (pick for shipment in month.all("shipments") + month.all("earlier") for pick in shipment.picks):
            yield ("picked", pick.order.number, str(pick.line.id)), pick.quantity
        for order in month.all("orders") + month.all("web_orders"):
            for line in order.lines if order.web_number else ():
                yield ("ordered in the shop", order.web_number, line.item.code), line.quantity
        for notice in {(one["shipment"], one["number"]): one for one in map(json.loads, plant.files_sent("shop"))}.values():
            for line in notice.get("lines", ()):  # The shop orders in base units.
                yield ("told to the shop", notice["number"], line["sku"]), Decimal(line["qty"])
        for supplier in SUPPLIERS:
            for number in set(re.findall(r"BEG\*\w+\*\w+\*([\w-]+)", "".join(plant.files_sent(supplier.lower())))):
                yield ("told to a supplier", supplier, number), 1
        for order in map(plant.warehouse.order, plant.warehouse.orders()) if plant.warehouse else ():
            for line in order["lines"] if order["customer"] in month.all("customers") else ():
                yield ("told to the WMS", order["order"], line["line"]), in_base_unit(line)
