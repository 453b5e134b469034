"""A carrier fails in ways that its status does not show, or only for some orders. Nothing is lost in silence, doubled or held up."""
import argparse
import json
import pathlib
import time
import unittest

from tests.system.backup.take_over_test import CARRIER, MAPPINGS, Outside, Requests
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import free_ports, wait_until

from .hub_view import HubView

OPTIONS = argparse.Namespace(build="build/check")
ACCEPTED = (200, '{"status":"accepted","id":40017}')
READER = """kind = "http"
source = {{poll = "200ms", types = {{order = {{mapping = "own.json", messages = "states", newer = "arrival"}}}}}}
[settings]
url = "http://127.0.0.1:{port}"
poll = [{{type = "order", path = "/orders", paging = "none"}}]
observe = [{{kind = "order", path = "/orders", paging = "none"}}]
"""
RECONCILE = '[[reconcile]]\nname = "{}"\nkind = "order"\nmapping = "own.json"\ncollection = "sales"\nevery = "1s"\nwhere = {}\n'
OWN = {"mapping": "own", "version": 1, "records": [
    {"collection": "sales", "key": "/id", "value": {"order": "/id", "origin": {"system": {"$context": "adapter"}}}}]}


class Carrier(Requests):
    """It ships an order unless `replies` has a response for it. The lookup does not show the orders in `hidden`."""

    def do_GET(self):
        order = self.path.rpartition("/")[2]
        self.server.lookups.append(order)
        if order in self.server.hidden:
            self.answer(404, {"order": order})
        else:
            super().do_GET()

    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["order"]
        self.server.posts.append(order)
        status, body = self.server.replies.get(order, ACCEPTED)
        if order not in self.server.replies or order == "created":
            self.server.shipped[order] += 1
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


class DeliveryTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("delivery")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.carrier = carrier = Outside(free_ports(1)[0])
        carrier.RequestHandlerClass, carrier.replies, carrier.hidden, carrier.posts, carrier.lookups = Carrier, {}, set(), [], []
        self.addCleanup(carrier.server_close)
        self.addCleanup(carrier.shutdown)

    def start(self, definition=CARRIER, more=""):
        adapters = self.place / "adapters"
        adapters.mkdir()
        definition = definition.format(port=self.carrier.server_port)
        definition = definition.replace("[effects]", '[effects]\nlanes = 1\nbackoff_max = "200ms"\nbreaker_pause = "300ms"')
        (adapters / "carrier.toml").write_text('heartbeat = "1s"\n' + definition + more, encoding="utf-8")
        for name, mapping in (("shipment.json", MAPPINGS["shipment.json"]), ("own.json", OWN)):
            (adapters / name).write_text(json.dumps(mapping), encoding="utf-8")
        self.cluster = Cluster(self.place / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(adapters)})
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.cluster.declare("sales")
        self.hub = HubView(self.cluster.endpoints)

    def sell(self, *orders):
        for order in orders:
            self.cluster.client().put("sales", order, {"order": order})

    def wait_acknowledged(self, count):
        wait_until(lambda: self.hub.balance_of_effects("carrier")[1] == count, 60, f"{count} receipts")

    def noticed(self, kind):
        return {one["document"] for one in self.hub.ask("/v1/adapters/carrier/notices")["notices"] if one["kind"] == kind}

    def test_orders_that_keep_failing_hold_up_no_others(self):
        self.carrier.replies = {f"bad-{number}": (500, "out of memory") for number in range(8)}
        self.start()
        self.sell(*self.carrier.replies)
        wait_until(lambda: len(self.carrier.posts) > 10, 60, "an open circuit breaker")
        self.sell("A", "B", "C")
        self.wait_acknowledged(3)
        self.carrier.replies = {}
        self.wait_acknowledged(11)
        self.assertEqual([1] * 11, list(self.carrier.shipped.values()))

    def test_the_trace_says_why_an_order_waits(self):
        self.carrier.replies = {"A": (500, "out of memory")}
        self.start(CARRIER.replace("[effects]", "[effects]\nbreaker_failures = 1000"))
        self.sell("A")
        wait_until(lambda: len(self.carrier.posts) > 1, 60, "a retry")
        wait_until(lambda: "out of memory" in self.cluster.run_tool("flow", "trace", "A", check=False).stderr, 30, "the reason")

    def test_a_failure_with_a_2xx_status_is_a_dead_letter(self):
        self.carrier.replies = {"list": (200, '{"Errors":["no such item"]}'), "word": (200, '{"status":"rejected","id":40018}'),
                                "part": (207, '{"parts":[{"status":422}]}'), "php": (200, "<b>Fatal error</b>"),
                                "xml": (200, "<Status>ERROR</Status>"), "text": (200, "ERROR: no such item")}
        self.start()
        self.sell("first", *self.carrier.replies, "last")
        wait_until(lambda: self.hub.balance_of_effects("carrier")[1:3] == (2, 6), 60, "two receipts and six dead letters")
        reasons = {one["id"]: one["reason"] for one in self.hub.letters("carrier").values()}
        self.assertEqual(set(self.carrier.replies), set(reasons))
        self.assertIn("ERROR: no such item", reasons["text"])
        self.assertEqual(8, len(self.carrier.posts))

    def test_the_checks_count_toward_the_rate(self):
        self.start(CARRIER.replace("[effects]", "[effects]\nrate_per_second = 4"))
        began = time.monotonic()
        self.sell(*(f"order-{number}" for number in range(10)))
        self.wait_acknowledged(10)
        self.assertGreater(time.monotonic() - began, 2 * 9 / 4 - 0.1, "each order but the last takes two calls")

    def test_a_lookup_that_lags_neither_stalls_nor_doubles(self):
        self.carrier.hidden = {"A", "B", "C"}
        self.start(CARRIER.replace('settle = "200ms"', 'settle = "5s"'))
        self.sell("A", "B", "C")
        wait_until(lambda: self.carrier.lookups.count("C") > 2, 60, "repeated lookups")
        self.carrier.hidden = set()
        self.wait_acknowledged(3)
        # The lag is no sign that the carrier removes shipments, so a lost call is still repeated.
        self.carrier.replies = {"D": (502, "")}
        self.sell("D")
        wait_until(lambda: "D" in self.carrier.posts, 60, "the lost call")
        self.carrier.replies = {}
        self.wait_acknowledged(4)
        self.assertEqual(dict.fromkeys("ABCD", 1), self.carrier.shipped)
        self.assertFalse(self.hub.letters("carrier"))

    def test_see_other_is_done_only_if_the_lookup_finds_the_order(self):
        self.carrier.replies = {"created": (303, ""), "login": (303, "")}
        self.start()
        self.sell("created", "login")
        wait_until(lambda: self.hub.balance_of_effects("carrier")[1:3] == (1, 1), 60, "a receipt and a dead letter")
        self.assertEqual(["login"], [one["id"] for one in self.hub.letters("carrier").values()])

    def test_a_withdrawal_without_its_action_is_not_posted(self):
        self.start(CARRIER.replace('mapping = "shipment.json"\n', "").replace('type = "shipment"', 'type = "sales"')
                   .replace('lookup = "/shipments/{{key}}"', 'lookup = "/shipments/{{/order}}"')
                   .replace('form = "plain"', 'form = "plain"\nbody = {{order = "{{/order}}", via = "/actions"}}'))
        self.sell("A")
        self.wait_acknowledged(1)
        self.cluster.run_tool("delete", "sales", "A")
        wait_until(lambda: self.hub.letters("carrier"), 60, "the dead letter")
        self.assertEqual((["A"], 1), (self.carrier.posts, self.hub.balance_of_effects("carrier")[0]))

    def test_a_reconciliation_under_another_name_does_not_pass(self):
        self.carrier.sell(2)
        self.start(READER, RECONCILE.format("renamed", '{"/origin/system" = "shop"}')
                   + RECONCILE.format("idle", '{"/origin/system" = "carrier", "/status" = "open"}'))

        def passed():
            return {one["name"]: one["passed"] for one in self.hub.ask("/v1/adapters/carrier/reconciliations")["reconciliations"]}
        wait_until(lambda: passed() == {"renamed": False, "idle": True}
                   and "compared nothing" in self.cluster.run_tool("doctor", check=False).stdout, 60, "the results and the finding")


if __name__ == "__main__":
    run_tests(OPTIONS)
