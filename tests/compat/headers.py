"""Reads the list of installed headers, and records the headers of a release.

    python3 -m tests.compat.headers INCLUDE_DIRECTORY > tests/compat/released/RELEASE/headers.txt

INCLUDE_DIRECTORY is include/mainstay of the installed release. Recording needs Universal Ctags.
"""
import collections
import functools
import json
import pathlib
import re
import subprocess
import sys

from tests.compat.releases import rows_of

COMMENT_OR_STRING = re.compile(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"', re.DOTALL)


def listed_headers():
    return rows_of("config/cmake/headers-supported.txt")


@functools.cache
def text_of(path):
    return pathlib.Path(path).read_text(encoding="utf-8")


@functools.cache
def includes_of(path):
    return re.findall(r'^\s*#\s*include "(.+?)"', text_of(path), re.MULTILINE)


@functools.cache
def identifiers_in(header):
    """Every identifier in the code of a header and of the headers that it includes."""
    own = frozenset(re.findall(r"[A-Za-z_]\w*", COMMENT_OR_STRING.sub(" ", text_of(header))))
    return own.union(*map(identifiers_in, includes_of(header)))


def record(directory):
    headers = sorted(listed_headers())
    tags = subprocess.check_output(["ctags", "--kinds-C++=+px", "--output-format=json", *(one for one in headers if one.endswith(".hpp"))],
                                   cwd=directory, text=True)
    names = collections.defaultdict(set)
    for tag in map(json.loads, tags.splitlines()):
        in_namespace = tag.get("scopeKind") == "namespace" and tag["scope"].startswith("mainstay")
        if in_namespace and tag["kind"] != "namespace" and re.fullmatch(r"(?!operator\b)[A-Za-z]\w*", tag["name"]):
            names[tag["path"]].add(tag["name"])
    print("# Each supported header of this release, with the names that it declares at namespace scope.")
    for header in headers:
        print(header, *sorted(names[header]))


if __name__ == "__main__":
    record(pathlib.Path(sys.argv[1]))
