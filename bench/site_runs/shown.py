"""The tables of bench/sites, with each promise beside its measurement."""
from typing import Any, Iterator

from bench.measure import table
from bench.measure.evidence import Report, facts_table, generated_by
from bench.measure.statistics import median

ZONE_WRITES_MS, ZONE_ADAPTER_MS = 1000, 3000
CATCH_UP_PER_S, TAKE_OVER_S = 10_000, 20
RATE_REACHED = 0.98  # The share of the requested load without which a lag does not count.

Table = tuple[str, str, list[str], list[list[Any]]]  # heading, explanation, header, rows


def lag_target_ms(rtt_ms: float) -> float:
    return 1.5 * rtt_ms + 300


def verdict(name: str, met: bool) -> str:
    if not name.startswith("Mainstay"):
        return "–"
    return "met" if met else "missed"


def _pauses(label: str, values: list[float], target: float | None) -> list[Any]:
    judged: list[Any] = ["–", "–"] if target is None else [target, verdict("Mainstay", max(values) <= target)]
    return [label, len(values), round(median(values), 2), max(values), *judged]


def tables(data: dict[str, Any]) -> Iterator[Table]:
    facts, found = data["facts"], data["found"]
    pauses = ["runs", "median", "maximum", "target", "result"]
    if runs := found["zone"]:
        yield ("Loss of a zone", "Each of the three zones has one node. The node that is the leader and runs the adapter stops "
               "responding. The table shows how long writes and the adapter pause.",
               ["pause in ms", *pauses], [_pauses("writes", [run["writes_ms"] for run in runs], ZONE_WRITES_MS),
                                          _pauses("adapter", [run["adapter_ms"] for run in runs], ZONE_ADAPTER_MS)])
    if found["lag"]:
        target, rate = lag_target_ms(facts["region_rtt_ms"]), facts["writes_per_s"]
        yield ("Replication lag", f"Each site tries to write {rate} records per second. To meet the target, Mainstay must sustain "
               f"that rate, and the 99th percentile of the lag must be at most {target:.0f} ms.",
               ["system", "writes/s each way", "median, ms", "p99, ms", "maximum, ms", "result"],
               [[name, round(of["writes_per_s"]), of["p50_ms"], of["p99_ms"], of["max_ms"],
                 verdict(name, of["p99_ms"] <= target and of["writes_per_s"] >= RATE_REACHED * rate and not of["failures"])]
                for name, of in found["lag"].items()])
    if found["catch_up"]:
        yield ("Catching up", "One site writes while the link between the sites is cut. The table shows how long the other site needs "
               f"to receive every record after the link is repaired. The target is {CATCH_UP_PER_S} records per second.",
               ["system", "records", "seconds", "records/s", "result"],
               [[name, of["records"], of["seconds"], of["records_per_s"], verdict(name, of["records_per_s"] >= CATCH_UP_PER_S)]
                for name, of in found["catch_up"].items()])
    if runs := found["region"]:
        yield ("Loss of a region", "All nodes of the primary region are killed. An arbiter lets the other region take over automatically. "
               "The table shows how soon that region accepts writes and does the work. An ordinary write goes to a collection that "
               "both regions may write to. A home write goes to a collection that only the lost region could write to before.",
               ["seconds until", *pauses], [_pauses("an ordinary write succeeds", [run["writes_s"] for run in runs], None),
                                            _pauses("a home write succeeds", [run["homes_s"] for run in runs], TAKE_OVER_S),
                                            _pauses("an actor replies", [run["actor_s"] for run in runs], TAKE_OVER_S),
                                            _pauses("the adapter sends", [run["adapter_s"] for run in runs], TAKE_OVER_S)])


def text(data: dict[str, Any]) -> str:
    return "\n\n".join(f"{heading}\n{table.text(header, rows)}" for heading, _, header, rows in tables(data))


def write_report(path: str, data: dict[str, Any]) -> None:
    page = Report(path)
    page.text("# Zones and regions", generated_by("sites"), "All nodes and the load generators share one machine. TCP relays simulate the "
              "network delay between sites.", facts_table(data["facts"]))
    for heading, explanation, header, rows in tables(data):
        page.text(f"## {heading}", explanation)
        page.table(header, rows)
    page.text(*(f"{name} was left out: {why}" for name, why in data["facts"]["unavailable"].items()))
    page.text(*(f"The step “{step}” failed: {why}" for step, why in data["facts"]["failures"]))
    page.write(data)
