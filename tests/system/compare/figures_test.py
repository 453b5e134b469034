"""The statistics, tables, plots, headlines, rows and plans behind the measuring commands.

    python3 -m tests.system.compare.figures_test
"""
import contextlib
import io
import itertools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import xml.etree.ElementTree
from types import ModuleType, SimpleNamespace
from unittest import mock

from tests.system.lab.cases import run_cases
from bench.measure import cores, disk, evidence, load, phases, plot, slowest, statistics, table
from bench.measure.progress import Plan, Step
from bench.measure.saving import AWAY, SAVED, UNSAVED, cost, cost_by_pair
from bench.measure.soak import Series, planned_faults
from bench.peers.peer import Side, free_ports
from bench.rows import faults, shown, speed, state
from bench.rows.headlines import headlines
from bench.site_runs import shown as sites_shown
from bench.site_runs.replication import lags


def figures(ops, p99=1.0, failures=0):
    return {"ops": ops, "ops_per_s": ops, "p50_ms": p99 / 2, "p99_ms": p99, "cpu_us_per_op": 100.0, "failures": failures,
            "other_cores": 0.1, "over_1s": 0, "protocol": "mainstay"}


def rate_row(row, clients, peer, ours, theirs, failures=0):
    return {"row": row, "case": f"{clients} clients", "clients": clients, "peer": peer,
            "mainstay": statistics.median_of([figures(ours, failures=failures)]),
            "peer_figures": statistics.median_of([figures(theirs)]), "ratio": statistics.ratio(ours, theirs)}


class StatisticsTest(unittest.TestCase):
    def test_quantiles_are_values_that_occurred(self):
        values = list(range(1, 101))
        self.assertEqual([1, 50, 99, 100], [statistics.quantile(values, share) for share in (0, 0.5, 0.99, 1)])
        self.assertEqual(7, statistics.quantile([7], 0.99))
        self.assertEqual(0.0, statistics.quantile([], 0.5))

    def test_medians_of_rounds_keep_what_each_round_did(self):
        middle = statistics.median_of([figures(100, 3), figures(300, 1, failures=2), figures(200, 2, failures=1)])
        self.assertEqual((200, 2, 3), (middle["ops_per_s"], middle["p99_ms"], middle["failures"]))
        self.assertEqual([100, 300, 200], middle["ops_per_s_all"])
        self.assertEqual(0.5, middle["spread"])
        self.assertNotIn("protocol", middle)

    def test_a_distribution_has_its_extremes(self):
        found = statistics.distribution([5.0, 1.0, 3.0])
        self.assertEqual((3, 1.0, 3.0, 5.0), (found["runs"], found["min"], found["p50"], found["max"]))

    def test_a_ratio_to_nothing_is_none(self):
        self.assertEqual(2.5, statistics.ratio(5, 2))
        self.assertIsNone(statistics.ratio(5, 0))

    def test_both_ends_of_a_series_without_its_beginning(self):
        warming = [(t, 10.0 if t < 60 else 100.0 if t < 500 else 130.0) for t in range(0, 600)]
        self.assertEqual((100, 130), statistics.first_and_last(warming, head=0.1))
        self.assertEqual((0, 0), statistics.first_and_last([]))

    def test_the_slope_is_that_of_an_hour(self):
        self.assertAlmostEqual(3600, statistics.slope_per_hour([(t, 100.0 + t) for t in range(0, 600)]), places=3)
        self.assertEqual(0, statistics.slope_per_hour([(1, 1)]))


