"""Stores a backup repository that a release writes, with its recovery key and the records that it must restore.

    python3 -m tests.compat.stored_backup --build DIR --release RELEASE

DIR is the build directory of that release. The repository holds a full backup, a differential backup, and the log after each.
"""
import argparse
import json
import pathlib
import tarfile
import time

from tests.compat.releases import RELEASED
from tests.compat.stored_actors import install_actors, install_asker, leave_question, leave_work
from tests.compat.stored_plant import held_by, write_more
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until


def change_records(cluster, round_name):
    """Returns the records as they were before the changes. The first change has the idempotency key `round_name`."""
    before = held_by(cluster, 1)
    cluster.run_tool("patch", "machines", "M/1", json.dumps({"note": round_name}), "--operation", round_name)
    cluster.run_tool("put", "machines", f"N/{round_name}", '{"name":"N-1","hall":4}')
    cluster.run_tool("delete", "machines", max(key for key in before["machines"]["records"] if key.startswith("M/")))
    entry = {"id": round_name, "quantity": "0.125", "tool": "SAW", "from": {"place": "SHOP"}, "to": {"place": "H2"}}
    cluster.run_tool("ledger", "post", "tools", json.dumps(entry))
    return before


def history_of(cluster):
    return [json.loads(line) for line in cluster.run_tool("history", "machines", "M/1", "--authors", "--json").splitlines()]


def measure_availability(cluster):
    """Returns what `mainstay sla` reports after an outage. The service needs minutes for that, too long for a transcript."""
    def report():
        return cluster.run_tool("sla", "--json", check=False).stdout
    wait_until(report, 180, "a first report")
    cluster.kill(1)
    time.sleep(3)
    cluster.start_node(1)
    wait_until(lambda: json.loads(report() or "{}").get("outages"), 180, "a report with the outage")
    cluster.run_tool("service", "pause", "levels")
    time.sleep(3)
    return {"json": json.loads(report()), "text": cluster.run_tool("sla")}


def make(build, release):
    with scratch.directory("stored") as place:
        home = pathlib.Path(place)
        cluster = Cluster(home / "cluster", nodes=1, build=build)
        backups = Backups(home / "backup", cluster)
        (backups.directory / "services/levels.toml").write_text('kind = "service-levels"\n', encoding="utf-8")
        install_actors(backups.directory / "services")
        install_asker(backups.directory / "services")
        try:
            cluster.start()
            availability = measure_availability(cluster)
            backups.wait_restorable(time.time())
            write_more(cluster)
            leave_work(cluster)
            leave_question(cluster)
            cluster.run_tool("backup", "run", "--full", "--wait")
            before = {"after-full": change_records(cluster, "after-full")}
            backups.wait_restorable(time.time())
            cluster.run_tool("backup", "run", "--increment", "--wait")
            change_records(cluster, "first-after-differential")
            before["after-differential"] = change_records(cluster, "after-differential")
            backups.wait_restorable(time.time())
            held = {"newest": held_by(cluster, 1), "before": before, "availability": availability, "history": history_of(cluster)}
        finally:
            cluster.stop()
        (backups.directory / "held.json").write_text(json.dumps(held, ensure_ascii=False, sort_keys=True), encoding="utf-8")
        with tarfile.open(RELEASED / release / "backup.tar.xz", "w:xz") as archive:
            for name in ("repository", "recovery.key", "held.json"):
                archive.add(backups.directory / name, name)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", required=True, help="build directory of that release")
    parser.add_argument("--release", required=True)
    options = parser.parse_args()
    make(options.build, options.release)
