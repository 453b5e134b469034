"""The measurements. Each yields rows for one table."""
import contextlib
import dataclasses
import itertools
import json
import pathlib
import time
from collections.abc import Generator, Iterator
from typing import Any

from bench.measure import command, disk
from bench.measure.load import Load, Running, measure
from bench.measure.statistics import median, quantile
from bench.peers.ours import BUILD, Mainstay
from bench.peers.peer import Side, tree
from clients.demo.api import Api
from clients.demo.hub_view import HubView
from clients.demo.shop import kill_worker
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import resident_mib, wait_until

from . import restate

SHARDS = ("cell", "cell.1", "cell.2")
WAIT_SECONDS = 90
SPREAD_SOON: dict[str, Any] = {"cluster.failback_delay": "1s"}  # Shards then spread sooner after a start.
KEYED = ("--idempotency-keys", "ordered")
ORDERS = ("--values", "orders")
CELL = "bench/actor_runs/mainstay-bench-cell"
# The warm-up covers two windows: one for a receipt, and one for its tombstone.
RETENTION_SECONDS = 2
FILL_CLIENTS, FILL_STEPS = 384, 4
# Elections take a random time, so a failover counts as slower only beyond this factor.
FAILOVER_NOISE = 1.1
PAUSE_MS_MAX = 250
KILLED_LEADER = "killed leader: pause, ms"


@dataclasses.dataclass(frozen=True)
class Sizes:
    seconds: float = 8
    warmup: float = 4
    kills: int = 3
    keys: int = 100_000
    idle_actors: int = 1_000_000
    timers_per_second: int = 500
    disk_calls: int = 40_000


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    value: float
    at_least: float | None = None
    at_most: float | None = None

    def verdict(self) -> tuple[str, str]:
        if self.at_least is not None:
            return f"at least {self.at_least:g}", "met" if self.value >= self.at_least else "MISSED"
        if self.at_most is not None:
            return f"at most {self.at_most:g}", "met" if self.value <= self.at_most else "MISSED"
        return "", ""


def path_of(method: str, key: str = "{}") -> str:
    return f"/v1/actors/cell/{key}/{method}"


def calls(cluster: Mainstay | restate.Restate, path: str, load: Load) -> tuple[Side, Load]:
    token = cluster.client_token() if isinstance(cluster, Mainstay) else None
    side = Side(cluster, cluster.name, "call", lambda: cluster.endpoints, token=token)
    return side, dataclasses.replace(load, extra=(*load.extra, "--path", path, *KEYED))


def nodes_of_shards(ours: Mainstay) -> list[int]:
    """Has one item for each running shard."""
    status, body = Api(ours.endpoints, token=ours.cluster.token).request("GET", "/v1/services")
    services = json.loads(body)["services"] if status == 200 else []
    return [one["node"] for one in services if one["service"] in SHARDS and one["state"] == "running"]


def wait_spread(ours: Mainstay) -> None:
    wait_until(lambda: len(set(nodes_of_shards(ours))) == len(SHARDS), WAIT_SECONDS, "each node runs one shard", pause=0.2)


def deploy_cells(place: pathlib.Path, cluster: Cluster) -> None:
    """Call it before the cluster starts. A build without the benchmarks' programs runs the actors of the command's build."""
    build = cluster.build if (cluster.build / CELL).exists() else pathlib.Path(BUILD["directory"])
    program = json.dumps([str((build / CELL).resolve(strict=True))])
    (place / "services/actors").mkdir(parents=True, exist_ok=True)
    (place / "services/actors/cell.toml").write_text(f"shards = {len(SHARDS)}\n[settings]\nprogram = {program}\n", encoding="utf-8")
    options: dict[str, Any] = cluster.options
    options["services.directory"] = str(place / "services")


@contextlib.contextmanager
def cells(environment: dict[str, str] | None = None) -> Iterator[Mainstay]:
    def prepare(place: pathlib.Path, cluster: Cluster) -> None:
        deploy_cells(place, cluster)
        cluster.options.update(SPREAD_SOON)
    with command.cluster("actors", environment=environment, prepare=prepare) as (ours, _):
        wait_spread(ours)
        yield ours


