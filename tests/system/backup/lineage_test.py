"""What follows a restore or the removal of a service, on one real node.

    python3 -m tests.system.backup.lineage_test --build DIR [-k name]
"""
import argparse
import datetime
import json
import os
import pathlib
import re
import shutil
import subprocess
import time
import unittest

from tests.system.docs_commands.docs_commands import ADAPTERS
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lifetime.clock import DAY, Clock

OPTIONS = argparse.Namespace(build="build/check")
NOBODY = 65534


class LineageTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("lineage"))
        self.addCleanup(scratch.remove, self.place)
        self.cluster = Cluster(self.place / "cluster", nodes=1, build=OPTIONS.build)
        self.addCleanup(self.cluster.stop)
        self.backups = Backups(self.place, self.cluster, 'log_every = "100ms"')
        self.cluster.start()
        self.cluster.declare("parts")
        self.client = Client(self.cluster.endpoints)
        self.save("P-1", "first")
        self.source = ("--from", self.backups.repository, "--identity", self.backups.key)

    def save(self, key, value):
        self.client.put("parts", key, value)
        self.backups.wait_restorable(time.time())

    def restore(self, *words):
        return self.cluster.run_tool("restore", "cluster", *self.source, "--config", self.cluster.node_directory(1) / "mainstayd.toml",
                                     "--json", *words, check=False)

    def findings(self, *words):
        run = self.cluster.run_tool("doctor", "--json", "--interval", "100ms", *words, check=False)
        return {each["condition"] for each in json.loads(run.stdout)["findings"] if each["condition"].startswith(("backup-", "drill-"))}

    def test_the_second_restore_finds_the_successor(self):
        entry = self.backups.status()["entry"]
        self.backups.lose_site()
        first = self.backups.saved
        second = self.backups.restore_site()["cluster"]
        self.assertNotIn("full", self.backups.status(), "the backups of the old cluster")
        self.cluster.run_tool("restore", "resume")
        self.save("P-1", "second")
        self.cluster.run_tool("restore", "record", "parts", "P-1", "--entry", entry, *self.source, "--cluster", first)
        self.assertEqual("first", self.client.get("parts", "P-1").json())
        self.save("P-2", "second")
        self.backups.lose_site()
        refused = self.restore("--cluster", first)
        self.assertEqual(4, refused.returncode, refused.stderr)
        self.assertIn(second, refused.stderr)
        self.assertEqual(4, self.restore("--cluster", first, "--at", datetime.datetime.now(datetime.UTC).isoformat()).returncode)
        self.assertEqual(1, self.cluster.run_tool("drill", "pitr", *self.source, "--cluster", first, check=False).returncode)
        told = json.loads(self.restore().stdout)
        self.assertEqual((True, 2), (told["complete"], told["user_records"]))

    def test_a_restore_to_an_earlier_time_replaces_the_old_cluster(self):
        entry = self.backups.status()["entry"]
        self.save("P-2", "mistake")
        self.backups.lose_site()
        retire = ("backup", "retire", self.backups.repository, "--cluster", self.backups.saved)
        self.assertEqual(4, self.cluster.run_tool(*retire, check=False).returncode, "it is the only cluster")
        self.backups.restore_site("--entry", entry)
        self.cluster.run_tool("restore", "resume")
        self.save("P-1", "second")
        self.assertFalse(self.backups.status().get("rivals"))
        self.cluster.run_tool("restore", "record", "parts", "P-1", "--entry", self.backups.status()["entry"], *self.source)
        self.backups.lose_site()
        self.cluster.run_tool(*retire, "--dry-run")
        self.assertEqual(1, json.loads(self.restore().stdout)["user_records"])
        self.assertIn("retired cluster", self.cluster.run_tool(*retire))

    def test_a_clone_that_takes_the_repository_is_reported_and_destroys_nothing(self):
        data, original = self.cluster.node_directory(1) / "data", self.place / "original"
        saved = self.backups.repository / self.backups.cluster_id()
        self.cluster.terminate(1)
        shutil.copytree(data, original)
        files = {path: path.read_bytes() for path in saved.rglob("*.age")}
        self.cluster.start_node(1)
        self.cluster.wait_ready(60 * SLOWNESS)
        self.save("P-1", "clone")
        self.cluster.terminate(1)
        shutil.rmtree(data)
        original.rename(data)
        self.cluster.start_node(1)
        self.cluster.wait_ready(60 * SLOWNESS)
        self.client.put("parts", "P-2", "original")
        wait_until(lambda: "backup-diverged" in self.findings(), 30 * SLOWNESS, "the finding")
        self.assertIsNone(self.client.request("GET", "/v1/recovery").json()["exposure"]["restorable_until"])
        self.assertIn(b'restorable_until_timestamp_seconds{service="backup"} 0\n', self.client.request("GET", "/metrics").body)
        self.assertTrue(files and all(path.read_bytes() == content for path, content in files.items()))
        plan = self.cluster.run_tool("restore", "plan", *self.source, "--nodes", 1, "--out", self.place / "plan.json", check=False)
        self.assertEqual(4, plan.returncode)
        common = re.search(r"two clusters with this ID .* add --entry (\d+)", plan.stderr)[1]
        for number, (code, *words) in enumerate([(4,), (0, "--accept-loss"), (0, "--entry", common)]):
            node = self.place / "other.toml"
            node.write_text(f'node.id = 1\nauth.enabled = false\ndata.directory = "{self.place}/other-{number}"\n', encoding="utf-8")
            done = self.cluster.run_tool("restore", "cluster", *self.source, "--config", node, *words, check=False)
            self.assertEqual(code, done.returncode, done.stderr)
        saved.rename(self.place / "set-aside")
        self.backups.wait_restorable(time.time(), 90)
        self.backups.lose_site()
        self.backups.restore_site()
        self.assertEqual(["first", "original"], [row["value"] for row in self.client.list_all("parts").values()])

    def test_a_plan_of_format_1_adds_no_actions_of_later_releases(self):
        self.lose_site_and_enable_adapters()
        file = self.place / "plan.json"
        self.cluster.run_tool("restore", "plan", *self.source, "--nodes", 1, "--out", file)
        plan = json.loads(file.read_text(encoding="utf-8"))
        self.assertEqual(2, plan["format"])
        file.write_text(json.dumps({**plan, "format": 1, "adapters": ["wms"]}), encoding="utf-8")
        self.assertEqual(0, self.restore("--plan-file", file).returncode)
        self.cluster.start_node(1)
        self.cluster.wait_ready(60 * SLOWNESS)
        self.assertNotIn("inherited", self.client.list_all("hub-backups")["backup"]["value"])
        self.assertNotIn("wms", self.cluster.run_tool("restore", "resume"))

    def test_a_plan_for_several_nodes_repeats_the_revocations_of_a_later_cluster(self) -> None:
        token = self.client.request("POST", "/v1/tokens", json.dumps({"name": "leaked", "role": "admin"})).json()["id"]
        self.save("P-2", "first")
        entry = self.backups.status()["entry"]
        self.backups.lose_site()
        first = self.backups.saved

        def restore(node: int, file: pathlib.Path) -> subprocess.CompletedProcess[str]:
            configuration = self.place / f"node-{node}.toml"
            configuration.write_text(f'node.id = {node}\ndata.directory = "{self.place}/data-{node}"\nstorage.free_min = "16MiB"\n'
                                     'tls = {ca = "ca", certificate = "certificate", key = "key"}\n'
                                     'cluster.peers = [{id = 1, peer = "127.0.0.1:1"}, {id = 2, peer = "127.0.0.1:2"}]\n')
            return self.cluster.run_tool("restore", "cluster", *self.source, "--config", configuration, "--plan-file", file, "--json",
                                         check=False)

        self.backups.restore_site()
        self.cluster.run_tool("token", "revoke", token)  # The backup service is still paused.
        self.cluster.run_tool("restore", "resume")
        self.save("P-2", "second")
        file, earlier = self.place / "plan.json", self.place / "earlier.json"
        self.cluster.run_tool("restore", "plan", *self.source, "--cluster", first, "--entry", entry, "--nodes", "1,2", "--out", file)
        earlier.write_text(json.dumps({**json.loads(file.read_text(encoding="utf-8")), "format": 2}), encoding="utf-8")
        self.assertIn("but the plan does not list it", restore(1, earlier).stderr)
        hashes = set()
        for node in (1, 2):
            done = restore(node, file)
            self.assertIn(f"token {token} was revoked after the restore point, and stays revoked", done.stderr)
            hashes.add((json.loads(done.stdout)["state_hash"], json.loads(done.stdout)["revision"]))
            self.save("P-2", f"after node {node}")
        self.assertEqual(1, len(hashes))

    def define_adapter(self):
        shutil.copytree(ADAPTERS, self.place / "adapters", dirs_exist_ok=True)
        (self.place / "exchange/in").mkdir(parents=True)

    def lose_site_and_enable_adapters(self):
        self.backups.lose_site()
        (self.place / "adapters").mkdir()
        self.cluster.options["adapters.directory"] = str(self.place / "adapters")
        self.cluster.write_configuration(1)

    def assert_adapter_waits_for_the_operator(self):
        def adapter():
            return self.client.request("GET", "/v1/adapters/wms").json()
        wait_until(lambda: adapter().get("paused_by") == "restore", 30 * SLOWNESS, lambda: str(adapter()))
        self.assertIn("adapters: wms;", self.cluster.run_tool("restore", "resume"))
        wait_until(lambda: adapter().get("node") == 1, 30 * SLOWNESS, lambda: str(adapter()))
        self.assertEqual("running", self.client.list_all("hub-commands")["wms/restore/doubt"]["value"]["state"])

    def test_an_adapter_that_is_newer_than_the_backup_is_paused(self):
        self.lose_site_and_enable_adapters()
        self.define_adapter()
        self.backups.restore_site()
        self.assert_adapter_waits_for_the_operator()

    def test_an_adapter_that_the_restore_could_not_see_is_paused(self):
        self.lose_site_and_enable_adapters()
        self.backups.restore_site()
        self.define_adapter()
        self.assert_adapter_waits_for_the_operator()

    def test_a_repository_in_the_data_directory_is_rejected(self):
        inside, definition = self.cluster.node_directory(1) / "data/saved", self.place / "services/backup.toml"
        inside.mkdir()
        (self.place / "link").symlink_to(inside)
        definition.write_text(definition.read_text(encoding="utf-8").replace('/repository"', '/link"'), encoding="utf-8")
        wait_until(lambda: "inside the data directory" in self.backups.status().get("problem", ""), 30 * SLOWNESS, "the problem")
        self.assertEqual(([], 0), (list(inside.iterdir()), self.backups.restorable_until()))

    def test_a_used_repository_in_the_data_directory_is_reported_and_still_written(self):
        inside, definition = self.cluster.node_directory(1) / "data/saved", self.place / "services/backup.toml"
        self.backups.repository.rename(inside)
        self.backups.repository.symlink_to(inside)
        definition.write_text(definition.read_text(encoding="utf-8").replace("100ms", "200ms"), encoding="utf-8")
        wait_until(lambda: "inside the data directory" in self.backups.status().get("problem", ""), 30 * SLOWNESS, "the problem")
        self.client.put("parts", "P-2", "later")
        revision = self.client.list_all("parts")["P-2"]["revision"]
        wait_until(lambda: self.client.list_all("hub-backups")["backup"]["value"].get("revision", 0) >= revision,
                   30 * SLOWNESS, "the backup")
        self.assertNotEqual("protected", self.client.request("GET", "/v1/recovery").json()["exposure"]["state"])

    def test_a_deleted_collection_is_offered_with_its_declaration(self):
        self.cluster.declare("tools", description="kept for years")
        self.save("P-2", "later")
        entry = self.backups.status()["entry"]
        self.assertEqual(200, self.client.request("DELETE", "/v1/collections/tools").status)
        run = self.cluster.run_tool("restore", "collection", "tools", "--entry", entry, *self.source, check=False)
        self.assertRegex(run.stderr, "mainstay collection declare tools .*kept for years")

    def test_a_service_that_is_gone_is_reported_until_it_is_forgotten(self):
        self.assertEqual(set(), self.findings())
        self.assertEqual({"drill-none"}, self.findings("--strict"))
        (self.place / "services" / "backup.toml").unlink()
        wait_until(lambda: self.findings() == {"backup-gone"}, 30 * SLOWNESS, "the finding")
        self.cluster.run_tool("backup", "forget", "backup")
        self.assertEqual(set(), self.findings())
        self.assertEqual({"backup-none", "drill-none"}, self.findings("--strict"))
        self.assertNotIn(b"restorable_until_timestamp_seconds{", self.client.request("GET", "/metrics").body)

    def test_pruning_with_a_clock_that_is_ahead_keeps_the_window(self):
        self.save("P-1", "second")
        self.cluster.run_tool("backup", "run", "--full", "--wait")
        before = set(self.backups.repository.glob("*/full-*/manifest.age"))
        self.assertEqual(2, len(before))
        clock = Clock(self.place, pathlib.Path(self.cluster.build).resolve())
        clock.advance(365 * DAY)
        run = subprocess.run([self.cluster.tool, "backup", "prune", self.backups.repository, "--keep", "1d"],
                             env={**os.environ, **clock.environment}, capture_output=True, text=True, timeout=60, check=True)
        self.assertIn("this machine's clock shows", run.stderr)
        self.assertIn("deleted 0 backups, 0 files of the log", run.stdout)
        self.assertEqual(before, set(self.backups.repository.glob("*/full-*/manifest.age")))

    def test_a_restore_leaves_its_files_to_the_owner_of_the_place(self):
        """Only root can give files away. For any other user, the owner is that user."""
        self.backups.lose_site()
        home, owner = self.cluster.node_directory(1), os.geteuid() or NOBODY
        os.chown(home, owner, -1)
        self.assertEqual(0, self.restore().returncode)
        self.assertEqual({owner}, {path.stat().st_uid for path in [home / "data", *(home / "data").rglob("*")]})
        shutil.rmtree(home / "data")
        for rows in self.backups.repository.glob("*/full-*/rows-*"):
            rows.write_bytes(b"damaged")
        self.assertNotEqual(0, self.restore().returncode)
        self.assertEqual({owner}, {path.stat().st_uid for path in [home / "data", *(home / "data").rglob("*")]})


if __name__ == "__main__":
    run_tests(OPTIONS)
