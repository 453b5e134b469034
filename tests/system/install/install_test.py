"""Checks the installed package, and builds outside projects with it: today's examples, and code written against the previous release.

    python3 -m tests.system.install.install_test --build DIR
"""
import argparse
import pathlib
import re
import shutil
import sys
import unittest

from tests.compat.declarations import upgrade_directory
from tests.compat.headers import listed_headers
from tests.compat.releases import PREVIOUS, unpack_source
from tests.system.crash_kit.kit import CrashKit
from tests.system.install.package import Package, run
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
HERE = pathlib.Path("tests/system/install")
HEADERS_MAX = 45
GCC = "-DCMAKE_CXX_COMPILER=g++"
FILES = ("bin/mainstayd", "bin/mainstay", "bin/mainstay-torture", "bin/mainstay-crash-kit", "share/mainstay/mainstayd.example.toml",
         "share/mainstay/examples/adapters/tryton/erp.toml", "share/mainstay/examples/adapters/tryton/erp_moved.json",
         "share/mainstay/examples/adapters/edi/samples/850.edi", "share/mainstay/examples/adapters/sap/samples/MATMAS_1.xml",
         "share/mainstay/examples/adapters/postgres/wms_schema.sql", "share/mainstay/schemas/peer.capnp", "share/doc/mainstay/LICENSE")
RECONCILE = '[[reconcile]]\nname = "lines"\nmapping = "line.json"\ncollection = "lines"\nevery = "500ms"\nsettle = "500ms"\n'


