"""The example definition of the WMS (config/examples/adapters/postgres) on a real staging schema, through the hub: moves, shipments,
receipts and counts become records, orders and the rest become rows of wms_in, once, though the node is killed. The MES of the other
example is there too, for what goes from one to the other."""
import argparse
import json
import unittest

from tests.system.examples.examples_test import SAMPLES, Node
from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.mosquitto.plant import Mes
from tests.system.integration.postgres.server import PostgresServer
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
MOVES = 200


class ExampleTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = PostgresServer()
        cls.addClassCleanup(cls.server.stop)
        cls.server.start()
        cls.server.create("wms")
        cls.sql = cls.server.connect("wms", autocommit=True)
        cls.addClassCleanup(cls.sql.close)
        directory = scratch.make("examples")
        cls.addClassCleanup(scratch.remove, directory)
        shipped = "host=wms-db.example.com dbname=wms user=hub sslmode=verify-full passfile=/etc/mainstay/wms.pgpass"
        cls.broker = Broker()
        cls.addClassCleanup(cls.broker.stop)
        cls.broker.start()
        cls.mes = Mes(cls.broker.port)
        cls.addClassCleanup(cls.mes.stop)
        often = [(f'name = "{name}"\n', f'name = "{name}"\nevery = "1s"\nsettle = "500ms"\n') for name in ("locations", "stock")]
        cls.node = Node(directory, {"wms": [(shipped, cls.server.conninfo("wms")), *often], "mes": cls.broker.in_example()}, OPTIONS.build,
                        "[mp]*")
        cls.addClassCleanup(cls.node.cluster.stop)
        wait_until(lambda: cls.node.hub.ask("/v1/collections/orders") and cls.node.hub.ask("/v1/collections/lot_status"), 30,
                   "the canonical collections declared")

    def rows(self, text, *values):
        cursor = self.sql.cursor()
        cursor.execute(text, values)
        return cursor.fetchall() if cursor.description else []

    def sample(self, name):
        document = json.loads((SAMPLES / "postgres" / f"wms_{name}.json").read_text(encoding="utf-8"))
        document.pop("_record", None)
        if name == "order":  # The sample shipment fulfills one of these orders.
            document["lines"][0].update(item="BOLT-8", quantity="12")
        return document

    def say(self, table, message, document):
        self.rows(f"insert into wms_out.{table} (message_id, subject, document) values (%s, %s, %s)", message, message,
                  json.dumps(document))

    def test_what_the_wms_says_becomes_records(self):
        before = self.node.hub.ask("/v1/collections/stock_moves")["records"]
        for number in range(MOVES):
            self.say("moves", f"M-{number}", {**self.sample("move"), "move": f"M-{number}"})
        for kind in ("shipment", "receipt", "count"):
            self.say(f"{kind}s", f"{kind}-1", self.sample(kind))
        self.node.cluster.kill(1)
        self.node.cluster.start_node(1)
        for path in ("shipments/wms/S-17", "receipts/wms/R-1", "stock_observations/wms/C-9"):
            self.node.wait_record(path)
        wait_until(lambda: self.node.hub.ask("/v1/collections/stock_moves")["records"] == before + MOVES, 30,
                   lambda: f"moves: {self.node.story()}")
        self.assertEqual({(row["location"], float(row["quantity"])) for row in self.node.hub.balances() if row["item"] == "BOLT-8"},
                         {("A-01", -12.0 * MOVES), ("CUSTOMER", 12.0 * MOVES)})
        wait_until(lambda: self.rows("select count(*) from wms_out.moves where consumed_at is null") == [(0,)], 20, "moves marked")
        self.assertEqual(self.node.hub.letters(), {})

    def test_a_level_of_the_beginning_is_compared_lot_by_lot(self):
        def differing():
            return {row["key"]: row["kind"] for row in self.node.hub.records("hub-discrepancies").values()
                    if row["name"] == "stock" and row["state"] == "open" and row["key"].startswith("NUT-8")}
        self.rows("insert into wms_out.levels (item, lot, location, quantity, unit) values ('NUT-8', 'L1', 'A-02', 5, 'C62'), "
                  "('NUT-8', 'L2', 'A-02', 7.5, 'C62')")
        self.assertEqual([self.rows("select wms_out.tell_opening_stock('2026-11-01 08:00:00.5+08')") for _ in range(2)], [[(2,)]] * 2)
        wait_until(lambda: self.node.hub.records("hub-reconciliations").get("wms/stock", {}).get("equal") == 2, 30,
                   self.node.story)
        self.rows("update wms_out.levels set quantity = 12.5 - quantity where item = 'NUT-8'")
        wait_until(lambda: differing() == {"NUT-8/L1/A-02/C62": "differs", "NUT-8/L2/A-02/C62": "differs"}, 30, differing)
        self.assertEqual(self.node.hub.letters(), {})

    def test_a_result_of_the_laboratory_holds_its_lot_in_the_wms_until_somebody_decides(self):
        def say(run, verdict, **more):
            result = {"id": f"Q-{run}", "lot": "L1", "item": "A", "characteristic": "length", "run": run, "value": "20.11", "unit": "MMT",
                      "verdict": verdict, "time": "2026-11-28T09:00:00Z", **more}

            def is_taken():  # said again until it is: the hub may not listen yet
                self.mes.client.publish("mes/line1/quality", json.dumps(result), 1)
                return f"mes/Q-{run}" in self.node.hub.records("quality_results")
            wait_until(is_taken, 30, lambda: f"result {run} in the hub: {self.node.story()}")

        def holds():
            return [status for status, in self.rows("select document ->> 'status' from wms_in.holds where subject = 'L1' order by id")]
        wait_until(self.mes.client.is_connected, 10, "the MES is connected")
        say(1, "hold")
        wait_until(lambda: holds() == ["hold"], 30, lambda: f"the hold: {self.node.story()}")
        say(2, "passed")
        say(3, "passed", disposition="released", signed_by="QM")
        wait_until(lambda: holds() == ["hold", "released"], 30,
                   lambda: f"the release, by the decision and not by the retest: {self.node.story()}")

    def test_orders_become_rows_of_the_wms_once(self):
        for number in range(20):
            self.node.put("orders", f"erp/SO-{number}", {**self.sample("order"), "order": f"SO-{number}"})
        wait_until(lambda: self.rows("select 1 from wms_in.orders"), 30, lambda: f"an order: {self.node.story()}")
        self.node.cluster.kill(1)
        self.node.cluster.start_node(1)
        wait_until(lambda: self.rows("select count(*) from wms_in.orders") == [(20,)], 60, lambda: f"orders: {self.node.story()}")
        # What does not concern the warehouse is not sent; what does is, once.
        for number in range(20):
            order = {**self.sample("order"), "order": f"SO-{number}", "status": "released", "extension": {"shipment_state": "waiting"}}
            self.node.put("orders", f"erp/SO-{number}", {**order, "customer": "D"} if number == 7 else order)
        self.node.put("orders", "erp/SO-8", {**self.sample("order"), "order": "SO-8", "status": "cancelled"})
        wait_until(lambda: self.rows("select message_id from wms_in.changes") == [("order/SO-8/2",)], 30,
                   lambda: f"a change: {self.node.story()}")
        wait_until(lambda: self.node.hub.open() == {"letters": 0, "effects": 0}, 60, "nothing open")
        self.assertEqual(sorted(self.rows("select message_id from wms_in.orders")),
                         sorted([("order/SO-7/2",), *((f"order/SO-{number}/1",) for number in range(20))]))
        self.say("answers", "A-1", self.sample("answer") | {"answers": "order/SO-8/2"})
        self.assertEqual(self.node.wait_record("order_responses/wms/SO-8/2")["answer"], "refused")

    def test_master_data_expected_deliveries_and_decisions_become_rows_of_the_wms(self):
        self.node.put("items", "erp/BOLT-8", {"item": "BOLT-8", "unit": "C62"})
        for code, parent in (("WH", None), ("Z-1", "WH"), ("Z-1-01", "Z-1")):
            place = {"location": code, "type": "zone", "status": "active", "origin": {"system": "erp"}}
            self.node.put("locations", f"erp/{code}", {**place, "parent": parent} if parent else place)
        self.node.put("locations", "mes/press", {"location": "press", "type": "machine", "origin": {"system": "mes"}})
        self.node.put("purchase_orders", "erp/PO-1", {"order": "PO-1", "status": "released", "lines": [
            {"line": "1", "item": "BOLT-8", "quantity": "5", "unit": "C62"}]})
        self.say("counts", "C-10", {**self.sample("count"), "count": "C-10"})
        count = self.node.wait_record("stock_observations/wms/C-10")
        self.node.put("stock_observations", "wms/C-10", {**count, "status": "approved"})
        for table, keys in {"items": ["item/BOLT-8/1"], "locations": ["location/WH/1", "location/Z-1-01/1", "location/Z-1/1"],
                            "receipts": ["purchase/PO-1/1"], "decisions": ["count/C-10/1"]}.items():
            wait_until(lambda table=table, keys=keys: sorted(key for key, in self.rows(f"select message_id from wms_in.{table}")) == keys,
                       30, lambda: f"{table}: {self.node.story()}")
        # The warehouse has all but one of the places, and one that is blocked: both are named.
        self.rows("insert into wms_out.locations (code, parent, state) values ('WH', null, 'active'), ('Z-1', 'WH', 'blocked')")
        wait_until(lambda: {row["key"]: row["kind"] for row in self.node.hub.records("hub-discrepancies").values()
                            if row["name"] == "locations"} ==
                   {"erp/Z-1": "differs", "erp/Z-1-01": "missing_there"}, 60, lambda: f"both differences: {self.node.story()}")


if __name__ == "__main__":
    run_tests(OPTIONS)
