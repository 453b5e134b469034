"""Runs the alert rules and the dashboard's queries on simulated clusters with promtool. Each scenario lists all alerts that it raises.

    python3 -m tests.system.metrics.scenarios_test [-k name]
"""
import argparse
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import yaml

from tests.system.lab.cases import run_tests, skip_module

from .simulated import DAY, DRILL_PASSED, GIB, NEW_IN_0_6, RESTORABLE, Simulated, counter, latency, region, requests

RULES = pathlib.Path("config/metrics/alerts.yaml")
DASHBOARD = pathlib.Path("config/metrics/dashboard.json")
LATER = range(10, 10 * DAY)  # minutes
WEEK = 7 * 24 * 60
NEVER_JOINED = {"never-joined": (Simulated(1).paired().set(region(peer_joined=0)), "RegionNotJoined")}


def later(series, node=None):
    return Simulated(3 if node else 1).set(series, node, LATER)


def rolling_restart(size):
    cluster = Simulated(size)
    for node in cluster.nodes:
        cluster.restart(node, 5 * node)
    return cluster


def upgrade_from_0_5():
    cluster = Simulated().set({"clock_confirmed": 0, "voters": 0, "voter_failures_tolerated": 0})
    missing = [name for name in cluster.nodes[1] if name.startswith(NEW_IN_0_6)]
    for node in (1, 2):
        cluster.set({**dict.fromkeys(missing), 'build_info{version="0.6.0"}': None, 'build_info{version="0.5.1"}': 1}, node)
    return cluster


def failing(per_minute, minutes):
    """Node 1 rejects this many requests a minute. The cluster serves 3,600 a minute."""
    return Simulated().set({requests(503): counter(lambda minute: per_minute * (minute in minutes))}, 1)


def slower(name, seconds, per_minute=600):
    return Simulated(1).set(latency(name, lambda minute: seconds if minute >= 100 else 0.001, per_minute))


def finding(code, severity="warning"):
    return {f'finding{{code="{code}",severity="{severity}",subject="any"}}': 1}


def disk(free_gib):
    return Simulated(1).set({"disk_free_bytes": lambda minute: free_gib(minute) * GIB})


