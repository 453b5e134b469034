"""Follows the pages that an operator follows, as they are written.

    python3 -m tests.system.docs_commands.hosts_test --build DIR [-k name]

The installation, operations and security guides run with TLS and tokens on hosts that are directories with loopback addresses. There,
`<!-- test: run on 1 2 -->` names the hosts of the next commands, and this test plays scp, chown and systemctl.
"""
import argparse
import os
import pathlib
import random
import re
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, Process

from .docs_commands import COMMAND_SECONDS, commands, execute, plain_environment

OPTIONS = argparse.Namespace(build="build/check")
HOSTS = ("admin", "1", "2", "3", "4")
# Commands and nodes run in the directory of their host, so one text of a configuration fits all hosts.
ETC, DATA = "/proc/self/cwd/etc", "/proc/self/cwd/data"
SCP = """#!/bin/bash
target=${!#}
host=${target%%:*}
exec cp "${@:1:$#-1}" "../${host##*.}/${target#*:/proc/self/cwd/}"
"""


def page(path):
    return pathlib.Path(path).read_text(encoding="utf-8")


class PagesTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("hosts")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.build = pathlib.Path(OPTIONS.build).resolve()
        self.environment = {**plain_environment(), "HOME": str(self.place), "XDG_CONFIG_HOME": str(self.place)}


class ProductionClusterTest(PagesTest):
    def setUp(self):
        super().setUp()
        self.network = f"127.{random.randint(1, 254)}.{random.randint(1, 254)}."
        self.hosts, self.nodes = ["admin"], {}
        for host in HOSTS:
            (self.place / host / "etc").mkdir(parents=True)
        (self.place / "scp").write_text(SCP, encoding="ascii")
        (self.place / "scp").chmod(0o755)
        self.environment["PATH"] = f"{self.place}:{self.build / 'bin'}:{os.environ['PATH']}"
        self.environment["no_proxy"] = "*"

    def systemctl(self, host, verb):
        if verb in ("stop", "restart", "disable"):
            self.assertEqual(0, self.nodes[host].terminate(30 * SLOWNESS), self.nodes[host].log_tail())
        if verb in ("start", "restart", "enable"):
            # The hosts share one machine, so none of them may listen on every address.
            own = {"MAINSTAY_API_LISTEN": f"{self.network}{host}:7400", "MAINSTAY_PEER_LISTEN": f"{self.network}{host}:7401",
                   "MAINSTAY_DATA_DIRECTORY": str(self.place / host / "data")}
            self.nodes[host] = Process(["env", "-C", self.place / host, self.build / "bin/mainstayd", "--config", f"{ETC}/mainstayd.toml"],
                                       self.place / host / "node.log", env={**self.environment, **own})
            self.addCleanup(self.nodes[host].end)

    def carry_out(self, host, command, expected):
        if unit := re.fullmatch(r"systemctl (\w+)( --now)? mainstayd", command):
            return self.systemctl(host, unit[1])
        here = [("10.0.0.", self.network), ("/etc/mainstay", ETC), ("/var/lib/mainstay", DATA), ("chown root:mainstay", "ls"),
                ("chown -R root:mainstay", "ls")]
        return execute(command, expected, self.place / host, self.environment, COMMAND_SECONDS * SLOWNESS, here)

    def follow(self, path):
        for command, expected in commands(page(path)):
            if command.startswith("on "):
                self.hosts = command.split()[1:]
                continue
            for host in self.hosts:
                if wrong := self.carry_out(host, command, expected):
                    logs = "".join(f"--- node {name}\n{node.log_tail(8)}" for name, node in self.nodes.items())
                    self.fail(f"{path}, on {host}: $ {command}\n{wrong}\n{logs}")

    def test_install_and_operate(self):
        self.follow("docs/install.md")
        self.follow("docs/operations.md")

    def test_install_and_secure(self):
        self.follow("docs/install.md")
        self.follow("docs/security.md")


if __name__ == "__main__":
    run_tests(OPTIONS)
