"""The author of each change on real nodes, through the API, the tool and the Python client.

    python3 -m tests.system.records.authors_test --build DIR
"""
import json
import pathlib
import time
import unittest
from urllib.parse import quote

from clients.demo.plant.files import write_whole
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.upgrade.released_pair_test import ADAPTER, MAPPING
from tests.system.upgrade.release_numbers import THIS_VERSION

from .harness import OPTIONS

from mainstay import Author, Client, Entry, Transaction, change_note

PATIENCE = 60 * SLOWNESS
TOKEN = "mst_bootstrp_" + 43 * "x"
ADMIN = Author("token", "bootstrap")
NOTE = '盘点 "A+4" 5% \U00020bb7'


class AuthorsTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("authors")))
        self.cluster = Cluster(self.place / "cluster", 1, build=OPTIONS.build, token=TOKEN)
        self.addCleanup(self.cluster.stop)

    def start(self):
        self.cluster.start()
        wait_until(lambda: self.cluster.view(1)["cluster_version_stored"] == THIS_VERSION, PATIENCE, "the newest cluster version")
        self.admin = self.client()
        self.cluster.declare("parts")

    def client(self, token=TOKEN):
        return self.enterContext(Client(self.cluster.endpoints, token=token, discover=False, timeout=PATIENCE))

    def call(self, method, path, body=None, headers=None):
        return self.cluster.client().request(method, path, None if body is None else json.dumps(body),
                                             {**self.cluster.authorization(), **(headers or {})})

    def authors(self, key):
        """From the oldest version to the newest."""
        return [version.author for version in self.admin.collection("parts").history(key)][::-1]

    def application(self, name):
        made = self.call("POST", "/v1/tokens", {"name": name, "role": "writer"}).json()
        return self.client(made["token"]), made["id"]

    def test_each_write_names_its_token_in_each_read(self):
        self.start()
        self.cluster.declare("moves", kind="ledger", ledger={"dimensions": ["bin"]})
        scanner, token = self.application("scanner")
        parts, noted = scanner.collection("parts"), Author("token", "scanner", token, NOTE)
        with change_note(NOTE):
            first = parts.put("P", {"n": 1}, operation="first")
            parts.patch("P", {"n": 2})
            scanner.commit(Transaction().put("parts", "P", 3))
            scanner.batch([Transaction().put("parts", "P", 4)])
            scanner.ledger("moves").post(Entry("M", 1, {}, {"bin": "A"}, {"bin": "B"}))
        self.assertEqual(noted, parts.get("P").author)
        self.assertTrue(self.admin.collection("parts").put("P", {"n": 1}, operation="first").replayed)
        parts.delete("P")
        self.assertEqual(token, self.call("GET", "/v1/collections/parts/records?deleted=true").json()["records"][0]["author"]["token"])
        self.call("DELETE", f"/v1/tokens/{token}")
        self.call("POST", "/v1/collections/parts/records/P/restore", {"revision": first.revision}, {"If-None-Match": "*"})
        expected = [*4 * [noted], Author("token", "scanner", token), ADMIN]
        self.assertEqual(expected, self.authors("P"))
        self.assertEqual(expected, [change.author for _, change in zip(expected, self.admin.changes(0, "parts"))])
        self.assertEqual([noted], [entry.author for entry in self.admin.ledger("moves").entries(authors=True)])
        for words in (["history", "parts", "P"], ["ledger", "entries", "moves"], ["watch", "parts", "--after", "0", "--end"]):
            self.assertRegex(self.cluster.run_tool(*words, "--authors"), rf'token scanner \({token}\)\s+"盘点')
            self.assertNotIn("scanner", self.cluster.run_tool(*words))

        # Scripts rely on the four fields of an exported line.
        for collection in ("parts", "moves"):
            self.assertEqual(4, len(json.loads(self.cluster.run_tool("export", collection))))
            self.assertEqual("token", json.loads(self.cluster.run_tool("export", collection, "--authors"))["revision"]["author"]["kind"])
        self.assertIn("scanner", self.cluster.run_tool("ledger", "entries", "moves", "--authors", "--csv"))
        line = self.cluster.run_tool("get", "parts", "P", "--json")
        self.assertEqual({"kind": "token", "name": "bootstrap"}, json.loads(line)["author"])
        write_whole(self.place / "copy.ndjson", line.replace('"P"', '"Q"').replace("bootstrap", "scanner"))
        self.cluster.run_tool("import", "parts", self.place / "copy.ndjson", "--note", NOTE)
        copy = self.admin.collection("parts").get("Q")
        self.assertEqual(({"n": 1}, Author("token", "bootstrap", note=NOTE)), (copy.value, copy.author))
        self.cluster.run_tool("purge", "parts", "--key", "Q", "--archive", self.place)
        self.assertEqual(NOTE, json.loads((self.place / "parts.ndjson").read_bytes())["revision"]["author"]["note"])
        self.assertEqual(ADMIN, self.authors("Q")[-1])

    def test_a_caller_chooses_only_its_note(self):
        self.start()
        path, claim = "/v1/collections/parts/records/P", '","kind":"person","name":"li'
        write = {"put": {"collection": "parts", "key": "P", "value": 1}}
        for note in (129 * "x", "a%0Ab", "%00", "%FF", "5% scrap"):
            self.assertEqual(400, self.call("PUT", path, 1, {"Mainstay-Note": note}).status, note)
            self.assertEqual(400, self.call("POST", "/v1/batch", {"operations": [write]}, {"Mainstay-Note": note}).status, note)
        self.assertEqual(400, self.call("POST", "/v1/transactions", {"operations": [write], "author": "li"}).status)
        self.assertIn("128", self.cluster.run_tool("put", "parts", "P", "1", "--note", 43 * "李", check=False).stderr)
        notes = [claim, 128 * "x", "李雷"]
        for note in notes:
            self.call("PUT", path, 1, {"Mainstay-Note": note.encode(), "Mainstay-Author": '{"kind":"person","name":"li"}'})
        self.assertEqual([Author("token", "bootstrap", note=note) for note in notes], self.authors("P"))

    def test_an_adapter_is_the_author_unless_an_operator_replays(self):
        files, adapters = self.place / "files", self.place / "adapters"
        for folder in (files / "in", adapters):
            folder.mkdir(parents=True)
        write_whole(adapters / "erp.toml", ADAPTER.format(files=files))
        write_whole(adapters / "item.json", json.dumps(MAPPING).replace('"items"', '"parts"'))
        self.cluster.options["adapters.directory"] = str(adapters)
        self.start()
        self.cluster.declare("parts", schema={"properties": {"unit": {"const": "EA"}}})

        def deliver(item, unit):
            write_whole(files / "in" / f"{item}.json", json.dumps({"item": item, "unit": unit}))

        def author(item):
            return wait_until(lambda: self.admin.collection("parts").find(item), PATIENCE, f"the item {item}").author

        def listed(path, field):
            return wait_until(lambda: self.call("GET", path).json().get(field), PATIENCE, path)

        deliver("good", "EA")
        self.assertEqual(Author("adapter", "erp"), author("good"))
        for way in ("one", "group", "all"):
            deliver(way, way)
            group = listed("/v1/letter-groups", "groups")[0]["group"]
            self.cluster.declare("parts", schema={"properties": {"unit": {"const": way}}})
            letter = listed("/v1/adapters/erp/letters", "letters")[0]["letter"]
            path, body = {"one": (f"letters/{quote(letter, safe='')}/replay", None), "all": ("replay", {}),
                          "group": (f"letter-groups/{group}/replay", {"revision": 2 ** 53})}[way]
            answer = self.call("POST", f"/v1/adapters/erp/{path}", body, {"Mainstay-Note": way})
            self.assertLess(answer.status, 300, answer.body)
            self.assertEqual(Author("token", "bootstrap", note=way, via="erp"), author(way))
        deliver("later", "all")
        self.assertEqual(Author("adapter", "erp"), author("later"))

    def test_authors_survive_a_crash_and_a_restore_to_a_point_in_time(self):
        backups = Backups(self.place / "backups", self.cluster)
        self.start()
        parts = self.admin.collection("parts")
        parts.put("P", 1)
        backups.wait_running()
        self.cluster.run_tool("backup", "run", "--full", "--wait")
        with change_note("only in the log"):
            parts.delete("P")
        parts.put("P", 2, operation="mistake")
        expected = [ADMIN, Author("token", "bootstrap", note="only in the log")]
        backups.wait_restorable(time.time(), 60)
        self.cluster.kill(1)
        self.cluster.start()
        self.assertEqual([*expected, ADMIN], self.authors("P"))
        backups.lose_site()
        backups.restore_site("--before", "mistake")
        self.assertEqual(expected, self.authors("P"))


if __name__ == "__main__":
    run_tests(OPTIONS)
