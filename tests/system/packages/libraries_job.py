"""One node, with an adapter that was built with Debian's libraries: it has each library that its release keeps once, and from there.

    python3 -m tests.system.packages.libraries_job DAEMON ADAPTER-LIBRARY
"""
import os
import pathlib
import re
import sys

from tests.system.crash_kit.description import write_definition
from tests.system.lab import scratch
from tests.system.lab.process import Process, wait_until

DEFINITION = pathlib.Path(__file__).parents[1] / "install/consumer/line-printer.toml"
# What decides what is written and how nodes talk, and the C++ runtime.
KEPT = re.compile(r"lib(absl|boost|caf|capnp|gcc|kj|lmdb|re2|stdc\+\+)[-_.]")


def main() -> None:
    daemon, adapter = (pathlib.Path(word).resolve() for word in sys.argv[1:])
    with scratch.directory("libraries") as name:
        place = pathlib.Path(name)
        write_definition(DEFINITION, place / "adapters", {"directory": place}, adapter)
        settings = {"MAINSTAY_NODE_ID": "1", "MAINSTAY_DATA_DIRECTORY": f"{place}/data", "MAINSTAY_ADAPTERS_DIRECTORY": f"{place}/adapters",
                    "MAINSTAY_PEER_LISTEN": "127.0.0.1:0", "MAINSTAY_API_LISTEN": "127.0.0.1:0"}
        node = Process([daemon], place / "node.log", env={**os.environ, **settings})
        try:
            wait_until(lambda: "serves clients" in node.log_tail(), 30, lambda: f"the node serves: {node.log_tail()}")
            loaded = files_of(node.pid)
            # A node loads the copy that it keeps in its data directory.
            has_adapter = any(file.parent.name == adapter.name and file.read_bytes() == adapter.read_bytes() for file in loaded)
        finally:
            node.end()
    kept = set((daemon.parent / "lib").iterdir())
    found = {file for file in loaded if KEPT.match(file.name)}
    if not has_adapter or found != kept:
        raise SystemExit(f"{adapter} is loaded: {has_adapter}; either kept or loaded: {sorted(map(str, kept ^ found))}")
    print(f"{len(kept)} libraries of the release, and no other copy of them")


def files_of(pid: int) -> set[pathlib.Path]:
    """The files in the memory of a process."""
    lines = pathlib.Path(f"/proc/{pid}/maps").read_text(encoding="utf-8").splitlines()
    return {pathlib.Path(line.split(maxsplit=5)[5]) for line in lines if "/" in line}


if __name__ == "__main__":
    main()
