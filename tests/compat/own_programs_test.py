"""Tests that need the programs of the previous release. ./check --all builds those programs and runs this module.

    python3 -m tests.compat.own_programs_test --build DIR
"""
import json
import pathlib
import shutil
import subprocess
import sys
import tomllib
import unittest
from contextlib import closing

from tests.compat.commands_test import check_transcript, transcripts
from tests.compat.declarations import upgrade_directory
from tests.compat.mixed_plant import MixedCluster
from tests.compat.plant_test import StoredPlantCase
from tests.compat.regions_test import StoredRegionsCase
from tests.compat.releases import FLOOR, PREVIOUS, build_of, share_ports
from tests.compat.stored_versions import change_version
from tests.system.flows import harness
from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.cluster import PATIENT_ELECTIONS, Cluster
from tests.system.lab.process import SLOWNESS, wait_until

BUILD = build_of(PREVIOUS)
DAEMON = BUILD / "bin/mainstayd"
# The cases of that release that expect what the upgrade notes have changed.
OUTDATED_CASES = {
    "examples/examples_test.py": "test_an_id_with_two_contents_in_one_response_is_named",  # Its notice no longer exists.
    "examples/erp_mocks_test.py": "test_odoo_validates_a_transfer_once_although_the_response_is_lost",  # Users copy the new steps.
}
BEGINS_BACKUPS = "mainstay backup keygen --out recovery.key >"


class ReturnTest(StoredPlantCase):
    def test_the_release_runs_its_plant_again(self):
        factory = self.upgraded(PREVIOUS)
        self.change_version_and_return(factory)
        factory.cluster.daemon = DAEMON
        for node in factory.cluster.ids:
            self.assertEqual(0, factory.cluster.terminate(node))
            factory.revive(node)
            self.assertEqual(PREVIOUS, factory.cluster.view(node)["release"])
        self.check_holds(factory)
        self.check_goes_on(factory)


class MixedRegionsTest(StoredRegionsCase):
    def test_a_released_region_continues_with_a_current_one(self):
        for region in ("north", "south"):
            with self.subTest(region=region):
                self.check_pair(PREVIOUS, harness.OPTIONS.build, **{region: DAEMON})


class ExamplesTest(unittest.TestCase):
    """The release's examples run with today's programs. They get the upgrade step, and other addresses, paths, secrets and intervals."""

    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("examples"))).resolve()
        for folder in ("clients", "config", "docs", "tests/system"):
            shutil.copytree(BUILD.parents[1] / folder, self.place / folder)

    def check_modules(self, *modules):
        share_ports(self.place)
        upgrade_directory(self.place / "config/examples/adapters")
        for file, case in OUTDATED_CASES.items():
            path = self.place / "tests/system" / file
            path.write_text(path.read_text(encoding="utf-8").replace(f"def {case}(", f"def outdated_{case}("), encoding="utf-8")
        for module in modules:
            with self.subTest(module):
                subprocess.run([sys.executable, "-B", "-m", f"tests.system.{module}", "--build",
                                pathlib.Path(harness.OPTIONS.build).resolve()], cwd=self.place, check=True)

    def test_the_example_adapters_pass_the_tests_of_their_release(self):
        self.check_modules("examples.examples_test", "examples.erp_mocks_test", "examples.configuration_test")

    def test_the_example_actors_pass_the_tests_of_their_release(self):
        self.check_modules("actor_examples.examples_test")

    def test_the_example_services_of_the_release_run(self):
        services = self.place / "config/examples/services"
        cluster = Cluster(self.place / "cluster", nodes=1, build=harness.OPTIONS.build, options={"services.directory": str(services)})
        self.addCleanup(cluster.stop)
        (self.place / "backups").mkdir()
        (self.place / "services").mkdir()
        identity = tomllib.loads((services / "drill.toml").read_text(encoding="utf-8"))["settings"]["identity"]
        names = ("recovery.key", identity.removeprefix("/etc/mainstay/"))
        keys = [cluster.run_tool("backup", "keygen", "--out", self.place / name).strip() for name in names]
        for path in services.glob("*.toml"):
            text = path.read_text(encoding="utf-8").replace('["age1…", "age1…"]', json.dumps(keys))
            path.write_text(text.replace("/mnt", str(self.place)).replace("/etc/mainstay", str(self.place)), encoding="utf-8")
        cluster.start()

        def states():
            return {row["service"]: row["state"] for row in map(json.loads, cluster.run_tool("service", "list", "--json").splitlines())}
        expected = {(path.stem, "running") for path in services.glob("*.toml")}
        self.assertTrue(expected)
        wait_until(lambda: expected <= states().items(), 60 * SLOWNESS, lambda: f"running services: {states()}")


