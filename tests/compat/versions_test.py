"""Today's programs open the logs and data directories that a release wrote at its older cluster versions.

    python3 -m tests.compat.versions_test --build DIR [--release RELEASE]
"""
import argparse
import json
import pathlib
import unittest

from tests.compat.backup_test import user_data
from tests.compat.releases import FLOOR, chosen_releases, extract
from tests.compat.stored_plant import held_by
from tests.compat.stored_versions import DIRECTORIES, change_version, node_at
from tests.system.lab import scratch
from tests.system.lab.backups import restore
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.upgrade.release_numbers import THIS_VERSION

OPTIONS = argparse.Namespace(build="build/check")


class StoredVersionsTest(unittest.TestCase):
    maxDiff = None

    def unpacked(self, release):
        place = pathlib.Path(self.enterContext(scratch.directory("stored-versions")))
        extract(release, "versions.tar.xz", place)
        return place, json.loads((place / "held.json").read_text(encoding="utf-8"))

    def test_a_restore_replays_each_change_of_the_version(self):
        for release in OPTIONS.releases:
            place, held = self.unpacked(release)
            backup = held["backup"]
            points = {name: (["--backup", backup["first"], "--before", name], records) for name, records in backup["before"].items()}
            for name, (point, expected) in (points | {"newest": ([], backup["newest"])}).items():
                with self.subTest(release=release, point=name):
                    cluster = Cluster(place / name, nodes=1, build=OPTIONS.build)
                    self.addCleanup(cluster.stop)
                    cluster.prepare()
                    restore(cluster, place / "backup/repository", place / "backup/recovery.key", *point)
                    cluster.start()
                    self.assertEqual(FLOOR, cluster.view(1)["cluster_version"])
                    self.assertEqual(user_data(expected), user_data(held_by(cluster, 1)))
                    cluster.stop()

    def test_old_directories_open_whole_and_reach_the_newest_version(self):
        for release in OPTIONS.releases:
            place, held = self.unpacked(release)
            self.assertIn("N/at-1", held["unapplied"]["collections"]["machines"]["records"])
            self.assertNotIn(b"N/at-1", (place / "unapplied/node1/data/records/data.mdb").read_bytes())
            for name in DIRECTORIES:
                with self.subTest(release=release, directory=name):
                    cluster = node_at(place / name, OPTIONS.build, held["first_port"])
                    try:
                        cluster.start()
                        self.assertEqual((1, FLOOR), (held[name]["version"], cluster.view(1)["cluster_version"]))
                        expected = user_data(held[name]["collections"])
                        self.assertEqual(expected, user_data(held_by(cluster, 1)))
                        change_version(cluster, THIS_VERSION)
                        self.assertEqual(expected, user_data(held_by(cluster, 1)))
                    finally:
                        cluster.stop()


if __name__ == "__main__":
    OPTIONS.releases = chosen_releases("versions.tar.xz")
    run_tests(OPTIONS)
