"""The code of durable actors on a real node: checks, copies, findings, and the end of a kind."""
import argparse
import json
import os
import pathlib
import shutil
import sqlite3
import subprocess
import sys
import unittest
from contextlib import closing

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
PROGRAM = """
import threading
from mainstay_actor import Kind, serve
for _ in range(64):
    threading.Thread(target=threading.Event().wait, daemon=True).start()
kind = Kind("pricing")
kind.on(lambda turn: [100, turn.settings["unit"]], "price")
kind.on(lambda turn: turn.state.update(note=turn.body), "note")
kind.on(lambda turn: turn.state.update(held=True) or turn.set_timer("price", 3600), "hold")
kind.on(lambda turn: 1 / 0, "fail")
kind.on(lambda turn: turn.get("rates", "today"), "wait")
serve(kind)
"""


class CodeTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("actor-code")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.actors = self.place / "services/actors"
        self.actors.mkdir(parents=True)
        shutil.copy("clients/actor/python/mainstay_actor.py", self.actors)
        self.install(PROGRAM, "EUR")
        self.cluster = Cluster(self.place / "cluster", 1, OPTIONS.build, {"services.directory": str(self.actors.parent)})
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.tool = self.cluster.run_tool
        self.wait_price(100, "EUR")

    def install(self, program, unit, argument="pricing.py", shards=2):
        (self.actors / "pricing.py").write_text(program)
        (self.actors / "pricing.toml").write_text(
            f'shards = {shards}\n[settings]\nprogram = ["{sys.executable}", "{argument}"]\nturn_within = "5s"\nvalues.unit = "{unit}"\n')

    def wait_price(self, price, unit):
        wait_until(lambda: self.tool("actor", "call", "pricing", "A", "price", check=False).stdout == f'[{price},"{unit}"]\n', 60,
                   f"the price is {price} {unit}")

    def findings(self):
        return self.tool("doctor", "--json", check=False).stdout

    def check_config(self, *more, parent=()):
        return subprocess.run([*parent, f"{OPTIONS.build}/bin/mainstayd", "--config", self.cluster.node_directory(1) / "mainstayd.toml",
                               "--check-config", *more], capture_output=True, text=True)

    def test_a_broken_update_is_reported_and_the_old_version_survives_a_restart(self):
        self.assertEqual(self.check_config().returncode, 0)
        self.install("import absent", "USD")
        self.assertRegex(self.check_config().stderr, "pricing.toml: .*No module named 'absent' .*pricing.py., line 1")
        # During an upgrade, the check is a child of the starter, or of the process that holds the lock.
        (self.place / "mainstayd").symlink_to("/bin/sh")
        self.assertEqual(self.check_config(parent=(self.place / "mainstayd", "-c", '"$@"; exit', "-")).returncode, 0)
        (self.place / "lock").write_text(f"{os.getpid()}\n")
        self.assertEqual(self.check_config("--data-directory", self.place).returncode, 0)
        wait_until(lambda: "program-cannot-start" in self.findings(), 60, "the finding")
        row = json.loads(self.tool("actor", "list", "--json"))
        self.assertNotEqual(row["installed_hash"], row["content_hash"])
        self.cluster.kill(1)
        self.cluster.start()
        self.wait_price(100, "EUR")
        self.install(PROGRAM.replace("100", "120"), "USD")
        self.wait_price(120, "USD")
        wait_until(lambda: "program-cannot-start" not in self.findings(), 60, "the finding ends")

    def test_a_program_that_holds_a_lock_is_updated_and_survives_a_broken_update(self):
        locking = 'import fcntl\nfcntl.flock(held := open("held", "w"), fcntl.LOCK_EX | fcntl.LOCK_NB)\n'
        for price, unit in ((110, "USD"), (120, "USD"), (120, "CNY")):
            self.install(locking + PROGRAM.replace("100", str(price)), unit, shards=1)
            self.wait_price(price, unit)
        self.assertEqual(self.check_config().returncode, 0)
        self.install(locking + "import absent", "EUR", shards=1)
        wait_until(lambda: "so the previous one runs" in self.findings(), 60, "the finding")
        self.wait_price(120, "CNY")

    def test_imports_from_the_working_directory_come_from_the_copy(self):
        rates = self.actors / "vendor/rates.py"
        rates.parent.mkdir()
        rates.write_text("PRICE = 130")
        self.install('import sys\nsys.path.insert(0, "vendor")\nimport rates' + PROGRAM.replace("100", "rates.PRICE"), "USD", "-mpricing")
        self.wait_price(130, "USD")
        self.cluster.kill(1)
        for file in (rates, self.actors / "pricing.py"):
            file.write_text("def (")
        self.cluster.start()
        self.wait_price(130, "USD")

    def test_data_that_is_read_before_the_import_of_the_library_is_watched(self):
        (self.actors / "rate").write_text("130")
        self.install('RATE = int(open("rate").read())' + PROGRAM.replace("100", "RATE"), "USD")
        self.wait_price(130, "USD")
        (self.actors / "rate").write_text("140")
        self.wait_price(140, "USD")

    def test_a_database_and_a_missing_file_are_watched(self):
        def store(rate):
            with closing(sqlite3.connect(self.actors / "net rates.db")) as database:
                database.execute(f"pragma user_version = {rate}")
        store(130)
        start = ('import pathlib, sqlite3\nRATES = sqlite3.connect("file:net%20rates.db?mode=ro", uri=True)\n'
                 'RATE = RATES.execute("pragma user_version").fetchone()[0]\nRATE += pathlib.Path("surcharge").exists()')
        self.install(start + PROGRAM.replace("100", "RATE"), "USD")
        self.wait_price(130, "USD")
        store(140)
        self.wait_price(140, "USD")
        (self.actors / "surcharge").touch()
        self.wait_price(141, "USD")

    def test_the_script_of_another_kind_reloads_only_a_worker_that_has_imported_it(self):
        def install_rates(rate):
            (self.actors / "rates.py").write_text(f"from mainstay_actor import Kind, serve\nRATE = {rate}\nkind = Kind('rates')\n"
                                                  "kind.on(lambda turn: RATE, 'rate')\nif __name__ == '__main__':\n    serve(kind)\n")
            (self.actors / "rates.toml").write_text(f'settings.program = ["{sys.executable}", "rates.py"]')
            wait_until(lambda: call("rates", "rate") == f"{rate}\n", 60, "the new rate")

        def call(kind, method):
            return self.tool("actor", "call", kind, "A", method, check=False).stdout

        def pricing_hash():
            return next(line for line in self.tool("actor", "list").splitlines() if line.startswith("pricing")).split()[4]

        install_rates(1)
        methods = "kind.on(lambda turn: __import__('os').getpid(), 'pid')\nkind.on(lambda turn: __import__('rates').RATE, 'rate')\n"
        self.install(PROGRAM.replace("serve(kind)", methods + "serve(kind)"), "USD")
        self.wait_price(100, "USD")
        worker = call("pricing", "pid")
        for rate in (2, 3):  # The second change gives a needless restart the time to happen.
            before = pricing_hash()
            install_rates(rate)
            wait_until(lambda: pricing_hash() != before, 60, "the check of the other kind")
        self.assertEqual((worker, "3\n"), (call("pricing", "pid"), call("pricing", "rate")))
        install_rates(4)
        wait_until(lambda: call("pricing", "rate") == "4\n", 60, "the reload")

    def test_discarding_a_timer_names_it(self):
        self.install(PROGRAM.replace('"price", 3600', '"fail", 0'), "USD")
        self.wait_price(100, "USD")
        self.tool("actor", "call", "pricing", "A", "hold")
        wait_until(lambda: "does not repeat" in self.tool("service", "dead-letters", "pricing"), 60, "the dead letter")
        self.assertIn("the timer 'fail' of the actor A", self.tool("service", "discard", "pricing", "--all", check=False).stderr)

    def test_a_removed_kind_reports_its_timers_until_it_is_deleted(self):
        for key in "AB":
            self.tool("actor", "call", "pricing", key, "hold")
        self.assertIn("deleted 1 state, 1 timer,", self.tool("actor", "delete", "pricing", "A"))
        self.assertIn("still defines", self.tool("actor", "delete", "pricing", check=False).stderr)
        (self.actors / "pricing.toml").unlink()
        wait_until(lambda: "timers wait" in self.findings(), 60, "the finding")
        self.assertIn("not defined", self.tool("actor", "list"))
        self.assertNotEqual(self.tool("actor", "delete", "pricing", "", check=False).returncode, 0)
        self.assertIn("would delete 1 state", self.tool("actor", "delete", "pricing", "--dry-run"))
        self.assertIn("deleted 1 state", self.tool("actor", "delete", "pricing"))
        self.assertNotIn("pricing", self.tool("service", "list") + self.findings())
        self.assertEqual(list(self.place.rglob("programs/*")), [])
        self.install(PROGRAM, "CNY")
        self.wait_price(100, "CNY")

    def test_a_restore_that_would_leave_a_timer_needs_the_override(self):
        self.tool("actor", "call", "pricing", "A", "note", "1")
        self.tool("put", "pricing", "other", "{}", "--operation", "mark")
        self.tool("actor", "call", "pricing", "A", "note", "2")
        record = ("restore", "record", "pricing", "A", "--before", "mark")
        self.assertIn("restored", self.tool(*record))
        self.tool("actor", "call", "pricing", "A", "hold")
        for command in (record, ("restore", "collection", "pricing", "--before", "mark")):
            self.assertRegex(self.tool(*command, check=False).stderr, "had timers, .*--state-only")
        self.assertIn("restored", self.tool(*record, "--state-only"))

    def test_the_list_shows_a_stuck_second_shard(self):
        key = next(key for key in "ABCDEFGH" if "pricing.1" in self.tool("actor", "show", "pricing", key))
        self.tool("actor", "send", "pricing", key, "wait")
        wait_until(lambda: "'rates' does not exist" in self.tool("actor", "list"), 60, "the problem is shown")

    def test_a_traceback_is_one_warning(self):
        self.tool("actor", "call", "pricing", "A", "fail", check=False)
        lines = wait_until(lambda: [line for log in self.place.rglob("*.log") for line in log.read_text().splitlines()
                                    if "Traceback" in line], 60, "the traceback")
        self.assertRegex(lines[0], "(?i)warn.*pricing.py.*ZeroDivisionError")


if __name__ == "__main__":
    run_tests(OPTIONS)
