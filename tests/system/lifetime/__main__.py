"""Takes a customized sample plant through months of events, and checks its business results. See docs/testing.md."""
import argparse
import itertools
import pathlib
import sys
import time

from tests.system.lab.process import SLOWNESS

from .events import OFF, WITH_SERVERS
from .run import Run
from .sequence import KINDS, generate, parse, possible_pairs


def path(text):
    return pathlib.Path(text).resolve()


def parse_options():
    parser = argparse.ArgumentParser(prog="python3 -m tests.system.lifetime", description=__doc__)
    add = parser.add_argument
    add("--build", type=path, default="build/check", help="Test the programs in this build directory.")
    add("--released", type=path, help="Start every fourth seed with the previous release from this build directory.")
    add("--seed", type=int, default=0, help="Start with this seed.")
    add("--minutes", type=float, default=0, help="Start further seeds until this time has passed.")
    add("--events", type=int, default=100, help="Generate this many events for each seed.")
    add("--replay", type=path, metavar="FILE", help="Run the events in this file instead of a seed.")
    add("--print", action="store_true", help="Print the events without running them.")
    add("--on", action="append", default=[], choices=OFF, help="Also generate this event, which is off because of a known fault.")
    add("--off", action="append", default=[], choices=KINDS, metavar="EVENT", help="Do not generate this event.")
    add("--no-servers", action="store_true", help="Generate no event that needs PostgreSQL, Mosquitto or HAProxy.")
    add("--keep-going", action="store_true", help="Continue a run after a violation.")
    add("--patience", type=float, default=180 * SLOWNESS, metavar="SECONDS", help="Report a difference that lasts for this long.")
    add("--failures", type=path, metavar="DIRECTORY", help="Keep the logs of failed runs here. The default is BUILD/lifetime.")
    options = parser.parse_args()
    options.failures = options.failures or options.build / "lifetime"
    if options.replay:
        try:
            options.sequence = parse(options.replay.read_text(encoding="utf-8"))
        except (OSError, ValueError) as error:
            parser.error(f"{options.replay}: {error}")
        if "old-release" in options.sequence.setup and not options.released:
            parser.error(f"{options.replay} starts with the previous release. Give its build directory with --released")
    return options


def runs(options, kinds):
    if options.replay:
        yield Run(options.replay.stem, options.sequence, options)
        return
    deadline = time.monotonic() + 60 * options.minutes
    for seed in itertools.count(options.seed):
        yield Run(f"seed-{seed}", generate(seed, options.events, kinds, bool(options.released)), options)
        if time.monotonic() >= deadline:
            return


def main():
    options = parse_options()
    off = OFF.keys() - options.on | {*options.off, *(WITH_SERVERS if options.no_servers else ())}
    kinds = [kind for name, kind in sorted(KINDS.items()) if name not in off]
    if options.print:
        print(next(runs(options, kinds)).sequence.text(), end="")
        return 0
    finished = []
    for run in runs(options, kinds):
        run.execute()
        finished.append(run)
    possible = possible_pairs(kinds, bool(options.released))
    covered = possible & set().union(*(run.done.pairs() for run in finished))
    failed = [run.name for run in finished if run.violations]
    print(f"# Runs: {len(finished)}. Events: {sum(len(run.done.steps) for run in finished)}. "
          f"Ordered pairs of events: {len(covered)} of {len(possible)} ({len(covered) / len(possible):.0%}).")
    print(f"# Events that are off: {', '.join(sorted(off)) or 'none'}.\n# Failed runs: {', '.join(failed) or 'none'}.")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
