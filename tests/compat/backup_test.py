"""Today's tool verifies and restores a backup repository that a release wrote.

    python3 -m tests.compat.backup_test --build DIR [--release RELEASE]
"""
import argparse
import json
import pathlib
import unittest

from tests.compat.releases import CLUSTER_VERSION, FLOOR, chosen_releases, extract
from tests.compat.stored_actors import ASKING_KIND, KIND, check_answer_arrives, check_work_continues, install_actors, install_asker
from tests.compat.stored_backup import history_of
from tests.compat.stored_plant import held_by
from tests.compat.transcript import value_matches
from tests.system.lab import scratch
from tests.system.lab.backups import restore
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster

OPTIONS = argparse.Namespace(build="build/check")


def user_data(held):
    """A restore changes the collections of the hub, for example to pause services."""
    return {name: collection for name, collection in held.items() if not name.startswith("hub-")}


class StoredBackupTest(unittest.TestCase):
    maxDiff = None

    def unpacked(self, release):
        """Returns the directory with the repository, and a cluster in it that has not started."""
        place = pathlib.Path(scratch.make("stored-backup"))
        self.addCleanup(scratch.remove, place)
        extract(release, "backup.tar.xz", place)
        cluster = Cluster(place / "cluster", nodes=1, build=OPTIONS.build)
        self.addCleanup(cluster.stop)
        return place, cluster

    def check_restore(self, release, before=None):
        place, cluster = self.unpacked(release)
        held = json.loads((place / "held.json").read_text(encoding="utf-8"))
        expected = user_data(held["before"][before] if before else held["newest"])
        self.assertTrue(expected["machines"]["records"] and expected["tools"]["balances"])
        if KIND in expected:
            install_actors(place / "services")
            cluster.options["services.directory"] = str(place.resolve() / "services")
        if ASKING_KIND in expected:
            install_asker(place / "services")
        cluster.prepare()
        restore(cluster, place / "repository", place / "recovery.key", *(["--before", before] if before else []))
        cluster.start()
        self.assertEqual(FLOOR, cluster.view(1)["cluster_version"])
        self.assertEqual(expected, user_data(held_by(cluster, 1)))
        month = ("--month", held["availability"]["json"]["month"])
        self.assertEqual(held["availability"]["text"], cluster.run_tool("sla", *month))
        self.assertTrue(value_matches(held["availability"]["json"], json.loads(cluster.run_tool("sla", *month, "--json"))))
        if "history" in held and not before:
            self.assertEqual(held["history"], history_of(cluster))
        if KIND in expected:
            check_work_continues(self, cluster)
        if ASKING_KIND in expected:
            check_answer_arrives(self, cluster)
        cluster.stop()

    def check_catalogue(self, place, cluster, verify):
        """Only the receipts in the catalogue can show that the end of the log is missing."""
        newest = max(place.glob("repository/*/catalogue/receipts/*/*/*.json"))
        [segment] = place.glob(f"repository/*/log/**/{newest.stem}*")
        segment.unlink()
        self.assertNotEqual(0, cluster.run_tool(*verify, check=False).returncode)

    def test_verify(self):
        for release in OPTIONS.releases:
            place, cluster = self.unpacked(release)
            command = ("backup", "verify", place / "repository", "--identity", place / "recovery.key", "--json")
            rows = [json.loads(line) for line in cluster.run_tool(*command).splitlines()]
            sets = sorted(path.parent.name for path in place.glob("repository/*/*/manifest.age"))
            self.assertEqual(["full", "full", "part"], [name[:4] for name in sets])
            self.assertEqual(sets, sorted(row["set"] for row in rows if row.get("records")))
            self.assertEqual(1, sum("last_entry" in row for row in rows), "the log is verified too")
            if CLUSTER_VERSION[release] >= 3:
                self.check_catalogue(place, cluster, command)

    def test_restore_the_newest_state(self):
        for release in OPTIONS.releases:
            self.check_restore(release)

    def test_restore_to_a_point_in_time(self):
        for release in OPTIONS.releases:
            for operation in ("after-full", "after-differential"):
                with self.subTest(release=release, before=operation):
                    self.check_restore(release, operation)


if __name__ == "__main__":
    OPTIONS.releases = chosen_releases("backup.tar.xz")
    run_tests(OPTIONS)
