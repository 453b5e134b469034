"""Backups that nobody looks after: an idle pair, pruning, and hosts that start without their volumes.

    python3 -m tests.system.backup.upkeep_test --build DIR [-k name]
"""
import argparse
import pathlib
import shutil
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.regions import PATIENCE_SECONDS, Regions
from tests.system.lifetime.clock import DAY, Clock

OPTIONS = argparse.Namespace(build="build/check")


class UpkeepTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("upkeep"))
        self.addCleanup(scratch.remove, self.place)

    def start_cluster(self, nodes, *settings, **options):
        self.cluster = Cluster(self.place / "cluster", nodes=nodes, build=OPTIONS.build, **options)
        self.addCleanup(self.cluster.stop)
        self.backups = Backups(self.place, self.cluster, *settings)
        self.cluster.start()
        self.cluster.declare("parts")
        self.client = Client(self.cluster.endpoints)
        self.client.put("parts", "P-1", "first")
        self.backups.wait_restorable(time.time())

    def data(self, node):
        return self.cluster.node_directory(node) / "data"

    def start_all(self):
        for node in self.cluster.ids:
            self.cluster.start_node(node)

    def start_without_volumes(self):
        original = self.backups.cluster_id()
        for node in self.cluster.ids:
            self.cluster.kill(node)
            self.data(node).rename(self.place / f"volume-{node}")
        self.start_all()

        def is_refused():
            try:
                return f"belongs to cluster {original}" in Client(self.cluster.endpoints[:1]).request("GET", "/readyz").body.decode()
            except OSError:
                return False
        wait_until(is_refused, 30 * SLOWNESS, "the reason why no cluster is formed")
        return original

    def test_hosts_without_their_volumes_form_no_cluster(self):
        self.start_cluster(3)
        original = self.start_without_volumes()
        for node in self.cluster.ids:
            self.cluster.kill(node)
            self.assertIn('"cluster": "' + "0" * 32, (self.data(node) / "identity.json").read_text())
            shutil.rmtree(self.data(node))
            (self.place / f"volume-{node}").rename(self.data(node))
        self.start_all()
        self.cluster.wait_ready(60 * SLOWNESS)
        self.assertEqual(original, self.backups.cluster_id())

    def test_an_operator_can_ask_for_an_empty_cluster(self):
        self.start_cluster(1)
        original = self.start_without_volumes()
        (self.data(1) / "new-cluster").touch()
        self.cluster.wait_ready(60 * SLOWNESS)
        self.assertNotEqual(original, self.backups.cluster_id())
        self.assertFalse((self.data(1) / "new-cluster").exists())

    def test_only_a_running_cluster_vouches_for_an_idle_archive(self):
        self.start_cluster(1)
        verify = ["backup", "verify", str(self.backups.repository), "--identity", str(self.backups.key), "--max-age", "3s"]
        time.sleep(5)
        self.cluster.run_tool(*verify)
        self.cluster.kill(1)
        self.assertIn("is too old", self.cluster.run_tool(*verify, check=False).stderr)

    def test_the_cluster_does_not_vouch_for_a_copy_that_lacks_the_last_write(self):
        self.start_cluster(1)
        earlier = set(self.backups.repository.rglob("log/*/*"))
        time.sleep(5)
        self.client.put("parts", "P-2", "second")
        self.backups.wait_restorable(time.time())
        copy = shutil.copytree(self.backups.repository, self.place / "copy")
        for segment in set(self.backups.repository.rglob("log/*/*")) - earlier:
            (copy / segment.relative_to(self.backups.repository)).unlink(missing_ok=True)
        verify = ["backup", "verify", str(copy), "--identity", str(self.backups.key), "--max-age", "3s"]
        self.assertIn("is too old", self.cluster.run_tool(*verify, check=False).stderr)

    def test_a_jump_of_the_clocks_deletes_no_backup(self):
        clock = Clock(self.place, pathlib.Path(OPTIONS.build).resolve())
        self.start_cluster(1, 'keep = "2d"', environment=clock.environment)
        self.cluster.run_tool("backup", "run", "--full", "--wait")
        before = set(self.backups.repository.glob("*/full-*/manifest.age"))
        self.cluster.kill(1)
        clock.advance(365 * DAY)
        self.start_all()
        self.cluster.wait_ready(60 * SLOWNESS)
        later = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 300 * DAY))
        wait_until(lambda: self.backups.status().get("pruning", {}).get("at", "") > later, 60 * SLOWNESS, "the pruning")
        self.assertLessEqual(before, set(self.backups.repository.glob("*/full-*/manifest.age")))

    def test_an_idle_pair_with_an_adapter_and_actors_archives_no_heartbeats(self):
        shop, adapters, examples = self.place / "shop", self.place / "adapters", pathlib.Path("config/examples/adapters/file")
        (shop / "in").mkdir(parents=True)
        adapters.mkdir()
        for mapping in examples.glob("shop_*.json"):
            shutil.copy(mapping, adapters)
        definition = (examples / "shop.toml").read_text().split("[[reconcile]]")[0].replace("/var/lib/exchange/shop", str(shop))
        (adapters / "shop.toml").write_text('heartbeat = "2s"\n' + definition)
        pair = Regions(self.place, OPTIONS.build, arbiter=True, options={"adapters.directory": str(adapters)})
        self.addCleanup(pair.stop)
        for region in (pair.north, pair.south):
            (region.services / "actors").mkdir()
            for name in ("mainstay_actor.py", "my_kind_actor.py", "my-kind.toml"):
                shutil.copy(f"clients/actor/python/{name}", region.services / "actors")
        shutil.copy(pair.north.services / "backup.toml", pair.south.services)
        pair.start()
        pair.north.run_tool("--deadline", "60s", "actor", "call", "my-kind", "A", "add", '{"amount": 1}')

        def files():
            return sorted(pair.backups.repository.glob("*/log/*/*.age"))

        def is_quiet():
            before = files()
            time.sleep(8)
            return files() == before
        wait_until(is_quiet, PATIENCE_SECONDS, lambda: f"eight seconds without a new file: {[one.name for one in files()[-5:]]}")
        for region in (pair.north, pair.south):
            self.assertEqual("protected", region.read("/v1/recovery")["exposure"]["state"])
            self.assertNotIn("rivals", region.read("/v1/backups")["backups"][0])
        before = set(files())
        pair.wait_arrived(pair.north)
        wait_until(lambda: len({one.parents[2] for one in set(files()) - before}) == 2, 10 * SLOWNESS, "the write in both archives")

    def test_both_regions_warn_before_the_certificate_of_the_arbiter_expires(self):
        pair = Regions(self.place, OPTIONS.build, arbiter=True)
        self.addCleanup(pair.stop)
        pair.arbiter.run_tool("certs", "rotate", 1, "--directory", pair.arbiter.ca.parent, "--days", 10)
        pair.start()
        for region in (pair.north, pair.south):
            wait_until(lambda one=region: "region-arbiter-certificate" in [found["code"] for found in one.read("/v1/doctor")["findings"]],
                       PATIENCE_SECONDS, "the finding")


if __name__ == "__main__":
    run_tests(OPTIONS)
