"""Runs the same seeded scripts through both sandboxes, and on a real node with a worker in each language."""
import argparse
import json
import pathlib
import random
import shutil
import subprocess
import sys
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

sys.path[:0] = ["clients/python/src", "clients/actor/python"]
import mainstay  # noqa: E402
import mainstay_actor  # noqa: E402
from mainstay_sandbox import Refused, Sandbox  # noqa: E402
from tests.system.actors import script_actor  # noqa: E402

OPTIONS = argparse.Namespace(build="build/check")
COLLECTIONS = {
    "things": {"indexes": [{"name": "by-tag", "pointer": "/tag"}]},
    "stock": {"kind": "ledger", "ledger": {"dimensions": ["lot", "at"], "scale": 1, "never_below": "0", "except": [{"at": "OUT"}]}}}
ACTORS, KEYS, TAGS = ("k1", "k2", "k/3"), ("a", "a/1", "a/2", "b", "机"), (1, 1.0, "1", True, None, "x" * 90, "x" * 91, [1])
AUDIT = ["auditor", [["list", "script", "k", "", 9], ["list", "things", "", "", 9], ["balances", "stock", {}]]]
OUT, IN = {"lot": "L", "at": "OUT"}, {"lot": "L", "at": "A"}
MISTAKES = (
    ["refuse", "no"], ["put", "stock", "a", 1], ["remove", "stock", "a"], ["put", "things", "", 1], ["post", "things", "1", OUT, IN],
    ["post", "stock", "0.25", OUT, IN], ["post", "stock", "-1", OUT, IN], ["post", "stock", "1", OUT, {"at": "A"}],
    ["post", "stock", "1", OUT, IN | {"bin": "1"}], ["post", "stock", "1", OUT, IN | {"at": ""}], ["post", "stock", "1", IN, IN],
    ["balance", "stock", {"bin": "1"}], ["balances", "things", {}], ["list", "things", "", "", 201],
    ["set_timer", "missing", 0, []], ["send", "script", "k1", "run", [], "missing"], ["send", "script", "", "run", []],
    ["get", "things", ""], ["put", "things", "a\r", 1], ["send", "script", "k\r", "run", []])


def random_step(dice):
    if dice.random() < 0.05:
        return dice.choice(MISTAKES)
    key, tag, lot = dice.choice(KEYS), dice.choice(TAGS), dice.choice(["L", "L2"])
    source, target = ({"lot": lot, "at": place} for place in dice.sample(["OUT", "A", "B"], 2))
    some = {name: value for name, value in source.items() if dice.random() < 0.6}
    return dice.choice([
        ["get", "things", key], ["list", "things", dice.choice(["", "a"]), dice.choice(["", key]), dice.randint(1, 3)],
        ["find", "things", "by-tag", tag], ["balance", "stock", some], ["balances", "stock", some], ["remove", "things", key],
        ["patch", "things", key, {"tag": tag}], ["cancel_timer", "run/later"],
        *2 * [["put", "things", key, {"tag": tag, "n": dice.randrange(99)}]],
        *2 * [["post", "stock", dice.choice(["1", "0.50"]), source, target]]])


def random_steps(dice, hops):
    """A turn causes at most one more turn, so the results do not depend on the order of concurrent turns."""
    steps = [random_step(dice) for _ in range(dice.randint(1, 4))]
    if hops and dice.random() < 0.6:
        send = ["send", "script", dice.choice(ACTORS), "run"]
        steps.insert(dice.randint(0, len(steps)), dice.choice([
            [*send, random_steps(dice, hops - 1)], [*send, random_steps(dice, 0), "answered"],
            ["set_timer", "run/later", 0, random_steps(dice, 0)]]))
    return steps


