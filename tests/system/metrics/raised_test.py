"""Alerts of `mainstay metrics alerts` are raised by their faults: Debian's Prometheus watches three real nodes, and one alone that speaks
TLS, with the rules as they are printed, but for their times.

    python3 -m tests.system.metrics.raised_test --build DIR [-k name]
"""
import argparse
import contextlib
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
import unittest
from collections.abc import Iterator
from typing import Any

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.damage import damage
from tests.system.lab.process import SLOWNESS, can_trace, wait_until
from tests.system.lab.writers import Writer

from .stage import CONNECTIONS_MAX, Prometheus, Stage, rules

OPTIONS = argparse.Namespace(build="build/check")
FORGE = "tests/system/faults/forge_state"
EXIT_START_OVER = 75
CLIENTS = 30  # enough of them to be worth an alert
# From the start, a drill has the wrong key. The lone node has no backup, and its certificate expires soon.
STANDING = {"MainstayDrillFailed", "MainstayDrillOld", "MainstayBackupMissing", "MainstayApiCertificateExpires", "MainstayFinding"}
# These alerts need hours of history, or depend on the machine's disk, so they are not loaded here. scenarios_test.py tests them.
NOT_LOADED = {"MainstayDiskFullSoon", "MainstayDiskFillingUp", "MainstayDiskAlmostFull", "MainstayErrorBudgetBurnsFast",
              "MainstayErrorBudgetBurnsSlowly", "MainstayWriteLatencyUnusual", "MainstayReadLatencyUnusual", "MainstayFlushTimeUnusual"}
# The healthy nodes here must not raise these alerts. scenarios_test.py raises them.
QUIET = {"MainstayNotMonitored", "MainstayNodeNotMonitored", "MainstayMetricsMissing", "MainstayLostWrites", "MainstayLogConflict",
         "MainstayFollowerLags", "MainstayLeaderChangesOften", "MainstayNodeRestarts", "MainstayStoredTimeAhead", "MainstayClocksJumped",
         "MainstayTimeDiffers", "MainstayTimeUnconfirmed", "MainstayClockSkew", "MainstayDrillMissing", "MainstayStoreNearLimit",
         "MainstayFileDescriptorsLow", "MainstayBuffersFull", "MainstayCaCertificateExpires", "MainstayServiceQuarantined",
         "MainstayAdapterQuarantined", "MainstayServiceDeadLetters", "MainstayServiceWritesRejected", "MainstayServiceStuck",
         "MainstayServiceLags", "MainstayZoneDown", "MainstayZoneLayoutUnsafe", "MainstayZoneLinkSlow", "MainstayRegionLinkStopped",
         "MainstayRegionLags", "MainstayRegionLeaseExpired", "MainstayRegionHoldLow", "MainstayRegionNotJoined", "MainstayRegionConflicts",
         "MainstayRegionClockOffset", "MainstayRegionArbiterDown"}


def hastened(alerts: dict[str, Any]) -> dict[str, Any]:
    """The same rules for faults that last for seconds."""
    group = alerts["groups"][0]
    group["rules"] = [rule for rule in group["rules"] if rule["alert"] not in NOT_LOADED]
    for rule in group["rules"]:
        rule["expr"] = re.sub(r"> 600?$", "> 10", re.sub(r"\[\d+[mh]\]", "[15s]", rule["expr"]))
        if "for" in rule:
            rule["for"] = "1s"
    return alerts


