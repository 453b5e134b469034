"""Follows docs/purge.md on real nodes: the sample plant's size, failures of the archive, and the erasure of a person."""
import argparse
import json
import pathlib
import random
import resource
import shutil
import signal
import subprocess
import unittest

from clients.demo.plant.files import write_whole
from clients.demo.plant.options import Options
from clients.demo.plant.reckoning import stock, table
from tests.system.docs_commands import docs_commands
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.cases import run_tests
from tests.system.lifetime import definitions
from tests.system.lifetime.clock import DAY
from tests.system.lifetime.events.environment import step_clock, weeks_pass
from tests.system.lifetime.site import Refused, quote, record_path
from tests.system.lifetime.world import World

OPTIONS = argparse.Namespace(build="build/check")
ORDERS, ORDER_BYTES_IN_0_6 = 200, 15_600  # A lower bound: release 0.6.0 stores 16,100 bytes per order in this test.
ADAPTERS = ("erp", "mes", "wms")
GROWING = {"hub-effects", "hub-inbox", "hub-states", "hub-letters", "hub-purged", "hub-references", "hub-removals", "hub-numbers"}
PHONE = "13800138000"


class ManualTest(unittest.TestCase):
    def start(self, layout):
        self.place = pathlib.Path(self.enterContext(scratch.directory("purge"))).resolve()
        self.world = self.enterContext(World(self.place, frozenset({layout, "depot-files"}), pathlib.Path(OPTIONS.build).resolve(),
                                             None, 60, lambda *violation: self.fail(violation)))
        self.world.start()
        return self.world, self.world.site

    def follow(self, heading, *replacements):
        cluster = self.world.site.cluster
        environment = {**cluster.environment, "PATH": f"{cluster.tool.parent}:/usr/bin:/bin", "MAINSTAY_CA": str(cluster.ca),
                       "MAINSTAY_ENDPOINTS": ",".join(cluster.endpoints), "MAINSTAY_TOKEN": cluster.token}
        section = pathlib.Path("docs/purge.md").read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
        for command, expected in docs_commands.commands(section):
            self.assertIsNone(docs_commands.execute(command, expected, self.place, environment, replacements=replacements), command)

    def resync(self, *adapters):
        for adapter in adapters:
            self.world.request("POST", f"/v1/adapters/{adapter}/sweep")
        self.world.wait(lambda: {row["state"] for row in self.world.site.records("hub-commands").values()} == {"done"}, "resyncs end")

    def bytes_per_order(self):
        kept = [one for one in self.world.read("/v1/collections")["collections"]
                if one["name"] in GROWING or not one["name"].startswith(("hub-", "_"))]
        print(", ".join(f"{one['name']} {one['records']} x {one['bytes'] // one['records']} B" for one in kept if one["records"]))
        return sum(one["bytes"] for one in kept) // ORDERS

    def test_an_order_keeps_at_most_40_percent(self):
        world, site = self.start("one-node")
        with world.plant.lock:
            # A rejected lot is produced again, and its size depends on timing. It can add a fifth to the production reports.
            vars(world.plant.options).update(vars(Options(orders=ORDERS, holds=0)))
        world.wait(lambda: world.plant.is_settled() and len(site.orders()) == ORDERS and not any(site.open().values()), "the plant rests")
        weeks_pass(world, random.Random(1))
        world.wait(lambda: world.mark(site) and not site.records("hub-inbox"), "the inbox expires")
        before, sent = self.bytes_per_order(), site.effects().keys()
        documents = {name: site.records(name) for name in ("orders", "shipments", "order_responses")}

        self.follow("Shrink outbound operations")
        for adapter in ADAPTERS:
            site.tool("flow", "shrink", adapter, "--after", "1d")
        world.wait(lambda: not any("document" in row for row in site.effects().values()), "the operations shrink")
        self.assertIn("delivered to", str(site.ask(f"/v1/trace/{site.orders()[0]}/summary")))
        self.follow("Purge finished documents", ("400d", "7d"))
        # Only an open quantity leaves an order unfinished, and the ERP never closes a purchase.
        unfinished = {key: order for key, order in documents["orders"].items()
                      if order["status"] != "cancelled" and any(float(line.get("open", 1)) for line in order["lines"])}
        self.assertEqual(unfinished, site.records("orders"))
        for words in (["orders", "--any-status"], ["purchase_orders", "--any-status"], ["production_orders"], ["lot_status"],
                      ["stock_observations"]):
            print(site.tool("purge", *words, "--before", "7d", "--archive", self.place / "archive"), end="")
        world.wait(lambda: all(site.ask(record_path(row["source"]["in"], row["source"]["key"]))
                               for row in site.effects().values() if "created" in row), "the operations of purged records shrink further")
        lot = next(iter(documents["shipments"].values()))["lines"][0]["lot"]
        self.assertFalse(site.ask(f"/v1/recall?lot={lot}")["complete"])
        self.assertRaisesRegex(Refused, "permanent", site.tool, "purge", "stock_moves", "--before", "7d", "--dry-run")
        self.assertRaisesRegex(Refused, "spelling", site.tool, "purge", "orders", "--before", "7d", "--where", "stauts=x", "--dry-run")
        after = self.bytes_per_order()
        print(f"An order keeps {after} of {before} bytes of values ({after / before:.1%}).")
        self.assertLessEqual(after, 0.4 * min(before, ORDER_BYTES_IN_0_6))

        for copy, path in enumerate(list(world.plant.directory.glob("erp/archive/order-*"))):
            write_whole(path.parents[1] / f"in/order-copy{copy}.json", path.read_text(encoding="utf-8"))
        world.wait(lambda: len(site.records("hub-inbox")) >= ORDERS and not any(world.plant.directory.glob("erp/in/*")), "copies are read")
        self.resync(*ADAPTERS)
        for name, records in documents.items():
            self.assertEqual({}, site.records(name))
            self.assertEqual(records, archived(self.place / f"archive/{name}.ndjson"))
        for name in reversed(documents):
            site.tool("import", name, self.place / f"archive/{name}.ndjson")
        world.command("purge", "orders", "--before", "0s", "--dry-run")  # It succeeds when the exports have seen the imports.
        self.assertEqual(documents["orders"], site.records("orders"))
        self.assertEqual((sent, {}), (site.effects().keys(), site.letters()))
        with world.plant.lock:
            self.assertEqual([], [row.text() for row in table(world.plant.store) + stock(world.plant.store, site) if not row.clean()])

    def define_crm(self):
        exchange = self.place / "crm"
        for name in ("in", "out", "done"):
            (exchange / name).mkdir(parents=True)
        self.world.request("PUT", "/v1/collections/customers", {})
        mappings = {"in": {"records": [{"collection": "customers", "key": "/id", "value": {"phone": "/phone"}}]},
                    "row": {"effects": [{"type": "document", "key": "/_record/key", "revisions": True, "document": {"phone": "/phone"}}]}}
        self.world.define({
            **{f"crm-{name}.json": json.dumps({"mapping": name, "version": 1, **rules}) for name, rules in mappings.items()},
            "crm.toml": f'kind = "file"\n{definitions.HEARTBEAT}[settings]\ndirectory = "{exchange}"\narrival = "rename"\n'
                        'done_directory = "done"\n[[settings.in]]\ntype = "person"\npattern = "*.json"\nformat = "json"\n'
                        '[[settings.out]]\ntype = "document"\nname = "{key}.json"\nformat = "json"\n'
                        '[source]\ntypes = {person = {mapping = "crm-in.json", messages = "events"}}\n'
                        '[[export]]\ncollection = "customers"\nmapping = "crm-row.json"\n'})
        return exchange

    def test_a_purge_says_how_to_retire_a_removed_adapter(self):
        world, site = self.start("one-node")
        self.define_crm()
        site.tool("put", "customers", "C-1", '{"phone":"1"}')
        world.wait(lambda: site.effects("crm"), "the adapter exports")
        site.cluster.terminate(1)
        (site.adapters / "crm.toml").unlink()
        world.boot(site)
        world.wait(lambda: not site.ask("/v1/adapters/crm").get("kind"), "no node has the definition")
        site.tool("put", "customers", "C-17", "{}")
        purge = ("purge", "customers", "--key", "C-17", "--archive", self.place, "--note", "ticket 7")
        self.assertRaisesRegex(Refused, "`mainstay flow pause crm`", site.tool, *purge)
        self.assertNotIn("paused", site.ask("/v1/adapters/crm/operations"))
        site.tool("flow", "pause", "crm")
        self.assertTrue(site.ask("/v1/adapters/crm/operations")["paused"])
        site.tool(*purge)
        self.assertIn("ticket 7", site.tool("history", "hub-purged", "customers/C-17", "--authors"))

    def test_erase_searches_authors_and_notes(self):
        world, site = self.start("one-node")
        write_whole(self.define_crm() / "in/bad.json", "{}")
        [letter] = world.wait(site.letters, "the file is a dead letter")
        world.request("POST", f"/v1/adapters/crm/letters/{quote(letter.partition('/')[2])}/discard", headers={"Mainstay-Note": PHONE})
        world.wait(lambda: not site.letters(), "the dead letter is closed")
        site.tool("put", "recipes", "R", "{}", "--note", f"call {PHONE}")
        self.assertRaisesRegex(Refused, "store it again", site.tool, "erase", PHONE, "--note", f"for {PHONE}")
        self.assertRaisesRegex(Refused, r"erased .*\nrecipes R: remains \(in the author or note\)", site.tool, "erase", PHONE)
        site.tool("put", "recipes", "R", "{}")
        self.assertEqual("no current record contains the text\n", site.tool("erase", PHONE))
        self.assertEqual("{}", site.records("hub-letters")[letter]["body"])

    def test_a_person_is_erased_everywhere(self):
        world, site = self.start("two-regions")
        exchange = self.define_crm()
        for name, person in (("a", {"id": "C-17", "phone": PHONE}), ("b", {"id": "C-18", "phone": "555"}), ("c", {"phone": PHONE})):
            write_whole(exchange / f"in/{name}.json", json.dumps(person))
        world.wait(lambda: site.letters() and sum("finished" in row for row in site.effects("crm").values()) == 2, "the files are handled")
        [letter] = site.letters()
        copies = [record_path(name, key) + "/history" for name in ("customers", "hub-effects", "hub-letters")
                  for key, value in site.records(name).items() if PHONE in json.dumps(value)]
        self.assertEqual(3, len(copies))
        world.wait_protected()
        world.request("POST", f"/v1/adapters/crm/letters/{quote(letter.partition('/')[2])}/discard")
        self.follow("Erase personal data", ("/srv/exchange", str(exchange)))
        for path in exchange.glob("archive/[ac].*"):
            path.unlink()
        self.resync("crm")
        world.wait_replicated()
        self.assertIn("no current record", world.standby.tool("erase", PHONE, "--dry-run"))
        self.assertRaisesRegex(Refused, "primary region", world.standby.tool, "erase", PHONE)
        self.assertEqual(["C-18"], list(site.records("customers")))
        self.assertEqual([False, True], ["document" in row for row in site.effects("crm").values()])

        def sets():
            return {word for word in site.tool("backup", "list", site.backups.repository).split() if word.startswith("full-")}
        weeks_pass(world, random.Random(1))
        world.wait(lambda: all(world.mark(one) and PHONE not in str([one.ask(path) for path in copies]) for one in world.sites),
                   "the history of both regions forgets the person")
        tainted = sets()
        world.command("backup", "run", "--full", "--wait")
        step_clock(world, 2 * DAY)
        world.wait_protected()
        site.tool("backup", "prune", site.backups.repository, "--keep", "1d")
        self.assertTrue(tainted and sets() and not tainted & sets(), (tainted, sets()))


