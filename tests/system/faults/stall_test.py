"""The leader's records wait for the disk while its network thread applies a lone write. Its heartbeats must go on.

    python3 -m tests.system.faults.stall_test --build DIR [-k name]
"""
import argparse
import pathlib
import re
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until
from tests.system.lab.writers import Writer, verify

OPTIONS = argparse.Namespace(build="build/check")
STALL_SECONDS = 3  # twice the longest election timeout of a test
ATTEMPTS_MAX = 5


class StallTest(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(scratch.make("stall"))
        self.addCleanup(scratch.remove, self.directory)
        self.cluster = Cluster(self.directory, build=OPTIONS.build, environment={}, options={"api.deadline": "20s"})
        self.addCleanup(self.cluster.stop)
        self.cluster.node_environment = {node: {"LAB_STALLS": str(self.cluster.node_directory(node))} for node in self.cluster.ids}
        self.cluster.start()
        self.cluster.declare("orders")
        self.leader = self.cluster.leader()
        self.writers = []

    def start_writer(self):
        writer = Writer(f"writer{len(self.writers)}", [self.cluster.endpoint(self.leader)], pause=0.002)
        self.writers.append(writer)
        self.addCleanup(writer.stop)
        writer.start()
        return writer

    def terms(self):
        return [self.cluster.view(node)["term"] for node in self.cluster.ids if node != self.leader]

    def stand_in_wakeups(self):
        """The count stands still unless the network thread applies entries, or is held up in one."""
        tasks = pathlib.Path(f"/proc/{self.cluster.processes[self.leader].pid}/task")
        (task,) = [task for task in tasks.iterdir() if self.name_of(task) == "stand_in"]
        return int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", (task / "status").read_text(encoding="utf-8"), re.MULTILINE)[1])

    @staticmethod
    def name_of(task):
        try:
            return (task / "comm").read_text(encoding="utf-8").strip()
        except (FileNotFoundError, ProcessLookupError):
            return None  # The threads of checkpoints are short-lived.

    def stall_once(self, kind):
        """Returns whether the stall has caught the network thread. It may also catch the applier's own thread."""
        lone, trigger = self.start_writer(), self.cluster.node_directory(self.leader) / kind
        wait_until(lambda: len(lone.acknowledged) >= 20, 30, "20 lone writes")
        trigger.touch()
        try:
            wait_until(lambda: time.monotonic() - lone.moments[-1][0] > 1, 30, "a write waits for the disk")
            wakeups, second = self.stand_in_wakeups(), self.start_writer()
            wait_until(lambda: time.monotonic() - lone.moments[-1][0] > STALL_SECONDS, 30, "the write still waits")
            self.assertEqual({}, second.acknowledged, "a later write has overtaken the stalled one")
            stood_in = self.stand_in_wakeups() > wakeups
        finally:
            trigger.unlink()
        wait_until(lambda: len(second.acknowledged) >= 20, 30, "writes continue")
        lone.stop()
        second.stop()
        return stood_in

    def check_stalls_of(self, kind):
        terms = self.terms()
        self.assertTrue(any(self.stall_once(kind) for _ in range(ATTEMPTS_MAX)), "the network thread has applied none of the writes")
        self.assertEqual(terms, self.terms(), "there was an election")
        self.assertEqual([], [answer for writer in self.writers for answer in writer.unexpected])
        for node in self.cluster.ids:
            self.assertEqual(([], [], []), verify(self.writers, self.cluster.client([node]).list_all("orders")), f"node {node}")

    def test_a_stalled_read_starts_no_election(self):
        self.check_stalls_of("reads")

    def test_a_stalled_flush_starts_no_election(self):
        self.check_stalls_of("flushes")


if __name__ == "__main__":
    run_tests(OPTIONS)
