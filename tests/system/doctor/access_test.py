"""What the nodes' access tests do to the external systems: they connect, but they do not log in.

    python3 -m tests.system.doctor.access_test --build DIR
"""
import argparse
import contextlib
import json
import pathlib
import socket
import threading
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
MAPPING = {"mapping": "in", "version": 1, "records": [{"collection": "things", "key": "/id", "value": {"id": "/id"}}]}
SOURCE = '[source]\npoll = "1s"\ntypes = {{thing = {{mapping = "in.json", messages = "events"}}}}\n'
DEFINITIONS = {
    "erp": 'kind = "http"\n[settings]\nurl = "http://127.0.0.1:{port}"\nuser = "hub"\npassword_file = "password"\n'
           '[[settings.poll]]\ntype = "thing"\npath = "/things"\npaging = "none"\n' + SOURCE,
    "press": 'kind = "mqtt"\n[settings]\nhost = "127.0.0.1"\nport = {port}\n'
             '[[settings.reports]]\ntype = "thing"\ntopic = "things"\nid = "/id"\nacknowledge_topic = "acks"\n' + SOURCE,
}


class Listener:
    """Records the first bytes of each connection, and closes it."""

    def __init__(self):
        self.socket, self.received = socket.create_server(("127.0.0.1", 0)), []
        self.port = self.socket.getsockname()[1]
        threading.Thread(target=self._serve, daemon=True).start()

    def _serve(self):
        with contextlib.suppress(OSError):
            while True:
                with self.socket.accept()[0] as connection:
                    self.received.append(connection.recv(100))


class AccessTest(unittest.TestCase):
    def test_a_spare_node_sends_nothing_and_is_named_if_it_alone_fails(self):
        directory = pathlib.Path(scratch.make("doctor-access"))
        self.addCleanup(scratch.remove, directory)
        cluster = Cluster(directory / "cluster", build=OPTIONS.build, options={"adapters.directory": "unused"})
        self.addCleanup(cluster.stop)
        cluster.prepare()
        servers = {node: Listener() for node in (1, 2)}
        for server in servers.values():
            self.addCleanup(server.socket.close)
        ports = {1: servers[1].port, 2: servers[2].port, 3: free_ports(1)[0]}
        for node in cluster.ids:
            own = directory / f"adapters-{node}"
            own.mkdir()
            (own / "in.json").write_text(json.dumps(MAPPING), encoding="utf-8")
            (own / "password").write_text("secret", encoding="utf-8")
            cluster.write_configuration(node, {"adapters.directory": str(own)})
        cluster.start()

        def define(node):
            for name, text in DEFINITIONS.items():
                (directory / "draft").write_text(text.format(port=ports[node]), encoding="utf-8")
                (directory / "draft").rename(directory / f"adapters-{node}/{name}.toml")

        def holders():
            return [json.loads(line)["node"] for line in cluster.run_tool("flow", "status", "--json", check=False).stdout.splitlines()]

        def blamed():
            findings = json.loads(cluster.run_tool("doctor", "--json", check=False).stdout)["findings"]
            return {one["subject"]: one["evidence"] for one in findings if one["condition"] == "node-cannot-run"}

        define(1)
        wait_until(lambda: holders() == [1, 1], 30 * SLOWNESS, "node 1 runs both adapters")
        define(2)
        define(3)
        wait_until(lambda: len(blamed()) == 2, 70 * SLOWNESS, "both adapters have the finding")
        for name in DEFINITIONS:
            self.assertRegex(blamed()[f"adapter {name}"], f"^node 3 cannot run adapter {name}: .*:{ports[3]} cannot be reached")
        self.assertEqual([1, 1], holders())
        self.assertEqual({b""}, set(servers[2].received))


if __name__ == "__main__":
    run_tests(OPTIONS)
