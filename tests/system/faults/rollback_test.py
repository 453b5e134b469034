"""Three real daemons after routine actions of operators: a restored copy of a data directory, an old disk, new addresses.

    python3 -m tests.system.faults.rollback_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import shutil
import signal
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import PATIENT_ELECTIONS, Cluster
from tests.system.lab.process import SLOWNESS, Process, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
PATIENCE = 60 * SLOWNESS
EXIT_CONFLICT = 4
EXIT_START_OVER = 75


class RollbackTest(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(scratch.make("rollback"))
        self.addCleanup(scratch.remove, self.directory)
        self.cluster = Cluster(self.directory, build=OPTIONS.build, options=PATIENT_ELECTIONS, token="first-token-of-the-rollback-test")
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.cluster.declare("orders")

    def data(self, node):
        return self.cluster.node_directory(node) / "data"

    def ask(self, node, method, path, body=None, token=None):
        headers = {"Authorization": f"Bearer {token or self.cluster.token}"}
        return Client([self.cluster.endpoint(node)]).request(method, path, body, headers)

    def write(self, node, key):
        self.assertEqual(201, self.ask(node, "PUT", f"/v1/collections/orders/records/{key}", "{}").status)

    def read(self, node, key):
        return self.ask(node, "GET", f"/v1/collections/orders/records/{key}").status

    def take_copy(self, node):
        self.cluster.terminate(node)
        shutil.copytree(self.data(node), self.directory / f"copy{node}")
        self.cluster.start_node(node)
        self.cluster.wait_ready()

    def restore_copy(self, node):
        shutil.rmtree(self.data(node))
        shutil.copytree(self.directory / f"copy{node}", self.data(node))

    def wait_until_voter(self, node):
        """Restarts the node after exit code 75, as systemd does."""
        def votes():
            process = self.cluster.processes[node]
            if not process.running():
                self.assertEqual(EXIT_START_OVER, process.popen.returncode, process.log_tail())
                self.cluster.start_node(node)
            view = self.cluster.view(node)
            return view and self.cluster.ready(node) and any(
                (member["incarnation"], member["role"]) == (view["incarnation"], "voter") for member in view["members"])
        wait_until(votes, PATIENCE, f"node {node} is a voter")

    def test_a_rolled_back_follower_rejoins_by_itself(self):
        self.take_copy(3)
        self.cluster.run_tool("transfer", "--to", 1)
        self.write(3, "after-the-copy")
        self.cluster.kill(3)
        self.restore_copy(3)
        self.cluster.start_node(3)
        self.wait_until_voter(3)
        self.assertEqual(200, self.read(3, "after-the-copy"))

    def test_a_replaced_disk_that_returns_rejoins_by_itself(self):
        self.take_copy(3)
        self.cluster.terminate(3)
        shutil.rmtree(self.data(3))
        self.cluster.start_node(3)
        self.wait_until_voter(3)
        self.write(3, "on-the-empty-disk")
        self.cluster.terminate(3)
        self.restore_copy(3)
        self.cluster.start_node(3)
        self.wait_until_voter(3)
        self.assertEqual(200, self.read(3, "on-the-empty-disk"))

    def lose_a_write(self):
        """Nodes 2 and 3 go on from copies that lack a write, and then node 1 returns with it."""
        for node in (2, 3):
            self.take_copy(node)
        self.write(1, "lost")
        self.write(1, "last")
        for node in (1, 2, 3):
            self.cluster.kill(node)
        for node in (2, 3):
            self.restore_copy(node)
            self.cluster.start_node(node)
        wait_until(lambda: self.cluster.ready(2) and self.cluster.ready(3), PATIENCE, "nodes 2 and 3 serve")
        self.write(2, "later")
        self.cluster.start_node(1)
        wait_until((self.data(1) / "lost-writes.txt").exists, PATIENCE, "node 1 marks its data")

    def test_lost_writes_are_reported_and_can_be_recovered(self):
        reader = self.cluster.make_token("reader")
        self.lose_a_write()
        self.cluster.terminate(1)
        self.cluster.start_node(1)
        wait_until(lambda: b"\nmainstay_lost_writes 1" in self.ask(1, "GET", "/metrics", token=reader).body, PATIENCE, "the metric")
        self.assertEqual([503, 404], [self.read(1, "lost"), self.read(2, "lost")])
        doctor = json.loads(self.cluster.run_tool("doctor", "--json", "--interval", "100ms", check=False).stdout)
        conditions = [finding["condition"] for finding in doctor["findings"]]
        self.assertEqual("lost-writes", conditions[0])
        self.assertNotIn("replica-differs", conditions)

        # The procedure of docs/troubleshooting.md.
        self.cluster.terminate(1)
        key, repository, port = self.directory / "recovery.key", self.directory / "rescued", free_ports(1)[0]
        recipient = json.loads(self.cluster.run_tool("backup", "keygen", "--out", key, "--json"))["recipient"]
        self.cluster.run_tool("backup", "rescue", self.data(1), "--to", repository, "--recipient", recipient)
        tool = ["env", f"MAINSTAY_TOKEN={self.cluster.token}", self.cluster.tool]
        copy = Process([*tool, "restore", "open", "--from", repository, "--identity", key, "--listen", f"127.0.0.1:{port}"],
                       self.directory / "open.log")
        self.addCleanup(copy.end)
        self.addCleanup(copy.signal, signal.SIGINT)
        get = [*tool, "--endpoint", f"http://127.0.0.1:{port}", "get", "orders", "lost"]
        wait_until(lambda: subprocess.run(get, capture_output=True, check=False).returncode == 0, PATIENCE, copy.log_tail)
        shutil.rmtree(self.data(1))
        self.cluster.start_node(1)
        self.wait_until_voter(1)
        self.assertEqual(200, self.read(1, "later"))

    def test_all_nodes_move_to_new_addresses(self):
        self.cluster.stop()
        for node in self.cluster.ids:
            self.cluster.set_ports(node, *free_ports(2))
        for node in self.cluster.ids:
            self.cluster.write_configuration(node)
            self.cluster.start_node(node)
            wait_until(lambda: (self.cluster.view(node) or {}).get("members"), PATIENCE, f"node {node} has read its stored addresses")
        self.cluster.wait_ready()
        wanted = [(f"127.0.0.1:{self.cluster.peer_port(node)}", self.cluster.endpoint(node)) for node in self.cluster.ids]
        wait_until(lambda: [(one["peer_address"], one["api_address"]) for one in self.cluster.view(1)["members"]] == wanted,
                   PATIENCE, "the new addresses are stored")

    def test_harmful_membership_changes_are_conflicts(self):
        wrong = self.cluster.run_tool("member", "add", 2, f"127.0.0.1:{free_ports(1)[0]}", self.cluster.endpoint(2), check=False)
        self.assertEqual(EXIT_CONFLICT, wrong.returncode, wrong.stderr)
        self.cluster.run_tool("transfer", "--to", 1)
        self.cluster.kill(3)
        wait_until(lambda: not self.cluster.view(1)["members"][2]["connected"] and self.cluster.ready(1), PATIENCE, "node 3 is missed")
        for flags in (["--dry-run"], []):
            removal = self.cluster.run_tool("member", "remove", 2, *flags, check=False)
            self.assertEqual(EXIT_CONFLICT, removal.returncode, removal.stderr)
            self.assertIn("not responding: node 3", removal.stderr)


if __name__ == "__main__":
    run_tests(OPTIONS)
