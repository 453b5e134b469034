"""The releases that this tree must stay compatible with. README.md in this folder describes what is stored for each."""
import argparse
import pathlib
import shutil
import sys
import tarfile

RELEASED = pathlib.Path(__file__).resolve().parent / "released"
RELEASES = sorted((path.name for path in RELEASED.iterdir()), key=lambda name: [int(number) for number in name.split(".")])
CLUSTER_VERSION = {"0.5.0": 1, "0.5.1": 2, "0.6.0": 3, "0.7.0": 4, "0.8.0": 5, "0.9.0": 5}
# Only the programs of this release must work beside today's. A cluster below its cluster version raises itself to that floor.
PREVIOUS = RELEASES[-1]
FLOOR = CLUSTER_VERSION[PREVIOUS]


def releases_with(name):
    """The releases for which a file is stored. Fails if there is none, so that a loop over them cannot pass without running."""
    found = [release for release in RELEASES if (RELEASED / release / name).exists()]
    if not found:
        raise FileNotFoundError(f"no release in {RELEASED} has {name}")
    return found


def chosen_releases(name):
    """Removes the option --release from the command line, and returns its values. The default is every release that has this file."""
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--release", action="append", choices=releases_with(name))
    given, sys.argv[1:] = parser.parse_known_args()
    return given.release or releases_with(name)


def rows_of(path):
    """The lines of a list, without comments and empty lines."""
    return [line for line in pathlib.Path(path).read_text(encoding="utf-8").splitlines() if line and not line.startswith("#")]


def build_of(release):
    """The build directory in which ./check --all builds the release's own programs."""
    return pathlib.Path(f"build/released/{release}/build/check").resolve()


def extract(release, name, place):
    with tarfile.open(RELEASED / release / name) as archive:
        archive.extractall(place)


def unpack_source(release, place):
    extract(release, "source.tar.xz", place)


def share_ports(place):
    """Makes the release's own tests in `place` reserve their ports as today's tests do, because they run in parallel with them."""
    shutil.copytree("tests/system/lab", f"{place}/current_lab")
    with open(f"{place}/tests/system/lab/process.py", "a", encoding="utf-8") as module:
        module.write("\nfrom current_lab.process import free_ports\n")
