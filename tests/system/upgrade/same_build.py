"""Upgrades to a release that is as good as the last, over and over: how many are taken back for nothing, or held?

    python3 -m tests.system.upgrade.same_build --build DIR [--times 50] [--clusters 4] [--watch DURATION]

The clusters work side by side. The exit code is 0 if no upgrade was taken back or held.
"""
import argparse
import json
import sys
import time
import typing
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from tests.system.lab import scratch
from tests.system.lab.process import SLOWNESS, wait_until

from .hosts import GOOD, Hosts

RELEASES = ("0.10.1", "0.10.2")


class Outcome(typing.NamedTuple):
    """`verdict`: passed, held or returned. `figures`: a row for each node that was compared."""
    verdict: str
    why: str
    figures: list[dict[str, typing.Any]]

    def __str__(self) -> str:
        rows = [f"node {row['node']}: reads {row['reads']}, writes {row['writes']}, {row['verdict']}" for row in self.figures]
        return "; ".join([self.verdict, *([self.why] if self.why else []), *rows])


def try_upgrade(hosts: Hosts, release: str, watch: str) -> Outcome:
    """Takes the nodes to the release, and back. No upgrade is under way afterwards."""
    tool = hosts.cluster.run_tool
    hosts.wait_able(release)
    last = hosts.status()["upgrade"]
    answer = tool("upgrade", "run", "--to", release, *(["--watch", watch] if watch else []), "--wait", check=False, seconds=3600 * SLOWNESS)
    plan = hosts.status()["upgrade"]
    if plan == last:
        raise RuntimeError(answer.stderr)
    verdict = "held" if plan["paused"] else {"soaking": "passed", "ended": "returned"}[plan["state"]]
    figures = [json.loads(line) for line in tool("upgrade", "report", "--json").splitlines()]
    if verdict != "returned":
        tool("upgrade", "back")
        wait_until(lambda: hosts.status()["upgrade"]["state"] == "ended", 180 * SLOWNESS, "the end of the upgrade", pause=0.5)
    return Outcome(verdict, plan.get("why", ""), figures)


def run(build: str, times: int, clusters: int, watch: str) -> Counter[str]:
    """How many upgrades there were of each verdict."""
    numbers = iter(range(1, times + 1))
    verdicts: Counter[str] = Counter()

    def upgrade_on(hosts: Hosts) -> None:
        for number in numbers:
            began = time.monotonic()
            outcome = try_upgrade(hosts, RELEASES[1], watch)
            print(f"{number} of {times}, {time.monotonic() - began:.0f} s: {outcome}", flush=True)
            verdicts[outcome.verdict] += 1

    with ExitStack() as stack:
        all_hosts = []
        for _ in range(clusters):
            place = stack.enter_context(scratch.directory("same-build"))
            hosts = stack.enter_context(Hosts(place, build, dict.fromkeys(RELEASES, GOOD)))
            hosts.start()
            hosts.work(pause=0.05)
            all_hosts.append(hosts)
        with ThreadPoolExecutor(clusters) as pool:
            list(pool.map(upgrade_on, all_hosts))
        writers = [writer for hosts in all_hosts for writer in hosts.writers]
        print(f"{sum(len(writer.acknowledged) for writer in writers)} writes, {sum(len(writer.unexpected) for writer in writers)} errors")
    return verdicts


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/check", help="build directory with the programs")
    parser.add_argument("--times", type=int, default=50)
    parser.add_argument("--clusters", type=int, default=4)
    parser.add_argument("--watch", default="", help="the default is that of the tool")
    options = parser.parse_args()
    verdicts = run(options.build, options.times, options.clusters, options.watch)
    print(", ".join(f"{verdicts[verdict]} {verdict}" for verdict in ("passed", "held", "returned")))
    return 1 if verdicts["returned"] or verdicts["held"] else 0


if __name__ == "__main__":
    sys.exit(main())
