"""Floods of batches beside another client, which sends single reads and writes."""
import contextlib
import resource
import time
from argparse import Namespace

from bench.measure.load import Load, Running
from bench.peers.ours import Mainstay
from tests.system.lab.flood import Flood

VALUE_BYTES, OTHER_RATE = 512, 100


def allow_many_connections() -> None:
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))


def run_flood(ours: Mainstay, options: Namespace, flood: Flood) -> list[float]:
    """Runs the flood beside the other client. Returns the shares of that client's reads and writes that were in time."""
    with contextlib.ExitStack() as running:
        others = [Running(ours.sides()[0], Load(operation, OTHER_RATE, options.seconds, 0, OTHER_RATE, VALUE_BYTES, options.keys,
                                                extra=("--by-due", "--pool"))) for operation in ("read", "write")]
        for other in others:
            running.callback(other.abandon)
        with flood:
            time.sleep(options.seconds)
        results = [other.wait() for other in others]
    return [(figures["ops"] - figures["over_1s"]) / (OTHER_RATE * options.seconds) for figures in results]


def capacity_of(ours: Mainstay, options: Namespace) -> float:
    flood = Flood(ours.cluster, "bench", clients=24, chained=True, deadline=30, keys=options.keys, value_bytes=VALUE_BYTES)
    run_flood(ours, options, flood)
    return flood.tally.written / flood.seconds