class FloorTest(unittest.TestCase):
    def test_a_new_cluster_of_both_releases_forms_at_the_floor(self):
        cluster = MixedCluster(self.enterContext(scratch.directory("mixed")), build=harness.OPTIONS.build)
        self.addCleanup(cluster.stop)
        cluster.programs = {1: cluster.daemon, 2: cluster.daemon, 3: DAEMON}
        cluster.start()
        wait_until(lambda: all(cluster.view(node)["cluster_version"] == FLOOR for node in cluster.ids), 60 * SLOWNESS, "the floor")
        cluster.declare("parts")

    def test_a_rollout_below_the_floor_stops_at_the_first_node(self):
        """An operator replaces container images, although the last upgrade was never finalized."""
        cluster = Cluster(self.enterContext(scratch.directory("rollout")), build=BUILD, options=PATIENT_ELECTIONS)
        self.addCleanup(cluster.stop)
        cluster.start()
        wait_until(lambda: cluster.view(1)["cluster_version"] == FLOOR, 60 * SLOWNESS, "the version of a new cluster")
        change_version(cluster, FLOOR - 1)
        leader = cluster.leader()
        node = max(set(cluster.ids) - {leader})
        cluster.terminate(node)
        cluster.daemon = pathlib.Path(harness.OPTIONS.build).resolve() / "bin/mainstayd"
        cluster.start_node(node)
        cluster.declare("parts")
        applied = cluster.view(leader)["applied"]
        wait_until(lambda: (cluster.view(node) or {}).get("applied", 0) >= applied, 60 * SLOWNESS, "the new node has caught up")
        self.assertEqual([other != node for other in cluster.ids], [cluster.ready(other) for other in cluster.ids])
        self.assertEqual(FLOOR - 1, cluster.view(node)["cluster_version"])

        wait_until(lambda: cluster.run_tool("upgrade", "finalize", check=False).returncode == 0, 60 * SLOWNESS, "the finalization")
        cluster.wait_ready()
        self.assertEqual(FLOOR, cluster.view(node)["cluster_version"])


class MixedTransferTest(unittest.TestCase):
    def metric(self, cluster, node, name):
        with closing(Client([cluster.endpoint(node)])) as client:
            return float(client.request("GET", "/metrics").body.decode().split(f"\nmainstay_{name} ")[1].split()[0])

    def check_transfer(self, senders, receiver):
        """Node 3 runs the program `receiver` and has lost its disk. The other nodes run `senders`."""
        directory = self.enterContext(scratch.directory("mixed-transfer"))
        cluster = Cluster(directory, build=BUILD, options={"storage.snapshot_entries": 100})
        self.addCleanup(cluster.stop)
        cluster.start()
        cluster.declare("parts")
        cluster.daemon = senders
        for node in cluster.ids:
            cluster.terminate(node)
        for node in (1, 2):
            cluster.start_node(node)
        wait_until(lambda: cluster.ready(1) and cluster.ready(2), 30 * SLOWNESS, "two ready nodes")
        with closing(Client(cluster.endpoints[:2])) as client:
            for number in range(300):  # The first values are more than a leader keeps in memory.
                client.request("PUT", f"/v1/collections/parts/records/{number}", json.dumps("x" * (500_000 if number < 12 else 1)))
        wait_until(lambda: all(self.metric(cluster, node, "log_first_index") > 50 for node in (1, 2)), 30 * SLOWNESS, "compacted logs")
        shutil.rmtree(cluster.node_directory(3) / "data")
        cluster.daemon = receiver
        cluster.start_node(3)
        wait_until(lambda: cluster.ready(3) and self.metric(cluster, 3, "snapshots_installed_total") > 0, 30 * SLOWNESS, "a snapshot")
        with closing(Client([cluster.endpoint(3)])) as client:
            self.assertEqual(200, client.request("GET", "/v1/collections/parts/records/0").status)

    def test_a_released_node_and_a_current_one_exchange_snapshots(self):
        current = pathlib.Path(harness.OPTIONS.build).resolve() / "bin/mainstayd"
        for senders, receiver in ((current, DAEMON), (DAEMON, current)):
            with self.subTest(senders=senders, receiver=receiver):
                self.check_transfer(senders, receiver)
            self.doCleanups()


def lower_version_for_backups(scene, step):
    """A tool reads only backups of the cluster versions that it knows, so those transcripts run as before a finalization.

    tests/system/upgrade/released_tool_test.py checks how the tool fails afterwards."""
    if scene.cluster is None or not step.command.startswith(BEGINS_BACKUPS):
        return
    with closing(Client(scene.cluster.endpoints)) as client:
        wait_until(lambda: client.request("POST", "/v1/cluster/version", json.dumps({"to": FLOOR})).status == 200, 60 * SLOWNESS,
                   f"cluster version {FLOOR}")
    wait_until(lambda: all((scene.cluster.view(node) or {}).get("cluster_version") == FLOOR for node in scene.cluster.ids),
               60 * SLOWNESS, f"all nodes use cluster version {FLOOR}")


class ReleasedToolTest(unittest.TestCase):
    def test_the_transcripts_are_true_of_the_release(self):
        for path in transcripts():
            if path not in transcripts("upgrade"):  # These need the lab daemon, which a release does not include.
                check_transcript(self, path, BUILD, BUILD, is_released_node=True)

    def test_the_released_tool_works_with_current_nodes(self):
        for path in transcripts():
            check_transcript(self, path, BUILD, harness.OPTIONS.build, lower_version_for_backups)


if __name__ == "__main__":
    harness.main()
