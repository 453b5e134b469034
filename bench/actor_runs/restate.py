"""Three Restate nodes that keep two flushed copies of their log, and one Node.js process with the handler."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import urllib.request
import uuid

from bench.peers.peer import ROOT, Peer, Unavailable, program
from tests.system.lab.process import free_ports

SERVER_VERSION, SDK_VERSION = "1.8.1", "1.18.4"
MODULES = ROOT / "build/npm/restate/node_modules"
PATH = "/cell/{}/set"
PROBED_KEYS = 200  # These spread over the 24 partitions.


def fetch() -> None:
    """The packages' installation scripts would report the download, so they do not run."""
    subprocess.run(["npm", "install", "--prefix", str(MODULES.parent), "--ignore-scripts", "--no-audit", "--no-fund", "--silent",
                    f"@restatedev/restate-server@{SERVER_VERSION}", f"@restatedev/restate-sdk@{SDK_VERSION}"],
                   env={**os.environ, "SCARF_ANALYTICS": "false"}, check=True)


def post(endpoint: str, path: str, value: object, key: str = "") -> object:
    headers = {"Content-Type": "application/json", **({"Idempotency-Key": key} if key else {})}
    with urllib.request.urlopen(urllib.request.Request(f"http://{endpoint}{path}", json.dumps(value).encode(), headers), timeout=30) as got:
        return json.load(got)


class Restate(Peer):
    name = "restate"

    def __init__(self, directory: pathlib.Path) -> None:
        super().__init__(directory)
        self.peer_ports, self.admin_ports, (self.handler_port,) = free_ports(3), free_ports(3), free_ports(1)

    @classmethod
    def require(cls) -> pathlib.Path:
        """Even without telemetry, each node looks for a newer release on GitHub, so it must have no way out."""
        links = json.loads(subprocess.check_output([program("ip", "iproute2"), "-json", "link"]))
        if [link["ifname"] for link in links if "UP" in link["flags"]] != ["lo"]:
            raise Unavailable("Restate must run in a network namespace that has only loopback")
        if shutil.which("node") is None:
            raise Unavailable("Restate's handler needs Node.js 26 on the PATH")
        with contextlib.suppress(StopIteration):
            return next(MODULES.glob("@restatedev/restate-server-*/bin/restate-server"))
        raise Unavailable("Restate is not installed. Add --fetch to install it from npm, or --alone to leave it out")

    @classmethod
    def version(cls) -> str:
        return subprocess.check_output([cls.require(), "--version"], text=True).strip()

    def start(self) -> None:
        self.spawn("handler", [shutil.which("node"), pathlib.Path(__file__).with_name("cell.mjs"), self.handler_port],
                   {"NODE_PATH": str(MODULES), "NODE_ENV": "production", "RESTATE_LOGGING": "ERROR"})
        super().start()

    def stop(self) -> None:
        for process in self.processes.values():
            process.kill()

    def start_node(self, node: int) -> None:
        settings = {
            "node-name": f"n{node}", "base-dir": str(self.directory), "auto-provision": node == 0, "default-replication": 2,
            "disable-telemetry": True, "log-filter": "warn", "listen-mode": "tcp", "bind-ip": "127.0.0.1", "advertised-host": "127.0.0.1",
            "bind-port": self.peer_ports[node], "metadata-client.addresses": [f"http://127.0.0.1:{port}" for port in self.peer_ports],
            "admin.bind-address": f"127.0.0.1:{self.admin_ports[node]}", "ingress.bind-address": self.endpoint(node)}
        path = self.directory / f"n{node}.toml"
        path.write_text("".join(f"{name} = {json.dumps(value)}\n" for name, value in settings.items()), encoding="utf-8")
        self.spawn(node, [self.require(), "--config-file", path], {"DO_NOT_TRACK": "1"})

    def healthy(self) -> bool:
        """Every node must take calls, and must recognize the retry of a call through another node."""
        post(f"127.0.0.1:{self.admin_ports[0]}", "/deployments", {"uri": f"http://127.0.0.1:{self.handler_port}"})
        key = uuid.uuid4().hex
        return (all(post(endpoint, PATH.format(key), "", key) == 1 for endpoint in self.endpoints)
                and all(post(self.endpoint(0), PATH.format(number), "") for number in range(PROBED_KEYS)))
