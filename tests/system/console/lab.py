"""The cluster behind the browser tests, and the socket through which they control it."""
import contextlib
import http.server
import json
import pathlib
import runpy
import secrets
import shutil
import socketserver
import ssl
import traceback

from clients.demo.api import Api
from clients.demo.plant.options import Options
from clients.demo.plant.plant import Plant, hub_balances
from tests.system.lab.backups import Backups
from tests.system.lab.cluster import PATIENT_ELECTIONS, Cluster
from tests.system.lab.process import SLOWNESS, wait_until

HERE = pathlib.Path(__file__).resolve().parent
PATIENCE_SECONDS = 120 * SLOWNESS


def fixtures(directory=HERE):
    """Returns the names that each file fixtures_*.py defines."""
    return [runpy.run_path(str(path)) for path in sorted(pathlib.Path(directory).glob("fixtures_*.py"))]


class Lab:
    """Three nodes with TLS and tokens, the sample plant with its adapters, and a backup service. `stack` stops all of it."""

    def __init__(self, directory, build, stack):
        self.directory, self.stack = pathlib.Path(directory), stack
        self.adapters, self.services = self.directory / "adapters", self.directory / "services"
        shutil.copytree("config/examples/plant", self.adapters)
        options = {"adapters.directory": str(self.adapters), "services.directory": str(self.services), **PATIENT_ELECTIONS}
        self.cluster = Cluster(self.directory / "cluster", build=build, options=options, token=f"mst_bootstrp_{secrets.token_urlsafe(32)}")
        self.cluster.use_https()
        self.cluster.prepare()
        self.backups = Backups(self.directory / "backups", self.cluster)
        (self.services / "sla.toml").write_text('kind = "service-levels"\nplacement = "each"\n', encoding="utf-8")
        api = Api(self.cluster.endpoints, tls=ssl.create_default_context(cafile=self.cluster.ca), token=self.cluster.token)
        plant = Options(orders=4, opening=100, changes=0, short_picks=0, holds=0, purchases=1, counts=False, transfers=False)
        self.plant = Plant(self.directory / "plant", plant, balances=hub_balances(api))
        self.tokens = {}

    def start(self):
        """A fixture's `prepare(lab)` runs before the nodes start, so it can add definitions and options."""
        for names in fixtures():
            names.get("prepare", lambda lab: None)(self)
        self.stack.callback(self.cluster.stop)
        for node in self.cluster.ids:
            self.cluster.write_configuration(node)
        self.cluster.start(PATIENCE_SECONDS)
        self.cluster.run_tool("collection", "declare", "count_decisions", "--deadline", "50s")
        for role in ("reader", "writer", "operator", "admin"):
            self.tokens[role] = self.cluster.run_tool("token", "create", f"lab-{role}", "--role", role, "--deadline", "50s").strip()
        self.plant.start()
        self.stack.callback(self.plant.stop)
        wait_until(self.plant.is_settled, PATIENCE_SECONDS, self.plant.state)

    def description(self):
        return {"origins": {node: f"https://{self.cluster.endpoint(node)}" for node in self.cluster.ids}, "ca": str(self.cluster.ca),
                "tokens": self.tokens, "socket": str(self.directory / "control")}


class Control(http.server.BaseHTTPRequestHandler):
    """Calls the function `name(lab, *arguments)` of a fixture, and responds with its result."""

    def do_POST(self):
        call = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            found = [names[call["name"]] for names in fixtures(call["fixtures"]) if call["name"] in names]
            if len(set(found)) != 1:
                raise LookupError(f"{len(found)} fixtures define {call['name']}")
            status, body = 200, json.dumps(found[0](self.server.lab, *call["arguments"]), default=str)
        except Exception:  # The browser test that made the call reports the failure.
            status, body = 500, traceback.format_exc()
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def running(kind, directory, build):
    """Yields the control server of a started lab. The main thread must serve it, because a node ends with the thread that started it."""
    with contextlib.ExitStack() as stack:
        lab = kind(directory, build, stack)
        lab.start()
        server = stack.enter_context(socketserver.UnixStreamServer(lab.description()["socket"], Control))
        server.lab, server.timeout = lab, 0.2
        yield server
