"""The three counterparts with their connections, living through their ticks: as a thread of this process, or as the program."""
import contextlib
import pathlib
import threading
import time
import urllib.parse
from collections.abc import Sequence

from ..api import Api
from ..errors import DemoError
from .erp import SELLABLE, Balances, Erp
from .files import FileLink
from .mes import Mes
from .options import Options
from .store import Document, Store
from .web import WebLink
from .wms import Wms


def hub_balances(api: Api) -> Balances:
    """A function that asks the hub what is on hand: {item: pieces}; None when no node answers now."""
    def ask() -> dict[str, int] | None:
        found: dict[str, int] = {}
        after = ""
        with contextlib.suppress(DemoError):
            while page := api.get(f"/v1/collections/stock_moves/balances?by=item,location,unit&limit=1000&after={after}", seconds=0):
                for row in page["balances"]:
                    if row["location"].startswith(SELLABLE):
                        found[row["item"]] = found.get(row["item"], 0) + int(float(row["quantity"]))
                if not (after := urllib.parse.quote(page.get("next") or "", safe="")):
                    return found
        return None
    return ask


class Plant:
    """Owns everything below `directory`. start() and stop() once each; in between any thread may ask."""

    def __init__(self, directory: str | pathlib.Path, options: Options | None = None, endpoints: Sequence[str] = (),
                 balances: Balances | None = None) -> None:
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.options = options or Options()
        self.store = Store(self.directory / "plant.db")
        self.lock = threading.RLock()
        self.erp = Erp(self.store, self.options, balances or hub_balances(Api(endpoints, timeout=2.0)))
        self.mes = Mes(self.store, self.options)
        self.wms = Wms(self.store, self.options)
        self.parties = {party.name: party for party in (self.erp, self.mes, self.wms)}
        self.links: dict[str, FileLink | WebLink] = {
            name: FileLink(party, self.directory / name) for name, party in self.parties.items()
            if name != "mes" or self.options.mes == "files"}
        if self.options.mes != "files":
            self.links["mes"] = WebLink(self.mes, self.options.mes_port, self.lock, self.options.mes_hook)
        for link in self.links.values():
            link.start()
        self.paused = False
        self.trouble: str | None = None
        self._reported: list[Document] | None = None
        self._report_due = 0.0
        self._enough = threading.Event()
        self._thread: threading.Thread | None = None

    def start(self) -> None:
        self._thread = threading.Thread(target=self._live, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._enough.set()
        if self._thread is not None:
            self._thread.join(30)
        for link in self.links.values():
            link.stop()
        self.store.close()

    def _live(self) -> None:
        while not self._enough.wait(self.options.tick_seconds):
            try:
                self.tick()
            except Exception as error:  # shown by whoever asks for the state; the plant goes on
                self.trouble = repr(error)

    def tick(self) -> None:
        """One moment: documents come and go, and everybody lives on."""
        with self.lock:
            for name, link in self.links.items():
                link.step()
                if not self.paused:
                    self.parties[name].tick()
                else:
                    self.parties[name].ticks += 1
            if self.erp.ticks % 10 == 0:
                self.report_stock()

    def report_stock(self) -> None:
        """A report verifies only its own time, so an unchanged stock is reported again."""
        rows = self.wms.stock_rows()
        if rows != self._reported or time.monotonic() >= self._report_due:
            self.links["wms"].write_stock(rows)
            self._reported, self._report_due = rows, time.monotonic() + 2

    # --- steering ---

    def fault(self, system: str, name: str, count: int | None = None, value: float | None = None) -> None:
        self.parties[system].faults.set(name, count, value)

    def clear(self, system: str, name: str | None = None) -> None:
        self.parties[system].faults.clear(name)

    def mend(self, system: str) -> int:
        with self.lock:
            count = self.parties[system].mend()
            if isinstance(link := self.links[system], WebLink):
                link.mended()
            return count

    def is_settled(self) -> bool:
        """Everything is sold, bought, answered and delivered, every job done, and nothing lies around that should move on."""
        count, options = self.store.count, self.options
        with self.lock:
            return (count("erp", "order") >= options.orders and count("erp", "order", "open") == 0 and count("wms", "order", "open") == 0
                    and count("erp", "production", "open") == 0 and count("mes", "lot", "retest") == 0
                    and count("erp", "purchase") >= options.purchases and count("erp", "purchase", "open") == 0
                    and self.store.count("wms", "count", "proposed") == 0
                    and self.store.value("select count(*) from outbox where written = 0 and system in ('erp', 'wms')") == 0)

    def state(self) -> Document:
        """In numbers, for people and tests."""
        with self.lock:
            kinds = self.store.rows("select system, kind, state, count(*) from objects group by 1, 2, 3 order by 1, 2, 3")
            duplicates = dict(self.store.rows("select system, sum(times - 1) from received group by 1"))
            received = self.store.rows("select system, type, count(*) from received group by 1, 2")
            return {"objects": {f"{system}/{kind}/{state}": number for system, kind, state, number in kinds},
                    "received": {f"{system}/{kind}": number for system, kind, number in received},
                    "duplicates": {name: duplicates.get(name, 0) for name in self.parties},
                    "faults": {name: party.faults.shown() for name, party in self.parties.items()},
                    "settled": self.is_settled(), "trouble": self.trouble}

    def wait_settled(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while not self.is_settled():
            if time.monotonic() > deadline:
                raise TimeoutError(f"the plant did not settle within {seconds} s: {self.state()}")
            time.sleep(0.05)
