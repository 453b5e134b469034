"""The examples of durable actors on real nodes."""
import argparse
import json
import os
import pathlib
import shutil
import threading
import time
import unittest
from http.server import ThreadingHTTPServer

from clients.actor.examples.order.carrier.mock_carrier import Carrier
from clients.demo.hub_view import HubView
from clients.demo.shop import EXAMPLES, install_example
from tests.system.docs_commands.docs_commands import commands, execute, plain_environment
from tests.system.lab import scratch
from tests.system.lab.backups import time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.records.harness import mainstay

OPTIONS = argparse.Namespace(build="build/check")
SECONDS = 60 * SLOWNESS


class ExamplesTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("examples"))).resolve()
        self.services, self.adapters = self.place / "services", self.place / "adapters"
        self.services.mkdir()
        self.adapters.mkdir()

    def start(self, nodes=1, **more):
        directories = {"services.directory": str(self.services), "adapters.directory": str(self.adapters)}
        self.cluster = Cluster(self.place / "cluster", nodes, OPTIONS.build, directories, **more)
        self.addCleanup(self.cluster.stop)
        self.cluster.start(SECONDS)

    def start_carrier(self):
        """Returns a copy of the installed directory, in which the adapter has the mock's port."""
        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Carrier))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        copy = shutil.copytree(EXAMPLES.parent, self.place / "installed")
        definition = copy / "examples/order/carrier/carrier.toml"
        definition.write_text(definition.read_text().replace("8099", str(server.server_port)))
        return copy

    def test_orders_ship_or_are_compensated_while_a_node_is_lost(self):
        shutil.copytree(self.start_carrier() / "examples/order/carrier", self.adapters, dirs_exist_ok=True)
        install_example("order", self.services)
        self.start(3, token="bootstrap-token")

        def connect(token):
            return self.enterContext(mainstay.Client(self.cluster.endpoints, token=token, timeout=SECONDS))
        admin = connect("bootstrap-token")
        shop, manager = (connect(admin.make_token(name, calls=[grant]).secret)
                         for name, grant in (("shop", "order/place"), ("manager", "order/approve")))
        for name in ("payments", "refunds", "blocked_items", "bookings", "booking_results"):
            self.cluster.declare(name)
        self.cluster.declare("lot_stock", **json.loads((EXAMPLES / "order/lot_stock.json").read_text()))
        stock = admin.ledger("lot_stock")
        for lot in ("L1", "L2"):
            stock.post(mainstay.Entry(lot, 6, {"item": "GLUE", "lot": lot}, {"location": "SUPPLIER"}, {"location": "STORE"}))
        admin.call("credit", "C", "set_limit", {"amount": 2000})

        def reaches(key, status):
            orders = admin.collection("order")
            wait_until(lambda: orders.get(key).value["status"] == status, SECONDS, lambda: f"{status}: {orders.get(key)}")
            return orders.get(key).value
        for key, quantity, amount, postcode, status in (("A", 7, 1400, "200120", "approving"), ("B", 2, 400, "none", "booking"),
                                                        ("C", 2, 400, "200120", "rejected")):
            shop.call("order", key, "place", dict(item="GLUE", quantity=quantity, amount=amount, customer="C", postcode=postcode))
            reaches(key, status)
        self.assertRaises(mainstay.Forbidden, shop.call, "order", "A", "approve")
        self.cluster.kill(admin.actor("order", "A")["node"])
        manager.call("order", "A", "approve")
        shipped = reaches("A", "shipped")
        self.assertEqual((shipped["approved_by"]["name"], shipped["tracking"]), ("manager", "TRACK-A"))
        letter = wait_until(lambda: self.cluster.run_tool("flow", "dead-letters", "carrier", "--json"), SECONDS, "the carrier rejects B")
        reaches("B", "booking")
        self.cluster.run_tool("flow", "discard", "carrier", json.loads(letter)["letter"])
        reaches("B", "rejected")
        wait_until(lambda: admin.actor("credit", "C")["state"]["held"] == {"A": 1400}, SECONDS, "the credit of B is released")
        found = {(one.dimensions["location"], one.dimensions["lot"]): one.quantity for one in stock.balances() if one.quantity > 0}
        self.assertEqual(found, {("CUSTOMER", "L1"): 6, ("CUSTOMER", "L2"): 1, ("STORE", "L2"): 5})

    def test_the_page_works_as_typed(self):
        self.start()
        (self.place / "build").symlink_to(self.cluster.build / "tests/system/actor_examples/allocator")
        environment = {**plain_environment(), "PATH": f"{self.cluster.tool.parent}:{os.environ['PATH']}", "SERVICES": str(self.services),
                       "ADAPTERS": str(self.adapters), "MAINSTAY_ENDPOINTS": self.cluster.endpoint(1)}
        installed = [("/usr/share/mainstay/actor", str(self.start_carrier()))]
        for command, expected in commands(pathlib.Path("docs/actor-examples.md").read_text(encoding="utf-8")):
            self.assertIsNone(execute(command, expected, self.place, environment, SECONDS, installed), command)

    def test_signals_that_waited_count_in_their_own_periods(self):
        install_example("machine", self.services)
        definition = self.services / "actors/machine.toml"
        definition.write_text(definition.read_text(encoding="utf-8").replace("3600", "1").replace("= 60", "= 3600"), encoding="utf-8")
        self.start()
        hub = HubView(self.cluster.endpoints)
        for name in ("machine_signals", "machine_oee"):
            self.cluster.declare(name)

        def signal(status, good):
            self.cluster.run_tool("put", "machine_signals", "M1", json.dumps({"status": status, "good": good, "scrap": 0}))
            return time_of(hub.ask("/v1/collections/machine_signals/records/M1/history")["versions"][0]["time"])
        wait_until(lambda: signal("stopped", 0) and hub.records("machine"), SECONDS, "the actor follows the signals", pause=0.3)
        self.cluster.run_tool("service", "pause", "machine")
        began = signal("running", 0)
        wait_until(lambda: time.time() > began + 3, SECONDS, "three periods pass")
        ended = signal("stopped", 2)
        self.cluster.run_tool("service", "resume", "machine")
        wait_until(lambda: any(period["good"] for period in hub.records("machine_oee").values()), SECONDS, "the parts are reported")
        periods = hub.records("machine_oee").values()
        self.assertEqual(round(1000 * (ended - began)), sum(period["running_ms"] for period in periods), periods)
        self.assertEqual(1000, max(period["planned_ms"] for period in periods), periods)


if __name__ == "__main__":
    run_tests(OPTIONS)
