"""The release numbers and cluster versions of this tree and of the test release, as their sources define them."""
import pathlib
import re

TOP = pathlib.Path(__file__).resolve().parents[3]


def _defined(path, pattern):
    return re.findall(pattern, (TOP / path).read_text(encoding="utf-8"))


[THIS_RELEASE] = _defined("CMakeLists.txt", r"project\(mainstay VERSION (\S+)")
THIS_VERSION = 1 + len(_defined("runtime/record/versions/own_versions.hpp", r'"\d+\.\d+\.\d+"'))
[NEXT_RELEASE] = _defined("tests/next/versions.hpp", r' release = "(.+)";')
[NEXT_VERSION] = map(int, _defined("tests/next/versions.hpp", r" version = (\d+);"))
