"""A real release returns by itself although alerts are defined, and reads what this release has written.

    python3 -m tests.system.upgrade.released_rollback_test --build DIR
"""
import argparse
import json
import pathlib
import time
import unittest
from contextlib import closing

from clients.demo.plant.files import write_whole
from tests.compat.releases import PREVIOUS, build_of
from tests.system.alerts.receivers import WebServer
from tests.system.lab import scratch
from tests.system.lab.backups import Backups, restore
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

from .hosts import Hosts
from .regions_test import CURRENT

OPTIONS = argparse.Namespace(build="build/check")
OLD = PREVIOUS
PATIENCE = 300 * SLOWNESS


class ReleasedRollbackTest(unittest.TestCase):
    def test_alerts_and_backups_do_not_block_a_rollback(self):
        place = pathlib.Path(self.enterContext(scratch.directory("rollback"))).resolve()
        builds = {OLD: build_of(OLD).resolve(), CURRENT: pathlib.Path(OPTIONS.build).resolve()}
        hosts = self.enterContext(Hosts(place / "cluster", OPTIONS.build,
                                        {release: f'exec "{build}/bin/mainstayd" "$@"' for release, build in builds.items()}))
        cluster, pager = hosts.cluster, self.enterContext(closing(WebServer()))
        backups = Backups(place, cluster)
        hosts.start()
        cluster.declare("parts")
        client = self.enterContext(closing(Client(cluster.endpoints)))

        def save(key):
            client.put("parts", key, 1)
            backups.wait_restorable(time.time(), 90)

        save("before")
        hosts.wait_able(CURRENT)
        cluster.run_tool("upgrade", "run", "--to", CURRENT, "--watch", "2s", "--skip-rehearsal", "--wait", seconds=PATIENCE)
        write_whole(place / "services/alerts.conf", f'[channels.pager]\nkind = "webhook"\nurl = "{pager.url("webhook")}"\n')
        wait_until(lambda: cluster.run_tool("alerts", "test", check=False).returncode == 0, PATIENCE, "a test alert")
        self.assertTrue(pager.accepted["webhook"])
        cluster.run_tool("backup", "run", "--full", "--wait")
        save("upgraded")
        upgraded = ("--entry", backups.status()["entry"])
        cluster.run_tool("restore", "plan", "--from", backups.repository, "--identity", backups.key, "--nodes", 1, *upgraded,
                         "--out", place / "plan.json")

        cluster.kill(1)
        wait_until(lambda: hosts.status()["upgrade"]["state"] == "ended", PATIENCE, lambda: str(hosts.status()))
        self.assertEqual([OLD] * 3, [node["release"] for node in hosts.status()["nodes"]])
        cluster.tool = builds[OLD] / "bin/mainstay"
        save("returned")
        self.assertIn("taken back", cluster.run_tool("upgrade", "status"))
        cluster.run_tool("backup", "verify", backups.repository, "--identity", backups.key)
        findings = json.loads(cluster.run_tool("doctor", "--json", check=False).stdout)["findings"]
        self.assertEqual([], [one for one in findings if one["condition"].startswith(("backup-", "not-seen", "actor-"))])
        for records, words in ((2, upgraded), (3, ())):
            empty = Cluster(place / f"restored-{records}", nodes=1, build=builds[OLD])
            empty.prepare()
            # The old release would restore tokens that were revoked after the planned entry.
            with self.assertRaisesRegex(RuntimeError, "not a complete restore plan of this release"):
                restore(empty, backups.repository, backups.key, "--plan-file", place / "plan.json")
            self.assertEqual(records, restore(empty, backups.repository, backups.key, *words)["user_records"])


if __name__ == "__main__":
    run_tests(OPTIONS)
