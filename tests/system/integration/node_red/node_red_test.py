"""The example definition of the MES against edge nodes that run in Node-RED with Eclipse Tahu's Sparkplug client, through mosquitto.

    /usr/bin/python3 -m tests.system.integration.node_red.node_red_test --build DIR [-k name]"""
import argparse
import pathlib
import unittest

from tests.system.examples.examples_test import Node
from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.node_red.server import NodeRed
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")


class NodeRedTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = scratch.make("node-red")
        cls.addClassCleanup(scratch.remove, directory)
        cls.broker = Broker()
        cls.addClassCleanup(cls.broker.stop)
        cls.broker.start()
        cls.node_red = NodeRed(pathlib.Path(directory) / "node-red", OPTIONS.build)
        cls.addClassCleanup(cls.node_red.stop)
        cls.node = Node(directory, {"mes": [*cls.broker.in_example(), ('kind = "running"', 'kind = "running"\nfalls = "reset"')]},
                        OPTIONS.build, "mqtt")
        cls.addClassCleanup(cls.node.cluster.stop)
        cls.node_red.wait_ready()
        wait_until(lambda: cls.node.hub.records("hub-paths").get("mes/source", {}).get("sent"), 60, "the adapter listens")

    def connect(self, name, good, **settings):
        """The edge node's machine works on the order of the same name."""
        self.node_red.edge(name, port=self.broker.port, good=good, **settings)
        self.addCleanup(self.node_red.edge, name, stop=True)
        self.expect(name, good)

    def expect(self, order, good):
        def counts():
            return [int(one["good"]) for one in self.node.hub.records("production_reports").values() if one["order"] == order]
        wait_until(lambda: counts() == [good], 60, lambda: f"{good} good for {order}, not {counts()}: {self.node.story()}")
        self.assertEqual([], [letter["reason"] for letter in self.node.hub.letters().values() if letter["direction"] == "in"])

    def test_restarts_of_the_hub_count_nothing_twice(self):
        self.connect("restarts", 300)
        for good, stop in ((301, self.node.cluster.terminate), (302, self.node.cluster.kill)):
            before = self.node_red.edge("restarts")["rebirths"]
            stop(1)
            self.node.cluster.start_node(1)
            self.node.cluster.wait_ready()
            wait_until(lambda: self.node_red.edge("restarts")["rebirths"] > before, 60, "the hub requests a rebirth")
            self.node_red.edge("restarts", count=good)
            self.expect("restarts", good)

    def test_a_counter_that_overflows_and_is_reset(self):
        self.connect("overflow", 65530)
        for count, total in ((20, 65556), (0, 65556), (3, 65559)):
            self.node_red.edge("overflow", count=count)
            self.expect("overflow", total)

    def test_templates_in_compressed_payloads(self):
        for algorithm in ("DEFLATE", "GZIP"):
            self.connect(algorithm, 5, template=True, algorithm=algorithm)
            self.node_red.edge(algorithm, count=6)
            self.expect(algorithm, 6)


if __name__ == "__main__":
    run_tests(OPTIONS)
