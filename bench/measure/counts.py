"""What a cluster has done so far, by its own count and by the kernel's: the difference of two looks, by the requests between them, is what
one costs."""
import collections
import os
import pathlib
import re
import subprocess
import tomllib
import urllib.request

from bench.peers.peer import HERTZ

from .machine import disk_written

METRICS = {"flushes of the log": "mainstay_log_writes_total", "entries written to the log": "mainstay_log_written_entries_total",
           "batches sent to the leader": "mainstay_gateway_batches_total", "read points asked for": "mainstay_read_rounds_total"}
# Of `ss`, for a connection: its two directions together.
CONNECTIONS = {"messages between nodes": "data_segs_(?:in|out)", "bytes between nodes": "bytes_(?:sent|received)"}
CPU = "µs CPU: "  # followed by the name of a thread


def so_far(ours):
    """{what: how much}, all nodes of a Mainstay cluster together."""
    found = collections.Counter()
    for node in ours.ids:
        with urllib.request.urlopen(f"http://{ours.endpoint(node)}/metrics", timeout=10) as answer:
            said = answer.read().decode()
        for what, name in METRICS.items():
            found[what] += float(re.search(rf"^{name} (\S+)$", said, re.MULTILINE)[1])
        found.update(threads(ours.processes[node].pid))
    found.update(_between([_peer_port(ours.cluster.node_directory(node)) for node in ours.ids]))
    found.update(_written(ours.cluster.directory))
    return found


def threads(pid: int) -> dict[str, float]:
    found: dict[str, float] = collections.defaultdict(float)
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        try:
            stat, status = (task.joinpath(name).read_text(encoding="utf-8") for name in ("stat", "status"))
        except (FileNotFoundError, ProcessLookupError):
            continue  # this thread has ended meanwhile, as those of checkpoints do
        name, _, fields = stat.partition("(")[2].rpartition(") ")
        found[CPU + name] += 1e6 * sum(int(ticks) for ticks in fields.split()[11:13]) / HERTZ
        found["context switches"] += sum(map(int, re.findall(r"ctxt_switches:\s+(\d+)", status)))
    return found


def _peer_port(directory):
    return tomllib.loads((directory / "mainstayd.toml").read_text(encoding="utf-8"))["peer"]["listen"].rsplit(":", 1)[1]


def _between(ports):
    """Seen at the end that listens, so that no connection counts twice. A message is what the kernel sent at once."""
    which = " or ".join(f"sport = :{port}" for port in ports)
    said = subprocess.run(["ss", "-tinHO", "state", "established", f"( {which} )"], capture_output=True, text=True, timeout=10,
                          check=True).stdout
    return {what: sum(map(int, re.findall(rf"\b{name}:(\d+)", said))) for what, name in CONNECTIONS.items()}


def _written(directory):
    """By the whole disk, with what waited in memory: what /proc counts for a process are pages that it touched, some of them huge."""
    os.sync()
    written = disk_written(directory)
    return {} if written is None else {"bytes written to the disk": written}
