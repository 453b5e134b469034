"""Follows docs/actors.md outside the checkout, and runs the actor of the README."""
import argparse
import os
import pathlib
import re
import sys
import unittest
from unittest import mock

from tests.system.install.package import Package, run
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster

sys.path.insert(0, "clients/actor/python")
import mainstay_actor  # noqa: E402
from mainstay_sandbox import Sandbox  # noqa: E402

OPTIONS = argparse.Namespace(build="build/check")


def blocks(page, language):
    return re.findall(f"```{language}\n(.*?)```", pathlib.Path(page).read_text(encoding="utf-8"), re.DOTALL)


class ManualTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("actors-manual")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.services = self.place / "services"
        self.services.mkdir()
        self.cluster = Cluster(self.place / "cluster", 1, OPTIONS.build, {"services.directory": str(self.services)})
        self.addCleanup(self.cluster.stop)
        self.cluster.start()

    def follow(self, block, programs):
        environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "MAINSTAY_ENDPOINTS": self.cluster.endpoints[0]}
        for command, expected in re.findall(r"^\$ (.*)\n((?:[^$].*\n)*)", block, re.MULTILINE):
            self.assertIn(expected, run("sh", "-c", command, cwd=self.place, env=environment))

    def test_python_project(self):
        self.follow(blocks("docs/actors.md", "console")[0], pathlib.Path(self.cluster.tool).resolve().parent)
        self.assertIn("OK", run(sys.executable, self.place / "counter/counter_test.py"))
        self.assertIn(blocks("docs/actors.md", "python")[0], (self.place / "counter/counter_actor.py").read_text())
        again = self.cluster.run_tool("actor", "new", "counter", "--directory", self.place / "counter", check=False)
        self.assertEqual(again.returncode, 4, again.stderr)
        self.cluster.run_tool("actor", "new", "3d-printer", "--directory", self.place / "printer")
        run(sys.executable, self.place / "printer/kind_3d_printer_test.py")

    def test_a_call_waits_for_a_kind_that_was_just_deployed(self):
        self.cluster.run_tool("actor", "new", "work_order", "--directory", self.services / "actors")
        self.assertEqual(self.cluster.run_tool("actor", "call", "work_order", "A", "add", '{"amount": 2}'), '{"total":2}\n')
        self.assertEqual(self.cluster.run_tool("actor", "call", "other", "A", "add", check=False).returncode, 3)

    def test_cpp_project(self):
        self.follow(blocks("docs/actors.md", "console")[1], Package(OPTIONS.build).prefix / "bin")
        self.assertNotRegex(run("ldd", self.place / "tally/build/tally_actor"), "boost|fmt|spdlog|xxhash|backtrace")
        self.assertIn("All tests passed.", run("make", "-C", self.place / "tally", "check"))

    def test_cpp_page(self):
        (project := self.place / "page").mkdir()
        (project / "reservation.cpp").write_text("\n".join(blocks("docs/cpp-actors.md", "cpp")))
        cmake = pathlib.Path("clients/actor/examples/reservation/CMakeLists.txt").read_text()
        (project / "CMakeLists.txt").write_text(cmake.replace("mainstay::actor", "mainstay::actor_sandbox"))
        run(Package(OPTIONS.build).build(project) / "reservation")


class SnippetTest(unittest.TestCase):
    """The demo's test runs the README's commands."""

    def load(self, *sources):
        names = {name: mainstay_actor.Kind(name) for name in ("order", "credit", "shift", "counter")}
        with mock.patch("mainstay_actor.serve"):
            exec("\n".join(sources), names)
        return Sandbox(*(one for one in names.values() if isinstance(one, mainstay_actor.Kind)))

    def test_a_reservation_is_released_once(self):
        example = pathlib.Path("clients/actor/examples/reservation")
        self.assertEqual(blocks("README.md", "cpp"), [(example / "reservation.cpp").read_text()])
        sandbox = self.load((example / "reservation.py").read_text())
        sandbox.declare("shop_stock", dimensions=["item", "location"])
        for key in "AB":
            sandbox.call("reservation", key, "hold", {"item": "BOLT", "quantity": 4})
        sandbox.call("reservation", "A", "release")
        self.assertEqual(sandbox.balance("shop_stock", {"location": "RESERVED"}), 4)
        sandbox.run(1800)
        self.assertEqual([sandbox.balance("shop_stock", {"location": at}) for at in ("RESERVED", "STORE")], [0, 0])
        self.assertEqual(sandbox.dead_letters, [])

    def test_the_credit_check_and_the_shift_job(self):
        sandbox = self.load(*blocks("docs/actors.md", "python")[1:])
        for key, amount, status in (("A", 1000, "accepted"), ("B", 1001, "rejected")):
            sandbox.call("order", key, "place", {"customer": "C", "amount": amount})
            self.assertEqual(sandbox.get("order", key), {"status": status})
        sandbox.declare("shifts")
        sandbox.call("shift", "early", "schedule")
        sandbox.run(91 * 86400)
        self.assertEqual([sandbox.get("shifts", f"2030-03-{day}")["start"][11:16] for day in (30, 31)], ["05:00", "04:00"])

    def test_a_state_changes_its_form(self):
        sandbox = self.load(*blocks("docs/actor-code.md", "python"))
        sandbox.put("counter", "old", {"total": 5})
        for key, expected in (("old", 7), ("old", 9), ("new", 2)):
            sandbox.call("counter", key, "add", {"amount": 2})
            self.assertEqual(sandbox.get("counter", key), {"sum": expected})


if __name__ == "__main__":
    run_tests(OPTIONS)
