"""The cluster's version goes up with the test release "next", which keeps earlier releases out, and down again, which lets them in.

    python3 -m tests.system.upgrade.versions_test --build DIR

./check --stage upgrades builds the other releases and runs it.
"""
import argparse
import json
import pathlib
import subprocess
import typing
import unittest
from contextlib import closing

from tests.compat.mixed_plant import MixedCluster
from tests.compat.releases import FLOOR, PREVIOUS, build_of
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Answer, Client
from tests.system.lab.process import wait_until

from .release_numbers import NEXT_VERSION, THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")
NEXT = pathlib.Path("build/next/bin/mainstayd").resolve()
RELEASED = build_of(PREVIOUS) / "bin/mainstayd"
LATER_RELEASE_NEEDED = 76
RECORDS = 600  # more than one entry of the log converts


class VersionsTest(unittest.TestCase):
    def setUp(self) -> None:
        place = scratch.make("versions")
        self.addCleanup(scratch.remove, place)
        self.cluster = MixedCluster(pathlib.Path(place) / "cluster", build=OPTIONS.build)
        self.this = self.cluster.daemon
        self.cluster.programs = dict.fromkeys(self.cluster.ids, self.this)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.cluster.declare("notes")

    def ask(self, node: int, method: str, path: str, body: typing.Any = None) -> Answer:
        with closing(Client([self.cluster.endpoint(node)])) as client:
            return client.request(method, path, None if body is None else json.dumps(body))

    def write(self, value: str) -> None:
        """The same into each record, through all nodes in turn."""
        for number in range(RECORDS):
            answer = self.ask(1 + number % 3, "PUT", f"/v1/collections/notes/records/A-{number}", value)
            self.assertIn(answer.status, (200, 201), answer.body)

    def run_all(self, program: pathlib.Path) -> None:
        """One node after the other."""
        for node in self.cluster.ids:
            self.assertEqual(self.cluster.terminate(node), 0)
            self.cluster.programs[node] = program
            self.cluster.start_node(node)
            self.cluster.wait_ready()

    def go_to(self, version: int, **more: bool) -> None:
        wait_until(lambda: self.ask(2, "POST", "/v1/cluster/version", {"to": version, **more}).status == 200, 30, f"version {version}")
        wait_until(lambda: all((self.cluster.view(node) or {}).get("cluster_version_stored") == version for node in self.cluster.ids), 60,
                   f"all nodes with version {version} alone")

    def refuse(self, to: int, why: str) -> None:
        answer = self.ask(1, "POST", "/v1/cluster/version", {"to": to})
        self.assertEqual(answer.status, 409, answer.body)
        self.assertIn(why, answer.body.decode())

    def start_alone(self, node: int, program: pathlib.Path) -> int:
        """The exit code of a program that does not go on from this node's data."""
        run = subprocess.run([program, "--config", self.cluster.node_directory(node) / "mainstayd.toml"], capture_output=True, text=True,
                             timeout=30, check=False)
        print(f"    {program}: exit code {run.returncode}: {(run.stdout + run.stderr).strip().splitlines()[-1]}", flush=True)
        return run.returncode

    def test_earlier_releases_stay_out_until_the_version_is_down(self) -> None:
        self.write("of this version")
        self.refuse(NEXT_VERSION, f"supports cluster versions only up to {THIS_VERSION}")
        self.run_all(NEXT)
        self.go_to(NEXT_VERSION)
        self.write("of the next version")

        self.cluster.terminate(3)
        self.assertEqual(self.start_alone(3, self.this), LATER_RELEASE_NEEDED)
        self.assertNotEqual(self.start_alone(3, RELEASED), 0)
        self.refuse(FLOOR, "accept_loss")
        self.cluster.start_node(3)
        self.cluster.wait_ready()

        self.go_to(FLOOR, accept_loss=True)
        for program in (self.this, RELEASED):
            self.run_all(program)
            for node in self.cluster.ids:
                answers = [self.ask(node, "GET", f"/v1/collections/notes/records/A-{number}") for number in range(0, RECORDS, 50)]
                self.assertEqual({answer.body for answer in answers}, {b'"of the next version"'})
                history = json.loads(self.ask(node, "GET", "/v1/collections/notes/records/A-0/history").body)["versions"]
                self.assertEqual([version["value"] for version in history], ["of the next version", "of this version"])
                wait_until(lambda node=node: (self.cluster.view(node) or {}).get("hashes_agree"), 20, f"node {node} agrees")


if __name__ == "__main__":
    run_tests(OPTIONS)
