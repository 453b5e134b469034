"""Runs the example of durable actors in which an order reserves stock, and kills its worker on request."""
import contextlib
import itertools
import json
import os
import pathlib
import signal
import sys
import time
import uuid
from typing import Any

from .api import Api
from .cluster import Cluster, toml_text
from .errors import DemoError, wait_until
from .output import Say
from .plant.files import write_whole
from .plant.store import Document

EXAMPLES = pathlib.Path(__file__).resolve().parent.parent / "actor/examples"
TREES = "Alder Birch Cedar Elm Hazel Juniper Larch Maple Rowan Willow".split()
TRADES = "Brewing Dairy Engineering Foods Heating Hydraulics Irrigation Marine Plumbing Tools".split()


def install_example(name: str, services: pathlib.Path) -> None:
    """The workers use this interpreter, because a machine with only the release archive may have no other."""
    (services / "actors").mkdir(parents=True, exist_ok=True)
    for path in (EXAMPLES.parent / "python/mainstay_actor.py", *EXAMPLES.glob(f"{name}/*_actor.py"), *EXAMPLES.glob(f"{name}/*.toml")):
        write_whole(services / "actors" / path.name, path.read_text(encoding="utf-8").replace('"python3"', toml_text(sys.executable)))


def shop_setup(*items: str) -> list[tuple[str, str, Document]]:
    """Returns the requests that declare the order example's collections, and put 10,000 of each item into its store."""
    ledger = json.loads((EXAMPLES / "shop_stock.json").read_text(encoding="utf-8"))
    declarations = {"shop_stock": ledger, **{name: {} for name in ("payments", "refunds", "blocked_items", "bookings", "booking_results")}}
    entries = [{"id": f"opening-{item}", "quantity": "10000",
                "from": {"item": item, "location": "SUPPLIER"}, "to": {"item": item, "location": "STORE"}} for item in items]
    return [*(("PUT", f"/v1/collections/{name}", declaration) for name, declaration in declarations.items()),
            *(("POST", "/v1/collections/shop_stock/entries", entry) for entry in entries)]


def kill_worker(nodes: list[Document], shard: str, daemons: list[int]) -> int | None:
    """Returns the ID of the killed process. `nodes` is from GET /v1/nodes and may be stale, so only a child of `daemons` is killed."""
    for node in nodes:
        for actor in (node["report"] or {}).get("actors", []):
            if actor["supervisor"] == shard and (pid := actor.get("pid")):
                with contextlib.suppress(OSError):
                    state, parent = pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[:2]
                    if state != b"Z" and int(parent) in daemons:
                        os.kill(pid, signal.SIGKILL)
                        return int(pid)
    return None


class Shop:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.api = cluster, Api(cluster.endpoints)

    def _write(self, method: str, path: str, value: Document) -> Any:
        headers = {"Idempotency-Key": uuid.uuid4().hex}

        def attempt() -> bytes | None:
            status, body = self.api.request(method, path, value, headers)
            if 400 <= status < 500:
                raise DemoError(f"{method} {path} failed: {json.loads(body)['detail']}", "conflict")
            return body if status < 300 else None
        return json.loads(wait_until(attempt, f"a response to {method} {path}", 60))

    def _place(self, order: str) -> None:
        self._write("POST", f"/v1/actors/order/{order}/place", {"item": "BOLT", "quantity": 4})

    def _name_customers(self) -> None:
        """The sample ERP sends only the codes C-100 to C-199."""
        parties = [{"party": f"C-{number}", "role": "customer", "name": " ".join(words)}
                   for number, words in enumerate(itertools.product(TREES, TRADES), 100)]
        puts = [{"put": {"collection": "parties", "key": f"shop/{party['party']}", "value": party}} for party in parties]
        wait_until(lambda: self.api.request("GET", "/v1/collections/parties")[0] == 200, "the adapters to declare their collections")
        self._write("POST", "/v1/transactions", {"operations": puts})

    def open(self) -> None:
        """Deploys the example, and leaves one order waiting, so that the console has a timer to show."""
        install_example("order", self.cluster.services)
        for request in shop_setup("BOLT"):
            self._write(*request)
        wait_until(lambda: self.api.request("GET", "/v1/collections/locations")[0] == 200, "the adapters to declare their collections")
        for code in ("STORE", "RESERVED"):
            self._write("PUT", f"/v1/collections/locations/records/shop%2F{code}", {"location": code, "type": "zone"})
        self._name_customers()
        wait_until(lambda: self.api.request("GET", "/v1/actors/order/WEB-1")[0] == 200, "the actors to start")
        self._place("WEB-1")

    def survive_kill(self, say: Say) -> Document:
        if any(self.api.get(f"/v1/collections/hub-services/records/{kind}").get("paused") for kind in ("order", "packing")):
            raise DemoError("the service order or packing is paused. Resume it first", "conflict")
        order = f"WEB-{uuid.uuid4().hex[:6].upper()}"
        self._place(order)
        say(f"The actor order/{order} has reserved 4 bolts, and waits for its payment.")
        daemons = [node.process.pid for node in self.cluster.running() if node.process]
        pid = wait_until(lambda: kill_worker(self.api.get("/v1/nodes")["nodes"], "order", daemons), "a worker process")
        began = time.monotonic()
        say(f"Killed its worker, process {pid}, with SIGKILL. Paying for the order now.")
        self._write("PUT", f"/v1/collections/payments/records/{order}", {"order": order})

        def outcome() -> str | None:
            status = self.api.get(f"/v1/actors/order/{order}")["state"]["status"]
            return None if status in ("reserved", "packing") else str(status)
        status = wait_until(outcome, "a new worker to finish the order")
        say(f"A new worker continued, and the order was {status} after {time.monotonic() - began:.1f} s.")
        say(f"To see the actor, open {self.cluster.running()[0].url}#/services/order/{order}")
        return {"killed": pid, "order": order, "status": status}