def script_of(seed, length):
    dice = random.Random(seed)
    calls = [["k1", [mistake]] for mistake in MISTAKES]
    # The unknown method holds up the message after it, but no call.
    calls += [["k1", [["send", "script", "k-held", method, []] for method in ("missing", "run")]], ["k-held", []]]
    # A missing index does the same.
    lacking = [["find", "things", "by-age", 1]]
    calls += [["k1", [["send", "script", "other-k-held", "run", lacking, "answered"]]], AUDIT]
    # Timers with one due time fire in the order of their names.
    calls += [["k1", [["set_timer", f"run/{name}", 0, [["put", "things", "a", {"tag": name}]]] for name in "ba"]], AUDIT]
    for stored, wanted in (70, "70"), ("070", 70), ("2036-05-04T10:00:00+02:00", "2036-05-04T08:00:00.000Z"):
        calls += [["k1", [step]] for step in (["put", "things", "a", {"tag": stored}], ["find", "things", "by-tag", wanted])]
    # A timer that keeps failing leaves a bounded number of dead letters.
    calls += [["k1", [["set_timer", "run/failing", 0, [["refuse", "no"]]]]]] * 4
    calls += [["k2", [step]] for step in (["set_timer", "run/cancelled", 0, [["refuse", "no"]]], ["cancel_timer", "run/cancelled"])]
    for _ in range(length):
        calls += [[dice.choice(ACTORS), random_steps(dice, 2)], AUDIT]
    for replayed in range(4 * seed + 1, 4 * seed + 5):  # These are the scripts of the serial replay.
        printed = subprocess.check_output([pathlib.Path(OPTIONS.build, "tests/system/actors/script_actor"), "calls", str(replayed)])
        calls += [*map(json.loads, printed.splitlines()), AUDIT]
    return calls


def in_python_sandbox(calls):
    """Yields each reply or error code, and then the number of dead letters."""
    sandbox = Sandbox(script_actor.script)
    sandbox.declare("things", indexes={"by-tag": "/tag"})
    sandbox.declare("stock", 0, [{"at": "OUT"}], dimensions=["lot", "at"], scale=1)
    for key, steps in calls:
        try:
            yield sandbox.call("script", key, "run", steps)
        except Refused as refused:
            yield refused.code
    yield len(sandbox.dead_letters)


def on_node(client, calls):
    def queues():
        rows = [row for prefix in ("m/", "t/") for row in client.collection("hub-mail-script").list(prefix=prefix)]
        return [row.value["queue"][0] for row in rows if not row.key.endswith("k-held")]
    for key, steps in calls:
        try:
            yield client.call("script", key, "run", steps)
        except mainstay.Refused as refused:
            yield refused.problem["type"].rpartition("/")[2]
        wait_until(lambda: set(queues()) <= {"d"}, 60, lambda: f"only dead letters are left after {steps}", pause=0.01)
    yield len(queues())


class AgreementTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.cpp_program = str(pathlib.Path(OPTIONS.build, "tests/system/actors/script_actor").resolve())

    def compare(self, calls, results):
        """Comparing texts also tells 1 from true and from 1.0."""
        for call, *pair in zip([*calls, "dead letters"], in_python_sandbox(calls), results, strict=True):
            self.assertEqual(*(json.dumps(one, sort_keys=True, default=lambda number: f"#{number}") for one in pair), call)

    def check_node(self, *program):
        place = pathlib.Path(self.enterContext(scratch.directory("agreement"))).resolve()
        (folder := place / "services/actors").mkdir(parents=True)
        for module in (mainstay_actor, script_actor):
            shutil.copy(module.__file__, folder)
        (folder / "script.toml").write_text(f"[settings]\nprogram = {json.dumps(program)}\n")
        cluster = Cluster(place / "cluster", 1, OPTIONS.build, {"services.directory": str(folder.parent)})
        self.addCleanup(cluster.stop)
        cluster.start()
        for name, declaration in COLLECTIONS.items():
            cluster.declare(name, **declaration)
        calls = script_of(0, 100)
        self.compare(calls, on_node(self.enterContext(mainstay.Client(cluster.endpoints, timeout=60)), calls))

    def test_both_sandboxes(self):
        for seed in range(10):
            with self.subTest(seed=seed):
                calls = script_of(seed, 100)
                script = json.dumps({"collections": COLLECTIONS, "calls": calls})
                printed = subprocess.check_output([self.cpp_program, "sandbox"], input=script, encoding="utf-8", timeout=300)
                self.compare(calls, map(mainstay_actor.loads, printed.splitlines()))

    def test_a_node_with_a_python_worker(self):
        self.check_node(sys.executable, "script_actor.py")

    def test_a_node_with_a_cpp_worker(self):
        self.check_node(self.cpp_program)


if __name__ == "__main__":
    run_tests(OPTIONS)
