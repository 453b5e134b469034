"""The nodes go to another release while clients write: one after the other, without an error, and back by themselves when it is a bad one.

    python3 -m tests.system.upgrade.upgrade_test --build DIR [-k name]
"""
import argparse
import fcntl
import json
import os
import pathlib
import subprocess
import sys
import time
import unittest
from contextlib import closing
from typing import Any

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.stalls import Stalls
from tests.system.lab.writers import verify

from .bad_releases import AS_A_NODE, BAD, MEASURED, NEW, OLD, Bad, forgets_after, try_release
from .hosts import GOOD, Hosts

OPTIONS = argparse.Namespace(build="build/check")
WATCH = "2s"
GAP_MAX = 1.0 * SLOWNESS  # The promised longest wait, in seconds, of a client that knows all nodes.


class UpgradeTest(unittest.TestCase):
    def hosts(self, new: str, log_entries: int = 200_000) -> Hosts:
        """Hosts that have `new` beside the old release, and clients that write."""
        place = scratch.make("upgrade")
        self.addCleanup(scratch.remove, place)
        hosts = Hosts(place, OPTIONS.build, {OLD: GOOD, NEW: new})
        self.addCleanup(self.show_logs, hosts)
        self.enterContext(hosts)
        hosts.cluster.options["storage.snapshot_entries"] = log_entries
        hosts.start()
        hosts.work(pause=0.05)
        hosts.wait_able(NEW)
        self.began = time.monotonic()
        return hosts

    def upgrade(self, new: str) -> Hosts:
        """Those hosts, on their way to the release."""
        hosts = self.hosts(new)
        hosts.cluster.run_tool("upgrade", "run", "--to", NEW, "--watch", WATCH)
        return hosts

    def show_logs(self, hosts: Hosts) -> None:
        result = getattr(self, "_outcome").result  # noqa: B009
        if result.failures or result.errors:
            for node, process in hosts.cluster.processes.items():
                print(f"--- node {node}\n{process.log_tail(40)}", file=sys.stderr)

    def wait_for(self, hosts: Hosts, state: str) -> dict[str, Any]:
        """The plan in that state."""
        wait_until(lambda: hosts.status()["upgrade"]["state"] == state, 150 * SLOWNESS, lambda: f"{state}: {hosts.status()}")
        return hosts.status()["upgrade"]

    def check_work(self, hosts: Hosts, release: str) -> float:
        """Every node runs it, no client saw an error, what was acknowledged is there, once, and all nodes know the same. Returns the
        longest wait of a writer."""
        for node in hosts.cluster.ids:
            wait_until(lambda node=node: (hosts.cluster.view(node) or {}).get("release") == release, 30, f"node {node} on {release}")
        for writer in hosts.writers:
            writer.stop()
            self.assertEqual(writer.unexpected, [])
        gap = max(writer.longest_gap() for writer in hosts.writers)
        print(f"{sum(len(writer.acknowledged) for writer in hosts.writers)} writes, longest gap {1000 * gap:.0f} ms, "
              f"{time.monotonic() - self.began:.1f} s", file=sys.stderr)
        with closing(Client(hosts.cluster.endpoints)) as client:
            self.assertEqual(verify(hosts.writers, client.list_all("orders")), ([], [], []))
        wait_until(hosts.agree, 30 * SLOWNESS, lambda: f"equal records: {[hosts.cluster.view(node) for node in hosts.cluster.ids]}")
        first = next(iter(hosts.writers[0].acknowledged))
        for endpoint in hosts.cluster.endpoints:
            with closing(Client([endpoint])) as client:
                self.assertEqual(client.request("GET", f"/v1/operations/op-{first}").status, 200, endpoint)
        return gap

    def test_all_nodes_go_to_the_release_and_stay(self):
        hosts = self.upgrade(GOOD)
        stalls = Stalls(hosts.cluster.directory)
        self.addCleanup(stalls.stop)
        plan = self.wait_for(hosts, "soaking")
        self.assertEqual(plan["moved"], 3)
        hosts.cluster.run_tool("upgrade", "finalize")
        self.assertLess(self.check_work(hosts, NEW), GAP_MAX + stalls.allowance())
        wait_until(lambda: all(json.loads((hosts.cluster.node_directory(node) / "data/release.json").read_text()) == {"settled": NEW}
                               for node in hosts.cluster.ids), 10, "nodes that have settled on it")
        self.assertEqual(hosts.starts, {1: 0, 2: 0, 3: 0})

    def test_a_node_that_missed_the_end_of_the_last_upgrade_ends_that_trial(self):
        hosts = self.hosts(GOOD)
        hosts.cluster.run_tool("upgrade", "run", "--to", NEW, "--watch", "10s")
        first, _, last = self.wait_for(hosts, "moving")["order"]
        hosts.cluster.run_tool("upgrade", "pause")
        wait_until(lambda: any(node["release"] == NEW for node in hosts.status()["nodes"]), 60 * SLOWNESS, "a node on trial")
        choice = hosts.cluster.node_directory(last) / "data/release.json"
        choice.write_text(json.dumps({"settled": "0.9.0", "trial": OLD, "starts": 1}), encoding="utf-8")
        wait_until(lambda: json.loads(choice.read_bytes()) == {"settled": OLD}, 10 * SLOWNESS, choice.read_text)
        self.assertEqual(hosts.status()["upgrade"]["state"], "moving")
        self.assertEqual(json.loads((hosts.cluster.node_directory(first) / "data/release.json").read_bytes())["trial"], NEW)

    def test_people_take_it_back(self):
        hosts = self.upgrade(GOOD)
        self.wait_for(hosts, "soaking")
        stalls = Stalls(hosts.cluster.directory)
        self.addCleanup(stalls.stop)
        self.assertIn("is in progress", hosts.cluster.run_tool("upgrade", "check", "--to", OLD, check=False).stderr)
        hosts.cluster.run_tool("upgrade", "back")
        self.assertEqual(self.wait_for(hosts, "ended")["why"], "rollback requested by anybody")
        # The end of a rollback means that the next upgrade can begin, through any node and without a wait.
        for endpoint in hosts.cluster.endpoints:
            hosts.cluster.run_tool("upgrade", "check", "--to", NEW, "--endpoint", endpoint)
        self.assertLess(self.check_work(hosts, OLD), GAP_MAX + stalls.allowance())

    def check_returns(self, bad: Bad) -> Hosts:
        hosts = self.hosts(bad.script)
        told = try_release(hosts, bad.watch)
        print(told.why, file=sys.stderr)
        self.assertTrue(told.alone)
        self.assertRegex(told.why, bad.why)
        self.check_work(hosts, OLD)
        return hosts

    def test_a_release_that_refuses_the_configuration_is_not_begun(self):
        self.check_returns(BAD["configuration"])

    def test_a_node_starts_its_release_with_a_configuration_that_the_newest_refuses(self):
        """The starter is of the newest release, too."""
        place = scratch.make("starter")
        self.addCleanup(scratch.remove, place)
        hosts = Hosts(place, OPTIONS.build, {OLD: "echo {release}", NEW: "exit 2"})
        hosts.install(OLD)
        hosts.install(NEW)
        pathlib.Path(place, "release.json").write_text(json.dumps({"settled": OLD}), encoding="utf-8")
        pathlib.Path(place, "node.toml").write_text(f'[data]\ndirectory = "{place}"\nof_that_release = 1\n', encoding="utf-8")
        started = subprocess.run([hosts.cluster.daemon, "--config", f"{place}/node.toml"], capture_output=True, text=True, timeout=30,
                                 env={**os.environ, "MAINSTAY_RELEASES": str(hosts.releases)}, check=False)
        self.assertEqual((started.returncode, started.stdout), (0, OLD + "\n"))

    def test_what_starts_no_node_does_not_count_against_a_release_on_trial(self):
        """A configuration that no release accepts, and a second daemon beside the node."""
        place = pathlib.Path(scratch.make("starter"))
        self.addCleanup(scratch.remove, place)
        hosts = Hosts(str(place), OPTIONS.build, dict.fromkeys((OLD, NEW), '! grep -q typo "$2"'))
        hosts.install(OLD)
        hosts.install(NEW)
        (place / "release.json").write_text(json.dumps({"settled": OLD, "trial": NEW, "starts": 0}), encoding="utf-8")

        def starts_after(line):
            (place / "node.toml").write_text(f'[data]\ndirectory = "{place}"\n{line}\n', encoding="utf-8")
            subprocess.run([hosts.cluster.daemon, "--config", place / "node.toml"], timeout=30, check=False,
                           env={**os.environ, "MAINSTAY_RELEASES": str(hosts.releases)})
            return json.loads((place / "release.json").read_text(encoding="utf-8"))["starts"]
        self.assertEqual(0, starts_after("typo = 1"))
        with open(place / "lock", "wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertEqual(0, starts_after(""))
        self.assertEqual(1, starts_after(""))

    def test_a_release_that_applies_a_rare_command_wrongly_is_not_begun(self):
        hosts = self.check_returns(BAD["rare-command"])
        for node in hosts.cluster.ids:
            data = hosts.cluster.node_directory(node) / "data"
            self.assertEqual(json.loads((data / "release.json").read_text()), {"settled": OLD})
            self.assertFalse((data / "rehearsal").exists())

    def test_people_skip_what_would_stop_a_release(self):
        """The rehearsal of this one would end it, and its reads differ."""
        hosts = self.hosts('case "$*" in *--rehearse) exit 1;; esac; ' + BAD["wrong-read"].script)
        hosts.cluster.run_tool("upgrade", "run", "--to", NEW, "--watch", WATCH, "--skip-rehearsal", "--skip-shadow-reads", "--wait",
                               seconds=150 * SLOWNESS)
        self.check_work(hosts, NEW)

    def test_a_release_that_crashes_goes_back(self):
        self.check_returns(BAD["crash"])

    def test_a_release_that_hangs_goes_back(self):
        self.check_returns(BAD["hang"]._replace(script=AS_A_NODE + "LAB_HANG_SPEEDUP=15 " + GOOD))

    def test_a_release_that_ends_later_goes_back(self):
        self.check_returns(BAD["later-crash"])

    def test_a_release_that_reads_wrongly_goes_back(self):
        self.check_returns(BAD["wrong-read"])

    def test_a_release_that_applies_wrongly_goes_back(self):
        """The node that runs it forgets what the others remember."""
        self.check_returns(BAD["wrong-apply"])

    def test_a_release_that_applies_wrongly_when_most_nodes_run_it_goes_back(self):
        """The node that is right is in the minority then, and the others compute their records anew.

        The logs have lost their beginning, so the rehearsal and the rollback need the snapshots that the upgrade orders."""
        hosts = self.hosts(forgets_after(45 * SLOWNESS), log_entries=100)
        for endpoint in hosts.cluster.endpoints:
            with closing(Client([endpoint])) as client:
                wait_until(lambda client=client: b"\nmainstay_log_first_index 1\n" not in client.request("GET", "/metrics").body,
                           30 * SLOWNESS, "a compacted log")
        hosts.cluster.run_tool("upgrade", "run", "--to", NEW, "--watch", WATCH)
        wait_until(lambda: hosts.status()["upgrade"]["moved"] == 2, 60 * SLOWNESS, lambda: f"two nodes on their way: {hosts.status()}")
        hosts.cluster.run_tool("upgrade", "pause")
        wait_until(lambda: [node["release"] for node in hosts.status()["nodes"]].count(NEW) == 2, 60 * SLOWNESS, "two nodes on the release")
        plan = hosts.status()["upgrade"]
        self.assertEqual((plan["state"], plan["moved"]), ("moving", 2))
        self.assertEqual(self.wait_for(hosts, "ended")["why"], "the nodes' records have diverged")
        self.check_work(hosts, OLD)
        self.assertEqual(2, sum("recomputing the records from the log" in process.log_tail(10_000)
                                for process in hosts.cluster.processes.values()))

    def test_a_release_that_leaks_goes_back(self):
        self.check_returns(BAD["leak"])

    def test_a_release_that_is_slower_goes_back(self):
        self.check_returns(BAD["slower"])

    def test_a_release_that_is_as_fast_is_not_taken_for_slower(self):
        hosts = self.hosts(GOOD)
        hosts.cluster.run_tool("upgrade", "run", "--to", NEW, "--watch", MEASURED)

        def decided():
            plan = hosts.status()["upgrade"]
            return plan if plan["moved"] > 1 or plan["paused"] or plan["state"] in ("returning", "ended") else None
        plan = wait_until(decided, 240 * SLOWNESS, "a verdict on the first node")
        figures = [json.loads(line) for line in hosts.cluster.run_tool("upgrade", "report", "--json").splitlines()]
        print(figures, file=sys.stderr)
        self.assertEqual(plan["state"], "moving", plan)
        self.assertEqual([row["node"] for row in figures], plan["order"][:1])
        self.assertEqual((figures[0]["verdict"], plan["paused"]), ("as good", False), plan)


if __name__ == "__main__":
    run_tests(OPTIONS)
