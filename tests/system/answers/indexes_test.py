"""A node adds the indexes that the ledger of an earlier release lacks, also if it has no adapter.

    python3 -m tests.system.answers.indexes_test --build DIR
"""
import argparse
import json
import pathlib
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
STANDARD = json.loads(pathlib.Path("schemas/records/stock_moves.json").read_text(encoding="utf-8"))


class LedgerIndexes(unittest.TestCase):
    def declaration(self):
        return self.get("collections/stock_moves")["declaration"]

    def get(self, path):
        return self.client.request("GET", "/v1/" + path).json()

    def test_the_leader_adds_them_and_keeps_the_operators_settings(self):
        cluster = Cluster(pathlib.Path(self.enterContext(scratch.directory("indexes"))), 1, OPTIONS.build)
        self.addCleanup(cluster.stop)
        cluster.start()
        self.client = cluster.client()
        self.addCleanup(self.client.close)
        own = {"name": "note", "pointer": "/data/note"}
        cluster.declare("stock_moves", kind="ledger", ledger=STANDARD["ledger"], schema=STANDARD["schema"], indexes=[own],
                        retention={"history_hours": 61320})
        opening = {"id": "M-1", "quantity": "5", "item": "A", "lot": "L1", "unit": "EA", "from": {"location": "SUPPLIER"},
                   "to": {"location": "BIN"}, "data": {"reason": "opening"}}
        self.assertEqual(201, self.client.request("POST", "/v1/collections/stock_moves/entries", json.dumps(opening)).status)
        before = self.declaration()
        # A node that starts does its upkeep at once, and not only after a minute.
        cluster.terminate(1)
        cluster.start_node(1)
        cluster.wait_ready()
        wait_until(lambda: self.get("collections/stock_moves/records?index=reason&value=opening").get("records"), 30 * SLOWNESS,
                   "the index lists the entry")
        self.assertEqual({**before, "indexes": [own, *STANDARD["indexes"]]}, self.declaration())


if __name__ == "__main__":
    run_tests(OPTIONS)
