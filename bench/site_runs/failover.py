"""How long writes and adapters pause when a zone or a region is lost."""
import itertools
import json
import pathlib
import shutil
import time
from typing import Any, Callable

from bench.measure.load import Load, Running
from bench.peers.ours import BUILD, Mainstay
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until
from tests.system.lab.regions import MARKERS, Region, Regions
from tests.system.lab.relay import Relay

LOOK_EVERY = 0.02  # seconds
RECOVERS_WITHIN = 150
STEADY = 2  # seconds of load before the loss of a zone, and after the recovery
CLIENTS, RATE = 8, 160  # A client has 50 ms for each write.
ZONES = {1: ("east", 100), 2: ("west", 50), 3: ("third", 0)}
DEFINITION = """kind = "file"
[settings]
directory = "../warehouse"
arrival = "rename"
done_directory = "done"
[[settings.out]]
type = "parcel"
name = "{key}.json"
format = "json"
[[export]]
collection = "parcels"
mapping = "parcel.json"
"""
MAPPING = {"mapping": "parcel", "version": 1, "description": "One file for each parcel",
           "effects": [{"type": "parcel", "key": "/id", "subject": "/id", "document": {"id": "/id"}}]}
ACTOR_LIBRARY = pathlib.Path(__file__).resolve().parents[2] / "clients/actor/python/mainstay_actor.py"
ACTOR = """from mainstay_actor import Kind, serve
tally = Kind("tally")
@tally.on
def add(turn):
    turn.state = {"count": turn.state.get("count", 0) + 1 if turn.state else 1}
serve(tally)
"""


def seconds_until(began: float, done: Callable[[], object], what: str) -> float:
    """Looks more often than `wait_until` does during a long wait."""
    while not done():
        if time.monotonic() > began + RECOVERS_WITHIN:
            raise TimeoutError(f"not within {RECOVERS_WITHIN} s: {what}")
        time.sleep(LOOK_EVERY)
    return time.monotonic() - began


class Warehouse:
    """A file adapter with default timeouts, which writes one file for each record in the collection `parcels`."""

    def __init__(self, place: pathlib.Path) -> None:
        self.adapters, self.out = place / "adapters", place / "warehouse" / "out"
        for folder in (self.adapters, self.out, self.out.with_name("done")):
            folder.mkdir(parents=True)
        (self.adapters / "warehouse.toml").write_text(DEFINITION, encoding="utf-8")
        (self.adapters / "parcel.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        self._numbers = itertools.count(1)

    def ship(self, write: Callable[[str, dict[str, str]], Any], began: float) -> float:
        """Writes a new record, and returns the seconds from `began` until its file exists."""
        key = f"S-{next(self._numbers)}"
        seconds_until(began, lambda: write(key, {"id": key}).status < 300, "a write is accepted")
        return seconds_until(began, (self.out / f"{key}.json").exists, "the adapter sends")


class Zones:
    """Three zones of one node each. The nodes reach each other through relays. East is the preferred zone."""

    def __init__(self, place: pathlib.Path, delay: float) -> None:
        self.warehouse = Warehouse(place)
        options = {"adapters.directory": str(self.warehouse.adapters), "cluster.failback_delay": "2s"}
        self.ours = Mainstay(place / "nodes", options=options)
        self.cluster: Cluster = self.ours.cluster
        self.relays = [Relay(self.cluster.peer_port(node), delay) for node in ZONES]

    def start(self) -> None:
        self.cluster.prepare()
        for node, relay in zip(ZONES, self.relays):
            self.cluster.set_ports(node, int(self.cluster.endpoint(node).rpartition(":")[2]), relay.port)
        for (node, (zone, priority)), relay in zip(ZONES.items(), self.relays):
            self.cluster.write_configuration(
                node, {"node.zone": zone, "node.priority": priority, "peer.listen": f"127.0.0.1:{relay.server_port}"})
        self.cluster.start()
        for collection in ("bench", "parcels"):
            self.cluster.declare(collection)

    def stop(self) -> None:
        self.cluster.stop()
        for relay in self.relays:
            relay.close()

    def _east_has_everything(self) -> bool:
        client = self.cluster.client()
        adapters = client.request("GET", "/v1/adapters").json().get("adapters", [])
        client.close()
        return bool(self.cluster.leader() == 1 and [adapter.get("node") for adapter in adapters] == [1])

    def lose_east(self) -> dict[str, float]:
        """Suspends the node, because a site without power closes no connections."""
        self.ours.wait_healthy()
        wait_until(self._east_has_everything, RECOVERS_WITHIN, "east leads and runs the adapter")
        west = self.cluster.client([2])

        def write(key: str, value: dict[str, str]) -> Any:
            return west.put("parcels", key, value)
        self.warehouse.ship(write, time.monotonic())
        retrying = ("--failover", "--retry", "--attempt-ms", self.ours.attempt_ms)
        clients = Running(self.ours.failover_side(), Load("write", CLIENTS, 2 * RECOVERS_WITHIN, STEADY / 2, RATE, extra=retrying))
        try:
            time.sleep(STEADY)
            began = time.monotonic()
            self.cluster.hang(1)
            adapter = self.warehouse.ship(write, began)
            time.sleep(STEADY)
            return {"writes_ms": clients.stop()["client_gap_ms"], "adapter_ms": round(1000 * adapter)}
        finally:
            clients.abandon()
            west.close()
            self.cluster.kill(1)
            self.cluster.start_node(1)


def install_actor(region: Region) -> None:
    folder = region.services / "actors"
    folder.mkdir()
    shutil.copy(ACTOR_LIBRARY, folder)
    (folder / "tally_actor.py").write_text(ACTOR, encoding="utf-8")
    (folder / "tally.toml").write_text('[settings]\nprogram = ["python3", "tally_actor.py"]\n', encoding="utf-8")


def call_actor(region: Region, began: float) -> float:
    return seconds_until(began, lambda: region.call("POST", "/v1/actors/tally/T/add", {}).status == 200, "the actor replies")


def lose_region(place: pathlib.Path, delay: float, nodes: int, short_times: bool) -> dict[str, float]:
    """Kills the primary of a new pair with an arbiter. Returns the seconds until the survivor does each kind of work."""
    warehouse = Warehouse(place)
    pair = Regions(place, BUILD["directory"], nodes, {"adapters.directory": str(warehouse.adapters)}, arbiter=True,
                   short_times=short_times, short_lease=short_times)
    try:
        pair.delay(delay)
        for region in (pair.north, pair.south):
            install_actor(region)
        pair.start_north()
        pair.north.declare("parcels")
        pair.north.declare("counters", conflict="home_region")
        pair.join()
        for region in (pair.north, pair.south):
            wait_until(lambda: (region.status()["arbiter"] or {}).get("state") == "ready", RECOVERS_WITHIN, "the arbiter is ready")

        def write(key: str, value: dict[str, str]) -> Any:
            return pair.south.put("parcels", key, value)
        warehouse.ship(write, time.monotonic())
        call_actor(pair.north, time.monotonic())
        began = time.monotonic()
        pair.lose(pair.north)
        found = {"writes_s": seconds_until(began, lambda: pair.south.put(MARKERS, "loss", 1).status < 300, "south writes")}
        seconds_until(began, lambda: pair.south.status()["is_primary"], "south takes over")
        found["homes_s"] = seconds_until(began, lambda: pair.south.put("counters", "C", 1).status < 300, "south writes to a home")
        found["actor_s"] = call_actor(pair.south, began)
        found["adapter_s"] = warehouse.ship(write, began)
        return {name: round(seconds, 2) for name, seconds in found.items()}
    finally:
        pair.stop()
