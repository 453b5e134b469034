"""The examples of durable actors on a real node."""
import argparse
import json
import os
import pathlib
import time
import unittest

from clients.demo.hub_view import HubView
from clients.demo.shop import EXAMPLES, install_example
from tests.system.docs_commands.docs_commands import commands, execute, plain_environment
from tests.system.lab import scratch
from tests.system.lab.backups import time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
SECONDS = 60 * SLOWNESS


class ExamplesTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("examples"))).resolve()
        self.services = self.place / "services"
        self.services.mkdir()
        self.cluster = Cluster(self.place / "cluster", 1, OPTIONS.build, {"services.directory": str(self.services)})
        self.addCleanup(self.cluster.stop)

    def test_the_page_works_as_typed(self):
        self.cluster.start(SECONDS)
        (self.place / "build").symlink_to(self.cluster.build / "tests/system/actor_examples/allocator")
        environment = {**plain_environment(), "PATH": f"{self.cluster.tool.parent}:{os.environ['PATH']}", "SERVICES": str(self.services),
                       "MAINSTAY_ENDPOINTS": self.cluster.endpoint(1)}
        installed = [("/usr/share/mainstay/actor", str(EXAMPLES.parent))]
        for command, expected in commands(pathlib.Path("docs/actor-examples.md").read_text(encoding="utf-8")):
            self.assertIsNone(execute(command, expected, self.place, environment, SECONDS, installed), command)

    def test_signals_that_waited_count_in_their_own_periods(self):
        install_example("machine", self.services)
        definition = self.services / "actors/machine.toml"
        definition.write_text(definition.read_text(encoding="utf-8").replace("3600", "1").replace("= 60", "= 3600"), encoding="utf-8")
        self.cluster.start(SECONDS)
        hub = HubView(self.cluster.endpoints)
        for name in ("machine_signals", "machine_oee"):
            self.cluster.declare(name)

        def signal(status, good):
            self.cluster.run_tool("put", "machine_signals", "M1", json.dumps({"status": status, "good": good, "scrap": 0}))
            return time_of(hub.ask("/v1/collections/machine_signals/records/M1/history")["versions"][0]["time"])
        wait_until(lambda: signal("stopped", 0) and hub.records("machine"), SECONDS, "the actor follows the signals", pause=0.3)
        self.cluster.run_tool("service", "pause", "machine")
        began = signal("running", 0)
        wait_until(lambda: time.time() > began + 3, SECONDS, "three periods pass")
        ended = signal("stopped", 2)
        self.cluster.run_tool("service", "resume", "machine")
        wait_until(lambda: any(period["good"] for period in hub.records("machine_oee").values()), SECONDS, "the parts are reported")
        periods = hub.records("machine_oee").values()
        self.assertEqual(round(1000 * (ended - began)), sum(period["running_ms"] for period in periods), periods)
        self.assertEqual(1000, max(period["planned_ms"] for period in periods), periods)


if __name__ == "__main__":
    run_tests(OPTIONS)
