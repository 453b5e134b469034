"""HAProxy in front of two real regions, with config/examples/haproxy-regions.cfg.

    python3 -m tests.system.balancer.regions_test --build DIR
"""
import argparse
import http.client
import json
import pathlib
import re
import ssl
import unittest
from contextlib import closing

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import Process, free_ports, wait_until
from tests.system.lab.regions import PATIENCE_SECONDS, Regions

OPTIONS = argparse.Namespace(build="build/check")


def start_region_balancer(place, north, south):
    """Returns the process and its port."""
    (port,) = free_ports(1)
    for name, parts in (("regions-ca.pem", [north.ca, south.ca]),
                        ("mainstay.pem", [north.ca.with_name("node-1.pem"), north.ca.with_name("node-1.key")])):
        (place / name).write_bytes(b"".join(part.read_bytes() for part in parts))
    text = pathlib.Path("config/examples/haproxy-regions.cfg").read_text(encoding="utf-8")
    text = text.replace("/etc/haproxy", str(place)).replace("bind :7480", f"bind 127.0.0.1:{port}")
    text = re.sub(r"(?m)^( +server (\S+)) \S+", lambda line: f"{line[1]} {(north if 'north' in line[2] else south).endpoint(1)}", text)
    (place / "haproxy.cfg").write_text(text, encoding="utf-8")
    return Process(["haproxy", "-db", "-f", place / "haproxy.cfg"], place / "haproxy.log"), port


class RegionBalancerTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("region-balancer")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.pair = Regions(self.place / "regions", OPTIONS.build, short_lease=True)
        self.addCleanup(self.pair.stop)
        self.pair.start_north()
        self.pair.north.declare("counters", conflict="home_region")
        self.pair.join()
        self.balancer, self.port = start_region_balancer(self.place, self.pair.north, self.pair.south)
        self.addCleanup(self.balancer.end)

    def writers(self):
        """The regions that serve six writes on one connection, or None if a request fails."""
        regions, trust = set(), ssl.create_default_context(cafile=self.pair.north.ca)
        with closing(http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE_SECONDS, context=trust)) as link:
            for request in 6 * [("PUT", "/v1/collections/counters/records/C", "1"), ("GET", "/v1/region", None)]:
                try:
                    link.request(*request, {**self.pair.north.authorization(), "Content-Type": "application/json"})
                    response = link.getresponse()
                except OSError:
                    return None
                if response.status >= 300:
                    return None
                regions.add(json.load(response).get("region"))
        return regions - {None}

    def wait_for_writes_in(self, region):
        wait_until(lambda: self.writers() == {region.region}, PATIENCE_SECONDS,
                   lambda: f"all requests go to {region.region}: {self.balancer.log_tail()}")

    def test_applications_follow_a_take_over_and_a_hand_over(self):
        north, south = self.pair.north, self.pair.south
        self.wait_for_writes_in(north)
        self.pair.cut()
        self.pair.lose(north)
        wait_until(lambda: south.call("POST", "/v1/region/take-over", {"peer_is_stopped": True}).status == 200, PATIENCE_SECONDS, "silence")
        self.pair.revive(north)
        self.assertEqual((True, 503), (north.status()["is_primary"], north.call("GET", "/primaryz").status))
        self.wait_for_writes_in(south)
        self.pair.heal()
        self.pair.wait_caught_up()
        south.give_homes("hand-over", "--back")
        self.wait_for_writes_in(north)


if __name__ == "__main__":
    run_tests(OPTIONS)
