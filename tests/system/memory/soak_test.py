"""Ten minutes each of torture and overload, for a build with the address sanitizer. Such a build is several times slower, so these tests
check results but not response times. ./check --stage asan collects the sanitizer's reports.

    python3 -m tests.system.memory.soak_test --build DIR
"""
import argparse
import json
import pathlib
import shutil
import subprocess
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.flood import Flood

OPTIONS = argparse.Namespace(build="build/soak")
PLAIN_TOOL = "build/optimized/bin/mainstay"
MINUTES = 10
TORTURE_RUNS = 4
CHECKS_OF_SPEED = {"answered within 1 s", "no long gap without a write", "overload is shed without an election"}


class SoakTest(unittest.TestCase):
    def test_torture(self):
        """Only the nodes are sanitized, because the tool needs minutes for each check of crash images otherwise. A restarted node often
        receives a snapshot of all data, and has the usual 30 seconds for it. Several short runs keep that snapshot small."""
        for seed in range(1, TORTURE_RUNS + 1):
            place = pathlib.Path(OPTIONS.build) / f"torture-{seed}"
            shutil.rmtree(place, ignore_errors=True)
            subprocess.run([PLAIN_TOOL, "torture", "--daemon", f"{OPTIONS.build}/bin/mainstayd", "--minutes", str(MINUTES / TORTURE_RUNS),
                            "--seed", str(seed), "--directory", place], check=False)
            verdict = json.loads((place / "torture.json").read_text(encoding="utf-8"))
            self.assertGreater(sum("left_out" not in fault for fault in verdict["faults"]), MINUTES)
            self.assertEqual([], [check for check in verdict["checks"] if not check["passed"] and check["name"] not in CHECKS_OF_SPEED])
            lines = [line for log in place.rglob("*.log") for line in log.read_text(encoding="utf-8", errors="replace").splitlines()]
            self.assertTrue(lines)
            self.assertEqual([], [line for line in lines if "Sanitizer" in line])

    def test_overload(self):
        place = pathlib.Path(scratch.make("soak"))
        self.addCleanup(scratch.remove, place)
        cluster = Cluster(place, 3, build=OPTIONS.build)
        self.addCleanup(cluster.stop)
        cluster.start()
        client = cluster.client(timeout=60)
        self.addCleanup(client.close)
        cluster.declare("flood")
        # The second writer closes its connections while its batches still wait.
        with (Flood(cluster, "flood", rate=2000, chained=True, deadline=60, keys=5000) as flood,
              Flood(cluster, "flood", rate=1000, deadline=0.2, keys=5000, value_bytes=512)):
            time.sleep(60 * MINUTES)
        print(flood.tally)
        self.assertGreater(min(flood.tally.written, flood.tally.rejected), 1000)
        cluster.wait_ready()
        self.assertEqual(201, client.put("flood", "afterwards", 1).status)


if __name__ == "__main__":
    run_tests(OPTIONS)
