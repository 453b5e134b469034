"""Today's programs open a pair of regions that a release left behind, deliver its unsent changes, and settle its conflict.

    python3 -m tests.compat.regions_test --build DIR [--release RELEASE]
"""
import argparse
import json
import pathlib
import unittest

from tests.compat.plant_test import differences
from tests.compat.releases import chosen_releases, extract
from tests.compat.stored_actors import ASKING_KIND, KIND, check_answer_arrives, check_work_continues, install_actors, install_asker
from tests.compat.stored_regions import StoredRegions, receive, shown_by
from tests.compat.transcript import value_matches
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until
from tests.system.lab.regions import PATIENCE_SECONDS

OPTIONS = argparse.Namespace(build="build/check")


class StoredRegionsCase(unittest.TestCase):
    maxDiff = None

    def check_pair(self, release, build, **daemons):
        """`daemons` gives a region another program than the one in `build`."""
        place = pathlib.Path(self.enterContext(scratch.directory("stored-regions")))
        extract(release, "regions.tar.xz", place)
        held = json.loads((place / "held.json").read_text(encoding="utf-8"))
        pair = StoredRegions(place, build, held["first_port"])
        self.addCleanup(pair.stop)
        (pair.north.services / "backup.toml").unlink()  # The repository from which south joined is not stored.
        has_actors, has_question = (kind in held["north"]["collections"] for kind in (KIND, ASKING_KIND))
        pair.cut()
        for region in pair.both:
            if has_actors:
                install_actors(region.services)
            if has_question:
                install_asker(region.services)
            region.daemon = daemons.get(region.region, region.daemon)
            region.token = held["admin_token"]
            region.token_file.write_text(held["link_token"], encoding="ascii")
            region.write_link()
            region.launch()
            self.check_holds(region, held[region.region])
        pair.heal()
        pair.wait_caught_up()
        for region in pair.both:
            self.check_merged(region, pair.peer_of(region))
        [conflict] = held["south"]["conflicts"]
        self.check_continues(pair, conflict["id"])
        if has_actors:  # South finishes the work that north has accepted.
            wait_until(lambda: pair.north.run_tool("region", "hand-over", "--dry-run", check=False).returncode == 0, PATIENCE_SECONDS,
                       "south can run the actors")
            pair.north.give_homes("hand-over")
            wait_until(lambda: pair.south.status()["is_primary"], PATIENCE_SECONDS, "south is the primary")
            check_work_continues(self, pair.south)
        if has_question:
            check_answer_arrives(self, pair.south)
        self.doCleanups()

    def check_holds(self, region, held):
        shown = shown_by(region)
        self.assertEqual([], differences(held["collections"], shown["collections"]))
        for part in ("conflicts", "unsent"):
            self.assertTrue(held[part] and value_matches(held[part], shown[part]), f"{region.region}: {held[part]} became {shown[part]}")

    def check_merged(self, region, peer):
        expected = {"orders": {"A": "south", "B": "south"}, "notes": {"north": 1, "south": 1}, "parts": {"P-1": 1}, "counters": {"next": 7}}
        self.assertEqual(expected, {name: region.records(name) for name in expected})
        self.assertEqual(["A", "B"], sorted(row["key"] for row in region.conflicts()))
        self.assertEqual(15, self.stock_in(region))
        repeated = region.run_tool("put", "notes", peer.region, "1", "--operation", f"note-of-{peer.region}", "--json")
        self.assertTrue(json.loads(repeated)["replayed"])

    def check_continues(self, pair, conflict):
        """The stored leases have expired. Each region must get its lease back, and must still hold only its own homes."""
        north, south = pair.both
        for region in pair.both:
            wait_until(lambda: region.status()["lease"]["valid"], PATIENCE_SECONDS, lambda: f"a valid lease: {region.status()}")
        north.run_tool("put", "counters", "next", "8")
        self.assertEqual("/errors/wrong_region", south.put("counters", "next", 9).json()["type"])
        receive(south, "later", "2")
        south.run_tool("conflict", "take", conflict)
        pair.wait_caught_up()
        for region in pair.both:
            self.assertEqual(("north", 8, 17), (region.value("orders", "A"), region.value("counters", "next"), self.stock_in(region)))
            self.assertEqual(["B"], [row["key"] for row in region.conflicts()])
        north.run_tool("region", "compare", "--peer-endpoint", south.endpoint(1), "--peer-ca", south.ca)

    def stock_in(self, region):
        return float(json.loads(region.run_tool("ledger", "balances", "stock", "place=H1", "--json"))["quantity"])


class StoredRegionsTest(StoredRegionsCase):
    def test_the_regions_hold_what_they_held_and_continue(self):
        for release in OPTIONS.releases:
            with self.subTest(release=release):
                self.check_pair(release, OPTIONS.build)


if __name__ == "__main__":
    OPTIONS.releases = chosen_releases("regions.tar.xz")
    run_tests(OPTIONS)
