"""A restore undoes a time in which external systems, actors and people have acted.

    python3 -m tests.system.backup.undone_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import re
import shutil
import time
import unittest
from collections.abc import Callable
from typing import Any

from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, free_ports, wait_until

from .take_over_test import Outside, Requests

OPTIONS = argparse.Namespace(build="build/check")
TOP = pathlib.Path(__file__).resolve().parents[3]

BANK = """kind = "file"
[settings]
directory = "{directory}"
arrival = "rename"
identity = "content_and_time"
in = [{{type = "payment", pattern = "*.json", format = "json"}}]
[source]
poll = "100ms"
types = {{payment = {{mapping = "in.json", messages = "states", newer = "arrival"}}}}
"""
BOOKS = """kind = "http"
[settings]
url = "http://127.0.0.1:{port}"
out = [{{type = "payment", path = "/payments/{{key}}", lookup = "/payments/{{key}}", form = "plain"}}]
[effects]
settle = "2s"
[[export]]
collection = "payments"
mapping = "out.json"
"""
MAPPINGS = {
    "in": {"records": [{"collection": "payments", "key": "/id", "value": {"amount": "/amount"}}]},
    "out": {"effects": [{"type": "payment", "key": "/_record/key", "subject": "/_record/key", "revisions": True,
                         "document": {"amount": "/amount"}}]},
}
INVOICE = """from mainstay_actor import Kind, serve
kind = Kind("invoice")
@kind.on
def issue(turn):
    turn.set_timer("expire", turn.body)
@kind.on
def expire(turn):
    turn.state.setdefault("end", "expired")
@kind.on
def pay(turn):
    turn.state.setdefault("end", "paid")
    turn.post("cash", turn.body["amount"], {"account": "bank"}, {"account": "sales"})