def files_in(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def sources_in(folder):
    return {name: content for name, content in files_in(folder).items() if name.endswith((".cpp", "CMakeLists.txt"))}


class InstallTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.package = Package(OPTIONS.build)
        cls.prefix = cls.package.prefix

    def directory(self):
        place = scratch.make("install")
        self.addCleanup(scratch.remove, place)
        return pathlib.Path(place).resolve()

    def released(self):
        place = self.directory()
        unpack_source(PREVIOUS, place)
        return place

    def check_crash_kit(self, consumer, library):
        printed = run(self.prefix / "bin/mainstay-crash-kit", consumer / "line-printer.toml", consumer / "line_printer_counterpart.py",
                      "--library", library, "--kills", "3")
        self.assertIn("verdict: 0 missing, 0 doubled", printed)

    def check_consumer(self, consumer):
        built = self.package.build(consumer)
        self.assertIn("greeted by an actor of our own", run(built / "consumer"))
        self.check_crash_kit(consumer, built / "libline_printer.so")

    def check_configuration(self, file):
        self.assertIn("the configuration is valid", run(self.prefix / "bin/mainstayd", "--config", file, "--check-config"))

    def check_adapter_page(self, script, page):
        """`script` writes the files that the page shows. A node must accept the library that is built from them."""
        place = self.directory()
        run(sys.executable, "-B", script, page, place)
        (place / "build").symlink_to(self.package.build(place))
        self.check_configuration(place / "node.toml")

    def test_contents(self):
        self.assertEqual([], [name for name in FILES if not (self.prefix / name).exists()])
        # Only a system with an old Cap'n Proto gets the header that repairs it.
        repairs = [f"kj/{path.name}" for path in pathlib.Path(OPTIONS.build).glob("kj/*")]
        self.assertEqual(sorted([*listed_headers(), *repairs]), sorted(files_in(self.prefix / "include/mainstay")))
        self.assertLessEqual(len(listed_headers()) + len(repairs), HEADERS_MAX)
        self.assertRegex(run(self.prefix / "bin/mainstayd", "--version"), r"^\d+\.\d+\.\d+$")
        build = f"{pathlib.Path(OPTIONS.build).resolve()}/"
        scripts = list(self.prefix.rglob("*.cmake"))
        self.assertTrue(scripts)
        self.assertEqual([], [path.name for path in scripts if build in path.read_text(encoding="utf-8")], "they name the build directory")

    def test_examples(self):
        self.check_consumer(HERE / "consumer")
        self.check_adapter_page(HERE / "page_example.py", self.prefix / "share/doc/mainstay/writing-an-adapter.md")

    def test_an_adapter_with_a_backfill_a_reconciliation_and_a_capability(self) -> None:
        library = self.package.build(HERE / "consumer", "line_printer") / "libline_printer.so"
        place = self.directory()
        definition = shutil.copytree(HERE / "consumer", place / "source") / "line-printer.toml"
        definition.write_text(definition.read_text(encoding="utf-8") + RECONCILE, encoding="utf-8")
        kit = CrashKit(place, definition, place / "source/line_printer_counterpart.py", self.prefix, library)
        self.addCleanup(kit.stop)

        def rows(collection: str, state: str) -> dict[str, dict]:
            records = kit.pages(f"/v1/collections/{collection}/records?")
            return {key: record["value"] for key, record in records if record["value"].get("state") == state}

        kit.start()
        wait_until(kit.books.happened, 60, "a printed line")
        for _ in range(3):
            kit.kill()
        verdict = kit.finish(120)
        self.assertTrue(verdict.exact, verdict.lines)

        checked = kit.cluster.run_tool("adapter", "check", place / "adapters/line-printer.toml", check=False).stdout
        self.assertRegex(checked, r"ok +output file: no problem found")
        self.assertRegex(checked, r"ok +source of line: \d+ messages?, 0 rejected")

        answer = kit.client.request("POST", "/v1/adapters/line-printer/backfill", "{}")
        self.assertLess(answer.status, 300, answer.body)
        command = f"line-printer/{answer.json()['command']}"
        wait_until(lambda: command in rows("hub-commands", "done"), 60, "the end of the backfill")
        self.assertEqual({1}, set(kit.versions().values()), "the backfill has changed a record")

        # Only a reconciliation notices that a line has changed after it was read.
        incoming = kit.counterpart.incoming
        incoming.write_text(incoming.read_text(encoding="utf-8").replace("line-1\n", "changed\n", 1), encoding="utf-8")
        wait_until(lambda: "line-printer/lines/changed" in rows("hub-discrepancies", "open"), 60, "the discrepancy")

    def test_a_rebuilt_adapter_or_service_gets_its_own_variables(self):
        """The loader binds a unique symbol, which nm marks with u, to the first build of the library that a node has loaded."""
        built = self.package.build(HERE / "inline_variable", options=[GCC])
        for library, kind in (("plain", "u"), ("adapter", "V"), ("service", "V")):
            self.assertIn(f" {kind} counter\n", run("nm", "--dynamic", built / f"lib{library}.so"), library)

    def test_an_adapter_needs_only_libraries_that_the_daemon_needs(self):
        """The packages install no other library on a host."""
        built = self.package.build(HERE / "consumer", "line_printer", options=[GCC])
        adapter, daemon = (set(re.findall(r"(\S+) =>", run("ldd", file)))
                           for file in (built / "libline_printer.so", self.prefix / "bin/mainstayd"))
        self.assertIn("libstdc++.so.6", adapter)
        self.assertEqual(set(), adapter - daemon)

    def test_the_tryton_library_is_installed_for_this_release(self):
        daemon = self.prefix / "bin/mainstayd"
        library = self.prefix / "lib/mainstay/releases" / run(daemon, "--version").strip() / "adapter-libraries/libtryton.so"
        needed, present = (set(re.findall(r"(\S+) =>", run("ldd", file))) for file in (library, daemon))
        self.assertEqual(set(), needed - present)
        place = self.directory()
        shutil.copytree(self.prefix / "share/mainstay/examples/adapters/tryton", place / "adapters")
        (place / "adapters/erp.password").write_text("secret\n", encoding="utf-8")
        node = f'[node]\nid = 1\n[data]\ndirectory = "{place}/data"\n[adapters]\ndirectory = "{place}/adapters"\n'
        (place / "node.toml").write_text(node, encoding="utf-8")
        self.check_configuration(place / "node.toml")

    def test_a_gcc_project_can_run_clang_tidy(self):
        options = [GCC, "-DCMAKE_CXX_FLAGS=-Werror", "-DCMAKE_CXX_CLANG_TIDY=clang-tidy-22;--checks=-*,bugprone-use-after-move"]
        built = self.package.build(HERE / "consumer", "line_printer", options=options)
        self.assertTrue((built / "libline_printer.so").exists())

    def test_demo(self):
        printed = run(self.prefix / "bin/mainstay", "demo", "--port", "0", "--orders", "0", input="faulty-order\nstop\n", cwd="/")
        self.assertIn("The order is now a dead letter", printed)

    def test_released_adapters(self):
        """An adapter works as the release compiled it, and also when it is compiled again."""
        tree = self.released()
        consumer = tree / HERE / "consumer"
        upgrade_directory(consumer)
        self.check_crash_kit(consumer, tree / "built/libline_printer.so")
        if sources_in(consumer) != sources_in(HERE / "consumer"):  # Otherwise, test_examples compiles the same code.
            self.check_consumer(consumer)

    def test_released_guides(self):
        """The adapter and the service from the guides of the previous release."""
        tree = self.released()
        self.check_adapter_page(tree / HERE / "page_example.py", tree / "docs/writing-an-adapter.md")

        page = (tree / "docs/services.md").read_text(encoding="utf-8").partition("## Write your first service")[2].partition("\n## ")[0]
        shown = dict(re.findall(r"^```(cmake|cpp|toml)\n(.*?)^```", page, re.DOTALL | re.MULTILINE))
        place = self.directory()
        (place / "CMakeLists.txt").write_text(shown["cmake"], encoding="utf-8")
        (place / "reorder.cpp").write_text(shown["cpp"], encoding="utf-8")
        definition = shown["toml"].replace("../build", str(self.package.build(place)))
        (place / "services").mkdir()
        (place / "services/reorder.toml").write_text(definition, encoding="utf-8")
        (place / "node.toml").write_text(f'[node]\nid = 1\n[data]\ndirectory = "{place}/data"\n'
                                         f'[services]\ndirectory = "{place}/services"\n', encoding="utf-8")
        self.check_configuration(place / "node.toml")


if __name__ == "__main__":
    run_tests(OPTIONS)