class SoakTest(unittest.TestCase):
    memory = Series("memory", "MiB", share=0.1, slack=8)

    def flat(self, first, last):
        return self.memory.verdict([(t, first if t < 300 else last) for t in range(600)])[-1]

    def test_a_series_is_flat_within_its_share_or_its_slack(self):
        self.assertEqual([True, True, False, False], [self.flat(*ends) for ends in ((200, 219), (20, 27), (200, 221), (20, 29))])

    def test_one_sample_decides_nothing(self):
        rising = [(t, 0.1 if t == 60 else 100.0 + t) for t in range(600)]
        self.assertFalse(self.memory.verdict(rising)[-1])

    def test_without_points_nothing_is_flat(self):
        self.assertIsNone(self.memory.verdict([])[-1])

    def test_backups_cost_what_latency_they_add_after_the_warm_up(self):
        turns = [(0, SAVED), (10, UNSAVED), (20, SAVED), (30, UNSAVED), (40, AWAY)]
        for added, holds in ((0.4, True), (0.6, True), (2.0, False)):
            points = [(at, (20, 10, 6 + added, 6, 100)[at // 10]) for at in range(50)]
            share, held = cost(turns, points)
            self.assertAlmostEqual(added / 6, share)
            self.assertEqual(holds, held, added)
            self.assertEqual([added], [round(ms, 3) for ms in cost_by_pair(turns, points)])

    def test_backups_without_samples_on_both_sides_do_not_meet_their_bar(self):
        turns = [(0, SAVED), (10, UNSAVED), (20, SAVED), (30, UNSAVED)]
        for points in ([], [(25, 0.1)], [(35, 5.0)]):
            self.assertEqual((0.0, None), cost(turns, points), points)

    def test_both_turns_of_a_pair_meet_the_same_faults(self):
        plan = list(itertools.islice(planned_faults(1, [1, 2, 3], spared=1, apart=30, turn_seconds=225), 128))
        turns = [tuple((at % 225, kind, node) for at, kind, node in plan if at // 225 == turn) for turn in range(16)]
        self.assertEqual([8] * 16, [len(faults) for faults in turns])
        self.assertEqual(turns[0::2], turns[1::2])
        self.assertEqual(8, len(set(turns)))
        self.assertEqual({"hang"}, {kind for _, kind, node in plan if node == 1})
        self.assertEqual({("hang", 1)}, {faults[0][1:] for faults in turns})

    def test_turns_of_one_fault_meet_every_kind(self):
        plan = itertools.islice(planned_faults(1, [1, 2, 3], spared=1, apart=30, turn_seconds=4), 100)
        self.assertEqual({"kill", "hang", "restart", "kill leader"}, {kind for _, kind, _ in plan})

    def test_short_turns_bring_no_more_faults_than_were_asked_for(self):
        plan = itertools.islice(planned_faults(1, [1, 2, 3], spared=1, apart=30, turn_seconds=4), 3)
        self.assertEqual([15, 45, 75], [at for at, *_ in plan])

    def test_faults_may_follow_each_other_without_a_pause(self):
        plan = itertools.islice(planned_faults(1, [1, 2, 3], spared=1, apart=0, turn_seconds=4), 10)
        self.assertLess(max(at for at, *_ in plan), 1)

    def report_of(self, p99, memory_growth=1, ops=20_000, over_1s=3, exit_code=1):
        with tempfile.TemporaryDirectory() as folder:
            report = pathlib.Path(folder) / "soak.md"
            kept = {"facts": {"minutes": 1}, "faults": [[5, "kill, node 2"]],
                    "series": {"memory": [[t, 100 + memory_growth * t] for t in range(60)], "p99": p99}, "longest": p99,
                    "turns": [[0, SAVED], [15, UNSAVED], [30, SAVED], [45, UNSAVED]],
                    "figures": {"rate": 1000, "seconds": 20, "ops": ops, "over_1s": over_1s, "failures": 1, "client_gap_ms": 300}}
            report.with_suffix(".json").write_text(json.dumps(kept), encoding="utf-8")
            run = subprocess.run([sys.executable, "bench/soak", "--from", report.with_suffix(".json"), "--report", report],
                                 capture_output=True, text=True, timeout=60)
            page = report.read_text(encoding="utf-8")
            self.assertEqual(kept, json.loads(report.with_suffix(".json").read_text(encoding="utf-8")))
        self.assertEqual(exit_code, run.returncode, run.stderr)
        return page

    def test_a_flat_run_passes_only_if_it_meets_the_service_level(self):
        flat = {"p99": [[t, 5] for t in range(60)], "memory_growth": 0}
        self.assertIn("Verdict: **within limits**", self.report_of(**flat, over_1s=2, exit_code=0))
        self.assertIn("Verdict: **within limits; too slow: fewer than 99.99 %", self.report_of(**flat, over_1s=3))
        self.assertIn("too slow", self.report_of(**flat, ops=19_000, over_1s=0))

    def test_a_report_says_what_had_no_samples(self):
        page = self.report_of(p99=[])
        self.assertIn("p99 latency between faults (too few samples), p99 latency beside backups (too few samples)", page)
        self.assertEqual(2, page.count("not judged: too few samples"))

    def test_a_report_is_written_again_from_its_figures(self):
        page = self.report_of(p99=[[t, 4 if t // 15 % 2 else 5] for t in range(60)])
        for part in ("over the limit: resident memory", "99.9850 %", "soak-memory.svg",
                     "+25.0 %. The limit of 10 % or 0.5 ms is **missed**"):
            self.assertIn(part, page)


class SlowestTest(unittest.TestCase):
    @staticmethod
    def second(at, longest, flush=10.0, *events):
        return {"interval": at, "max_ms": longest, "doings": {"slowest flush of the log": flush}, "events": list(events)}

    def test_the_slowest_second_has_what_others_had_not(self):
        seconds = [self.second(at, 20 + at, 10.0 + at) for at in range(10)]
        seconds[4] = self.second(4, 490, 210.0)
        (first, why), (_, nothing) = slowest.slowest(seconds, 2)
        self.assertEqual((4, ["slowest flush of the log: 210 ms (normally 16)"]), (first["interval"], why))
        self.assertEqual([], nothing)

    def test_only_a_late_checkpoint_stands_out(self):
        for peak, findings in ((3000, 0), (6000, 1)):
            seconds = [{**self.second(at, 20), "doings": {"entries that no checkpoint has": entries}}
                       for at, entries in enumerate((500, 1000, 1500, 2000, 2500, peak, 500, 1000))]
            seconds[5]["max_ms"] = 200
            self.assertEqual(findings, len(slowest.slowest(seconds, 1)[0][1]))

    def test_what_began_while_requests_stood_still_counts(self):
        seconds = [self.second(at, 20) for at in range(10)]
        seconds[3]["events"], seconds[5]["max_ms"] = ["node 2 killed"], 1700
        self.assertEqual(["node 2 killed"], slowest.slowest(seconds, 1)[0][1])

    def test_a_short_run_can_list_the_second_after_a_stall(self):
        seconds = [self.second(0, 900), self.second(1, 20)]
        self.assertEqual([(seconds[0], []), (seconds[1], [])], slowest.slowest(seconds))

    def test_of_nodes_that_fall_behind_the_second_that_cost_most_is_named(self):
        seconds = [self.second(at, 100 * at + (400 if at > 5 else 0)) for at in range(10)]
        self.assertEqual(6, slowest.slowest(seconds, 1)[0][0]["interval"])

    def test_what_the_hypervisor_took_is_a_share_of_all_processors(self):
        seconds = [{"doings": {"taken by the hypervisor": ms}} for ms in (0, 800)]
        self.assertAlmostEqual(0.1, slowest.stolen(seconds, processors=4))

    def test_doings_are_those_of_the_busiest_node(self):
        def look(flush, snapshots):
            return {"mainstay_leader_changes_total": 1, "mainstay_snapshots_made_total": snapshots, "mainstay_apply_seconds_sum": 1,
                    "mainstay_log_write_slowest_seconds": flush, "mainstay_applied_index": 9, "mainstay_durable_applied_index": 2,
                    "mainstay_ticks_late_total": 0}
        before = {"machine": {"written": 0, "stolen": 1.0}, 1: look(0.1, 4), 2: look(0.1, 4)}
        now = {"machine": {"written": 3 << 20, "stolen": 1.5}, 1: look(0.2, 4), 3: look(9, 9), 2: look(0.05, 5)}
        found = slowest.doings(before, now)
        self.assertEqual((200, 1, 7), tuple(found[what] for what in ("slowest flush of the log", "snapshots made",
                                                                      "entries that no checkpoint has")))
        self.assertEqual((3, 500), (found["written to the disk"], found["taken by the hypervisor"]))


class EvidenceTest(unittest.TestCase):
    def test_a_report_says_what_the_hypervisor_took_from_the_whole_run(self):
        with (mock.patch.multiple(evidence, _BEGAN=100.0, _STOLEN=7.0), mock.patch("time.monotonic", return_value=150.0),
              mock.patch("os.cpu_count", return_value=4), mock.patch.object(evidence.machine, "busy_seconds", return_value=(0, 12.0))):
            facts = evidence.concluded({"seed": 1}, failures=[])
        self.assertIn("| taken by the hypervisor | 2.5 % |", evidence.facts_table(facts))
        self.assertEqual((1, []), (facts["seed"], facts["failures"]))


class LoadTest(unittest.TestCase):
    side = SimpleNamespace(name="etcd gRPC", cluster=None)

    def generator(self, **said):
        """Stands in for the load generator, which runs until it is told to end when it says nothing."""
        return mock.patch.object(load, "Running", return_value=mock.Mock(**{"wait.return_value": said, "ended.return_value": bool(said)}))

    def test_a_run_without_an_answer_is_no_figure(self):
        with self.generator(**figures(0, failures=7)), self.assertRaisesRegex(RuntimeError, "etcd gRPC: no request was answered, 7 failed"):
            load.measure(self.side, load.Load())

    def test_a_run_that_stood_still_counts_as_that(self):
        def run(_side, _load, on_line):
            said = {**figures(0, p99=0.0), "seconds": 2.0, "cpu_s": 0.0}
            on_line(None)
            on_line(said)
            return mock.Mock(**{"wait.return_value": said})
        side = SimpleNamespace(name="PostgreSQL", cluster=mock.Mock(**{"cpu_seconds.return_value": 1.0}))
        with mock.patch.object(load, "Running", side_effect=run):
            found = load.measure(side, load.Load())
        self.assertEqual((0, 2000.0), (found["ops_per_s"], found["p99_ms"]))

    def test_a_fill_is_whole_or_fails(self):
        with self.generator(ops=10):
            load.fill(self.side, 10)
            with self.assertRaisesRegex(RuntimeError, "10 of 11 records"):
                load.fill(self.side, 11)

    def test_a_fill_ends_before_the_disk_is_full(self):
        full = SimpleNamespace(free=load.ROOM_MIN - 1)
        with self.generator() as running, mock.patch.object(load.shutil, "disk_usage", return_value=full):
            with self.assertRaisesRegex(RuntimeError, "10 records do not fit"):
                load.fill(self.side, 10)
            running.return_value.abandon.assert_called_once()


class BuildsTest(unittest.TestCase):
    def run_builds(self, fails=lambda row, build, count: False):
        """Returns the exit code, and the number of this build's rounds in each row of the results."""
        program, self.measured, self.errors, output = ModuleType("builds"), [], io.StringIO(), io.StringIO()
        program.__file__ = "bench/builds"
        exec(pathlib.Path(program.__file__).read_text(encoding="utf-8"), vars(program))

        def measure(row, build):
            self.measured.append(row)
            if fails(row, build, self.measured.count(row)):
                raise ExceptionGroup("as from a flood", [ConnectionResetError()])
            return {"figure": 1}
        for _, rows in program.GROUPS:
            rows.update({row: lambda build, _, row=row: measure(row, build) for row in rows})
        program.small_store = program.large_store = self.store = mock.Mock(side_effect=lambda place, build, options: build)
        program.running, program.history = contextlib.nullcontext, mock.Mock()
        with (mock.patch.object(sys, "argv", ["builds", "--all", "--json", "--against", "old"]),
              mock.patch.object(program.command, "use_build"), contextlib.redirect_stdout(output), contextlib.redirect_stderr(self.errors)):
            code = program.main()
        return code, {row["row"]: len(row["rounds"]["this"]) for row in map(json.loads, output.getvalue().splitlines())}

    def test_a_failed_measurement_costs_no_other(self):
        found = self.run_builds(lambda row, build, count: (row, count) == ("overload", 1) or (row, build) == ("bytes", "old"))
        self.assertEqual((1, {"capacity": 5, "lag": 5, "calls": 5, "pause": 5, "idle": 5, "failover": 5, "overload": 4}), found)
        self.assertIn("missing from the results: round 1, this, overload", self.errors.getvalue())

    def test_idle_nodes_are_measured_before_any_flood(self):
        self.assertEqual(0, self.run_builds()[0])
        self.assertNotIn("idle", self.measured[self.measured.index("overload"):])
        self.assertEqual(4, self.store.call_count)


class RowsTest(unittest.TestCase):
    def setUp(self):
        self.done = []
        options = SimpleNamespace(clients=[64], seconds=1, warmup=0, rounds=2, keys=10, seed=1, mixed_seconds=1, sides=None)
        self.rows = []
        self.arena = SimpleNamespace(options=options, ours=self.system("Mainstay", 0), peer=None, add=self.rows.append)
        self.enterContext(mock.patch.object(speed, "RESUME_SECONDS", 0))

    @staticmethod
    def system(name, leader):
        nodes, frozen = ["leader" if node == leader else "follower" for node in range(3)], set()
        cluster = SimpleNamespace(ids=range(3), leader=lambda: leader, endpoint=nodes.__getitem__, suspendable=True, frozen=frozen,
                                  hang=frozen.add, resume=frozen.remove, wait_healthy=lambda: None)
        cluster.sides = lambda: [Side(cluster, name, "", lambda: nodes)]
        cluster.leader_side = lambda: Side(cluster, f"{name} at the leader", "", lambda: ["leader"], at_leader=True)
        return cluster

    def test_systems_are_compared_in_equal_roles_while_the_other_is_suspended(self):
        peer = self.arena.peer = self.system("etcd", 1)
        peer.sides = mock.Mock(return_value=[peer.leader_side(), *peer.sides()])

        def measure(side, _):
            self.assertEqual((0, 3), (len(side.cluster.frozen), len(peer.frozen) + len(self.arena.ours.frozen)))
            return figures({"leader": 900, "follower": 600}[side.endpoints[0]])
        with mock.patch.object(speed, "measure", measure):
            speed._closed_loop(self.arena, "writes", "write", 1)()
        self.assertEqual([("leader", 900, 1), ("follower", 600, 1)],
                         [(row["role"], row["mainstay"]["ops_per_s"], row["ratio"]) for row in self.rows])

    def note(self, side, what, *_, **__):
        self.done.append((side.name, what))
        return figures(100)

    def test_reads_are_of_keys_that_were_written(self):
        self.arena.peer = self.system("etcd gRPC", 0)
        self.arena.options.rounds = 1
        for steps in (speed.closed_loop_steps(self.arena, "etcd", "reads", "read", 1), speed.mixed_steps(self.arena, [100], True)):
            self.done.clear()
            with mock.patch.object(speed, "fill", self.note), mock.patch.object(speed, "measure", self.note):
                for step in steps:
                    step.run()
            self.assertEqual([("Mainstay", 10), ("etcd gRPC", 10)], self.done[:2])
            self.assertEqual(["Mainstay", "etcd gRPC"], [name for name, _ in self.done[2:]])

    def test_many_records_are_all_written_to(self):
        with mock.patch.object(state, "measure", self.note):
            state._latency(self.arena, 5000, {})()
        self.assertEqual([(5000, 1), (5000, 2)], [(asked.keys, asked.seed) for _, asked in self.done])

    def test_lag_ends_when_the_follower_has_answered(self):
        clock = SimpleNamespace(now=0.0, monotonic=lambda: clock.now, perf_counter=lambda: clock.now, sleep=lambda _: None)
        values = [str(2**60)]  # An earlier probe has left this value.

        def ask(_, method, path, body=None, headers=None):
            clock.now += 0.005
            if method == "PUT":
                values.append(body)
                return 200, b""
            return 200, values.pop(0) if len(values) > 1 else values[0]
        with mock.patch.object(state, "time", clock), mock.patch.object(state, "_ask", ask):
            lags = state.probe_lag("127.0.0.1:1", "127.0.0.1:2", 0.1)
        self.assertEqual({10.0}, {round(lag, 6) for lag in lags})

    def test_clients_are_settled_when_each_is_served(self):
        steady = 10 * [40]
        self.assertTrue(faults.settled([0, 400, *steady]))
        self.assertTrue(faults.settled(5 * [39, 41]))
        self.assertFalse(faults.settled(steady[1:]))
        self.assertFalse(faults.settled(10 * [35]))  # seven of eight
        self.assertFalse(faults.settled([0, 0, 120, *steady[3:]]))  # they caught up


class TableTest(unittest.TestCase):
    def test_text_is_aligned(self):
        lines = table.text(["side", "ops"], [("mainstay", "12"), ("etcd", "1 234")]).splitlines()
        self.assertEqual(["side      ops", "--------  -----", "mainstay     12", "etcd      1 234"], lines)

    def test_markdown_and_numbers(self):
        self.assertEqual("| a | b |\n|---|---|\n| 1 | x |", table.markdown(["a", "b"], [(1, "x")]))
        self.assertEqual(["1 234 568", "0.12", "–"], [table.number(1234567.8), table.number(0.123, 2), table.number(None)])


class PlotTest(unittest.TestCase):
    def parse(self, svg):
        return xml.etree.ElementTree.fromstring(svg)

    def test_lines_lie_within_the_frame_on_any_axis(self):
        series = {"a & b": [(1, 10), (16, 1000), (512, 20_000)], "c": [(1, 5), (512, 0)]}
        for logarithmic in (False, True):
            root = self.parse(plot.lines("t < u", "x", "y", series, logarithmic, logarithmic, marks=[(4, "kill")]))
            points = [float(part) for line in root.iter("{http://www.w3.org/2000/svg}polyline")
                      for point in line.get("points").split() for part in point.split(",")]
            self.assertEqual(10, len(points))
            self.assertTrue(all(0 <= point <= plot.WIDTH for point in points), points)

    def test_bars_are_as_many_as_values(self):
        root = self.parse(plot.bars("t", "y", {"1": {"a": 2, "b": 4}, "16": {"a": 8}}, ["a", "b"], log_y=True))
        bars = [bar for bar in root.iter("{http://www.w3.org/2000/svg}rect") if bar.find("{http://www.w3.org/2000/svg}title") is not None]
        self.assertEqual(3, len(bars))

    def test_ticks_are_round(self):
        self.assertEqual([0, 20, 40, 60, 80], plot.Axis([3, 97], 0, 1, from_zero=True).ticks()[:5])
        self.assertEqual([1, 10, 100, 1000], plot.Axis([3, 970], 0, 1, logarithmic=True).ticks())
        self.assertEqual(["12k", "1.5M", "0.25"], [plot.short(value) for value in (12_000, 1_500_000, 0.25)])


class HeadlinesTest(unittest.TestCase):
    def test_the_worst_measurement_counts(self):
        rows = [rate_row("writes", 64, "etcd HTTP", 6000, 1000), rate_row("writes", 64, "etcd gRPC", 7000, 1000)]
        rows[1]["mainstay"]["p99_ms"] = 12.0
        found = {what: value for what, value, _ in headlines(rows)}
        self.assertEqual(6000, found["writes/s"])
        self.assertEqual(12.0, found["write latency, p99 ms"])
        self.assertEqual(6.0, found["write throughput relative to etcd HTTP"])
        self.assertNotIn("follower lag, p99 ms", found)

    def test_rows_of_a_peer_are_not_ours(self):
        rows = [{"row": "kill", "peer": "etcd", "mainstay": None, "peer_figures": {"gap_ms": 1}, "ratio": None, "case": "1 runs"}]
        self.assertEqual([], headlines(rows))


class ShownTest(unittest.TestCase):
    def test_a_line_names_both_sides_and_the_ratio(self):
        line = shown.line(rate_row("writes", 64, "etcd gRPC", 7000, 1000))
        for part in ("writes", "64 clients", "7000/s", "etcd gRPC", "ratio 7.00"):
            self.assertIn(part, line)

    def test_what_failed_is_shown_and_no_ratio_is_a_dash(self):
        row = rate_row("writes", 64, "etcd gRPC", 7000, 0, failures=3)
        self.assertIn("(3 failed)", shown.line(row))
        self.assertIn("ratio –", shown.line(row))
        with tempfile.TemporaryDirectory() as folder:
            shown.report(pathlib.Path(folder) / "report.md", {"flush_ms": [1]}, [row])
            page = (pathlib.Path(folder) / "report.md").read_text(encoding="utf-8")
        self.assertIn("| 7 000 (3 failed) |", page)
        self.assertIn("| **–** |", page)


class PlanTest(unittest.TestCase):
    def run_plan(self, failing, groups):
        """Groups whose steps ran, where those of `failing` failed; the plan and what it said."""
        done, out = [], io.StringIO()

        def run(group):
            if group == failing:
                raise RuntimeError("no such thing")
            done.append(group)
        plan = Plan([Step(f"step {group}", 1, lambda group=group: run(group), group) for group in groups], out)
        self.assertFalse(plan.run())
        return done, plan, out.getvalue()

    def test_a_failure_ends_its_group_and_what_is_within(self):
        done, plan, said = self.run_plan("a", ["a", "a", "a/reads", "ab", "b", ""])
        self.assertEqual(["ab", "b", ""], done)
        self.assertEqual([("step a", "no such thing")], plan.failures)
        self.assertIn("about", said)

    def test_a_failure_within_a_group_does_not_end_it(self):
        done, _, _ = self.run_plan("a/reads", ["a", "a/reads", "a/reads/64", "a/writes", "a"])
        self.assertEqual(["a", "a/writes", "a"], done)


class CoresTest(unittest.TestCase):
    def test_nodes_get_equal_shares_and_the_generator_the_rest(self) -> None:
        self.assertEqual([{0, 1}, {2, 3}, {4, 5}, {8, 9}], cores.shares([0, 1, 2, 3, 4, 5, 8, 9], 3))
        self.assertEqual([{0}, {1}, {2}, {3}], cores.shares([0, 1, 2, 3], 3))
        self.assertEqual([], cores.shares([0, 1, 2], 3))

    def test_a_node_and_what_is_started_beside_it_share_a_core_only_where_there_is_no_other(self) -> None:
        every = os.sched_getaffinity(0)
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as node, cores.apart([node.pid]) as own:
            self.assertEqual(len(every) - 1, own)
            self.assertEqual(len(every) > 1, os.sched_getaffinity(node.pid).isdisjoint(os.sched_getaffinity(0)))
        self.assertEqual(every, os.sched_getaffinity(0))


class PlantTest(unittest.TestCase):
    def test_the_percentile_of_a_phase_weighs_each_second_by_its_requests(self):
        def second(ops, slowest_ms):
            return {"ops": ops, "p50_ms": slowest_ms * 0.5, "p90_ms": slowest_ms * 0.9, "p99_ms": slowest_ms * 0.99, "max_ms": slowest_ms}
        self.assertAlmostEqual(99, phases.estimated_quantile([second(1000, 100), second(0, 0)], 0.99), delta=0.1)
        self.assertAlmostEqual(500, phases.estimated_quantile([second(9800, 100), second(200, 1000)], 0.99), delta=0.1)

    def test_the_predicted_size_is_that_of_the_manual(self):
        self.assertEqual(72, round(disk.predicted(1_000_000, 1024, 200, 48 * 3600) / 1e9))


class SitesTest(unittest.TestCase):
    def test_a_probe_arrives_with_the_first_read_that_shows_it_or_a_later_one(self):
        self.assertEqual([3, 2, 4], lags([(1, 10), (2, 11), (3, 12)], [(0, 9), (2, 13), (3, 16)]))
        with self.assertRaisesRegex(RuntimeError, "never reached"):
            lags([(1, 10), (2, 11)], [(1, 12)])

    def test_a_lag_meets_its_target_only_at_the_requested_load(self):
        def result(p99, rate):
            lag = {"Mainstay": {"p50_ms": 1, "p99_ms": p99, "max_ms": p99, "writes_per_s": rate, "failures": 0}}
            (shown_table,) = sites_shown.tables({"facts": {"region_rtt_ms": 80, "writes_per_s": 2000},
                                                 "found": {"zone": [], "lag": lag, "catch_up": {}, "region": []}})
            return shown_table[-1][0][-1]
        self.assertEqual(["met", "missed", "missed"], [result(420, 2000), result(421, 2000), result(100, 1500)])


class PortsTest(unittest.TestCase):
    def test_ports_are_different_and_below_those_of_connections(self):
        with open("/proc/sys/net/ipv4/ip_local_port_range", encoding="ascii") as file:
            first = int(file.read().split()[0])
        ports = free_ports(20)
        self.assertEqual(20, len(set(ports)))
        self.assertTrue(all(1024 <= port < first for port in ports), ports)


if __name__ == "__main__":
    # Every system test is told its build directory; these need none.
    run_cases([])
