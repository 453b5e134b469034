"""Plays stories in a plant. Some documents are faulty on purpose, and each such fault says exactly which figures it may change."""
import collections
import dataclasses
import datetime
import itertools
import json
import urllib.parse
import zoneinfo
from collections.abc import Callable

from tests.system.flows.reports import named_by_letter, names_in

from .story import MACHINES, Line, Shipment, written

ZONES = ("America/Chicago", "Pacific/Auckland")
DAY = datetime.timedelta(days=1)
MONTH_END = (datetime.date.today() - 40 * DAY).replace(day=1) - DAY


@dataclasses.dataclass
class Fault:
    document: str
    repair: Callable
    shifts: dict  # By how much each figure may exceed Tryton's.
    order: str = ""  # A gap may name this order too.
    incomplete: tuple = ()  # The lots whose recalls must name the document.
    remainder: object = None  # The quantity that they must give.


def shop_file(order, piece="Stk"):
    rows = [(order.web_number, f"{datetime.date.today():%d.%m.%Y}", order.party, line.item.code, written(line.quantity, line.unit),
             piece if line.unit == "C62" else "kg", "2,00") for line in order.lines]
    return "order_no;date;customer;sku;qty;unit;price\n" + "".join(";".join(row) + "\n" for row in rows)


class Month:
    """What both arrangements share. A subclass moves the goods."""

    def __init__(self, plant, stories):
        self.plant, self.office, self.stories, self.faults = plant, plant.office, stories, []

    def all(self, field):
        return [one for story in self.stories for one in getattr(story, field)]

    def having(self, *traits):
        return [story for story in self.stories if story.has(*traits)]

    def play(self):
        plant, office, late = self.plant, self.office, self.having("late-items")
        self._enter([story for story in self.stories if story not in late])
        office.confirm([story.orders[0] for story in self.having("earlier")])
        office.ship(self.all("earlier"), MONTH_END)
        self.open_warehouse()
        plant.start()
        plant.rest()
        self.go_live()
        with plant.office_hours():
            self._enter(late)
            office.remove_first_lines(self._amended(self.stories))
            office.confirm([order for order in self.all("orders") if not order.web_number])
            office.quote(self.all("purchases"), "purchase.purchase")
            office.confirm(self.all("purchases"), "purchase.purchase")
            self.job_ids = office.plan(self.all("jobs"), with_lots=not plant.warehouse)
        self._order_in_shop()
        self.move_goods()
        plant.rest()
        if self.having("ignored", "returned"):
            with plant.office_hours():
                short = [story.orders[0] for story in self.having("ignored")]
                office.cancel_shipments(short, ignored=[order.lines[0] for order in short])
                self.take_back()
            plant.rest()

    def repair(self):
        while self.faults:
            self.faults.pop().repair()
        self.plant.rest()

    def open_warehouse(self):
        pass

    def go_live(self):
        pass

    def take_back(self):
        self.office.take_back(self.all("returns"))

    @staticmethod
    def _amended(stories):
        return [story.orders[0] for story in stories if story.has("removed") and not story.has("shop")]

    def _enter(self, stories):
        office = self.office
        office.add_parties([code for story in stories for code in story.customers])
        office.add_items([item for story in stories for item in story.items])
        office.post([office.move(item, lot, quantity, item.other_unit, "LOST", item.bin, MONTH_END - 20 * DAY)
                     for story in stories for item, lot, quantity in story.opening])
        for order in self._amended(stories):
            order.lines.insert(0, Line(order.lines[1].item, 7, "KGM"))
        office.quote([order for story in stories for order in story.orders if not order.web_number])

    def _order_in_shop(self):
        plant, orders = self.plant, [order for order in self.all("orders") if order.web_number]
        plant.upload({f"orders_{order.web_number}.csv": shop_file(order) for order in orders})
        for story in self.having("reused-name"):
            monday, tuesday = story.web_orders
            for text in (shop_file(monday, piece="Rolle"), shop_file(tuesday)):
                plant.upload({"orders_today.csv": text})
            correction = {f"orders_corrected_{story.seed}.csv": shop_file(monday)}
            self.faults.append(Fault(monday.web_number, lambda files=correction: plant.upload(files),
                                     {("ordered in the shop", monday.web_number, story.bolt.code): monday.lines[0].quantity}))
        plant.rest()
        created = self.office.ids_by("sale.sale", "description")
        if missing := [order.web_number for order in orders if order.web_number not in created]:
            raise AssertionError(f"Tryton lacks the orders {missing}: {plant.hub.letters()}")
        self.office.number(orders, [created[order.web_number] for order in orders])


