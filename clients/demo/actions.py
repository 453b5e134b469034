"""What the user can do to a running demo, at its prompt or with `mainstay demo ACTION`."""
import contextlib
import time

from .backups import timestamp
from .errors import DemoError, wait_until
from .output import Say
from .plant.reckoning import Row, table
from .plant.store import Document
from .session import Session
from .shop import Shop

AGREE_SECONDS = 20  # Messages may still be under way when the plant has come to rest.
STALL_SECONDS = 45
WRONG_UNIT = "pieces"
HELP = {
    "status": "Show the nodes and the plant's orders.",
    "kill [NODE]": "Kill a node, by default the leader.",
    "restart [NODE]": "Restart a node, by default all nodes that are down.",
    "kill-worker": "Kill the process that runs the order actors.",
    "faulty-order": "Send an order that you can then repair in the console.",
    "lose-disks": "Kill all nodes and delete their data.",
    "restore": "Restore the cluster from its backup.",
    "check": "Check that the ERP, the MES, the WMS and the cluster agree.",
    "stop": "Stop the demo. Ctrl-C does the same.",
}


def help_lines() -> list[str]:
    return [f"{usage:<16}{text}" for usage, text in HELP.items()]


class Actions:
    """Each action reports its progress to `say`, and returns its result for --json."""

    def __init__(self, session: Session, say: Say) -> None:
        self.session, self.say = session, say
        self.cluster, self.backups, self.plant = session.cluster, session.backups, session.plant

    def run(self, words: list[str]) -> Document:
        name, *arguments = words
        with_node = {"kill": self.kill, "restart": self.restart}
        plain = {"status": self.status, "faulty-order": self.faulty_order, "lose-disks": self.lose_disks, "restore": self.restore,
                 "check": self.check, "kill-worker": self.kill_worker}
        if name in with_node and len(arguments) <= 1 and all(word.isdecimal() for word in arguments):
            return with_node[name](int(arguments[0]) if arguments else None)
        if name in plain and not arguments:
            return plain[name]()
        raise DemoError(f"'{' '.join(words)}' is not an action. The actions are: {', '.join(HELP)}", "invalid_argument")

    def _console(self) -> str | None:
        return next((node.url for node in self.cluster.running()), None)

    def _require_disks(self) -> None:
        if self.backups.lost_at is not None:
            raise DemoError("the nodes have lost their disks. Run `mainstay demo restore` first", "conflict")

    def _require_quorum(self) -> None:
        self._require_disks()
        if not self.cluster.has_quorum():
            raise DemoError("too few nodes are running for a quorum. Run `mainstay demo restart` first", "conflict")

    def status(self) -> Document:
        nodes = [{"node": node.id, "url": node.url,
                  "state": (node.view() or {"role": "unresponsive"})["role"] if node.running() else "down"} for node in self.cluster.nodes]
        for node in nodes:
            self.say(f"node {node['node']}: {node['url']}  {node['state']}")
        self.say(self.session.summary())
        if self.backups.lost_at is not None:
            self.say("All disks are lost. Run `mainstay demo restore`.")
        if self.plant.selling and not self.plant.has_disk_space():
            self.say(f"The plant sells no more orders, because less than 1 GiB is free in {self.session.directory}.")
        if self.plant.trouble:
            self.say(f"The last error of the sample plant was: {self.plant.trouble}")
        return {"console": self._console(), "endpoints": self.cluster.endpoints, "directory": str(self.session.directory), "nodes": nodes,
                "orders_sold": self.session.orders(), "orders_delivered": self.session.orders("closed")}

    def kill(self, number: int | None) -> Document:
        self._require_disks()
        if number is None and not self.cluster.has_quorum():
            raise DemoError("there is no leader, because too few nodes are running. Name the node to kill, or run `mainstay demo restart`",
                            "conflict")
        node = self.cluster.leader() if number is None else self.cluster.node(number)
        if not node.running():
            raise DemoError(f"node {node.id} is already down. Run `mainstay demo restart {node.id}` to start it", "conflict")
        console = self._console()
        node.kill()
        self.say(f"Killed node {node.id} with SIGKILL.")
        leader = self._report_leader()
        self.say("To start the node again, run `mainstay demo restart`.")
        if self._console() not in (None, console):
            self.say(f"The console is still available at {self._console()}")
        return {"killed": node.id, "leader": leader}

    def _report_leader(self) -> int | None:
        leader = self.cluster.leader().id if self.cluster.has_quorum() else None
        self.say(f"The leader is node {leader}." if leader else "The cluster has no quorum. Writes fail until you restart a node.")
        return leader

    def restart(self, number: int | None) -> Document:
        self._require_disks()
        nodes = [node for node in self.cluster.nodes if not node.running()] if number is None else [self.cluster.node(number)]
        for node in nodes:
            self.cluster.stop([node])
        self.cluster.start(nodes)
        for line in [f"Node {node.id} is running again." for node in nodes] or ["All nodes are already running."]:
            self.say(line)
        return {"restarted": [node.id for node in nodes], "leader": self._report_leader()}

    def kill_worker(self) -> Document:
        self._require_quorum()
        return Shop(self.cluster).survive_kill(self.say)

    def faulty_order(self) -> Document:
        self._require_quorum()
        with self.plant.lock, self.plant.store.transaction():
            self.session.sell(1)
            order = self.plant.erp.sell(lines_max=1, unit=WRONG_UNIT)
        self.say(f'The ERP sent order {order} with the unknown unit "{WRONG_UNIT}".')
        letter = wait_until(lambda: [key for key, row in self.session.hub.letters("erp").items() if row.get("subject") == order],
                            "the ERP adapter, which may be paused, to read the order", 60)[0]
        self.say(f"The order is now a dead letter. To repair it, open {self._console()}#/integration/trace/{order}")
        self.say(f'Change "{WRONG_UNIT}" to "pcs" in the dead letter, and replay it.')
        return {"order": order, "letter": letter.removeprefix("erp/")}

    def lose_disks(self) -> Document:
        self._require_disks()
        self.backups.lose_disks()
        self.say("Killed all nodes and deleted their data.")
        self.say(f"Only the backup and its key remain ({self.backups.megabytes():.1f} MB in {self.backups.repository}).")
        return {"repository": str(self.backups.repository)}

    def restore(self) -> Document:
        lost_at, began = self.backups.lost_at, time.time()
        if lost_at is None:
            raise DemoError("the nodes still have their data. Run `mainstay demo lose-disks` first", "conflict")
        self.say("Restoring the cluster with `mainstay restore cluster`.")
        report: Document = self.backups.restore()
        self.say(f"Restored {report['records']} records, up to {max(0.0, lost_at - timestamp(report['last_write'])):.1f} s before the "
                 f"failure. All nodes were ready after {time.time() - began:.1f} s.")
        self.session.spare_first_node()
        self.cluster.run_tool("restore", "resume")
        self.say("Resumed the adapters with `mainstay restore resume`. They reread recent messages and send no duplicates.")
        self.backups.wait_for_backup(began)
        return report

    def check(self) -> Document:
        """Pauses the sales, because the systems can agree only while no order is under way."""
        self._require_quorum()
        selling, self.plant.selling = self.plant.selling, False
        try:
            self.say("Waiting until all orders are delivered.")
            progress, deadline = "", 0.0
            while not self._settled_without_letters():
                if (summary := self.session.summary()) != progress:
                    progress, deadline = summary, time.monotonic() + STALL_SECONDS
                elif time.monotonic() > deadline:
                    self.say("Some orders make no progress. Perhaps an adapter is paused, a dead letter was discarded, or the actor "
                             "credit_check holds an order.")
                    return {**self.compare(), "passed": False}
                time.sleep(0.2)
            return self.compare()
        finally:
            self.plant.selling = selling

    def _settled_without_letters(self) -> bool:
        if any(letter["state"] == "parked" for letter in self.session.hub.letters().values()):
            raise DemoError("the systems cannot agree while there are dead letters. Repair them on the console's Integration page first",
                            "conflict")
        return self.session.is_settled()

    def _table(self) -> list[Row]:
        with self.plant.lock:
            return table(self.plant.store, self.session.hub)

    def compare(self) -> Document:
        def duplicates() -> int:
            return int(self.plant.store.value("select coalesce(sum(times - 1), 0) from received"))

        def final_table() -> list[Row] | None:
            rows = self._table()
            return rows if all(row.clean() for row in rows) or duplicates() else None

        rows = None
        with contextlib.suppress(DemoError):
            rows = wait_until(final_table, "the systems to agree", AGREE_SECONDS)
        rows = rows or self._table()
        for row in rows:
            for line in (row.text(), *(f"  {difference}" for difference in row.differences[:5])):
                self.say(line)
        differences = sum(len(row.differences) for row in rows)
        self.say(f"differences {differences}, duplicates {duplicates()}")
        return {"passed": differences == 0, "differences": differences, "duplicates": duplicates()}
