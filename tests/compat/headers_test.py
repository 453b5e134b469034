"""Checks the lists of installed headers against the rules in CONTRIBUTING.md. tests/system/install compiles code with them.

    python3 -m tests.compat.headers_test
"""
import argparse
import pathlib
import re
import unittest

from tests.compat.headers import identifiers_in, includes_of, listed_headers
from tests.compat.releases import RELEASED, RELEASES, rows_of
from tests.system.lab.cases import run_tests


def released_headers(release):
    """Maps each header of the release to the names that it declared."""
    return {header: names for header, *names in map(str.split, rows_of(RELEASED / release / "headers.txt"))}


def announced_removals(release):
    """Maps each header that a changelog table names after this release to the other code spans of its row.

    Releases after 0.6.0 remove nothing, so their sections do not count.
    """
    later, found, _ = pathlib.Path("CHANGELOG.md").read_text(encoding="utf-8").partition(f"\n## {release}")
    if not found:
        raise ValueError(f"CHANGELOG.md has no section for {release}")
    rows = {}
    for header, rest in re.findall(r"^\| `([\w/.]+)` \|(.*)$", later.partition("\n## 0.6.0")[2], re.MULTILINE):
        rows.setdefault(header, set()).update(re.findall(r"`(\w+)`", rest))
    return rows


class HeadersTest(unittest.TestCase):
    maxDiff = None

    def assert_closed(self, headers, advice):
        self.assertEqual([], [f"{header} includes {other}" for header in sorted(headers) for other in includes_of(header)
                              if other not in headers], advice)

    def test_each_header_is_listed_once(self):
        listed = listed_headers()
        self.assertEqual(sorted(set(listed)), sorted(listed))

    def test_installed_headers_include_only_installed_headers(self):
        self.assert_closed(set(listed_headers()), "add the included header to config/cmake/headers-internal.txt")

    def test_supported_headers_include_only_supported_headers(self):
        self.assert_closed(set(listed_headers("supported")), "use a forward declaration, or extend the supported interface")

    def test_a_new_internal_header_is_installed_only_if_another_needs_it(self):
        needed = {other for header in listed_headers() for other in includes_of(header)}.union(*map(released_headers, RELEASES))
        self.assertEqual([], [header for header in listed_headers("internal") if header not in needed])

    def test_no_file_takes_the_path_of_a_forwarding_header(self):
        self.assertEqual([], [header for header in listed_headers("forwarding") if pathlib.Path(header).exists()])

    def test_released_paths_and_names_remain_or_are_in_the_changelog(self):
        """Names are compared as text, without namespaces and signatures. That finds a removal or a rename without a compiler."""
        installed = set(listed_headers())
        lost = []
        for release in RELEASES:
            announced = announced_removals(release)
            for header, names in released_headers(release).items():
                if header in installed:
                    remaining = identifiers_in(header) | announced.get(header, set())
                    lost += [f"{release}: {header}: {name}" for name in names if name not in remaining]
                elif header not in announced:
                    lost.append(f"{release}: {header}")
        self.assertEqual([], lost, "keep a forwarding header or an alias")


if __name__ == "__main__":
    run_tests(argparse.Namespace())
