"""Real daemons in trouble, and what `mainstay doctor` says about each; silent while nothing is wrong. And `mainstay debug bundle`
beside running and dead nodes.

    python3 -m tests.system.doctor.doctor_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import re
import resource
import socket
import subprocess
import threading
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.damage import damage
from tests.system.lab.findings import MACHINE_FINDINGS, is_settled
from tests.system.lab.process import can_trace, wait_until

OPTIONS = argparse.Namespace(build="build")
BUNDLE_SECONDS_MAX = 10.0


class DoctorCase(unittest.TestCase):
    """A fresh cluster of three a test."""

    environment = None  # of lab daemons

    def setUp(self):
        self.directory = scratch.make("doctor")
        self.others = []
        # Fewer clients than files may be open anywhere.
        self.cluster = Cluster(f"{self.directory}/cluster", build=OPTIONS.build,
                               options={"auth.enabled": False, "http.connections_max": 500}, environment=self.environment)
        self.cluster.start()

    def tearDown(self):
        for cluster in [self.cluster, *self.others]:
            cluster.stop()
        scratch.remove(self.directory)

    def configuration(self, node):
        return str(self.cluster.node_directory(node) / "mainstayd.toml")

    def run_doctor(self, *words, interval="1s"):
        run = self.cluster.run_tool("doctor", "--json", "--interval", interval, *words, check=False)
        self.assertIn(run.returncode, (0, 1), run.stderr)
        return json.loads(run.stdout), run.returncode

    def conditions(self, *words, **more):
        """{condition: first evidence} of the findings."""
        found = {}
        document, code = self.run_doctor(*words, **more)
        for finding in document["findings"]:
            self.assertTrue(finding["mend"] and finding["risk"] and finding["subject"], finding)
            found.setdefault(finding["condition"], finding["evidence"])
        worst = {finding["severity"] for finding in document["findings"]} - {"note"}
        self.assertEqual(code, 1 if worst else 0, document)
        return found

    def wait_settled(self):
        self.cluster.wait_ready()
        wait_until(lambda: is_settled([self.cluster.view(node) for node in self.cluster.ids]), 30, "three voters with one leader")

    def assert_healthy(self):
        self.wait_settled()
        self.expect([])

    def expect(self, expected, *words):
        """One run of doctor reports exactly these findings."""
        found = self.conditions(*words)
        self.assertEqual(set(expected), set(found) - MACHINE_FINDINGS, found)
        return found


class DoctorTest(DoctorCase):
    def test_silent_about_a_healthy_cluster(self):
        self.assert_healthy()
        words = [word for node in self.cluster.ids for word in ("--config", self.configuration(node))]
        run = self.cluster.run_tool("doctor", *words, check=False)
        self.assertEqual(("", "", 0), (run.stdout, run.stderr, run.returncode))

    def test_nodes_that_are_down(self):
        self.assert_healthy()
        leader = self.cluster.leader()
        first, last = (node for node in self.cluster.ids if node != leader)
        self.cluster.kill(first)
        wait_until(lambda: not any(member["connected"] for node in (leader, last) for member in self.cluster.view(node)["members"]
                                   if member["id"] == first), 20, "the others have lost their connections")
        found = self.expect(["one-failure-from-no-quorum", "unreachable-node", "not-running"], "--config", self.configuration(first))
        self.assertIn("2 of 3 voters are up", found["one-failure-from-no-quorum"])
        self.cluster.kill(leader)
        wait_until(lambda: self.cluster.view(last)["leader"] is None, 10, "no leader")
        found = self.conditions()
        self.assertEqual({"no-quorum", "unreachable-node"}, set(found) - {"leader-flapping", "not-ready"} - MACHINE_FINDINGS, found)
        self.cluster.kill(last)
        self.expect(["nobody-answers"])

    def test_a_node_that_hangs(self):
        self.assert_healthy()
        self.cluster.hang(2)
        wanted = {"one-failure-from-no-quorum", "unreachable-node", "directory-locked"}
        wait_until(lambda: wanted <= set(self.conditions("--config", self.configuration(2))), 30, wanted)
        found = self.conditions("--config", self.configuration(2))
        self.assertIn("(mainstayd)", found["directory-locked"])
        self.cluster.resume(2)

    def test_a_drain_that_nobody_ended_and_a_learner_that_never_comes(self):
        self.assert_healthy()
        self.cluster.run_tool("drain", 2)
        wait_until(lambda: set(self.conditions()) == {"forgotten-drain"}, 30, "the drain alone")
        self.cluster.terminate(2)
        self.cluster.start_node(2)
        self.cluster.wait_ready()
        self.assert_healthy()
        self.cluster.run_tool("member", "add", 4, "127.0.0.1:9", "127.0.0.1:9", "--incarnation", 7)
        found = self.expect(["learner-stuck", "unreachable-node"])
        self.assertIn("the leader has no connection to 127.0.0.1:9", found["learner-stuck"])
        self.cluster.run_tool("member", "remove", 4)
        self.assert_healthy()

    def test_a_disk_below_its_reserve(self):
        self.assert_healthy()
        self.cluster.terminate(3)
        self.cluster.write_configuration(3, {"storage.free_min": "10000TiB"})
        self.cluster.start_node(3)
        wait_until(lambda: (self.cluster.view(3) or {}).get("disk_low"), 20, "a low disk")
        wait_until(lambda: set(self.conditions()) == {"disk-low"}, 20, "disk-low alone")

    def test_two_clusters_mixed_up(self):
        self.assert_healthy()
        other = Cluster(f"{self.directory}/other", nodes=1, build=OPTIONS.build, options={"auth.enabled": False})
        self.others.append(other)
        other.start()
        endpoints = [word for endpoint in [*self.cluster.endpoints, *other.endpoints] for word in ("--endpoint", endpoint)]
        found = self.conditions(*endpoints)
        self.assertIn("wrong-cluster", found)
        self.assertIn("this node belongs to cluster", found["wrong-cluster"])
        found = self.conditions("--config", other.node_directory(1) / "mainstayd.toml")
        self.assertIn("belongs to cluster", found["directory-of-another-cluster"])

    def test_a_cluster_that_is_not_complete_yet(self):
        other = Cluster(f"{self.directory}/other", build=OPTIONS.build)
        self.others.append(other)
        other.prepare()
        other.start_node(1)
        wait_until(lambda: "not-formed" in self.conditions("--endpoint", other.endpoint(1)), 20, "a node that waits for the others")

    def test_a_node_that_was_removed_and_runs_on(self):
        self.assert_healthy()
        endpoints = [word for endpoint in self.cluster.endpoints for word in ("--endpoint", endpoint)]
        self.cluster.run_tool("member", "remove", 3)
        wanted = {"not-a-member", "even-voters", "one-failure-from-no-quorum"}
        wait_until(lambda: wanted <= set(self.conditions(*endpoints)), 20, wanted)

    def test_a_node_whose_certificates_are_of_another_authority(self):
        self.assert_healthy()
        self.cluster.terminate(3)
        home = self.cluster.directory / "strangers"
        self.cluster.run_tool("certs", "init-ca", "--directory", home, "--cluster", "lab")
        self.cluster.run_tool("certs", "node", 3, "--directory", home, "--cluster", "lab", "--host", "127.0.0.1")
        self.cluster.write_configuration(3, {"tls.ca": str(home / "ca.pem"), "tls.certificate": str(home / "node-3.pem"),
                                             "tls.key": str(home / "node-3.key")})
        self.cluster.start_node(3)
        wanted = {"stuck-peer", "strangers-at-the-door", "not-ready"}
        wait_until(lambda: wanted <= set(self.conditions()), 30, wanted)

    def wait_condition_while(self, disturb, condition):
        """`disturb(client)` again and again, for as long as doctor does not see it."""
        enough = threading.Event()

        def go_on():
            client = Client(self.cluster.endpoints)
            while not enough.is_set():
                disturb(client)
            client.close()
        disturber = threading.Thread(target=go_on)
        disturber.start()
        try:
            wait_until(lambda: condition in self.conditions(interval="3s"), 40, condition)
        finally:
            enough.set()
            disturber.join()

    def test_leadership_that_does_not_stay(self):
        self.assert_healthy()
        self.wait_condition_while(lambda client: client.request("POST", "/v1/cluster/transfer", "{}"), "leader-flapping")

    def test_writes_whose_outcome_nobody_knows(self):
        self.assert_healthy()
        self.cluster.declare("orders")
        leader = self.cluster.leader()

        def write_while_the_others_are_frozen(client):
            others = [node for node in self.cluster.ids if node != leader]
            for node in others:
                self.cluster.hang(node)
            Client([self.cluster.endpoint(leader)]).put("orders", "a", 1, Mainstay_Deadline_Ms="200")
            for node in others:
                self.cluster.resume(node)
            wait_until(lambda: client.put("orders", "a", 2).status < 300, 10, "a write")
        self.wait_condition_while(write_while_the_others_are_frozen, "writes-unknown")

    def test_more_writes_than_a_node_can_hold_back(self):
        self.assert_healthy()
        self.cluster.declare("orders")
        for node in (2, 3):
            self.cluster.hang(node)
        writers = [threading.Thread(target=lambda number=number: Client([self.cluster.endpoint(1)], timeout=40.0).put(
            "orders", f"k{number}", "x" * 1_000_000, Mainstay_Deadline_Ms="30000")) for number in range(60)]
        for writer in writers:
            writer.start()
        wait_until(lambda: "queue-saturated" in self.conditions(), 25, "queue-saturated")
        for node in (2, 3):
            self.cluster.resume(node)
        for writer in writers:
            writer.join()

    def test_hosts_whose_node_cannot_start(self):
        self.assert_healthy()
        self.assertEqual(0, self.cluster.terminate(3))
        file = pathlib.Path(self.configuration(3))
        text = file.read_text(encoding="utf-8")
        data = self.cluster.node_directory(3) / "data"

        def with_text(old, new):
            self.assertIn(old, text)
            file.write_text(text.replace(old, new), encoding="utf-8")
            return self.conditions("--offline", "--config", file)

        self.assertEqual({"not-running"}, set(with_text("[node]", "[node]")))
        host, port = self.cluster.endpoint(3).split(":")
        with socket.socket() as taker:
            taker.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            taker.bind((host, int(port)))
            taker.listen()
            found = with_text("[node]", "[node]")
            self.assertIn("by pid", found["port-taken"])
        self.assertIn("api.listen", with_text("[api]\nlisten", "[api]\nlisen")["configuration-wrong"])
        self.assertIn("file-missing", with_text("node-3.key", "node-9.key"))
        self.assertIn("certificate-mismatch", with_text("certs/node-3", "certs/node-2"))
        self.assertIn("directory-of-another-node", with_text("node3/data", "node2/data"))
        self.assertEqual({"auth-off", "tls-off", "not-running"}, set(with_text(f'[api]\nlisten = "{host}', '[api]\nlisten = "0.0.0.0')))
        self.assertIn("certificate-expired", with_text("node-3.pem", self.expired(self.cluster.directory / "certs" / "node-3.key").name))
        file.write_text(text, encoding="utf-8")
        with open(data / "records" / "data.mdb", "r+b") as records:
            records.truncate(1000)
        self.assertIn("directory-damaged", self.conditions("--offline", "--config", file))

    def expired(self, key):
        """A certificate beside this key that ended yesterday."""
        file = key.with_name("expired.pem")
        subprocess.run(f"openssl req -new -key {key} -subj /CN=x | openssl x509 -req -signkey {key} -days -1 -out {file}",
                       shell=True, check=True, capture_output=True)
        return file

    def test_a_node_that_may_open_few_files(self):
        self.assert_healthy()
        words = ("--config", self.configuration(1))
        self.expect([], *words)
        pid = self.cluster.processes[1].pid
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (700, resource.prlimit(pid, resource.RLIMIT_NOFILE)[1]))
        self.expect(["open-file-limit"], *words)

    def test_certificates_are_rotated_while_nodes_run(self):
        self.assert_healthy()
        certificates = self.cluster.directory / "certs"

        def expiry(node):
            return self.cluster.view(node)["peer_certificate_expires"]

        def rotate(days):
            before = {node: expiry(node) for node in self.cluster.ids}
            for node in self.cluster.ids:
                self.cluster.run_tool("certs", "rotate", node, "--directory", certificates, "--days", days)
            wait_until(lambda: all(expiry(node) != before[node] for node in before), 30, "all nodes use their new certificates")

        processes = {node: process.pid for node, process in self.cluster.processes.items()}
        rotate(5)
        self.expect(["certificate-expiring"])
        rotate(300)
        self.assert_healthy()
        self.assertEqual(processes, {node: process.pid for node, process in self.cluster.processes.items()})

    def bundle(self, name, *words):
        file = pathlib.Path(self.directory) / name
        began = time.monotonic()
        self.cluster.run_tool("debug", "bundle", "--output", file, *words)
        self.assertLess(time.monotonic() - began, BUNDLE_SECONDS_MAX)
        home = pathlib.Path(self.directory) / f"{name}.d"
        home.mkdir()
        subprocess.run(["tar", "--zstd", "-xf", str(file), "-C", str(home)], check=True)
        return {str(path.relative_to(home / "mainstay-debug")): path for path in home.rglob("*") if path.is_file()}

    def test_bundles_beside_running_and_dead_nodes(self):
        self.assert_healthy()
        self.cluster.run_tool("collection", "declare", "orders")
        self.cluster.run_tool("put", "orders", "A-1", '"a secret record"')
        files = self.bundle("running.tar.zst", "--config", self.configuration(1))
        for name in ("nodes/node-1/cluster.json", "nodes/node-3/metrics.txt", "data/inputs.dump", "data/state.txt", "doctor.txt"):
            self.assertIn(name, files)
        for process in self.cluster.processes.values():
            process.kill()
        dead = self.bundle("dead.tar.zst", "--config", self.configuration(1))
        self.assertIn("data/identity.json", dead)
        self.assertIn("nobody-answers", dead["doctor.txt"].read_text(encoding="utf-8"))
        for path in [*files.values(), *dead.values()]:
            content = path.read_bytes()
            self.assertNotIn(b"a secret record", content, path)
            self.assertNotIn(b"BEGIN EC PRIVATE KEY-----\nM", content, path)

    def test_a_disk_that_flushes_slowly(self):
        if not can_trace():
            self.skipTest("strace may not trace here")
        self.assert_healthy()
        self.cluster.terminate(3)
        self.cluster.slow_flushes[3] = 150
        self.cluster.start_node(3)
        self.cluster.wait_ready()
        self.cluster.declare("orders")
        client = Client(self.cluster.endpoints)
        self.addCleanup(client.close)

        def found():
            for number in range(5):
                client.put("orders", "a", number)
            findings = self.run_doctor()[0]["findings"]
            return [f"{each['subject']}: {each['evidence']}" for each in findings if each["condition"] == "slow-disk"]
        # Other tests may slow all disks down for a moment.
        wait_until(lambda: re.fullmatch("node 3: .*a durable write takes 1[5-9][0-9] ms on average.*", "\n".join(found())), 60, found)

    def test_damage_that_a_scrub_finds(self):
        """On a node alone: with others it takes itself out at once (tests/system/faults)."""
        alone = Cluster(f"{self.directory}/alone", nodes=1, build=OPTIONS.build,
                        options={"auth.enabled": False, "http.connections_max": 500, "storage.scrub_every": "1s"})
        self.others.append(alone)
        alone.start()
        alone.declare("orders")
        client = Client(alone.endpoints)
        self.addCleanup(client.close)
        self.assertEqual(201, client.put("orders", "a", "a value that rots").status)
        endpoint = ("--endpoint", alone.endpoint(1))
        wait_until(lambda: {"single-voter"} == set(self.conditions(*endpoint)), 20, "nothing but a single voter")
        file = alone.node_directory(1) / "data" / "records" / "data.mdb"
        wait_until(lambda: damage(file, b"a value that rots"), 10, "the value in the file")
        wait_until(lambda: "scrub-damage" in self.conditions(*endpoint), 30, "the damage")


class SurroundingsTest(DoctorCase):
    """Hosts that differ: lab daemons."""

    environment = {}

    def test_a_clock_that_is_ahead_and_a_release_that_is_older(self):
        self.assert_healthy()
        follower = next(node for node in self.cluster.ids if node != self.cluster.leader())
        self.cluster.terminate(follower)
        self.cluster.node_environment[follower] = {"LAB_CLOCK_AHEAD_MS": "3000", "LAB_RELEASE": "0.9.9"}
        self.cluster.start_node(follower)
        self.cluster.wait_ready()
        wait_until(lambda: {"clock-skew", "version-mix"} == set(self.conditions()), 30, "clock and release")
        found = self.expect(["clock-skew", "version-mix"])
        self.assertRegex(found["clock-skew"], r"the node's clock is (29|30)\d\d ms (ahead of|behind) the clock of node \d")
        self.assertIn(f"release 0.9.9 runs on node {follower}", found["version-mix"])


if __name__ == "__main__":
    run_tests(OPTIONS)
