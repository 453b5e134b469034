"""Random walks of three nodes over the previous release, this one and the test release "next", while clients write and nodes fail.

    python3 -m tests.system.upgrade.walks --build DIR [--walks 200] [--seed 1] [--clusters 4]

As root, with the releases that ./check --all builds. Each walk has a seed, a cluster and a network namespace of its own. The exit code
is 0 if no client saw an error, nothing was lost or doubled, and the nodes came to rest after each move: on one release, with equal
records.
"""
import argparse
import json
import pathlib
import random
import re
import statistics
import subprocess
import sys
import threading
import time
import typing
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from tests.compat.releases import FLOOR, PREVIOUS, build_of
from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.writers import verify

from .hosts import Hosts
from .release_numbers import NEXT_RELEASE, NEXT_VERSION, THIS_RELEASE, THIS_VERSION

THIS, NEXT = THIS_RELEASE, NEXT_RELEASE
VERSION_OF = {PREVIOUS: FLOOR, THIS: THIS_VERSION, NEXT: NEXT_VERSION}
MOVES = 5
PATIENCE = 120 * SLOWNESS
CRASHED = r"stopped unexpectedly$|did not become ready in time$"
ROLLED_BACK = "rollback requested by"


class Move(typing.NamedTuple):
    """`fault`: crash, partition or none. `gap`: the longest time in which no client had a write acknowledged, in seconds."""
    name: str
    fault: str
    gap: float


