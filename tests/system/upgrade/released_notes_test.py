"""The real 0.6.0 resets settings and drops exports. After the upgrade, the commands in docs/upgrade-notes.md show and repair that.

    python3 -m tests.system.upgrade.released_notes_test --build DIR
"""
import argparse
import json
import os
import pathlib
import re
import shutil
import subprocess
import time
import unittest

from clients.demo.plant.files import write_whole
from tests.compat.releases import build_of
from tests.system.docs_commands.docs_commands import ADAPTERS, plain_environment
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, Process, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
PATIENCE = 60 * SLOWNESS
SEVEN_YEARS = '"history_hours":61320'
ADDED_EXPORT = '[[export]]\ncollection = "pallets"\nmapping = "parcel.json"\n'
MOVE = json.dumps({"id": "M-1", "quantity": "5", "item": "A", "lot": "L1", "unit": "EA", "from": {"location": "BIN"},
                   "to": {"location": "CUSTOMER"}, "data": {"reason": "ship", "shipment": "S-1"}})
SECTIONS = ("Required actions for 0.7.0", "Check whether your collection settings were reset", "Check for other silent faults")


def documented_commands():
    parts = re.split(r"^#+ (.*)\n", pathlib.Path("docs/upgrade-notes.md").read_text(encoding="utf-8"), flags=re.MULTILINE)
    sections = dict(zip(parts[1::2], parts[2::2]))
    return {command for heading in SECTIONS for command in re.findall(r"`(mainstay [^`]+)`", " ".join(sections[heading].split()))}


