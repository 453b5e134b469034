"""Nodes with their own services directories, and a programmer's directory, for the tests of `actor deploy` and `actor run`."""
import argparse
import json
import os
import pathlib
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")


def program(answer="1", start="", kinds=("shop",)):
    return f"""import os
from mainstay_actor import Kind, serve
{start}
def ask(turn):
    turn.state["calls"] = turn.state.get("calls", 0) + 1
    turn.get(turn.body or {kinds[0]!r}, "other")
    return {answer}
kinds = [Kind(name) for name in {kinds!r}]
for kind in kinds:
    kind.on(ask)
    kind.on(lambda turn: os.getpid(), "pid")
serve(*kinds)
"""


class ShortLoopTest(unittest.TestCase):
    def start(self, nodes=1):
        self.place = pathlib.Path(scratch.make("actor-loop")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.home = self.place / "home"
        self.home.mkdir()
        self.cluster = Cluster(self.place / "cluster", nodes, OPTIONS.build)
        self.addCleanup(self.cluster.stop)
        self.cluster.prepare()
        for node in self.cluster.ids:
            self.actors(node).parent.mkdir()
            self.cluster.write_configuration(node, {"services.directory": str(self.actors(node).parent),
                                                    "cluster.failback_delay": "1s"})
        self.cluster.start()
        self.environment = {**os.environ, "PATH": f"{self.cluster.tool.parent}:{os.environ['PATH']}",
                            "MAINSTAY_ENDPOINTS": ",".join(self.cluster.endpoints), "PYTHONUNBUFFERED": ""}

    def actors(self, node=1):
        return self.cluster.node_directory(node) / "services/actors"

    def write(self, name, text):
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).write_text(text)

    def tool(self, *words, code=0):
        done = subprocess.run(["mainstay", *map(str, words)], cwd=self.home, env=self.environment, capture_output=True, text=True,
                              stdin=subprocess.DEVNULL, timeout=180)
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout if code == 0 else done.stderr

    def deploy(self, *words, code=0):
        return self.tool("actor", "deploy", *words, code=code)

    def wait_until_spread(self, kind):
        """The node that first loads a kind may get all three shards. Moving them replaces their workers."""
        def nodes():
            services = map(json.loads, self.tool("service", "list", "--json").splitlines())
            return {one["node"] for one in services if one["service"].split(".")[0] == kind and one["state"] == "running"}
        wait_until(lambda: len(nodes()) == 3, 60, f"each node runs a shard of {kind}")

    def call(self, kind="shop", method="ask", key="A"):
        return json.loads(self.tool("actor", "call", kind, key, method))

    def on_all_shards(self, kind="shop", method="ask"):
        client = self.cluster.client()
        self.addCleanup(client.close)
        return {client.request("POST", f"/v1/actors/{kind}/K-{key}/{method}").json() for key in range(12)}
