"""The real 0.6.0 runs a service library, is upgraded, and returns by itself although an actor was defined meanwhile."""
from tests.compat.releases import build_of
from tests.system.install.package import run
from tests.system.lab.cases import run_tests
from tests.system.upgrade.regions_test import CURRENT

from .careless import OPTIONS, CarelessCase

OLD = "0.6.0"


class ReleasedLibraryTest(CarelessCase):
    def test_each_release_loads_its_own_library(self):
        old = build_of(OLD).resolve()
        self.prepare({OLD: f'exec "{old}/bin/mainstayd" "$@"', CURRENT: ""})
        self.hosts.programs[CURRENT] = f'exec "{self.cluster.build.resolve()}/bin/mainstayd" "$@"'
        archives = [next(old.glob(f"*/*/libmainstay_{name}.a")) for name in ("actors_kit", "cluster", "record", "sys", "base")]
        run("c++", "-std=gnu++20", "-fPIC", "-shared", "-DFMT_SHARED", f"-I{old.parent.parent}", "tests/system/service/careless.cpp",
            old.parent.parent / "runtime/integration/adapter.cpp", *archives,
            *(f"-l{name}" for name in ("re2", "xxhash", "spdlog", "boost_json", "boost_container", "fmt", "caf_io", "caf_core")),
            "-Wl,--no-undefined", "-o", self.library)
        self.define_adapter()
        self.start()
        self.ask()
        refused = self.upgrade(CURRENT)
        self.assertIn(f"/{CURRENT}/libcareless.so", refused.stdout + refused.stderr)
        (self.place / CURRENT).mkdir()
        (self.place / CURRENT / self.library.name).write_bytes(self.code)
        upgraded = self.upgrade(CURRENT)
        self.assertEqual(0, upgraded.returncode, upgraded.stderr)
        self.ask()
        (self.place / "services/actors").mkdir()
        (self.place / "services/actors/order.toml").write_text('shards = 2\n[settings]\nprogram = ["/bin/true"]\n', encoding="utf-8")
        run(old / "bin/mainstayd", "--config", self.cluster.node_directory(1) / "mainstayd.toml", "--check-config")
        self.cluster.kill(1)
        self.wait_all_run(OLD)
        self.ask()


if __name__ == "__main__":
    run_tests(OPTIONS)