def speed_of(name: str, side: Side, load: Load, at_least: float | None = None) -> Generator[Row, None, float]:
    """Returns the median latency of one client, or the throughput of many."""
    figures = measure(side, load)
    unit, value = ("median ms", figures["p50_ms"]) if load.clients == 1 else ("per second", figures["ops_per_s"])
    yield Row(f"{name}, {unit}", value, at_least)
    if figures["failures"]:
        yield Row(f"{name}, failed requests", figures["failures"], at_most=0)
    if not figures["ops"]:
        raise RuntimeError(f"{name}: no request was answered")
    yield Row(f"{name}, server CPU µs per request", figures["cpu_us_per_op"] - 1e6 * figures["cpu_s"] / figures["ops"])
    return float(value)


def speed(sizes: Sizes, alone: bool) -> Iterator[Row]:
    """Only one system runs at a time, so that neither pays for the other's background work."""
    many_keys = Load("write", 64, sizes.seconds, sizes.warmup, keys=sizes.keys)
    one_key, one_client = dataclasses.replace(many_keys, keys=1), dataclasses.replace(many_keys, clients=1, seconds=sizes.seconds / 2)
    with cells({"LAB_RETENTION_WINDOW_MS": str(1000 * RETENTION_SECONDS)}) as ours:
        def receipts(shape: str, rate: float) -> Row:
            """A backlog would mean that the run has not paid for deleting its receipts."""
            left = HubView(ours.endpoints).ask("/v1/collections/hub-mail-cell")["records"]
            return Row(f"{shape}: receipts left, in seconds of calls", left / rate, at_most=2 * RETENTION_SECONDS)
        plain = yield from speed_of("one client: plain writes", ours.sides()[0], dataclasses.replace(one_client, extra=KEYED))
        latency = yield from speed_of("one client: actors", *calls(ours, path_of("set"), one_client))
        yield Row("one client: actors / plain writes", latency / plain, at_most=2)
        plain = yield from speed_of("many keys: plain writes", ours.sides()[0], dataclasses.replace(many_keys, extra=KEYED))
        spread = yield from speed_of("many keys: actors", *calls(ours, path_of("set"), many_keys))
        yield receipts("many keys", spread)
        yield Row("many keys: actors / plain writes", spread / plain, at_least=0.4)
        hot = yield from speed_of("one key: actors", *calls(ours, path_of("set"), one_key), at_least=3000)
        yield receipts("one key", hot)
    if alone:
        return
    with scratch.directory("restate") as place:
        peer = restate.Restate(pathlib.Path(place) / "restate")
        try:
            peer.start()
            warmed = dataclasses.replace(many_keys, warmup=2 * sizes.warmup)  # Node.js compiles the handler while it runs.
            rate = yield from speed_of("many keys: Restate", *calls(peer, restate.PATH, warmed))
            yield Row("many keys: actors / Restate", spread / rate, at_least=5)
            rate = yield from speed_of("one key: Restate", *calls(peer, restate.PATH, one_key))
            yield Row("one key: actors / Restate", hot / rate, at_least=5)
            yield from speed_of("one client: Restate", *calls(peer, restate.PATH, one_client))
        finally:
            peer.stop()


def call_each(ours: Mainstay, path: str, count: int) -> None:
    done = measure(*calls(ours, path, Load("fill", FILL_CLIENTS, WAIT_SECONDS + count / 500, 0, keys=count)))["ops"]
    if done != count:
        raise RuntimeError(f"only {done} of {count} calls of {path} succeeded")


def disk_use(sizes: Sizes) -> Iterator[Row]:
    with cells() as ours:
        def bytes_after_calls() -> int:
            call_each(ours, path_of("set"), sizes.disk_calls)
            disk.wait_for_checkpoints(ours)
            return sum(disk.allocated(ours.cluster.node_directory(1) / "data/records").values())
        before = bytes_after_calls()  # These calls create the actors.
        yield Row("disk: bytes per call and node, without the log", (bytes_after_calls() - before) / sizes.disk_calls)


