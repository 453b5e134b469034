"""The unattended demonstration of `mainstay demo --regions`: a cut link, a conflict, a take-over and the return, each with a check."""
import contextlib
import json
import time
from typing import Any

from .api import Api
from .cluster import Cluster
from .credit import KIND
from .errors import DemoError, wait_until
from .output import Output
from .session import Session
from .shop import install_example
from .tour import Tour

COLLECTION = "customers"
CONTESTED = "C-1"


def ask(region: Cluster, path: str) -> Any:
    with contextlib.closing(Api(region.endpoints)) as api:
        return api.get(path)


def phone_in(region: Cluster, customer: str) -> str | None:
    record = ask(region, f"/v1/collections/{COLLECTION}/records/{customer}")
    return None if record is None else str(record["phone"])


def set_phone(region: Cluster, customer: str, phone: str) -> None:
    with contextlib.closing(Api(region.endpoints)) as api:
        status, body = api.request("PUT", f"/v1/collections/{COLLECTION}/records/{customer}", {"phone": phone})
    if status >= 300:
        raise DemoError(f"writing customer {customer} failed with status {status}: {body[:300].decode(errors='replace')}")


class RegionTour(Tour):
    def __init__(self, session: Session, output: Output) -> None:
        super().__init__(session, output)
        self.north, self.south = session.cluster, session.south
        self.regions = {"north": self.north, "south": self.south}

    def run(self, orders: int) -> bool:
        self.pair()
        return self.conflict() and self.take_over(orders)

    def _run(self, name: str, *words: str) -> None:
        self.output.line(f"{name}$ mainstay {' '.join(words)}")
        for line in self.regions[name].run_tool(*words).splitlines():
            self.output.line(f"  {line}")

    def _wait_for_phone(self, customer: str, phone: str) -> None:
        wait_until(lambda: all(phone_in(region, customer) == phone for region in self.regions.values()),
                   f"customer {customer} to reach both regions")

    def pair(self) -> None:
        self.output.step("Adding region south, which starts from a backup of north")
        (self.session.directory / "south/cluster").mkdir(parents=True)
        self.south.configure()
        install_example(KIND, self.south.services)
        for region, peer in ((self.north, self.south), (self.south, self.north)):
            region.define_service("region", "", "[settings]", f"endpoints = {json.dumps(peer.endpoints)}", "tls = false")
        self.north.run_tool("collection", "declare", COLLECTION, '{"conflict": "keep_both"}')
        self._run("north", "region", "add", "south", "--this", "north")
        self.north.run_tool("backup", "run", "--wait")
        backups = self.session.backups
        self.south.run_tool("restore", "cluster", "--from", backups.repository, "--identity", backups.key, "--config",
                            self.south.node(1).configuration, "--as-region", "south")
        self.south.start(self.south.nodes)
        for region, phone in ((self.south, "555-0100"), (self.north, "555-0101")):
            set_phone(region, CONTESTED, phone)
            self._wait_for_phone(CONTESTED, phone)
        self.output.line(f"South is running at {self.south.node(1).url} and a write in either region reaches the other.")

    def conflict(self) -> bool:
        self.output.step("Cutting the link. Both regions keep accepting writes")
        for name in self.regions:
            self._run(name, "region", "link", "pause")
        written = {"north": "555-0111", "south": "555-0122"}
        for name, phone in written.items():
            set_phone(self.regions[name], CONTESTED, phone)
            set_phone(self.regions[name], f"C-{name}", phone)
            self.output.line(f"{name} creates customer C-{name}, and changes the phone number of {CONTESTED} to {phone}.")
        self.output.step("Restoring the link. The regions converge, and keep the version that loses as a conflict")
        for name in self.regions:
            self._run(name, "region", "link", "resume")
        for name, phone in written.items():
            self._wait_for_phone(f"C-{name}", phone)
        wait_until(lambda: all(ask(region, "/v1/conflicts")["conflicts"] for region in self.regions.values()), "the conflict")
        self._run("north", "conflict", "list")
        conflict = ask(self.north, "/v1/conflicts")["conflicts"][0]
        winners = {phone_in(region, CONTESTED) for region in self.regions.values()}
        loser = written[conflict["loser"]["region"]]
        if winners != set(written.values()) - {loser}:
            self.output.line(f"The regions should have the same winner, but they have: {', '.join(map(str, winners))}")
            return False
        self.output.step(f"Both regions have {winners.pop()}. Choosing the other version, {loser}, instead")
        self._run("north", "conflict", "take", conflict["id"])
        self._wait_for_phone(CONTESTED, loser)
        return True

    def _north_is_silent(self) -> bool:
        status = ask(self.south, "/v1/region")
        return bool(status["peer"]["silent_ms"] > status["lease"]["silence_ms"])

    def take_over(self, orders: int) -> bool:
        self.output.step(f"Processing {orders} orders. The adapters run in north")
        self.session.sell(orders - orders // 4)
        self._wait_for_deliveries(orders // 4)
        silence = ask(self.south, "/v1/region")["lease"]["silence_ms"] // 1000
        self.output.step(f"Killing north. South can take over when it has not heard from north for {silence} s")
        self.north.node(1).kill()
        began = time.monotonic()
        wait_until(self._north_is_silent, "south to notice the loss of north")
        self._run("south", "region", "take-over", "--peer-is-stopped")
        self.output.line(f"South is the primary {time.monotonic() - began:.0f} s after the failure. Its adapters check what north has "
                         "already sent, and then continue.")
        self._wait_for_deliveries(orders - orders // 4)
        self.output.step("Starting north again. It sends its last changes, and gets the adapters back")
        self.north.start(self.north.nodes)
        wait_until(lambda: bool(ask(self.south, "/v1/region")["take_over"]["acknowledged"]), "north to catch up")
        self._run("south", "region", "hand-over", "--back")
        wait_until(lambda: bool(ask(self.north, "/v1/region")["is_primary"]), "north to become the primary")
        self.session.sell(orders // 4)
        return self._compare("Mainstay")
