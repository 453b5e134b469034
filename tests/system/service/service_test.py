"""Services outside of the tree: the one of docs/services.md, built as a reader builds it, under kills; and those that do wrong.

MAINSTAY_SERVICE_KILLS: how often the node that runs it is killed (default 20)."""
import argparse
import json
import os
import pathlib
import re
import subprocess
import threading
import time
import unittest

from clients.demo.shop import install_example
from tests.system.docs_commands import docs_commands
from tests.system.install.package import Package, run
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
KILLS = int(os.environ.get("MAINSTAY_SERVICE_KILLS", "20"))
PAGE = pathlib.Path("docs/services.md")
OUTSIDE = pathlib.Path("tests/system/service/outside")


def in_functions(fragments):
    """C++ code that lets the compiler check the reference's code fragments."""
    parameters = "const service::Change& change, const record::StateReader& view, record::Command& command"
    functions = "".join(f"auto fragment_{number}({parameters}) {{\n{code}}}\n" for number, code in enumerate(fragments))
    return ('#include "runtime/base/time_text.hpp"\n#include "runtime/record/rows.hpp"\nusing namespace mainstay;\n'
            f"struct Fragments {{\nservice::Self& self_;\n{functions}}};\n")


class Workshop:
    """The installed package, and what is built with it: libraries by name."""

    def __init__(self, place):
        self.place = pathlib.Path(place).resolve()
        package = Package(OPTIONS.build)
        text = PAGE.read_text(encoding="utf-8")
        shown = {kind: re.findall(rf"^```{kind}\n(.*?)^```", text, re.DOTALL | re.MULTILINE) for kind in ("cmake", "cpp", "toml")}
        self.definition = shown["toml"][0]
        self.commands = docs_commands.commands(text)
        source = self.place / "reorder"
        source.mkdir()
        service, *fragments, unit_test = shown["cpp"]
        (source / "CMakeLists.txt").write_text("".join(shown["cmake"]), encoding="utf-8")
        (source / "reorder.cpp").write_text(service, encoding="utf-8")
        (source / "reorder_test.cpp").write_text(unit_test + in_functions(fragments), encoding="utf-8")
        self.built = package.build(source)
        self.reorder = self.built / "libreorder.so"
        outside = package.build(OUTSIDE, "troubled", "foreign", "weighing")
        self.troubled = outside / "libtroubled.so"
        self.foreign = outside / "libforeign.so"
        self.weighing = outside / "libweighing.so"


class ServiceTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.scratch = scratch.make("service")
        cls.workshop = Workshop(cls.scratch)

    @classmethod
    def tearDownClass(cls):
        scratch.remove(cls.scratch)

    def cluster_with(self, definitions, nodes=3):
        directory = pathlib.Path(self.scratch) / self._testMethodName
        services = directory / "services"
        services.mkdir(parents=True)
        for name, text in definitions.items():
            (services / f"{name}.toml").write_text(text, encoding="utf-8")
        cluster = Cluster(directory / "cluster", nodes=nodes, build=OPTIONS.build, options={"services.directory": str(services)})
        self.addCleanup(cluster.stop)
        cluster.start()
        return cluster

    def reorder(self):
        return self.workshop.definition.replace("../build/libreorder.so", str(self.workshop.reorder))

    def services(self, cluster):
        lines = cluster.run_tool("service", "list", "--json", check=False).stdout.splitlines()
        return {service["service"]: service for service in map(json.loads, lines)}

    def test_the_page_leads_to_a_running_actor(self):
        cluster = self.cluster_with({"reorder": self.reorder()}, nodes=1)
        *commands, (look, proposal) = self.workshop.commands
        for command, expected in commands:
            self.assertIsNone(docs_commands.run(command, expected, cluster, self.scratch), command)
        self.assertEqual([json.loads(line) for line in proposal], [{"item": "A-4711", "left": "7"}])
        wait_until(lambda: docs_commands.run(look, proposal, cluster, self.scratch) is None, 30, "the proposal")
        wait_until(lambda: self.services(cluster)["reorder"]["state"] == "running", 30, "it is shown as running")

    def test_the_example_passes_its_unit_test(self):
        self.assertIn("passed", run(self.workshop.built / "reorder_test"))

    def test_the_example_waits_for_a_missing_collection(self):
        cluster = self.cluster_with({"reorder": self.reorder()}, nodes=1)
        cluster.declare("stock", kind="ledger", ledger={"dimensions": ["item", "location"]})
        entry = {"id": "in", "quantity": 3, "item": "bolt", "from": {"location": "SUPPLIER"}, "to": {"location": "STORE"}}
        cluster.run_tool("ledger", "post", "stock", json.dumps(entry))
        wait_until(lambda: self.services(cluster)["reorder"]["state"] == "stuck", 30, "it is shown as stuck")
        self.assertRegex(cluster.run_tool("doctor", check=False).stdout, r"service-stuck: service reorder\n.*no collection 'proposals'")
        cluster.declare("proposals")
        wait_until(lambda: "bolt" in Client(cluster.endpoints).list_all("proposals"), 30, "the proposal")
        wait_until(lambda: self.services(cluster)["reorder"]["state"] == "running", 30, "it is shown as running")

    def test_each_shortage_is_proposed_once_while_its_node_is_killed(self):
        cluster = self.cluster_with({"reorder": self.reorder()})
        cluster.declare("stock", kind="ledger", ledger={"dimensions": ["item", "location"]})
        cluster.declare("proposals")
        goes_on, posted = threading.Event(), []
        goes_on.set()

        def post(client, entry, quantity, item, start, end):
            body = {"id": entry, "quantity": quantity, "item": item, "from": {"location": start}, "to": {"location": end}}
            answer = client.request("POST", "/v1/collections/stock/entries", json.dumps(body), {"Idempotency-Key": entry}, deadline=60)
            self.assertIn(answer.status, (200, 201), answer.body)

        def trade():
            client = Client(cluster.endpoints)
            while goes_on.is_set():
                number = len(posted)
                item = f"item-{number:05}"
                post(client, f"in-{number}", 12, item, "SUPPLIER", "STORE")
                post(client, f"out-{number}", 5 if number % 2 else 1, item, "STORE", "CUSTOMER")
                posted.append(item)
                time.sleep(0.005)

        trader = threading.Thread(target=trade)
        trader.start()
        try:
            for _ in range(KILLS):
                seen = len(Client(cluster.endpoints).list_all("proposals"))
                wait_until(lambda: len(Client(cluster.endpoints).list_all("proposals")) > seen, 60, "the service goes on")
                node = wait_until(lambda: self.services(cluster).get("reorder", {}).get("node"), 60, "the node of the service")
                cluster.kill(node)
                cluster.start_node(node)
        finally:
            goes_on.clear()
            trader.join()
        short = {item for number, item in enumerate(posted) if number % 2}
        wait_until(lambda: len(Client(cluster.endpoints).list_all("proposals")) >= len(short), 60, "all proposals")
        proposals = Client(cluster.endpoints).list_all("proposals")
        self.assertEqual(set(proposals), short)
        self.assertEqual({record["version"] for record in proposals.values()}, {1}, "none was written twice")
        print(f"    {KILLS} kills, {len(posted)} items, {len(short)} proposals, each once", flush=True)

    def test_the_node_serves_on_beside_services_in_trouble(self):
        library = f'library = "{self.workshop.troubled}"\nanswers_within = "2s"\n'
        cluster = self.cluster_with({kind: f'kind = "{kind}"\n{library}' for kind in ("throws", "blocks", "never-starts")}, nodes=1)
        wanted = {"throws": "failed", "blocks": "not answering", "never-starts": "not started"}
        wait_until(lambda: self.services(cluster)["blocks"]["epoch"] == 3, 90, "two replacements")
        wait_until(lambda: "blocks is not answering" not in cluster.run_tool("status"), 30, "the last instance starts")
        wait_until(lambda: {name: one["state"] for name, one in self.services(cluster).items()} == wanted, 60, "all are shown as they are")
        self.assertIn("planted to throw", self.services(cluster)["throws"]["detail"])
        status = cluster.run_tool("status")
        for name, state in wanted.items():
            self.assertIn(f"{name} is {state}", status)
        metrics = Client(cluster.endpoints).request("GET", "/metrics").body.decode()
        for name in wanted:
            self.assertIn(f'mainstay_service_down{{service="{name}"}} 1', metrics)
        findings = cluster.run_tool("doctor", check=False).stdout
        for name in wanted:
            self.assertIn(name, findings)
        cluster.declare("orders")
        for number in range(200):
            self.assertEqual(Client(cluster.endpoints).put("orders", f"A-{number}", {}).status, 201)
        self.assertEqual(cluster.terminate(1), 0, "it stops though two of them never will")

    def test_a_service_supervises_its_child_uses_actors_and_takes_a_new_build(self):
        services = pathlib.Path(self.scratch) / self._testMethodName / "services"
        cluster = self.cluster_with({})
        for name in ("orders", "shipments", "released_orders", "weights"):
            cluster.declare(name)
        install_example("credit_check", services)
        code = self.workshop.weighing.read_bytes()
        (services / "libweighing.so").write_bytes(code)
        (services / "scale.toml").write_text('kind = "weighing"\nlibrary = "libweighing.so"\n', encoding="utf-8")

        def stored():
            return Client(cluster.endpoints).list_all("weights").get("last", {}).get("value", {})

        def crashes(node):
            events = json.loads(Client([cluster.endpoints[node]]).request("GET", "/v1/events").body)["events"]
            return {event["code"]: event["parameters"] for event in events if event["code"].endswith("_crashed")}
        wait_until(lambda: stored().get("account", {}).get("limit", 0) > 3, 90, "a reading after the bad frame has reached the actor")
        for node in range(3):
            wait_until(lambda: set(crashes(node)) == {"child_crashed", "service_crashed"}, 30, "every node has both events")
        self.assertEqual(("scale/actor-1", "bad frame"), tuple(crashes(0)["child_crashed"][name] for name in ("name", "reason")))
        self.assertRegex(cluster.run_tool("status", "--tree"), r"actor-1 .*bad frame")
        (services / "libweighing.so").write_bytes(code.replace(b"edition-1", b"edition-2"))
        wait_until(lambda: stored()["edition"] == "edition-2", 60, "the new build runs")

    def test_a_library_of_another_release_is_refused_with_both_numbers(self):
        directory = pathlib.Path(self.scratch) / "foreign"
        (directory / "services").mkdir(parents=True)
        (directory / "services" / "old.toml").write_text(f'kind = "old"\nlibrary = "{self.workshop.foreign}"\n', encoding="utf-8")
        (directory / "node.toml").write_text(f'[node]\nid = 1\n[data]\ndirectory = "{directory}/data"\n'
                                             f'[services]\ndirectory = "{directory}/services"\n', encoding="utf-8")
        daemon = pathlib.Path(OPTIONS.build) / "bin" / "mainstayd"
        done = subprocess.run([str(daemon), "--config", str(directory / "node.toml"), "--check-config"], capture_output=True, text=True,
                              timeout=60, check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stdout + done.stderr, r"of release 0\.4\.9, but this node requires \d+\.\d+\.\d+\. Rebuild the library")


if __name__ == "__main__":
    run_tests(OPTIONS)
