"""One running demo: the cluster, its backups and the sample plant."""
import contextlib
import pathlib
import shutil
import time

from .backups import Backups
from .cluster import Cluster, plan_nodes
from .credit import RELEASED, export_only_released_orders, start_credit_check
from .errors import DemoError, wait_until
from .hub_view import HubView
from .plant.options import Options
from .plant.plant import Plant
from .workspace import Workspace

NODES = 3
ORDER_SECONDS = 2.0
ORDERS_PER_PURCHASE = 25
FREE_BYTES_MIN = 1 << 30  # A demo that is left running must not fill the disk.
ENTRIES = ("cluster", "adapters", "plant", "services", "repository", "recovery.key", "south")


def plant_definitions() -> pathlib.Path:
    """The plant's adapter definitions, in an installation or else in the source tree."""
    parent = pathlib.Path(__file__).resolve().parent.parent
    installed = parent / "examples/plant"
    return installed if installed.is_dir() else parent.parent / "config/examples/plant"


class SellingPlant(Plant):
    """Adds an order every few seconds while `selling` is set."""

    selling = False
    _next_sale = 0.0

    def has_disk_space(self) -> bool:
        return shutil.disk_usage(self.directory).free >= FREE_BYTES_MIN

    def tick(self) -> None:
        with self.lock:
            if self.selling and time.monotonic() >= self._next_sale and self.has_disk_space():
                self._next_sale = time.monotonic() + ORDER_SECONDS
                self.options.orders += 1
                self.options.purchases = max(self.options.purchases, self.options.orders // ORDERS_PER_PURCHASE)
            super().tick()


def claim_directory(directory: pathlib.Path) -> None:
    if used := [name for name in ENTRIES if (directory / name).exists()]:
        raise DemoError(f"{directory} already contains '{used[0]}', perhaps from an earlier demo. Delete the directory, or choose another "
                        "one with --directory", "already_exists")
    try:
        (directory / "cluster").mkdir(parents=True)
    except OSError as error:
        raise DemoError(f"cannot store the demo's data in {directory}: {error.strerror}. Choose another --directory", "io_error") from None


class Session:
    """Everything that the session starts ends with `cleanup`. With `regions`, the cluster has one node, and `south` is its peer."""

    def __init__(self, tool: pathlib.Path, daemon: pathlib.Path, port: int, directory: pathlib.Path | None,
                 cleanup: contextlib.ExitStack, regions: bool = False) -> None:
        self.workspace = cleanup.enter_context(contextlib.closing(Workspace()))
        self.directory = directory or self.workspace.path
        nodes = plan_nodes(self.directory / "cluster", 1 if regions else NODES, port, cleanup)
        self.cluster = Cluster(nodes, self.directory, tool, daemon, self.workspace)
        south = self.directory / "south"
        self.south = Cluster(plan_nodes(south / "cluster", 1 if regions else 0, 0, cleanup), south, tool, daemon, self.workspace)
        self.south.adapters = self.cluster.adapters
        claim_directory(self.directory)
        if directory:  # Data that is about to be deleted needs no orderly shutdown.
            cleanup.callback(self.cluster.stop)
            cleanup.callback(self.south.stop)
        self.backups = Backups(self.directory, self.cluster)
        endpoints = self.cluster.endpoints + self.south.endpoints
        self.hub = HubView(endpoints)
        self.plant = SellingPlant(self.directory / "plant", Options(orders=0), endpoints)
        cleanup.callback(self.plant.stop)

    def start(self) -> None:
        began = time.time()
        shutil.copytree(plant_definitions(), self.cluster.adapters, ignore=shutil.ignore_patterns("http"), copy_function=shutil.copyfile)
        export_only_released_orders(self.cluster)
        self.cluster.configure()
        self.backups.configure()
        self.cluster.start(self.cluster.nodes)
        self.spare_first_node()
        self.cluster.run_tool("collection", "declare", "count_decisions")
        self.cluster.run_tool("collection", "declare", RELEASED)
        wait_until(self.adapters_run, "the adapters to start")
        start_credit_check(self.cluster)
        self.plant.start()
        self.backups.wait_for_backup(began)

    def spare_first_node(self) -> None:
        """The user's browser talks to node 1, which should therefore survive when the user kills the leader."""
        if len(self.cluster.nodes) > 1 and self.cluster.leader().id == 1:
            with contextlib.suppress(DemoError):
                self.cluster.run_tool("transfer", "--to", 2)

    def adapters_run(self) -> bool:
        running, placement = {node.id for node in self.cluster.running()}, self.hub.placement()
        return all(name in placement and placement[name][0] in running for name in self.plant.parties)

    def sell(self, orders: int) -> None:
        with self.plant.lock:
            self.plant.options.orders += orders

    def orders(self, state: str | None = None) -> int:
        return self.plant.store.count("erp", "order", state)

    def is_settled(self) -> bool:
        """Whether all orders are delivered and the hub has no work left."""
        with contextlib.suppress(DemoError):
            return self.plant.is_settled() and not any(self.hub.open().values())
        return False

    def summary(self) -> str:
        count, moves = self.plant.store.count, self.plant.store.value("select count(*) from moves where system = 'wms'")
        return (f"{self.orders()} orders sold, {self.orders('closed')} delivered, {count('wms', 'shipment', 'shipped')} shipments, "
                f"{count('mes', 'job', 'finished')} jobs finished, {moves} stock moves")
