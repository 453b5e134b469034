"""The unattended demonstration of `mainstay demo --exit`: failover, integration and disaster recovery, each with a check."""
import time
from collections.abc import Callable

from .actions import Actions
from .cluster import Node
from .errors import wait_until
from .hub_view import HubView
from .output import Output
from .session import Session
from .writers import COLLECTION, Writer, verify

SETTLE_SECONDS = 180
WRITES_PER_STEP = 100  # Each client makes this many writes before the kill, after it, and after the restart.


class Tour:
    def __init__(self, session: Session, output: Output) -> None:
        self.session, self.cluster, self.output = session, session.cluster, output
        self.actions = Actions(session, output.line)

    def run(self, orders: int) -> bool:
        return self.failover() and self.integration(orders) and self.disaster(max(4, orders // 4))

    def _wait(self, done: Callable[[], bool], progress: Callable[[], str], what: str) -> None:
        def look() -> bool:
            self.output.transient(f"    {progress()}")
            return done()
        wait_until(look, what, SETTLE_SECONDS + self.session.plant.options.orders)
        self.output.line(progress())

    def _wait_for_writes(self, writers: list[Writer]) -> None:
        targets = {writer: len(writer.acknowledged) + WRITES_PER_STEP for writer in writers}
        self._wait(lambda: all(len(writer.acknowledged) >= target or not writer.is_alive() for writer, target in targets.items()),
                   lambda: f"{sum(len(writer.acknowledged) for writer in writers)} writes acknowledged", "the clients' writes")

    def failover(self) -> bool:
        self.output.step("Creating a collection and writing through all three nodes at once")
        self.cluster.run_tool("collection", "declare", COLLECTION)
        endpoints = self.cluster.endpoints
        writers = [Writer(f"writer{first + 1}", endpoints[first:] + endpoints[:first]) for first in range(len(endpoints))]
        try:
            for writer in writers:
                writer.start()
            self._wait_for_writes(writers)
            self.output.step("Killing the leader while the three clients keep writing")
            self.actions.kill(None)
            self._wait_for_writes(writers)
            for writer in writers:
                self.output.line(f"{writer.name}: the slowest write took {writer.longest_wait * 1000:.0f} ms")
            self.output.step("Restarting the node and waiting for it to catch up")
            self.actions.restart(None)
            self._wait_for_writes(writers)
        finally:
            for writer in writers:
                writer.finished.set()
        for writer in writers:
            writer.join()
        return self._check_writes(writers)

    def _check_writes(self, writers: list[Writer]) -> bool:
        self.output.step("Checking that every node has every acknowledged write exactly once")
        errors = [f"{writer.name} saw an error: {error}" for writer in writers for error in writer.errors]
        passed = not errors
        for node in self.cluster.nodes:
            lost, duplicated, unexpected = verify(writers, HubView([node.endpoint]).listing(COLLECTION, "records"))
            self.output.line(f"node {node.id}: {sum(len(writer.acknowledged) for writer in writers)} writes acknowledged, {lost} lost, "
                             f"{duplicated} duplicated, {unexpected} unexpected")
            passed = passed and not (lost or duplicated or unexpected)
        for error in errors:
            self.output.line(error)
        return passed

    def _wait_for_deliveries(self, count: int) -> None:
        self._wait(lambda: self.session.orders("closed") >= count, self.session.summary, f"the delivery of {count} orders")

    def _kill_and_restart(self, node: Node, what: str) -> None:
        self.output.step(f"Killing {what}")
        moved = sorted(name for name, (place, _) in self.session.hub.placement().items() if place == node.id)
        began = time.monotonic()
        self.actions.kill(node.id)
        if moved:
            wait_until(self.session.adapters_run, "the adapters to move")
            placement = self.session.hub.placement()
            self.output.line(f"Its adapters moved to other nodes in {time.monotonic() - began:.1f} s: "
                             + ", ".join(f"{name} on node {placement[name][0]}" for name in moved))
        self.actions.restart(node.id)

    def _compare(self, cluster: str) -> bool:
        self._wait(self.session.is_settled, self.session.summary, "the delivery of all orders")
        self.output.step(f"Comparing the data in the ERP, the MES, the WMS and {cluster}")
        return bool(self.actions.compare()["passed"])

    def integration(self, orders: int) -> bool:
        self.output.step(f"Processing {orders} orders: sale, credit check, planning, production, quality check, picking and shipping")
        self.session.sell(orders)
        self._wait_for_deliveries(orders // 4)
        self._kill_and_restart(self.cluster.leader(), "the leader")
        self._wait_for_deliveries(orders // 2)
        wms_node = wait_until(lambda: self.session.hub.placement()["wms"][0], "the WMS adapter to start")
        self._kill_and_restart(self.cluster.node(wms_node), "the node that runs the WMS adapter")
        return self._compare("Mainstay")

    def disaster(self, orders: int) -> bool:
        self.output.step(f"Starting {orders} more orders, then killing all three nodes and deleting their data")
        delivered = self.session.orders("closed")
        self.session.sell(orders)
        self._wait_for_deliveries(delivered + orders // 2)
        self.actions.lose_disks()
        self.output.step("Restoring the cluster from the backup")
        self.actions.restore()
        return self._compare("the restored cluster")
