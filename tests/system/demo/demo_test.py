"""`mainstay demo` and ./quickstart as a user runs them.

    python3 -m tests.system.demo.demo_test --build DIR [-k name]

Each case has its own TMPDIR, so its actions find only its own demo. Only the case with its own network namespace uses port 7400.
"""
import argparse
import contextlib
import json
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import unittest
from unittest import mock

from clients.demo.actions import Actions
from clients.demo.api import Api
from clients.demo.output import Output
from clients.demo.plant.options import Options
from clients.demo.plant.store import Store
from clients.demo.ports import reserve_port
from clients.demo.session import SellingPlant, Session
from clients.demo.tour import Tour
from tests.system.docs_commands.docs_commands import commands, execute, plain_environment
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
SECONDS = 200 * SLOWNESS
OWN_NETWORK = ["unshare", "--map-root-user", "--net", "sh", "-c", 'PATH="$PATH:/usr/sbin" ip link set lo up && exec "$@"', "-"]
INSIDE = "DEMO_TEST_HAS_OWN_NETWORK"
# Replaces .ci/setup.sh, because the programs are already built.
NO_BUILD = "require_toolchain() { :; }\nprepare_build_folder() { :; }\nstep() { :; }\n"


class DemoTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("tour")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.temporary = self.place / "tmp"
        self.temporary.mkdir()
        self.build = pathlib.Path(OPTIONS.build).resolve()
        self.tool = self.build / "bin/mainstay"
        self.environment = {**plain_environment(), "TMPDIR": str(self.temporary), "XDG_CONFIG_HOME": str(self.place), "no_proxy": "*"}
        (self.place / "build").mkdir()
        (self.place / "build/check").symlink_to(self.build)
        (self.place / ".ci").mkdir()
        (self.place / ".ci/setup.sh").write_text(NO_BUILD, encoding="ascii")
        shutil.copy("quickstart", self.place)

    def start(self, *command, **options):
        options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "env": self.environment, **options}
        child = subprocess.Popen(command, cwd=self.place, text=True, **options)
        self.addCleanup(child.wait)
        self.addCleanup(child.kill)
        return child

    def demo(self, *words):
        return self.start(self.tool, "demo", "--port", "0", *words)

    def action(self, *words, code=0):
        done = subprocess.run([self.tool, "demo", *words], env=self.environment, cwd=self.place, text=True, timeout=SECONDS,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def read_until(self, text, demo):
        printed = ""
        for line in demo.stdout:
            printed += line
            if text in line:
                return printed
        return self.fail(f"the demo ended before '{text}':\n{printed}")

    def ends_with(self, code, text, demo):
        printed, _ = demo.communicate(timeout=SECONDS)
        self.assertEqual(code, demo.returncode, printed)
        self.assertIn(text, printed)
        self.assertNotIn("Traceback", printed)
        self.assertEqual([], self.leftovers())

    def processes(self):
        found = []
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                found.append(path.read_bytes().replace(b"\0", b" ").decode(errors="replace"))
        return [words for words in found if f"{self.place}/" in words]

    def leftovers(self):
        return [*self.temporary.iterdir(), *self.processes()]

    def test_quickstart_exits_with_0_when_all_checks_pass(self):
        self.ends_with(0, "All checks passed", self.start("./quickstart", "--exit", "--orders", "8", "--port", "0"))

    def test_regions_survive_a_cut_link_a_conflict_and_a_take_over(self):
        self.ends_with(0, "All checks passed", self.demo("--regions", "--orders", "4"))

    def test_exits_with_1_when_a_document_was_delivered_twice(self):
        directory = self.place / 'my "演示" data'
        demo = self.demo("--exit", "--orders", "4", "--directory", directory.name)
        self.read_until("Processing 4 orders", demo)
        with contextlib.closing(Store(directory / "plant/plant.db")) as store:
            wait_until(lambda: store.run("update received set times = 2 where system = 'wms' and type = 'order'"), SECONDS, "an order")
        self.ends_with(1, "taken 2 times: wms order", demo)
        self.assertIn("perhaps from an earlier demo", self.action("--port", "0", "--directory", directory, code=4))
        self.assertTrue((directory / "cluster/node1/data").is_dir())

    def test_the_failover_check_notices_a_lost_write(self):
        lines = []

        class Saboteur(Output):
            def text(self, text):
                lines.append(text)
                if "Checking that every node" in text:
                    session.cluster.run_tool("delete", "demonstration", "writer1-0000001")

        with contextlib.ExitStack() as cleanup:
            session = Session(self.tool, self.build / "bin/mainstayd", 0, None, cleanup)
            session.start()
            self.assertFalse(Tour(session, Saboteur()).run(4))
        self.assertIn(" 1 lost, 0 duplicated, 0 unexpected", "\n".join(lines))

    def test_the_check_notices_records_whose_content_was_changed(self):
        changes = {"orders": {"lines": [{"line": "10", "item": "F-01", "quantity": "99", "unit": "EA"}]}, "shipments": {"status": "packed"},
                   "purchase_orders": {"status": "draft"}}
        lines = []
        with contextlib.ExitStack() as cleanup:
            session = Session(self.tool, self.build / "bin/mainstayd", 0, None, cleanup)
            session.start()
            session.sell(2)
            actions = Actions(session, lines.append)
            self.assertTrue(actions.check()["passed"], lines)
            for adapter in ("erp", "wms"):  # No dead letter gives the changes away.
                session.cluster.run_tool("flow", "pause", adapter)
            for collection, change in changes.items():
                key, value = min(session.hub.records(collection).items())
                session.cluster.run_tool("put", collection, key, json.dumps({**value, **change}))
            with mock.patch("clients.demo.actions.AGREE_SECONDS", 0):
                self.assertFalse(actions.check()["passed"])
        for collection in changes:
            self.assertRegex("\n".join(lines), f"contents of {collection} .* 1 DIFFERENT")
        self.assertIn("10 F-01 99", "\n".join(lines))

    def test_an_order_reaches_the_warehouse_only_after_its_credit_check(self):
        with contextlib.ExitStack() as cleanup:
            session = Session(self.tool, self.build / "bin/mainstayd", 0, None, cleanup)
            session.start()

            def set_limit(amount):
                return json.loads(session.cluster.run_tool("actor", "call", "credit_check", "C-7", "set_limit", f'{{"amount": {amount}}}'))
            set_limit(0)
            with session.plant.lock, session.plant.store.transaction():
                session.sell(2)
                held, other = session.plant.erp.sell(customer="C-7"), session.plant.erp.sell(customer="C-8")
            wait_until(lambda: set_limit(0)["held"] == [held] and session.plant.wms.get("order", other), SECONDS, "both credit checks")
            self.assertIsNone(session.plant.wms.get("order", held))
            self.assertEqual([], set_limit(4000)["held"])
            lines = []
            self.assertTrue(Actions(session, lines.append).check()["passed"], lines)

    def test_signals_leave_nothing_behind(self):
        for number, words, code in ((signal.SIGINT, ["--exit"], 1), (signal.SIGTERM, [], 0), (signal.SIGKILL, [], -signal.SIGKILL)):
            with self.subTest(signal=number.name):
                demo = self.demo(*words)
                wait_until(lambda: sum("mainstayd --config" in words for words in self.processes()) == 3, SECONDS, "three nodes")
                demo.send_signal(number)
                if number == signal.SIGKILL:
                    wait_until(lambda: not self.leftovers(), SECONDS, self.leftovers)
                self.ends_with(code, "Starting three", demo)

    def test_a_terminal_session_beside_another_server(self):
        """The preferred port is taken, and the user's environment points at the server that has it."""
        other = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        port = other.getsockname()[1]
        self.environment.update(MAINSTAY_ENDPOINTS=f"127.0.0.1:{port}", MAINSTAY_API_LISTEN=f"127.0.0.1:{port}", MAINSTAY_CONTEXT="plant")
        terminal, device = pty.openpty()
        demo = self.start("setsid", "--ctty", self.tool, "demo", "--port", str(port), "--orders", "0", stdin=device, stdout=device)
        os.close(device)

        def enter(line, expected):
            os.write(terminal, line.encode())
            shown = ""
            while expected not in shown:
                self.assertTrue(select.select([terminal], [], [], SECONDS)[0], shown)
                try:
                    shown += os.read(terminal, 4096).decode()
                except OSError:
                    self.fail(f"the demo ended before '{expected}':\n{shown}")
            return shown

        taken = re.search(rf"Port {port} is not available, so node 1 uses port (\d+)", enter("", "demo> "))[1]
        self.assertEqual(f"http://127.0.0.1:{taken}/", json.loads(self.action("status", "--json", "--port", taken))["console"])
        self.assertEqual([], Api([f"127.0.0.1:{taken}"]).get("/v1/stock?ledger=shop_stock")["gaps"])
        enter("explode\n", "is not an action")
        enter("kill 1\n", "The console is still available at")
        self.assertIn("already down", self.action("kill", "1", code=4))
        self.assertIn("there is no node 4", self.action("kill", "4", code=2))
        self.assertIn("still have their data", self.action("restore", code=4))
        self.assertRegex(self.action("kill", "2"), "no quorum.*\n.*run `mainstay demo restart`")
        self.assertIn("too few nodes", self.action("faulty-order", code=4))
        self.assertIn("too few nodes", self.action("kill-worker", code=4))
        enter("restart\n", "Node 2 is running again")
        self.assertEqual("shipped", json.loads(self.action("kill-worker", "--json"))["status"])
        self.action("faulty-order")
        self.assertIn("dead letters", self.action("check", code=4))
        enter("lose-disks\n", "Only the backup")
        self.assertIn("mainstay demo restore", self.action("restart", code=4))
        os.close(terminal)
        self.assertEqual(0, demo.wait(SECONDS))
        self.assertEqual([], self.leftovers())
        self.assertEqual([], select.select([other], [], [], 0)[0], "the demo connected to the other server")

    def test_two_demos_never_share_a_port_and_an_action_needs_a_demo(self):
        with contextlib.ExitStack() as cleanup:
            port = reserve_port(0, cleanup)
            self.assertNotEqual(port, reserve_port(port, cleanup))
        self.assertIn("no demo is running", self.action("status", code=3))
        self.assertIn("take a node", self.action("restore", "2", code=2))

    def test_the_plant_keeps_selling_unless_the_disk_is_almost_full(self):
        plant = SellingPlant(self.place / "plant", Options(orders=0), balances=lambda: None)
        self.addCleanup(plant.stop)
        plant.selling = True
        for free, sold in ((1 << 20, 0), (1 << 40, 1), (1 << 40, 2)):
            with mock.patch("shutil.disk_usage", return_value=mock.Mock(free=free)), mock.patch("clients.demo.session.ORDER_SECONDS", 0):
                plant.tick()
            self.assertEqual(sold, plant.store.count("erp", "order"))

    def test_readme_and_quick_start_work_as_typed(self):
        if INSIDE not in os.environ:
            if subprocess.run([*OWN_NETWORK, "true"], capture_output=True, check=False).returncode != 0:
                self.skipTest("the default ports need a network namespace (unshare --net)")
            again = [sys.executable, "-B", "-m", __spec__.name, "--build", str(self.build), "-k", "as_typed"]
            self.assertEqual(0, subprocess.run([*OWN_NETWORK, *again], env={**os.environ, INSIDE: "1"}, check=False).returncode)
            return
        shutil.copytree("clients/actor/examples", self.place / "clients/actor/examples")
        demo = self.start("./quickstart")
        last_line = self.read_until("The demo is running", demo).splitlines()[-1]
        for path in ("README.md", "docs/quick-start.md"):
            page = pathlib.Path(path).read_text(encoding="utf-8")
            self.assertIn("```sh\n./quickstart\n```", page)
            self.assertIn(last_line.split()[-1], page)
            (self.place / ".exported").unlink(missing_ok=True)
            for command, expected in commands(page):
                self.assertIsNone(execute(command, expected, self.place, self.environment, SECONDS), f"{path}: {command}")
        self.ends_with(0, "==> Stopping", demo)


if __name__ == "__main__":
    run_tests(OPTIONS)
