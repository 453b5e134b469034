"""Follows "Write your first actor" in the installed manual, with the installed programs.

    python3 -m tests.system.packages.actor_job {python,cpp}
"""
import os
import pathlib
import re
import sys

from mainstay import Client

from tests.system.install.package import run
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster

MANUAL = pathlib.Path("/usr/share/doc/mainstay/actors.md")
KINDS = {"python": "counter", "cpp": "tally"}


def follow_manual(kind: str, place: pathlib.Path, endpoint: str) -> None:
    (block,) = re.findall(rf"```console\n(\$ mainstay actor new {kind}\b.*?)```", MANUAL.read_text(encoding="utf-8"), re.DOTALL)
    for command, expected in re.findall(r"^\$ (.*)\n((?:[^$].*\n)*)", block, re.MULTILINE):
        printed = run("sh", "-c", command, cwd=place, env={**os.environ, "MAINSTAY_ENDPOINTS": endpoint})
        if expected not in printed:
            raise SystemExit(f"{command} printed {printed!r}, but the manual shows {expected!r}")


def main() -> None:
    kind = KINDS[sys.argv[1]]
    with scratch.directory("actor") as name:
        place = pathlib.Path(name)
        (place / "services").mkdir()
        cluster = Cluster(place / "cluster", 1, build="/usr", options={"services.directory": f"{place}/services"})
        try:
            cluster.start()
            follow_manual(kind, place, cluster.endpoint(1))
            with Client(cluster.endpoints) as client:
                state = client.collection(kind).get("A").value
        finally:
            cluster.stop()
    if state != {"total": 2}:
        raise SystemExit(f"the actor {kind}/A was told to add 2, but stored {state}")
    print(f"the actor {kind}/A stored {state}")


if __name__ == "__main__":
    main()
