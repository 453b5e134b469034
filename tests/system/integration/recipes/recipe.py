"""What the tests of the recipes share: a node with backups, and a reader who follows a page of the manual."""
import argparse
import os
import pathlib
import re
import time
import unittest

from tests.system.docs_commands import docs_commands
from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, Process, wait_until

OPTIONS = argparse.Namespace(build="build/check")


class RecipeTest(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(scratch.make("recipe")).resolve()
        self.addCleanup(scratch.remove, self.home)
        (self.home / "adapters").mkdir()
        (self.home / docs_commands.EXPORTED).touch()
        self.cluster = Cluster(self.home / "cluster", 1, OPTIONS.build, {"adapters.directory": str(self.home / "adapters")})
        self.addCleanup(self.cluster.stop)
        self.backups = Backups(self.home, self.cluster)
        self.cluster.start()
        self.client = self.cluster.client()
        self.addCleanup(self.client.close)
        self.environment = {name: value for name, value in docs_commands.plain_environment().items() if not name.startswith("PG")}
        self.environment.update(PATH=f"{self.cluster.tool.parent}:{os.environ['PATH']}", MAINSTAY_ENDPOINTS=self.cluster.endpoint(1),
                                EXAMPLES=os.path.abspath("config/examples/adapters"), XDG_CONFIG_HOME=str(self.home))
        self.commands, self.running = {}, {}

    def follow(self, text):
        """Runs the commands of a page. Each background command gets the name of its log file."""
        for command, expected in docs_commands.commands(text):
            if background := re.fullmatch(r"(.*) > (\w+)\.log 2>&1 &", command):
                self.commands[background[2]] = background[1]
                self.start(background[2])
            else:
                seconds = 600 if command.startswith("npm ") else 120
                self.assertIsNone(docs_commands.execute(command, expected, self.home, self.environment, seconds), command + self.logs())

    def start(self, name):
        script = f"cd '{self.home}' && . ./{docs_commands.EXPORTED} && exec {self.commands[name]}"
        self.running[name] = Process(["bash", "-c", script], self.home / f"{name}.log", self.environment)
        self.addCleanup(self.running[name].end)

    def logs(self):
        return "".join(f"\n{name}:\n{process.log_tail()}" for name, process in self.running.items())

    def becomes(self, expected, read):
        wait_until(lambda: read() == expected, 120 * SLOWNESS, lambda: f"{expected!s:.999}, but got {read()!s:.999}{self.logs()}", 0.2)

    def restore_before(self, operation):
        self.backups.wait_restorable(time.time(), 90)
        self.backups.lose_site()
        self.backups.restore_site("--before", operation)