class Walk:
    def __init__(self, place: str, build: str, seed: int) -> None:
        self.chance = random.Random(seed)
        daemons = {PREVIOUS: build_of(PREVIOUS), THIS: build, NEXT: "build/next"}
        self.release = self.chance.choice([PREVIOUS, PREVIOUS, THIS, NEXT])
        # The group of a process tells the firewall whose packets these are.
        start = 'exec setpriv --regid "$GROUP" --keep-groups --pdeathsig keep "{}/bin/mainstayd" "$@"'
        self.hosts = Hosts(place, build, {release: start.format(pathlib.Path(daemons[release]).resolve())
                                          for release in sorted(daemons, key=lambda one: one != self.release)})
        self.cluster = self.hosts.cluster
        self.cluster.node_environment = {node: {"GROUP": str(node)} for node in self.cluster.ids}
        self.client = Client(self.cluster.endpoints)
        self.soaking = False  # an upgrade waits for its end
        self.crashed = False  # a node has, since the last upgrade began
        self.moves: list[Move] = []

    def go(self) -> None:
        with self.hosts, closing(self.client):
            self.hosts.start()
            self.hosts.work(pause=0.02)
            for number in range(MOVES):
                assert self.client.put("notes", "move", number, operation=f"move-{number}").status < 300
                self.move()
            self.check_records()

    def move(self) -> None:
        name, make = self.chance.choice(self.possible())
        fault = self.chance.choice(["none", "none", "crash", "partition"])
        node, seconds = self.chance.choice(self.cluster.ids), self.chance.uniform(0.3, 2)
        print(f"on {self.release}: {name}; fault: {fault}, node {node}", file=sys.stderr, flush=True)
        began = time.monotonic()
        make(lambda: self.strike(fault, node, seconds))
        self.come_to_rest()
        ended = time.monotonic()
        times = sorted(at for writer in self.hosts.writers for at, _ in list(writer.moments) if began <= at <= ended)
        self.moves.append(Move(name, fault, max(later - earlier for earlier, later in zip([began, *times], [*times, ended]))))

    def possible(self) -> list[tuple[str, Callable[[Callable[[], None]], None]]]:
        if self.soaking:
            finalize = ("finalize", lambda fault: self.steer("finalize", fault))
            return [finalize, finalize, ("back", lambda fault: self.steer("back", fault))]
        if self.release == PREVIOUS:
            return [(f"from {PREVIOUS}", lambda fault: self.by_hand(THIS, fault))]
        name = "upgrade" if self.release == THIS else "downgrade"
        whole = (name, lambda fault: self.begin(fault, None))
        moves = [whole, whole, (name + ", back on the way", lambda fault: self.begin(fault, self.chance.uniform(0, 5)))]
        return moves + [(f"to {PREVIOUS}", lambda fault: self.by_hand(PREVIOUS, fault))] * (self.release == THIS)

    # --- faults ---

    def strike(self, fault: str, node: int, seconds: float) -> None:
        if fault == "crash":
            self.crashed = True
            process = self.cluster.processes[node]
            process.kill()
            wait_until(lambda: self.cluster.processes[node] is not process, PATIENCE, f"node {node} started again")
        if fault == "partition":
            ports = ", ".join(str(self.cluster.peer_port(one)) for one in self.cluster.ids)
            rules = (f"table ip cut {{ chain out {{ type filter hook output priority 0; tcp dport {self.cluster.peer_port(node)} drop; "
                     f"meta skgid {node} tcp dport {{ {ports} }} drop; }}; }}")
            subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
            threading.Event().wait(seconds)
            subprocess.run(["nft", "delete table ip cut"], check=True)

    def meanwhile(self, fault: Callable[[], None], within: float, work: Callable[[], None]) -> None:
        with ThreadPoolExecutor(1) as pool:  # There is only one worker, so the fault follows the delay.
            pool.submit(threading.Event().wait, self.chance.uniform(0, within))
            injected = pool.submit(fault)
            work()
            injected.result()  # A fault that could not be injected must fail the walk.

    # --- moves ---

    def begin(self, fault: Callable[[], None], back_after: float | None) -> None:
        to, words = (NEXT, ["upgrade", "run"]) if self.release == THIS else (THIS, ["downgrade", "--accept-loss"])
        self.hosts.wait_able(to)
        self.cluster.run_tool(*words, "--to", to, "--watch", "1s")
        self.crashed = False

        def take_back() -> None:
            if back_after is not None:
                threading.Event().wait(back_after)
                self.cluster.run_tool("upgrade", "back", check=False)  # a crash may have ended it
        self.meanwhile(fault, 7, take_back)
        self.follow_plan()

    def steer(self, what: str, fault: Callable[[], None]) -> None:
        def ask() -> None:
            told = self.client.request("POST", f"/v1/upgrade/{what}", headers={"Idempotency-Key": f"steer-{len(self.moves)}"})
            assert told.status == 200 or (told.status == 409 and self.crashed), told.body
        self.meanwhile(fault, 1 if what == "finalize" else 3, ask)
        self.follow_plan()

    def by_hand(self, release: str, fault: Callable[[], None]) -> None:
        """Restarts each node with the release. The fault comes while releases are mixed."""
        if release == PREVIOUS:
            wait_until(lambda: self.client.request("POST", "/v1/cluster/version", json.dumps({"to": FLOOR})).status == 200, PATIENCE,
                       f"version {FLOOR}")
            wait_until(lambda: self.all_show("cluster_version_stored", FLOOR), PATIENCE, f"nodes that hold version {FLOOR} alone")
        order = self.chance.sample(self.cluster.ids, len(self.cluster.ids))
        struck = self.chance.choice(order[:-1])
        for node in order:
            assert self.cluster.terminate(node) == 0, f"node {node} did not end in peace"
            (self.cluster.node_directory(node) / "data/release.json").write_text(json.dumps({"settled": release}), encoding="utf-8")
            self.cluster.start_node(node)
            self.wait_ready()
            if node == struck:
                fault()
                self.wait_ready()
        self.release = release

    # --- what must hold ---

    def wait_ready(self) -> None:
        wait_until(lambda: all(map(self.cluster.ready, self.cluster.ids)), PATIENCE, "ready nodes")

    def follow_plan(self) -> None:
        """Until the upgrade waits for people or is over."""
        def at_rest() -> dict[str, typing.Any] | None:
            plan = self.client.request("GET", "/v1/upgrade").json()["upgrade"]
            return plan if plan["state"] == "ended" or (plan["state"] == "soaking" and not self.is_lost(plan["to"])) else None
        plan = wait_until(at_rest, PATIENCE, lambda: f"an upgrade at rest: {self.hosts.status()}")
        why = plan.get("why", "")
        assert not why or why.startswith(ROLLED_BACK) or (self.crashed and re.search(CRASHED, why)), why
        self.soaking = plan["state"] == "soaking"
        self.release = plan["from" if why else "to"]
        if plan["state"] == "ended" and not why:
            wait_until(lambda: self.all_show("cluster_version", VERSION_OF[self.release]), PATIENCE, "the release's version")

    def is_lost(self, release: str) -> bool:
        """A node that crashed with it on trial takes the upgrade back, as soon as it can say so."""
        self.wait_ready()
        kept = [json.loads((self.cluster.node_directory(node) / "data/release.json").read_bytes()) for node in self.cluster.ids]
        return any(one.get("trial") != release or one["starts"] > 1 for one in kept)

    def all_show(self, member: str, value: object) -> bool:
        return all((self.cluster.view(node) or {}).get(member) == value for node in self.cluster.ids)

    def come_to_rest(self) -> None:
        def views() -> str:
            return f"equal nodes on {self.release}: {[self.cluster.view(node) for node in self.cluster.ids]}"
        wait_until(lambda: self.all_show("release", self.release), PATIENCE, views)
        self.wait_ready()
        wait_until(self.hosts.agree, PATIENCE, views)
        assert not (errors := [error for writer in self.hosts.writers for error in writer.unexpected]), errors

    def check_records(self) -> None:
        for writer in self.hosts.writers:
            writer.stop()
            assert not writer.unexpected, writer.unexpected
        for endpoint in self.cluster.endpoints:
            with closing(Client([endpoint])) as client:
                assert (wrong := verify(self.hosts.writers, client.list_all("orders"))) == ([], [], []), wrong
                versions = client.request("GET", "/v1/collections/notes/records/move/history").json()["versions"]
                assert [version["value"] for version in versions] == list(reversed(range(MOVES))), versions


