"""A cluster that spans three zones.

    python3 -m tests.system.zones.zones_test --build DIR [-k name]
"""
import argparse
import json
import os
import pathlib
import re
import signal
import subprocess
import unittest
from contextlib import closing

from tests.system.docs_commands.procedures import shell_procedures
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import PATIENT_ELECTIONS, Cluster
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
SECONDS = 60 * SLOWNESS
LABELS = {1: ("third", 0), 2: ("east", 100), 3: ("west", 90)}


class ZonesTest(unittest.TestCase):
    def setUp(self):
        directory = scratch.make("zones")
        self.addCleanup(scratch.remove, directory)
        self.cluster = Cluster(directory, build=OPTIONS.build, token="bootstrap-token",
                               options={**PATIENT_ELECTIONS, "cluster.failback_delay": "1s"})
        self.addCleanup(self.cluster.stop)
        services = self.cluster.directory / "services"
        self.cluster.options["services.directory"] = str(services)
        self.cluster.prepare()
        services.mkdir()
        example = pathlib.Path("config/examples/services/low-stock.toml").read_text(encoding="utf-8")
        (services / "low-stock.toml").write_text('zone = "west"\n' + example, encoding="utf-8")
        for node, (zone, priority) in LABELS.items():
            self.cluster.write_configuration(node, {"node.zone": zone, "node.priority": priority})
        self.cluster.start(SECONDS)

    def get(self, path):
        with closing(self.cluster.client([1])) as client:
            return wait_until(lambda: (answer := client.request("GET", path, headers=self.cluster.authorization())).status < 500 and answer,
                              SECONDS, f"node 1 answers GET {path}")

    def wait_for(self, leader, service):
        def placed():
            survey = self.get("/v1/nodes").json()
            return survey["leader"] == leader and [node["id"] for node in survey["nodes"] if node["runs"]["services"]] == [service]
        wait_until(placed, SECONDS, f"node {leader} leads and node {service} runs the service")

    def test_leadership_and_services_leave_a_lost_zone_and_return(self):
        self.wait_for(leader=2, service=3)
        wait_until(lambda: re.search(r"\n3 .* west +90\n", self.cluster.run_tool("status", check=False).stdout), SECONDS, "the labels")
        wait_until(lambda: sum(link["rtt_ms"] is not None for link in self.get("/v1/zones").json()["links"]) == 3, SECONDS,
                   "round-trip times")
        self.cluster.kill(3)
        self.wait_for(leader=2, service=2)

        # The restarted node learns the zone of the lost node from the remaining one.
        self.cluster.terminate(1)
        self.cluster.start_node(1)
        wait_until(lambda: self.cluster.ready(1), SECONDS, "node 1 is ready")
        down = ("zone-down", {"zone": "west", "nodes": [3]})
        wait_until(lambda: down in [(one["code"], one["params"]) for one in self.get("/v1/doctor").json()["findings"]], SECONDS,
                   "zone-down")
        wait_until(lambda: b'mainstay_zone_voters_connected{zone="west"} 0' in self.get("/metrics").body, SECONDS, "the zone's metric")

        self.cluster.start_node(3)
        self.cluster.wait_ready()
        self.wait_for(leader=2, service=3)
        self.cluster.kill(2)
        self.wait_for(leader=3, service=3)

    def test_the_drill_isolates_the_zone_of_the_leader(self):
        self.wait_for(leader=2, service=3)
        (documented,) = shell_procedures("docs/sites.md")["Set up zones"]
        words = documented.replace("--seconds 60", "--seconds 20").split()[1:]

        def drill():
            # On a busy machine, the drill may find a node that is not ready, and refuse to start. The isolation must outlast an
            # election and a stall, because the drill fails unless it sees the other zones work alone.
            run = self.cluster.run_tool(*words, "--deadline", "30s", "--json", check=False, seconds=200)
            return None if "cannot isolate zone east" in run.stderr else run
        run = wait_until(drill, SECONDS, "the drill starts")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        figures = json.loads(run.stdout)["zone"]
        self.assertEqual((figures["failed_writes"], figures["lost_writes"]), (0, 0))
        self.assertIn(figures["leader_during"], (1, 3))
        self.assertEqual(self.get("/v1/collections/drill-probes/records").json()["records"], [])
        self.wait_for(leader=2, service=3)

    def test_a_stopped_drill_ends_its_isolation(self):
        self.wait_for(leader=2, service=3)
        environment = {**os.environ, "MAINSTAY_ENDPOINTS": ",".join(self.cluster.endpoints), "MAINSTAY_TOKEN": self.cluster.token,
                       **({"MAINSTAY_CA": str(self.cluster.ca)} if self.cluster.ca else {})}

        def start():
            process = subprocess.Popen([self.cluster.tool, "drill", "zone", "east", "--seconds", "600"], env=environment,
                                       stderr=subprocess.PIPE, text=True)
            self.addCleanup(process.__exit__, None, None, None)
            self.addCleanup(process.kill)
            return any("is isolated for" in line for line in process.stderr) and process
        drill = wait_until(start, SECONDS, "the drill starts")
        wait_until(lambda: self.get("/v1/nodes").json()["leader"] in (1, 3), SECONDS, "another zone leads")
        drill.terminate()
        self.assertEqual(drill.wait(SECONDS), -signal.SIGTERM)
        self.assertNotIn("may stay isolated", drill.stderr.read())
        self.wait_for(leader=2, service=3)


if __name__ == "__main__":
    run_tests(OPTIONS)
