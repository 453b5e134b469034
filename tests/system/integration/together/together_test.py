"""One plant of real counterparts: the ERP Tryton, a WMS behind PostgreSQL and a MES behind mosquitto, with the example definitions, on
three nodes of which the leader is killed on the way. What became of each flow is read from the counterparts themselves; in the end ERP,
WMS and hub have the same stock, and their reconciliations pass."""
import argparse
import json
import random
import time
import unittest
from decimal import Decimal

from tests.system.examples.examples_test import Node
from tests.system.flows.hub_view import follow
from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.mosquitto.plant import Mes
from tests.system.integration.postgres.server import PostgresServer
from tests.system.integration.together.warehouse import Warehouse
from tests.system.integration.tryton.rpc import Person
from tests.system.integration.tryton.server import HUB_PASSWORD, Erp
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
PLANS = 6  # production orders, half of them while there is no leader
MOVES = 200  # whose delay is measured
UNITS = {"u": "C62", "kg": "KGM"}
# What the line takes for one pump, by the ERP's bill of materials, and where the warehouse has it.
MATERIALS = {"HOUSING-1": (2, "A-01"), "SEAL-1": (4, "A-02"), "BRASS-1": (Decimal("1.5"), "B-01")}
RECONCILED = {"erp/orders", "erp/stock", "wms/stock", "wms/orders", "wms/shipments"}


def tell(text):
    print(f"    {text}", flush=True)


