"""Tests that need the programs of the releases themselves. ./check --all builds those programs and runs this module.

    python3 -m tests.compat.own_programs_test --build DIR [--release RELEASE]
"""
import functools
import json
import pathlib
import shutil
import subprocess
import sys
import tomllib
import unittest
from contextlib import closing

from tests.compat.commands_test import check_transcript
from tests.compat.declarations import upgrade_directory
from tests.compat.plant_test import StoredPlantCase
from tests.compat.regions_test import StoredRegionsCase
from tests.compat.releases import CLUSTER_VERSION, RELEASED, RELEASES, build_of, chosen_releases, releases_with, share_ports
from tests.system.flows import harness
from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.upgrade.release_numbers import THIS_VERSION

CHOSEN = chosen_releases("commit")
# Earlier releases reject the contracts that definitions now need, so a cluster with adapters goes through this one in both directions.
FIRST_WITH_CONTRACTS = "0.9.0"
# The cases of a release that expect what the upgrade notes have changed.
OUTDATED_CASES = {"0.9.0": {
    "examples/examples_test.py": "test_an_id_with_two_contents_in_one_response_is_named",  # Its notice no longer exists.
    "examples/erp_mocks_test.py": "test_odoo_validates_a_transfer_once_although_the_response_is_lost",  # Users copy the new steps.
}}


def chosen_from(first):
    return [release for release in RELEASES[RELEASES.index(first):] if release in CHOSEN]


class ReturnTest(StoredPlantCase):
    def test_the_release_runs_its_plant_again(self):
        for release in chosen_from(FIRST_WITH_CONTRACTS):
            with self.subTest(release=release):
                factory = self.upgraded(release)
                self.change_version_and_return(factory)
                factory.cluster.daemon = build_of(release) / "bin/mainstayd"
                for node in factory.cluster.ids:
                    self.assertEqual(0, factory.cluster.terminate(node))
                    factory.revive(node)
                    self.assertEqual(release, factory.cluster.view(node)["release"])
                self.check_holds(factory)
                self.check_goes_on(factory)
                self.doCleanups()


class MixedRegionsTest(StoredRegionsCase):
    def test_a_released_region_continues_with_a_current_one(self):
        for release in chosen_from("0.6.0"):
            for region in ("north", "south"):
                with self.subTest(release=release, region=region):
                    self.check_pair(release, harness.OPTIONS.build, **{region: build_of(release) / "bin/mainstayd"})


class ExamplesTest(unittest.TestCase):
    """A release's examples run with today's programs. They get the upgrade step, and other addresses, paths, secrets and intervals."""

    def copy_source(self, release):
        self.place = pathlib.Path(self.enterContext(scratch.directory("examples"))).resolve()
        for folder in ("clients", "config", "docs", "tests/system"):
            shutil.copytree(build_of(release).parents[1] / folder, self.place / folder)

    def check_modules(self, first, *modules):
        for release in chosen_from(first):
            self.copy_source(release)
            share_ports(self.place)
            upgrade_directory(self.place / "config/examples/adapters")
            for file, case in OUTDATED_CASES.get(release, {}).items():
                path = self.place / "tests/system" / file
                path.write_text(path.read_text(encoding="utf-8").replace(f"def {case}(", f"def outdated_{case}("), encoding="utf-8")
            for module in modules:
                with self.subTest(module, release=release):
                    subprocess.run([sys.executable, "-B", "-m", f"tests.system.{module}", "--build",
                                    pathlib.Path(harness.OPTIONS.build).resolve()], cwd=self.place, check=True)

    def test_the_example_adapters_pass_the_tests_of_their_release(self):
        self.check_modules(FIRST_WITH_CONTRACTS, "examples.examples_test", "examples.erp_mocks_test", "examples.configuration_test")

    def test_the_example_actors_pass_the_tests_of_their_release(self):
        self.check_modules("0.7.0", "actor_examples.examples_test")

    def test_the_example_services_of_the_release_run(self):
        for release in chosen_from("0.6.0"):
            with self.subTest(release=release):
                self.copy_source(release)
                self.check_services()
            self.doCleanups()

    def check_services(self):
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


