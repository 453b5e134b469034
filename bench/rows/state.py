"""What a node's data costs: how far followers lag, memory of an idle node, and writes and restarts with many records on it."""
import http.client
import json
import random
import time

from bench.measure.load import FILL_PER_SECOND, Load, Running, fill, measure
from bench.measure.progress import Step
from bench.measure.statistics import distribution, median, median_of
from tests.system.lab.process import resident_mib, wait_until


# --- how far followers lag ---

def lag_steps(arena, rate):
    yield Step(f"follower lag at {rate} writes/s", arena.options.lag_seconds + 2, _lag(arena, rate), "mainstay/lag")


def _lag(arena, rate):
    def run():
        ours = arena.ours
        leader = ours.leader()
        follower = next(node for node in ours.ids if node != leader)
        running = Running(ours.sides()[0], Load("write", 64, arena.options.lag_seconds + 30, 0.2, rate))
        try:
            probes = probe_lag(ours.endpoint(leader), ours.endpoint(follower), arena.options.lag_seconds)
            figures = running.stop()
        finally:
            running.abandon()
        arena.add({"row": "lag", "case": f"{rate} writes/s", "peer": None, "peer_figures": None, "ratio": None,
                   "mainstay": {"lag_ms": {**distribution(probes), "p99": round(_p99(probes), 2)}, "ops_per_s": figures["ops_per_s"]}})
    return run


def _p99(values):
    return sorted(values)[max(0, int(len(values) * 0.99) - 1)] if values else 0.0


def probe_lag(leader, follower, seconds, pause=0.0, headers=None):
    """Milliseconds from the leader's acknowledgement of a write until the follower has shown it to a local read; one probe after the other.
    The read's own time is in it: rather too much than too little. `pause` is the time between two requests, in seconds."""
    writer, reader = _connect(leader), _connect(follower)
    lags, number, ends = [], random.getrandbits(48), time.monotonic() + seconds
    while time.monotonic() < ends:
        number += 1
        if _ask(writer, "PUT", "/v1/collections/bench/records/lag-probe", str(number), headers)[0] >= 300:
            time.sleep(pause)
            continue
        acknowledged = time.perf_counter()
        while True:
            status, body = _ask(reader, "GET", "/v1/collections/bench/records/lag-probe?level=local", None, headers)
            shown = time.perf_counter()
            if status == 200 and json.loads(body) == number:
                break
            if time.monotonic() > ends + 10:
                raise TimeoutError("the follower does not show what the leader has acknowledged")
            time.sleep(pause)
        lags.append(1000 * (shown - acknowledged))
        time.sleep(pause)
    writer.close()
    reader.close()
    if not lags:
        raise RuntimeError("the leader acknowledged no probe")
    return lags


def _connect(endpoint):
    host, port = endpoint.rsplit(":", 1)
    return http.client.HTTPConnection(host, int(port), timeout=10)


def _ask(connection, method, path, body=None, headers=None):
    connection.request(method, path, body, {**(headers or {}), **({"Content-Type": "application/json"} if body else {})})
    answer = connection.getresponse()
    return answer.status, answer.read()


# --- a node with many records ---

def records_steps(arena, records):
    """Fills a fresh cluster, then looks at memory, write latency and restarts; the same load was measured on it while it was empty."""
    options = arena.options
    empty = {}
    latency = options.rounds * (options.seconds + options.warmup + 0.4)
    yield Step("write latency of an empty store", latency, _latency(arena, records, empty), "records/empty")
    yield Step(f"filling {records} records", records / FILL_PER_SECOND, _fill(arena, records), "records")
    yield Step(f"memory of an idle node with {records} records", 4, _memory(arena, records), "records/memory")
    yield Step(f"write latency and restarts with {records} records", latency + 4 * options.rounds, _full(arena, records, empty),
               "records/full")


def _latency(arena, records, into):
    """Of writes to all of the keys: neighbours would share pages, which many records do not."""
    def run():
        options = arena.options
        into.update(median_of([measure(arena.ours.sides()[0], Load("write", 16, options.seconds, options.warmup, keys=records, seed=seed))
                               for seed in range(options.seed, options.seed + options.rounds)]))
    return run


def _fill(arena, records):
    return lambda: fill(arena.ours.sides()[0], records)


def _memory(arena, records):
    def run():
        ours = arena.ours
        # Copies of many records are under way when they have just been written.
        wait_until(lambda: _idle(ours), 60 + records / FILL_PER_SECOND, "the cluster is idle")
        sizes = [resident_mib(process.pid) for process in ours.processes.values()]
        arena.add({"row": "memory", "case": f"{records} records", "records": records, "peer": None, "peer_figures": None, "ratio": None,
                   "mainstay": {"resident_mib": round(max(sizes), 1), "all": [round(size, 1) for size in sizes]}})
    return run


def _idle(ours):
    """Less than a tenth of a core for each node, over half a second: ticks and heartbeats alone take a fiftieth on a slow host."""
    before, began = ours.cpu_seconds(), time.monotonic()
    wait_until(lambda: time.monotonic() > began + 0.5, 2, "half a second")
    return ours.cpu_seconds() - before < 0.1 * len(ours.ids) * (time.monotonic() - began)


def _full(arena, records, empty):
    def run():
        options, full = arena.options, {}
        _latency(arena, records, full)()
        ready = [restart_to_ready(arena.ours, arena.ours.ids[number % len(arena.ours.ids)])[1] for number in range(options.rounds)]
        growth = round(full["p50_ms"] / empty["p50_ms"], 2) if empty.get("p50_ms") else None
        arena.add({"row": "records", "case": f"{records} records", "records": records, "peer": None, "peer_figures": None, "ratio": None,
                   "mainstay": {"write_p50_ms": full["p50_ms"], "empty_p50_ms": empty.get("p50_ms"), "write_growth": growth,
                                "ready_s": round(median(ready), 2), "ready_s_all": [round(seconds, 2) for seconds in ready]}})
    return run


def restart_to_ready(cluster, node):
    """Drains and restarts a node: (seconds from SIGTERM to its end, seconds from its start to ready)."""
    began = time.monotonic()
    cluster.terminate(node)
    ended = time.monotonic()
    cluster.start_node(node)
    wait_until(lambda: cluster.ready(node), 120, f"node {node} ready")
    ready = time.monotonic()
    cluster.wait_healthy()
    return ended - began, ready - ended
