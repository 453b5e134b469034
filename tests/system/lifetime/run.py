"""Runs one sequence on real processes."""
import pathlib
import random
import shutil
import time
import traceback

from tests.system.lab import scratch

from .properties import RECOVERS, verify
from .sequence import KINDS, Sequence
from .site import Refused
from .world import Stuck, World


class Run:
    """`options` are those of the command line. After `execute()`, `done` has the steps that were begun."""

    def __init__(self, name, sequence, options):
        self.name, self.sequence, self.options = name, sequence, options
        self.done, self.violations = Sequence(sequence.setup, []), []

    def execute(self):
        options = self.options
        print(f"# {self.name}\n{self.done.text()}", end="", flush=True)
        with scratch.directory("lifetime") as place:
            directory = pathlib.Path(place).resolve()
            with World(directory, self.sequence.setup, options.build, options.released, options.patience, self._report) as world:
                try:
                    self._live(world)
                except (Stuck, Refused) as error:
                    self._report(RECOVERS, "the run ends here", str(error))
                except Exception:  # An unexpected response is a finding too, and needs its logs.
                    self._report(RECOVERS, "the run ends here", traceback.format_exc())
            if self.violations:
                self._keep(directory)

    def _live(self, world):
        world.start()
        for name, seed in [*self.sequence.steps, *self.sequence.ending()]:
            began, kind = time.monotonic(), KINDS[name]
            self.done.steps.append((name, seed))
            remark = kind.action(world, random.Random(seed))
            world.flags = kind.after(world.flags)
            verify(world)
            print(f"{f'{name} {seed}':<33}# {len(self.done.steps):3}, {time.monotonic() - began:4.1f} s  {remark or ''}", flush=True)
            if self.violations and not self.options.keep_going:
                return

    def _report(self, name, subject, text):
        moment = f"event {len(self.done.steps)} ({self.done.steps[-1][0]})" if self.done.steps else "the set-up"
        self.violations.append(f'{self.name}, {moment} violates "{name}": {subject}: {text}')
        print("# " + self.violations[-1].replace("\n", "\n# "), flush=True)

    def _keep(self, directory):
        kept = self.options.failures / self.name
        shutil.rmtree(kept, ignore_errors=True)
        shutil.copytree(directory, kept, symlinks=True, ignore=shutil.ignore_patterns("data", "abandoned", scratch.LOCK))
        (kept / "events.txt").write_text(self.done.text(), encoding="utf-8")
        print(f"# The logs are in {kept}. To repeat the run, use --replay {kept / 'events.txt'}", flush=True)
