"""A node gives the memory that a backup took back to the system, also when nothing happens after it.

    python3 -m tests.system.backup.memory_test --build DIR
"""
import argparse
import concurrent.futures
import pathlib
import secrets
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import resident_mib, wait_until

OPTIONS = argparse.Namespace(build="build/check")
RECORDS, RECORD_BYTES = 60, 900_000
KEPT_MIB_MAX = 6  # the backup takes about 15


class MemoryTest(unittest.TestCase):
    def test_an_idle_node_keeps_nothing_of_a_backup(self) -> None:
        place = pathlib.Path(scratch.make("memory"))
        self.addCleanup(scratch.remove, place)
        cluster = Cluster(place / "cluster", nodes=1, build=OPTIONS.build)
        backups = Backups(place, cluster)
        self.addCleanup(cluster.stop)
        cluster.start()
        cluster.declare("notes")
        client = Client(cluster.endpoints)
        self.addCleanup(client.close)
        for key in range(RECORDS):
            self.assertEqual(201, client.put("notes", str(key), {"text": secrets.token_hex(RECORD_BYTES // 2)}).status)
        backups.wait_restorable(time.time())
        cluster.terminate(1)  # a fresh process has nothing left of the writes
        cluster.start_node(1)
        cluster.wait_ready()
        backups.wait_running()
        pid = cluster.processes[1].pid
        peak = before = resident_mib(pid)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            backup = pool.submit(cluster.run_tool, "backup", "run", "--full", "--wait")
            while concurrent.futures.wait([backup], timeout=0.02).not_done:
                peak = max(peak, resident_mib(pid))
            backup.result()

        self.assertGreater(peak, before + KEPT_MIB_MAX, "the backup is too small to show anything")
        wait_until(lambda: resident_mib(pid) <= before + KEPT_MIB_MAX, 40,
                   lambda: f"{resident_mib(pid):.0f} MiB fall to the {before:.0f} before the backup", pause=0.2)
        threads = {name.read_text(encoding="ascii").strip() for name in pathlib.Path(f"/proc/{pid}/task").glob("*/comm")}
        self.assertIn("jemalloc_bg_thd", threads, "torture's hook knows the allocator's threads by this name")


if __name__ == "__main__":
    run_tests(OPTIONS)
