"""Runs the commands of docs/upgrade.md while clients write.

    python3 -m tests.system.upgrade.manual_test --build DIR [-k name]

Both releases are the lab's daemon under the names that the page uses. Comments in the page shorten the time for which a node is watched.
"""
import argparse
import time
import unittest
from contextlib import closing

from tests.system.docs_commands.docs_commands import run
from tests.system.docs_commands.procedures import Procedure, procedures
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.writers import verify

from .hosts import GOOD, Hosts

OPTIONS = argparse.Namespace(build="build/check")
OLD, NEW = "0.9.0", "0.10.0"


class ManualTest(unittest.TestCase):
    def setUp(self) -> None:
        place = scratch.make("upgrade-manual")
        self.addCleanup(scratch.remove, place)
        self.hosts = self.enterContext(Hosts(place, OPTIONS.build, {OLD: GOOD, NEW: GOOD}))
        self.cluster = self.hosts.cluster

    def start(self) -> None:
        self.hosts.start()
        self.hosts.work(pause=0.02)
        self.hosts.wait_able(NEW)

    def follow(self, procedure: Procedure) -> None:
        for command, expected in procedure:
            command = command.replace("--cacert /etc/mainstay/ca.pem ", "")
            command = command.replace("https://10.0.0.1:7400", f"http://{self.cluster.endpoint(1)}")
            self.assertNotRegex(command, r"https://|/etc/", "the command names a real host or its files")
            self.assertIsNone(run(command, expected, self.cluster, self.cluster.directory, 120 * SLOWNESS), command)

    def check_all_show(self, field: str, value: object) -> None:
        wait_until(lambda: all((self.cluster.view(node) or {}).get(field) == value for node in self.cluster.ids), 30 * SLOWNESS,
                   f"{field} {value} on all nodes")

    def check_writes(self) -> None:
        """No client saw an error, every acknowledged write is there once, and all nodes have the same records."""
        for writer in self.hosts.writers:
            writer.stop()
            self.assertEqual([], writer.unexpected)
        with closing(Client(self.cluster.endpoints)) as client:
            self.assertEqual(([], [], []), verify(self.hosts.writers, client.list_all("orders")))
        wait_until(self.hosts.agree, 30 * SLOWNESS, "equal records")

    def test_upgrade_rollback_finalization_and_downgrade(self) -> None:
        page = procedures("docs/upgrade.md")
        backups = Backups(self.cluster.directory / "backups", self.cluster)
        self.start()
        backups.wait_restorable(time.time())
        upgrade = page.pop("Run a rolling upgrade")
        self.follow(upgrade)
        self.follow(page.pop("Roll back an upgrade"))
        self.follow([step for step in upgrade if step[0].startswith("mainstay upgrade run")])
        self.follow(page.pop("Finalize the upgrade"))
        self.check_all_show("release", NEW)
        preview, downgrade, *afterwards = page.pop("Downgrade after finalization")
        self.follow([preview, downgrade])
        self.check_all_show("cluster_version", 5)
        self.follow(afterwards)
        self.check_all_show("release", OLD)
        self.assertEqual({}, page, "procedures that were not followed")
        self.check_writes()


if __name__ == "__main__":
    run_tests(OPTIONS)
