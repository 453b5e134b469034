"""Durable actors on real nodes: calls, bad calls, broken workers, changed programs, lost nodes, restores and regions."""
import argparse
import concurrent.futures
import json
import os
import pathlib
import resource
import shutil
import signal
import sys
import time
import unittest
from decimal import Decimal

from tests.system.lab import scratch
from tests.system.lab.backups import Backups, time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until
from tests.system.lab.regions import Regions

sys.path[:0] = ["clients/python/src", "clients/actor/python"]
import mainstay  # noqa: E402
from mainstay_sandbox import Refused, Sandbox  # noqa: E402
from tests.system.actors import probe_actor  # noqa: E402

OPTIONS = argparse.Namespace(build="build/check")
PYTHON = [sys.executable, "probe_actor.py"]
FOLLOW = 'follow = [{collection = "payments", key = "/to", method = "add"}]'


def deploy(services, *settings, program=PYTHON, shards=1):
    folder = services / "actors"
    folder.mkdir(parents=True, exist_ok=True)
    for source in (probe_actor.__file__, "clients/actor/python/mainstay_actor.py"):
        shutil.copy(source, folder)
    lines = [f"shards = {shards}", "[settings]", f"program = {json.dumps(program)}", *settings, ""]
    (folder / "probe.toml").write_text("\n".join(lines), encoding="utf-8")