def archived(path):
    return {line["key"]: line["value"] for line in map(json.loads, path.read_text(encoding="utf-8").splitlines())}


class ArchiveTest(unittest.TestCase):
    PURGE = ("purge", "notes", "--before", "0s", "--archive", "old")

    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("purge"))).resolve()
        self.cluster = Cluster(self.place / "cluster", nodes=1, build=OPTIONS.build)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.notes = {f"n{number:03}": {"text": "备注 " * 10, "odd": number % 2} for number in range(500)}
        self.file = self.place / "old/notes.ndjson"
        write_whole(self.place / "in.ndjson", "".join(json.dumps({"key": key, "value": value}) + "\n" for key, value in self.notes.items()))
        self.tool("collection", "declare", "notes")
        self.tool("import", "notes", "in.ndjson")

    def tool(self, *words, fails=False, **options):
        done = subprocess.run([self.cluster.tool, "--endpoint", self.cluster.endpoint(1), *words], cwd=self.place, capture_output=True,
                              text=True, timeout=120, env=docs_commands.plain_environment(), check=False, **options)
        self.assertEqual(fails, done.returncode != 0, done)
        return done.stdout + done.stderr

    def stored(self):
        self.tool("export", "notes", "now.ndjson", "--replace")
        return archived(self.place / "now.ndjson")

    def test_a_failed_write_and_a_kill_lose_nothing(self):
        def limit(size, reaction):
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))
            signal.signal(signal.SIGXFSZ, reaction)
        self.assertIn("repeat the command", self.tool(*self.PURGE, fails=True, preexec_fn=lambda: limit(30_000, signal.SIG_IGN)))
        self.assertEqual(self.notes, archived(self.file) | self.stored())
        self.tool(*self.PURGE, fails=True, preexec_fn=lambda: limit(55_555, signal.SIG_DFL))
        self.assertEqual(55_555, self.file.stat().st_size)
        self.tool(*self.PURGE)
        self.assertEqual((self.notes, {}), (archived(self.file), self.stored()))
        self.tool("import", "notes", self.file)
        self.assertEqual(self.notes, self.stored())

    def test_the_archive_says_who_changed_a_record_and_when(self):
        path = record_path("notes", "n001") + "/history"
        [version] = self.cluster.client().request("GET", path).json()["versions"]
        self.tool(*self.PURGE, "--key", "n001")
        line = json.loads(self.file.read_bytes())
        self.assertEqual((version["author"], version["time"]), (line["revision"]["author"], line["revision"]["time"]))
        self.tool("import", "notes", self.file)
        self.assertEqual(self.notes, self.stored())

    def test_mistakes_delete_nothing(self):
        self.assertIn("would purge 250 records", self.tool(*self.PURGE, "--where", "odd=1", "--dry-run"))
        self.file.parent.mkdir()
        self.file.write_text("my own notes", encoding="ascii")
        self.assertIn("is not a file that", self.tool(*self.PURGE, fails=True))
        self.assertEqual("my own notes", self.file.read_text(encoding="ascii"))
        shutil.rmtree(self.file.parent)
        self.tool("purge", "notes", "--before", "0s", fails=True)
        for words in ([], ["--before", "6m"], ["--before", "2200-01-01"], ["--key", "n0"], ["--before", "0s", "--key", ""],
                      ["--before", "0s", "--where", "odd"]):
            self.tool("purge", "notes", "--archive", "old", *words, fails=True)
        self.assertIn("purged 0 records", self.tool("purge", "notes", "--archive", "old", "--before", "2020-01-31"))
        self.assertIn("remains in 500 records", self.tool("erase", "备注", fails=True))
        self.assertEqual(self.notes, self.stored())


if __name__ == "__main__":
    run_tests(OPTIONS)