def timers(sizes: Sizes) -> Iterator[Row]:
    with cells() as ours:
        ours.cluster.declare("lateness")
        load = Load("write", 64, sizes.warmup + sizes.seconds, 0, sizes.timers_per_second, keys=sizes.keys, extra=("--by-due",))
        armed, hub = measure(*calls(ours, path_of("arm"), load))["ops"], HubView(ours.endpoints)
        yield Row("timers: set per second", armed / load.seconds, at_least=0.99 * sizes.timers_per_second)
        wait_until(lambda: hub.ask("/v1/collections/lateness")["records"] >= max(armed, 1), WAIT_SECONDS, "all timers fire", pause=0.5)
        yield Row("timers: p99 lateness, ms", quantile(list(hub.records("lateness").values()), 0.99), at_most=250)


def pause_ms(ours: Mainstay, kills_node: bool) -> float:
    """Returns the longest gap between the replies of an actor on the leader, whose loss takes longest."""
    for node, process in list(ours.processes.items()):
        if not process.running():
            ours.cluster.start_node(node)
    ours.cluster.wait_ready(WAIT_SECONDS)
    wait_spread(ours)
    api, leader, keys = Api(ours.endpoints, token=ours.cluster.token), ours.cluster.leader(), itertools.count()
    actor = wait_until(lambda: (one := api.get(f"/v1/actors/cell/{next(keys)}")) and one["node"] == leader and one,
                       WAIT_SECONDS, "an actor runs on the leader")
    replies: list[int] = []

    def wait_for_replies() -> None:
        replies.clear()
        wait_until(lambda: sum(map(bool, replies)) >= 5, WAIT_SECONDS, "the actor replies")
    load = Load("write", 1, 4 * WAIT_SECONDS, 0, 100, extra=("--failover", "--retry", "--interval", 0.1))
    running = Running(*calls(ours, path_of("set", actor["key"]), load), lambda line: replies.append(line["ops"] if line else 0))
    try:
        wait_for_replies()
        if kills_node:
            ours.cluster.kill(leader)
        else:
            daemons = [process.pid for process in ours.processes.values()]
            wait_until(lambda: kill_worker(api.get("/v1/nodes")["nodes"], actor["shard"], daemons), WAIT_SECONDS, "a worker is shown")
        wait_for_replies()
        return float(running.stop()["client_gap_ms"])
    finally:
        running.abandon()


def median_pause_ms(ours: Mainstay, sizes: Sizes, kills_node: bool) -> float:
    return float(median([pause_ms(ours, kills_node) for _ in range(sizes.kills)]))


def failover(sizes: Sizes) -> Iterator[Row]:
    with cells() as ours:
        yield Row("killed worker: pause, ms", median_pause_ms(ours, sizes, kills_node=False), at_most=200)
        yield Row(KILLED_LEADER, median_pause_ms(ours, sizes, kills_node=True), at_most=PAUSE_MS_MAX)


def idle_actors(sizes: Sizes, earlier: dict[str, float]) -> Iterator[Row]:
    """`earlier` has the figures of the parts that have already run."""
    with cells() as ours:
        def heaps() -> list[float]:
            return [sum(map(resident_mib, tree(process.pid))) for process in ours.processes.values()]

        def growth() -> float:
            return max(new - old for old, new in zip(before, heaps()))
        before, share = heaps(), sizes.idle_actors // FILL_STEPS
        for step in range(1, FILL_STEPS + 1):
            call_each(ours, path_of("sleep", f"{step}-{{}}"), share)
            yield Row(f"{step * share:,} actors created: more heap per node, MiB", growth())
        time.sleep(sizes.warmup + sizes.seconds)  # The allocator returns freed memory within ten seconds.
        name = f"{FILL_STEPS * share:,} idle actors"
        yield Row(f"{name}: more heap per node, MiB", growth(), at_most=50)
        limit = max(PAUSE_MS_MAX, round(FAILOVER_NOISE * earlier.get(KILLED_LEADER, 0)))
        yield Row(f"{name}: killed leader, ms", median_pause_ms(ours, sizes, kills_node=True), at_most=limit)
