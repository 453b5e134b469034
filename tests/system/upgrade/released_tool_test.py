"""A released tool plans and performs every step of an upgrade, at the cluster version that the steps themselves leave.

    python3 -m tests.system.upgrade.released_tool_test --build DIR
"""
import argparse
import pathlib
import time
import unittest

from clients.demo.plant.files import write_whole
from tests.compat.releases import CLUSTER_VERSION, PREVIOUS, build_of
from tests.compat.stored_versions import change_version
from tests.compat.transcript import text_matches
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

from .hosts import GOOD, Hosts
from .regions_test import CURRENT, NEW
from .release_numbers import THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")
OLD = PREVIOUS
OLD_VERSION = CLUSTER_VERSION[OLD]
PATIENCE = 300 * SLOWNESS
IS_BEHIND = OLD_VERSION < THIS_VERSION
CONTRACT = '{mapping = "pick.json", messages = "events"}'
LOWERS = f"lower the cluster version to {OLD_VERSION}, which rewrites up to <n> records and old versions, of which 0 lose data; then "


class ReleasedToolTest(unittest.TestCase):
    def setUp(self):
        place = pathlib.Path(self.enterContext(scratch.directory("released-tool"))).resolve()
        builds = {OLD: build_of(OLD), CURRENT: pathlib.Path(OPTIONS.build).resolve()}
        programs = {release: f'exec "{build}/bin/mainstayd" "$@"' for release, build in builds.items()}
        self.hosts = self.enterContext(Hosts(place / "cluster", OPTIONS.build, {**programs, NEW: GOOD}))
        self.cluster, self.release = self.hosts.cluster, OLD
        self.cluster.tool = builds[OLD] / "bin/mainstay"
        self.backups = Backups(place, self.cluster)
        self.adapters = place / "adapters"
        self.adapters.mkdir()
        self.cluster.options["adapters.directory"] = str(self.adapters)
        self.hosts.start()

    def step(self, words, plan, state, release, version):
        printed = self.cluster.run_tool(*words, "--dry-run")
        self.assertTrue(text_matches(f"would {plan}\n", printed), f"{words}: {printed}")
        self.cluster.run_tool(*words, seconds=PATIENCE)

        def has_arrived():
            status = self.hosts.status()
            return status["upgrade"]["state"] == state and all(
                node.get("ready_since") and node["release"] == release
                and (self.cluster.view(node["node"]) or {}).get("cluster_version") == version for node in status["nodes"])
        wait_until(has_arrived, PATIENCE, lambda: f"{state} with {release} and version {version}: {self.hosts.status()}")
        self.release = release

    def move(self, command, first_step, to, version):
        self.hosts.wait_able(to)
        self.step((*command.split(), "--to", to, "--watch", "1s", "--wait"),
                  f"{first_step}take all nodes from release {self.release} to {to}, in the order <n> <n> <n>",
                  "soaking" if command != "downgrade" or to == OLD else "ended", to, version)

    def upgrade(self, to, version):
        self.move("upgrade run", f"rehearse release {to} on node <n>; then ", to, version)

    def finalize(self, version):
        self.step(("upgrade", "finalize"), "finalize the upgrade…", "ended", self.release, version)

    def roll_back(self, to, version):
        self.step(("upgrade", "rollback"), "roll all nodes back…", "ended", to, version)

    def restore_new_backup(self):
        self.backups.wait_restorable(time.time(), 120)
        self.cluster.run_tool("backup", "run", "--full", "--wait")
        return self.cluster.run_tool("restore", "plan", "--from", self.backups.repository, "--identity", self.backups.key,
                                     "--nodes", 1, "--out", "-", check=False)

    def define(self, entry, more=""):
        """Installs the adapter `wms`. `entry` is that of its only message type."""
        (self.adapters / "pick.json").write_text('{"mapping": "pick", "version": 1, "records": [{"collection": "picks", "key": "/id", '
                                                 '"value": "."}]}')
        (self.adapters.parent / "wms/in").mkdir(parents=True, exist_ok=True)
        write_whole(self.adapters / "wms.toml",
                    f'kind = "file"\nsource.types.pick = {entry}\n[settings]\ndirectory = "../wms"\narrival = "rename"\n'
                    f'[[settings.in]]\ntype = "pick"\npattern = "*.csv"\nformat = "csv"\n{more}')

    def refuse_new_setting(self):
        self.define(CONTRACT, "final_line_break = false\n")
        named = "wms (settings.in.final_line_break)"
        self.hosts.wait_able(OLD)
        wait_until(lambda: named in self.cluster.run_tool("downgrade", "--to", OLD, "--dry-run", check=False).stderr,
                   30 * SLOWNESS, "the preview to name the definition")
        self.assertNotEqual(0, self.cluster.run_tool("downgrade", "--to", OLD, "--wait", check=False, seconds=PATIENCE).returncode)
        self.assertIn("wms.toml", self.hosts.status()["upgrade"]["why"])
        self.assertEqual(THIS_VERSION, self.cluster.view(1)["cluster_version"])
        (self.adapters / "wms.toml").unlink()
        wait_until(lambda: "wms" not in self.cluster.run_tool("downgrade", "--to", OLD, "--dry-run", check=False).stderr,
                   30 * SLOWNESS, "the definition to be gone")

    def refused_upgrade(self):
        """Returns what the tool prints about an upgrade that must end before any node restarts."""
        run = self.cluster.run_tool("upgrade", "run", "--to", CURRENT, "--watch", "1s", "--wait", check=False, seconds=PATIENCE)
        self.assertNotEqual(0, run.returncode, run.stdout)
        self.assertEqual([OLD] * 3, [node["release"] for node in self.hosts.status()["nodes"]])
        self.assertEqual({0}, set(self.hosts.starts.values()))
        return run.stdout + run.stderr

    def test_a_missing_declaration_stops_the_upgrade_before_the_first_node(self):
        self.hosts.wait_able(CURRENT)
        self.define('"pick.json"')
        self.assertIn("[source.types.pick]", self.refused_upgrade())
        # The old release now fails its own check too, and therefore ignores the result of the new one.
        write_whole(self.adapters / "broken.toml", "kind = 1\n")
        self.assertIn("[source.types.pick]", self.refused_upgrade())
        (self.adapters / "broken.toml").unlink()
        self.define(CONTRACT)
        self.upgrade(CURRENT, OLD_VERSION)

    def test_a_cluster_below_the_floor_must_be_finalized_first(self):
        wait_until(lambda: self.cluster.view(1)["cluster_version"] == OLD_VERSION, PATIENCE, "the version of a new cluster")
        change_version(self.cluster, OLD_VERSION - 1)
        self.hosts.wait_able(CURRENT)
        self.assertIn(f"needs version {OLD_VERSION} or later", self.refused_upgrade())
        wait_until(lambda: self.cluster.run_tool("upgrade", "finalize", check=False).returncode == 0, PATIENCE, "the finalization")
        self.upgrade(CURRENT, OLD_VERSION)

    def test_it_upgrades_rolls_back_finalizes_and_downgrades(self):
        self.upgrade(CURRENT, OLD_VERSION)
        self.roll_back(OLD, OLD_VERSION)
        self.upgrade(CURRENT, OLD_VERSION)
        self.restore_new_backup().check_returncode()
        self.finalize(THIS_VERSION)
        restored = self.restore_new_backup()
        if IS_BEHIND:
            self.assertNotEqual(0, restored.returncode, "the tool must not fall back to an older backup")
            self.assertIn("(wrong_version)", restored.stderr)
        else:
            restored.check_returncode()

        self.upgrade(NEW, THIS_VERSION)
        self.finalize(THIS_VERSION)
        self.move("downgrade", "", CURRENT, THIS_VERSION)
        self.finalize(THIS_VERSION)

        self.refuse_new_setting()
        self.move("downgrade", LOWERS if IS_BEHIND else "", OLD, OLD_VERSION)
        self.finalize(OLD_VERSION)
        self.restore_new_backup().check_returncode()


if __name__ == "__main__":
    run_tests(OPTIONS)
