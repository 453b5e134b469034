"""bench/plant, acceptance, capacity, restarts, soak, profile and builds run at tiny sizes; figures mean nothing here.

    python3 -m tests.system.compare.alone_test --build DIR
"""
import argparse
import json
import pathlib
import subprocess
import tempfile
import unittest

from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace(build="build/check")


class AloneTest(unittest.TestCase):
    def run_quick(self, command, plots, *more):
        """What the command printed, line by line as JSON, and its report's figures."""
        with tempfile.TemporaryDirectory() as folder:
            report = pathlib.Path(folder) / "report.md"
            run = subprocess.run([f"bench/{command}", "--quick", "--json", "--build", OPTIONS.build, "--report", report, *more],
                                 capture_output=True, text=True, timeout=180)
            self.assertEqual(0, run.returncode, run.stderr)
            page = self.page = report.read_text(encoding="utf-8")
            for plot in plots:
                self.assertIn(f"report-{plot}.svg", page)
                self.assertTrue((report.parent / f"report-{plot}.svg").read_text(encoding="utf-8").startswith("<svg"))
            figures = json.loads(report.with_suffix(".json").read_text(encoding="utf-8"))
        self.assertIn("taken by the hypervisor |", page)
        return [json.loads(line) for line in run.stdout.splitlines()], figures

    def test_everything_that_is_due_is_answered_also_when_the_leader_is_killed(self):
        runs, figures = self.run_quick("acceptance", ["seconds"], "--alone", "--backup", "--cold-start", "--growth")
        self.assertEqual([(True, False), (True, True), (False, False), (False, True)], [(run["pool"], run["kills"]) for run in runs])
        for run in runs:
            self.assertEqual(run["due"], run["figures"]["ops"] + run["figures"]["dropped"], run)
            self.assertEqual(4, len(run["seconds"]))
            self.assertGreaterEqual(run["figures"]["p9999_ms"], run["figures"]["p999_ms"])
        self.assertLess(min(run["history_s"] for run in runs), 6)  # Without expiry, the fill alone would leave 12 seconds.
        killed = [event for second in runs[1]["seconds"] for event in second["events"]]
        self.assertRegex(killed[0], "node [23] killed")
        self.assertGreater(runs[1]["growth"]["calls"]["ops"], 0)
        self.assertRegex(self.page, r"memory MiB: [1-9]")
        self.assertEqual(4, len(figures["runs"]))
        self.assertGreater(min(runs[1]["capacity"]), 0)
        self.assertIn("times the offered rate", self.page)

    def test_overload_offers_twice_the_capacity(self):
        run = subprocess.run(["bench/overload", "--quick", "--json", "--build", OPTIONS.build], capture_output=True, text=True, timeout=180)
        self.assertEqual(0, run.returncode, run.stderr)
        point = json.loads(run.stdout)
        self.assertGreater(point["capacity"], 0)
        self.assertGreater(point["offered"], point["goodput"])

    def test_actors_have_a_figure_for_each_target(self):
        (found,), _ = self.run_quick("actors", [], "--alone")
        for name in ("many keys: actors / plain writes", "one key: actors, per second", "timers: p99 lateness, ms",
                     "disk: bytes per call and node, without the log", "killed worker: pause, ms", "200 idle actors: killed leader, ms"):
            self.assertGreater(found[name], 0, name)

    def test_the_plant_workload_reaches_its_feed_readers_and_replaces_a_node(self):
        (steady, replacing), figures = self.run_quick("plant", ["seconds"], "--alone")
        self.assertEqual(["Mainstay", "Mainstay, replacing a node"], [run["name"] for run in figures["runs"]])
        for run in (steady, replacing):
            self.assertGreaterEqual(run["feed_changes"], run["figures"]["ops"])
        self.assertGreater(steady["figures"]["ops"], 0)
        self.assertEqual(3, len(steady["disk_bytes"]))
        for nodes in steady["disk_bytes"].values():
            self.assertEqual([True] * 3, [files["records/data.mdb"] > 2000 * 1024 for files in nodes.values()])
        for phase in steady["phases"]:
            self.assertLessEqual({"node 1: applier", "load generator", "feed readers"}, set(phase["cpu"]))
        self.assertGreater(sum(sum(phase["cpu"].values()) for phase in steady["phases"]), 0)
        self.assertIn("slowest flush of the log", steady["seconds"][0]["doings"])

    def test_capacity_has_a_point_for_each_place_on_its_axes(self):
        rows, figures = self.run_quick("capacity", ["clients-ops", "clients-p99", "sizes-ops", "records-ops"])
        self.assertEqual([("clients", 1), ("clients", 4), ("sizes", 64), ("sizes", 1_048_574), ("records", 500), ("records", 1000)],
                         [(row["curve"], row["x"]) for row in rows])
        for row in rows:
            self.assertGreater(row["ops_per_s"], 0, row)
            self.assertEqual(0, row["failures"], row)
        self.assertEqual(6, len(figures["rows"]))
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".json") as earlier:
            figures["facts"]["failures"] = [["500 to 1000 records", "no room"]]
            figures["facts"]["processor"] = "2 × Other"
            for row in figures["rows"][-2:]:  # The last curve is like one from an older report.
                del row["processor"]
            json.dump(figures, earlier)
            earlier.flush()
            anew, whole = self.run_quick("capacity", ["clients-ops", "sizes-ops"], "--curves", "sizes", "--keep", earlier.name)
        self.assertEqual(["sizes", "sizes"], [row["curve"] for row in anew])
        for row in figures["rows"][-2:]:
            row["processor"] = "2 × Other"
        self.assertEqual([row for row in figures["rows"] if row["curve"] != "sizes"], whole["rows"][:4])
        self.assertEqual(figures["facts"]["failures"], whole["facts"]["failures"])
        self.assertEqual(1, self.page.count("The machine had 2 × Other."))

    def test_restarts_are_distributions(self):
        (found,), figures = self.run_quick("restarts", ["distributions"])
        self.assertEqual({"drain_to_exit", "start_to_ready", "leader_change", "client_gap", "stall"}, set(found))
        for of in found.values():
            self.assertEqual(2, of["runs"])
            self.assertGreater(of["min"], 0)
        shown = ("client_gap", "leader_change", "stall")
        self.assertEqual(sorted(zip(*(found[name]["all"] for name in shown)), reverse=True),
                         [tuple(run[name] for name in shown) for run in figures["largest_gaps"]])
        self.assertEqual([], figures["facts"]["failures"])

    def test_a_soak_meets_faults_and_judges_every_series(self):
        (found,), figures = self.run_quick("soak", ["memory", "descriptors", "disk", "p50", "p99", "rate"], "--outage")
        self.assertGreater(found["faults"], 0)
        self.assertGreater(found["ops"], 0)
        self.assertEqual({"memory", "descriptors", "disk", "p50", "p99"}, set(figures["series"]))
        for name in ("memory", "descriptors", "disk"):
            self.assertGreater(len(figures["series"][name]), 5, name)
        self.assertEqual({"backups", "no backups", "repository away"}, {turn for _, turn in figures["turns"]})

    def test_a_profile_tells_writes_from_reads(self):
        (found,), figures = self.run_quick("profile", [])
        self.assertEqual(found.keys(), figures["found"].keys())
        write, read = found["write"], found["read"]
        for what in ("flushes of the log", "entries written to the log", "batches sent to the leader"):
            self.assertGreater(write[what], 0, what)
            self.assertLess(read[what], write[what], what)
        self.assertGreater(read["read points asked for"], write["read points asked for"])
        for what in ("messages between nodes", "bytes between nodes", "context switches"):
            self.assertGreater(write[what], 0, what)
            self.assertGreater(read[what], 0, what)
        self.assertIn("µs CPU: mainstayd", write)

    def compare_builds(self, *more):
        run = subprocess.run(["bench/builds", "--quick", "--json", "--build", OPTIONS.build, "--against", OPTIONS.build, *more],
                             capture_output=True, text=True, timeout=180)
        self.assertEqual(0, run.returncode, run.stderr)
        return {f"{row['row']}: {row['figure']}": row for row in map(json.loads, run.stdout.splitlines())}

    def test_a_build_is_compared_with_another(self):
        rows = self.compare_builds()
        self.assertGreater(rows["speed: 4 clients, requests/s"]["ratio"], 0)
        self.assertEqual({"this": [0], "other": [0]}, rows["speed: 4 clients, failed"]["rounds"])

    def test_builds_are_compared_in_every_row(self):
        rows = self.compare_builds("--all")
        for name in ("capacity: requests/s", "capacity: peak MiB of a node", "lag: under load, longest ms", "pause: actors, ms",
                     "idle: % of one core", "failover: kill, ms", "overload: writes/s in time", "calls: µs CPU of the nodes and actors"):
            self.assertGreater(rows[name]["ratio"], 0, name)
        self.assertGreater(rows["bytes: per write and node"]["this"], 512)


if __name__ == "__main__":
    run_tests(OPTIONS)