def short_scenarios():
    """Name: the cluster, and the alerts that fire within 45 minutes."""
    return {
        "healthy": (Simulated(), ""),
        "one-node": (Simulated(1), ""),
        "rolling-restart": (rolling_restart(3), ""),
        "rolling-restart-of-five": (rolling_restart(5), ""),
        "upgrade-from-0.5": (upgrade_from_0_5(), ""),
        "idle": (Simulated().set({"applied_index": 7, "consensus_commit_index": 7, requests(200): 9, **latency("write", float, 0)}), ""),
        "all-down": (Simulated().unscraped([1, 2, 3], LATER), "Down"),
        "job-gone": (Simulated().unscraped([1, 2, 3], LATER, up=None), "NotMonitored"),
        "target-gone": (Simulated().unscraped([3], LATER, up=None), "NodeNotMonitored"),
        "scrape-fails": (Simulated().unscraped([3], LATER), "ScrapeFails"),
        "old-metric-dropped": (later({"disk_low": None}, 2), "MetricsMissing"),
        "new-metric-dropped": (later({"lost_writes": None}), "MetricsMissing"),
        "lost-writes": (later({"lost_writes": 1}, 1), "LostWrites"),
        "log-conflict": (later({"log_conflict": 1}, 2), "LogConflict"),
        "brief-log-conflict": (Simulated().set({"log_conflict": 1}, 2, range(10, 11)), ""),
        "voter-stays-out": (later({"ready": 0}, 3).set({"voter_failures_tolerated": 0}), "NoFaultTolerance NodeNotReady"),
        "two-voters": (Simulated(2), "NoFaultTolerance"),
        "one-of-five-out": (Simulated(5).set({"voter_failures_tolerated": 1}), ""),
        "follower-lags": (later({"applied_index": 7, "consensus_commit_index": 7}, 3), "FollowerLags"),
        "leader-flaps": (Simulated().set({"leader_changes_total": lambda minute: minute // 5 * 2}), "LeaderChangesOften"),
        "one-failover": (later({"leader_changes_total": 3}), ""),
        "crash-loop": (later({"uptime_seconds": lambda minute: minute % 3 * 60}, 2), "NodeRestarts"),
        "stored-time-ahead": (later({"stored_time_ahead_seconds": 365 * DAY}), "StoredTimeAhead"),
        "clocks-jumped-back": (later({"clock_jump_seconds": -3600}), "ClocksJumped"),
        "all-clocks-wrong": (Simulated(1).set({"cluster_time_seconds": lambda minute: 60 * minute + 3600}), "TimeDiffers"),
        "clocks-disagree": (later({"clock_confirmed": 0}), "TimeUnconfirmed"),
        "one-clock-behind": (later({"clock_difference_seconds": -30}, 2), "ClockSkew"),
        "never-backed-up": (Simulated(1).set({RESTORABLE: None, DRILL_PASSED: None}), "BackupMissing"),
        "backup-gone": (later({RESTORABLE: None}, 1), "BackupMissing"),
        "backup-never-worked": (Simulated().set({RESTORABLE: 0, 'service_backup_problem{service="backup"}': 1}, 1),
                                "BackupOld BackupProblem"),
        "drill-gone": (later({DRILL_PASSED: None}, 1), "DrillMissing"),
        "drill-never-passed": (Simulated().set({DRILL_PASSED: 0}, 1), "DrillOld"),
        "drill-nine-days-ago": (Simulated().set({DRILL_PASSED: -9 * DAY}, 1), "DrillOld"),
        "weekly-drill": (Simulated().set({DRILL_PASSED: -7 * DAY}, 1), ""),
        "disk-almost-full": (disk(lambda _: 4), "DiskAlmostFull"),
        "log-near-limit": (later({"log_used_bytes": 9 * GIB}, 2), "StoreNearLimit"),
        "records-near-limit": (later({"records_used_bytes": 700 * GIB}), "StoreNearLimit"),
        "descriptors": (later({"process_open_fds": 900}, 2), "FileDescriptorsLow"),
        "slow-clients": (later({"http_buffer_refusals_total": 5}, 2), "BuffersFull"),
        "ca-expires": (later({"ca_certificate_expires_timestamp_seconds": 9 * DAY, "certificate_expires_timestamp_seconds": 9 * DAY}),
                       "CaCertificateExpires"),
        "certificate-expires": (later({"certificate_expires_timestamp_seconds": 9 * DAY}, 2), "CertificateExpires"),
        "errors": (failing(36, LATER), "ErrorBudgetBurnsFast"),
        "client-errors": (Simulated().set({requests(404): lambda minute: 900 * minute}), ""),
        "slow-reads": (Simulated().set(latency("read_barrier", lambda minute: 2 if minute in LATER else 0.001), 1), "ErrorBudgetBurnsFast"),
        "service-crashes": (later({'service_quarantined{service="backup"}': 1}), "ServiceQuarantined"),
        "adapter-crashes": (later({'adapter_quarantined{adapter="wms"}': 1}), "AdapterQuarantined"),
        "dead-letter": (later({'service_dead_letters{service="backup"}': 1}), "ServiceDeadLetters"),
        "write-rejected": (later({'service_rejected_writes_total{service="backup"}': 1}, 1), "ServiceWritesRejected"),
        "finding": (later(finding("token-expiring"), 2), "Finding"),
        "note": (later(finding("adapter-paused", "note")), ""),
        "short-drain": (later(finding("forgotten-drain")), ""),
        "service-stuck": (later({'service_stuck{service="backup"}': 1}, 1), "ServiceStuck"),
        "service-lags": (later({'service_lag_seconds{service="backup"}': 900}, 1), "ServiceLags"),
    }


def site_scenarios():
    """The same for clusters with zones or a second region."""
    def zoned():
        return Simulated().in_zones("east", "west", "third")

    def isolated(minutes):
        east, west, third = (f'zone_voters_connected{{zone="{zone}"}}' for zone in ("east", "west", "third"))
        return zoned().set({third: 0}, 1, minutes).set({third: 0}, 2, minutes).set({east: 0, west: 0}, 3, minutes)

    def paired(**series):
        return Simulated(1).paired().set(region(**series), 1, LATER)

    return {
        "three-zones": (zoned(), ""),
        "one-zone": (Simulated(1).in_zones("east"), ""),
        "two-zones": (Simulated().in_zones("east", "east", "west"), "ZoneLayoutUnsafe"),
        "zone-cut-off": (isolated(LATER), "ZoneDown"),
        "zone-drill": (isolated(range(10, 11)), ""),
        "zone-far-away": (zoned().set({'link_rtt_seconds{peer="2"}': 0.06}, 1), "ZoneLinkSlow"),
        "slow-without-zones": (later({'link_rtt_seconds{peer="2"}': 0.06, "election_timeout_seconds": 0.2}), ""),
        "paired": (paired(arbiter_ready=1), ""),
        "follower-has-old-state": (Simulated().paired().set(region(lag_seconds=900, lease_valid=0), 3), ""),
        "link-stopped": (paired(link_stopped=1), "RegionLinkStopped"),
        "cut-inbound": (paired(lag_seconds=90), "RegionLags"),
        "cut-outbound": (paired(unacknowledged_seconds=90), "RegionLags"),
        "cut-for-days": (paired(unacknowledged_seconds=4 * DAY, hold_remaining_seconds=3 * DAY), "RegionLags RegionHoldLow"),
        "short-hold": (paired(hold_remaining_seconds=3600), ""),
        "joining": (paired(peer_joined=0, unacknowledged_seconds=900, arbiter_ready=0), ""),
        "lease-expired": (paired(lease_valid=0), "RegionLeaseExpired"),
        "no-lease-and-no-home": (paired(lease_valid=0, homes_held=0), ""),
        "conflict": (paired(conflicts_undecided=1), "RegionConflicts"),
        "peer-clock-behind": (paired(clock_offset_seconds=-2), "RegionClockOffset"),
        "arbiter-down": (paired(arbiter_ready=0), "RegionArbiterDown"),
    }


def long_scenarios():
    """The same for three hours."""
    return {
        "full-in-5-hours": (disk(lambda minute: 60 - minute / 5), "DiskFullSoon DiskFillingUp"),
        "full-in-20-hours": (disk(lambda minute: 60 - minute / 20), "DiskFillingUp"),
        "full-in-a-week": (disk(lambda minute: 60 - minute * 60 / WEEK), ""),
        "snapshot-takes-half-the-space": (disk(lambda minute: 60 if minute < 70 else 30), ""),
        "long-drain": (later(finding("forgotten-drain")), "Finding"),
        "few-errors": (failing(3, range(10 * DAY)), "ErrorBudgetBurnsSlowly"),
        "one-bad-minute": (failing(300, range(70, 71)), ""),
        "writes-slower": (slower("write", 0.1), "WriteLatencyUnusual"),
        "reads-slower": (slower("read_barrier", 0.1), "ReadLatencyUnusual"),
        "flushes-slower": (slower("log_write", 0.1), "FlushTimeUnusual"),
        "a-few-writes-slower": (slower("write", 0.1, per_minute=1), ""),
        "always-slow": (Simulated(1).set(latency("write", lambda _: 0.1)), ""),
        "rolling-restart": (rolling_restart(3), ""),
    }


def fired(job, alerts, minute):
    selector = f'job="{job}",' if job else ""
    return {"expr": f'group by (alertname) (count_over_time(ALERTS{{{selector}alertstate="firing"}}[3h]))', "eval_time": f"{minute}m",
            "exp_samples": [{"labels": f'{{alertname="Mainstay{alert}"}}', "value": 1} for alert in alerts.split()]}


class ScenariosTest(unittest.TestCase):
    def promtool(self, series, expected, step=1, rules=None):
        with tempfile.TemporaryDirectory() as name:
            place = pathlib.Path(name)
            (place / "alerts.yaml").write_text(rules or RULES.read_text(encoding="utf-8"), encoding="utf-8")
            test = {"interval": f"{step}m", "input_series": series, "promql_expr_test": expected}
            (place / "test.yaml").write_text(json.dumps({
                "rule_files": ["alerts.yaml"], "evaluation_interval": f"{step}m", "group_eval_order": ["mainstay-error-budget", "mainstay"],
                "tests": [test]}), encoding="utf-8")
            done = subprocess.run(["promtool", "test", "rules", place / "test.yaml"], capture_output=True, text=True, timeout=500,
                                  check=False)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)

    def play(self, scenarios, minutes, step=1, rules=None):
        """Each scenario is a job of the same Prometheus, so a rule that mixes up clusters fails too."""
        series = [one for name, (cluster, _) in scenarios.items()
                  for one in cluster.input_series(f"mainstay-{name}", range(0, minutes + 1, step))]
        self.promtool(series, [fired(f"mainstay-{name}", alerts, minutes) for name, (_, alerts) in scenarios.items()], step, rules)

    def test_faults_raise_their_alerts_and_routine_work_raises_none(self):
        self.play(short_scenarios(), 45)

    def test_sites(self):
        self.play(site_scenarios(), 45)
        self.play(NEVER_JOINED, 400, step=5)

    def test_trends(self):
        self.play(long_scenarios(), 180, step=2)

    def test_a_prometheus_that_never_had_a_target(self):
        self.promtool([{"series": 'up{job="other"}', "values": "1x10"}], [fired(None, "NotMonitored", 10)])

    def test_the_baseline_is_the_same_hour_of_last_week(self):
        def slow_during(*periods):
            cluster = Simulated(1)
            cluster.nodes[1] = latency("write", lambda minute: 0.1 if any(minute in period for period in periods) else 0.001)
            return cluster
        document = yaml.safe_load(RULES.read_text(encoding="utf-8"))
        alerts = document["groups"][0]
        alerts["rules"] = [rule for rule in alerts["rules"] if rule["alert"] == "MainstayWriteLatencyUnusual"]
        now = range(WEEK + 120, WEEK + 181)
        self.play({"weekly-batch-job": (slow_during(range(120, 181), now), ""),
                   "slow-since-tuesday": (slow_during(range(WEEK // 2, 2 * WEEK)), "WriteLatencyUnusual")},
                  now[-1], step=5, rules=json.dumps(document))

    def test_every_alert_fires_in_some_test(self):
        scenarios = [*short_scenarios().values(), *site_scenarios().values(), *NEVER_JOINED.values(), *long_scenarios().values()]
        tested = {f"Mainstay{alert}" for _, alerts in scenarios for alert in alerts.split()}
        cases = yaml.safe_load(pathlib.Path(__file__).with_name("alerts.test.yaml").read_text(encoding="utf-8"))["tests"]
        tested.update(case["alert_rule_test"][0]["alertname"] for case in cases)
        self.assertEqual(tested, {rule["alert"] for rule in yaml.safe_load(RULES.read_text(encoding="utf-8"))["groups"][0]["rules"]})

    def test_the_overview_is_green_only_while_the_nodes_respond(self):
        expected = []
        for panel in json.loads(DASHBOARD.read_text(encoding="utf-8"))["panels"]:
            if panel["type"] != "stat":
                continue
            target, = panel["targets"]
            steps = panel["fieldConfig"]["defaults"]["thresholds"]["steps"]
            self.assertTrue(target["instant"], panel["title"])
            self.assertEqual("red", steps[0]["color"], f"{panel['title']}: Grafana uses the first color when there is no data")
            green = [step["color"] for step in steps].index("green")
            low, high = [*(step["value"] for step in steps), "Inf"][green:green + 2]
            query = f"count(({target['expr'].replace('$job', 'mainstay')}) >= {low} < {high})"
            expected += [{"expr": query, "eval_time": "9m", "exp_samples": [{"labels": "{}", "value": 1}]},
                         {"expr": query, "eval_time": "10m", "exp_samples": []}]
        self.assertGreaterEqual(len(expected), 20)
        self.promtool(Simulated().unscraped([1, 2, 3], LATER).input_series("mainstay", range(11)), expected)


if __name__ == "__main__":
    if shutil.which("promtool") is None:
        skip_module("promtool is not on the PATH")
    run_tests(argparse.Namespace())
