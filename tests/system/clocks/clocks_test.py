"""Real nodes whose clocks are wrong, jump, or show that the cluster was stopped for days.

    python3 -m tests.system.clocks.clocks_test --build DIR
"""
import argparse
import datetime
import json
import pathlib
import struct
import time
import unittest
from contextlib import closing

from tests.compat.releases import FLOOR, PREVIOUS, build_of
from tests.compat.stored_versions import change_version
from tests.system.lab import scratch
from tests.system.lab.backups import Backups, time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.upgrade.release_numbers import THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")
DAY = 86400
RECORD = "/v1/collections/orders/records/A-1"
PATIENCE = 30 * SLOWNESS


class ClocksTest(unittest.TestCase):
    def make(self, nodes):
        """The library of `mainstay torture` lets the test step each node's wall clock."""
        self.place = pathlib.Path(scratch.make("clocks"))
        self.addCleanup(scratch.remove, self.place)
        self.cluster = Cluster(self.place / "cluster", nodes=nodes, build=OPTIONS.build)
        self.addCleanup(self.cluster.stop)
        hook = self.cluster.build / "lib/mainstay/mainstay_torture_hook.so"
        self.assertTrue(hook.exists(), hook)
        for node in self.cluster.ids:
            page = self.place / f"clock-{node}"
            page.write_bytes(bytes(4096))
            self.cluster.node_environment[node] = {"LD_PRELOAD": str(hook), "TORTURE_CONTROL": str(page), "TORTURE_DATA": f"{page}.none"}

    def start(self, version=THIS_VERSION):
        self.cluster.start()
        wait_until(lambda: all(self.cluster.view(node)["cluster_version"] == version for node in self.cluster.ids), PATIENCE,
                   "the newest cluster version")
        self.cluster.declare("orders")

    def set_clocks(self, seconds, *nodes):
        for node in nodes or self.cluster.ids:
            with open(self.place / f"clock-{node}", "r+b") as page:
                page.write(struct.pack("=q", seconds * 1000))

    def restart(self, seconds):
        for node in self.cluster.ids:
            self.cluster.terminate(node)
        self.set_clocks(seconds)
        self.cluster.start()

    def ask(self, method, path, body=None, headers=None, node=None):
        with closing(Client([self.cluster.endpoint(node)] if node else self.cluster.endpoints)) as client:
            return client.request(method, path, None if body is None else json.dumps(body), headers)

    def write(self, value):
        """Returns by how many whole days the write is dated ahead."""
        self.assertIn(self.ask("PUT", RECORD, value, {"Idempotency-Key": f"write-{value}"}).status, (200, 201))
        return round((time_of(self.ask("GET", RECORD + "/history").json()["versions"][0]["time"]) - time.time()) / DAY)

    def moment(self):
        """A time that lies clearly between the writes before and after this call."""
        time.sleep(0.1)
        moment = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        time.sleep(0.1)
        return moment

    def check_nothing_expired(self, first):
        """A retry of the first write changes nothing, and the feed still has that write."""
        value = self.ask("GET", RECORD).json()
        self.write(first)
        self.assertEqual(value, self.ask("GET", RECORD).json())
        revision = self.ask("GET", f"/v1/operations/write-{first}").json()["revision"]
        self.assertEqual(first, self.ask("GET", f"/v1/changes?after={revision - 1}&wait=0").json()["changes"][0]["value"])

    def time_findings(self):
        told = self.cluster.run_tool("doctor", "--json", check=False).stdout
        return {name for name in ("stored-time-ahead", "clocks-jumped", "time-unconfirmed", "time-differs") if name in told}

    def wait_cluster_time(self, days):
        def days_ahead(node):
            return round((time_of(self.ask("GET", "/v1/cluster/time", node=node).json()["time"]) - time.time()) / DAY)
        wait_until(lambda: all(days_ahead(node) == days for node in self.cluster.ids), PATIENCE, f"a cluster time {days} days ahead")

    def restored_value(self, backups, name, moment):
        made, _ = backups.open_elsewhere(self.place / name, "--at", moment)
        self.addCleanup(made.stop)
        return json.loads(made.run_tool("get", "orders", "A-1"))

    def check_refused(self, moment):
        refused = self.cluster.run_tool("restore", "record", "orders", "A-1", "--at", moment, check=False)
        self.assertNotEqual(0, refused.returncode)
        self.assertIn("Use --before or --entry", refused.stderr)

    def test_a_wrong_clock_at_the_leader_has_no_effect(self):
        self.make(3)
        self.start()
        self.write("released")
        leader = self.cluster.leader()
        self.set_clocks(365 * DAY, leader)
        self.assertEqual(0, self.write("packed"))
        self.assertEqual(201, self.ask("PUT", "/v1/collections/parts", {}, node=leader).status)
        audit = self.ask("GET", "/v1/collections/_audit/records").json()["records"]
        self.assertLess(max(time_of(row["value"]["time"]) for row in audit), time.time() + DAY)
        self.cluster.kill(next(node for node in self.cluster.ids if node != leader))
        self.assertEqual(0, self.write("shipped"), "the two remaining clocks disagree")
        self.check_nothing_expired("released")

    def test_the_first_write_after_a_long_stop_has_the_true_time(self):
        self.make(1)
        backups = Backups(self.place / "backups", self.cluster)
        self.set_clocks(-3 * DAY)
        self.start()
        self.write("old")
        backups.wait_restorable(time.time() - 3 * DAY)
        self.restart(0)
        self.assertEqual(0, self.write("good"))
        moment = self.moment()
        self.write("corrupted")
        self.check_nothing_expired("old")
        self.assertEqual(set(), self.time_findings())
        backups.wait_restorable(time.time())
        self.assertEqual("good", self.restored_value(backups, "restored", moment))
        self.cluster.run_tool("restore", "record", "orders", "A-1", "--at", moment)
        self.assertEqual("good", self.ask("GET", RECORD).json())

    def test_a_jump_of_all_clocks_expires_nothing_and_is_reported(self):
        self.make(3)
        self.start()
        self.write("released")
        self.set_clocks(30 * DAY)
        self.wait_cluster_time(30)
        self.assertEqual(30, self.write("packed"))
        during = self.moment()
        self.write("shipped")
        self.check_nothing_expired("released")
        self.assertEqual({"clocks-jumped", "time-differs"}, self.time_findings())
        self.check_refused(during)
        self.set_clocks(0)
        self.wait_cluster_time(0)
        self.assertEqual(0, self.write("delivered"))
        self.check_refused(during)
        self.assertIn("clocks-jumped", self.time_findings())
        self.cluster.run_tool("time", "reset")
        wait_until(lambda: not self.time_findings(), PATIENCE, "no finding")
        self.check_nothing_expired("released")

    def test_a_backup_is_not_restored_to_a_time_at_which_the_clocks_were_wrong(self):
        self.make(1)
        backups = Backups(self.place / "backups", self.cluster)
        self.start()
        self.write("old")
        backups.wait_restorable(time.time())
        self.restart(300 * DAY)
        self.write("misdated")
        during = self.moment()
        self.restart(0)
        self.assertEqual(0, self.write("good"))
        written = time.time()
        wait_until(lambda: written <= backups.restorable_until() < written + DAY, PATIENCE, "an archive with the true time")
        with self.assertRaisesRegex(RuntimeError, "Use --before or --entry"):
            self.restored_value(backups, "refused", during)

    def test_a_reset_recovers_a_stored_time_that_is_far_ahead(self):
        """The previous release writes the data, at a cluster version that still trusts a wrong clock."""
        self.make(1)
        backups = Backups(self.place / "backups", self.cluster)
        self.set_clocks(300 * DAY)
        current, self.cluster.daemon = self.cluster.daemon, build_of(PREVIOUS) / "bin/mainstayd"
        self.start(FLOOR)
        change_version(self.cluster, 2)
        self.write("misdated")
        backups.wait_restorable(time.time() + 299 * DAY)
        self.cluster.daemon = current
        self.restart(0)
        during = self.moment()
        self.assertEqual(300, self.write("still misdated"))
        self.assertEqual({"stored-time-ahead"}, self.time_findings())
        self.check_refused(during)
        self.assertIn("back by 300 days", self.cluster.run_tool("time", "reset"))
        self.assertEqual(0, self.write("good"))
        written = time.time()
        wait_until(lambda: written <= backups.restorable_until() < written + DAY, PATIENCE, "an archive with the true time")
        moment = self.moment()
        self.write("corrupted")
        wait_until(lambda: not self.time_findings(), PATIENCE, "no finding")
        self.check_nothing_expired("misdated")
        backups.wait_restorable(time.time())
        self.assertEqual("good", self.restored_value(backups, "restored", moment))
        with self.assertRaisesRegex(RuntimeError, "before the oldest backup"):
            self.restored_value(backups, "refused", during)
        self.check_refused(during)
        self.cluster.run_tool("restore", "record", "orders", "A-1", "--at", moment)
        self.assertEqual("good", self.ask("GET", RECORD).json())


if __name__ == "__main__":
    run_tests(OPTIONS)
