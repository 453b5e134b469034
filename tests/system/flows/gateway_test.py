"""After a restart, the hub tells a carrier's own 404 page from a gateway's 404 in JSON, without any setting."""
import argparse
import json
import pathlib
import unittest

from tests.system.backup.take_over_test import CARRIER, MAPPINGS, Outside, Requests
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import free_ports, wait_until

from .hub_view import HubView

OPTIONS = argparse.Namespace(build="build/check")


class ThroughGateway(Requests):
    def do_GET(self):
        if self.server.is_down:
            self.server.unrouted += 1
            self.answer(404, {"message": "Not Found"})
        elif self.path.rpartition("/")[2] in self.server.shipped:
            self.answer(200, {})
        else:
            self.send_error(404)

    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["order"]
        is_lost = order.startswith("lost") and order not in self.server.orders
        self.server.orders.append(order)
        if not is_lost:
            self.server.shipped[order] += 1
        self.answer(502 if is_lost or self.server.is_down else 201, {})


class GatewayTest(unittest.TestCase):
    def test_every_order_is_shipped_once(self):
        place = pathlib.Path(scratch.make("gateway")).resolve()
        self.addCleanup(scratch.remove, place)
        carrier = Outside(free_ports(1)[0])
        carrier.RequestHandlerClass, carrier.is_down, carrier.unrouted = ThroughGateway, False, 0
        self.addCleanup(carrier.server_close)
        self.addCleanup(carrier.shutdown)
        adapters = place / "adapters"
        adapters.mkdir()
        definition = CARRIER.format(port=carrier.server_port).replace("[effects]", '[effects]\nbackoff_max = "1s"\nbreaker_pause = "1s"')
        (adapters / "carrier.toml").write_text(definition, encoding="utf-8")
        (adapters / "shipment.json").write_text(json.dumps(MAPPINGS["shipment.json"]), encoding="utf-8")
        cluster = Cluster(place / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(adapters)})
        self.addCleanup(cluster.stop)
        cluster.start()
        cluster.declare("sales")
        hub = HubView(cluster.endpoints)

        def sell(order):
            cluster.client().put("sales", order, {"order": order})
            wait_until(lambda: order in carrier.orders, 60, f"the call for {order}")
        sell("lost-1")
        wait_until(lambda: hub.balance_of_effects("carrier")[1] == 1, 60, "the retry of the very first operation")
        carrier.is_down = True
        sell("lost-2")
        sell("booked")
        cluster.kill(1)
        carrier.unrouted = 0
        cluster.start_node(1)
        wait_until(lambda: carrier.unrouted >= 8, 60, "lookups during the outage")
        carrier.is_down = False
        wait_until(lambda: hub.balance_of_effects("carrier")[1] == 3, 60, "all receipts")
        self.assertEqual({"lost-1": 1, "lost-2": 1, "booked": 1}, carrier.shipped)


if __name__ == "__main__":
    run_tests(OPTIONS)
