"""Services and adapters that meet bad data or crash the process, on real nodes that restart as they do under systemd."""
import argparse
import collections
import json
import pathlib
import signal
import unittest

from tests.system.install.package import Package
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
MAPPING = {"mapping": "m", "version": 1, "records": [{"collection": "things", "key": "/id", "value": {"id": "/id"}}]}


class ContainmentTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.library = Package(OPTIONS.build).build("tests/system/service/outside", "crashing") / "libcrashing.so"

    def setUp(self):
        self.place = pathlib.Path(scratch.make("containment")).resolve()
        self.addCleanup(scratch.remove, self.place)
        for folder in ("services", "adapters"):
            (self.place / folder).mkdir()
        self.ends = collections.Counter()

    def define(self, name, more=""):
        (self.place / f"services/{name}.toml").write_text(f'kind = "obedient"\nlibrary = "{self.library}"\n{more}', encoding="utf-8")

    def start(self, nodes, *names):
        options = {f"{folder}.directory": str(self.place / folder) for folder in ("services", "adapters")}
        self.cluster = Cluster(self.place / "cluster", nodes=nodes, build=OPTIONS.build, options=options)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.client = Client(self.cluster.endpoints)
        self.addCleanup(self.client.close)
        for name in names:
            self.cluster.declare(name)
            self.wait(lambda: self.has_started(name), f"{name} follows its collection")

    def has_started(self, name):
        return any(key.split("/")[0] == name for key in self.client.list_all("hub-service-positions"))

    def wait(self, condition, what):
        """Restarts the nodes that have ended, until all are ready and the condition holds."""
        def holds():
            for node, process in list(self.cluster.processes.items()):
                if not process.running():
                    self.ends[node] += 1
                    self.cluster.start_node(node)
            return all(self.cluster.ready(node) for node in self.cluster.processes) and condition()
        wait_until(holds, 90, what)

    def listed(self, *words):
        return [json.loads(line) for line in self.cluster.run_tool(*words, "--json", "--deadline", "2s", check=False).stdout.splitlines()]

    def states(self):
        return {service["service"]: service["state"] for service in self.listed("service", "list")}

    def wait_for_states(self, **states):
        self.wait(lambda: states.items() <= self.states().items(), f"the states {states}")

    def tell(self, name, how):
        """The node may die before it responds."""
        self.cluster.run_tool("put", name, "order", json.dumps(how), "--deadline", "2s", check=False)

    def doctor(self):
        return self.cluster.run_tool("doctor", check=False).stdout

    def test_bad_data_becomes_a_dead_letter(self):
        self.define("picky")
        self.start(1, "picky")
        for key in ("a", "b"):
            self.client.put("picky", key, [])
        self.wait(lambda: len(self.listed("service", "dead-letters", "picky")) == 2, "two dead letters")
        self.assertIn("2 dead letters", self.cluster.run_tool("service", "list"))
        self.assertIn("service-dead-letters: service picky", self.doctor())
        first = self.listed("service", "dead-letters", "picky")[0]
        self.assertEqual((first["key"], first["body"], first["attempts"]), ("a", "[]", 3))
        self.cluster.run_tool("service", "retry", "picky", first["id"])
        self.wait(lambda: self.listed("service", "dead-letters", "picky")[0]["attempts"] == 6, "the retry fails")
        self.cluster.run_tool("service", "discard", "picky", "--all")
        self.assertEqual(self.listed("service", "dead-letters", "picky"), [])
        self.assertEqual(self.ends, {})

    def test_each_kind_of_crash_quarantines_only_the_culprit(self):
        kinds = ("abort", "null", "stack", "exit", "thread-throws", "thread-stack")
        for name in (*kinds, "innocent"):
            self.define(name)
        self.start(1, *kinds, "innocent")
        for how in kinds:
            self.tell(how, how)
            self.wait_for_states(**{how: "quarantined"}, innocent="running")
        self.assertEqual(self.ends, {1: len(kinds)})
        for number in (signal.SIGKILL, signal.SIGABRT, signal.SIGSEGV):
            self.cluster.processes[1].signal(number)
            wait_until(lambda: not self.cluster.processes[1].running(), 30, "the node ends")
            self.wait_for_states(innocent="running", **dict.fromkeys(kinds, "quarantined"))
        self.tell("innocent", "actor")
        self.wait_for_states(innocent="quarantined")

    def test_a_crash_ends_each_node_at_most_once_and_resume_releases_the_service(self):
        self.define("one")
        self.define("each", 'placement = "each"\n')
        self.start(3, "one", "each")
        for name in ("one", "each"):
            self.ends.clear()
            self.tell(name, "null")
            self.wait_for_states(**{name: "quarantined"})
            self.assertEqual(set(self.ends.values()), {1})
            self.assertIn(f"service-quarantined: service {name}\n  evidence: its code crashed node", self.doctor())
        self.ends.clear()
        before = self.listed("service", "list")[0]["candidates"][0]["hash"]
        self.define("each", 'placement = "each"\n[settings]\nfixed = "yes"\n')
        self.wait(lambda: before not in str(self.listed("service", "list")[0]), "all nodes have the fixed definition")
        self.cluster.run_tool("service", "resume", "each")
        self.wait_for_states(each="running", one="quarantined")
        self.assertEqual(self.ends, {})

    def test_a_crash_while_loading_and_a_crash_of_an_adapter(self):
        self.start(1)
        self.define("early", '[settings]\ncrash = "abort"\n')
        self.wait_for_states(early="quarantined")
        (self.place / "adapters/order.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        (self.place / "adapters/erp.toml").write_text(
            f'kind = "crashing"\nlibrary = "{self.library}"\n[source.types.order]\nmapping = "order.json"\nmessages = "events"\n',
            encoding="utf-8")
        self.wait(lambda: "quarantined" in self.cluster.run_tool("flow", "status", "--deadline", "2s", check=False).stdout, "quarantine")
        self.assertIn("adapter-quarantined: adapter erp", self.doctor())
        self.assertIn('mainstay_adapter_quarantined{adapter="erp"} 1', self.client.request("GET", "/metrics").body.decode())
        self.define("early")
        self.cluster.run_tool("service", "resume", "early")
        self.wait_for_states(early="running")
        self.assertEqual(self.ends, {1: 2})


if __name__ == "__main__":
    run_tests(OPTIONS)
