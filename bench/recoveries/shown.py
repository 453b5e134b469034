"""The figures of the drills as lines and as a report."""
from typing import Any

from bench.measure import plot
from bench.measure.evidence import Report, facts_table, generated_by
from bench.measure.statistics import median, quantile
from bench.measure.table import number, text

HEADER = ["system", "drills", "data loss, s: median", "p99", "three copies, s: median", "p95", "exact point-in-time restores"]
BACKUPS = ["system", "backup method", "full backup, s", "size, MB", "backup after 1 % of the records changed, s", "size, MB",
           "write p99 without backups, ms", "write p99 during backups, ms"]

ABOUT = """\
Each system runs three nodes on one machine. During a write load, all nodes are killed and their data is deleted. The system is then
restored from its backup. Each system uses its own backup format, and only Mainstay compresses its backups.

- **Data loss** is the number of seconds of writes that were lost, counted back from the failure.
- **Three copies** is the time from the start of the restore until three nodes run with the data, and a new write has been acknowledged.
  Mainstay and etcd restore their nodes at the same time. PostgreSQL restores its primary, and then copies both standbys at once."""


def drill_rows(systems: dict[str, Any]) -> list[list[str]]:
    found = []
    for name, of in systems.items():
        drills, moments = of.get("drills", []), of.get("moments", [])
        lost, whole = ([one[key] for one in drills] for key in ("lost_s", "all_nodes_s"))
        if drills:
            found.append([name, str(len(drills)), number(median(lost), 2), number(quantile(lost, 0.99), 2), number(median(whole), 1),
                          number(quantile(whole, 0.95), 1),
                          f"{sum(one['exact'] for one in moments)} of {len(moments)}" if moments else "–"])
    return found


def backup_rows(systems: dict[str, Any]) -> list[list[str]]:
    return [[name, of["way"], *(number(of.get(key), digits) for key, digits in (
        ("full_s", 1), ("full_mb", 0), ("changes_s", 1), ("changes_mb", 1), ("p99_alone_ms", 1), ("p99_saving_ms", 1)))]
            for name, of in systems.items() if "full_s" in of]


def promises(systems: dict[str, Any]) -> str:
    drills = [one for of in systems.values() for one in of.get("drills", []) if "promise_kept" in one]
    if not drills:
        return ""
    return ("Mainstay reports the time up to which its backup is complete (the recovery point, `restorable_until`). "
            "All writes before that time were restored in "
            f"{sum(one['promise_kept'] for one in drills)} of {len(drills)} drills. "
            f"The reported recovery point was never more than {max(one['promise_behind_s'] for one in drills):.1f} s old.")


def lines(systems: dict[str, Any]) -> list[str]:
    return [text(HEADER, drill_rows(systems)), "", text(BACKUPS, backup_rows(systems)), promises(systems)]


def shares(values: list[float]) -> list[tuple[float, float]]:
    return [(value, (at + 1) / len(values)) for at, value in enumerate(sorted(values))]


def write_report(path: str, data: dict[str, Any]) -> None:
    systems, page = data["systems"], Report(path)
    page.text("# Recovery after losing all nodes", generated_by("recovery"), ABOUT, facts_table(data["facts"]))
    page.table(HEADER, drill_rows(systems))
    page.text(promises(systems))
    page.table(BACKUPS, backup_rows(systems))
    for name, key, title in (("three-copies", "all_nodes_s", "Time to restore three copies, cumulative distribution"),
                             ("lost", "lost_s", "Data loss, cumulative distribution")):
        series = {system: shares([one[key] for one in of["drills"]]) for system, of in systems.items() if of.get("drills")}
        if series:
            page.plot(name, title, plot.lines(title, "seconds", "share", series))
    page.write(data)
