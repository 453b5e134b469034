"""Upgrades to bad releases, each over and over while clients write: does every one go back by itself, and how soon?

    python3 -m tests.system.upgrade.bad_releases --build DIR [--times 10] [--clusters 3] [NAME ...]

The clusters work side by side. The exit code is 0 if each went back for its reason, and no client saw an error.
"""
import argparse
import re
import statistics
import sys
import time
import typing
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.writers import verify

from .hosts import GOOD, Hosts

OLD, NEW = "0.10.1", "0.10.2"
MEASURED = "12s"  # the shortest watch with which reads and writes are measured
TRIES_A_CLUSTER = 2
PATIENCE = 900 * SLOWNESS
# What follows happens only when a node runs the release.
AS_A_NODE = 'for last; do :; done; case "$last" in --check-config | --rehearse) ' + GOOD + ";; esac; "
# Kills the node three seconds after it first becomes ready with the new release, unless it has rolled back by then.
CRASH_WHEN_READY = """choice=$(dirname "$2")/data/release.json
(until grep -qs '"ready":true' "$choice"; do kill -0 $$ || exit; sleep 0.1; done
 sleep 3; grep -qs '"starts":1,' "$choice" && kill -KILL $$) &
"""


def forgets_after(seconds: float) -> str:
    """A release that applies wrongly: it forgets so soon what the others remember for two days."""
    return f"{AS_A_NODE}LAB_RETENTION_WINDOW_MS={int(1000 * seconds)} {GOOD}"


class Bad(typing.NamedTuple):
    """`why`: a pattern of what the upgrade says in the end."""
    script: str
    why: str
    watch: str = "2s"


NOT_READY = r"^node \d: the release stopped or did not become ready in time$"
SLOWER = r"^node \d is slower: "
RATIOS = r"reads take ([\d.]+) times as long and writes take ([\d.]+)"
BAD = {
    "hang": Bad(AS_A_NODE + "exec sleep 1000", NOT_READY),
    "slower": Bad("LAB_SLOWER=1 " + GOOD, SLOWER, MEASURED),
    "leak": Bad("LAB_LEAK_MIB_S=16 " + GOOD, r"^node \d uses [\d.]+ times as much memory as the other nodes$", MEASURED),
    "configuration": Bad("echo 'line 3: no such option'; exit 2", r"^node \d: line 3: no such option"),
    "crash": Bad(AS_A_NODE + "kill -SEGV $$", NOT_READY),
    "later-crash": Bad(AS_A_NODE + CRASH_WHEN_READY + GOOD, r"^node \d: .*stopped unexpectedly"),
    "wrong-apply": Bad(forgets_after(1),
                       r"^the nodes' records have diverged$|^node \d: .*(stopped|exited)|^node \d and .* return different results"),
    "rare-command": Bad("LAB_WRONG=patch " + GOOD, r"^node \d: release 0.10.2 failed the upgrade rehearsal: after applying log entries"),
    "wrong-read": Bad("LAB_WRONG=read " + GOOD, r"^node \d and .* return different results for the test read 'revision", "10s"),
}


class Return(typing.NamedTuple):
    """Seconds from the command until all nodes are back; of these, from the verdict on. `alone`: nobody had to take it back."""
    why: str
    alone: bool
    seconds: float
    back_seconds: float


def try_release(hosts: Hosts, watch: str) -> Return:
    """After one patch among all the writes. No upgrade is under way afterwards."""
    with closing(Client(hosts.cluster.endpoints)) as client:
        client.put("notes", "rare", {"patched": False})
        client.request("PATCH", "/v1/collections/notes/records/rare", b'{"patched":true}', {"Content-Type": "application/merge-patch+json"})
        hosts.wait_able(NEW)
        began = time.monotonic()
        hosts.cluster.run_tool("upgrade", "run", "--to", NEW, "--watch", watch)

        def plan_when(is_so: typing.Callable[[dict[str, typing.Any]], bool]) -> dict[str, typing.Any]:
            def plan() -> dict[str, typing.Any]:
                return client.request("GET", "/v1/upgrade").json()["upgrade"]
            wait_until(lambda: is_so(plan()), PATIENCE, lambda: f"the upgrade's next step: {plan()}", pause=0.25)
            return plan()

        plan = plan_when(lambda plan: plan["paused"] or plan["state"] in ("soaking", "returning", "ended"))
        decided, alone = time.monotonic(), plan["state"] in ("returning", "ended")
        if not alone:
            hosts.cluster.run_tool("upgrade", "back")
        plan_when(lambda plan: plan["state"] == "ended")
    return Return(plan.get("why", "it passed"), alone, time.monotonic() - began, time.monotonic() - decided)


def try_often(build: str, name: str, bad: Bad, times: int) -> tuple[list[Return], int]:
    """On one cluster. With how many writes were refused, lost or doubled meanwhile."""
    returns = []
    with scratch.directory("bad-release") as place, Hosts(place, build, {OLD: GOOD, NEW: bad.script}) as hosts:
        hosts.start()
        hosts.work(pause=0.05)
        for _ in range(times):
            returns.append(try_release(hosts, bad.watch))
            print(f"{name}, {returns[-1].seconds:.1f} s: {returns[-1].why}", file=sys.stderr, flush=True)
        for writer in hosts.writers:
            writer.stop()
        wait_until(hosts.agree, 60 * SLOWNESS, "equal records")
        with closing(Client(hosts.cluster.endpoints)) as client:
            wrong = sum(map(len, verify(hosts.writers, client.list_all("orders"))))
    return returns, wrong + sum(len(writer.unexpected) for writer in hosts.writers)


def row_of(name: str, clusters: list[tuple[list[Return], int]]) -> tuple[bool, str]:
    """Whether all went as it should, and a row of the table."""
    returns = [one for some, _ in clusters for one in some]
    wrong = sum(count for _, count in clusters)
    alone = sum(1 for one in returns if one.alone and re.search(BAD[name].why, one.why))
    if ratios := [list(map(float, found.groups())) for one in returns if (found := re.search(RATIOS, one.why))]:
        reads, writes = (f"{statistics.median(some):.2f}, {min(some):.2f} to {max(some):.2f}" for some in zip(*ratios))
        name += f" (reads {reads}; writes {writes})"
    seconds = [one.seconds for one in returns]
    cells = (name, f"{alone} of {len(returns)}", f"{statistics.median(seconds):.0f}", f"{max(seconds):.0f}",
             f"{max(one.back_seconds for one in returns):.1f}", str(wrong))
    return alone == len(returns) and wrong == 0, "| " + " | ".join(cells) + " |"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/check", help="build directory with the programs")
    parser.add_argument("--times", type=int, default=10)
    parser.add_argument("--clusters", type=int, default=3)
    parser.add_argument("names", nargs="*", default=list(BAD), metavar="NAME", help="of these: " + ", ".join(BAD))
    options = parser.parse_args()
    if unknown := set(options.names) - set(BAD):
        parser.error("no such release: " + ", ".join(sorted(unknown)))
    shares = [min(TRIES_A_CLUSTER, left) for left in range(options.times, 0, -TRIES_A_CLUSTER)]
    with ThreadPoolExecutor(options.clusters) as pool:
        tries = {name: [pool.submit(try_often, options.build, name, BAD[name], times) for times in shares] for name in options.names}
        rows = [row_of(name, [cluster.result() for cluster in clusters]) for name, clusters in tries.items()]
    print("| release | back by itself | median, s | longest, s | longest from the verdict, s | errors, lost, doubled |")
    print("|---|---|---|---|---|---|", *(row for _, row in rows), sep="\n")
    return 0 if all(good for good, _ in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
