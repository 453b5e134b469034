"""Runs the commands of docs/backup.md and docs/disaster-recovery.md as a reader would, and brings about the disasters that they are for.

    python3 -m tests.system.backup.manual_test --build DIR [-k name]

The pages' paths are those of node 1 here, `systemctl` starts and stops it, and their time is the moment before records are overwritten.
Two nodes are lost with a write that only the disks have.
"""
import argparse
import json
import pathlib
import re
import shlex
import shutil
import time
import unittest

from tests.system.docs_commands.docs_commands import ADAPTERS, fits, run
from tests.system.docs_commands.procedures import procedures
from tests.system.lab import scratch
from tests.system.lab.backups import time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, Process, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
GUIDE, RUNBOOK = "docs/backup.md", "docs/disaster-recovery.md"
SET_UP = "Set up backups manually"
REMOTE = ("Use an S3 bucket", "Back up to S3 manually", "Back up to SFTP manually")  # tests/system/s3 follows these.
ALL_AT_ONCE = "Restore all nodes at once"
MOMENT, END = "2036-05-04 14:05", "2036-05-04 14:10"
GOOD, BAD = '{"bin":"A4"}', '{"bin":"X9"}'
WITH_CREDENTIALS = '--cacert /etc/mainstay/ca.pem -H "Authorization: Bearer $(cat "$MAINSTAY_TOKEN_FILE")"'
HOST = re.compile(r"/(etc|mnt|var)/|https://|sftp://")  # places of a real host, and other hosts


class ManualTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("manual")).resolve()
        self.addCleanup(scratch.remove, self.place)
        shutil.copytree(ADAPTERS, self.place / "adapters")
        for folder in ("exchange/in", "services", "backups"):
            (self.place / folder).mkdir(parents=True)
        self.cluster = Cluster(self.place / "cluster", build=OPTIONS.build, options={
            "adapters.directory": str(self.place / "adapters"), "services.directory": str(self.place / "services")})
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.client = Client(self.cluster.endpoints)
        page = procedures(GUIDE)
        in_order = {SET_UP: page[SET_UP]} | page
        self.guide = {heading: procedure for heading, procedure in in_order.items() if heading not in REMOTE}
        home = self.cluster.node_directory(1)
        self.repository = self.place / "backups"
        self.stands_for = {"/etc/mainstay/mainstayd.toml": str(home / "mainstayd.toml"),
                           WITH_CREDENTIALS: "", "https://10.0.0.1:7400": "127.0.0.1:7400",
                           "/etc/mainstay/services/drill.key": str(self.place / "spare.key"), "/etc/mainstay": str(self.place),
                           "/var/lib/mainstay": str(home / "data"), "/mnt/backups": str(self.repository),
                           "127.0.0.1:7500": f"127.0.0.1:{free_ports(1)[0]}", "runuser -u mainstay -- ": "", "-o mainstay -g mainstay ": ""}

    # --- what happens between the commands ---

    def use_keys(self):
        """Those that the guide's commands have made."""
        keys = [re.search("age1[0-9a-z]+", (self.place / name).read_text(encoding="ascii"))[0] for name in ("recovery.key", "spare.key")]
        self.stands_for.update({'["age1…", "age1…"]': json.dumps(keys), "age1…": keys[0]})

    def wait_saved(self):
        """Until everything that is there is saved, too. The last entry of that."""
        now = time.time()

        def saved():
            status = json.loads(self.cluster.run_tool("backup", "status", "--json").splitlines()[0])
            return time_of(status.get("restorable_until") or "1970-01-01T00:00Z") >= now and status["entry"]
        return wait_until(saved, 60 * SLOWNESS, "restorable")

    def write_parts(self, value):
        for key in ("P-1", "P-2"):
            self.cluster.run_tool("put", "parts", key, value)

    def spoil(self):
        self.cluster.declare("parts")
        self.write_parts(GOOD)
        self.stands_for[MOMENT] = self.client.request("GET", "/v1/collections/parts/records/P-2/history").json()["versions"][0]["time"]
        self.write_parts(BAD)
        self.stands_for[END] = self.client.request("GET", "/v1/collections/parts/records/P-2/history").json()["versions"][0]["time"]

    def forget(self):
        """Only a backup knows the state after a given entry."""
        entry = self.wait_saved()
        self.cluster.run_tool("put", "parts", "P-1", BAD)
        self.stands_for = {f'--at "{MOMENT}"': f"--entry {entry}", **self.stands_for}

    def check_parts(self):
        self.assertEqual([json.loads(GOOD)] * 2, [record["value"] for record in self.client.list_all("parts").values()])

    def lose_two_nodes(self):
        """With a write that only the disks have, of which that of node 1 certainly does."""
        self.cluster.declare("unsaved")
        self.repository.rename(self.place / "away")
        self.repository.touch()  # so that nobody makes it again
        self.client.put("unsaved", "write", 1)
        wait_until(lambda: Client([self.cluster.endpoint(1)]).get("unsaved", "write", "local").status == 200, 20 * SLOWNESS, "on disk 1")
        for node in self.cluster.ids[1:]:
            self.cluster.kill(node)
            shutil.rmtree(self.cluster.node_directory(node) / "data")

    def bring_repository_back(self):
        self.repository.unlink()
        (self.place / "away").rename(self.repository)

    def start_others(self):
        for node in self.cluster.ids[1:]:
            self.cluster.start_node(node)

    def restore_others(self):
        for node in self.cluster.ids[1:]:
            self.cluster.run_tool("restore", "cluster", "--plan-file", self.place / "plan.json", "--from", self.repository, "--identity",
                                  self.place / "recovery.key", "--config", self.cluster.node_directory(node) / "mainstayd.toml")
        self.start_others()

    # --- the pages ---

    def here(self, text):
        for there, here in self.stands_for.items():
            text = text.replace(there, here)
        return text

    def open_backup(self, command, expected):
        """It answers until the test ends."""
        token = "MAINSTAY_TOKEN=mst_operator"
        self.stands_for["mainstay --endpoint http"] = f"{token} mainstay --endpoint http"
        shown = Process(["env", "-C", self.place, token, self.cluster.tool, *shlex.split(command)[1:]], self.place / "open.log")
        self.addCleanup(shown.end)
        wait_until(lambda: not shown.running() or "Ctrl-C" in shown.log_tail(), 30 * SLOWNESS, shown.log_tail)
        told = shown.log_tail(1)
        return None if fits(self.here(expected[0]), told) else told

    def carry_out(self, command, expected):
        """What is wrong with it, or None."""
        if command == "systemctl stop mainstayd":
            return self.cluster.terminate(1, 60) or None
        if command == "systemctl enable --now mainstayd":
            self.cluster.start_node(1)
            wait_until(lambda: self.cluster.ready(1), 60 * SLOWNESS, "node 1 serves")
            return None
        if "age1…" in command:
            self.use_keys()
        self.assertNotRegex(command := self.here(command), HOST)
        if command.startswith("mainstay restore open"):
            return self.open_backup(command, expected)
        return run(command, expected, self.cluster, self.place)

    def follow(self, procedure, between=None):
        """`between`: what happens before the first command that begins with these words."""
        between = dict(between or {})
        for command, expected in procedure:
            for words in [words for words in between if command.startswith(words)]:
                between.pop(words)()
            self.assertIsNone(self.carry_out(command, expected), command)
        self.assertEqual({}, between, "the page has these commands no more")

    def test_the_backup_guide(self):
        for procedure in self.guide.values():
            self.follow(procedure)

    def test_the_runbook(self):
        runbook = procedures(RUNBOOK)
        self.follow(self.guide[SET_UP])
        self.follow(runbook.pop("Point-in-time recovery"),
                    {"mainstay history parts": self.spoil, f'mainstay restore record parts P-1 --at "{MOMENT}" --from': self.forget})
        self.check_parts()
        self.lose_two_nodes()
        self.follow(runbook.pop("Recover from the loss of two nodes"), {"runuser": self.bring_repository_back})
        self.follow(runbook.pop("Restore the cluster"), {"mainstay member list": self.start_others})
        self.follow(runbook.pop("Limits"))
        runbook.pop(ALL_AT_ONCE)
        runbook.pop("Restore after a ransomware attack")  # tests/system/s3/real_servers_test.py follows it
        self.assertEqual({}, runbook, "procedures that were not followed")
        self.check_parts()
        self.assertEqual(200, self.client.get("unsaved", "write").status, "what the rescued disk held")
        cluster = self.client.cluster()["cluster"]
        wait_until(lambda: any((self.repository / cluster).glob("full-*/manifest.age")), 60 * SLOWNESS, "the new cluster is saved")

    def test_the_restore_of_all_nodes(self):
        self.follow(self.guide[SET_UP])
        self.cluster.declare("parts")
        self.write_parts(GOOD)
        self.wait_saved()
        for node in self.cluster.ids:
            self.cluster.kill(node)
            shutil.rmtree(self.cluster.node_directory(node) / "data")
        self.follow(procedures(RUNBOOK)[ALL_AT_ONCE])
        self.restore_others()
        self.cluster.start_node(1)
        self.cluster.wait_ready(60 * SLOWNESS)
        self.check_parts()
        self.assertIn("services: backup", self.cluster.run_tool("restore", "resume"))


if __name__ == "__main__":
    run_tests(OPTIONS)
