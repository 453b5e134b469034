"""A test case that follows docs/backup.md, loses the cluster and restores it."""
import argparse
import json
import pathlib
import time
import unittest

from tests.system.docs_commands.docs_commands import run
from tests.system.docs_commands.procedures import procedures
from tests.system.lab import scratch
from tests.system.lab.backups import time_of
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
PAGE = "docs/backup.md"


class RemoteStorageCase(unittest.TestCase):
    """A node with records, for which the page's procedures set up a backup."""

    def setUp(self):
        self.place = pathlib.Path(scratch.make("remote")).resolve()
        self.addCleanup(scratch.remove, self.place)
        (self.place / "services").mkdir()
        self.cluster = self.new_cluster("cluster", {"services.directory": str(self.place / "services")})
        self.cluster.start()
        self.cluster.declare("parts")
        self.records = {}
        keys = [self.cluster.run_tool("backup", "keygen", "--out", self.place / name).strip() for name in ("recovery.key", "spare.key")]
        self.stands_for = {'["age1…", "age1…"]': json.dumps(keys), "/etc/mainstay": str(self.place)}

    def new_cluster(self, name, options=None):
        cluster = Cluster(self.place / name, nodes=1, build=OPTIONS.build, options=options)
        self.addCleanup(cluster.stop)
        cluster.prepare()
        return cluster

    def follow(self, heading, more=None, page=PAGE):
        for command, expected in procedures(page)[heading]:
            for there, here in {**(more or {}), **self.stands_for}.items():
                command = command.replace(there, here)
            self.assertNotRegex(command, r"/etc/|plant\.example")
            if "s3://" in command:
                self.assertIn("http://127.0.0.1:", command, "without an endpoint, the request would go to Amazon")
            if wrong := run(command, expected, self.cluster, self.place):
                self.fail(f"{command}: {wrong}\nThe node's log ends with:\n{self.cluster.processes[1].log_tail(60)}")

    def use_bucket(self, endpoint, bucket, server):
        """`server` is the module that has the access key. Returns the tool's words for the repository."""
        self.stands_for.update({"https://s3.plant.example": endpoint, "plant-backups": bucket, "eu-central-1": server.REGION,
                                "YOUR_KEY_ID": server.KEY_ID, "YOUR_SECRET": server.SECRET})
        self.follow("Use an S3 bucket")
        self.follow("Back up to S3 manually")
        return [f"s3://{bucket}/mainstay", "--s3-endpoint", endpoint, "--s3-region", server.REGION,
                "--s3-credentials", self.place / "s3-credentials"]

    def write_and_lose_the_cluster(self):
        """Each record is in a log file of its own."""
        def is_saved(moment):
            status = json.loads(self.cluster.run_tool("backup", "status", "--json").splitlines()[0])
            return time_of(status.get("restorable_until") or "1970-01-01T00:00Z") >= moment

        for number in range(4):
            self.records[f"P-{number}"] = number
            Client(self.cluster.endpoints).put("parts", f"P-{number}", number)
            now = time.time()
            wait_until(lambda: is_saved(now), 60 * SLOWNESS, "the write is in the backup")
        self.cluster.kill(1)

    def restore(self, name, repository, check=True):
        cluster = self.new_cluster(name)
        return cluster, cluster.run_tool("restore", "cluster", "--from", *repository, "--identity", self.place / "recovery.key",
                                         "--config", cluster.node_directory(1) / "mainstayd.toml", check=check, seconds=120)

    def check_records(self, cluster):
        cluster.start()
        self.assertEqual(self.records, {key: record["value"] for key, record in Client(cluster.endpoints).list_all("parts").items()})
        cluster.stop()
