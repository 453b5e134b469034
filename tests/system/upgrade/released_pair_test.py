"""A pair of regions with an adapter goes from a real release to this tree, rolls back, and also returns after finalizing.

    python3 -m tests.system.upgrade.released_pair_test --build DIR
"""
import argparse
import json
import pathlib
import unittest

from tests.compat.releases import CLUSTER_VERSION, PREVIOUS, build_of
from tests.system.lab import scratch
from tests.system.lab.backups import restore
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until
from tests.system.lab.regions import PATIENCE_SECONDS, Regions

from .hosts import GOOD
from .regions_test import CURRENT, QUICKLY
from .release_numbers import THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")
OLD = PREVIOUS
OLD_VERSION = CLUSTER_VERSION[OLD]
IS_BEHIND = OLD_VERSION < THIS_VERSION
ADAPTER = """kind = "file"
[settings]
directory = "{files}"
arrival = "rename"
in = [{{type = "item", pattern = "*.json", format = "json"}}]
[source]
poll = "200ms"
types = {{item = {{mapping = "item.json", messages = "events"}}}}
"""
MAPPING = {"mapping": "item", "version": 1,
           "records": [{"collection": "items", "key": "/item", "value": {"item": "/item", "unit": "/unit"}}]}


class ReleasedPairTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("released-pair")))
        adapters, self.files, self.items = self.place / "adapters", self.place / "files", set()
        for folder in (adapters, self.files / "in"):
            folder.mkdir(parents=True)
        (adapters / "erp.toml").write_text(ADAPTER.format(files=self.files), encoding="utf-8")
        (adapters / "item.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        self.pair = Regions(self.place, build_of(OLD), options={"adapters.directory": str(adapters)}, short_times=False)
        self.addCleanup(self.pair.stop)
        self.both = self.south, self.north = self.pair.south, self.pair.north
        build = pathlib.Path(OPTIONS.build).resolve()
        self.install(OLD, build_of(OLD))
        for region in self.both:
            region.daemon = build / "bin/mainstay-starter"
            region.environment["MAINSTAY_RELEASES"] = str(self.place / "releases")
        self.pair.start()
        self.install(CURRENT, build)
        for region in self.both:
            region.tool = build / "bin/mainstay"

    def install(self, release, build):
        program = self.place / "releases" / release / "mainstayd"
        program.parent.mkdir(parents=True)
        program.write_text(f"#!/bin/sh\n{GOOD.format(release=release, daemon=build / 'bin/mainstayd')}\n", encoding="utf-8")
        program.chmod(0o755)

    def told(self, region, *words):
        run = region.run_tool(*words, check=False, seconds=3 * PATIENCE_SECONDS)
        self.assertEqual(0, run.returncode, run.stderr)
        return run.stderr

    def wait_ended(self, region):
        wait_until(lambda: region.read("/v1/upgrade")["upgrade"]["state"] == "ended", PATIENCE_SECONDS, "the end of the upgrade")

    def check_works(self, release, version):
        item = f"item-{len(self.items)}"
        self.items.add(item)
        (self.place / "new").write_text(json.dumps({"item": item, "unit": "EA"}), encoding="utf-8")
        (self.place / "new").rename(self.files / "in" / f"{item}.json")
        wait_until(lambda: self.north.value("items", item), PATIENCE_SECONDS, "the adapter reads the file")
        self.pair.wait_caught_up()
        for region in self.both:
            cluster = region.read("/v1/cluster")
            self.assertEqual((release, version), (cluster["release"], cluster["cluster_version"]))
            self.assertEqual(self.items, set(region.records("items")))
            self.assertEqual([], region.conflicts())

    def upgrade(self):
        for region in self.both:
            wait_until(lambda: region.run_tool("upgrade", "check", "--to", CURRENT, "--accept-gap", check=False).returncode == 0,
                       PATIENCE_SECONDS, f"{region.region} can upgrade")
            self.told(region, "upgrade", "run", "--to", CURRENT, *QUICKLY)
        self.check_works(CURRENT, OLD_VERSION)

    def declared(self, name):
        return self.south.read(f"/v1/collections/{name}")["declaration"]

    def test_the_pair_upgrades_rolls_back_and_returns_after_finalizing(self):
        self.check_works(OLD, OLD_VERSION)
        customized = self.declared("items") | {"conflict": "home_region", "retention": {"history_hours": 9000}}
        self.north.declare("items", **customized)
        self.north.declare("recipes")
        self.upgrade()
        self.assertEqual(customized, self.declared("items"))
        self.assertEqual("keep_both", self.declared("orders")["conflict"])
        self.told(self.north, "collection", "patch", "recipes", '{"retention": {"history_hours": 9000}}')
        for region in self.both:
            for more in (["--dry-run"], []):
                self.told(region, "upgrade", "rollback", *more)
            self.wait_ended(region)
        self.check_works(OLD, OLD_VERSION)
        self.assertEqual(9000, self.declared("recipes")["retention"]["history_hours"])

        self.upgrade()
        self.told(self.north, "upgrade", "finalize")
        if IS_BEHIND:
            wait_until(lambda: "from the other region" in self.told(self.south, "upgrade", "rollback", "--dry-run"), PATIENCE_SECONDS,
                       "a warning that the other region is finalized")
        self.told(self.south, "upgrade", "finalize")
        for degrees in (80, 95):
            self.assertLess(self.south.put("recipes", "R", degrees).status, 300)
        self.check_works(CURRENT, THIS_VERSION)
        self.told(self.north, "collection", "patch", "recipes", '{"retention": {"history_hours": 100}}', "--accept-loss")
        preview = ("downgrade", "--to", OLD, "--accept-gap", "--dry-run")
        self.assertEqual(IS_BEHIND, "from the other region" in self.told(self.south, *preview))
        self.assertEqual(200, self.north.call_patiently("POST", "/v1/cluster/version", {"to": OLD_VERSION}).status)
        for region in self.both:
            self.told(region, "downgrade", "--to", OLD, *QUICKLY)
            self.told(region, "upgrade", "finalize")
            self.pair.wait_caught_up()
        self.check_works(OLD, OLD_VERSION)
        self.assertEqual(100, self.declared("recipes")["retention"]["history_hours"])
        self.check_the_old_release_restores()

    def check_the_old_release_restores(self):
        backups = self.pair.backups
        backups.wait_running()
        self.told(self.north, "backup", "run", "--wait")
        restored = Cluster(self.place / "restored", nodes=1, build=build_of(OLD))
        self.addCleanup(restored.stop)
        restored.prepare()
        restore(restored, backups.repository, backups.key)
        restored.start_node(1)
        restored.wait_ready()
        self.assertEqual("95", restored.run_tool("get", "recipes", "R").strip())
        self.assertEqual(self.items, {json.loads(row)["key"] for row in restored.run_tool("list", "items", "--json").splitlines()})


if __name__ == "__main__":
    run_tests(OPTIONS)
