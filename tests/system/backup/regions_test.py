"""Backups, restores and the drill on a pair of regions.

    python3 -m tests.system.backup.regions_test --build DIR [-k name]
"""
import argparse
import datetime
import json
import pathlib
import shutil
import subprocess
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until
from tests.system.lab.regions import PATIENCE_SECONDS, Regions

OPTIONS = argparse.Namespace(build="build/check")


class RegionsTest(unittest.TestCase):
    def make_pair(self, **options):
        self.place = pathlib.Path(scratch.make("regions"))
        self.addCleanup(scratch.remove, self.place)
        self.pair = Regions(self.place, OPTIONS.build, **options)
        self.addCleanup(self.pair.stop)
        self.north, self.south, self.backups = self.pair.north, self.pair.south, self.pair.backups
        self.source = ["--from", self.backups.repository, "--identity", self.backups.key]

    def write(self, region, collection, key, value, **headers):
        wait_until(lambda: region.put(collection, key, value, **headers).status < 300, PATIENCE_SECONDS, f"{region.region} writes {key}")

    def peer_options(self, region):
        return ["--peer-endpoint", region.endpoints[0], "--peer-ca", region.ca]

    def refused(self, run, why):
        self.assertNotEqual(run.returncode, 0, run.stdout)
        self.assertIn(why, run.stderr)

    def region_findings(self, region):
        return {one["code"] for one in region.read("/v1/doctor")["findings"] if one["code"].startswith("region-")}

    def test_all_nodes_join_from_a_plan_while_the_peer_keeps_writing(self):
        self.make_pair(nodes=3)
        self.pair.start_north()
        self.north.declare("orders")
        self.write(self.north, "orders", "before", 1)
        self.pair.add_south()
        plan = self.place / "plan.json"
        self.south.run_tool("restore", "plan", *self.source, "--nodes", "1,2,3", "--as-region", "south", "--out", plan)
        self.write(self.north, "orders", "after", 2)
        self.backups.wait_restorable(time.time(), 60)
        for node in self.south.ids:
            self.south.write_configuration(node)
            told = self.south.run_tool("restore", "cluster", *self.source, "--plan-file", plan, "--json",
                                       "--config", self.south.node_directory(node) / "mainstayd.toml")
            self.assertEqual(json.loads(told)["region"], "south")
        self.pair.start_south()
        self.pair.wait_caught_up()
        self.assertEqual(self.south.records("orders"), {"before": 1, "after": 2})
        self.assertEqual(self.south.read("/v1/collections/hub-backups/records")["records"], [])
        self.assertNotIn("restore", [one.get("paused_by") for one in self.south.read("/v1/services")["services"]])

    def test_only_the_announced_region_joins_and_only_once(self):
        self.make_pair()
        self.pair.start_north()
        self.backups.wait_restorable(time.time(), 60)
        self.refused(self.pair.restore_south(check=False), "region add")
        self.pair.add_south()
        wait_until(lambda: self.region_findings(self.north) == {"region-not-joined"}, PATIENCE_SECONDS,
                   lambda: f"doctor reports only the missing region: {self.region_findings(self.north)}")
        self.refused(self.south.run_tool("restore", "cluster", *self.source, "--as-region", "west", "--config",
                                         self.south.node_directory(1) / "mainstayd.toml", check=False), "south")
        self.pair.restore_south()
        self.pair.start_south()
        self.pair.wait_caught_up()
        wait_until(lambda: (run := self.south.run_tool("status", check=False)).returncode == 0
                   and "region south, paired with north (primary)" in run.stdout, PATIENCE_SECONDS, "south's status shows the pairing")
        wait_until(lambda: {"region_paired", "region_joined"} <= {one["code"] for one in self.north.read("/v1/events")["events"]},
                   PATIENCE_SECONDS, "the events of the pairing")
        self.north.run_tool("backup", "run", "--wait", seconds=2 * PATIENCE_SECONDS)
        self.refused(self.pair.restore_south(check=False), "exists already")

        # That has wiped the region, which now joins again under a new number.
        self.north.run_tool("region", "remove")
        self.pair.join()
        self.assertEqual(self.south.status()["number"], 3)
        self.north.run_tool("region", "compare", *self.peer_options(self.south), seconds=3 * PATIENCE_SECONDS)

    def test_a_mistake_of_the_peer_is_undone_from_history_and_from_the_archived_log(self):
        self.make_pair()
        self.pair.start()
        self.north.declare("orders")
        self.north.declare("stock", conflict="home_region")
        self.north.give_homes("home", "stock", "south")
        self.pair.wait_arrived(self.north)
        self.write(self.south, "orders", "A", "good")
        self.pair.wait_arrived(self.south)
        good_at = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        self.pair.wait_arrived(self.north)
        self.write(self.south, "orders", "A", "bad", Idempotency_Key="mistake")
        self.pair.wait_arrived(self.south)
        self.backups.wait_restorable(time.time(), 60)
        for moment in (["--before", "mistake"], ["--at", good_at]):
            for source in ([], self.source):
                self.assertIn('"bad", by "good"', self.north.run_tool("restore", "record", "orders", "A", *moment, *source, "--dry-run"))

        copy, told = self.backups.open_elsewhere(self.place / "copy", "--before", "mistake")
        self.addCleanup(copy.stop)
        self.assertEqual(told["source_region"], "north")
        self.assertFalse(json.loads(copy.run_tool("region", "status", "--json"))["paired"])
        self.assertEqual(copy.run_tool("get", "orders", "A").strip(), '"good"')
        copy.run_tool("put", "stock", "S", "1")

        self.north.run_tool("restore", "collection", "orders", "--before", "mistake")
        self.pair.wait_arrived(self.north)
        self.assertEqual(self.south.value("orders", "A"), "good")

    def test_the_dry_run_of_a_restore_fails_outside_the_home(self):
        self.make_pair()
        self.pair.start()
        self.north.declare("stock", conflict="home_region")
        self.write(self.north, "stock", "S", "good")
        self.pair.wait_arrived(self.north)
        self.write(self.north, "stock", "S", "bad", Idempotency_Key="mistake")
        self.pair.wait_arrived(self.north)
        restore = ("restore", "collection", "stock", "--before", "mistake")
        self.assertIn("would restore 1 records", self.north.run_tool(*restore, "--dry-run"))
        record = ("restore", "record", "stock", "S", "--before", "mistake")
        self.assertIn('"bad", by "good"', self.north.run_tool(*record, "--dry-run"))
        for command in (restore, (*restore, "--dry-run"), record, (*record, "--dry-run")):
            run = self.south.run_tool(*command, check=False)
            self.assertEqual(run.returncode, 4, run.stdout)
            self.assertIn("region 'north' holds the home", run.stderr)

    def test_a_restore_point_includes_writes_that_arrived_later(self):
        self.make_pair()
        self.pair.start()
        self.north.declare("orders")
        self.pair.wait_arrived(self.north)
        self.pair.cut()
        self.write(self.south, "orders", "A", "good")
        good_at = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        self.south.run_tool("delete", "orders", "A")
        self.pair.heal()
        self.pair.wait_arrived(self.south)
        for what in (["record", "orders", "A"], ["collection", "orders"]):
            self.assertIn('"good"', self.north.run_tool("restore", *what, "--at", good_at, "--dry-run"))

    def test_a_restore_point_includes_writes_that_were_overwritten_before_they_arrived(self):
        self.make_pair(short_lease=True)
        self.pair.start()
        self.north.declare("orders", conflict="last_writer_wins")
        for key in "ABC":
            self.write(self.north, "orders", key, "old")
        self.pair.wait_arrived(self.north)
        self.pair.cut()
        for key, value in (("A", "first"), ("A", "good"), ("B", "replaced"), ("new", "good")):
            self.write(self.south, "orders", key, value)
            time.sleep(0.1)
        self.write(self.north, "orders", "B", "good")
        good_at = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        time.sleep(0.1)
        self.write(self.north, "orders", "A", "bad", Idempotency_Key="mistake")
        self.write(self.south, "orders", "C", "too late")
        time.sleep(0.1)
        for key in ("B", "C", "new", "extra"):
            self.write(self.north, "orders", key, "bad")
        restore = ("restore", "collection", "orders")
        wait_until(lambda: "have not arrived" in self.north.run_tool(*restore, "--at", good_at, "--dry-run", check=False).stderr,
                   PATIENCE_SECONDS, "the restore warns about the link")
        self.pair.heal()
        self.pair.wait_caught_up()
        told = self.north.run_tool(*restore, "--before", "mistake", "--dry-run", check=False).stderr
        self.assertRegex(told, "orders/A .* `mainstay conflict take auto-")
        self.assertRegex(told, "created after the restore point.*Keys: extra, new")
        self.assertIn('by "good"', self.north.run_tool("restore", "record", "orders", "A", "--at", good_at, "--dry-run"))
        self.north.run_tool(*restore, "--at", good_at)
        self.assertEqual(self.north.records("orders"), {"A": "good", "B": "good", "C": "old", "new": "good", "extra": "bad"})

    def test_a_cluster_restore_names_the_writes_that_an_outage_delayed(self):
        self.make_pair(short_lease=True)
        self.pair.start()
        self.north.declare("orders")
        self.pair.wait_caught_up()
        self.pair.cut()
        quiet_at = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        time.sleep(0.1)
        self.write(self.south, "orders", "A", "good")
        good_at = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        time.sleep(0.1)
        self.write(self.north, "orders", "B", "bad", Idempotency_Key="own")
        time.sleep(0.1)
        self.write(self.south, "orders", "A", "bad", Idempotency_Key="peers")
        time.sleep(7)  # Longer than the lease.
        self.pair.heal()
        self.pair.wait_caught_up()
        self.backups.wait_restorable(time.time(), 60)
        self.pair.lose(self.south)

        def restore(*words):
            shutil.rmtree(self.south.node_directory(1) / "data", ignore_errors=True)
            return self.south.run_tool("restore", "cluster", *self.source, "--config", self.south.node_directory(1) / "mainstayd.toml",
                                       "--json", *words, check=False)
        for moment in (["--at", good_at], ["--before", "own"], ["--before", "peers"]):
            restored = restore(*moment)
            self.assertEqual((0, False), (restored.returncode, json.loads(restored.stdout)["complete"]))
            self.assertIn("region south made 1 write to orders", restored.stderr)
        self.assertTrue(json.loads(restore("--at", quiet_at).stdout)["complete"])

    def test_unsent_writes_are_recovered_from_the_backup_of_a_destroyed_region(self):
        self.make_pair()
        own = Backups(self.place / "south-backups", self.south)
        self.pair.start()
        self.north.declare("orders")
        self.pair.wait_arrived(self.north)
        self.write(self.south, "orders", "sent", 1)
        self.pair.wait_arrived(self.south)
        self.pair.cut()
        self.write(self.south, "orders", "unsent", 2)
        own.wait_restorable(time.time(), 60)
        self.pair.lose(self.south)
        shutil.rmtree(self.south.node_directory(1) / "data")
        wait_until(lambda: "region-link-down" in self.region_findings(self.north), PATIENCE_SECONDS, "doctor reports the link")
        self.assertEqual(self.north.run_tool("region", "status", check=False).returncode, 5)

        with subprocess.Popen([self.north.tool, "restore", "open", "--from", own.repository, "--identity", own.key, "--scratch", self.place,
                               "--json"], stdout=subprocess.PIPE, text=True) as opened:
            try:
                served = json.loads(opened.stdout.readline())
                (token := self.place / "opened.token").write_text(served["token"], encoding="ascii")
                lines = self.north.run_tool("region", "unsent", "--endpoint", f"http://{served['endpoint']}",
                                            "--token-file", token, "--after",
                                            self.north.status()["link"]["merged"]).splitlines()
            finally:
                opened.terminate()
        self.assertEqual([(one["collection"], one["key"], one["value"]) for one in map(json.loads, lines)], [("orders", "unsent", 2)])

    def test_the_drill_passes_and_leaves_signed_evidence(self):
        self.make_pair()
        self.pair.start()
        wait_until(lambda: self.north.status()["healthy"] and self.south.status()["healthy"], PATIENCE_SECONDS, "a healthy pair")
        report = json.loads(self.north.run_tool("drill", "region", *self.peer_options(self.south), "--json", "--evidence",
                                                self.backups.repository, "--config", self.north.node_directory(1) / "mainstayd.toml",
                                                seconds=4 * PATIENCE_SECONDS))
        self.assertEqual((report["passed"], report["region"]["differences"]), (True, 0))
        self.assertEqual(sorted(path.suffix for path in self.backups.repository.glob("*/evidence/*")), [".json", ".p7s"])
        self.pair.wait_caught_up()
        self.assertEqual((self.south.status()["primary"], self.north.conflicts()), ("north", []))
        self.south.run_tool("drill", "record")


if __name__ == "__main__":
    run_tests(OPTIONS)