class MixedTransferTest(unittest.TestCase):
    def metric(self, cluster, node, name):
        with closing(Client([cluster.endpoint(node)])) as client:
            return float(client.request("GET", "/metrics").body.decode().split(f"\nmainstay_{name} ")[1].split()[0])

    def check_transfer(self, senders, receiver):
        """Node 3 runs the program `receiver` and has lost its disk. The other nodes run `senders`."""
        directory = self.enterContext(scratch.directory("mixed-transfer"))
        cluster = Cluster(directory, build=build_of(CHOSEN[0]), options={"storage.snapshot_entries": 100})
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

    def test_a_released_node_and_a_current_one_exchange_snapshot_files(self):
        current = pathlib.Path(harness.OPTIONS.build).resolve() / "bin/mainstayd"
        for release in CHOSEN:
            released = build_of(release) / "bin/mainstayd"
            for senders, receiver in ((current, released), (released, current)):
                with self.subTest(senders=senders, receiver=receiver):
                    self.check_transfer(senders, receiver)
                self.doCleanups()


# Older tools have these limits:
# - A tool reads only backups of the cluster versions that it knows, so those transcripts run as before a finalization.
#   tests/system/upgrade/released_tool_test.py checks how the tool fails afterwards.
# - Tools before 0.7.0 also need their own version for plans. The command ENDS_PLANS gets the newest version again.
# - The 0.7.0 tool plans at the newest version, but adds a step to a downgrade between two later releases.
BEGINS_BACKUPS = "mainstay backup keygen --out recovery.key >"
PLANS_DOWNGRADE = "mainstay downgrade --to 9.0.0 --plan"
BEGIN_PLANS = ("mainstay upgrade check --to 9.0.1 >", "mainstay upgrade run --to 9.0.1 --plan", PLANS_DOWNGRADE)
ENDS_PLANS = "mainstay upgrade check --to 9.9.9"


def apply_limits(tool, scene, step):
    if (tool, step.command) == ("0.7.0", PLANS_DOWNGRADE):
        step.lines[0] = step.lines[0].replace("would ", "would lower the cluster version to 4, … of which 0 lose data; then ")
    plans = (*BEGIN_PLANS, ENDS_PLANS) if CLUSTER_VERSION[tool] < 4 else ()
    if scene.cluster is None or not step.command.startswith((BEGINS_BACKUPS, *plans)):
        return
    version = THIS_VERSION if step.command == ENDS_PLANS else CLUSTER_VERSION[tool]
    with closing(Client(scene.cluster.endpoints)) as client:
        wait_until(lambda: client.request("POST", "/v1/cluster/version", json.dumps({"to": version})).status == 200, 60 * SLOWNESS,
                   f"cluster version {version}")
        # A backup does not depend on the old log, which a node with a services directory keeps for a minute after its start.
        if not step.command.startswith(BEGINS_BACKUPS):
            wait_until(lambda: {node["stored"] for node in client.request("GET", "/v1/upgrade").json()["nodes"]} == {version},
                       60 * SLOWNESS, f"all nodes report that they store cluster version {version}")
    wait_until(lambda: all((scene.cluster.view(node) or {}).get("cluster_version") == version for node in scene.cluster.ids),
               60 * SLOWNESS, f"all nodes use cluster version {version}")


class ReleasedToolTest(unittest.TestCase):
    def transcripts(self):
        return [(release, path.stem) for release in releases_with("commands") for path in sorted((RELEASED / release).glob("commands/*"))]

    def test_the_transcripts_are_true_of_the_release(self):
        for release, name in self.transcripts():
            if release in CHOSEN and name != "upgrade":  # It needs the lab daemon, which a release does not include.
                check_transcript(self, release, name, build_of(release), build_of(release), is_released_node=True)

    def test_the_released_tool_works_with_current_nodes(self):
        for release, name in self.transcripts():
            for tool in chosen_from(release):
                with self.subTest(tool=tool):
                    prepare = functools.partial(apply_limits, tool)
                    check_transcript(self, release, name, build_of(tool), harness.OPTIONS.build, prepare)


if __name__ == "__main__":
    harness.main()
