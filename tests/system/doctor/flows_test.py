"""The integration hub in trouble on real daemons: what `mainstay doctor` and `mainstay flow status` say at any node, and that a node
stops in time although its adapters hang.

    python3 -m tests.system.doctor.flows_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import shutil
import socket
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
STOP_SECONDS_MAX = 5.0

MAPPINGS = {
    "in.json": {"mapping": "in", "version": 1, "records": [{"collection": "things", "key": "/id", "value": {"id": "/id"}}]},
    "out.json": {"mapping": "out", "version": 1,
                 "effects": [{"type": "thing", "key": {"$format": "thing/{/id}"}, "subject": "/id", "document": {"id": "/id"}}]},
}

# Its counterpart takes the connection and says nothing, for longer than anybody waits.
HANGS = """kind = "http"
heartbeat = "200ms"
[settings]
url = "http://127.0.0.1:{port}"
[[settings.poll]]
type = "thing"
path = "/things"
paging = "none"
[source]
poll = "100ms"
types = {{thing = {{mapping = "in.json", messages = "events"}}}}
[effects]
call_timeout = "60s"
"""

# Nobody listens there.
REFUSED = """kind = "http"
heartbeat = "200ms"
[settings]
url = "http://127.0.0.1:{port}"
[[settings.out]]
type = "thing"
path = "/told/{{key}}"
lookup = "/told/{{key}}"
[effects]
settle = "200ms"
breaker_failures = 2
breaker_pause = "300ms"
backoff_min = "20ms"
backoff_max = "100ms"
attempts_max = 100000
[[export]]
collection = "things"
mapping = "out.json"
"""

FILES = """kind = "file"
heartbeat = "200ms"
[settings]
directory = "{directory}"
arrival = "rename"
done_directory = "done"
[[settings.in]]
type = "thing"
pattern = "*.json"
format = "json"
[source]
poll = "50ms"
types = {{thing = {{mapping = "in.json", messages = "events"}}}}
"""


class FlowsTest(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(scratch.make("doctor-flows"))
        self.addCleanup(scratch.remove, self.directory)
        self.adapters = self.directory / "adapters"
        self.adapters.mkdir()
        for name, mapping in MAPPINGS.items():
            (self.adapters / name).write_text(json.dumps(mapping), encoding="utf-8")

    def define(self, name, text, **values):
        (self.adapters / f"{name}.toml").write_text(text.format(**values), encoding="utf-8")

    def start(self, nodes=3, elsewhere=None, environment=None):
        """`elsewhere`: where the last node has its definitions. `environment` of lab daemons."""
        self.cluster = Cluster(self.directory / "cluster", nodes=nodes, build=OPTIONS.build, environment=environment,
                               options={"http.connections_max": 500, "adapters.directory": str(self.adapters)})
        self.addCleanup(self.cluster.stop)
        if elsewhere:
            self.cluster.prepare()
            self.cluster.write_configuration(nodes, {"adapters.directory": str(elsewhere)})
        self.cluster.start()
        self.cluster.declare("things")
        self.client = Client(self.cluster.endpoints)
        self.addCleanup(self.client.close)

    def findings(self):
        """{(condition, subject): evidence}"""
        run = self.cluster.run_tool("doctor", "--json", "--interval", "100ms", check=False)
        self.assertIn(run.returncode, (0, 1), run.stderr)
        return {(each["condition"], each["subject"]): each["evidence"] for each in json.loads(run.stdout)["findings"]}

    def wait_finding(self, condition, adapter):
        return wait_until(lambda: self.findings().get((condition, f"adapter {adapter}")), 40, f"{condition} of {adapter}")

    def paths(self, node, adapter):
        answer = Client([self.cluster.endpoint(node)]).request("GET", f"/v1/adapters/{adapter}?level=local")
        return {path["path"]: path for path in answer.json()["paths"]} if answer.status == 200 else {}

    def silent_port(self):
        listener = socket.socket()
        listener.bind(("127.0.0.1", 0))
        listener.listen(100)
        self.addCleanup(listener.close)
        return listener.getsockname()[1]

    def test_each_trouble_of_a_flow_is_named_and_nothing_else(self):
        files = self.directory / "files"
        (files / "in").mkdir(parents=True)
        self.define("files", FILES, directory=files)
        self.start()
        wait_until(lambda: self.paths(1, "files").get("source", {}).get("sent"), 20, "a heartbeat of the healthy adapter")
        wait_until(lambda: not self.findings(), 20, "nothing to find")

        (files / "in" / "bad.json").write_text("{no json", encoding="utf-8")
        self.assertIn("1 dead letter is waiting", self.wait_finding("dead-letters", "files"))
        letters = self.client.request("GET", "/v1/adapters/files/letters").json()["letters"]
        self.cluster.run_tool("flow", "discard", "files", letters[0]["letter"])
        self.cluster.run_tool("flow", "pause", "files")
        self.assertEqual("an operator paused the adapter", self.wait_finding("adapter-paused", "files"))
        self.cluster.run_tool("flow", "resume", "files")
        wait_until(lambda: not self.findings(), 30, "nothing to find again")

    def test_a_removed_adapter_is_reported_until_it_is_forgotten_and_can_return(self):
        files = self.directory / "files"
        (files / "in").mkdir(parents=True)
        self.define("files", FILES, directory=files)
        self.start(1)
        wait_until(lambda: self.paths(1, "files").get("source", {}).get("sent"), 20, "a heartbeat")
        self.assertIn("is still defined", self.cluster.run_tool("flow", "forget", "files", check=False).stderr)
        (self.adapters / "files.toml").unlink()
        self.wait_finding("definition-removed", "files")
        wait_until(lambda: b'mainstay_finding{code="definition-removed"' in self.client.request("GET", "/metrics").body, 30, "the metric")
        self.cluster.run_tool("flow", "forget", "files")
        self.assertNotIn("adapter files", [subject for _, subject in self.findings()])
        self.assertEqual([], self.client.request("GET", "/v1/adapters").json()["adapters"])
        self.assertEqual(404, self.client.request("GET", "/v1/adapters/files").status)
        (files / "in" / "late.json").write_text('{"id": "late"}', encoding="utf-8")
        self.define("files", FILES, directory=files)
        wait_until(lambda: self.client.request("GET", "/v1/collections/things/records/late").status == 200, 40, "the waiting file")

    def test_a_removed_node_defines_nothing(self):
        (self.directory / "files/in").mkdir(parents=True)
        self.define("files", FILES, directory=self.directory / "files")
        own = shutil.copytree(self.adapters, self.directory / "own")
        (self.adapters / "files.toml").unlink()
        self.start(elsewhere=own)
        wait_until(lambda: self.paths(1, "files").get("source", {}).get("sent"), 20, "a heartbeat")
        self.cluster.kill(3)
        self.assertIn("is still defined", self.cluster.run_tool("flow", "forget", "files", check=False).stderr)
        self.cluster.run_tool("member", "remove", 3)
        self.wait_finding("definition-removed", "files")
        self.cluster.run_tool("flow", "forget", "files")

    def test_nodes_that_define_an_adapter_differently(self):
        (self.directory / "files").mkdir()
        self.define("files", FILES, directory=self.directory / "files")
        other = self.directory / "other"
        shutil.copytree(self.adapters, other)
        definition = other / "files.toml"
        definition.write_text(definition.read_text(encoding="utf-8").replace('poll = "50ms"', 'poll = "60ms"'), encoding="utf-8")
        self.start(elsewhere=other)
        self.assertIn("is on node 3", self.wait_finding("definitions-differ", "files"))

    def test_an_effect_that_has_waited_for_long(self):
        """The node judges by the cluster time, which advances by eleven minutes during a restart."""
        self.define("refused", REFUSED, port=free_ports(1)[0])
        self.start(nodes=1, environment={"LAB_CLOCK_AHEAD_MS": str(-11 * 60 * 1000)})
        self.client.put("things", "A", {"id": "A"})
        wait_until(lambda: self.client.request("GET", "/v1/adapters/refused").json().get("out", {}).get("pending"), 20, "a pending effect")
        self.assertNotIn(("lane-stuck", "adapter refused"), self.findings())
        self.cluster.terminate(1)
        self.cluster.environment = {}
        self.cluster.start_node(1)
        self.cluster.wait_ready()
        self.assertIn("1 outbound operation is pending", self.wait_finding("lane-stuck", "refused"))

    def test_breakers_and_heartbeats_show_at_every_node(self):
        self.define("refused", REFUSED, port=free_ports(1)[0])
        self.start()
        self.client.put("things", "A", {"id": "A"})
        self.assertIn("too many failed in a row", self.wait_finding("counterpart-left-alone", "refused"))
        for node in self.cluster.ids:
            wait_until(lambda at=node: "open" in [path.get("breaker") for path in self.paths(at, "refused").values()], 10,
                       f"the open breaker at node {node}")
        self.assertIn("open", self.cluster.run_tool("flow", "status"))
        # The lane without a thing to tell beats on, the other one waits for its counterpart.
        evidence = self.wait_finding("heartbeat-overdue", "refused")
        self.assertIn("lane-", evidence)
        self.assertFalse(self.paths(1, "refused")["export"]["overdue"])

    def test_an_adapter_whose_only_node_is_down(self):
        home = self.directory / "files"
        home.mkdir()
        self.cluster = Cluster(self.directory / "cluster", build=OPTIONS.build, options={"http.connections_max": 500})
        self.addCleanup(self.cluster.stop)
        self.cluster.prepare()
        self.define("files", FILES, directory=home)
        self.cluster.write_configuration(3, {"adapters.directory": str(self.adapters)})
        self.cluster.start()
        # Only node 3 knows of this adapter, and another one leads.
        client = Client(self.cluster.endpoints)
        self.addCleanup(client.close)
        wait_until(lambda: client.request("POST", "/v1/cluster/transfer", '{"to":1}') and self.cluster.leader() == 1, 20, "node 1 leads")
        wait_until(lambda: self.paths(1, "files"), 20, "the adapter at node 3")
        self.cluster.kill(3)
        self.assertIn("node 3, which is down", self.wait_finding("adapter-without-node", "files"))

    def test_a_worker_that_hangs_shows_and_does_not_hold_its_node_up(self):
        self.define("hangs", HANGS, port=self.silent_port())
        self.start()
        evidence = self.wait_finding("heartbeat-overdue", "hangs")
        self.assertRegex(evidence, r"source: the last heartbeat \(test message\) that arrived is \d+ s old")
        node = wait_until(lambda: json.loads(self.cluster.run_tool("flow", "status", "hangs", "--json"))["node"], 10, "its node")
        log = self.cluster.node_directory(node) / "mainstayd.log"
        began = time.monotonic()
        self.assertEqual(0, self.cluster.terminate(node, seconds=20))
        self.assertLess(time.monotonic() - began, STOP_SECONDS_MAX)
        self.assertIn("'hangs' is still busy and did not stop in time", log.read_text(encoding="utf-8"))
        # Another node takes it over meanwhile.
        other = wait_until(lambda: (found := self.adapter("hangs")["node"]) != node and found, 15, "another node")
        self.assertIn(other, self.cluster.ids)

    def test_a_node_without_a_quorum_stops_cleanly(self):
        (self.directory / "files" / "in").mkdir(parents=True)
        self.define("files", FILES, directory=self.directory / "files")
        self.start()
        wait_until(lambda: self.paths(1, "files"), 20, "the adapter to run")
        last, *others = self.cluster.ids
        for node in others:
            self.cluster.kill(node)
        began = time.monotonic()
        # The node tries to record that it drains, which cannot be committed.
        self.assertEqual(0, self.cluster.terminate(last, seconds=20))
        self.assertLess(time.monotonic() - began, STOP_SECONDS_MAX)
        _, received, stop = self.cluster.processes[last].log_tail(1000).partition("received SIGTERM, shutting down")
        self.assertTrue(received)
        self.assertNotIn("did not stop", stop)
        self.assertRegex(stop, r"mainstayd +stopped\n$")

    def adapter(self, name):
        return self.client.request("GET", f"/v1/adapters/{name}").json()


if __name__ == "__main__":
    run_tests(OPTIONS)