class RaisedTest(unittest.TestCase):
    place: pathlib.Path
    stage: Stage
    cluster: Cluster
    alone: Cluster
    prometheus: Prometheus

    @classmethod
    def setUpClass(cls) -> None:
        if shutil.which("prometheus") is None:
            raise unittest.SkipTest("prometheus is not on the PATH")
        cls.place = pathlib.Path(scratch.make("alerts")).resolve()
        cls.addClassCleanup(scratch.remove, cls.place)
        cls.stage = Stage(cls.place, OPTIONS.build)
        cls.cluster = cls.stage.cluster
        cls.addClassCleanup(cls.cluster.stop)
        cls.stage.start()
        cls.start_alone()
        cls.prometheus = Prometheus(cls.place / "prometheus", hastened(rules(cls.cluster)),
                                    {"mainstay": cls.cluster.endpoints, "mainstay-alone": cls.alone.endpoints},
                                    {"mainstay-alone": cls.alone.directory / "certs" / "ca.pem"})
        cls.addClassCleanup(cls.prometheus.process.end)
        wait_until(lambda: set(cls.prometheus.firing()) == STANDING, 90 * SLOWNESS,
                   lambda: f"no alerts but the standing ones: {cls.prometheus.firing()}\n{cls.logs()}")

    @classmethod
    def logs(cls) -> str:
        return "".join(f"--- node {node}, exit code {process.popen.poll()}\n{process.log_tail()}"
                       for node, process in cls.cluster.processes.items())

    @classmethod
    def start_alone(cls) -> None:
        cls.alone = Cluster(cls.place / "alone", nodes=1, build=OPTIONS.build, options={"storage.scrub_every": "1s"})
        cls.alone.daemon = cls.alone.build / "bin/mainstay-starter"
        cls.alone.environment = {"MAINSTAY_RELEASES": str(cls.place / "releases")}
        daemon = cls.alone.build / "bin/mainstayd"
        cls.install(subprocess.run([daemon, "--version"], capture_output=True, text=True, check=True, timeout=30).stdout.strip(),
                    f'exec "{daemon}" "$@"')
        cls.alone.prepare()
        certificates = cls.alone.directory / "certs"
        cls.alone.run_tool("certs", "api", "api", "--directory", certificates, "--host", "127.0.0.1", "--days", 20)
        cls.alone.write_configuration(1, {"api.tls_certificate": str(certificates / "api.pem"),
                                          "api.tls_key": str(certificates / "api.key")})
        cls.addClassCleanup(cls.alone.stop)
        cls.alone.start_node(1)

    @classmethod
    def install(cls, release: str, script: str) -> None:
        """For the lone node, which is started as packages do it."""
        program = cls.place / "releases" / release / "mainstayd"
        program.parent.mkdir(parents=True)
        program.write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
        program.chmod(0o755)

    def tearDown(self) -> None:
        result = self._outcome.result  # type: ignore[attr-defined]
        if any(test is self for test, _ in result.failures + result.errors):
            print(self.logs(), file=sys.stderr)

    @contextlib.contextmanager
    def raises(self, *alerts: str) -> Iterator[None]:
        """What is done within raises each of them; those of earlier faults are over before."""
        wait_until(lambda: not set(alerts) & set(self.prometheus.firing()), 60 * SLOWNESS, lambda: f"none of {alerts}")
        yield
        self.wait_raised(*alerts)

    def wait_raised(self, *alerts: str) -> None:
        wait_until(lambda: set(alerts) <= set(self.prometheus.firing()), 60 * SLOWNESS,
                   lambda: f"{alerts}, but there are {self.prometheus.firing()}")

    def restart(self, node: int, **options: Any) -> None:
        self.cluster.terminate(node)
        self.cluster.write_configuration(node, {name.replace("_", ".", 1): value for name, value in options.items()})
        self.cluster.start_node(node)
        self.cluster.wait_ready()

    def follower(self) -> int:
        leader = self.cluster.leader()
        return next(node for node in self.cluster.ids if node != leader)

    def start_afresh(self) -> None:
        """A new cluster without any data."""
        for node in self.cluster.ids:
            self.cluster.kill(node)
            shutil.rmtree(self.cluster.node_directory(node) / "data")
        data = self.cluster.node_directory(self.cluster.ids[0]) / "data"
        data.mkdir()
        (data / "new-cluster").touch()  # The repository knows these nodes.
        for node in self.cluster.ids:
            self.cluster.start_node(node)
        self.cluster.wait_ready()
        self.stage.declare()

    def test_each_alert_is_raised_here_or_listed_as_simulated(self) -> None:
        source = pathlib.Path(__file__).read_text(encoding="utf-8")
        missing = [rule["alert"] for rule in rules(self.cluster)["groups"][0]["rules"] if f'"{rule["alert"]}"' not in source]
        self.assertEqual([], missing)

    def test_nodes_that_are_down(self) -> None:
        leader = self.cluster.leader()
        first, second = (node for node in self.cluster.ids if node != leader)
        with self.raises("MainstayNodeUnreachable", "MainstayScrapeFails", "MainstayNoFaultTolerance"):
            self.cluster.kill(first)
        with self.raises("MainstayNoLeader", "MainstayWritesUnknown", "MainstayNodeNotReady"):
            self.cluster.hang(second)
            Client([self.cluster.endpoint(leader)]).put("notes", "a", 1, Mainstay_Deadline_Ms="200")
        with self.raises("MainstayDown"):
            self.cluster.kill(second)
            self.cluster.kill(leader)
        for node in self.cluster.ids:
            self.cluster.start_node(node)
        self.cluster.wait_ready()

    def test_replicas_that_differ(self) -> None:
        writer = Writer("writer", self.cluster.endpoints, "notes", pause=0.05)  # what changes is compared
        writer.start()
        self.addCleanup(writer.stop)
        victim = self.follower()
        with self.raises("MainstayReplicaDiffers"):
            self.forge(victim, 1)
            self.cluster.start_node(victim)
            self.assertEqual(EXIT_START_OVER, self.cluster.processes[victim].popen.wait(30))
            self.cluster.start_node(victim)
        self.cluster.wait_ready()
        with self.raises("MainstayNoHashMajority"):
            for node in self.cluster.ids:
                self.forge(node, 1 << node)  # Hashes are sums, so masks that share a bit can shift two of them equally.
            for node in self.cluster.ids:
                self.cluster.start_node(node)
        writer.stop()
        self.start_afresh()

    def forge(self, node: int, state: int) -> None:
        self.cluster.terminate(node)
        data = self.cluster.node_directory(node) / "data"
        subprocess.run([pathlib.Path(OPTIONS.build) / FORGE, data, str(state)], check=True, timeout=30)

    def test_disks(self) -> None:
        node = self.follower()
        with self.raises("MainstayDiskLow"):
            self.restart(node, storage_free_min="10000TiB")
        self.restart(node)
        with self.raises("MainstayStorageDamaged"):
            ca = ("--ca", self.alone.directory / "certs" / "ca.pem")
            self.alone.run_tool("collection", "declare", "notes", *ca)
            self.alone.run_tool("put", "notes", "a", '"a value that rots"', *ca)
            file = self.alone.node_directory(1) / "data" / "records" / "data.mdb"
            wait_until(lambda: damage(file, b"a value that rots"), 10, "the value in the file")
        if not can_trace():
            self.skipTest("strace may not trace here: no slow disk")
        self.cluster.slow_flushes[node] = 350
        self.restart(node)
        client = Client(self.cluster.endpoints)
        self.addCleanup(client.close)
        slow = {"MainstayDiskSlow", "MainstayDiskStalls"}
        wait_until(lambda: client.put("notes", "a", 1).status < 300 and slow <= set(self.prometheus.firing()), 60 * SLOWNESS,
                   lambda: f"{slow}, but there are {self.prometheus.firing()}")
        del self.cluster.slow_flushes[node]
        self.restart(node)

    def test_upgrades(self) -> None:
        node = self.follower()
        with self.raises("MainstayReleasesMixed"):
            self.cluster.node_environment[node] = {"LAB_RELEASE": "0.9.9"}
            self.restart(node)
        del self.cluster.node_environment[node]
        self.restart(node)
        self.install("99.0.0", "exit 2")
        upgrade = ("upgrade", "run", "--to", "99.0.0", "--accept-gap", "--ca", self.alone.directory / "certs" / "ca.pem")
        with self.raises("MainstayUpgradeWaits"):
            wait_until(lambda: self.alone.run_tool(*upgrade, check=False).returncode == 0, 30, "a node that knows of the release")

    def test_a_part_that_fails_again_and_again(self) -> None:
        """The upgrader, which a node has when it believes that the starter has started it."""
        node = self.follower()
        self.cluster.node_environment[node] = {"MAINSTAY_STARTER": "/bin/false", "MAINSTAY_RELEASES": str(self.place / "releases")}
        self.restart(node)
        with self.raises("MainstayActorRestarts"):
            self.cluster.node_environment[node]["LAB_WRONG"] = "actor"
            self.restart(node)
        del self.cluster.node_environment[node]
        self.restart(node)

    def test_a_host_without_time(self) -> None:
        process, enough = self.cluster.processes[self.follower()], threading.Event()

        def stutter() -> None:
            while not enough.wait(0.05):
                process.signal(signal.SIGSTOP)
                enough.wait(0.3)
                process.signal(signal.SIGCONT)
        other = threading.Thread(target=stutter)
        try:
            with self.raises("MainstayHostStarved"):
                other.start()
        finally:
            enough.set()
            other.join()

    def test_certificates(self) -> None:
        with self.raises("MainstayCertificateExpires"):
            for node in self.cluster.ids:
                self.cluster.run_tool("certs", "rotate", node, "--directory", self.cluster.directory / "certs", "--days", 5)

    def connect(self, endpoint: str, count: int, text: bytes) -> None:
        host, port = endpoint.split(":")
        for _ in range(count):
            client = socket.create_connection((host, int(port)), timeout=5)
            self.addCleanup(client.close)
            client.sendall(text)

    def test_clients(self) -> None:
        with self.raises("MainstayClientsSlow", "MainstayHandshakesFail", "MainstayConnectionsRefused"):
            self.connect(self.cluster.endpoint(1), CLIENTS, b"GET /readyz HT")
            self.connect(self.alone.endpoint(1), CLIENTS, b"GET /readyz HTTP/1.1\r\n\r\n")
            self.connect(self.cluster.endpoint(2), CONNECTIONS_MAX + CLIENTS, b"")

    def test_what_is_around_the_cluster(self) -> None:
        self.stage.backups.wait_restorable(1)
        exchange = self.stage.exchange
        with self.raises("MainstayDeadLetters"):
            (exchange / "order.tmp").write_text("{no json", encoding="utf-8")
            (exchange / "order.tmp").rename(exchange / "in" / "order-1.json")
        with self.raises("MainstayBackupOld", "MainstayBackupProblem", "MainstayServiceDown", "MainstayCounterpartDown",
                         "MainstayEffectsWait"):
            self.stage.backups.take_away()
            (self.stage.services / "mistaken.toml").write_text('kind = "nothing"\n', encoding="utf-8")
            exchange.rename(self.place / "exchange-away")
            exchange.write_text("the share is not mounted\n", encoding="ascii")
            Client(self.cluster.endpoints).put("parcels", "P-1", {"number": "P-1"})
        exchange.unlink()
        (self.place / "exchange-away").rename(exchange)
        (self.stage.services / "mistaken.toml").unlink()
        self.stage.backups.bring_back()


if __name__ == "__main__":
    run_tests(OPTIONS)
