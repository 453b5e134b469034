"""`mainstay flow remap` applies corrected mappings of a file adapter in both directions, also across a failover."""
import argparse
import concurrent.futures
import json
import pathlib
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

from .hub_view import HubView

OPTIONS = argparse.Namespace(build="build/check")
DEFINITION = """kind = "file"
export = [{collection = "orders", mapping = "out.json", input = "instruction", where = {}}]
[source]
poll = "200ms"
messages_max = 2
types.order = {mapping = "order.json", messages = "states", newer = "arrival"}
types.move = {mapping = "move.json", messages = "events"}
[settings]
directory = "../exchange"
arrival = "rename"
done_directory = "done"
identity = "content_and_time"
in = [{type = "order", pattern = "orders_*.csv", format = "csv", split = "row"},
      {type = "move", pattern = "moves_*.csv", format = "csv", split = "row"}]
out = [{type = "order", name = "{key}.json", format = "json"}]
"""


def order_mapping(version, date):
    return {"mapping": "order", "version": version, "records": [{"collection": "orders", "key": {"$format": "shop/{/id}"}, "value": {
        "order": "/id", "status": "/status", "customer": {"$const": "HEAD"}, "ship_to": {"$const": "SHOP"}, "requested": date,
        "lines": {"$const": [{"line": "1", "item": "FRAME", "quantity": "5", "unit": "EA"}]}}}]}


def move_mapping(version, quantity):
    return {"mapping": "move", "version": version, "records": [{"collection": "stock_moves", "key": "/id", "operation": "post", "value": {
        "quantity": quantity, "item": {"$const": "FRAME"}, "lot": {"$const": "L1"}, "unit": {"$const": "EA"},
        "from": {"location": {"$const": "A"}}, "to": {"location": {"$const": "B"}}, "data": {"reason": {"$const": "transfer"}}}}]}


def out_mapping(version, address):
    return {"mapping": "out", "version": version, "input": "instruction", "effects": [{
        "type": "order", "key": "/order", "revisions": True, "subject": "/order", "document": {
            "order": "/order", "revision": {"$context": "revision"}, "action": "/action", "date": "/requested", "address": address}}]}


class RemapTest(unittest.TestCase):
    def start(self, nodes):
        self.place = pathlib.Path(scratch.make("remap")).resolve()
        self.addCleanup(scratch.remove, self.place)
        for folder in ("adapters", "exchange/in", "exchange/out"):
            (self.place / folder).mkdir(parents=True)
        self.write("adapters/erp.toml", DEFINITION)
        self.map(order=order_mapping(1, "/entered"), move=move_mapping(1, "/boxes"), out=out_mapping(1, "/customer"))
        self.cluster = Cluster(self.place / "cluster", nodes=nodes, build=OPTIONS.build,
                               options={"adapters.directory": str(self.place / "adapters")})
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.hub = HubView(self.cluster.endpoints)

    def write(self, name, text):
        (self.place / "next").write_text(text, encoding="utf-8")
        (self.place / "next").rename(self.place / name)

    def map(self, **mappings):
        for name, mapping in mappings.items():
            self.write(f"adapters/{name}.json", json.dumps(mapping))

    def sell(self, file, status, *orders):
        rows = "".join(f"{order},{status},2036-01-04,2036-02-01\n" for order in orders)
        self.write(f"exchange/in/orders_{file}.csv", "id,status,entered,due\n" + rows)

    def received(self):
        """The date and the address in the newest revision of each order."""
        sent = [json.loads(path.read_text(encoding="utf-8")) for path in (self.place / "exchange/out").glob("*.json")]
        return {one["order"]: (one["date"], one["address"]) for one in sorted(sent, key=lambda one: int(one["revision"]))}

    def remap(self, *words):
        return self.cluster.run_tool("flow", "remap", "erp", "--directory", self.place, *words, seconds=180)

    def test_records_a_ledger_and_the_receiver_are_corrected(self):
        self.start(1)
        self.sell(1, "confirmed", "A", "B", "C")
        self.write("exchange/in/moves_1.csv", "id,boxes,pieces\nM1,1,12\n")
        wait_until(lambda: len(self.received()) == 3 and self.hub.records("stock_moves"), 60, "the orders and the move")
        self.sell(2, "closed", "C")
        wait_until(lambda: self.hub.records("orders")["shop/C"]["status"] == "closed", 60, "the closed order")
        self.cluster.run_tool("patch", "orders", "shop/B", '{"note": "by phone"}')
        self.map(order=order_mapping(2, "/due"), move=move_mapping(2, "/pieces"), out=out_mapping(2, "/ship_to"))
        preview = self.remap("--dry-run")
        for line in ("with move@2, order@2, out@2", "2 would be corrected", "shop/A: /requested 2036-01-04 -> 2036-02-01",
                     "shop/B: /address HEAD -> SHOP"):
            self.assertIn(line, preview)
        corrections = self.place / "erp-stock_moves-corrections.ndjson"
        self.assertFalse(corrections.exists())
        self.assertIn(f"mainstay import stock_moves {corrections}", self.remap())
        right = {"A": ("2036-02-01", "SHOP"), "B": ("2036-01-04", "SHOP"), "C": ("2036-01-04", "HEAD")}
        wait_until(lambda: self.received() == right, 60, lambda: f"the corrections: {self.received()}")
        self.cluster.run_tool("import", "stock_moves", corrections)
        self.assertIn("12", self.cluster.run_tool("ledger", "balances", "stock_moves"))
        again = json.loads(self.remap("--json"))
        self.assertEqual([("edited", "shop/B"), ("finished", "shop/C")], [(one["outcome"], one["key"]) for one in again["findings"]])
        self.assertEqual(4, self.cluster.run_tool("flow", "remap", "erp", "--type", "bill", check=False).returncode)

    def test_a_remap_resumes_on_another_node(self):
        self.start(3)
        orders = [f"A{number}" for number in range(200)]
        self.sell(1, "confirmed", *orders)
        wait_until(lambda: len(self.received()) == len(orders), 120, "the orders")
        self.map(order=order_mapping(2, "/due"))
        node = int(self.hub.ask("/v1/adapters/erp")["node"])

        def has_begun():
            return self.hub.records("hub-commands").get("erp/r1", {}).get("progress", {}).get("in", {}).get("changed")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            result = pool.submit(self.remap, "--type", "order", "--operation", "r1", "--json")
            wait_until(has_begun, 60, "the first corrections", pause=0.01)
            self.cluster.kill(node)
            self.assertEqual(len(orders), json.loads(result.result())["in"]["changed"])
        wait_until(lambda: set(self.received().values()) == {("2036-02-01", "HEAD")}, 120, "the corrections")
        self.assertEqual(2 * len(orders), len(list((self.place / "exchange/out").glob("*.json"))))


if __name__ == "__main__":
    run_tests(OPTIONS)
