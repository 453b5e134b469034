"""Stores what a release leaves behind at its older cluster versions, which every later release must replay by the rules of that time.

    python3 -m tests.compat.stored_versions --build DIR --release RELEASE --first-port PORT

DIR is the build directory of 0.9.0, the last release that serves at these versions. The archive has a backup whose log changes the version
in both directions, a data directory at version 1, and the directory of a killed node whose log has unapplied entries of that version.
"""
import argparse
import json
import pathlib
import shutil
import tarfile
import time
from contextlib import closing

from tests.compat.releases import RELEASED
from tests.compat.stored_backup import change_records
from tests.compat.stored_plant import Held, claim_port, held_by, write_more
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

DIRECTORIES = ("first-version", "unapplied")


def node_at(place: pathlib.Path, build: str, first_port: int) -> Cluster:
    cluster = Cluster(place, nodes=1, build=build)
    cluster.set_ports(1, api=claim_port(first_port), peer=claim_port(first_port + 1))
    return cluster


def change_version(cluster: Cluster, version: int) -> None:
    with closing(cluster.client()) as client:
        wait_until(lambda: client.request("POST", "/v1/cluster/version", json.dumps({"to": version})).status == 200, 30 * SLOWNESS,
                   f"version {version}")
    wait_until(lambda: cluster.view(1)["cluster_version_stored"] == version, 60 * SLOWNESS, f"rows of version {version}")


def write_round(cluster: Cluster, name: str) -> Held:
    """Returns the records as they were before. A round includes a refusal and a declaration, whose rules differ between versions."""
    before = change_records(cluster, name)
    assert cluster.run_tool("put", "machines", "M/2", '{"name":"lower"}', check=False).returncode != 0
    cluster.run_tool("collection", "declare", f"notes-{name}", '{"retention":{"history_hours":175680}}')
    cluster.run_tool("put", f"notes-{name}", "a", "1")
    return before


def make_backup(home: pathlib.Path, build: str) -> Held:
    cluster = Cluster(home / "saved", nodes=1, build=build)
    backups = Backups(home / "backup", cluster)
    try:
        cluster.start()
        change_version(cluster, 2)
        write_more(cluster)
        first = cluster.run_tool("backup", "run", "--full", "--wait").split()[1].rstrip(":,")
        before = {}
        for name, version in (("up-3", 3), ("up-4", 4), ("up-5", 5), ("down-4", 4), ("down-3", 3), ("down-2", 2), ("again-5", 5)):
            change_version(cluster, version)
            before[name] = write_round(cluster, name)
            backups.wait_restorable(time.time())
        return {"first": first, "before": before, "newest": held_by(cluster, 1)}
    finally:
        cluster.stop()


def state_of(cluster: Cluster) -> Held:
    return {"version": cluster.view(1)["cluster_version"], "collections": held_by(cluster, 1)}


def make_directories(home: pathlib.Path, build: str, first_port: int) -> Held:
    """The killed node gets its records of version 1 back, as if a power failure had lost everything after that checkpoint."""
    cluster = node_at(home / "unapplied", build, first_port)
    data, first = home / "unapplied/node1/data", home / "first-version/node1/data"
    try:
        cluster.start()
        change_version(cluster, 1)
        write_more(cluster)
        held = {"first-version": state_of(cluster)}
        cluster.terminate(1)
        shutil.copytree(data, first)
        cluster.start()
        write_round(cluster, "at-1")
        held["unapplied"] = state_of(cluster)
        cluster.kill(1)
    finally:
        cluster.stop()
    shutil.copytree(first / "records", data / "records", dirs_exist_ok=True)
    return held


def make(build: str, release: str, first_port: int) -> None:
    with scratch.directory("stored") as place:
        home = pathlib.Path(place)
        held = {"first_port": first_port, "backup": make_backup(home, build), **make_directories(home, build, first_port)}
        (home / "held.json").write_text(json.dumps(held, ensure_ascii=False, sort_keys=True), encoding="utf-8")
        with tarfile.open(RELEASED / release / "versions.tar.xz", "w:xz") as archive:
            for name in ("held.json", "backup/repository", "backup/recovery.key", *(f"{one}/node1/data" for one in DIRECTORIES)):
                archive.add(home / name, name)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", required=True, help="build directory of that release")
    parser.add_argument("--release", required=True)
    parser.add_argument("--first-port", type=int, required=True, help="the first of two ports (see README.md)")
    options = parser.parse_args()
    make(options.build, options.release, options.first_port)
