"""Runs the shell blocks of the pages on sites with two regions of one node each, and causes the failures that they are for.

    python3 -m tests.system.region_link.manual_test --build DIR [-k name]

The page's paths are those of the region that joins. The block on zones is run by tests/system/zones/zones_test.py, and those with
`mainstay deploy` by tests/system/deploy/pair_test.py.
"""
import argparse
import json
import os
import pathlib
import re
import time
import unittest

from tests.system.docs_commands.docs_commands import Expected, execute, plain_environment
from tests.system.docs_commands.procedures import shell_procedures
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until
from tests.system.lab.regions import PATIENCE_SECONDS, SHORT_LEASE, Regions

OPTIONS = argparse.Namespace(build="build/check")
PAGE = shell_procedures("docs/sites.md") | shell_procedures("docs/site-incidents.md")
EXIT_UNHEALTHY = 5
# These fail without changing anything until the link, the lease or the silence is ready.
REPEATABLE = re.compile(r"region (status|compare|home|hand-over|take-over|resume)\b")


class SitesManualTest(unittest.TestCase):
    def set_up_regions(self, *times, arbiter=False):
        self.place = pathlib.Path(scratch.make("sites")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.pair = Regions(self.place / "regions", OPTIONS.build, arbiter=arbiter)
        self.addCleanup(self.pair.stop)
        self.north, self.south = self.pair.north, self.pair.south
        self.arbiter_settings = {region: region.arbiter_settings for region in (self.north, self.south)}
        self.north.arbiter_settings = self.south.arbiter_settings = {}
        self.write_contexts()
        self.pair.start_north()
        for collection in ("orders", "parts"):
            self.north.declare(collection, indexes=[{"name": "by-item", "pointer": "/item"}])
        self.pair.backups.wait_running()
        self.stands_for = {"--this north": " ".join(["--this north", *times]), "-o mainstay -g mainstay ": ""}
        self.prepare_join(self.south, self.pair.backups)
        (self.south.node_directory(1) / "data").mkdir(exist_ok=True)
        self.follow(PAGE["Set up regions manually"], {"north region status": self.start_joined})
        self.assertEqual(1, len(self.south.read("/v1/collections/orders")["declaration"]["indexes"]))

    def write_contexts(self):
        token = self.place / "token"
        token.touch(0o600)
        token.write_text(self.north.token, encoding="ascii")
        file = self.place / ".config/mainstay/context.toml"
        file.parent.mkdir(parents=True)
        sections = [f'[{region.region}]\nendpoints = {json.dumps(region.endpoints)}\nca = "{region.ca}"\ntoken_file = "{token}"\n'
                    for region in (self.north, self.south, self.pair.arbiter) if region]
        file.write_text("".join(sections), encoding="utf-8")

    def prepare_join(self, region, backups):
        self.joining = region
        region.write_configuration(1)
        home = region.node_directory(1)
        self.stands_for.update({"recovery.key": backups.key, "/mnt/backups": backups.repository, "/var/lib/mainstay": home / "data",
                                "/etc/mainstay/mainstayd.toml": home / "mainstayd.toml"})

    def start_joined(self):
        for region in (self.north, self.south):
            region.token_file.write_bytes((self.place / "link.token").read_bytes())
        self.joining.write_link()
        self.joining.launch()
        self.pair.wait_caught_up()

    def follow(self, commands, before=None, unhealthy=None):
        """`before` says what happens before the first command with these words. A command with the words `unhealthy` must exit with 5."""
        before = dict(before or {})
        for command in commands:
            for words in [words for words in before if words in command]:
                before.pop(words)()
            self.carry_out(command, EXIT_UNHEALTHY if unhealthy and unhealthy in command else 0)
        self.assertEqual({}, before, "the page no longer has these commands")

    def carry_out(self, command, code):
        if command == "systemctl stop mainstayd":
            self.joining.kill_all()
            return
        places = re.compile("|".join(map(re.escape, self.stands_for)))
        self.assertNotRegex(places.sub("", command), r"/(etc|mnt|var)/|systemctl", "the command would change this machine")
        expected = Expected()
        expected.code, expected.retry = code, bool(REPEATABLE.search(command))
        environment = {**plain_environment(), "PATH": f"{self.north.tool.parent}:{os.environ['PATH']}", "HOME": str(self.place),
                       "XDG_CONFIG_HOME": str(self.place / ".config")}
        here = places.sub(lambda found: str(self.stands_for[found[0]]), command)
        self.assertIsNone(execute(here, expected, self.place, environment, 3 * PATIENCE_SECONDS), command)

    def write(self, region, collection, key):
        wait_until(lambda: region.put(collection, key, region.region).status < 300, PATIENCE_SECONDS,
                   lambda: f"{region.region} writes to {collection}: {region.status()}")

    def test_every_procedure_is_followed(self):
        source = "".join(pathlib.Path(file).read_text(encoding="utf-8") for file in (__file__, "tests/system/deploy/pair_test.py"))
        self.assertEqual(set(PAGE) - {"Set up zones"}, set(re.findall(r'PAGE\["([^"]+)"\]', source)))

    def test_hand_over_drill_own_home_and_arbiter(self):
        self.set_up_regions(arbiter=True)
        self.follow(PAGE["Hand over"], {"south region status": lambda: self.write(self.south, "orders", "handed-over")})
        self.write(self.north, "orders", "handed-back")
        self.follow(PAGE["Run a region drill"])

        self.north.declare("stock-south", conflict="home_region")
        self.follow(PAGE["Give a collection its own home"])
        self.write(self.south, "stock-south", "own")

        self.follow(PAGE["Add an arbiter manually"])
        self.pair.arbiter.token_file.write_bytes((self.place / "arbiter.token").read_bytes())
        for region, settings in self.arbiter_settings.items():
            region.arbiter_settings = settings
            region.write_link()
        wait_until(lambda: all((region.status()["arbiter"] or {}).get("state") == "ready" for region in self.arbiter_settings),
                   PATIENCE_SECONDS, lambda: f"the arbiter is ready: {self.north.status()}")

    def test_resume_take_over_and_return(self):
        self.set_up_regions(*SHORT_LEASE)
        self.pair.cut()
        self.pair.lose(self.north)
        time.sleep(self.south.status()["lease"]["duration_ms"] / 1000)  # a running region would renew its lease
        self.pair.revive(self.north)
        self.follow(PAGE["The lease has expired"])
        self.write(self.north, "orders", "both")

        self.pair.lose(self.north)
        self.follow(PAGE["A region is lost"], unhealthy="region status")
        self.write(self.south, "orders", "both")

        def settle():
            (conflict,) = self.north.conflicts()
            self.stands_for[" ID"] = f" {conflict['id']}"
            self.follow(PAGE["Settle conflicts"])
            self.north.run_tool("conflict", "drop", conflict["id"])
        self.pair.revive(self.north)
        self.pair.heal()
        self.pair.wait_caught_up()
        self.follow(PAGE["A region returns"], {"hand-over --back": settle}, unhealthy="region status")
        self.assertEqual((True, "south"), (self.north.status()["is_primary"], self.north.value("orders", "both")))

    def test_join_again(self):
        self.set_up_regions()
        backups = Backups(self.place / "south-backups", self.south)
        token = json.loads(self.north.run_tool("token", "create", "leaked", "--role", "reader", "--json"))["id"]
        self.pair.wait_caught_up()
        self.pair.cut()
        self.write(self.north, "parts", "unsent")
        self.north.run_tool("token", "revoke", token)
        self.stands_for.update({"REVISION": self.south.status()["link"]["merged"], " ID": f" {token}"})

        def join_north():
            """Steps 4 to 9 of the set-up, with the names exchanged."""
            self.pair.heal()
            self.prepare_join(self.north, backups)
            steps = PAGE["Set up regions manually"]
            exchanged = [re.sub("north|south", lambda name: "south" if name[0] == "north" else "north", command)
                         for command in steps[steps.index("systemctl stop mainstayd"):]]
            self.follow(exchanged, {"south region status": self.start_joined})
        self.follow(PAGE["Join a region again manually"],
                    {"region remove": self.north.kill_all, "backup run": backups.wait_running, "home _default": join_north})
        unsent = [json.loads(line) for line in (self.place / "unsent.ndjson").read_text(encoding="utf-8").splitlines()]
        self.assertLessEqual({("parts", "unsent"), ("_tokens", token)}, {(row["collection"], row["key"]) for row in unsent})
        self.assertNotIn(token, self.north.run_tool("token", "list"))
        self.write(self.north, "orders", "primary-again")

    def test_back_to_an_earlier_time(self):
        self.set_up_regions()
        self.write(self.south, "parts", "kept")
        self.pair.wait_caught_up()
        self.write(self.north, "orders", "kept")
        self.stands_for["TIME"] = self.north.read("/v1/collections/orders/records/kept/history")["versions"][0]["time"]
        self.pair.wait_caught_up()
        lost = [region.put("parts", "bad", region.region).json()["version"] for region in (self.north, self.south)]
        self.north.delete("orders", "kept")
        self.pair.wait_caught_up()

        def stop_south():
            self.south.kill_all()
            self.prepare_join(self.north, self.pair.backups)
        self.follow(PAGE["Take a pair back manually"],
                    {"systemctl stop": stop_south, "restore resume": self.north.launch, "region add": self.pair.backups.wait_running})
        self.prepare_join(self.south, self.pair.backups)
        self.stands_for[".before-join"] = ".before-second-join"
        steps = PAGE["Set up regions manually"]
        self.follow(steps[steps.index("systemctl stop mainstayd"):], {"north region status": self.start_joined})
        for region in (self.north, self.south):
            self.assertEqual(({"kept": "north"}, {"kept": "south"}), (region.records("orders"), region.records("parts")))
        for region in 2 * [self.north, self.south]:
            self.assertNotIn(region.put("parts", "bad", "anew").json()["version"], lost)


if __name__ == "__main__":
    run_tests(OPTIONS)