serve(kind)
"""


class Payments(Requests):
    """The lookup shows that a key is known, but not its content."""

    def do_GET(self) -> None:
        self.answer(200 if self.path in self.server.shipped else 404, {})

    def do_POST(self) -> None:
        amount = json.loads(self.rfile.read(int(self.headers["Content-Length"]))).get("amount", 0)
        self.server.shipped[self.path] = self.server.shipped.get(self.path, type(amount)()) + amount
        self.answer(201, {})


class UndoneTest(unittest.TestCase):
    def setUp(self) -> None:
        self.place = pathlib.Path(scratch.make("undone")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.books = Outside(free_ports(1)[0])
        self.books.RequestHandlerClass = Payments
        self.addCleanup(self.books.server_close)
        self.addCleanup(self.books.shutdown)
        (self.place / "bank/in").mkdir(parents=True)
        for name, mapping in MAPPINGS.items():
            self.write(f"adapters/{name}.json", json.dumps({"mapping": name, "version": 1, **mapping}))
        self.write("adapters/bank.toml", BANK.format(directory=self.place / "bank"))
        self.write("adapters/books.toml", BOOKS.format(port=self.books.server_port))
        self.write("services/actors/invoice.py", INVOICE)
        self.write("services/actors/invoice.toml",
                   '[settings]\nprogram = ["python3", "invoice.py"]\nfollow = [{collection = "payments", method = "pay"}]\n')
        shutil.copy(TOP / "clients/actor/python/mainstay_actor.py", self.place / "services/actors")
        self.cluster = Cluster(self.place / "cluster", nodes=1, build=OPTIONS.build,
                               options={"adapters.directory": str(self.place / "adapters")})
        self.addCleanup(self.cluster.stop)
        self.backups = Backups(self.place, self.cluster)
        self.cluster.start()
        self.client, self.tool = self.cluster.client(), self.cluster.run_tool
        self.cluster.declare("cash", kind="ledger", ledger={"dimensions": ["account"]})
        for name in ("payments", "marks"):
            self.cluster.declare(name)
        self.pay("first", "A", 10)
        self.expect(lambda: len(self.client.list_all("cash")), 1)

    def write(self, name: str, text: str) -> pathlib.Path:
        (self.place / name).parent.mkdir(parents=True, exist_ok=True)
        (self.place / name).write_text(text, encoding="utf-8")
        return self.place / name

    def expect(self, read: Callable[[], object], wanted: object) -> None:
        wait_until(lambda: read() == wanted, 40 * SLOWNESS, lambda: f"{wanted} instead of {read()}")

    def get(self, path: str) -> Any:
        return self.client.request("GET", "/v1/" + path).json()

    def booked(self, key: str) -> list[int | str]:
        return [amount for path, amount in list(self.books.shipped.items()) if path.startswith(f"/payments/{key}")]

    def pay(self, file: str, key: str, amount: int) -> None:
        self.write("next", json.dumps({"id": key, "amount": amount})).rename(self.place / f"bank/in/{file}.json")
        self.expect(lambda: self.booked(key)[-1:], [amount])

    def mark(self) -> None:
        self.backups.wait_restorable(time.time())
        self.client.put("marks", "here", {}, operation="undone")

    def go_back(self, *options: str) -> str:
        self.expect(lambda: {row["value"]["state"] for row in self.get("collections/hub-effects/records")["records"]}, {"acknowledged"})
        self.backups.wait_restorable(time.time())
        self.backups.lose_site()
        done = self.tool("restore", "cluster", "--from", self.backups.repository, "--identity", self.backups.key, "--before", "undone",
                         "--config", self.cluster.node_directory(1) / "mainstayd.toml", *options, check=False)
        self.assertEqual(0, done.returncode, done.stderr)
        self.cluster.start_node(1)
        self.cluster.wait_ready()
        return done.stderr

    def test_each_undone_operation_is_made_again_or_named(self) -> None:
        token = self.tool("token", "create", "importer", "--role", "writer").split("_")[1]
        end = time.time() + 5 * SLOWNESS
        expired = self.tool("token", "create", "visitor", "--role", "reader",
                            "--expires", time.strftime("%FT%TZ", time.gmtime(end))).split("_")[1]
        self.mark()
        for one in (token, expired):
            self.tool("token", "revoke", one)
        for file, key, amount in (("bad1", "A", 100), ("bad2", "A", 1000), ("bad3", "B", 7), ("typo", "C", 400), ("good", "D", 5)):
            self.pay(file, key, amount)
        self.expect(lambda: time.time() > end, True)
        self.assertEqual([token], re.findall(r"token (\w+) was revoked", self.go_back()))
        for path in list(self.place.glob("bank/archive/*bad*")):
            path.unlink()
        next(self.place.glob("bank/archive/*typo*")).write_text('{"id": "C", "amount": 4}', encoding="utf-8")
        self.tool("restore", "resume")
        self.expect(lambda: self.reports("books"), ["A", "B"])
        self.tool("flow", "replay", "books")
        self.expect(lambda: [self.booked(key) for key in "ABCD"], [[10, 100, 1000, 10], [7], [400, 4], [5]])
        self.expect(lambda: self.reports("books"), ["B"])

    def test_a_second_restore_reports_the_last_operations_of_both_clusters(self) -> None:
        self.mark()
        first = self.backups.cluster_id()
        self.pay("second", "A", 20)
        self.client.put("payments", "A", {"amount": 30})
        self.expect(lambda: self.booked("A"), [10, 20, 30])
        self.go_back()
        self.tool("restore", "resume")
        self.expect(lambda: self.reports("books"), ["A"])
        self.client.put("payments", "B", {"amount": 5})
        self.expect(lambda: self.booked("B"), [5])
        self.go_back("--cluster", first)
        self.tool("restore", "resume")
        self.expect(lambda: self.reports("books"), ["A", "B"])

    def test_a_rehearsed_repair_does_not_count_as_delivered(self) -> None:
        self.mark()
        first = self.backups.cluster_id()
        self.client.put("payments", "A", {"amount": 400})
        self.expect(lambda: self.booked("A"), [10, 400])
        for _ in ("rehearsal", "production"):
            self.go_back("--cluster", first)
            self.tool("restore", "resume")
            self.expect(lambda: self.reports("books"), ["A"])
            self.tool("flow", "replay", "books")
            self.expect(lambda: self.booked("A"), [10, 400, 10])
            self.books.shipped.popitem()

    def test_undone_numbers_are_skipped_even_if_no_lookup_finds_them(self) -> None:
        self.pay("b1", "B", 1)
        self.mark()
        for key, amount in (("A", 0), ("A", 10), ("B", 0), ("C", 1)):
            self.client.put("payments", key, {"amount": amount})
        self.pay("b2", "B", 9)
        self.pay("b3", "B", 8)
        self.go_back()
        for path in [path for path, amount in self.books.shipped.items() if amount == 0]:
            del self.books.shipped[path]
        self.tool("restore", "resume")
        self.expect(lambda: "C" in self.reports("books"), True)
        self.pay("a2", "A", 7)
        self.pay("b4", "B", 6)
        self.assertEqual(["4", "5"], [path[-1] for path, amount in self.books.shipped.items() if amount in (7, 6)])
        self.assertEqual([1, 9, 8, 6], self.booked("B"))

    def test_a_recovered_payment_precedes_its_timer_and_keeps_its_entry(self) -> None:
        self.backups.wait_restorable(time.time())
        self.tool("actor", "call", "invoice", "B", "issue", 4 * SLOWNESS)
        due = time.time() + 4 * SLOWNESS
        self.client.put("marks", "here", {}, operation="undone")
        self.pay("second", "B", 900)
        self.expect(lambda: len(self.client.list_all("cash")), 2)
        entries = self.entry_ids()
        self.go_back()
        self.expect(lambda: time.time() > due, True)
        self.tool("restore", "resume", "books")
        self.expect(lambda: "overdue timers wait" in str(self.get("services")), True)
        self.tool("restore", "resume")
        self.expect(self.entry_ids, entries)
        self.assertEqual({"end": "paid"}, self.get("collections/invoice/records/B"))
        self.assertEqual(1, len(self.get("services/invoice/letters")["letters"]))

    def export(self, collection: str, amount: object, revisions: bool) -> None:
        effect = {"type": "payment", "key": "/_record/key", "revisions": revisions, "document": {"amount": amount}}
        self.write("adapters/more.json", json.dumps({"mapping": "more", "version": 1, "effects": [effect]}))
        self.write("adapters/more.toml", BOOKS.format(port=self.books.server_port)
                   .replace('"payments"', f'"{collection}"').replace("out.json", "more.json"))

    def reports(self, adapter: str) -> list[str]:
        return sorted(one["subject"] for one in self.get(f"adapters/{adapter}/letters")["letters"])

    def test_a_write_after_the_verification_is_compared_with_the_undone_one(self) -> None:
        self.cluster.declare("fees")
        self.export("fees", "/amount", revisions=False)
        self.client.put("fees", "E", {"amount": 1})
        self.expect(lambda: self.booked("E"), [1])
        self.mark()
        self.client.put("fees", "F", {"amount": 40})
        self.client.put("payments", "P", {"amount": 24})
        self.expect(lambda: self.booked("F") + self.booked("P"), [40, 24])
        self.go_back()
        self.tool("restore", "resume")
        self.expect(lambda: self.reports("more") + self.reports("books"), ["F", "P"])
        self.tool("flow", "end-verification", "more")
        self.client.put("fees", "F", {"amount": 40})
        self.client.put("payments", "P", {"amount": 8})
        self.expect(lambda: self.get("collections/hub-effects/records/more%2FF").get("state"), "acknowledged")
        self.expect(lambda: "replay the dead letter" in str(self.get("adapters/books/letters")), True)
        self.assertEqual(([40], [24], []), (self.booked("F"), self.booked("P"), self.reports("more")))
        self.tool("flow", "replay", "books")
        self.expect(lambda: self.booked("P"), [24, 8])

    def test_a_passed_test_does_not_lift_an_undone_hold(self) -> None:
        def inspect(name: str, verdict: str = "passed", status: str = "released") -> None:
            self.client.put("quality_results", name, {"result": name, "lot": "L", "characteristic": name, "verdict": verdict,
                                                      "time": time.strftime("%FT%TZ", time.gmtime())})
            self.expect(lambda: self.get("collections/lot_status/records/L").get("status"), status)

        self.export("lot_status", "/status", revisions=True)
        inspect("weight")
        self.expect(lambda: self.booked("L"), ["released"])
        self.mark()
        self.client.put("lot_status", "L", {"lot": "L", "status": "hold"})
        self.expect(lambda: self.booked("L"), ["released", "hold"])
        self.go_back()
        self.tool("restore", "resume")
        self.expect(lambda: self.reports("more"), ["L"])
        inspect("width", "failed", "rejected")
        self.expect(lambda: self.booked("L"), ["released", "hold", "rejected"])
        inspect("width")
        self.client.put("lot_status", "M", {"lot": "M", "status": "hold"})
        self.expect(lambda: self.booked("M"), ["hold"])
        self.assertEqual((["L"], ["released", "hold", "rejected"]), (self.reports("more"), self.booked("L")))
        self.tool("flow", "replay", "more")
        self.expect(lambda: self.booked("L"), ["released", "hold", "rejected", "released"])

    def test_undoing_deletions_names_later_messages_and_followers(self) -> None:
        self.mark()
        self.pay("amended", "A", 3)
        self.pay("added", "B", 7)
        for key in "AB":
            self.tool("delete", "payments", key)
        told = self.tool("restore", "collection", "payments", "--before", "undone", "--dry-run", check=False).stderr
        for pattern in ("amended.json.*Keys: A", "stay deleted.*Keys: B", "'invoice' gets each restored record"):
            self.assertRegex(told, pattern)

    def test_the_states_of_a_deleted_kind_need_the_override(self) -> None:
        self.mark()
        definition = (self.place / "services/actors/invoice.toml").rename(self.place / "away")
        self.expect(lambda: self.tool("actor", "delete", "invoice", check=False).returncode, 0)
        restore = ("restore", "collection", "invoice", "--before", "undone")
        self.assertIn("--state-only", self.tool(*restore, check=False).stderr)
        self.write("services/actors/invoice.toml", definition.read_text().split("follow")[0])
        self.expect(lambda: "deleted with its kind" in self.tool(*restore, check=False).stderr, True)
        self.assertIn("restored 1 ", self.tool(*restore, "--state-only"))

    def entry_ids(self) -> list[str]:
        return [row["key"] for row in self.get("collections/cash/records")["records"]]

    def inspect_lot(self, verdict: str, status: str) -> None:
        self.client.put("quality_results", "Q", {"result": "Q", "lot": "L", "verdict": verdict})
        wait_until(lambda: self.client.get("lot_status", "L").json().get("status") == status, 60, f"the lot is {status}")

    def test_a_restored_collection_keeps_purges_and_names_what_it_undoes(self) -> None:
        box = {"item": "HINGE", "unit": "C62", "conversions": [{"unit": "BX", "quantity": "12"}]}
        self.client.put("items", "HINGE", box)
        self.inspect_lot("passed", "released")
        self.cluster.declare("dealers")
        self.client.put("dealers", "D", {"phone": "13800138000"})
        self.client.put("marks", "reused", {})
        self.tool("purge", "marks", "--key", "reused", "--archive", self.place / "purged")
        for key in ("private", "reused", "secret"):
            self.client.put("marks", key, {})
        self.mark()
        self.client.request("DELETE", "/v1/collections/marks/records/reused")
        self.client.put("items", "HINGE", {**box, "conversions": [{"unit": "BX", "quantity": "120"}]})
        self.pay("later", "A", 3)
        self.client.put("dealers", "D", {})
        for key in ("private", "secret"):
            self.tool("purge", "marks", "--key", key, "--archive", self.place / "purged")
        self.inspect_lot("failed", "rejected")
        self.tool("erase", "13800138000")
        self.assertIn("was erased", self.tool("restore", "record", "dealers", "D", "--before", "undone", "--dry-run", check=False).stderr)
        for collection, told in (("lot_status", "derived fields are not restored. Keys: L"), ("dealers", "personal data was erased"),
                                 ("marks", "not restored. Keys: private, secret"), ("items", "BX=120"), ("payments", "later.json")):
            self.assertIn(told, self.tool("restore", "collection", collection, "--before", "undone", check=False).stderr)
        self.assertEqual([404, 200], [self.client.get("marks", key).status for key in ("private", "reused")])
        self.assertIn("was erased", self.go_back())


if __name__ == "__main__":
    run_tests(OPTIONS)
