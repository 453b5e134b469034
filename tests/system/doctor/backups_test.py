"""Backups in trouble on a real daemon: what `mainstay doctor` says.

    python3 -m tests.system.doctor.backups_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")


class BackupsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(scratch.make("doctor-backups"))
        self.addCleanup(scratch.remove, self.directory)
        self.services, self.repository = self.directory / "services", self.directory / "repository"
        self.services.mkdir()
        self.cluster = Cluster(self.directory / "cluster", nodes=1, build=OPTIONS.build,
                               options={"http.connections_max": 500, "services.directory": str(self.services)})
        self.addCleanup(self.cluster.stop)
        self.recipient = self.cluster.run_tool("backup", "keygen", "--out", self.directory / "key").strip()

    def define(self, kind: str, setting: str) -> None:
        (self.services / f"{kind}.toml").write_text(f'kind = "{kind}"\n[settings]\nrepository = "{self.repository}"\n{setting}\n',
                                                    encoding="utf-8")

    def found(self) -> dict[str, str]:
        """{condition: evidence}, without what is true of every single node."""
        run = self.cluster.run_tool("doctor", "--json", "--interval", "100ms", check=False)
        self.assertIn(run.returncode, (0, 1), run.stderr)
        found = {each["condition"]: each["evidence"] for each in json.loads(run.stdout)["findings"]}
        found.pop("single-voter", None)
        return found

    def wait_for(self, condition: str) -> str:
        return wait_until(lambda: self.found().get(condition), 60 * SLOWNESS, condition)

    def test_what_is_not_saved_or_cannot_be_restored_is_named(self) -> None:
        self.define("backup", f'recipients = ["{self.recipient}"]')
        self.cluster.start()
        wait_until(lambda: str(self.repository) in self.found().get("backup-missing", ""), 60 * SLOWNESS, "the directory that is missing")
        self.repository.mkdir()
        self.cluster.run_tool("service", "pause", "backup")  # it would try again by itself, later
        self.cluster.run_tool("service", "resume", "backup")
        wait_until(lambda: not self.found(), 60 * SLOWNESS, "nothing to find")
        wait_until(lambda: self.cluster.client().request("GET", "/v1/recovery").json()["services"][0]["windows"], 60 * SLOWNESS,
                   "listed restore points, which can then be lost")
        self.cluster.run_tool("service", "pause", "backup")  # It would replace the backup before the drill.
        for rows in self.repository.glob("*/full-*/rows-*"):
            rows.write_bytes(rows.read_bytes()[:-1])
        self.define("drill", f'identity = "{self.directory / "key"}"')
        self.assertIn("rows-0001.age", self.wait_for("drill-failed"))
        status = self.cluster.run_tool("backup", "status", check=False)
        self.assertEqual(1, status.returncode)
        self.assertIn("what a disaster would lose is unknown", status.stderr)

        self.cluster.run_tool("service", "resume", "backup")
        wait_until(lambda: list(self.found()) == ["backup-points-lost"], 60 * SLOWNESS,
                   lambda: f"a new backup that passes its drill: {self.found()}")
        self.cluster.run_tool("backup", "acknowledge")
        self.assertEqual({}, self.found())
        self.cluster.run_tool("backup", "status")


if __name__ == "__main__":
    run_tests(OPTIONS)
