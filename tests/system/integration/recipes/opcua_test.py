"""Follows the OPC UA recipe of docs/integration/mes.md with node-opcua, Node-RED and Mosquitto, and then makes each part fail."""
import json
import pathlib
import shutil
import signal
import time

from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.recipes.recipe import OPTIONS, RecipeTest
from tests.system.lab.cases import run_tests
from tests.system.lab.process import free_ports


class OpcUaTest(RecipeTest):
    def setUp(self):
        super().setUp()
        self.broker = Broker(password="secret", tls=True)
        self.addCleanup(self.broker.stop)
        self.broker.start()
        self.gateway, port = self.home / "gateway", str(free_ports(1)[0])
        page = pathlib.Path("docs/integration/mes.md").read_text(encoding="utf-8").replace("4840", port)
        installation, _, steps = page.partition("### Connect a simulated press")
        self.environment["npm_config_prefer_offline"] = "true"
        self.follow(installation)
        definition = self.gateway / "adapter/machines.toml"
        definition.with_name("password").write_text("secret")
        login = f'{self.broker.port}\nca_file = "{self.broker.ca_file}"\nusername = "hub"\npassword_file = "password"'
        definition.write_text(definition.read_text().replace("1883", login))
        self.environment["NODE_EXTRA_CA_CERTS"] = self.broker.ca_file
        plant = json.loads((self.gateway / "plant.json").read_text().replace("4840", port))
        plant.update(report_seconds=1, broker={"url": f"mqtts://127.0.0.1:{self.broker.port}", "username": "hub", "password": "secret"})
        plant["machines"]["absent"] = {**plant["machines"]["press"], "endpoint": f"opc.tcp://127.0.0.1:{free_ports(1)[0]}"}
        (self.gateway / "plant.json").write_text(json.dumps(plant))
        self.follow(steps)
        self.expected = {"M-1": (70, 1)}

    def show(self, order, good, scrap, status="Good"):
        (self.gateway / "press.json").write_text(json.dumps({"order": order, "good": good, "scrap": scrap, "status": status}))

    def make(self, order, good, scrap):
        """Shows the values until the gateway has read them."""
        def read():
            saved = json.loads((self.gateway / "state/press.json").read_text(encoding="utf-8"))
            return saved["runs"][-1]["order"], saved["values"], saved["sawZeros"]
        self.show(order, good, scrap)
        self.becomes((order, {"good": good, "scrap": scrap}, False), read)

    def reports(self):
        return [record["value"] for record in self.client.list_all("production_reports").values()]

    def totals(self):
        reports = self.reports()
        return {order: tuple(sum(int(one[name]) for one in reports if one["order"] == order) for name in ("good", "scrap"))
                for order in {one["order"] for one in reports}}

    def expect(self, state, totals=(), machine="press"):
        self.expected.update(totals)
        self.becomes(state, lambda: self.client.get("locations", f"machines%2F{machine}").json().get("extension", {}).get("state"))
        self.becomes(self.expected, self.totals)

    def start_node(self):
        self.cluster.start_node(1)
        self.cluster.wait_ready()

    def lose_the_machine(self):
        self.show("M-1", 3, 0, "BadNoCommunication")
        self.expect("offline")
        self.show("M-1", 80, 1)
        self.expect("online", {"M-1": (80, 1)})
        self.running["press"].kill()
        self.expect("offline")
        self.show("", 0, 0)  # It starts without its values.
        self.start("press")
        self.expect("online")
        self.make("M-1", 80, 1)
        self.show("M-1", 90, 2)
        self.expect("online", {"M-1": (90, 2)})

    def hang_the_machine_and_the_gateway(self):
        for name, good in (("press", 100), ("gateway", 110)):
            self.running[name].signal(signal.SIGSTOP)
            self.expect("offline")
            self.show("M-1", good, 2)
            self.running[name].signal(signal.SIGCONT)
            self.expect("online", {"M-1": (good, 2)})
        self.assertEqual([False], [one["extension"]["uncertain"] for one in self.reports()])

    def change_orders_without_the_broker(self):
        self.broker.kill()
        for values in (("M-1", 120, 3), ("工单 2", 0, 0), ("工单 2", 40, 1), ("M-1", 0, 0), ("M-1", 5, 0), ("M-1", 4, 0)):
            self.make(*values)
        self.broker.start()
        self.expect("online", {"M-1": (129, 3), "工单 2": (40, 1)})

    def overflow_without_the_node_and_lose_the_gateway(self):
        self.cluster.kill(1)
        for values in (("M-3", 0, 0), ("M-3", 65530, 0), ("M-3", 4, 0), ("M-4", 4, 0)):
            self.make(*values)
        self.running["gateway"].kill()
        self.show("M-4", 34, 0)
        self.start_node()
        self.expect("offline")
        self.start("gateway")
        self.expect("online", {"M-3": (65540, 0), "M-4": (30, 0)})

    def restore_and_distrust_the_machine(self):
        self.backups.wait_restorable(time.time(), 90)
        self.cluster.declare("notes")
        self.client.put("notes", "A", 1, "mistake")
        for values in (("M-4", 44, 0), ("M-5", 0, 0), ("M-5", 9, 0)):
            self.make(*values)
        self.expect("online", {"M-4": (40, 0), "M-5": (9, 0)})
        self.running["gateway"].terminate()
        self.expect("offline")
        self.assertEqual({}, self.client.list_all("hub-letters"))
        self.restore_before("mistake")
        self.assertNotIn("M-5", self.totals())
        self.cluster.run_tool("restore", "resume")
        shutil.rmtree(self.gateway / "pki/trusted")
        self.show("M-5", 11, 0)
        self.start("gateway")
        self.becomes(True, lambda: "BadCertificateUntrusted" in self.logs())
        self.expect("offline")
        for rejected in (self.gateway / "pki/rejected").iterdir():
            rejected.rename(self.gateway / "pki/trusted/certs" / rejected.name)
        self.running["gateway"].terminate()
        self.start("gateway")
        self.expect("online", {"M-5": (11, 0)})

    def test_totals_stay_exact_and_a_dead_machine_is_offline(self):
        self.expect("offline", machine="absent")
        self.lose_the_machine()
        self.hang_the_machine_and_the_gateway()
        self.change_orders_without_the_broker()
        self.overflow_without_the_node_and_lose_the_gateway()
        self.restore_and_distrust_the_machine()
        self.assertEqual({}, self.client.list_all("hub-letters"))


if __name__ == "__main__":
    run_tests(OPTIONS)
