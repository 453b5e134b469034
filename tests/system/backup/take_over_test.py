"""A cluster is restored as of a moment behind which it had shipped more orders. The counterpart carries out whatever it is told, as often
as it is told, and its own books show every shipment once.

    python3 -m tests.system.backup.take_over_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import threading
import time
import unittest
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from tests.system.flows.hub_view import HubView
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")

SHOP = """kind = "http"
[settings]
url = "http://127.0.0.1:{port}"
[[settings.poll]]
type = "order"
path = "/orders"
paging = "none"
[source]
poll = "100ms"
types = {{order = {{mapping = "order.json", messages = "states", newer = "arrival"}}}}
"""
CARRIER = """kind = "http"
[settings]
url = "http://127.0.0.1:{port}"
[[settings.out]]
type = "shipment"
path = "/shipments/{{key}}"
lookup = "/shipments/{{key}}"
form = "plain"
[effects]
call_timeout = "2s"
settle = "200ms"
[[export]]
collection = "sales"
mapping = "shipment.json"
"""
MAPPINGS = {
    "order.json": {"mapping": "order", "version": 1, "records": [{"collection": "sales", "key": "/id", "value": {"order": "/id"}}]},
    "shipment.json": {"mapping": "shipment", "version": 1,
                      "effects": [{"type": "shipment", "key": "/order", "subject": "/order", "document": {"order": "/order"}}]},
}


class Outside(ThreadingHTTPServer):
    """A shop with orders, and a carrier that ships at every POST."""

    daemon_threads = True

    def __init__(self, port: int) -> None:
        super().__init__(("127.0.0.1", port), Requests)
        self.orders: list[str] = []
        self.shipped: Counter[str] = Counter()
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def sell(self, count: int) -> None:
        self.orders += [f"SO-{len(self.orders) + number}" for number in range(1, count + 1)]


class Requests(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Outside

    def answer(self, status: int, document: object) -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        order = self.path.rpartition("/")[2]
        if self.path == "/orders":
            self.answer(200, [{"id": one} for one in list(self.server.orders)])
        else:
            self.answer(200 if order in self.server.shipped else 404, {"order": order})

    def do_POST(self) -> None:
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["order"]
        self.server.shipped[order] += 1
        self.answer(201, {"order": order})

    def log_message(self, format: str, *args: object) -> None:
        pass


class TakeOverTest(unittest.TestCase):
    def setUp(self) -> None:
        self.place = pathlib.Path(scratch.make("take-over"))
        self.addCleanup(scratch.remove, self.place)
        port = free_ports(1)[0]
        self.outside = Outside(port)
        self.addCleanup(self.outside.server_close)
        self.addCleanup(self.outside.shutdown)
        adapters = self.place / "adapters"
        adapters.mkdir()
        for name, text in (("shop", SHOP), ("carrier", CARRIER)):
            (adapters / f"{name}.toml").write_text(text.format(port=port), encoding="utf-8")
        for name, mapping in MAPPINGS.items():
            (adapters / name).write_text(json.dumps(mapping), encoding="utf-8")
        self.cluster = Cluster(self.place / "cluster", build=OPTIONS.build, options={"adapters.directory": str(adapters.resolve())})
        self.addCleanup(self.cluster.stop)
        self.backups = Backups(self.place, self.cluster)
        self.cluster.start()
        self.client = Client(self.cluster.endpoints)
        self.cluster.declare("sales")

    def ship(self, count: int) -> None:
        """So many more orders, until the records know all shipments."""
        self.outside.sell(count)
        hub = HubView(self.cluster.endpoints)
        wait_until(lambda: hub.balance_of_effects("carrier")[1] == len(self.outside.orders), 60 * SLOWNESS,
                   lambda: f"all shipped: {self.outside.shipped}")

    def test_no_order_is_shipped_twice(self) -> None:
        self.ship(5)
        self.backups.wait_restorable(time.time())
        self.cluster.declare("marks")
        self.client.put("marks", "here", {}, operation="the-rest-is-lost")
        self.ship(5)
        self.backups.wait_restorable(time.time())
        self.backups.lose_site()
        self.backups.restore_site("--before", "the-rest-is-lost")
        self.assertEqual(5, len(self.client.list_all("sales")))

        # One adapter by itself, and all others; either way they ask first.
        self.cluster.run_tool("flow", "resume", "carrier")
        told = json.loads(self.cluster.run_tool("restore", "take-over", "--json"))
        self.assertEqual({"adapters": ["shop"], "services": ["backup"]}, told)
        self.ship(3)
        self.assertEqual({order: 1 for order in self.outside.orders}, dict(self.outside.shipped))
        self.assertIn("in doubt", self.cluster.run_tool("flow", "status"))


if __name__ == "__main__":
    run_tests(OPTIONS)
