"""Two regions upgrade one after the other, and neither returns to a release before 0.9.0.

    python3 -m tests.system.upgrade.regions_test --build DIR [-k name]
"""
import argparse
import pathlib
import unittest

from tests.compat.releases import FLOOR
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until
from tests.system.lab.regions import PATIENCE_SECONDS, Regions

from .hosts import GOOD
from .release_numbers import THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")
OLD, CURRENT, NEW = "0.8.0", "0.10.0", "0.10.1"
QUICKLY = ("--accept-gap", "--watch", "1s", "--wait", "--deadline", "50s")


class RegionsTest(unittest.TestCase):
    def setUp(self):
        place = pathlib.Path(scratch.make("regions"))
        self.addCleanup(scratch.remove, place)
        self.pair = Regions(place, OPTIONS.build, environment={"MAINSTAY_RELEASES": str(place / "releases")})
        self.addCleanup(self.pair.stop)
        self.north, self.south = self.pair.north, self.pair.south
        self.releases, self.daemon = place / "releases", self.north.daemon
        self.install(CURRENT)
        for region in (self.north, self.south):
            region.daemon = region.build / "bin/mainstay-starter"
        self.pair.start()
        self.north.declare("orders", conflict="keep_both")
        self.pair.wait_arrived(self.north)

    def install(self, release):
        program = self.releases / release / "mainstayd"
        program.parent.mkdir(parents=True)
        program.write_text("#!/bin/sh\n" + GOOD.format(release=release, daemon=self.daemon) + "\n", encoding="utf-8")
        program.chmod(0o755)

    def wait_installed(self, region, release):
        wait_until(lambda: all(release in node["installed"] and node["ready_since"] for node in region.read("/v1/upgrade")["nodes"]),
                   PATIENCE_SECONDS, f"{region.region} has release {release}")

    def test_replication_continues_through_both_upgrades(self):
        self.install(NEW)
        for region in (self.south, self.north):
            self.wait_installed(region, NEW)
            # The rehearsal replays merges, so it needs some.
            self.assertEqual(self.pair.peer_of(region).put("orders", region.region, 1).status, 201)
            region.run_tool("upgrade", "run", "--to", NEW, *QUICKLY, seconds=3 * PATIENCE_SECONDS)
            self.pair.wait_caught_up()
        for region in (self.south, self.north):
            region.run_tool("upgrade", "finalize")
            self.assertEqual(region.read("/v1/cluster")["release"], NEW)
            self.assertEqual(region.records("orders"), {"north": 1, "south": 1})

    def test_a_release_before_0_9_is_refused(self):
        self.install(OLD)
        self.wait_installed(self.north, OLD)
        for words in (["downgrade", *QUICKLY, "--accept-loss"], ["upgrade", "check", "--accept-gap"]):
            self.assertIn("mainstay downgrade --to 0.9.0", self.north.run_tool(*words, "--to", OLD, check=False).stderr)
        self.assertIsNone(self.north.read("/v1/upgrade")["upgrade"])

    def test_a_version_below_the_floor_is_refused(self):
        for version in (1, FLOOR - 1):
            answer = self.north.call("POST", "/v1/cluster/version", {"to": version, "accept_loss": True})
            self.assertEqual(409, answer.status, answer.body)
            self.assertIn(b"downgrade to release 0.9.0 first", answer.body)
        self.assertEqual(THIS_VERSION, self.north.read("/v1/cluster")["cluster_version"])


if __name__ == "__main__":
    run_tests(OPTIONS)
