"""Every kind of client gets its work done while a bulk writer overloads a real node.

    python3 -m tests.system.faults.overload_test --build DIR
"""
import argparse
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import unittest

from tests.compat.releases import PREVIOUS, unpack_source
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.flood import Flood
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
RECORDS = 300
BATCH_PROGRAM = f"""
import sys, mainstay
with mainstay.Client([sys.argv[1]], timeout=120) as client:
    outcomes = client.batch([mainstay.Transaction().put(sys.argv[2], str(key), key) for key in range({RECORDS})])
    sys.exit(next((repr(one.error) for one in outcomes if one.error), None))
"""


class OverloadTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("overload"))
        self.addCleanup(scratch.remove, self.place)
        self.cluster = Cluster(self.place / "cluster", 1, build=OPTIONS.build)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.client = self.cluster.client(timeout=60)
        self.addCleanup(self.client.close)

    def write_with_python(self, tree, collection):
        self.cluster.declare(collection)
        source = tree / "clients/python/src"
        self.assertTrue((source / "mainstay").is_dir())
        subprocess.run([sys.executable, "-c", BATCH_PROGRAM, self.cluster.endpoint(1), collection], check=True, timeout=150,
                       env={**os.environ, "PYTHONPATH": str(source)})

    def write_with_import(self):
        self.cluster.declare("imported")
        file = self.place / "records.ndjson"
        file.write_text("".join(f'{{"key":"{key}","value":{key}}}\n' for key in range(RECORDS)), encoding="utf-8")
        self.cluster.run_tool("import", "imported", file, "--batch", "50", seconds=150)

    def write_singly(self):
        self.cluster.declare("single")
        for key in range(10):
            self.assertEqual(201, self.client.put("single", key, key).status)
            self.assertEqual(key, self.client.get("single", key).json())

    def records_in(self, collection):
        return self.client.request("GET", f"/v1/collections/{collection}").json()["records"]

    def test_the_excess_is_rejected_and_other_clients_lose_nothing(self):
        unpack_source(PREVIOUS, self.place / "released")
        self.cluster.declare("flood")
        with Flood(self.cluster, "flood", rate=2000, chained=True, deadline=60) as flood, concurrent.futures.ThreadPoolExecutor() as pool:
            wait_until(lambda: flood.tally.rejected > 1000, 60, "the node rejects batches")
            for job in [pool.submit(self.write_with_python, pathlib.Path.cwd(), "current"),
                        pool.submit(self.write_with_python, self.place / "released", "released"),
                        pool.submit(self.write_with_import), pool.submit(self.write_singly)]:
                job.result()
            metrics = self.client.request("GET", "/metrics").body.decode()
        self.assertGreater(float(re.search(r"^mainstay_overload_seconds (\S+)", metrics, re.MULTILINE)[1]), 0)
        self.assertEqual([RECORDS] * 3, [self.records_in(name) for name in ("current", "released", "imported")])
        self.assertEqual(flood.tally.offered, flood.tally.written + flood.tally.rejected)
        self.assertEqual(flood.tally.written, self.records_in("flood"), "no rejected write was applied")


if __name__ == "__main__":
    run_tests(OPTIONS)