class TrytonMonth(Month):
    """Tryton owns the stock, and the staff post everything there."""

    def move_goods(self):
        office, back_dated = self.office, self.having("back-dated")
        with self.plant.office_hours():
            office.receive(self.all("purchases"))
            office.produce(self.job_ids)
            office.cancel_shipments([shipment.picks[0].order for shipment in self.all("shipments") if shipment.fault == "cancelled"])
            office.ship([one for story in self.stories if story not in back_dated for one in story.shipments])
            office.ship([one for story in back_dated for one in story.shipments], MONTH_END + DAY)
            office.post([office.move(story.bolt, story.bolt.lots[0], 12, story.bolt.other_unit, story.bolt.bin, "LOST", MONTH_END)
                         for story in back_dated])


class WarehouseMonth(Month):
    """The WMS owns the stock. Tryton learns of moves from the hub. For a return, a dead letter asks a clerk to enter it."""

    def __init__(self, plant, stories):
        super().__init__(plant, stories)
        self.warehouse, self._minutes = plant.warehouse, itertools.count()

    def open_warehouse(self):
        if self.having("daily-files"):
            self.plant.connect_depot()
        self.warehouse.units.update({item.code: item.unit for item in self.all("items")})
        for story in self.stories:
            for item, lot, quantity in story.opening:
                gone = sum(pick.quantity for shipment in story.earlier for pick in shipment.picks if pick.lot == lot)
                self._move(story, item, lot, quantity - gone, item.other_unit, "SUPPLIER", item.bin, "opening")

    def go_live(self):
        """The MES has never heard of the demo's jobs that already run in Tryton. A dead letter must name each, and is discarded."""
        plant = self.plant
        running = self.office.rows("production", ["number"], ("state", "=", "running"))
        documents = {f"production_orders/erp/{job['number']}" for job in running}
        if plant.programs:
            self._dismiss_notices({f"{document} (mes-job)" for document in documents})
            return

        def reported():
            return {key: one["id"] for key, one in plant.hub.letters("mes").items() if one["id"] in documents}
        plant.wait(lambda: documents == set(reported().values()), "the dead letters about running jobs")
        for key in reported():
            name = urllib.parse.quote(key.partition("/")[2], safe="")
            assert plant.hub.client.request("POST", f"/v1/adapters/mes/letters/{name}/discard").status < 300

    def _dismiss_notices(self, documents):
        """The previous release reports the running jobs as notices."""
        self.plant.wait(lambda: documents <= {notice["document"] for notice in self.plant.notices()}, "the notices about running jobs")
        for document in documents:
            self.plant.cluster.run_tool("flow", "notices", "mes", "--document", document, "--dismiss")

    def move_goods(self):
        for story in self.stories:
            for order in story.purchases:
                self._receive(story, order)
            for job in story.jobs:
                self._produce(story, job, is_reported=job is story.jobs[0])
            if story.has("called-off"):
                for state in ("picked", "cancelled"):
                    self._tell(story, Shipment(f"OFF-S{story.seed}", story.shipments[0].picks), state)
            for shipment in story.shipments:
                self._ship(story, shipment)
        if self.having("daily-files"):
            self._fill_depot()
        if self.having("cancelled"):
            self.plant.rest()
        for story in self.stories:
            for shipment in story.shipments:
                if shipment.fault:
                    self._spoil(story, shipment)

    def take_back(self):
        super().take_back()
        for story in self.stories:
            for pick, _ in story.returns:
                item = pick.line.item
                move = self._move(story, item, pick.lot, item.step, item.unit, "CUSTOMER", item.bin, "return", order=pick.order.number)
                self.faults.append(Fault(move, lambda name=move: self._close_letters(name, "discard"), {}))

    def _fill_depot(self):
        """The same move on two days, with the stock file of the night between them."""
        def send(move):
            self.plant.upload({"moves.csv": f"{';'.join(move)}\n{';'.join(move.values())}\n"}, "depot")
        bolts = [story.bolt for story in self.having("daily-files")]
        for day in range(2):
            for bolt in bolts:
                with self.warehouse.sql, self.warehouse.sql.cursor() as cursor:
                    self.warehouse.move(cursor, bolt.code, 12, bolt.bin, "STO", "transfer", send=send, lot=bolt.lots[0])
            if day == 0:
                self.plant.rest()
                levels = [{"id": bolt.code, "item": bolt.code, "lot": bolt.lots[0], "location": "STO", "quantity": "12", "unit": "C62"}
                          for bolt in bolts]
                (self.plant.directory / "depot/levels/stock.json").write_text(json.dumps(levels), encoding="ascii")

    def _time(self, story):
        day = MONTH_END if story.has("back-dated") else datetime.date.today() - 3 * DAY
        start = datetime.datetime.combine(day, datetime.time(23), zoneinfo.ZoneInfo(ZONES[story.seed % 2]))
        return (start + datetime.timedelta(minutes=next(self._minutes))).isoformat()

    def _move(self, story, item, lot, quantity, unit, source, target, reason, **more):
        if not story.has("undated"):
            more["time"] = self._time(story)
        with self.warehouse.sql, self.warehouse.sql.cursor() as cursor:
            return self.warehouse.move(cursor, item.code, quantity, source, target, reason, (written(quantity, unit), unit),
                                       lot=lot, **more)

    def _say(self, story, table, name, document):
        with self.warehouse.sql, self.warehouse.sql.cursor() as cursor:
            self.warehouse.say(cursor, table, f"N-{next(self._minutes)}", name, {**document, "time": self._time(story)})

    def _receive(self, story, order):
        (line,), name = order.lines, f"IN-{order.number}"
        item = line.item
        self._move(story, item, item.lots[1], line.quantity, item.unit, "SUPPLIER", item.bin, "receipt", receipt=name)
        self._say(story, "receipts", name, {"receipt": name, "order": order.number, "state": "put_away", "delivery_note": "DN-1", "lines": [
            {"line": 1, "item": item.code, "lot": item.lots[1], "location": item.bin, "quantity": str(line.quantity), "unit": item.unit}]})

    def _produce(self, story, job, is_reported):
        material, lot, product = job.material, job.material.lots[0], job.product
        self._move(story, material, lot, job.used, material.other_unit, material.bin, "PRODUCTION", "consumption",
                   production_order=None if is_reported and story.has("unnamed") else job.number)
        self._move(story, product, job.lot, job.good, "EA", "PRODUCTION", product.bin, "production")
        used = [{"item": material.code, "lot": lot, "quantity": str(job.used), "unit": material.unit}]
        if job.mishap:
            return self._go_wrong(job, {"id": job.number, "order": job.number, "machine": MACHINES[-1], "good": str(job.good),
                                        "lot": job.lot, "consumed": used, "time": self._time(story)})

        def report():
            for machine, consumed in zip(MACHINES, (used, [])):
                self.plant.mes.say({"id": f"{job.number}-{machine}", "order": job.number, "machine": machine, "good": str(job.good),
                                    "lot": job.lot, "consumed": consumed, "time": self._time(story)})
        if is_reported:
            return report()
        shifts = {("stock", material.code, material.bin, material.unit): -job.used, ("stock", product.code, product.bin, "C62"): job.good}
        for pick in (pick for shipment in story.shipments for pick in shipment.picks if pick.lot == job.lot):
            shifts["recall", lot, pick.order.party, job.lot] = shifts["recall total", lot, pick.order.party, product.code] = -pick.quantity
            shifts["returned", lot, job.lot] = -sum(returned is pick for returned, _ in story.returns)
        return self.faults.append(Fault(job.number, report, shifts, incomplete=(lot,), remainder=job.used))

    def _go_wrong(self, job, report):
        """Tryton keeps parts that turn out to be scrap, and the planned material of a short run."""
        say = self.plant.mes.say
        if job.mishap == "spare-machine":
            say({**report, "machine": "Spare"})
            return self.faults.append(Fault(job.number, lambda: say({**report, "version": 2}), {}))
        item, shift = job.material, job.used
        if job.mishap == "regraded":
            say({**report, "good": str(2 * job.good)})
            self.plant.rest()
            item, shift, report = job.product, -job.good, {**report, "scrap": str(job.good), "version": 2}
        say({**report, "state": "finished"})

        def repair():
            ends = ("LOST", item.bin) if shift > 0 else (item.bin, "LOST")
            self.office.post([self.office.move(item, None, abs(shift), item.unit, *ends)])
            self._close_letters(job.number, "discard")
        return self.faults.append(Fault(job.number, repair, {("stock", item.code, item.bin, item.unit): shift}))

    def _tell(self, story, shipment, state, suffix=""):
        """A renumbering WMS counts on from the order's first line, but in its own sequence. It names order lines only where it must."""
        order, lines = shipment.picks[0].order, []
        is_renumbered = story.has("renumbered")
        for number, pick in enumerate(shipment.picks[::-1], order.lines[0].id) if is_renumbered else enumerate(shipment.picks, 1):
            item = pick.line.item
            lines.append({"line": number, "item": item.code, "lot": pick.lot, "location": item.bin, "unit": pick.unit,
                          "quantity": written(pick.quantity, pick.unit) + suffix})
            if not is_renumbered or sum(line.item is item for line in pick.order.lines) > 1:
                lines[-1]["order_line"] = pick.line.id
            if pick.order is not order:
                lines[-1]["order"] = pick.order.number
        self._say(story, "shipments", shipment.name, {"shipment": shipment.name, "order": order.number, "state": state, "lines": lines,
                                                      "reference": order.web_number or "PO-1"})

    def _ship(self, story, shipment):
        name = None if story.has("unnamed") and not shipment.fault else shipment.name
        shipment.moves = [self._move(story, pick.line.item, pick.lot, pick.quantity, pick.unit, pick.line.item.bin, "CUSTOMER", "ship",
                                     order=pick.order.number, shipment=name) for pick in shipment.picks]
        state = "delivered" if story.has("delivered") and shipment.fault != "cancelled" else "shipped"
        self._tell(story, shipment, state, " or so" * (shipment.fault == "garbled"))

    def _spoil(self, story, shipment):
        """Tryton refuses an excess, never hears of a garbled shipment, and keeps one that is cancelled after it was posted."""
        order, sign, shifts = shipment.picks[0].order, -1 if shipment.fault == "cancelled" else 1, collections.Counter()
        (line,), item = order.lines, order.lines[0].item
        shifts["open", order.number, str(line.id)] = -sign * line.quantity
        shifts["progress", order.number, "unshipped"], shifts["progress", order.number, "unknown"] = -sign, 1
        for pick, move in zip(shipment.picks, shipment.moves):
            shifts["stock", item.code, item.bin, item.unit] -= sign * pick.quantity
            for figure in (("shipped", order.number, str(line.id)), ("picked", order.number, str(line.id)),
                           ("recall", pick.lot, order.party, pick.lot), ("recall total", pick.lot, order.party, item.code)):
                shifts[figure] += sign * pick.quantity
            if shipment.fault == "cancelled":
                self._move(story, item, pick.lot, pick.quantity, pick.unit, "CUSTOMER", item.bin, "ship", order=order.number,
                           shipment=shipment.name, reverses=move)
        if shipment.fault == "cancelled":
            self._tell(story, shipment, "cancelled")
        self.faults.append(Fault(shipment.name, lambda: self._repair(story, shipment), shifts, order.number,
                                 tuple(pick.lot for pick in shipment.picks if shipment.fault == "garbled")))

    def _close_letters(self, document, action):
        for key, letter in self.plant.hub.letters().items():
            if document in named_by_letter(letter):
                name = urllib.parse.quote(key.partition("/")[2], safe="")
                answer = self.plant.hub.client.request("POST", f"/v1/adapters/{letter['adapter']}/letters/{name}/{action}")
                assert answer.status < 300, answer.body
        for notice in self.plant.notices():
            if document in names_in(notice["document"]):
                self.plant.cluster.run_tool("flow", "notices", notice["adapter"], "--document", notice["document"], "--dismiss")

    def _repair(self, story, shipment):
        if shipment.fault == "excess":
            self.office.ship([shipment])
        self._close_letters(shipment.name, "replay" if shipment.fault == "excess" else "discard")
        if shipment.fault == "garbled":
            self._tell(story, shipment, "shipped")
        elif shipment.fault == "cancelled":  # The goods leave after all.
            self._ship(story, shipment)


def month_of(plant, stories):
    return (WarehouseMonth if plant.warehouse else TrytonMonth)(plant, stories)
