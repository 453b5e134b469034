"""The service `backup` saves a running cluster all along: whatever happens to nodes, disks and repository, writers do not notice it, and a
cluster made of the repository shows one moment of the lost one, exactly.

    python3 -m tests.system.backup.service_test --build DIR [-k name]
"""
import argparse
import pathlib
import re
import sys
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.stalls import Stalls

from .books import COLLECTION, Book, close_books, judge, open_books

OPTIONS = argparse.Namespace(build="build/check")
LOST_SECONDS_MAX = 5 * SLOWNESS
WAIT_SECONDS_MAX = 1 * SLOWNESS  # of a writer, whatever happens to the repository


class JudgeTest(unittest.TestCase):
    """What the other tests believe."""

    def setUp(self):
        self.books = [Book(name, []) for name in ("a", "b")]
        for book, at in zip(self.books, (10.0, 10.5)):
            book.begun = [at, at + 1, at + 2]
            book.acknowledged = [at + 0.1, at + 1.1]

    @staticmethod
    def found(**steps):
        return {**{name: {"value": count, "version": count} for name, count in steps.items() if count},
                **{f"{name}-{step:07}": {"value": step, "version": 1} for name, count in steps.items() for step in range(1, count + 1)}}

    def test_any_moment_is_right(self):
        for a, b, missing in ((0, 0, 10.1), (1, 0, 10.6), (1, 1, 11.1), (2, 1, 11.6), (2, 2, None), (3, 2, None)):
            verdict = judge(self.books, self.found(a=a, b=b))
            self.assertEqual(([], missing), (verdict.wrong, verdict.missing_from), (a, b))
        self.assertEqual(0.4, round(judge(self.books, self.found(a=2, b=1)).lost_seconds(12.0), 3))

    def test_no_moment_is_wrong(self):
        half, again = self.found(a=2, b=2), self.found(a=2, b=2)
        del half["a-0000001"]
        again["b"]["version"] = 3
        for what, found in (("hole", self.found(a=0, b=1)), ("half", half), ("again", again), ("never written", self.found(a=4, b=2))):
            self.assertEqual(1, len(judge(self.books, found).wrong), what)


