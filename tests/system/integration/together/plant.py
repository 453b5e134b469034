"""Tryton, a shop, two suppliers and one node, set up from the examples as the guides say. If the WMS owns the stock, there are also a
warehouse and an MES."""
import contextlib
import itertools
import pathlib
import re
import shutil

from tests.compat.declarations import upgraded
from tests.compat.releases import build_of, unpack_source
from tests.system.flows.hub_view import HubView
from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.mosquitto.plant import Mes
from tests.system.integration.postgres.server import PostgresServer
from tests.system.integration.tryton.server import HUB_PASSWORD, Erp
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

from .office import Office
from .story import SUPPLIERS
from .warehouse import Warehouse

PATIENCE = 900 * SLOWNESS
# It reports its moves in files of one name, and the stock of its location once a night.
DEPOT = """kind = "file"
source = {poll = "500ms", types = {move = {mapping = "wms_move.json", messages = "events"}}}
reconcile = [{name = "stock", mapping = "wms_level.json", collection = "stock_moves", balances = true, where = {"/location" = "STO"}}]
[settings]
arrival = "rename"
in = [{type = "move", pattern = "*.csv", format = "csv", split = "row"}]
observe = [{kind = "stock", directory = "levels", pattern = "*.json", format = "json"}]
"""


class Plant(contextlib.ExitStack):
    """`owner` is "wms" or "tryton". `examples` and `programs` name the releases that these come from. The default is this tree."""

    def __init__(self, owner, build, examples=None, programs=None):
        super().__init__()
        self.owner, self.build, self.examples, self.programs = owner, build, examples, programs
        self._definitions = {}
        self.warehouse, self._markers = None, itertools.count()

    def install(self):
        """Starts everything except the node."""
        self.erp = self.enter_context(Erp(self.build))
        self.office = Office(self.erp.url)
        self.directory = pathlib.Path(self.enter_context(scratch.directory("oracle"))).resolve()
        self.adapters = self.directory / "adapters"
        self.adapters.mkdir()
        if self.examples:
            unpack_source(self.examples, self.directory / "source")
        self._connect_erp()
        # Without `subject`, which is optional, a row's ordering key is its position in the file.
        self._connect_partner("shop", "file/shop.toml", *[(r"\nsubject = .*", "")] * (self.owner == "wms"))
        for supplier in SUPPLIERS:
            self._connect_partner(supplier.lower(), "edi/supplier.toml", ('"SUPPLIER"', f'"{supplier}"'))
        if self.owner == "wms":
            self._connect_floor()
        build = build_of(self.programs) if self.programs else self.build
        self.cluster = Cluster(self.directory / "cluster", 1, build, {"adapters.directory": str(self.adapters)})
        self.callback(self.cluster.stop)
        self.hub = HubView(self.cluster.endpoints)

    def start(self):
        self.cluster.start()
        for name in ("supplier_answers", "edi_acknowledgements"):
            self.cluster.declare(name)

    def update_examples(self):
        """Replaces all definitions and mappings with those of this tree."""
        self.examples = None
        for name, (example, changes) in self._definitions.items():
            self._define(name, example, *changes)

    def _define(self, name, example, *changes):
        self._definitions[name] = example, changes
        path = (self.directory / "source" if self.examples else pathlib.Path()) / "config/examples/adapters" / example
        for mapping in path.parent.glob("*.json"):
            shutil.copy(mapping, self.adapters)
        text = path.read_text(encoding="utf-8")
        for pattern, new in changes:
            text, count = re.subn(pattern, new, text)
            if not count:
                raise ValueError(f"{path} has no {pattern}")
        if self.examples and not self.programs:
            text = upgraded(text, lambda file: (self.adapters / file).read_text(encoding="utf-8"))
        (self.adapters / f"{name}.toml").write_text(text, encoding="utf-8")
        (self.adapters / f"{name}.password").write_text(HUB_PASSWORD, encoding="ascii")

    def _connect_erp(self):
        changes = [("http://127.0.0.1:8000/erp/", self.erp.url), ('overlap = "60s"', 'overlap = "15s"'),
                   ('settle = "30s"', 'settle = "30s"\ncall_timeout = "2m"')]
        if self.owner == "tryton":
            changes += [(r"models = \[", 'models = ["stock.move", '), (r'\[\[export]]\ncollection = "stock_moves"\n(.+\n)+', "")]
        self._define("erp", "tryton/erp.toml", *changes, (r"\n\[units]\n", '\n[units]\nbx = "BX"\n'))

    def _connect_partner(self, name, example, *changes):
        for folder in ("in", "out", "done", "levels"):
            (self.directory / name / folder).mkdir(parents=True)
        self._define(name, example, (r"/var/lib/exchange/\w+", str(self.directory / name)), *changes)

    def _connect_floor(self):
        server, broker = PostgresServer(), Broker()
        for one in (server, broker):
            self.callback(one.stop)
            one.start()
        server.create("wms")
        self.warehouse, self.mes = Warehouse(server, {}), Mes(broker.port, resend=2)
        self.callback(self.warehouse.sql.close)
        self.callback(self.mes.stop)
        self._define("wms", "postgres/wms.toml", (r'host=wms-db[^"]+', server.conninfo("wms")))
        self._define("mes", "mqtt/mes.toml", *((re.escape(old), new) for old, new in broker.in_example()))

    def connect_depot(self):
        for folder in ("in", "levels"):
            (self.directory / "depot" / folder).mkdir(parents=True)
        (self.adapters / "depot.toml").write_text(f'{DEPOT}directory = "{self.directory / "depot"}"\n', encoding="utf-8")

    def files_sent(self, partner):
        paths = sorted((self.directory / partner / "out").glob("[!.]*.*"), key=lambda path: path.stat().st_mtime_ns)
        return [path.read_text(encoding="utf-8") for path in paths]

    def upload(self, files, partner="shop"):
        """The partner delivers these texts by file name, and waits until they are gone."""
        draft = self.directory / "shop/draft"
        for name, text in files.items():
            draft.write_text(text, encoding="ascii")
            draft.rename(self.directory / partner / "in" / name)
        self.wait(lambda: not any(self.directory.glob(f"{partner}/in/*.csv")), f"the {partner}'s files are read")

    @contextlib.contextmanager
    def office_hours(self):
        """Polls would take half of Tryton's time during a large batch."""
        self.cluster.run_tool("flow", "pause", "erp")
        yield
        self.cluster.run_tool("flow", "resume", "erp")

    def wait(self, condition, what):
        def is_over():
            if not self.cluster.processes[1].running():
                raise RuntimeError(f"the node has ended:\n{self.cluster.processes[1].log_tail()}")
            return condition()
        return wait_until(is_over, PATIENCE, lambda: f"{what}: {self.hub.ask('/v1/adapters')}", pause=0.3)

    def command(self, command, *adapters):
        """Runs a command of `mainstay flow` to its end, for these adapters and the WMS."""
        for adapter in adapters + ("wms",) * bool(self.warehouse):
            self.cluster.run_tool("flow", command, adapter, seconds=PATIENCE)

        def states():
            return {one["state"] for one in self.hub.records("hub-commands").values()}
        self.wait(lambda: states() <= {"done", "failed"}, f"each {command} ends")
        assert states() == {"done"}, self.hub.records("hub-commands")

    def _is_idle(self):
        if self.warehouse and (self.mes.unacknowledged or self.warehouse.has_unread()):
            return False
        return not any(adapter["out"]["pending"] for adapter in self.hub.ask("/v1/adapters")["adapters"])

    def notices(self):
        """Those of all adapters, each with the name of its adapter."""
        adapters = [one["adapter"] for one in self.hub.ask("/v1/adapters")["adapters"]]
        return [{**one, "adapter": name} for name in adapters for one in self.hub.ask(f"/v1/adapters/{name}/notices?limit=1000")["notices"]]

    def rest(self):
        """Waits until nothing is on its way. Between two markers, the adapter has read all of Tryton's models."""
        while True:
            self.wait(self._is_idle, "all messages are read and all operations are sent")
            posted = len(self.hub.effects("erp"))
            for marker in map(str, itertools.islice(self._markers, 2)):
                self.office.write("party.party", {self.office.parties["MARKER"]["id"]: {"name": marker}})
                self.wait(lambda: (self.hub.ask("/v1/collections/parties/records/erp%2FMARKER") or {}).get("name") == marker,
                          "the hub has read Tryton")
            if self._is_idle() and len(self.hub.effects("erp")) == posted:
                return
