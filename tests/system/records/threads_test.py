"""On which thread a node serves single records (http.network_thread)."""
import os
import unittest
import urllib.request

from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster

from .harness import OPTIONS


def served_on_network_thread(setting: str) -> float:
    """Of 20 writes and 20 reads over one connection."""
    with scratch.directory("threads") as place:
        cluster = Cluster(place, nodes=1, build=OPTIONS.build, options={"http.network_thread": setting})
        try:
            cluster.start()
            cluster.declare("orders")
            client = Client(cluster.endpoints)
            for number in range(20):
                client.put("orders", "A-1", number)
                if client.get("orders", "A-1").json() != number:
                    raise AssertionError(f"write {number} is not what is read")
            client.close()
            with urllib.request.urlopen(f"http://{cluster.endpoint(1)}/metrics") as answer:
                lines = answer.read().decode().splitlines()
        finally:
            cluster.stop()
    return next(float(line.split()[1]) for line in lines if line.startswith("mainstay_http_requests_on_network_thread_total"))


class ThreadsTest(unittest.TestCase):
    def test_always_and_never(self) -> None:
        self.assertGreater(served_on_network_thread("always"), 0)
        self.assertEqual(served_on_network_thread("never"), 0)

    def test_auto_on_one_processor(self) -> None:
        allowed = os.sched_getaffinity(0)
        self.addCleanup(os.sched_setaffinity, 0, allowed)
        os.sched_setaffinity(0, {min(allowed)})
        self.assertGreater(served_on_network_thread("auto"), 0)
