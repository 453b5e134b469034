"""Three nodes of the installed programs work while the packages of another release are installed, go to it, and come back.

    upgrade_job.py RELEASE PACKAGE...
"""
import pathlib
import subprocess
import sys
from contextlib import closing

from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until
from tests.system.lab.writers import Writer, verify


def releases_of(cluster: Cluster) -> set[str]:
    return {(cluster.view(node) or {}).get("release", "") for node in cluster.ids}


def go_to(cluster: Cluster, release: str, *command: str) -> None:
    cluster.run_tool(*command, "--to", release, "--watch", "2s", "--accept-loss", "--wait", seconds=300)
    cluster.run_tool("upgrade", "finalize")
    if releases_of(cluster) != {release}:
        raise SystemExit(f"the nodes run {releases_of(cluster)} instead of {release}")


def work(cluster: Cluster, release: str, packages: list[str]) -> None:
    cluster.declare("orders")
    (first,) = releases_of(cluster)
    writer = Writer("writer", cluster.endpoints, pause=0.02)
    writer.start()
    try:
        subprocess.run(["apt-get", "-qy", "--no-install-recommends", "install", *packages], check=True, stdout=subprocess.DEVNULL)
        cluster.terminate(1)
        cluster.start_node(1)
        cluster.wait_ready()
        if releases_of(cluster) != {first}:
            raise SystemExit(f"packages alone took a node to another release: {releases_of(cluster)}")
        wait_until(lambda: cluster.run_tool("upgrade", "check", "--to", release, check=False).returncode == 0, 60, "nodes that have it")
        go_to(cluster, release, "upgrade", "run")
        go_to(cluster, first, "downgrade")
    finally:
        writer.stop()
    with closing(Client(cluster.endpoints)) as client:
        wrong = [*writer.unexpected, *(key for keys in verify([writer], client.list_all("orders")) for key in keys)]
    if wrong:
        raise SystemExit(f"refused, lost or doubled: {wrong}")
    print(f"{len(writer.acknowledged)} records written on the way from {first} to {release} and back")


def main() -> None:
    with scratch.directory("packages") as place:
        cluster = Cluster(pathlib.Path(place), build="/usr")
        try:
            cluster.start()
            work(cluster, sys.argv[1], sys.argv[2:])
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
