"""The actor program of each release runs unchanged on the current programs, and through an upgrade and its rollback."""
import argparse
import json
import pathlib
import tarfile
import unittest

from tests.compat.stored_actors import WORKERS
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until
from tests.system.upgrade.hosts import GOOD, Hosts
from tests.system.upgrade.regions_test import CURRENT

OPTIONS = argparse.Namespace(build="build/check")
NEXT = "99.0.0"


class WorkersTest(unittest.TestCase):
    def call(self, key, method, body, **options):
        return self.cluster.run_tool("--deadline", "60s", "actor", "call", "probe", key, method, json.dumps(body), seconds=90, **options)

    def use_every_effect(self, times):
        self.cluster.run_tool("put", "notes", "old", "1")
        moved = {"quantity": 1, "from": "SUPPLIER", "to": "STORE"}
        self.assertEqual(json.loads(self.call("A", "move", moved)), [times, {"new": {"b": 2, "moved": moved}}, None])
        for key, method, body in (("A", "arm", 600), ("A", "arm", None), ("A", "give", "B"), ("B", "arm", 0)):
            self.call(key, method, body)
        wait_until(lambda: int(self.call("B", "add", {"amount": 0})) == 101 * times, 60, "the message and the timer arrive")
        self.assertNotIn("timer", self.cluster.run_tool("actor", "show", "probe", "A"))
        self.assertIn("the field 'amount'", self.call("A", "add", {}, check=False).stderr)
        if self.has_queries:
            self.use_queries_and_answers(times)

    def use_queries_and_answers(self, times):
        found = json.loads(self.call("Q", "survey", "A4"))
        self.assertEqual({"found": ["P-1"], "more": True, "balances": {"STORE": times, "SUPPLIER": -times}, "caller": "anonymous"}, found)
        answers = [answer for number in range(1, times + 1) for answer in (number, "conflict")]
        wait_until(lambda: json.loads(self.cluster.run_tool("get", "probe", "Q"))["answers"] == answers, 60, "a reply and a refusal")

    def check(self, archive, place, hosts):
        with tarfile.open(archive) as files:
            files.extractall(place / "services/actors")
        self.cluster = hosts.cluster
        self.cluster.options["services.directory"] = str(place / "services")
        hosts.start()
        self.cluster.declare("notes")
        self.cluster.declare("stock", kind="ledger", ledger={"dimensions": ["at"], "scale": 0})
        self.has_queries = not archive.name.startswith("0.7.0")
        self.cluster.declare("parts", indexes=[{"name": "by-bin", "pointer": "/bin"}])
        for key, place_in_store in (("P-1", "A4"), ("P-2", "B1")):
            self.cluster.run_tool("put", "parts", key, json.dumps({"bin": place_in_store}))
        self.use_every_effect(1)
        hosts.wait_able(NEXT)
        self.cluster.run_tool("upgrade", "run", "--to", NEXT, "--watch", "2s", "--skip-rehearsal", "--wait", seconds=300)
        self.use_every_effect(2)
        self.cluster.run_tool("upgrade", "rollback")
        wait_until(lambda: all((self.cluster.view(node) or {}).get("release") == CURRENT for node in self.cluster.ids), 300, "the rollback")
        self.use_every_effect(3)

    def test_each_stored_program(self):
        archives = sorted(WORKERS.glob("*.tar.xz"))
        self.assertTrue(archives)
        for archive in archives:
            with self.subTest(archive.name), scratch.directory("workers") as name:
                place = pathlib.Path(name).resolve()
                with Hosts(place / "cluster", OPTIONS.build, {CURRENT: GOOD, NEXT: GOOD}) as hosts:
                    self.check(archive, place, hosts)


if __name__ == "__main__":
    run_tests(OPTIONS)
