"""Writes and linearizable reads in a closed loop, and a sustained mixed load in an open one."""
import contextlib
import sys
import time
from collections.abc import Iterator
from typing import Any

from bench.measure.load import FILL_PER_SECOND, Load, fill, measure
from bench.measure.progress import Step
from bench.measure.statistics import median_of, ratio
from bench.peers.peer import Side

OVERHEAD_SECONDS = 0.5  # of starting a generator and ending it
RESUME_SECONDS = 0.5  # Nodes that were suspended may hold an election.
ATTEMPTS_MAX = 5
MIXED_VALUE_BYTES = 512
PEER_FILL_PER_SECOND = 4000  # an estimate, for the plan: peers take one key at a time


def fill_step(arena, name, row, value_bytes):
    """What a row with reads begins with: every key, on Mainstay and the peer, so that each read finds what it asks for."""
    keys = arena.options.keys

    def run():
        fill(arena.ours.sides()[0], keys, value_bytes)
        if arena.peer is not None:  # over the last of its protocols: etcd's gRPC is the faster one
            fill(arena.peer.sides()[-1], keys, value_bytes, clients=64)
    seconds = keys / FILL_PER_SECOND + (keys / PEER_FILL_PER_SECOND if name != "mainstay" else 0)
    return Step(f"writing the {keys} keys of {row}, {name}", seconds, run, f"{name}/{row}")


def closed_loop_steps(arena, peer_name, row, operation, sides_count):
    """One step for each number of clients: every side once a round, in turns."""
    options = arena.options
    each = options.seconds + options.warmup + OVERHEAD_SECONDS
    if operation == "read":
        yield fill_step(arena, peer_name, row, Load.value_bytes)
    for clients in options.clients:
        if operation == "read" and clients < min(64, max(options.clients)):
            continue  # reads are compared under load
        yield Step(f"{row}, {clients} clients, mainstay and {peer_name}, {options.rounds} rounds in turns",
                   options.rounds * sides_count * each, _closed_loop(arena, row, operation, clients),
                   f"{peer_name}/{row}/{clients}")


def _closed_loop(arena, row, operation, clients):
    def run():
        options = arena.options
        load = Load(operation, clients, options.seconds, options.warmup, keys=options.keys)
        sides = [side for side in arena.peer.sides() if not options.sides or side.name in options.sides]
        if not sides:
            raise RuntimeError(f"--sides names none of: {', '.join(side.name for side in arena.peer.sides())}")
        ours, theirs = alternate(arena, load, sides, options.rounds, options.seed)
        for side in sides:
            own, figures = ours[side.at_leader], theirs[side.name]
            arena.add({"row": row, "case": f"{clients} clients", "clients": clients, "peer": side.name, "rounds": options.rounds,
                       "seconds": options.seconds, "role": "leader" if side.at_leader else "follower" if clients < 3 else "all nodes",
                       "mainstay": own, "peer_figures": figures, "ratio": ratio(own["ops_per_s"], figures["ops_per_s"])})
    return run


@contextlib.contextmanager
def suspended(cluster: Any) -> Iterator[None]:
    """Keeps one system's heartbeats and deferred work out of the other's measurement."""
    nodes = cluster.ids if cluster and cluster.suspendable else []
    try:
        for node in nodes:
            cluster.hang(node)
        yield
    finally:
        for node in nodes:
            cluster.resume(node)
    if nodes:
        time.sleep(RESUME_SECONDS)
        cluster.wait_healthy()


def measure_in_role(side: Side, load: Load) -> Any:
    """Repeats a measurement in which the leader moved, because its clients then had another role."""
    for _ in range(ATTEMPTS_MAX):
        leader = side.cluster.leader()
        figures = measure(side.followers_first(), load)
        if side.cluster.leader() == leader:
            return figures
        print(f"{side.name}: the leader moved, so the measurement is repeated", file=sys.stderr)
    raise RuntimeError(f"{side.name}: the leader moved in each of {ATTEMPTS_MAX} measurements")


def alternate(arena, load, sides, rounds, seed):
    """({at the leader: medians of Mainstay}, {side: medians}): all sides in each round, so that a drift of the machine's speed hits every
    one alike. Mainstay is measured in each role that one of `sides` has."""
    roles = sorted({side.at_leader for side in sides}) or [False]
    ours = [arena.ours.leader_side() if at_leader else arena.ours.sides()[0] for at_leader in roles]
    figures = {side.name: [] for side in ours + sides}
    for number in range(rounds):
        load.seed = seed + number
        for measured, resting in ((ours, arena.peer), (sides, arena.ours if sides else None)):
            with suspended(resting):
                for side in measured:
                    figures[side.name].append(measure_in_role(side, load))
    return {side.at_leader: median_of(figures[side.name]) for side in ours}, {side.name: median_of(figures[side.name]) for side in sides}


def mixed_steps(arena, rates, with_peer):
    """80 % reads and 20 % writes of 512 bytes at a constant rate; latency from the moment at which a request was due."""
    options = arena.options
    each = options.mixed_seconds + options.warmup + OVERHEAD_SECONDS
    name = "etcd" if with_peer else "mainstay"
    yield fill_step(arena, name, "mixed", MIXED_VALUE_BYTES)
    for rate in rates:
        yield Step(f"mixed, {rate} requests/s due, {options.rounds} rounds", options.rounds * (1 + with_peer) * each,
                   _mixed(arena, rate, with_peer), f"{name}/mixed/{rate}")


def _mixed(arena, rate, with_peer):
    def run():
        options = arena.options
        load = Load("mixed", 64, options.mixed_seconds, options.warmup, rate, MIXED_VALUE_BYTES, options.keys, extra=("--read-share", 0.8))
        sides = arena.peer.sides()[-1:] if with_peer else []
        by_role, theirs = alternate(arena, load, sides, options.rounds, options.seed)
        (ours,) = by_role.values()
        row = {"row": "mixed", "case": f"{rate}/s", "rate": rate, "rounds": options.rounds, "seconds": options.mixed_seconds,
               "mainstay": ours}
        if not theirs:
            arena.add({**row, "peer": None, "peer_figures": None, "ratio": None})
        for name, figures in theirs.items():
            arena.add({**row, "peer": name, "peer_figures": figures, "ratio": ratio(ours["ops_per_s"], figures["ops_per_s"])})
    return run