def walk_here(build: str, seed: int) -> None:
    """In a network namespace of its own. Prints the moves as JSON; what went wrong, with the nodes' logs, to standard error."""
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with scratch.directory("walk") as place:
        walk = Walk(place, build, seed)
        try:
            walk.go()
        except Exception:
            for node, process in walk.cluster.processes.items():
                print(f"--- node {node}\n{process.log_tail(40)}", file=sys.stderr)
            raise
    print(json.dumps(walk.moves))


def walk_apart(build: str, seed: int) -> list[Move] | None:
    """Nothing: it failed."""
    here = f"import sys, {__package__}.walks as walks; walks.walk_here(sys.argv[1], {seed})"
    run = subprocess.run(["unshare", "--net", sys.executable, "-B", "-c", here, build], capture_output=True, text=True, check=False)
    if run.returncode != 0:
        print(f"FAIL seed {seed}\n{run.stderr}", file=sys.stderr, flush=True)
        return None
    moves = [Move(*move) for move in json.loads(run.stdout)]
    told = "; ".join(f"{move.name} ({move.fault}) {1000 * move.gap:.0f} ms" for move in moves)
    print(f"seed {seed}: {told}", file=sys.stderr, flush=True)
    return moves


def table_of(moves: list[Move]) -> str:
    gaps: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    for move in moves:
        gaps[move.name][move.fault].append(1000 * move.gap)

    def cell(some: list[float]) -> str:
        return f"{len(some)}: {statistics.median(some):.0f}, {max(some):.0f}" if some else ""
    rows = [f"| {name} | {cell(of['none'])} | {cell(of['crash'])} | {cell(of['partition'])} |" for name, of in sorted(gaps.items())]
    return "\n".join(["How often; the longest time without a write in ms, median and most:", "",
                      "| move | alone | with a crash | with a partition |", "|---|---|---|---|", *rows])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/check", help="build directory with the programs")
    parser.add_argument("--walks", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1, help="of the first walk")
    parser.add_argument("--clusters", type=int, default=4, help="side by side")
    options = parser.parse_args()
    with ThreadPoolExecutor(options.clusters) as pool:
        walks = list(pool.map(lambda seed: walk_apart(options.build, seed), range(options.seed, options.seed + options.walks)))
    print(table_of([move for moves in walks for move in moves or ()]))
    print(f"\n{len(walks) - walks.count(None)} of {len(walks)} walks passed")
    return 1 if None in walks else 0


if __name__ == "__main__":
    sys.exit(main())
