"""Rows for people: one line of text each, and the report with its tables and plots."""
from bench.measure import plot
from bench.measure.evidence import Report, facts_table, generated_by
from bench.measure.statistics import median
from bench.measure.table import number
from bench.rows.headlines import headlines

RATES = ("writes", "reads", "mixed")
FAULTS = {"kill": "leader killed (kill -9)", "hang": "leader hung (SIGSTOP)", "rolling": "rolling restart"}
OURS = "Mainstay"


# --- one row, one line ---

def line(row):
    if row["row"] in RATES:
        return _rate_line(row)
    side, figures = (row["peer"] or "mainstay"), row["mainstay"] or row["peer_figures"]
    shown = ", ".join(f"{name.replace('_', ' ')} {value}" for name, value in figures.items() if not isinstance(value, (list, dict)))
    if "lag_ms" in figures:
        shown += ", lag ms " + ", ".join(f"{name} {value}" for name, value in figures["lag_ms"].items() if name != "all")
    return f"{row['row']:>8}  {row['case']:<18} {side}: {shown}"


def _rate_line(row):
    def side(figures):
        failed = f" ({figures['failures']} failed)" if figures["failures"] else ""
        return f"{figures['ops_per_s']:>8.0f}/s{failed} p99 {figures['p99_ms']:>7.2f} ms {figures['cpu_us_per_op']:>5.0f} us CPU/op"
    text = f"{row['row']:>8}  {row['case']:<18} mainstay {side(row['mainstay'])}"
    if row["peer_figures"]:
        text += f"   {row['peer']} {side(row['peer_figures'])}   ratio {number(row['ratio'], 2)}"
    if "role" in row:
        text += f"   clients at: {row['role']}"
    return text


# --- the report ---

def report(path, facts, rows):
    """Writes the comparison to `path`, its plots and figures beside it."""
    page = Report(path)
    page.text("# Comparison with other systems", generated_by("compare"),
              "Each system runs three nodes on one machine and shares the CPU cores with the load generator. The load generator uses "
              "each system's native protocol. The benchmark measures the systems in turn for several rounds, "
              "and the tables show the median of the rounds. The ratios "
              "are more meaningful than the absolute figures, which depend on the machine.",
              "In the tables, a peer is the system that Mainstay is compared with. The spread shows how much the results vary "
              "between rounds. "
              "For example, a spread of ±5 % means that the best and worst rounds differ by 10 % of the median. "
              "The ratio is Mainstay's throughput divided by the peer's throughput. The columns p50 and p99 show the median and the 99th "
              "percentile of the latency. The column µs CPU shows the CPU time per request, including the load "
              "generator.", facts_table(facts))
    _not_measured(page, facts)
    _headlines(page, rows)
    _rates(page, rows, "writes", "Writes", f"Clients write {facts.get('value_bytes', 256)}-byte values to {facts.get('keys', 0):,} "
           "random keys. Each client waits for a response before it sends the next request. "
           "NATS is not directly comparable, because it acknowledges "
           "a write before flushing it to disk.")
    _rates(page, rows, "reads", "Linearizable reads", "Clients read randomly from the same set of keys as in the "
           "write test. Only systems that support linearizable reads are "
           "included. Galera runs with `wsrep_sync_wait`, so each read waits for earlier commits.")
    _mixed(page, rows)
    _state(page, rows)
    _faults(page, rows)
    _noise(page, facts, rows)
    page.write({"facts": facts, "rows": rows})


def _not_measured(page, facts):
    lost = [f"- {name}: {why}" for name, why in [*facts.get("unavailable", {}).items(), *facts.get("failures", [])]]
    if lost:
        page.text("## Not measured", "\n".join(lost))


def _headlines(page, rows):
    page.text("## At a glance", "The benchmark repeats Mainstay's measurements for each comparison with another system. For each "
              "measurement, this table shows Mainstay's worst result. For failover times "
              "from a larger sample, run `bench/restarts`.")
    page.table(["measurement", "result", "conditions"],
               [(what, number(value, 0 if value >= 1000 else 2), "1 client" if case == "1 clients" else case)
                for what, value, case in headlines(rows)])


def _of(rows, name):
    return [row for row in rows if row["row"] == name]


def _answered(figures):
    return number(figures["ops_per_s"]) + (f" ({number(figures['failures'])} failed)" if figures["failures"] else "")


def _side_cells(figures):
    return (_answered(figures), number(figures["p50_ms"], 2), number(figures["p99_ms"], 2), number(figures["cpu_us_per_op"]),
            f"±{100 * figures['spread']:.0f} %")


