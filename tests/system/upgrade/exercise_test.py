"""`mainstay upgrade exercise` as a user runs it: two releases that both do, and one that forgets what it was told.

    python3 -m tests.system.upgrade.exercise_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import subprocess
import typing
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests

from .hosts import GOOD

OPTIONS = argparse.Namespace(build="build/check")
OLD, NEW = "0.10.1", "0.10.2"
SEED = "11"  # an early fault lets nodes come back with both releases: see --plan
# A node remembers for a second what it was told, where the others remember two days.
FORGETFUL = "LAB_RETENTION_WINDOW_MS=1000 " + GOOD


class ExerciseTest(unittest.TestCase):
    def exercise(self, new: str, *options: str) -> tuple[int, typing.Any]:
        """The exit code and the verdict of an exercise from a good release to this one."""
        place = scratch.make("exercise")
        self.addCleanup(scratch.remove, place)
        build = pathlib.Path(OPTIONS.build).resolve()
        for release, script in ((OLD, GOOD), (NEW, new)):
            program = pathlib.Path(place, "releases", release, "mainstayd")
            program.parent.mkdir(parents=True)
            program.write_text("#!/bin/sh\n" + script.format(release=release, daemon=build / "tests/system/lab/mainstayd-lab") + "\n",
                               encoding="utf-8")
            program.chmod(0o755)
        run = subprocess.run([str(build / "bin/mainstay"), "--json", "upgrade", "exercise", "--from", OLD, "--to", NEW, "--minutes", "0.4",
                              "--seed", SEED, "--directory", f"{place}/run", *options],
                             env={"MAINSTAY_RELEASES": f"{place}/releases"}, capture_output=True, text=True, timeout=400, check=False)
        print(run.stderr, flush=True)
        self.assertIn(run.returncode, (0, 1), run.stderr)
        return run.returncode, json.loads(run.stdout)

    def test_this_is_the_release_of_the_tool_whatever_else_is_installed(self) -> None:
        tool = pathlib.Path(OPTIONS.build, "bin/mainstay")
        with scratch.directory("exercise") as place:
            own = pathlib.Path(place, subprocess.check_output([tool, "--version"], text=True, timeout=30).split()[-1], "mainstayd")
            own.parent.mkdir()
            own.symlink_to("/bin/true")
            run = subprocess.run([tool, "upgrade", "exercise", "--from", "this", "--to", "99.0.0"], env={"MAINSTAY_RELEASES": place},
                                 capture_output=True, text=True, timeout=30, check=False)
        self.assertIn(f"{own} is not a mainstayd", run.stderr)

    def test_nodes_go_over_back_and_over_again_then_mix(self) -> None:
        code, verdict = self.exercise(GOOD)
        self.assertEqual([check for check in verdict["checks"] if not check["passed"]], [])
        self.assertEqual(code, 0)
        ran = [fault["releases"] for fault in verdict["faults"][:9]]
        over = [[NEW, OLD, OLD], [NEW, NEW, OLD], [NEW, NEW, NEW]]
        back = [[OLD, NEW, NEW], [OLD, OLD, NEW], [OLD, OLD, OLD]]
        self.assertEqual(ran, over + back + over)
        self.assertEqual({fault["errors"] for fault in verdict["faults"][:9]}, {0})
        self.assertEqual([speed["release"] for speed in verdict["speeds"]], [OLD, NEW, OLD, NEW])
        self.assertTrue(all(speed[kind]["per_second"] > 0 for speed in verdict["speeds"] for kind in ("writes", "reads")))
        downgrade = verdict["faults"][10]
        self.assertEqual((downgrade["kind"], downgrade.get("left_out", ""), downgrade["errors"]), ("downgrade", "", 0))
        self.assertTrue(any(OLD in fault.get("releases", ()) for fault in verdict["faults"][17:]), "releases mix under faults")
        self.assertEqual(verdict["releases"], [NEW] * 3)

    def test_a_release_that_forgets_fails_it(self) -> None:
        code, verdict = self.exercise(FORGETFUL, "--in-time", "0")
        self.assertEqual(code, 1)
        failed = {check["name"] for check in verdict["checks"] if check["wrong"] > 0}
        print(sorted(failed), flush=True)
        self.assertTrue(failed & {"linearizability", "no acknowledged write missing", "feeds complete and in order", "state hashes equal"})


if __name__ == "__main__":
    run_tests(OPTIONS)
