"""`mainstay torture` as a user runs it. A short run passes; a lie planted in it makes it fail; whatever happens, nothing is left behind.

    python3 -m tests.system.torture.torture_test --build DIR [-k name]
"""
import argparse
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
# For the cases that judge safety, beside other tests. The short run has the machine to itself, and must reach the default share.
UNTIMED = ["--in-time", "0"]
SEED = "9"  # its first faults: see --plan


class TortureTest(unittest.TestCase):
    def setUp(self):
        self.home = scratch.make("torture")
        self.addCleanup(scratch.remove, self.home)
        self.directory = pathlib.Path(self.home) / "run"
        self.tool = pathlib.Path(OPTIONS.build).resolve() / "bin" / "mainstay"

    def words(self, *more, timed=False):
        return [str(self.tool), "torture", "--directory", str(self.directory), *([] if timed else UNTIMED), *more]

    def run_torture(self, *more):
        return self.run_words(self.words(*more))

    def run_words(self, words):
        run = subprocess.run(words, capture_output=True, text=True, timeout=300, cwd=self.home)
        self.assertEqual(self.left_behind(), [], "every process is gone")
        return run

    def left_behind(self):
        """Processes whose command line names a directory of this test."""
        found = []
        for entry in pathlib.Path("/proc").iterdir():
            if entry.name.isdigit() and int(entry.name) != os.getpid():
                try:
                    command = (entry / "cmdline").read_bytes().decode(errors="replace")
                except OSError:
                    continue
                if self.home in command:
                    found.append(command)
        return found

    def test_a_short_run_passes(self):
        run = self.run_words(self.words("--minutes", "0.6", "--seed", SEED, "--json", timed=True))
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        verdict = json.loads(run.stdout)
        print(run.stderr)
        print(f"    {verdict['requests']} requests, {verdict['percent_in_time']}% within 1 s, "
              f"longest gap {verdict['longest_gap_ms']} ms, {len(verdict['faults'])} planned faults", flush=True)
        self.assertTrue(verdict["passed"])
        self.assertEqual([check["name"] for check in verdict["checks"] if not check["passed"]], [])
        looked = {check["name"]: check["looked_at"] for check in verdict["checks"]}
        for name in ("linearizability", "no acknowledged write missing", "no doubled effect", "transactions whole",
                     "feeds complete and in order", "ledger exact, sum zero", "files: orders in, effects out once",
                     "HTTP: jobs out once, reports in", "actors: each turn once, in order"):
            self.assertGreater(looked[name], 10, name)
        self.assertEqual(looked["an empty node receives a snapshot"], 1)
        self.assertTrue(any("left_out" not in fault for fault in verdict["faults"]))
        self.assertEqual(json.loads((self.directory / "torture.json").read_text(encoding="utf-8")), verdict)
        page = (self.directory / "report.html").read_text(encoding="utf-8")
        self.assertIn("<svg", page)
        self.assertEqual(sorted(path.name for path in self.directory.iterdir()),
                         ["node1.log", "node2.log", "node3.log", "report.html", "summary.md", "torture.json"])

    def test_days_pass_and_a_node_is_rolled_back(self):
        kinds = ["clock jump", "long idle", "long stop", "rollback"]
        run = self.run_torture("--minutes", "0.6", "--seed", SEED, "--fault", ",".join(kinds), "--loopback", "--json")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        verdict = json.loads(run.stdout)
        self.assertEqual(kinds, sorted({fault["kind"] for fault in verdict["faults"] if "left_out" not in fault}), run.stderr)
        looked = {check["name"]: check["looked_at"] for check in verdict["checks"]}
        self.assertGreater(looked["writes carry the true time"], 5)
        self.assertGreater(looked["retries stay deduplicated"], 5)

    def test_an_overload_is_shed(self):
        run = self.run_words(self.words("--minutes", "0.25", "--seed", SEED, "--fault", "overload", "--json", timed=True))
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        looked = {check["name"]: check["looked_at"] for check in json.loads(run.stdout)["checks"]}
        self.assertGreater(looked["overload is shed without an election"], 100)

    def test_a_long_run_has_several_clusters(self):
        words = ("--minutes", "0.2", "--one-cluster-minutes", "0.1", "--seed", SEED, "--loopback", "--json")
        run = self.run_torture(*words)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        verdict = json.loads(run.stdout)
        self.assertTrue(verdict["passed"])
        self.assertEqual([int(SEED), int(SEED) + 1], [one["seed"] for one in verdict["clusters"]])
        self.assertEqual(2, len(list(self.directory.glob("*/report.html"))))
        summary = (self.directory / "summary.md").read_text(encoding="utf-8")
        self.assertEqual(2, len(re.findall(r"^\| `mainstay torture --replay .* \| PASS \|$", summary, re.MULTILINE)), summary)
        run = self.run_torture("--plan", *words)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)

    def test_a_cluster_that_comes_to_no_verdict_does_not_end_the_run(self):
        process = subprocess.Popen(self.words("--minutes", "0.2", "--one-cluster-minutes", "0.1", "--seed", SEED, "--loopback", "--json"),
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        try:
            wait_until(lambda: (self.directory / SEED / "node1").exists(), 60, "the first cluster")
            for child in pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text(encoding="ascii").split():
                os.kill(int(child), signal.SIGKILL)
            out, err = process.communicate(timeout=200)
        finally:
            process.kill()
        self.assertEqual(process.returncode, 1, out + err)
        first, second = json.loads(out)["clusters"]
        self.assertEqual((int(SEED), False), (first["seed"], first["passed"]))
        self.assertIn("ended before it could report", first["error"])
        self.assertTrue(second["passed"])

    def install_in(self, name):
        build, prefix = self.tool.parent.parent, pathlib.Path(self.home) / name
        for file in ("bin/mainstay", "bin/mainstay-torture", "bin/mainstayd", "lib/mainstay/mainstay_torture_hook.so"):
            (prefix / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(build / file, prefix / file)
        self.tool = prefix / "bin" / "mainstay"

    def test_without_its_program_the_tool_says_how_to_get_it(self):
        self.install_in("opt")
        self.tool.with_name("mainstay-torture").unlink()
        for words in (["torture"], ["upgrade", "exercise", "--from", "this", "--to", "this"]):
            run = self.run_words([str(self.tool), *words, "--json"])
            self.assertNotEqual(run.returncode, 0)
            problem = json.loads(run.stderr)
            self.assertEqual(problem["error"], "not_found")
            self.assertIn("Install the package mainstay-torture", problem["message"])
            self.assertIn("--target mainstay-torture", problem["message"])
            self.assertIn("--seed", self.run_words([str(self.tool), *words, "--help"]).stdout)

    def test_the_tool_and_the_program_take_the_same_options(self):
        program = str(self.tool.with_name("mainstay-torture"))
        shared = ["--seed=7", "--minutes", "1", "--directory", "", "--loopback", "--plan", "--json"]
        for command, own, options in ((["torture"], [], ["--fault", "kill,freeze", "--fault", "long stop", "--nodes", "5"]),
                                      (["upgrade", "exercise"], ["exercise"], ["--from", "this", "--to", "this"])):
            direct = self.run_words([program, *own, *options, *shared])
            self.assertEqual(direct.returncode, 0, direct.stderr)
            self.assertTrue(json.loads(direct.stdout)["faults"])
            self.assertEqual(self.run_words([str(self.tool), *command, *options, *shared]).stdout, direct.stdout)
        self.assertEqual(self.run_words([program, "--zones", "exercise", "--from", "this", "--to", "this", "--plan"]).returncode, 2)

    def test_the_fault_library_loads_from_a_path_with_a_space(self):
        self.install_in("opt dir")
        run = self.run_torture("--minutes", "0.1", "--seed", SEED, "--loopback")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertNotIn("left out: disk faults", run.stdout)

    def test_a_fault_library_that_is_not_loaded_fails_it(self):
        self.install_in("opt;dir")
        run = self.run_torture("--minutes", "0.1", "--seed", SEED, "--loopback")
        self.assertNotEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertIn("did not load the library", run.stdout + run.stderr)

    def test_a_lost_write_fails_it(self):
        run = self.run_torture("--minutes", "0.1", "--seed", SEED, "--plant-lost-write", "--loopback")
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"mainstay torture \S+: FAIL")
        self.assertRegex(run.stdout, r"FAIL  no acknowledged write missing")
        self.assertIn("s1-000000001", run.stdout)
        self.assertIn("left out: network faults, because --loopback was specified", run.stdout)
        self.assertTrue((self.directory / "node1" / "data").is_dir(), "kept, to look at")
        # What it offers works as it is, also beside what is left of a run with the same seed.
        again = re.search(r"^again: mainstay (.*)$", run.stdout, re.MULTILINE).group(1)
        self.assertIn("--loopback", again)
        self.assertIn("--in-time 0", again)
        (pathlib.Path(self.home) / f"torture-{SEED}").mkdir()
        run = self.run_words([str(self.tool), *again.split()])
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"FAIL  no acknowledged write missing")
        self.assertTrue((pathlib.Path(self.home) / f"torture-{SEED}-2" / "torture.json").is_file())

    def test_without_a_tun_device_faults_of_the_network_are_left_out(self):
        hidden = ["unshare", "--mount", "sh", "-c", 'test ! -e /dev/net/tun || mount --bind /dev/null /dev/net/tun && exec "$@"', "sh"]
        if subprocess.run([*hidden, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("/dev/net/tun cannot be hidden: mounting needs root (and unshare)")
        run = self.run_words([*hidden, *self.words("--minutes", "0.1", "--seed", SEED)])
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertIn("left out: network faults, because", run.stdout)

    def test_interrupted_it_cleans_up(self):
        process = subprocess.Popen(self.words("--minutes", "5", "--seed", SEED), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        try:
            wait_until(lambda: len(self.left_behind()) >= 4, 60, "the nodes of the run")
            process.send_signal(signal.SIGINT)
            out, err = process.communicate(timeout=90)
        finally:
            process.kill()
        self.assertEqual(self.left_behind(), [])
        self.assertNotEqual(process.returncode, 0, out + err)

    def test_killed_it_takes_its_nodes_along(self):
        process = subprocess.Popen(self.words("--minutes", "5"), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            wait_until(lambda: len(self.left_behind()) >= 4, 60, "the nodes of the run")
        finally:
            process.kill()
            process.wait(10)
        wait_until(lambda: self.left_behind() == [], 10, "every process gone")

    def test_the_same_seed_plans_the_same(self):
        plans = [subprocess.run(self.words("--minutes", "10", word, "77", "--plan"), capture_output=True, text=True, timeout=20).stdout
                 for word in ("--seed", "--replay", "--seed")]
        self.assertEqual(plans[0], plans[1])
        self.assertEqual(plans[0], plans[2])
        self.assertGreater(len(re.findall(r"^[0-9.]+ s: ", plans[0], re.MULTILINE)), 60)


if __name__ == "__main__":
    run_tests(OPTIONS)
