"""A real release runs a user's service library, is upgraded, and returns."""
import shutil
import time

from clients.demo.plant.plant import Plant
from tests.compat.backup_test import user_data
from tests.compat.releases import CLUSTER_VERSION, PREVIOUS, build_of
from tests.compat.stored_plant import held_by
from tests.system.flows.harness import EXAMPLES, OWN_COLLECTIONS, Factory
from tests.system.flows.hub_view import HubView
from tests.system.install.package import run
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS
from tests.system.lab.writers import Writer, verify
from tests.system.upgrade.regions_test import CURRENT
from tests.system.upgrade.release_numbers import THIS_VERSION

from .careless import OPTIONS, CarelessCase, wait

OLD = PREVIOUS


class ReleasedLibraryTest(CarelessCase):
    def setUp(self):
        old = self.old = build_of(OLD).resolve()
        self.prepare({OLD: f'exec "{old}/bin/mainstayd" "$@"', CURRENT: ""})
        self.hosts.programs[CURRENT] = f'exec "{self.cluster.build.resolve()}/bin/mainstayd" "$@"'
        archives = [next(old.glob(f"*/*/libmainstay_{name}.a")) for name in ("actors_kit", "cluster", "record", "sys", "base")]
        run("g++", "-std=gnu++23", "-fPIC", "-shared", "-DFMT_SHARED", f"-I{old.parent.parent}",
            "tests/system/service/careless.cpp", old.parent.parent / "runtime/integration/adapter.cpp", *archives,
            *(f"-l{name}" for name in ("re2", "xxhash", "spdlog", "boost_json", "boost_container", "fmt", "caf_io", "caf_core")),
            "-Wl,--no-undefined", "-o", self.library)

    def install_current_library(self):
        (self.place / CURRENT).mkdir()
        (self.place / CURRENT / self.library.name).write_bytes(self.code)

    def test_each_release_loads_its_own_library(self):
        """The release returns by itself although an actor was defined meanwhile."""
        self.define_adapter()
        self.start()
        self.ask()
        refused = self.upgrade(CURRENT)
        self.assertIn(f"/{CURRENT}/libcareless.so", refused.stdout + refused.stderr)
        self.install_current_library()
        upgraded = self.upgrade(CURRENT)
        self.assertEqual(0, upgraded.returncode, upgraded.stderr)
        self.ask()
        (self.place / "services/actors").mkdir()
        for name in ("mainstay_actor.py", "my_kind_actor.py", "my-kind.toml"):
            shutil.copy(f"clients/actor/python/{name}", self.place / "services/actors")
        run(self.old / "bin/mainstayd", "--config", self.cluster.node_directory(1) / "mainstayd.toml", "--check-config")
        self.cluster.kill(1)
        self.wait_all_run(OLD)
        self.ask()

    def start_plant(self):
        """Starts the cluster with the release's own example adapters."""
        factory = Factory(self.place, OPTIONS.build, orders=2)
        shutil.copytree(self.old.parent.parent / EXAMPLES, factory.adapters, dirs_exist_ok=True)
        factory.hub, factory.plant = HubView(self.cluster.endpoints), Plant(self.place / "plant", factory.options, self.cluster.endpoints)
        self.start()
        for name in (*OWN_COLLECTIONS, "load"):
            self.cluster.declare(name)
        factory.plant.start()
        self.addCleanup(factory.plant.stop)
        return factory

    def wait_version(self, version):
        def versions():
            return [(self.cluster.view(node) or {}).get("cluster_version") for node in self.cluster.ids]
        wait(lambda: versions() == [version] * 3, lambda: f"all nodes use cluster version {version}: {versions()}")

    def test_a_working_plant_is_upgraded_finalized_and_downgraded(self):
        cluster, backups = self.cluster, Backups(self.place, self.cluster)
        self.install_current_library()
        factory = self.start_plant()
        writer = Writer("writer", cluster.endpoints, collection="load", pause=0.05)
        self.hosts.writers.append(writer)
        writer.start()
        backups.wait_restorable(time.time(), 120)
        self.wait_version(CLUSTER_VERSION[OLD])
        self.hosts.wait_able(CURRENT)
        watched = ("--watch", "2s", "--wait")
        for words, release, version in ((("upgrade", "run", "--to", CURRENT, *watched), CURRENT, CLUSTER_VERSION[OLD]),
                                        (("upgrade", "finalize"), CURRENT, THIS_VERSION),
                                        (("downgrade", "--to", OLD, *watched), OLD, CLUSTER_VERSION[OLD]),
                                        (("upgrade", "finalize"), OLD, CLUSTER_VERSION[OLD])):
            written = len(writer.acknowledged)
            factory.options.orders += 3
            print(cluster.run_tool(*words, seconds=300 * SLOWNESS), flush=True)
            self.wait_all_run(release)
            self.wait_version(version)
            factory.options.orders += 1
            self.ask()
            factory.wait_settled(180 * SLOWNESS)
            backups.wait_restorable(time.time(), 120)
            self.assertGreater(len(writer.acknowledged), written)
        writer.stop()
        self.assertEqual([], writer.unexpected)
        self.assertEqual(([], [], []), verify([writer], self.client.list_all("load")))
        self.assertEqual(factory.options.orders, factory.plant.store.count("erp", "order"))
        wait(self.hosts.agree, "equal state hashes")
        backups.wait_restorable(time.time(), 120)
        cluster.build = self.old  # After a downgrade, the release's own programs must restore the backup.
        restored, _ = backups.open_elsewhere(self.place / "restored")
        self.addCleanup(restored.stop)
        self.assertEqual(user_data(held_by(cluster, 1)), user_data(held_by(restored, 1)))


if __name__ == "__main__":
    run_tests(OPTIONS)
