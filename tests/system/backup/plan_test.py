"""All nodes restore from one plan and form a cluster. A node with other data, or one that uses the plan again, is no founder.

    python3 -m tests.system.backup.plan_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import shutil
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")


class PlanTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("plan"))
        self.addCleanup(scratch.remove, self.place)
        self.cluster = Cluster(self.place / "cluster", build=OPTIONS.build)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.recipient = self.cluster.run_tool("backup", "keygen", "--out", self.place / "key").strip()

    def data(self, node):
        return self.cluster.node_directory(node) / "data"

    def write_and_rescue(self, key):
        """Stops the cluster."""
        client = Client([self.cluster.endpoint(1)])
        self.assertEqual(client.put("parts", key, {}).status, 201)
        for node in self.cluster.ids:
            self.cluster.kill(node)
        return json.loads(self.cluster.run_tool("backup", "rescue", self.data(1), "--to", self.place / "backups",
                                                "--recipient", self.recipient, "--json"))

    def restore(self, command, node, *arguments):
        return json.loads(self.cluster.run_tool("restore", command, "--from", self.place / "backups", "--identity", self.place / "key",
                                                "--config", self.cluster.node_directory(node) / "mainstayd.toml", "--json", *arguments))

    def restore_and_start(self, node, plan="plan.json"):
        shutil.rmtree(self.data(node))
        self.restore("cluster", node, "--plan-file", self.place / plan)
        self.cluster.start_node(node)

    def wait_for_voters(self):
        """Returns their incarnations."""
        def voters():
            views = [self.cluster.view(node) if self.cluster.ready(node) else None for node in self.cluster.ids]
            own = [view and (view["incarnation"], "voter") for view in views]
            agree = all(view and [(member["incarnation"], member["role"]) for member in view["members"]] == own for view in views)
            return agree and [incarnation for incarnation, _ in own]
        return wait_until(voters, 60 * SLOWNESS, "three ready voters")

    def test_nodes_with_equal_data_form_a_cluster_once(self):
        self.cluster.declare("parts")
        older = self.write_and_rescue("first")
        for node in self.cluster.ids:
            self.cluster.start_node(node)
        self.cluster.wait_ready(60 * SLOWNESS)
        self.write_and_rescue("second")
        plan = self.restore("plan", 1, "--out", self.place / "plan.json")
        (self.place / "edited.json").write_text(json.dumps({**plan, "set": older["set"], "entry": older["entry"]}), encoding="utf-8")

        self.restore_and_start(1)
        self.restore_and_start(2)
        self.restore_and_start(3, "edited.json")
        wait_until(lambda: "with node 3, because their restored data differs" in self.cluster.processes[1].log_tail(100),
                   30 * SLOWNESS, "node 1 rejects node 3")
        self.assertEqual([self.cluster.ready(node) for node in self.cluster.ids], 3 * [False])
        wait_until(lambda: b"node 3 (its restored data differs) to form the restored cluster"
                   in Client([self.cluster.endpoint(1)]).request("GET", "/readyz").body, 30 * SLOWNESS, "/readyz names node 3")

        self.cluster.kill(3)
        self.restore_and_start(3)
        founders = self.wait_for_voters()
        client = Client(self.cluster.endpoints)
        self.assertEqual(client.cluster()["cluster"], plan["new_cluster"])
        self.assertEqual(client.put("parts", "third", {}).status, 201)
        for node in self.cluster.ids:
            # Followers must forward writes to the leader's real incarnation, not to its placeholder.
            self.assertEqual(Client([self.cluster.endpoint(node)]).put("parts", "third", {"node": node}).status, 200)
            metrics = Client([self.cluster.endpoint(node)]).request("GET", "/metrics").body
            self.assertIn(b"\nmainstay_snapshots_installed_total 0\n", metrics)

        # Node 1 has formed the cluster. It must neither do so again nor return as the same member.
        # The tool refuses a plan that is marked as used, so this takes a copy, and removes the marker from the repository.
        (self.place / "backups" / f"plan-{plan['new_cluster']}.used").unlink()
        self.cluster.kill(1)
        shutil.copy(self.place / "plan.json", self.place / "copy.json")
        self.restore_and_start(1, "copy.json")
        members = self.wait_for_voters()
        self.assertNotEqual(members[0], founders[0])
        self.assertEqual(members[1:], founders[1:])
        for node in self.cluster.ids:
            self.assertEqual(sorted(Client([self.cluster.endpoint(node)]).list_all("parts")), ["first", "second", "third"])


if __name__ == "__main__":
    run_tests(OPTIONS)
