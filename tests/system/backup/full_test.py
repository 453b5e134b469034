"""Backups that find no room in the repository. Nobody waits for it, status names what is missing, and everything goes on by itself when
there is room again. The node's own disk needs no room for a copy of the records.

    python3 -m tests.system.backup.full_test --build DIR [-k name]
"""
import argparse
import pathlib
import secrets
import subprocess
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import Backups, restore
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.small_disk import MIB, SmallDisk, use_own_mounts

from .books import COLLECTION, close_books, judge, open_books

OPTIONS = argparse.Namespace(build="build/check")
DISK_BYTES, RESERVE_BYTES = 384 * MIB, 32 * MIB
LARGE_RECORDS, LARGE_BYTES = 60, 900_000


class FullTest(unittest.TestCase):
    def setUp(self) -> None:
        self.place = pathlib.Path(scratch.make("full"))
        self.addCleanup(scratch.remove, self.place)
        self.cluster = Cluster(self.place / "cluster", nodes=1, build=OPTIONS.build,
                               options={"storage.free_min": f"{RESERVE_BYTES // MIB}MiB"})
        self.backups = Backups(self.place, self.cluster)
        self.repository, self.node = (SmallDisk(directory, DISK_BYTES)
                                      for directory in (self.backups.repository, self.cluster.node_directory(1) / "data"))
        self.addCleanup(self.repository.remove)
        self.addCleanup(self.node.remove)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.books = open_books(self.cluster)
        self.addCleanup(close_books, self.books)
        self.backups.wait_restorable(time.time())

    def assert_saved(self) -> None:
        """All that was written can be restored."""
        self.wait_for_writes(1)
        promised = self.backups.wait_restorable(time.time(), 60)
        wait_until(lambda: not self.backups.status().get("problem"), 30 * SLOWNESS, "the problem is over")
        close_books(self.books)
        print(f"    a writer waited {max(book.longest for book in self.books) * 1000:.0f} ms at most", flush=True)
        made, _ = self.backups.open_elsewhere(self.place / "elsewhere")
        self.addCleanup(made.stop)
        verdict = judge(self.books, Client(made.endpoints).list_all(COLLECTION))
        self.assertEqual([], verdict.wrong)
        self.assertGreater(verdict.missing_from or promised + 1, promised)

    def wait_while_writing(self, check, seconds, what):
        """Fails as soon as a writer ends, because a backup with nothing to archive rightly reports no problem."""
        def checked():
            self.assertEqual({}, {book.name: book.refused for book in self.books if not book.is_alive()}, "writers have stopped")
            return check()
        return wait_until(checked, seconds * SLOWNESS,
                          lambda: f"{what}, with {self.repository.free()} bytes free in the repository and {self.node.free()} on the node: "
                                  f"{self.backups.status()}")

    def wait_for_writes(self, count):
        """Waits until each writer has begun and finished `count` more writes."""
        begun = {book: len(book.begun) for book in self.books}
        self.wait_while_writing(lambda: all(len(book.acknowledged) >= begun[book] + count for book in self.books), 60, f"{count} writes")

    def test_a_full_repository(self) -> None:
        self.repository.leave(0)
        full = time.time()
        self.wait_for_writes(1)
        problem = self.wait_while_writing(lambda: self.backups.status().get("problem"), 30, "a problem")
        self.assertIn("storage_full", problem)
        self.assertIn(str(self.backups.repository), problem)
        self.wait_for_writes(100)
        self.assertLess(self.backups.restorable_until(), full + 2 * SLOWNESS)
        self.repository.make_room()
        self.assert_saved()

    def test_a_restore_needs_little_more_room_than_the_records(self) -> None:
        close_books(self.books)
        self.cluster.declare("large")
        client = Client(self.cluster.endpoints)
        for number in range(LARGE_RECORDS // 2):
            self.assertEqual(201, client.put("large", f"L-{number}", "x" * LARGE_BYTES).status)
        self.assertEqual(0, self.make_set().returncode)
        made = Cluster(self.place / "elsewhere", nodes=1, build=OPTIONS.build, options={"storage.free_min": f"{RESERVE_BYTES // MIB}MiB"})
        made.prepare()
        self.addCleanup(SmallDisk(made.node_directory(1) / "data", RESERVE_BYTES + 70 * MIB).remove)  # The log takes 32 MiB.
        self.addCleanup(made.stop)
        restore(made, self.backups.repository, self.backups.key)
        made.start_node(1)
        made.wait_ready()
        self.assertEqual(201, Client(made.endpoints).put("large", "new", 1).status)

    def test_backups_work_and_report_on_a_low_data_disk(self) -> None:
        self.wait_for_writes(1)
        close_books(self.books)
        self.node.leave(RESERVE_BYTES // 4 - MIB)
        self.cluster.terminate(1)
        self.cluster.start_node(1)
        self.cluster.wait_ready()
        client = Client(self.cluster.endpoints)
        wait_until(lambda: client.put(COLLECTION, "refused", 1).status == 507, 30, "a low disk")
        made = self.make_set()
        self.assertEqual(0, made.returncode, made.stderr)
        self.repository.leave(0)
        self.assertEqual(200, client.request("DELETE", f"/v1/collections/{COLLECTION}/records/w0").status)
        self.assertIn("storage_full", wait_until(lambda: self.backups.status().get("problem"), 30, "a problem"))
        for action in ("pause", "resume"):
            self.cluster.run_tool("service", action, "backup")
        self.repository.make_room()
        self.backups.wait_restorable(time.time(), 60)

    def make_set(self) -> "subprocess.CompletedProcess[str]":
        return self.cluster.run_tool("backup", "run", "--full", "--wait", check=False)

    def assert_no_room_to_look(self) -> None:
        scratch_directory = self.backups.repository / "scratch"
        refused = self.cluster.run_tool("restore", "open", "--from", self.backups.repository, "--identity", self.backups.key, "--scratch",
                                        scratch_directory, check=False)
        self.assertIn("the disk is full", refused.stderr)
        self.assertEqual([], list(scratch_directory.iterdir()))

    def test_no_room_for_a_set(self) -> None:
        self.cluster.declare("large")
        client = Client(self.cluster.endpoints)
        for number in range(LARGE_RECORDS):
            self.assertEqual(201, client.put("large", f"L-{number}", secrets.token_hex(LARGE_BYTES // 2)).status)
        self.backups.wait_restorable(time.time())
        self.repository.leave(12 * MIB)
        refused = self.make_set()
        self.assertNotEqual(0, refused.returncode)
        self.assertIn("storage_full", refused.stderr)
        self.assertIn("storage_full", self.backups.status()["problem"])
        self.backups.wait_restorable(time.time())  # the log finds room
        self.assertEqual(1, len(list(self.backups.repository.glob("*/full-*"))), "nothing is left of what was begun")
        self.assert_no_room_to_look()
        self.repository.make_room()
        self.node.leave(RESERVE_BYTES + 40 * MIB)  # less than the records take
        made = self.make_set()
        self.assertEqual(0, made.returncode, made.stderr)
        self.node.make_room()
        self.assert_saved()


if __name__ == "__main__":
    use_own_mounts()
    run_tests(OPTIONS)