class ReleasedNotesTest(unittest.TestCase):
    def setUp(self):
        self.commands = documented_commands()
        self.followed = set()
        self.place = pathlib.Path(self.enterContext(scratch.directory("notes"))).resolve()
        adapters = shutil.copytree(ADAPTERS, self.place / "adapters")
        mapping = json.loads((adapters / "parcel.json").read_text(encoding="utf-8"))
        mapping["effects"][0]["document"]["weight"] = "/weight"
        write_whole(adapters / "parcel.json", json.dumps(mapping))
        for name in ("in", "held"):
            (self.place / "exchange" / name).mkdir(parents=True)
        write_whole(self.place / "exchange/held/1.json", '[{"number": "A-1"}]')
        self.cluster = Cluster(self.place / "cluster", 1, build_of("0.6.0"), {"adapters.directory": str(adapters)}, token="mst_" + "a" * 52)
        self.addCleanup(self.cluster.stop)
        self.tool = self.cluster.run_tool
        self.backups = Backups(self.place, self.cluster)

    def follow(self, words):
        """Runs the shortest documented command that begins with these words, and returns its output."""
        command = min((one for one in self.commands if one.startswith(f"mainstay {words}")), key=len)
        self.followed.add(command)
        environment = {**plain_environment(), "PATH": f"{self.cluster.tool.parent}:{os.environ['PATH']}",
                       "MAINSTAY_ENDPOINTS": self.cluster.endpoint(1), "MAINSTAY_TOKEN": self.cluster.token}
        done = subprocess.run(["bash", "-c", command.replace("/mnt/backups", str(self.backups.repository))], cwd=self.place,
                              env=environment, capture_output=True, text=True, timeout=2 * PATIENCE)
        self.assertEqual(0, done.returncode, f"{command}: {done.stdout}{done.stderr}")
        return done.stdout

    def sent(self, number):
        return (self.place / f"exchange/out/parcel-{number}.json").exists()

    def send(self, collection, number):
        self.tool("put", collection, number, json.dumps({"number": number, "weight": 1}))
        wait_until(lambda: self.sent(number), PATIENCE, f"the file for {number}")

    def restart(self, more_definition):
        self.cluster.terminate(1)
        write_whole(self.place / "adapters/wms.toml", (ADAPTERS / "wms.toml").read_text(encoding="utf-8") + more_definition)
        self.cluster.start()

    def customize(self, collection, section, settings):
        declaration = json.loads(self.tool("collection", "show", collection, "--json"))["declaration"]
        declaration[section].update(settings)
        self.cluster.declare(collection, **declaration)

    def suffer_the_faults(self):
        """Returns a log entry at which the settings were intact."""
        self.cluster.start()
        for name in ("things", "parcels", "pallets"):
            self.cluster.declare(name)
        self.send("parcels", "P-1")
        self.tool("patch", "parcels", "P-1", '{"weight": 2}')
        self.tool("put", "pallets", "OLD", '{"number": "OLD"}')
        self.send("parcels", "P-2")
        self.customize("orders", "retention", {"history_hours": 61320})
        self.customize("stock_moves", "ledger", {"never_below": "0"})
        self.assertEqual(4, self.tool("ledger", "post", "stock_moves", MOVE, check=False).returncode)
        self.follow("collection list --json")
        self.assertIn(SEVEN_YEARS, (self.place / "collections.ndjson").read_text(encoding="utf-8"))
        self.backups.wait_restorable(time.time(), 90)
        intact = self.backups.status()["entry"]
        self.restart(ADDED_EXPORT)
        self.send("pallets", "NEW")
        self.tool("ledger", "post", "stock_moves", MOVE)
        self.tool("put", "orders", "erp/SO-1", '{"order": "SO-1", "customer": "C-1", "status": "confirmed"}')
        self.tool("put", "shipments", "wms/S-1", json.dumps({"shipment": "S-1", "order": "SO-1", "status": "shipped", "lines": [
            {"line": "1", "item": "A", "lot": "L1", "shipped": "5", "unit": "EA"}]}))
        return intact

    def check_settings(self, intact):
        listed = self.follow("collection list")
        self.assertRegex(listed, r"(?m)^items +document +1 ")
        self.assertRegex(listed, r"(?m)^orders +document +3 ")
        self.assertIn('"history_hours":48', self.follow("collection show"))
        self.assertEqual(1, len(re.findall("declare collection +orders", self.follow("audit"))))
        self.assertIn(SEVEN_YEARS, self.follow("history _collections"))
        address = f"127.0.0.1:{free_ports(1)[0]}"
        copy = Process([self.cluster.tool, "restore", "open", "--from", self.backups.repository, "--identity", self.backups.key,
                        "--entry", str(intact), "--listen", address, "--scratch", self.place, "--token", "reader"], self.place / "open.log")
        self.addCleanup(copy.terminate, PATIENCE)
        wait_until(lambda: SEVEN_YEARS in self.tool("--endpoint", f"http://{address}", "--token", "reader", "collection", "show", "orders",
                                                    check=False).stdout, PATIENCE, copy.log_tail)
        self.follow("collection patch")
        self.assertRegex(self.follow("ledger balances"), r"BIN +EA +-5")

    def check_exports(self):
        self.assertEqual(["written", "sent", "written"], re.findall(r"Z +(written|sent) ", self.follow("flow trace")))
        self.assertEqual(["written", "sent"], re.findall(r"Z +(written|sent) ", self.tool("flow", "trace", "P-2")))
        self.assertFalse(self.sent("OLD"))
        self.restart("")
        self.send("parcels", "P-4")
        self.restart(ADDED_EXPORT)
        wait_until(lambda: self.sent("OLD"), PATIENCE, "the skipped record")

    def test_the_checks_show_the_damage_and_the_repairs_last(self):
        intact = self.suffer_the_faults()
        programs = pathlib.Path(OPTIONS.build).resolve() / "bin"
        self.cluster.daemon, self.cluster.tool = programs / "mainstayd", programs / "mainstay"
        self.restart(ADDED_EXPORT)
        self.send("parcels", "P-3")
        self.check_settings(intact)
        self.check_exports()
        self.assertIn(SEVEN_YEARS, self.follow("collection show"))
        self.follow("flow reconcile")
        wait_until(lambda: "missing_here" in self.follow("flow discrepancies"), PATIENCE, "the discrepancy")
        self.assertIn("confirmed", self.follow("history orders"))
        self.tool("ledger", "post", "stock_moves", json.dumps({
            **json.loads(MOVE), "id": "M-0", "from": {"location": "SUPPLIER"}, "to": {"location": "BIN"}, "data": {"reason": "receipt"}}))
        self.assertIn("S-1", self.follow("recall"))
        for words in ("flow sweep", "flow dead-letters", "conflict list", "token list", "backup run", "drill site"):
            self.follow(words)
        self.assertEqual(self.commands, self.followed)


if __name__ == "__main__":
    run_tests(OPTIONS)