def is_running(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


class ActorsTest(unittest.TestCase):
    def setUp(self):
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        self.place = pathlib.Path(scratch.make("actors")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.services = self.place / "services"

    def start(self, nodes, *settings, backups=False, token=None, **definition):
        deploy(self.services, *settings, **definition)
        self.cluster = Cluster(self.place / "cluster", nodes, OPTIONS.build, {"services.directory": str(self.services)}, token=token)
        self.addCleanup(self.cluster.stop)
        self.backups = Backups(self.place / "backups", self.cluster) if backups else None
        self.cluster.start()
        self.client = self.enterContext(mainstay.Client(self.cluster.endpoints, token=token, timeout=60))

    def http(self, method, path, body=None, node=1, **headers):
        client = self.cluster.client([node], timeout=30)
        try:
            return client.request(method, path, body, {name.replace("_", "-"): text for name, text in headers.items()})
        finally:
            client.close()

    def call(self, key, method, body=None, **options):
        return self.client.call("probe", key, method, body, **options)

    def total(self, key):
        return (self.client.actor("probe", key)["state"] or {}).get("total", 0)

    def wait_total(self, key, total):
        wait_until(lambda: self.total(key) == total, 60, f"{key} has the total {total}")

    def wait_logged(self, text):
        wait_until(lambda: any(text in log.read_text(errors="replace") for log in self.place.rglob("*.log")), 60, f"the log says {text}")

    def test_a_restricted_token_lists_only_the_dead_letters_of_its_actors(self):
        self.start(1, backups=True, token="bootstrap-token")
        self.client.send("probe", "A", "misbehave", {"how": "crash"})
        letter, = wait_until(lambda: self.client.actor("probe", "A")["dead_letters"], 60, "the message has failed")
        tool = self.cluster.run_tool
        own, other = [tool("token", "create", grant, "--role", "writer", "--collection", grant).strip() for grant in ("probe", "backup")]
        self.cluster.token = own
        self.assertEqual(json.loads(tool("service", "dead-letters", "probe", "--json")), letter)
        self.assertEqual(tool("service", "discard", "probe", letter["id"], check=False).returncode, 7)
        self.cluster.token = other
        for service in ("probe", "backup"):
            self.assertEqual(tool("service", "dead-letters", service, check=False).returncode, 7)

    def test_calls_messages_timers_and_changes_work_through_every_node(self):
        self.start(3, FOLLOW, shards=3)
        self.call("A", "echo")
        for node in self.cluster.ids:
            for key in "ABCDEF":
                answer = self.http("POST", f"/v1/actors/probe/{key}/add", '{"amount":1}', node, Idempotency_Key="once")
                self.assertEqual((answer.status, answer.json()), (200, 1))
        self.assertEqual(len({self.client.actor("probe", str(key))["shard"] for key in range(20)}), 3)
        for key in ("机床/1", "..", "-", "a b?c&d%+"):
            body = {"机\n": [Decimal("0.10"), 2**70, "\u2028😀"]}
            self.assertEqual(self.call(key, "echo", body), {"key": key, "body": body, "edition": 1})
        sent = self.client.send("probe", "A", "give", "B")
        self.wait_total("B", 2)
        self.assertEqual(self.client.call_result("probe", "A", sent), {"id": sent, "state": "done", "reply": 0})
        self.call("C", "arm", 3600)
        self.assertIn("add/later is due at", self.cluster.run_tool("actor", "show", "probe", "C"))
        self.call("C", "arm", 0.1)
        self.wait_total("C", 101)
        self.cluster.declare("payments")
        self.client.collection("payments").put("P-1", {"to": "D", "amount": 5})
        self.wait_total("D", 6)
        self.assertEqual(self.call("A", "environment"), ["LANG", "PATH", "PYTHONDONTWRITEBYTECODE"])

    def test_bad_calls_get_a_clear_error_and_change_nothing(self):
        self.start(1)
        self.call("A", "add", {"amount": 1}, operation="used")
        for path, body, headers, status, detail in (
                ("other/A/add", "{}", {}, 404, "no actor kind 'other'"),
                ("hub-services/A/add", "{}", {}, 400, "name of an actor kind"),
                ("probe/A/ad", "{}", {}, 404, "no method 'ad'. It has: add, arm"),
                ("probe/A/ad", "{}", {"Prefer": "respond-async"}, 404, "no method 'ad'"),
                ("probe/A/add", '{"amount":', {}, 400, "the body is"),
                ("probe/A/add", '{"amount":"x"}', {}, 400, "the field 'amount'"),
                ("probe/A/add", json.dumps("x" * 65535), {}, 413, "the limit is 65536"),
                ("probe/A/add", "{}", {"Content_Type": "text/xml"}, 415, "text/xml"),
                (f"probe/{'k' * 201}/add", "{}", {}, 400, "the limit is 200"),
                ("probe/a%0Ab/add", "{}", {}, 400, "control character"),
                ("probe/A/add", "{}", {"Idempotency_Key": "k" * 129}, 400, "128"),
                ("probe/A/add", '{"amount":2}', {"Idempotency_Key": "used"}, 422, "already used"),
                ("probe/A/move", '{"quantity":1,"from":"A","to":"B"}', {}, 503, "'notes' does not exist")):
            with self.subTest(detail):
                answer = self.http("POST", "/v1/actors/" + path, body, **headers)
                self.assertIn(detail, answer.json()["detail"])
                self.assertEqual(answer.status, status)
        actor = self.client.actor("probe", "A")
        self.assertEqual((actor["version"], actor["messages"], actor["dead_letters"]), (1, [], []))
        metric = b'mainstay_service_actor_custom_additions_total{service="probe"} 1\n'
        wait_until(lambda: metric in self.http("GET", "/metrics").body, 30, "the one addition is counted")
        for name, count in (("turns_total", 2), ("rejections_total", 1), ("failures_total", 0), ("duration_seconds_count", 2)):
            series = f'mainstay_service_actor_method_{name}{{kind="probe",method="add"}} {count}\n'.encode()
            wait_until(lambda: series in self.http("GET", "/metrics").body, 30, f"the metrics have {series}")
        self.assertNotIn(b'method="ad"', self.http("GET", "/metrics").body)
        worker = self.call("A", "pid")
        self.cluster.run_tool("service", "pause", "probe")
        wait_until(lambda: not is_running(worker), 30, "the worker has ended")
        self.assertIn("is paused", self.http("POST", "/v1/actors/probe/A/echo").json()["detail"])

    def check_containment(self, program, source):
        def at(word):
            lines = pathlib.Path("tests/system/actors", source).read_text().splitlines()
            return rf" \(at {source}:{next(number for number, line in enumerate(lines, 1) if word in line)}\)"
        self.start(1, 'turn_within = "1s"', 'memory = "64MiB"', program=program)
        term = self.cluster.view(1)["term"]
        reasons = {"crash": "SIGSEGV" + (at("SIGSEGV") if source.endswith(".cpp") else ""), "throw": "planted" + at("planted"),
                   "garbage": "invalid message", "spin": "turn_within", "leak": "settings.memory"}
        for count, (how, reason) in enumerate(reasons.items(), 1):
            worker = self.call("A", "pid")
            with self.assertRaisesRegex(mainstay.TurnFailed, f"'misbehave' .ID {how}. to probe/A failed: .*{reason}"):
                self.call("A", "misbehave", {"how": how}, operation=how)
            self.assertEqual(is_running(worker), how == "throw")
            self.assertEqual(self.call("A", "add", {"amount": 1}), count)
        self.assertEqual(self.cluster.view(1)["term"], term)

    def test_a_broken_cpp_worker_costs_one_call(self):
        program = pathlib.Path(OPTIONS.build, "tests/system/actors/probe_actor").resolve()
        self.check_containment([str(program)], "probe_actor.cpp")
        self.assertNotRegex(pathlib.Path(f"/proc/{self.call('A', 'pid')}/maps").read_text(), "lib(boost|fmt|spdlog|xxhash)")

    def test_a_broken_python_worker_costs_one_call(self):
        self.check_containment(PYTHON, "probe_actor.py")

    def test_a_failing_message_becomes_a_dead_letter_and_its_key_continues(self):
        self.start(1)
        child = self.call("A", "pid", "child")
        self.cluster.run_tool("actor", "send", "probe", "A", "misbehave", '{"how": "crash"}', "--operation", "bad")
        self.client.send("probe", "A", "add", {"amount": 1})
        self.wait_total("A", 1)
        self.assertFalse(is_running(child))
        self.assertIn("1 dead letter", self.cluster.run_tool("service", "list"))
        self.assertRegex(self.cluster.run_tool("actor", "show", "probe", "A", "--call", "bad"), "^parked: .*SIGSEGV")
        self.cluster.run_tool("service", "retry", "probe", "--all")
        letter, = wait_until(lambda: self.client.actor("probe", "A")["dead_letters"], 60, "the message has failed again")
        self.assertEqual((letter["method"], letter["attempts"]), ("misbehave", 6))
        self.cluster.run_tool("service", "discard", "probe", letter["id"])
        self.assertEqual(self.client.call_result("probe", "A", "bad")["state"], "failed")

    def test_a_spinning_worker_ends_with_its_node(self):
        self.start(1, 'turn_within = "5s"')
        worker = self.call("A", "pid")
        self.client.send("probe", "A", "misbehave", {"how": "spin"})
        self.wait_logged("worker: A: about to spin")
        self.cluster.kill(1)
        wait_until(lambda: not is_running(worker), 30, "the worker has ended")

    def test_a_changed_program_takes_over_only_if_it_starts(self):
        self.start(1)
        worker, program = self.call("A", "pid"), self.services / "actors/probe_actor.py"
        source = program.read_text()
        program.write_text("def (")
        self.wait_logged("the previous one keeps running: the program exited with code 1: SyntaxError")
        self.assertEqual(self.call("A", "pid"), worker)
        program.write_text("import late\n" + source.replace('"edition": 1', '"edition": 2'))
        self.wait_logged("keeps running: the program exited with code 1: ModuleNotFoundError")
        program.with_name("late.py").touch()
        wait_until(lambda: self.http("POST", "/v1/actors/probe/A/echo").json()["edition"] == 2, 60, "the new program responds")
        self.assertFalse(is_running(worker))
        worker = self.call("A", "pid")
        program.with_name("late.py").write_text("changed = True")
        wait_until(lambda: self.call("A", "pid") != worker, 60, "the changed module is loaded")

    def test_a_changed_program_keeps_the_reason_for_a_restart(self):
        def worker(pid):
            return [row for row in self.http("GET", "/v1/nodes").json()["nodes"][0]["report"]["actors"] if row.get("pid") == pid]
        self.start(1)
        os.kill(self.call("A", "pid"), signal.SIGKILL)
        self.wait_logged("the worker was ended by SIGKILL")
        restarted, program = self.call("A", "pid"), self.services / "actors/probe_actor.py"
        program.write_text("def (")
        self.wait_logged("the previous one keeps running")
        shutil.copy(probe_actor.__file__, program)
        wait_until(lambda: self.call("A", "pid") != restarted, 60, "the changed program runs")
        row, = wait_until(lambda: worker(self.call("A", "pid")), 60, "the node reports the new worker")
        self.assertEqual((row["restarts"], row["last_end"]), (1, "the worker was ended by SIGKILL"))

    def test_a_handler_reads_from_several_threads(self):
        self.start(1)
        self.call("A", "add", {"amount": 1})
        self.assertEqual(self.call("B", "gather", ["A", "none"] * 10), [{"total": 1}, None] * 10)

    def test_doctor_reports_messages_for_a_removed_kind(self):
        self.start(1)
        self.client.send("probe", "A", "move", {"quantity": 1, "from": "A", "to": "B"})  # It waits for a missing collection.
        (self.services / "actors/probe.toml").unlink()
        wait_until(lambda: "no node defines it" in self.cluster.run_tool("doctor", "--json", check=False).stdout, 60, "the finding")

    def test_the_retry_of_a_committed_call_is_not_refused_after_its_kind_is_removed(self):
        self.start(1)
        self.call("A", "add", {"amount": 1}, operation="done")
        (self.services / "actors/probe.toml").unlink()
        wait_until(lambda: self.http("POST", "/v1/actors/probe/A/echo", "{}").status == 404, 60, "the kind is removed")
        retry = self.http("POST", "/v1/actors/probe/A/add", '{"amount":1}', Idempotency_Key="done")
        self.assertEqual(retry.json()["type"], "/errors/outcome_unknown")

    def test_a_past_failure_is_listed_as_past(self):
        self.start(1, program=[sys.executable, "late.py"])
        self.wait_logged("the worker cannot start")
        shutil.copy(probe_actor.__file__, self.services / "actors/late.py")
        self.call("A", "echo")
        wait_until(lambda: "restarted after: " in self.cluster.run_tool("service", "list"), 60, "the service runs again")

    def test_a_put_to_the_own_record_is_rejected(self):
        self.start(1)
        with self.assertRaisesRegex(Refused, "use turn.state"):
            Sandbox(probe_actor.probe).call("probe", "A", "misbehave", {"how": "overwrite"})
        self.call("A", "echo")
        self.assertIn("use turn.state", self.http("POST", "/v1/actors/probe/A/misbehave", '{"how":"overwrite"}').json()["detail"])
        self.assertEqual(self.total("A"), 0)

    def test_a_missing_program_is_named(self):
        self.start(1, program=["./absent"])
        wait_until(lambda: "./absent" in self.http("POST", "/v1/actors/probe/A/add", Mainstay_Deadline_Ms="300").json()["detail"], 60,
                   "the error names the program")
        deploy(self.services)
        self.assertEqual(self.call("A", "add", {"amount": 1}), 1)

    def test_each_turn_commits_once_while_a_node_is_lost_and_the_shards_change(self):
        self.start(3, shards=3)
        self.call("sink", "arm", 2)
        pool = concurrent.futures.ThreadPoolExecutor(8)
        self.addCleanup(pool.shutdown, cancel_futures=True)
        calls = [pool.submit(self.call, str(number % 4), "give", "sink") for number in range(400)]
        calls[50].result()
        self.cluster.kill(self.client.actor("probe", "0")["node"])
        calls[200].result()
        deploy(self.services, shards=2)
        for key in range(4):
            self.assertEqual(sorted(call.result() for call in calls[key::4]), list(range(-100, 0)))
        self.wait_total("sink", 500)
        self.wait_logged("stopping service 'probe.2'")
        self.assertEqual({self.call(f"new-{key}", "add", {"amount": 1}) for key in range(20)}, {1})

    def test_events_move_a_shard_and_deliver_its_mail(self):
        """The limits are below a new leader's grace period, and below one idle scan for each message."""
        self.start(3, program=[str(pathlib.Path(OPTIONS.build, "tests/system/actors/probe_actor").resolve())])
        self.call("A", "pid")
        leader = self.cluster.leader()
        self.cluster.run_tool("service", "move", "probe", str(leader))
        wait_until(lambda: self.client.actor("probe", "A")["node"] == leader, 30, "the shard is on the leader")
        self.call("A", "pid")
        self.cluster.kill(leader)
        began = time.monotonic()
        self.assertEqual(self.http("POST", "/v1/actors/probe/A/pid", node=leader % 3 + 1).status, 200)
        self.assertLess(time.monotonic() - began, 0.7)
        for total in range(1, 11):
            self.client.send("probe", "A", "add", {"amount": 1})
            self.wait_total("A", total)
        self.assertLess(time.monotonic() - began, 6)

    def test_a_restore_brings_back_state_receipts_and_timers(self):
        self.start(1, FOLLOW, backups=True)
        self.cluster.declare("payments")
        self.call("A", "add", {"amount": 1}, operation="first")
        self.client.collection("payments").put("P-1", {"to": "A", "amount": 10})
        self.wait_total("A", 11)
        self.backups.wait_restorable(time.time(), 60)
        self.call("A", "arm", 15)
        due = time_of(self.client.actor("probe", "A")["timers"][0]["time"])
        self.backups.wait_restorable(time.time(), 60)
        self.backups.lose_site()
        self.backups.restore_site()
        wait_until(lambda: time.time() > due + 1, 30, "the timer is overdue")
        self.assertIn("restore resume", self.http("POST", "/v1/actors/probe/A/echo").json()["detail"])
        self.assertEqual(self.total("A"), 11)
        self.cluster.run_tool("restore", "resume")
        self.assertEqual(self.call("A", "add", {"amount": 1}, operation="first"), 1)
        self.client.collection("payments").put("P-2", {"to": "A", "amount": 1000})
        self.wait_total("A", 1111)

    def test_actors_follow_a_hand_over(self):
        regions = Regions(self.place / "regions", OPTIONS.build)
        self.addCleanup(regions.stop)
        for region in (regions.north, regions.south):
            deploy(region.services)
        regions.start()

        def add(region, operation):
            return region.call_patiently("POST", "/v1/actors/probe/A/add", {"amount": 1}, {"Idempotency-Key": operation}).json()
        wait_until(lambda: add(regions.north, "first") == 1, 60, "north runs the actor")
        self.assertEqual(add(regions.south, "second")["type"], "/errors/wrong_region")
        regions.north.give_homes("hand-over")
        wait_until(lambda: add(regions.south, "second") == 2, 60, "south runs the actor")
        self.assertEqual(add(regions.south, "first"), 1)
        self.assertEqual(add(regions.north, "third")["type"], "/errors/wrong_region")


if __name__ == "__main__":
    run_tests(OPTIONS)
