"""Short runs of `mainstay torture --zones` and `--regions`.

    python3 -m tests.system.torture.sites_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace(build="build/check")


def torture(build, *words, seconds=280):
    """Returns the verdict, and the names of the checks that failed."""
    with scratch.directory("torture") as home:
        run = subprocess.run([pathlib.Path(build).resolve() / "bin" / "mainstay", "torture", "--json", "--seed", "9", *words],
                             capture_output=True, text=True, timeout=seconds, cwd=home)
    print(run.stderr, flush=True)
    verdict = json.loads(run.stdout)
    failed = [check for check in verdict["checks"] if not check["passed"]]
    print(*failed, sep="\n", flush=True)
    return verdict, [check["name"] for check in failed]


def injected(verdict):
    return {fault["kind"] for fault in verdict["faults"] if "left_out" not in fault}


class SitesTest(unittest.TestCase):
    def test_a_cluster_survives_the_loss_of_a_zone(self):
        verdict, failed = torture(OPTIONS.build, "--minutes", "0.4", "--zones", "--nodes", "3", "--fault", "zone-kill")
        self.assertEqual(([], {"zone kill"}), (failed, injected(verdict)))
        self.assertIn(verdict["faults"][0]["who"], ("east", "west", "third"))
        self.assertIn("--nodes 3 --zones", verdict["replay"])

    def test_regions_report_a_lost_write_and_nothing_else(self):
        planted = ["no acknowledged write missing"]
        verdict, failed = torture(OPTIONS.build, "--minutes", "0.3", "--regions", "--fault", "hand-over", "--plant-lost-write")
        self.assertEqual((planted, {"hand-over"}), (failed, injected(verdict)))
        self.assertFalse(verdict["passed"])

    def test_options_that_do_not_go_together_are_rejected(self):
        tool = pathlib.Path(OPTIONS.build) / "bin" / "mainstay"
        for words, named in ((["--zones", "--regions"], "--zones"), (["--regions", "--nodes", "5"], "--nodes"),
                             (["--zones", "--fault", "take-over"], "zone-kill"), (["--fault", "zone-kill"], "clock-jump")):
            run = subprocess.run([tool, "torture", "--dry-run", *words], capture_output=True, text=True, timeout=60)
            self.assertEqual(2, run.returncode, run.stdout + run.stderr)
            self.assertIn(named, run.stderr)


if __name__ == "__main__":
    run_tests(OPTIONS)
