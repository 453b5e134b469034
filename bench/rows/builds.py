"""The measurements of bench/builds. Each takes a running cluster, and returns the figures of one round by name."""
import contextlib
import pathlib
import threading
import time
from argparse import Namespace
from collections.abc import Iterator

from bench.actor_runs.runs import KEYED, ORDERS, calls, path_of, pause_ms
from bench.measure import disk, history
from bench.measure.load import Load, Running, measure
from bench.measure.statistics import quantile
from bench.peers.ours import Mainstay
from tests.system.lab.flood import Flood
from tests.system.lab.process import resident_mib, wait_until

from .faults import one_fault
from .overload import VALUE_BYTES, capacity_of, run_flood
from .state import probe_lag

READ_SHARE = 0.8
LIGHT_RATE = 100
CALLERS = 64
PROBE_PAUSE_SECONDS = 0.004

Figures = dict[str, float]


def _pids(ours: Mainstay) -> list[int]:
    return [process.pid for process in ours.processes.values()]


@contextlib.contextmanager
def _sampled_memory(ours: Mainstay) -> Iterator[list[float]]:
    samples, ended = list(map(resident_mib, _pids(ours))), threading.Event()

    def sample() -> None:
        while not ended.wait(0.1):
            samples.extend(map(resident_mib, _pids(ours)))
    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield samples
    finally:
        ended.set()
        thread.join()


def _throughput(figures: Figures) -> Figures:
    return {"requests/s": figures["ops_per_s"], "p50 ms": figures["p50_ms"], "p99 ms": figures["p99_ms"],
            "µs CPU": figures["cpu_us_per_op"], "µs CPU of the generator": 1e6 * figures["cpu_s"] / max(figures["ops"], 1),
            "failed": figures["failures"], "cores of other programs": figures["other_cores"]}


def speed(ours: Mainstay, options: Namespace) -> Figures:
    found = {}
    for clients in options.clients:
        side = ours.leader_side() if options.at_leader else ours.sides()[0].followers_first()
        load = Load(options.operation, clients, options.seconds, keys=options.records, seed=options.seed,
                    extra=("--read-share", READ_SHARE))
        found.update({f"{clients} clients, {name}": value for name, value in _throughput(measure(side, load)).items()})
    return found


def _warmup(options: Namespace) -> float:
    """After one retention window, a load expires as many writes as it makes."""
    return float(options.window_seconds or options.seconds)


def _acceptance(options: Namespace, seconds: float, warmup: float, rate: float = 0) -> Load:
    return Load("mixed", options.pool, seconds, warmup, rate, VALUE_BYTES, options.large_records, options.seed,
                ("--read-share", READ_SHARE, *KEYED, *ORDERS, *(("--by-due", "--pool") if rate else ())))


def capacity(ours: Mainstay, options: Namespace) -> Figures:
    with _sampled_memory(ours) as memory:
        figures = measure(ours.sides()[0], _acceptance(options, 2 * options.seconds, _warmup(options)))
    return {**_throughput(figures), "peak MiB of a node": max(memory),
            "seconds of history left": history.retained_seconds(ours, (1 - READ_SHARE) * figures["ops_per_s"])}


def actor_calls(ours: Mainstay, options: Namespace) -> Figures:
    load = Load("write", CALLERS, options.seconds, _warmup(options), keys=options.records, seed=options.seed)
    figures = _throughput(measure(*calls(ours, path_of("set"), load)))
    return {**figures, "µs CPU of the nodes and actors": figures["µs CPU"] - figures["µs CPU of the generator"]}


def lag(ours: Mainstay, options: Namespace) -> Figures:
    def probe(case: str, seconds: float) -> Figures:
        leader = ours.cluster.leader()
        lags = [probe_lag(ours.cluster.endpoint(leader), ours.cluster.endpoint(node), seconds, PROBE_PAUSE_SECONDS,
                          ours.cluster.authorization()) for node in ours.ids if node != leader]
        return {f"{case}, {name} ms": max(quantile(of_node, share) for of_node in lags) for name, share in (("p50", 0.5), ("longest", 1))}
    counting = threading.Event()
    running = Running(ours.sides()[0], _acceptance(options, 60 + options.seconds, options.seconds / 5, options.rate),
                      lambda _: counting.set())
    try:
        wait_until(counting.is_set, 60, "the load counts")
        found = {**probe("under load", options.seconds / 2), "under load, requests/s": running.stop()["ops_per_s"]}
    finally:
        running.abandon()
    return {**found, **probe("lone writer", options.seconds / 10)}


def _written_beside_log(pid: int) -> int:
    """Linux counts written bytes by thread, not by file. Threads other than the log's write little except the record file."""
    def written(directory: pathlib.Path) -> int:
        return int((directory / "io").read_text(encoding="ascii").partition("wchar:")[2].split()[0])
    process = pathlib.Path(f"/proc/{pid}")
    for task in (process / "task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # The threads of checkpoints are short-lived.
            if (task / "comm").read_text(encoding="utf-8") == "log_writer\n":
                return written(process) - written(task)
    raise RuntimeError(f"process {pid} has no thread named log_writer")


def record_bytes(ours: Mainstay, options: Namespace) -> Figures:
    before = sum(map(_written_beside_log, _pids(ours)))
    seconds = 1.8 * options.seconds  # The wait for the second checkpoint is then short.
    load = Load("write", 4, seconds, 0, LIGHT_RATE, VALUE_BYTES, options.large_records, options.seed, ("--by-due", *KEYED, *ORDERS))
    writes = measure(ours.sides()[0], load)["ops"]
    disk.wait_for_checkpoints(ours)
    written = (sum(map(_written_beside_log, _pids(ours))) - before) / len(ours.ids)
    if not writes or written < writes * VALUE_BYTES:
        raise RuntimeError(f"{written:.0f} bytes were counted for {writes} writes, which cannot be all")
    return {"per write and node": written / writes}


def pause(ours: Mainstay, _: Namespace) -> Figures:
    return {"actors, ms": pause_ms(ours, kills_node=True)}


def idle(ours: Mainstay, options: Namespace) -> Figures:
    def spent() -> float:
        # These are the IDs that clock_getcpuclockid(3) returns. The ticks in /proc are too coarse here.
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in _pids(ours))
    time.sleep(options.seconds / 5)
    before = spent()
    time.sleep(options.seconds)
    return {"% of one core": 100 * (spent() - before) / options.seconds}


def failover(ours: Mainstay, _: Namespace) -> Figures:
    return {f"{kind}, ms": one_fault(ours, kind)["client_gap_ms"] for kind in ("kill", "hang")}


def overload(ours: Mainstay, options: Namespace) -> Figures:
    sizes, term = Namespace(seconds=options.seconds, keys=options.records), ours.term()
    with _sampled_memory(ours) as memory:
        most = capacity_of(ours, sizes)
        flood = Flood(ours.cluster, "bench", 2 * most, keys=sizes.keys, value_bytes=VALUE_BYTES)
        others = run_flood(ours, sizes, flood)
    goodput = flood.tally.written / flood.seconds
    return {"writes/s in time": goodput, "in time, to the capacity": goodput / most,
            "offered, to the capacity": flood.tally.offered / sizes.seconds / most, "other client, % in time": 100 * min(others),
            "elections": ours.term() - term, "peak MiB of a node": max(memory)}
