"""What `mainstay metrics` prints: promtool accepts the rules and finds that each alert says the right thing at the right time, and rules
and dashboard ask for nothing that a running node does not show.

    python3 -m tests.system.metrics.rules_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import re
import shutil
import subprocess
import textwrap
import time
import unittest
from typing import Any

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.regions import Regions

from .stage import Stage, rules

OPTIONS = argparse.Namespace(build="build/check")
CASES = pathlib.Path("tests/system/metrics/alerts.test.yaml")
OF_PROMETHEUS = {"job", "instance"}  # labels
Shown = dict[str, set[str]]  # labels by metric


def shown_in(text: str) -> Shown:
    """What /metrics shows."""
    found: Shown = {}
    for line in text.splitlines():
        if sample := re.match(r"(mainstay_\w+)(?:\{(.*)\})? ", line):
            found.setdefault(sample[1], set()).update(re.findall(r'(\w+)="', sample[2] or ""))
    return found


def asked_in(query: str) -> Shown:
    """The metrics of a query, with the labels that it selects or groups them by, and those that a summary behind it shows."""
    grouped = {label for labels in re.findall(r"\bby \((.*?)\)", query) for label in re.split(r",\s*", labels)}
    grouped.update(re.findall(r"\$labels\.(\w+)", query))
    return {name: (grouped | set(re.findall(r'(\w+)=~?"', selected))) - OF_PROMETHEUS - (set() if name.endswith("_bucket") else {"le"})
            for name, selected in re.findall(r"(?<!:)(mainstay_\w+)(?:\{(.*?)\})?", query)}


class RulesTest(unittest.TestCase):
    place: pathlib.Path
    stage: Stage
    alerts: list[dict[str, Any]]
    dashboard: dict[str, Any]

    @classmethod
    def setUpClass(cls) -> None:
        cls.place = pathlib.Path(scratch.make("rules")).resolve()
        cls.addClassCleanup(scratch.remove, cls.place)
        cls.stage = Stage(cls.place, OPTIONS.build)
        cls.addClassCleanup(cls.stage.cluster.stop)
        cls.alerts = rules(cls.stage.cluster)["groups"][0]["rules"]
        cls.dashboard = json.loads(cls.stage.cluster.run_tool("metrics", "dashboard"))

    def promtool(self, *words: str) -> None:
        if shutil.which("promtool") is None:
            self.skipTest("promtool is not on the PATH")
        run = subprocess.run(["promtool", *words], cwd=self.place, capture_output=True, text=True, timeout=500, check=False)
        self.assertEqual(0, run.returncode, run.stdout + run.stderr)

    def queries(self) -> list[str]:
        """Of the dashboard, as Grafana fills them in."""
        return [target["expr"].replace("$job", "mainstay").replace("$__rate_interval", "1m")
                for panel in self.dashboard["panels"] for target in panel.get("targets", [])]

    def test_each_alert_says_the_right_thing_at_the_right_time(self) -> None:
        (self.place / "alerts.yaml").write_text(self.stage.cluster.run_tool("metrics", "alerts"), encoding="utf-8")
        shutil.copy(CASES, self.place)
        self.promtool("check", "rules", "alerts.yaml")
        self.promtool("test", "rules", CASES.name)

    def test_each_summary_has_a_command_that_exists(self) -> None:
        reference = self.stage.cluster.run_tool("reference")
        for rule in self.alerts:
            summary = rule["annotations"]["summary"]
            self.assertRegex(summary, r"Run `(mainstay|journalctl|ss|df|iostat|top|openssl)\b")
            for command in re.findall(r"`(mainstay [a-z]+(?: [a-z-]+)?)", summary):
                self.assertTrue(f"### {command}\n" in reference or f"### {command.rpartition(' ')[0]}\n" in reference, command)

    def test_the_commands_that_the_operator_is_told_to_run_exist(self) -> None:
        for name in ("troubleshooting", "operations", "monitoring", "sites", "site-incidents"):
            page = pathlib.Path(f"docs/{name}.md").read_text(encoding="utf-8")
            if name.startswith("site"):  # No other test runs its blocks of commands.
                page = re.sub(r"mainstay --context \w+ ([^`\n]*)", r"`mainstay \1`", page)
            for command in set(re.findall(r"`mainstay ([a-z][^`]*)`", page)):
                with self.subTest(page=name, command=command):
                    words = re.match(r"[a-z][a-z-]*(?: [a-z][a-z-]*)?", command)[0].split()
                    told = self.stage.cluster.run_tool(*words, "--help")
                    for expected in [" ".join(["mainstay", *words]), *re.findall(r"--[a-z-]+", command.replace("--json", ""))]:
                        self.assertIn(expected, told)

    def test_prometheus_accepts_the_settings_of_the_page(self) -> None:
        page = pathlib.Path("docs/monitoring.md").read_text(encoding="utf-8")
        settings, = re.findall(r"^ *```yaml\n( *rule_files.*?)^ *```", page, re.DOTALL | re.MULTILINE)
        (self.place / "prometheus.yml").write_text(textwrap.dedent(settings), encoding="utf-8")
        self.promtool("check", "config", "--syntax-only", "prometheus.yml")

    def test_the_dashboard_is_one(self) -> None:
        recorded = [{"record": "dashboard:query", "expr": query} for query in self.queries()]
        self.assertGreater(len(recorded), 20)
        (self.place / "queries.yaml").write_text(json.dumps({"groups": [{"name": "queries", "rules": recorded}]}), encoding="utf-8")
        self.promtool("check", "rules", "queries.yaml")
        panels = self.dashboard["panels"]
        self.assertEqual(len(panels), len({panel["id"] for panel in panels}))
        taken = [(x, y) for panel in panels if (at := panel["gridPos"])
                 for x in range(at["x"], at["x"] + at["w"]) for y in range(at["y"], at["y"] + at["h"])]
        self.assertEqual(len(taken), len(set(taken)), "panels lie upon each other")
        self.assertLess(max(x for x, _ in taken), 24, "Grafana has 24 columns")

    def test_running_nodes_show_all_that_is_asked_for(self) -> None:
        cluster = self.stage.cluster
        cluster.run_tool("actor", "new", "counter", "--directory", self.stage.services / "actors")
        self.stage.start()
        self.stage.backups.wait_restorable(time.time())
        pair = Regions(self.place / "regions", OPTIONS.build, options={"node.zone": "east"}, arbiter=True)
        self.addCleanup(pair.stop)
        pair.start()
        asked: Shown = {}
        recorded = [rule["expr"] for rule in rules(cluster)["groups"][1]["rules"]]
        for query in [*(rule["expr"] + " " + rule["annotations"]["summary"] for rule in self.alerts), *recorded, *self.queries()]:
            for name, labels in asked_in(query).items():
                asked.setdefault(name, set()).update(labels)

        def missing() -> Shown:
            shown: Shown = {}
            answers = [Client([endpoint]).request("GET", "/metrics") for endpoint in cluster.endpoints]
            for answer in [*answers, pair.north.call("GET", "/metrics")]:
                for name, labels in shown_in(answer.body.decode()).items():
                    shown.setdefault(name, set()).update(labels)
            return {name: labels - shown.get(name, set()) for name, labels in asked.items() if not labels <= shown.get(name, set())
                    or name not in shown}
        wait_until(lambda: not missing(), 60 * SLOWNESS, lambda: f"all metrics: {missing()}")


if __name__ == "__main__":
    run_tests(OPTIONS)