class TogetherTest(unittest.TestCase):
    """The tests are one story, in this order."""

    @classmethod
    def setUpClass(cls):
        cls.erp = cls.enterClassContext(Erp(OPTIONS.build))
        cls.erp.sql("update stock_location set code = 'LOST' where type = 'lost_found'")  # as the guide says: places have codes
        cls.person = Person(cls.erp.url)
        server = PostgresServer()
        cls.addClassCleanup(server.stop)
        server.start()
        server.create("wms")
        cls.warehouse = Warehouse(server, cls.stock_of_erp())
        cls.addClassCleanup(cls.warehouse.sql.close)
        broker = Broker()
        cls.addClassCleanup(broker.stop)
        broker.start()
        cls.mes = Mes(broker.port)
        cls.addClassCleanup(cls.mes.stop)
        directory = scratch.make("together")
        cls.addClassCleanup(scratch.remove, directory)
        shipped = "host=wms-db.example.com dbname=wms user=hub sslmode=verify-full passfile=/etc/mainstay/wms.pgpass"
        often = [(f'name = "{name}"\n', f'name = "{name}"\nevery = "5s"\nsettle = "1s"\n') for name in ("orders", "stock", "shipments")]
        cls.node = Node(directory, {
            "erp": [("http://127.0.0.1:8000/erp/", cls.erp.url), ('poll = "2s"', 'poll = "500ms"'),
                    ('settle = "30s"', 'settle = "5s"\ncall_timeout = "10s"'), *often[:2]],
            "wms": [(shipped, server.conninfo("wms")), *often],
            "mes": broker.in_example()},
            OPTIONS.build, "mqtt postgres tryton", HUB_PASSWORD, nodes=3)
        cls.addClassCleanup(cls.node.cluster.stop)
        cls.hub = cls.node.hub

    # --- as the ERP has it ---

    @classmethod
    def stock_of_erp(cls):
        """{(item, bin): (quantity, unit)}"""
        rows = cls.erp.sql("""select p.code, l.code, round(sum(case when m.to_location = l.id then m.internal_quantity
                else -m.internal_quantity end)::numeric, 4), u.symbol
            from stock_location l join stock_move m on (m.to_location = l.id) <> (m.from_location = l.id) and m.state = 'done'
            join product_product p on p.id = m.product join product_template t on t.id = p.template
            join product_uom u on u.id = t.default_uom where l.type = 'storage' group by 1, 2, 4""").splitlines()
        found = {(item, place): (Decimal(quantity), UNITS[unit]) for item, place, quantity, unit in (row.split("|") for row in rows)}
        return {key: row for key, row in found.items() if row[0]}

    def sold(self):
        """{order: {item: quantity}}"""
        return self.by_first("""select s.number, p.code, sum(l.quantity) from sale_sale s join sale_line l on l.sale = s.id
            join product_product p on p.id = l.product where s.state in ('confirmed', 'processing', 'done') group by 1, 2""")

    def booked(self):
        """{shipment of the WMS: {item: quantity}}, of those that are done; a shipment that was booked twice has twice as much."""
        return self.by_first("""select substr(s.reference, 14), p.code, sum(m.quantity) from stock_shipment_out s
            join stock_move m on m.shipment = 'stock.shipment.out,' || s.id join product_product p on p.id = m.product
            join stock_location t on t.id = m.to_location where s.reference like 'HUB:shipment/%' and s.state = 'done'
            and m.state = 'done' and t.type = 'customer' group by 1, 2""")

    def by_first(self, query):
        found = {}
        for line in self.erp.sql(query).splitlines():
            key, item, quantity = line.split("|")
            found.setdefault(key, {})[item] = float(quantity)
        return found

    def notes(self, about):
        """What was noted at things of a model, in its order; without the reference."""
        return self.erp.sql(f"select split_part(message, E'\\n', 1) from ir_note where resource like '{about},%' order by id").splitlines()

    def used(self, order):
        """{item: quantity} that the ERP has taken for a production order."""
        rows = self.erp.sql(f"""select c.code, sum(m.quantity) from stock_move m join production p on p.id = m.production_input
            join product_product c on c.id = m.product where p.number = '{order}' and m.state = 'done' group by 1""").splitlines()
        return {item: Decimal(quantity) for item, quantity in (row.split("|") for row in rows)}

    def plan(self, count):
        """Production orders that are ready to be made, as the one that is there."""
        waiting = min(self.person.model("production", "search", [["reference", "=", "WAITING"]]))
        for _ in range(count):
            made = self.person.model("production", "copy", [waiting])
            self.person.model("production", "wait", made)

    def planned(self):
        return sorted(self.erp.sql("select number from production where state = 'waiting'").split())

    # --- the others ---

    def jobs(self, command="start"):
        return sorted(job["order"] for job in list(self.mes.jobs.values()) if job["command"] == command)

    def wait(self, ready, seconds, what):
        return wait_until(ready, seconds, lambda: f"{what}: {self.node.story()}")

    def wait_drained(self):
        self.wait(lambda: self.hub.open() == {"letters": 0, "effects": 0}, 90, "nothing open")

    def ask(self, adapter, command, **arguments):
        answer = self.hub.client.request("POST", f"/v1/adapters/{adapter}/{command}", json.dumps(arguments),
                                         {"Content-Type": "application/json", "Idempotency-Key": f"{adapter}-{command}"})
        self.assertIn(answer.status, (200, 201), answer.body)

    def answered(self, adapter, command):
        """What became of it."""
        def ended():
            found = self.hub.records("hub-commands")[f"{adapter}/{adapter}-{command}"]
            return found["state"] in ("done", "failed") and found
        return self.wait(ended, 90, f"the {command} of '{adapter}'")

    # --- the story ---

    def test_1_orders_plans_and_shipments_through_the_death_of_the_leader(self):
        cluster, sold = self.node.cluster, self.sold()
        self.assertGreater(len(sold), 10)
        self.plan(PLANS // 2)
        self.wait(lambda: self.warehouse.orders() == sold, 120, "every order at the WMS")
        self.warehouse.ship(len(sold) // 2)
        self.wait(self.booked, 60, "the first shipment in the ERP")
        leader = cluster.leader()
        cluster.kill(leader)
        began = time.monotonic()
        self.warehouse.ship()
        self.plan(PLANS - PLANS // 2)
        cluster.start_node(leader)
        wanted = {shipment: lines for shipment, (_, lines) in self.warehouse.shipped.items()}
        self.wait(lambda: self.booked() == wanted, 180, "every shipment in the ERP")
        self.wait(lambda: self.jobs() == self.planned(), 60, "jobs")
        self.wait_drained()
        self.assertEqual((self.sold(), self.warehouse.orders(), self.booked()), (sold, sold, wanted))
        self.assertEqual(self.jobs(), self.planned())
        story = self.hub.ask("/v1/trace/S-1")["events"]
        self.assertLessEqual({("received", "erp", "order"), ("acknowledged", "wms", "shipping_order"), ("received", "wms", "shipment"),
                              ("acknowledged", "erp", "shipment")},
                             {(event["what"], event.get("adapter"), event.get("type")) for event in story})
        tell(f"{len(sold)} orders, {len(wanted)} shipments, {len(self.planned())} production orders, the leader killed between: each once; "
             f"all in place {time.monotonic() - began:.1f} s after")

    def test_2_a_cancelled_order_is_answered_and_an_aborted_plan_taken_back(self):
        sale = self.person.find("sale.sale", ("reference", "=", "PO-3"))
        # Confirmed and not processed yet, as it stays for a while where the ERP's `sale_process_after` is set: so long it can be cancelled.
        self.person.model("sale.sale", "write", [sale], {"state": "confirmed"})
        number = self.erp.sql(f"select number from sale_sale where id = {sale}")
        self.wait(lambda: number in self.warehouse.orders(), 60, f"order {number} at the WMS")
        plan = self.planned()[-1]
        self.person.model("production", "cancel", [self.person.find("production", ("number", "=", plan))])
        for button in ("draft", "cancel"):
            self.person.model("sale.sale", button, [sale])
        self.wait(lambda: number not in self.warehouse.orders(), 60, f"order {number} cancelled at the WMS")
        self.warehouse.refuse_change(number)
        self.wait(lambda: self.notes("sale.sale"), 60, "the answer in the ERP")
        self.assertEqual(self.notes("sale.sale"), ["wms: revision 2 refused, picked already"])
        self.wait(lambda: self.jobs("abort") == [plan], 60, "the plan aborted at the MES")

    def test_3_goods_are_received_made_tested_and_scrapped(self):
        bought = self.erp.sql("select number from purchase_purchase where reference = 'BUY-0'")
        self.wait(lambda: bought in self.warehouse.expected(), 60, f"delivery {bought} expected")
        receipt = self.warehouse.receive(bought, "B-01")
        # Nine good pumps and one that is scrap, of the materials for ten; the good ones go where the ERP expects them, then into a bin.
        order, used = self.planned()[0], {item: 10 * each for item, (each, _) in MATERIALS.items()}
        self.warehouse.move_all("consumption", *((item, used[item], place, "PRODUCTION") for item, (_, place) in MATERIALS.items()))
        now = {"lot": "L-1", "time": "2026-11-28T09:00:00Z"}
        self.mes.say({"id": "R-1", "order": order, "good": "9", "scrap": "1", "state": "finished", **now,
                      "consumed": [{"item": item, "quantity": str(quantity), "unit": self.warehouse.units[item]}
                                   for item, quantity in used.items()]})
        self.mes.say({"id": "Q-1", "item": "PUMP-1", "characteristic": "pressure", "run": 1, "value": "8.1", "verdict": "hold", **now})
        self.warehouse.move_all("production", ("PUMP-1", 9, "PRODUCTION", "STO"))
        self.warehouse.move_all("transfer", ("PUMP-1", 9, "STO", "A-01"))
        self.warehouse.move_all("scrap", ("VALVE-1", 3, "A-02", "LOSS"))
        state = f"select state from production where number = '{order}'"
        self.wait(lambda: self.erp.sql(state) == "done", 90, f"production order {order} closed in the ERP")
        self.assertEqual(self.used(order), used)
        made = self.hub.records("production_orders")[f"erp/{order}"]
        self.assertEqual((made["good"], made["scrap"], made["finished"]), ("9", "1", True))
        consumed = {one["item"]: Decimal(one["quantity"]) for one in self.hub.records("production_reports")["mes/R-1"]["consumed"]}
        self.assertEqual(consumed, used)
        query = "select document ->> 'status' from wms_in.holds where subject = 'L-1'"
        held = self.wait(lambda: self.warehouse.rows(query), 60, "the hold")
        self.assertEqual(held, [("hold",)])
        self.wait(lambda: self.notes("stock.lot"), 60, "the verdict in the ERP")
        self.assertEqual(self.notes("stock.lot"), ["hold: pressure"])
        self.wait(lambda: self.erp.sql(f"select state from stock_shipment_in where reference = 'HUB:receipt/{receipt}'") == "done", 60,
                  "the receipt in the ERP")

    def test_4_a_count_is_approved_and_its_difference_booked(self):
        self.warehouse.say_counted("C-1", "HOUSING-1", "A-01", -2)
        count = self.node.wait_record("stock_observations/wms/C-1")
        self.node.put("stock_observations", "wms/C-1", {**count, "status": "approved"})
        self.wait(lambda: self.warehouse.rows("select 1 from wms_in.decisions where subject = 'C-1'"), 60, "the decision")
        name, = self.warehouse.move_all("count", ("HOUSING-1", 2, "A-01", "LOSS"))
        self.wait(lambda: self.erp.sql(f"select state from stock_shipment_internal where reference = 'HUB:move/wms/{name}'") == "done", 60,
                  "the difference in the ERP")

    def test_5_an_order_of_a_shop_becomes_one_of_the_erp_and_is_shipped_once(self):
        customer = self.erp.sql("select code from party_party where name = 'Globe Industrial'")
        self.node.put("orders", "shop/4711", {
            "order": "4711", "status": "confirmed", "customer": customer, "currency": "EUR", "origin": {"system": "shop", "id": "1"},
            "lines": [{"line": "1", "item": "VALVE-1", "quantity": "2", "unit": "C62", "price": "44.50"}]})
        query = "select number from sale_sale where reference = 'HUB:order/shop/4711' and state = 'processing'"
        number = self.wait(lambda: self.erp.sql(query), 60, "the order in the ERP")
        self.wait(lambda: number in self.warehouse.orders(), 60, f"order {number} at the WMS")
        self.assertNotIn("4711", self.warehouse.orders(), "it goes there with the ERP's number only")
        self.assertEqual(self.hub.records("orders")[f"erp/{number}"]["customer_reference"], "4711")
        self.warehouse.ship()
        shipment = max(self.warehouse.shipped, key=lambda name: int(name[2:]))
        self.assertEqual(self.warehouse.shipped[shipment], (number, {"VALVE-1": 2.0}))
        self.wait(lambda: self.booked().get(shipment) == {"VALVE-1": 2.0}, 60, "its shipment in the ERP")
        self.assertEqual(self.hub.records("shipments")[f"wms/{shipment}"]["customer_reference"], "4711", "so the shop knows it")

    def test_6_the_past_is_read_again_while_moves_come_in_at_once(self):
        self.wait_drained()
        effects, orders = self.hub.balance_of_effects(), self.hub.records("orders").keys()
        other = next(node for node in self.node.cluster.ids if node != self.hub.placement()["wms"][0])
        arrived, committed, choose = {}, {}, random.Random(7)
        past = {"erp": "order", "wms": "move"}

        def take(key, _, now):
            arrived[key] = now
            return len(arrived) >= MOVES

        reader = follow(self.node.cluster.endpoint(other), "stock_moves", take)
        for number in range(MOVES):  # there and back: only within the warehouse
            if number == MOVES // 4:
                for adapter, kind in past.items():
                    self.ask(adapter, "backfill", type=kind)
            places = ("A-01", "B-01") if number % 2 == 0 else ("B-01", "A-01")
            name, = self.warehouse.move_all("put_away", ("PUMP-1", 1, *places))
            committed[f"wms/{name}"] = time.monotonic()
            time.sleep(choose.uniform(0, 0.1))
        reader.join(60)
        delays = sorted(arrived[key] - began for key, began in committed.items())
        for adapter in past:
            self.assertEqual(self.answered(adapter, "backfill")["state"], "done")
        self.assertEqual((self.hub.balance_of_effects(), self.hub.records("orders").keys()), (effects, orders), "nothing is done twice")
        tell(f"{MOVES} moves, from the WMS's commit to a reader at another node, while everything is read again: median "
             f"{delays[MOVES // 2] * 1000:.0f} ms, p99 {delays[MOVES * 99 // 100] * 1000:.0f} ms")
        self.assertLess(delays[MOVES * 99 // 100], 1.0 * SLOWNESS)

    def test_7_all_three_have_the_same_stock_and_every_reconciliation_passes(self):
        # Only open orders are reconciled with the WMS, and all others have been shipped.
        self.person.model("sale.sale", "write", [self.person.find("sale.sale", ("reference", "=", "PO-3"))], {"state": "confirmed"})
        self.wait_drained()
        stock = self.warehouse.levels()
        in_hub = {(row["item"], row["location"]): Decimal(row["quantity"]) for row in self.hub.balances() if Decimal(row["quantity"])
                  and row["location"] not in ("SUPPLIER", "CUSTOMER", "PRODUCTION", "LOSS")}
        self.assertEqual(in_hub, stock)
        self.assertEqual({key: quantity for key, (quantity, _) in self.stock_of_erp().items()}, stock)
        self.assertEqual(self.hub.ledger_sum(), 0)

        def verified():
            return {name for name, row in self.hub.records("hub-reconciliations").items()
                    if row["passed"] and row.get("verified_through") and row["accuracy"] == "1" and row["compared"]}
        wait_until(lambda: verified() >= RECONCILED, 60, lambda: "reconciliations: " + json.dumps(
            [self.hub.records("hub-reconciliations"), list(self.hub.records("hub-discrepancies").values())[:5]]))
        tell(f"{len(stock)} levels equal in the ERP, the WMS and the hub; {', '.join(sorted(RECONCILED))} verified")


if __name__ == "__main__":
    run_tests(OPTIONS)
