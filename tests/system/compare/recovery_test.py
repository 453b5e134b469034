"""bench/recovery runs: everything of each system is lost and comes back, at tiny sizes; only the promises hold here, too.
Systems that are not installed are left out, unless MAINSTAY_COUNTERPARTS=required.

    python3 -m tests.system.compare.recovery_test --build DIR [--systems NAME...]
"""
import argparse
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

from tests.system.lab.cases import run_cases

OPTIONS = argparse.Namespace(build="build/check", systems=["Mainstay"])


class RecoveryTest(unittest.TestCase):
    def test_what_is_saved_comes_back(self):
        with tempfile.TemporaryDirectory() as folder:
            report = pathlib.Path(folder) / "report.md"
            run = subprocess.run(["bench/recovery", "--quick", "--json", "--build", OPTIONS.build, "--report", report, "--systems",
                                  *OPTIONS.systems], capture_output=True, text=True, timeout=280)
            self.assertEqual(0, run.returncode, run.stderr)
            page = report.read_text(encoding="utf-8")
            facts = json.loads(report.with_suffix(".json").read_text(encoding="utf-8"))["facts"]
        for plot in ("three-copies", "lost"):
            self.assertIn(f"report-{plot}.svg", page)
        found = json.loads(run.stdout)
        self.assertEqual(set(OPTIONS.systems), found.keys() | facts["unavailable"].keys())
        for name, of in found.items():
            for drill in of["drills"] + of["moments"]:
                self.assertEqual(facts["records"], drill["records"], name)
            self.assertEqual([True], [moment["exact"] for moment in of["moments"]] or [True], name)
        (ours,) = found["Mainstay"]["drills"]
        self.assertTrue(ours["promise_kept"], ours)
        for name, why in facts["unavailable"].items():  # the others ran
            with self.subTest(system=name):
                self.assertNotEqual("required", os.environ.get("MAINSTAY_COUNTERPARTS"), why)
                self.skipTest(why)


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--build", default=OPTIONS.build)
    parser.add_argument("--systems", nargs="+", default=OPTIONS.systems)
    parser.parse_args(namespace=OPTIONS)
    run_cases([])
