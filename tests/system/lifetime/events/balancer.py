"""An application uses the Python client with its default settings, and knows only HAProxy with the shipped example."""
import contextlib
import importlib
import re
import sys

from tests.system.lab.process import Process, free_ports
from tests.system.lab.relay import Relay

from ..definitions import source_of
from ..properties import STAYS
from ..sequence import event
from ..site import Unavailable
from .application import daily


def start_haproxy(world):
    place, port, north = world.directory, free_ports(1)[0], world.pair.north
    for name, parts in (("regions-ca.pem", [site.cluster.ca for site in world.sites]),
                        ("mainstay.pem", [north.ca.with_name("node-1.pem"), north.ca.with_name("node-1.key")])):
        (place / name).write_bytes(b"".join(part.read_bytes() for part in parts))
    text = (source_of(world.build) / "config/examples/haproxy-regions.cfg").read_text(encoding="utf-8")
    text = re.sub(r"(?m)^ +server .*\n", "", text.replace("/etc/haproxy", str(place)).replace("bind :7480", f"bind 127.0.0.1:{port}"))
    servers = "".join(f"    server {site.name} {site.cluster.endpoint(1)}\n" for site in world.sites)
    (place / "haproxy.cfg").write_text(text + servers, encoding="utf-8")
    haproxy = Process(["haproxy", "-db", "-f", place / "haproxy.cfg"], place / "haproxy.log")
    world.callback(haproxy.end)
    world.wait(lambda: f"{world.standby.name} is DOWN" in haproxy.log_tail(), "HAProxy has checked the standby")
    return port


class Application:
    def __init__(self, world):
        sys.path.insert(0, str(source_of(world.build) / "clients/python/src"))
        self._library = importlib.import_module("mainstay")
        self.network = world.enter_context(contextlib.closing(Relay(start_haproxy(world))))
        client = self._library.Client([f"https://{self.network.endpoint}"], token=world.site.cluster.token,
                                      ca=str(world.directory / "regions-ca.pem"))
        self._counters = world.enter_context(client).collection("counters")

    def write_and_read(self, value, timeout=10):
        try:
            self._counters.put("pallets", value, timeout=timeout)
            return [getattr(self._counters.get("pallets", timeout=timeout), "value", None)]
        except self._library.MainstayError as error:
            if isinstance(error, self._library.Refused) and not isinstance(error, self._library.WrongRegion):
                raise
            raise Unavailable(str(error)) from None


@event("two-regions !balancer", sets="balancer", weight=4)
def add_balancer(world, dice):
    world.declare(counters={"conflict": "home_region"})
    world.application = Application(world)
    count_pallets(world, dice)


@event("balancer", weight=2)
def balancer_is_unreachable(world, dice):
    world.application.network.cut()
    with contextlib.suppress(Unavailable):
        world.application.write_and_read(0, timeout=1)
    world.application.network.heal()
    count_pallets(world, dice)


@daily
@event("balancer")
def count_pallets(world, _):
    value = next(world.numbers)
    found, = world.wait(lambda: world.application.write_and_read(value), "the application reaches the primary")
    if found != value:
        world.violation(STAYS, "pallets", f"the client wrote {value}, and then read {found}")