def _rates(page, rows, name, title, words):
    found = _of(rows, name)
    if not found:
        return
    page.text(f"## {title}", words)
    page.table(["clients", "connected to", "peer", "Mainstay /s", "p50 ms", "p99 ms", "µs CPU", "spread", "peer /s", "p50 ms", "p99 ms",
                "µs CPU", "spread", "ratio"],
               [(row["clients"], row.get("role", "–"), row["peer"], *_side_cells(row["mainstay"]), *_side_cells(row["peer_figures"]),
                 f"**{number(row['ratio'], 2)}**")
                for row in sorted(found, key=lambda row: (row["clients"], row["peer"]))])
    for figure, label in (("ops_per_s", "requests/s"), ("p99_ms", "p99, ms"), ("cpu_us_per_op", "µs CPU per request")):
        groups = _groups(found, figure)
        names = [OURS, *dict.fromkeys(row["peer"] for row in found)]
        page.plot(f"{name}-{figure.split('_')[0]}", f"{title}: {label}", plot.bars(f"{title}: {label} by clients", label, groups, names,
                                                                                   log_y=True))


def _groups(found, figure):
    """{clients: {side: figure}}; Mainstay's is the median of those beside each peer."""
    groups = {}
    for clients in sorted({row["clients"] for row in found}):
        of = [row for row in found if row["clients"] == clients]
        groups[f"{clients}"] = {OURS: median([row["mainstay"][figure] for row in of]),
                                **{row["peer"]: row["peer_figures"][figure] for row in of}}
    return groups


def _mixed(page, rows):
    found = _of(rows, "mixed")
    if not found:
        return
    page.text("## Sustained mixed load", "In this test, 64 clients send requests at a fixed rate. "
              "The load is 80 % reads and 20 % writes. Each write has 512 bytes. "
              "Latency "
              "is measured from the time when a request was scheduled, so it includes queuing when a system is overloaded.")
    cells = []
    for row in found:
        for side, figures in ((OURS, row["mainstay"]), (row["peer"], row["peer_figures"])):
            if figures:
                cells.append((row["case"], side, _answered(figures), number(figures["p50_ms"], 2), number(figures["p99_ms"], 2),
                              number(figures["over_1s"]), number(figures["cpu_us_per_op"])))
    page.table(["offered load", "system", "completed /s", "p50 ms", "p99 ms", "requests over 1 s", "µs CPU"], cells)


def _state(page, rows):
    lag, memory, records = (_of(rows, name) for name in ("lag", "memory", "records"))
    if lag or memory or records:
        page.text("## Data on a node")
    page.table(["offered load", "writes/s", "lag samples", "follower lag, p50 ms", "p99 ms", "max ms"],
               [(row["case"], number(row["mainstay"]["ops_per_s"]), row["mainstay"]["lag_ms"]["runs"], row["mainstay"]["lag_ms"]["p50"],
                 row["mainstay"]["lag_ms"]["p99"], row["mainstay"]["lag_ms"]["max"]) for row in lag])
    page.table(["memory of an idle node, excluding the page cache", "largest node, MiB", "each node, MiB"],
               [(row["case"], row["mainstay"]["resident_mib"], row["mainstay"]["all"]) for row in memory])
    page.table(["store size", "write p50 ms", "write p50 ms, empty store", "ratio of the two", "restart time, s"],
               [(row["case"], row["mainstay"]["write_p50_ms"], row["mainstay"]["empty_p50_ms"], row["mainstay"]["write_growth"],
                 row["mainstay"]["ready_s"]) for row in records])


def _faults(page, rows):
    found = [row for row in rows if row["row"] in FAULTS]
    if not found:
        return
    page.text("## Failures, as clients see them", "Eight clients each send 50 writes per second. The gap is the longest time that any "
              "client waited between two successful writes. Without any failure, the gap is 20 ms. "
              "When the leader is killed or hangs, "
              "clients retry on another node. During the rolling restart, clients do not retry, and the table counts their failed writes.")
    cells = []
    for kind, words in FAULTS.items():
        for row in _of(rows, kind):
            figures = row["mainstay"] or row["peer_figures"]
            cells.append((words, row["peer"] or OURS, figures["runs"], number(figures["gap_ms"]), number(figures["worst_ms"]),
                          f"{figures['failed']} of {figures['total']}" if "failed" in figures else
                          f"{figures['failed_attempts']} attempts"))
    page.table(["failure", "system", "runs", "median gap ms", "worst gap ms", "failed writes"], cells)
    groups = {}
    for row in found:
        groups.setdefault(FAULTS[row["row"]], {})[row["peer"] or OURS] = (row["mainstay"] or row["peer_figures"])["gap_ms"]
    names = sorted({name for of in groups.values() for name in of}, key=lambda name: (name != OURS, name))
    page.plot("faults", "Largest gap of any client, ms", plot.bars("Largest gap of any client, median, ms", "ms", groups, names,
                                                                   log_y=True))


def _noise(page, facts, rows):
    figures = [side for row in rows if row["row"] in RATES for side in (row["mainstay"], row["peer_figures"]) if side]
    others = [side["other_cores"] for side in figures]
    spreads = [side["spread"] for side in figures]
    page.text("## Noise")
    page.table(["source of noise", "median", "worst"],
               [("cores used by other processes during the measurements", number(median(others), 2), number(max(others, default=0), 2)),
                ("spread between rounds", f"{100 * median(spreads):.0f} %",
                 f"{100 * max(spreads, default=0):.0f} %"),
                ("time to append and flush 4 KiB, ms", number(median(facts["flush_ms"]), 3), number(max(facts["flush_ms"]), 3))])
