"""Checks the list of installed headers against the rules in CONTRIBUTING.md. tests/system/install compiles code with them.

    python3 -m tests.compat.headers_test
"""
import argparse
import unittest

from tests.compat.headers import identifiers_in, includes_of, listed_headers
from tests.compat.releases import RELEASED, releases_with, rows_of
from tests.system.lab.cases import run_tests

REMOVED_NAMES = {"RowReader"}  # Each has a step in the upgrade notes.


class HeadersTest(unittest.TestCase):
    maxDiff = None

    def test_installed_headers_include_only_installed_headers(self):
        headers = listed_headers()
        self.assertEqual([], [f"{header} includes {other}" for header in headers for other in includes_of(header) if other not in headers],
                         "use a forward declaration, or extend the supported interface")

    def test_released_paths_and_names_remain(self):
        """Names are compared as text, without namespaces and signatures. That finds a removal or a rename without a compiler."""
        for release in releases_with("headers.txt"):
            for header, *names in map(str.split, rows_of(RELEASED / release / "headers.txt")):
                with self.subTest(release=release, header=header):
                    self.assertIn(header, listed_headers())
                    self.assertEqual(set(), set(names) - REMOVED_NAMES - identifiers_in(header))


if __name__ == "__main__":
    run_tests(argparse.Namespace())
