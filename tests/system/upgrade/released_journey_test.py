"""Three nodes under load upgrade from a real release, roll back, upgrade again, finalize and downgrade.

The tool, the Python client, the example adapter and the example actor are those of that release. Only the adapter's directory is adapted.

    python3 -m tests.system.upgrade.released_journey_test --build DIR
"""
import argparse
import concurrent.futures
import hashlib
import importlib
import json
import pathlib
import shutil
import sys
import threading
import time
import unittest
from contextlib import closing

from clients.demo.plant.files import write_whole
from tests.compat.releases import CLUSTER_VERSION, PREVIOUS, build_of
from tests.system.alerts.receivers import WebServer
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

from .hosts import Hosts
from .release_numbers import THIS_RELEASE, THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")
OLD = PREVIOUS
OLD_VERSION, OLD_TREE = CLUSTER_VERSION[OLD], build_of(OLD).parents[1]
PATIENCE = 120 * SLOWNESS
TOKEN = "mst_" + "a" * 52
ORDER = "order_no;date;customer;sku;qty;unit;price\r\n{0};28.11.2026;K-17;PUMP-1;{0};Stk;120,00\r\n"


def released_client(endpoints):
    sys.path.insert(0, str(OLD_TREE / "clients/python/src"))
    package = importlib.import_module("mainstay")
    assert package.__version__ == OLD, package
    return package.Client(endpoints, token=TOKEN, timeout=PATIENCE)


class Load:
    """Each kind of work has a thread and numbers its items from 1. Only the client retries, and any error ends the test."""

    def __init__(self, client, shop):
        self.client, self.shop = client, shop
        self.done = {"write": 0, "call": 0, "order": 0, "ship": 0}
        self.collected = []  # The shop's shipments, including duplicates.
        self._enough = threading.Event()
        self._pool = concurrent.futures.ThreadPoolExecutor(len(self.done) + 1)
        self._threads = [self._pool.submit(self._repeat, name, pause) for name, pause in zip(self.done, (0.1, 0.1, 0.5, 0.5))]
        self._threads.append(self._pool.submit(self._keep_collecting))

    def close(self):
        self._enough.set()
        self._pool.shutdown()
        self.check()

    def check(self):
        for thread in self._threads:
            if thread.done():
                thread.result()

    def _repeat(self, name, pause):
        while not self._enough.wait(pause):
            if name == "ship" and not self.client.collection("orders").find(f"shop/{self.done[name] + 1}"):
                continue  # The shop gets only the shipments of its own orders.
            getattr(self, name)(self.done[name] + 1)
            self.done[name] += 1

    def _keep_collecting(self):
        while not self._enough.wait(0.1):
            self.collect()

    def write(self, number):
        self.client.collection("notes").put(str(number), number, exists=False)

    def call(self, number):
        reply = self.client.call("my-kind", "A", "add", {"amount": 1})
        assert reply == {"total": number}, f"call {number} got {reply}"

    def order(self, number):
        write_whole(self.shop / f"in/orders_{number}.csv", ORDER.format(number))

    def ship(self, number):
        order = self.client.collection("orders").get(f"shop/{number}").value
        self.client.collection("shipments").put(f"wms/S-{number}", {
            "shipment": f"S-{number}", "order": order["order"], "status": "shipped",
            "lines": [{"line": "1", "order_line": order["lines"][0]["line"], "item": "PUMP-1", "unit": "C62", "shipped": str(number)}]})

    def collect(self):
        for path in sorted(self.shop.glob("out/*.json")):
            self.collected.append(json.loads(path.read_text(encoding="utf-8")))
            path.rename(self.shop / "done" / path.name)

    def progress(self):
        """Counts the work that has reached its destination."""
        self.check()
        return {"writes": self.done["write"], "calls": self.done["call"], "orders": self.client.collection("orders").count(),
                "shipments": len(self.collected)}


