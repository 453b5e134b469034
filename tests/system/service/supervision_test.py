"""Supervision repairs careless services and adapters, and upgrades account for them."""
import json
import pathlib

from tests.system.lab.cases import run_tests
from tests.system.upgrade.hosts import GOOD
from tests.system.upgrade.regions_test import CURRENT

from .careless import OPTIONS, CarelessCase, wait

NEXT = "99.0.0"


class SupervisionTest(CarelessCase):
    def setUp(self):
        self.prepare({CURRENT: GOOD, NEXT: GOOD})

    def test_a_service_that_hangs_or_fails_moves(self):
        self.start()
        self.ask()
        first = self.service()["node"]
        self.ask("hang-once", str(self.place / "has-hung"))
        second = self.service()["node"]
        self.assertNotEqual(first, second)
        self.define(f'fails_on = "{second}"')
        wait(lambda: self.service()["node"] != second, "the service moves")
        self.ask()

    def test_blocked_children_are_in_the_tree_and_do_not_hold_the_node(self):
        self.define_adapter()
        self.start()
        self.ask("block-threads")
        node = self.service()["node"]

        def tree():
            text = self.cluster.run_tool("status", "--tree", check=False).stdout
            return text.count("careless/actor-") == 3 and "erp/source" in text and text
        shown = wait(tree, "children and workers in the tree")
        self.assertRegex(shown, r"\n  service_host +running.*\n    careless .*\n      careless/actor-\d+ +running")
        self.assertRegex(shown, r"\n  adapter_host +running.*\n    adapter erp .*\n      erp/source ")
        self.assertEqual([1, 2, 3], [one["node"] for one in json.loads(self.cluster.run_tool("status", "--tree", "--json"))["tree"]])
        self.ask()
        self.cluster.run_tool("service", "pause", "careless")
        wait(lambda: "  careless" not in self.cluster.run_tool("status", "--tree", check=False).stdout, "the service stops")
        self.assertEqual(0, self.cluster.terminate(node))

    def test_a_rebuilt_library_is_loaded_and_a_copy_of_it_is_kept(self):
        foreign = self.code.replace(CURRENT.encode() + b"\0", b"0.0.1".ljust(len(CURRENT) + 1, b"\0"))
        self.library.write_bytes(foreign)
        self.start()
        self.assertIn(f"/{CURRENT}/libcareless.so", self.service()["mistakes"][0]["mistake"])
        self.library.write_bytes(self.code)
        wait(lambda: "mistakes" not in self.service(), "all nodes load the rebuilt library")
        self.library.write_bytes(foreign)
        self.ask()
        for node in self.cluster.ids:
            self.assertEqual(0, self.cluster.terminate(node))
            self.cluster.start_node(node)
            wait(lambda: self.cluster.ready(node), "the node is ready")
        self.ask()
        self.assertNotIn("mistakes", self.service())

    def check_rolled_back(self, culprit):
        self.assertNotEqual(0, self.upgrade(NEXT).returncode)
        self.assertRegex(self.hosts.status()["upgrade"]["why"], f"{culprit} does not work under release {NEXT}: .*planted failure")
        self.wait_all_run(CURRENT)
        self.ask()

    def test_an_upgrade_that_stops_a_service_is_rolled_back_and_leaves_no_process(self):
        self.define(f'fails_under = "{NEXT}"')
        self.start()
        process = pathlib.Path("/proc", str(self.ask("start-process")))
        self.assertTrue(process.exists())
        self.check_rolled_back("service 'careless'")
        self.assertFalse(process.exists())

    def test_an_upgrade_that_stops_an_adapter_is_rolled_back(self):
        self.define_adapter(f'fails_under = "{NEXT}"')
        self.start()
        self.check_rolled_back("adapter 'erp'")


if __name__ == "__main__":
    run_tests(OPTIONS)
