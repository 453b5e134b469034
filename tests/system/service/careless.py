"""A test case with three hosts that run the service of careless.cpp."""
import argparse
import itertools
import json
import pathlib
import unittest

from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.upgrade.hosts import Hosts

from .containment_test import MAPPING

OPTIONS = argparse.Namespace(build="build/check")


def wait(condition, what):
    return wait_until(condition, 120 * SLOWNESS, what)


class CarelessCase(unittest.TestCase):
    def prepare(self, programs):
        self.place = pathlib.Path(self.enterContext(scratch.directory("supervision"))).resolve()
        self.hosts = self.enterContext(Hosts(self.place / "cluster", OPTIONS.build, programs))
        self.cluster, self.numbers = self.hosts.cluster, itertools.count()
        for folder in ("services", "adapters"):
            (self.place / folder).mkdir()
            self.cluster.options[f"{folder}.directory"] = str(self.place / folder)
        self.code = pathlib.Path(OPTIONS.build, "tests/system/service/libcareless_service.so").read_bytes()
        self.library = self.place / "libcareless.so"
        self.library.write_bytes(self.code)
        self.define()

    def define(self, settings=""):
        (self.place / "services/careless.toml").write_text(
            f'kind = "careless"\nlibrary = "../libcareless.so"\nanswers_within = "2s"\n[settings]\n{settings}\n', encoding="utf-8")

    def define_adapter(self, settings=""):
        (self.place / "adapters/order.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        (self.place / "adapters/erp.toml").write_text(
            f'kind = "careless"\nlibrary = "../libcareless.so"\n[settings]\n{settings}\n'
            '[source.types.order]\nmapping = "order.json"\nmessages = "events"\n',
            encoding="utf-8")

    def start(self):
        self.hosts.start()
        self.client = Client(self.cluster.endpoints)
        self.addCleanup(self.client.close)
        for name in ("requests", "answers"):
            self.cluster.declare(name)

    def service(self):
        return next(one for one in self.client.request("GET", "/v1/services").json()["services"] if one["service"] == "careless")

    def ask(self, key=None, value=""):
        """Returns the service's answer to a request."""
        key = key or f"request-{next(self.numbers)}"
        wait(lambda: "careless" in self.client.list_all("hub-service-positions"), "the service follows the requests")
        self.client.put("requests", key, value)
        return wait(lambda: self.client.list_all("answers").get(key), f"the answer to {key}")["value"]

    def upgrade(self, release):
        self.hosts.wait_able(release)
        return self.cluster.run_tool("upgrade", "run", "--to", release, "--watch", "2s", "--skip-rehearsal", "--wait", check=False,
                                     seconds=300 * SLOWNESS)

    def wait_all_run(self, release):
        wait(lambda: [node["release"] for node in self.hosts.status()["nodes"]] == [release] * 3, f"all nodes run {release}")