class BackupServiceTest(unittest.TestCase):
    def start(self, *settings, **cluster):
        self.place = pathlib.Path(scratch.make("backup"))
        self.addCleanup(scratch.remove, self.place)
        self.cluster = Cluster(self.place / "cluster", build=OPTIONS.build, **cluster)
        self.addCleanup(self.cluster.stop)
        self.addCleanup(self.show_logs)
        self.backups = Backups(self.place, self.cluster, *settings)
        self.cluster.start()
        self.stalls = Stalls(self.place)
        self.addCleanup(self.stalls.stop)
        self.books = open_books(self.cluster)
        self.addCleanup(close_books, self.books)
        self.backups.wait_restorable(time.time())

    def show_logs(self):
        if any(test is self for test, _ in self._outcome.result.failures + self._outcome.result.errors):
            for node, process in self.cluster.processes.items():
                print(f"--- node {node}\n{process.log_tail()}", file=sys.stderr)

    def steps(self):
        return sum(len(book.acknowledged) for book in self.books)

    def assert_exact(self, cluster, until):
        """One moment, not before `until`, at every node."""
        for node in cluster.ids:
            verdict = judge(self.books, Client([cluster.endpoint(node)]).list_all(COLLECTION))
            self.assertEqual([], verdict.wrong)
            self.assertGreater(verdict.missing_from or until + 1, until, f"not even what status promised is at node {node}")
        return verdict

    def assert_nobody_waited(self):
        self.assertLess(max(book.longest for book in self.books), WAIT_SECONDS_MAX + self.stalls.allowance())

    def open_elsewhere(self, *moment):
        made, told = self.backups.open_elsewhere(self.place / "elsewhere", *moment)
        self.addCleanup(made.stop)
        return made, told

    def test_a_site_is_gone_and_comes_back(self):
        self.start()
        began = time.time()
        wait_until(lambda: time.time() > began + LOST_SECONDS_MAX + 1, 60, "more written than may be lost")
        promised, end = self.backups.restorable_until(), time.time()
        self.backups.lose_site()
        close_books(self.books)
        told = self.backups.restore_site()
        verdict = self.assert_exact(self.cluster, promised)
        self.assertLess(verdict.lost_seconds(end), LOST_SECONDS_MAX)
        print(f"{self.steps()} steps acknowledged, {verdict.lost_seconds(end):.1f} s lost ... ", end="", flush=True)

        # The new cluster is saved like the old one was, beside it.
        self.cluster.run_tool("service", "resume", "backup")
        self.books = [Book("after", self.cluster.endpoints)]
        self.books[0].start()
        self.backups.wait_restorable(time.time())
        close_books(self.books)
        self.assertNotEqual(told["cluster"], self.open_elsewhere()[1]["cluster"])

    def test_a_service_can_be_paused_as_soon_as_a_node_is_ready(self):
        self.place = pathlib.Path(scratch.make("backup"))
        self.addCleanup(scratch.remove, self.place)
        cluster = Cluster(self.place / "cluster", build=OPTIONS.build)
        self.addCleanup(cluster.stop)
        Backups(self.place, cluster)
        cluster.start()
        client = Client(cluster.endpoints)
        cluster.run_tool("service", "pause", "backup")  # The leader may place the service before, during or after this request.
        self.assertEqual([service["paused"] for service in client.request("GET", "/v1/services").json()["services"]], [True])

    def test_the_moment_before_a_bad_operation(self):
        self.start()
        client = Client(self.cluster.endpoints)
        for key in ("P-1", "P-2"):
            self.assertEqual(client.put(COLLECTION, key, "good", operation=f"good-{key}").status, 201)
        before = time.time()
        self.assertEqual(client.put(COLLECTION, "P-1", "bad", operation="the-mistake").status, 200)
        begun = [len(book.begun) for book in self.books]
        wait_until(lambda: all(len(book.acknowledged) > steps for book, steps in zip(self.books, begun)), 30 * SLOWNESS, "later steps")
        later_steps = min(book.acknowledged[steps] for book, steps in zip(self.books, begun))
        self.assertEqual(client.put(COLLECTION, "P-3", "later", operation="later").status, 201)
        self.backups.wait_restorable(time.time())
        made, _ = self.open_elsewhere("--before", "the-mistake")
        verdict = self.assert_exact(made, before)
        self.assertLessEqual(verdict.missing_from, later_steps, "a step that began after the mistake was restored")
        found = Client(made.endpoints).list_all(COLLECTION, prefix="P-")
        self.assertEqual({"P-1": "good", "P-2": "good"}, {key: record["value"] for key, record in found.items()})

    def test_the_service_moves_to_another_node(self):
        self.start()
        for _ in range(2):
            node = wait_until(self.backups.node, 20 * SLOWNESS, "the service has a node")
            self.cluster.kill(node)
            self.backups.wait_restorable(time.time())
            self.assertNotEqual(node, self.backups.node())
            self.cluster.start_node(node)
            self.cluster.wait_ready()
        promised = self.backups.wait_restorable(time.time())
        close_books(self.books)
        self.assert_exact(self.open_elsewhere()[0], promised)

    def test_a_repository_that_is_away_holds_up_nobody(self):
        self.start()
        self.backups.take_away()
        gone = time.time()
        wait_until(lambda: self.backups.status().get("problem"), 30 * SLOWNESS, "status tells the problem")
        steps = self.steps()
        wait_until(lambda: self.steps() > steps + 500, 60 * SLOWNESS, "writers go on")
        stands = self.backups.restorable_until()
        self.assertLess(stands, gone + 2 * SLOWNESS)
        self.assertIn(str(self.backups.repository), self.backups.status()["problem"])
        self.backups.bring_back()
        promised = self.backups.wait_restorable(time.time())
        wait_until(lambda: not self.backups.status().get("problem"), 30 * SLOWNESS, "the problem is over")
        close_books(self.books)
        self.assert_nobody_waited()
        self.assert_exact(self.open_elsewhere()[0], promised)

    def test_an_outage_that_is_longer_than_the_log_leaves_a_hole_with_a_name(self):
        self.start(nodes=1, options={"storage.log_map_max": "256MiB"})
        self.backups.take_away()
        saved = max(int(file.name.split("-")[1], 16) for file in (self.place / "away").glob("*/log/*/*"))
        client = Client(self.cluster.endpoints)
        self.cluster.declare("large")

        def log_begins():
            metrics = client.request("GET", "/metrics").body.decode()
            return int(re.search(r"^mainstay_log_first_index (\d+)", metrics, re.MULTILINE)[1])
        while log_begins() <= saved + 1:
            self.assertIn(client.put("large", "L-1", "x" * 900_000).status, (200, 201))
        self.backups.bring_back()
        promised = self.backups.wait_restorable(time.time(), 60)
        close_books(self.books)
        self.assert_exact(self.open_elsewhere()[0], promised)
        verified = self.cluster.run_tool("backup", "verify", self.backups.repository, "--identity", self.backups.key, check=False)
        self.assertIn("the archived log has a gap between entry", verified.stderr)


if __name__ == "__main__":
    run_tests(OPTIONS)
