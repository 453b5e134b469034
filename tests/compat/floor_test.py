"""A cluster below the floor serves nothing until a quorum of its nodes has raised the cluster version.

    python3 -m tests.compat.floor_test --build DIR
"""
from contextlib import closing

from tests.compat.plant_test import StoredPlantCase
from tests.compat.releases import CLUSTER_VERSION, FLOOR
from tests.system.flows import harness
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

RELEASE = "0.7.0"
PATIENCE = 60 * SLOWNESS
RECORD = "/v1/collections/machines/records/M%2F1"


class FloorTest(StoredPlantCase):
    def check_serves_nothing(self, cluster, node):
        with closing(cluster.client([node], timeout=PATIENCE)) as client:
            self.assertEqual(200, client.request("GET", "/livez").status)
            self.assertEqual(503, client.request("GET", "/readyz").status)
            for method, path, body in (("GET", RECORD, None), ("GET", f"{RECORD}?level=local", None),
                                       ("PUT", RECORD, '{"name":"AB-2"}'), ("GET", "/v1/collections", None)):
                answer = client.request(method, path, body, deadline=PATIENCE)
                self.assertEqual(503, answer.status, f"{method} {path}")
                self.assertIn(f"cluster version {FLOOR}", answer.body.decode(), f"{method} {path}")

    def test_one_node_waits_and_a_quorum_raises_the_version(self):
        factory = self.unpacked(RELEASE)
        cluster = factory.cluster
        cluster.prepare()
        cluster.start_node(1)
        wait_until(lambda: (cluster.view(1) or {}).get("cluster_version") == CLUSTER_VERSION[RELEASE], PATIENCE, "the stored version")
        self.check_serves_nothing(cluster, 1)

        cluster.start_node(2)
        wait_until(lambda: cluster.ready(1) and cluster.ready(2), PATIENCE, "two ready nodes")
        self.assertEqual([FLOOR, FLOOR], [cluster.view(node)["cluster_version"] for node in (1, 2)])

        cluster.start_node(3)
        cluster.wait_ready(PATIENCE)
        self.check_holds(factory)

    def test_a_node_refuses_peers_of_an_earlier_release(self):
        """The lab daemon stands in for that release. A rollout of container images therefore stops at the first node."""
        cluster = Cluster(self.enterContext(scratch.directory("floor")), build=harness.OPTIONS.build, environment={})
        self.addCleanup(cluster.stop)
        cluster.start()
        for node in cluster.ids:
            cluster.terminate(node)
        cluster.node_environment = dict.fromkeys((1, 2), {"LAB_RELEASE": RELEASE})
        for node in cluster.ids:
            cluster.start_node(node)
        wait_until(lambda: f"the peer runs release {RELEASE}" in cluster.processes[3].log_tail(200), PATIENCE, "the refusal")
        self.assertFalse(cluster.ready(3))


if __name__ == "__main__":
    harness.main()
