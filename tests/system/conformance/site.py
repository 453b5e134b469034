"""A lab cluster as a plant has it: with TLS, tokens and the actor `counter`."""
import argparse
import pathlib
import secrets
import shutil
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")


def install_counter(cluster):
    actors = pathlib.Path(cluster.options["services.directory"]) / "actors"
    actors.mkdir(parents=True)
    subprocess.run([cluster.tool, "actor", "new", "counter"], cwd=cluster.directory, check=True, capture_output=True)
    for file in (*cluster.directory.glob("counter/*_actor.py"), cluster.directory / "counter/counter.toml"):
        shutil.copy(file, actors)


def wait_for_counter(cluster):
    wait_until(lambda: cluster.run_tool("actor", "call", "counter", "probe", "add", '{"amount":1}', check=False).returncode == 0,
               120, "the actor runs")


def addresses(cluster):
    return ",".join(f"https://{endpoint}" for endpoint in cluster.endpoints)


class SiteTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(scratch.directory("clients"))).resolve()

    def prepare(self, nodes=1, name="cluster"):
        cluster = Cluster(self.place / name, nodes, OPTIONS.build, {"services.directory": str(self.place / name / "services")},
                          token=f"mst_bootstrp_{secrets.token_urlsafe(32)}")
        self.addCleanup(cluster.stop)
        cluster.use_https()
        cluster.prepare()
        install_counter(cluster)
        return cluster
