"""`mainstay torture` with every fault of zones and of regions. It takes minutes, and needs network namespaces.

    python3 -m tests.system.torture.every_site_fault_test --build DIR [-k name]
"""
import argparse
import unittest

from tests.system.lab.cases import run_tests
from tests.system.torture.sites_test import injected, torture

OPTIONS = argparse.Namespace(build="build/check")
TIMED_CHECKS = {"answered within 1 s", "no long gap without a write"}  # The timed cases of sites_test.py judge these.


class EverySiteFaultTest(unittest.TestCase):
    def run_faults(self, layout, minutes, kinds):
        verdict, failed = torture(OPTIONS.build, layout, "--minutes", minutes, "--fault", ",".join(kinds), seconds=850)
        self.assertEqual((set(), set(kinds)), (set(failed) - TIMED_CHECKS, injected(verdict)))
        self.assertEqual([], [check["name"] for check in verdict["checks"] if check["looked_at"] == 0])

    def test_zones(self):
        self.run_faults("--zones", "1", ["zone kill", "zone partition", "zone one-way", "zone link"])

    def test_regions(self):
        self.run_faults("--regions", "3", ["link cut", "link one-way", "link firewall", "region kill", "hand-over", "take-over"])


if __name__ == "__main__":
    run_tests(OPTIONS)