class ReleasedJourneyTest(unittest.TestCase):
    def setUp(self):
        place = pathlib.Path(self.enterContext(scratch.directory("released-journey"))).resolve()
        self.pager = self.enterContext(closing(WebServer()))
        builds = {OLD: build_of(OLD), THIS_RELEASE: pathlib.Path(OPTIONS.build).resolve()}
        hosts = self.enterContext(Hosts(place / "cluster", OPTIONS.build,
                                        {release: f'exec "{build}/bin/mainstayd" "$@"' for release, build in builds.items()}))
        self.cluster, self.tool = hosts.cluster, hosts.cluster.run_tool
        self.cluster.tool, self.cluster.token = builds[OLD] / "bin/mainstay", TOKEN
        self.cluster.options |= {"auth.enabled": True, "auth.bootstrap_token_hash": f"sha256:{hashlib.sha256(TOKEN.encode()).hexdigest()}",
                                 "adapters.directory": str(place / "adapters")}
        self.backups = Backups(place, self.cluster)
        self.install_examples(place)
        hosts.start()
        hosts.wait_able(THIS_RELEASE)
        self.client = self.enterContext(released_client(self.cluster.endpoints))
        self.client.collection("notes").declare()
        wait_until(lambda: {"orders", "shipments", "my-kind"} <= {row["name"] for row in self.rows("collection", "list")}, PATIENCE,
                   "the adapter and the actor declare their collections")
        self.load = self.enterContext(closing(Load(self.client, place / "shop")))
        self.counted = dict.fromkeys(self.load.progress(), 0)

    def install_examples(self, place):
        definition = shutil.copytree(OLD_TREE / "config/examples/adapters/file", place / "adapters") / "shop.toml"
        write_whole(definition, definition.read_text(encoding="utf-8").replace("/var/lib/exchange", str(place)))
        for folder in ("shop/in", "shop/done", "shop/levels", "services/actors"):
            (place / folder).mkdir(parents=True)
        for name in ("mainstay_actor.py", "my_kind_actor.py", "my-kind.toml"):
            shutil.copy(OLD_TREE / "clients/actor/python" / name, place / "services/actors")
        write_whole(place / "services/alerts.conf",
                    f'delay = "1s"\n[channels.pager]\nkind = "webhook"\nurl = "{self.pager.url("webhook")}"\n')

    def rows(self, *words):
        return [json.loads(line) for line in self.tool(*words, "--json").splitlines()]

    def status(self):
        return self.rows("upgrade", "status")[0]

    def move(self, release, *command):
        printed = self.tool(*command, "--to", release, "--watch", "1s", "--wait", seconds=3 * PATIENCE)
        self.assertIn(f"all nodes run release {release}", printed)

    def finalize(self):
        self.assertIn(": done", self.tool("upgrade", "finalize", seconds=PATIENCE))

    def check_phase(self, name, release, version):
        """Every node runs this release and cluster version, all work continues, and an alert arrives."""
        views = [self.cluster.view(node) for node in self.cluster.ids]
        self.assertEqual([(release, version)] * 3, [(view["release"], view["cluster_version"]) for view in views], name)
        before = self.load.progress()
        self.check_alert(name)
        wait_until(lambda: all(count >= before[kind] + 5 for kind, count in self.load.progress().items()), PATIENCE,
                   lambda: f"progress after {name}, from {before} to {self.load.progress()}", pause=0.5)
        earlier, self.counted = self.counted, self.load.progress()
        print(f"{name}:", ", ".join(f"{count - earlier[kind]} {kind}" for kind, count in self.counted.items()), flush=True)

    def check_alert(self, name):
        expires = time.strftime("%FT%TZ", time.gmtime(time.time() + 3 * 86400))
        [token] = self.rows("token", "create", name, "--role", "reader", "--expires", expires)
        alert = ("token-expiring", f"token {name} ({token['id']})")
        wait_until(lambda: alert in self.pager.open_alerts("webhook"), PATIENCE, f"the alert {alert}")
        self.tool("token", "revoke", token["id"])
        wait_until(lambda: alert not in self.pager.open_alerts("webhook"), PATIENCE, f"the end of the alert {alert}")

    def check_everything_arrived_once(self):
        self.load.close()
        numbers = {name: range(1, count + 1) for name, count in self.load.done.items()}

        def has_arrived():
            self.load.collect()
            return (self.load.progress()["orders"] >= len(numbers["order"]) and len(self.load.collected) >= len(numbers["ship"])
                    and not list(self.load.shop.glob("in/*.csv")))
        wait_until(has_arrived, PATIENCE, lambda: f"{self.load.done} arrive: {self.load.progress()}", pause=0.5)
        self.assertEqual({str(number): (number, 1) for number in numbers["write"]},
                         {one.key: (one.value, one.version) for one in self.client.collection("notes").list()})
        self.assertEqual({"total": len(numbers["call"])}, self.client.actor("my-kind", "A")["state"])
        self.assertEqual({f"shop/{number}": (str(number), 1) for number in numbers["order"]},
                         {one.key: (one.value["lines"][0]["quantity"], one.version) for one in self.client.collection("orders").list()})
        self.assertCountEqual([(str(number), f"S-{number}", [("PUMP-1", str(number))]) for number in numbers["ship"]],
                              [(one["number"], one["shipment"], [(line["sku"], line["qty"]) for line in one["lines"]])
                               for one in self.load.collected])
        self.assertEqual([], self.rows("flow", "dead-letters", "shop") + self.rows("service", "dead-letters", "my-kind"))
        print("in all:", self.load.progress(), flush=True)

    def back_up(self):
        self.tool("backup", "run", "--full", "--wait", seconds=PATIENCE)
        return self.rows("backup", "list", self.backups.repository)[0]["set"]

    def verify(self, *words):
        return self.tool("backup", "verify", self.backups.repository, "--identity", self.backups.key, *words, check=False, seconds=PATIENCE)

    def test_nothing_fails_or_is_lost_or_repeated(self):
        self.check_phase("start", OLD, OLD_VERSION)
        self.back_up()
        self.move(THIS_RELEASE, "upgrade", "run")
        self.check_phase("upgrade", THIS_RELEASE, OLD_VERSION)

        self.tool("upgrade", "rollback")
        wait_until(lambda: self.status()["upgrade"]["state"] == "ended", 3 * PATIENCE, lambda: f"the rollback: {self.status()}", pause=0.5)
        self.check_phase("rollback", OLD, OLD_VERSION)

        self.move(THIS_RELEASE, "upgrade", "run")
        self.check_phase("upgrade-again", THIS_RELEASE, OLD_VERSION)
        self.back_up()
        verified = self.verify()
        self.assertEqual(0, verified.returncode, verified.stderr)
        self.finalize()
        self.check_phase("finalize", THIS_RELEASE, THIS_VERSION)
        newer = self.back_up()

        self.move(OLD, "downgrade")
        self.check_phase("downgrade", OLD, OLD_VERSION)
        self.finalize()
        self.check_phase("finalize-downgrade", OLD, OLD_VERSION)
        self.check_everything_arrived_once()

        last = self.back_up()
        verified = self.verify("--backup", last)
        self.assertEqual(0, verified.returncode, verified.stderr)
        if OLD_VERSION < THIS_VERSION:
            # As docs/upgrade.md warns, only the newer tool reads the backups that were made at the newer cluster version.
            self.assertRegex(self.verify().stderr, rf"{newer}: .*\(wrong_version\)")
            self.cluster.tool = self.cluster.build / "bin/mainstay"
        verified = self.verify()
        self.assertEqual(0, verified.returncode, verified.stderr)


if __name__ == "__main__":
    run_tests(OPTIONS)
