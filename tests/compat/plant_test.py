"""A plant that runs on a released version goes on with today's programs: same data directories, configuration and adapters. So it does when
the cluster's version has gone up and down. own_programs_test.py then returns to the previous release.

    python3 -m tests.compat.plant_test --build DIR [--release RELEASE]
"""
import json
import pathlib
import shutil
import subprocess
import sys
import tomllib
import unittest
from contextlib import closing

from tests.compat.releases import FLOOR, PREVIOUS, chosen_releases, unpack_source
from tests.compat.stored_actors import KIND, check_work_continues
from tests.compat.stored_plant import ORDERS, Held, StoredCluster, claim_port, held_by, unpack
from tests.system.flows import harness
from tests.system.flows.harness import OPTIONS, Factory
from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until

MORE_ORDERS = 4
# For the previous release's client: reads what was stored, and changes it.
CLIENT_JOB = """
import sys, mainstay
with mainstay.Client(sys.argv[1:]) as client:
    machines = client.collection("machines")
    machines.put("M/1", {**machines.get("M/1").value, "hall": 9})
    print(machines.get("M/1").value["name"], machines.get("M/1").version)
"""


class StoredFactory(Factory):
    """A factory as a release left it."""

    def __init__(self, release: str, place: pathlib.Path, build: str) -> None:
        super().__init__(place, build, orders=ORDERS)
        shutil.rmtree(self.adapters)
        self.held: Held = unpack(release, place)
        nodes = len(self.cluster.ids)
        self.cluster = StoredCluster(place / "cluster", nodes=nodes, build=build)
        for node in self.cluster.ids:
            with open(self.cluster.node_directory(node) / "mainstayd.toml", "rb") as file:
                stored = tomllib.load(file)
            self.cluster.set_ports(node, api=port_of(stored["api"]["listen"]), peer=port_of(stored["peer"]["listen"]))
        self.hub = harness.HubView(self.cluster.endpoints)


def port_of(address: str) -> int:
    return claim_port(int(address.rsplit(":", 1)[1]))


def differences(stored: Held, shown: Held) -> list[str]:
    """What a node shows otherwise than it was stored. The hub's own records count as long as they are there and nobody has written them
    anew: it notes where adapters run, and forgets after weeks what came in."""
    last = max(row["revision"] for collection in stored.values() for row in collection.get("records", {}).values())
    found = [f"{name}: not there" for name in stored if name not in shown]
    for name in stored.keys() & shown.keys():
        for part in ("declaration", "balances"):
            if stored[name].get(part) != shown[name].get(part):
                found.append(f"{name}: {part}: {stored[name].get(part)} became {shown[name].get(part)}")
        for part in ("records", "entries"):
            before, after = stored[name].get(part, {}), shown[name].get(part, {})
            for key in sorted(before.keys() | after.keys()):
                own = name.startswith("hub-") and (key not in after or after[key]["revision"] > last)
                if before.get(key) != after.get(key) and not own:
                    found.append(f"{name}/{key}: {json.dumps(before.get(key))} became {json.dumps(after.get(key))}")
    return found


class StoredPlantCase(unittest.TestCase):
    def unpacked(self, release: str) -> StoredFactory:
        place = scratch.make("stored")
        self.addCleanup(scratch.remove, place)
        factory = StoredFactory(release, pathlib.Path(place), OPTIONS.build)
        self.addCleanup(factory.stop)
        return factory

    def upgraded(self, release: str) -> StoredFactory:
        factory = self.unpacked(release)
        factory.start()
        self.assertEqual({FLOOR}, {factory.cluster.view(node)["cluster_version"] for node in factory.cluster.ids})
        self.check_holds(factory)
        return factory

    def check_holds(self, factory: StoredFactory) -> None:
        """Each node what the release had stored, and all of them the same."""
        cluster = factory.cluster
        applied = max(cluster.view(node)["applied"] for node in cluster.ids)
        for node in cluster.ids:
            self.assertEqual([], differences(factory.held, held_by(cluster, node))[:10], f"node {node}")
            wait_until(lambda node=node: (view := cluster.view(node)) and view["hashes_agree"] and view["checked_index"] >= applied,
                       30 * SLOWNESS, f"the state hash of the others on node {node}")

    def change_version_and_return(self, factory: StoredFactory) -> None:
        cluster = factory.cluster
        newest = max(member["cluster_version_max"] for member in cluster.view(1)["members"])
        for version in (newest, FLOOR):
            with closing(Client(cluster.endpoints)) as client:
                wait_until(lambda: client.request("POST", "/v1/cluster/version", json.dumps({"to": version})).status == 200, 30 * SLOWNESS,
                           f"version {version}")
            wait_until(lambda: all((cluster.view(node) or {}).get("cluster_version_stored") == version for node in cluster.ids),
                       60 * SLOWNESS, f"nodes that hold version {version} alone")
            self.check_holds(factory)

    def check_goes_on(self, factory: StoredFactory) -> None:
        factory.plant.options.orders += MORE_ORDERS
        factory.wait_settled()
        wait_until(lambda: factory.plant.store.count("erp", "order") == ORDERS + MORE_ORDERS, 5, "new orders")
        with scratch.directory("released") as source:
            unpack_source(PREVIOUS, source)
            printed = subprocess.check_output([sys.executable, "-B", "-c", CLIENT_JOB, *factory.cluster.endpoints], text=True,
                                              cwd=f"{source}/clients/python/src", timeout=60 * SLOWNESS)
        self.assertEqual("AB-1 2\n", printed)
        if KIND in factory.held:
            check_work_continues(self, factory.cluster)


class StoredPlantTest(StoredPlantCase):
    def test_every_node_holds_what_it_held_with_each_version_and_the_plant_goes_on(self) -> None:
        for release in OPTIONS.releases:
            with self.subTest(release=release):
                factory = self.upgraded(release)
                self.change_version_and_return(factory)
                self.check_goes_on(factory)
                self.doCleanups()


if __name__ == "__main__":
    OPTIONS.releases = chosen_releases("plant.tar.xz")
    harness.main()
