"""A Mainstay cluster of real daemons on loopback, each with its own directory, configuration and certificates."""
import hashlib
import json
import os
import pathlib
import signal
import ssl
import subprocess
from contextlib import closing

from .client import Client
from .process import SLOWNESS, Process, free_ports, wait_until


# ctest sets this variable for tests that do not judge time, so that a stall of the machine starts no election and ends no lease.
PATIENT = os.environ.get("LAB_PATIENT") == "1"
PATIENT_ELECTIONS = {"raft.election_min": "1s", "raft.election_max": "1500ms"}


class Cluster:
    """Nodes 1..n under `directory`. `stop()` ends every process, whatever state it is in. `environment` makes them lab daemons
    (tests/system/lab/daemon.cpp) with these variables; `node_environment[node]` has more of them for one node. `token`: the first one, with
    the role admin; without it the API asks for none, unless `options` say so."""

    name = "mainstay"
    protocol = "mainstay"

    def __init__(self, directory, nodes=3, build="build/check", options=None, environment=None, token=None):
        self.directory = pathlib.Path(directory).resolve()
        self.build = pathlib.Path(build).resolve()
        self.daemon = self._program("tests/system/lab/mainstayd-lab" if environment is not None else "bin/mainstayd")
        self.tool = self._program("bin/mainstay")
        self.environment, self.node_environment = environment or {}, {}
        self.slow_flushes = {}  # node -> milliseconds that each flush of its disk takes longer, from its next start on
        self.ids = list(range(1, nodes + 1))
        ports = free_ports(2 * nodes)
        self._api = dict(zip(self.ids, ports[:nodes]))
        self._peer = dict(zip(self.ids, ports[nodes:]))
        self.token = token
        # "section.option": value, for every node
        self.options = {"auth.enabled": token is not None, **(PATIENT_ELECTIONS if PATIENT and nodes > 1 else {}), **(options or {})}
        if token:
            self.options["auth.bootstrap_token_hash"] = "sha256:" + hashlib.sha256(token.encode()).hexdigest()
        self.ca = None  # verifies the API, after use_https()
        self._tls = None
        self.processes = {}
        self._prepared = False

    def _program(self, name):
        path = self.build / name
        if not path.exists():
            raise RuntimeError(f"{path} is missing: build first, or name the build directory with --build")
        return path

    # --- addresses ---

    def endpoint(self, node):
        return f"127.0.0.1:{self._api[node]}"

    def peer_port(self, node):
        return self._peer[node]

    @property
    def endpoints(self):
        return [self.endpoint(node) for node in self.ids]

    def set_ports(self, node, api, peer):
        """For nodes that were stored: their members know each other by these."""
        self._api[node], self._peer[node] = api, peer

    def use_https(self):
        """Call it before start(). The API then uses the nodes' certificates."""
        self.ca = self.directory / "certs" / "ca.pem"

    def client(self, nodes=None, timeout=10.0):
        if self.ca and not self._tls:
            self._tls = ssl.create_default_context(cafile=self.ca)
        return Client([self.endpoint(node) for node in nodes or self.ids], timeout, self._tls)

    # --- life ---

    def start(self, ready_seconds=30):
        self.prepare()
        for node in self.ids:
            self.start_node(node)
        self.wait_ready(ready_seconds)

    def prepare(self):
        """Certificates and configuration files, once."""
        if self._prepared:
            return
        self.directory.mkdir(parents=True, exist_ok=True)
        certificates = self.directory / "certs"
        self.run_tool("certs", "init-ca", "--directory", certificates, "--cluster", "lab")
        for node in self.ids:
            self.run_tool("certs", "node", node, "--directory", certificates, "--cluster", "lab", "--host", "127.0.0.1")
            self.write_configuration(node)
        self._prepared = True

    def add_node(self):
        """Grows the cluster as docs/operations.md tells, and gives the new node's id. It is a learner, then a voter by itself."""
        node = max(self.ids) + 1
        self._api[node], self._peer[node] = free_ports(2)
        self.ids.append(node)
        certificates = self.directory / "certs"
        self.run_tool("certs", "node", node, "--directory", certificates, "--cluster", "lab", "--host", "127.0.0.1")
        self.write_configuration(node)
        self.start_node(node)
        wait_until(lambda: self.view(node), 30, f"node {node} answers")
        self.run_tool("member", "add", node, f"127.0.0.1:{self._peer[node]}", self.endpoint(node))
        return node

    def node_directory(self, node):
        return self.directory / f"node{node}"

    def write_configuration(self, node, extra=None):
        home, certificates = self.node_directory(node), self.directory / "certs"
        home.mkdir(exist_ok=True)
        sections = {
            "node": {"id": node},
            "data": {"directory": str(home / "data")},
            "cluster": {"name": "lab"},
            "peer": {"listen": f"127.0.0.1:{self._peer[node]}"},
            "api": {"listen": self.endpoint(node)},
            "tls": {"ca": str(certificates / "ca.pem"), "certificate": str(certificates / f"node-{node}.pem"),
                    "key": str(certificates / f"node-{node}.key")},
        }
        if self.ca:
            sections["api"].update(tls_certificate=sections["tls"]["certificate"], tls_key=sections["tls"]["key"])
        for name, value in {**self.options, **(extra or {})}.items():
            section, option = name.split(".", 1)
            sections.setdefault(section, {})[option] = value
        text = "".join(f"[{section}]\n" + "".join(f"{option} = {_toml(value)}\n" for option, value in options.items())
                       for section, options in sections.items())
        for peer in self.ids:
            text += (f"[[cluster.peers]]\nid = {peer}\npeer = \"127.0.0.1:{self._peer[peer]}\"\n"
                     f"api = \"{self.endpoint(peer)}\"\n")
        (home / "mainstayd.toml").write_text(text, encoding="utf-8")

    def start_node(self, node):
        home = self.node_directory(node)
        # As a detached tracer, so that the process is the daemon itself.
        slowly = [] if node not in self.slow_flushes else [
            "strace", "-D", "-f", "-qqq", "-o", "/dev/null", "-e", "trace=fdatasync,fsync", "-e",
            f"inject=fdatasync,fsync:delay_enter={self.slow_flushes[node] * 1000}"]
        self.processes[node] = Process([*slowly, self.daemon, "--config", home / "mainstayd.toml"], home / "mainstayd.log",
                                       env={**os.environ, **self.environment, **self.node_environment.get(node, {})})

    def kill(self, node):
        self.processes[node].kill()

    def hang(self, node):
        """Frozen when it returns: the signal alone may reach some threads a moment later."""
        self.processes[node].signal(signal.SIGSTOP)
        wait_until(self.processes[node].frozen, 5 * SLOWNESS, f"node {node} frozen")

    def resume(self, node):
        self.processes[node].signal(signal.SIGCONT)

    def terminate(self, node, seconds=30):
        return self.processes[node].terminate(seconds)

    def stop(self):
        for process in self.processes.values():
            process.signal(signal.SIGCONT)
            process.signal(signal.SIGTERM)
        for process in self.processes.values():
            process.end()

    # --- questions ---

    def _patience(self, node):
        """Seconds for a response. On a busy machine, a running node may need more than one."""
        return 1.0 if node not in self.processes or self.processes[node].frozen() else 5.0 * SLOWNESS

    def ready(self, node):
        try:
            with closing(self.client([node], self._patience(node))) as client:
                return client.request("GET", "/readyz", deadline=0.5).status == 200
        except TimeoutError:
            return False

    def wait_ready(self, seconds=30 * SLOWNESS):
        for node in self.ids:
            if self.processes[node].running() or node not in self.processes:
                wait_until(lambda: self.ready(node) or not self.processes[node].running(), seconds, f"node {node} ready")
            if not self.processes[node].running():
                raise RuntimeError(f"node {node} ended with {self.processes[node].popen.returncode}:\n{self.processes[node].log_tail()}")

    def view(self, node):
        """What this node says of the cluster, or None when it does not answer."""
        try:
            with closing(self.client([node], self._patience(node))) as client:
                return client.request("GET", "/v1/cluster", headers=self.authorization(), deadline=1.0).json()
        except (TimeoutError, ValueError):
            return None

    def leader(self, seconds=10):
        """The node that says of itself that it leads, in the highest term."""
        def find():
            leading = [(view["term"], node) for node in self.ids
                       if self.processes[node].running() and (view := self.view(node)) and view["role"] == "leader"]
            return max(leading)[1] if leading else None
        return wait_until(find, seconds, "a node that leads")

    def authorization(self):
        return {"Authorization": f"Bearer {self.token}"} if self.token else {}

    def declare(self, collection, **declaration):
        """Declares a collection: plain documents unless said otherwise. Declaring it again is no change."""
        answer = self.client().request("PUT", f"/v1/collections/{collection}", json.dumps(declaration), self.authorization())
        if answer.status not in (200, 201):
            raise RuntimeError(f"collection {collection} was not declared: {answer.status} {answer.body[:300]!r}")

    def make_token(self, role):
        """The text of a new token, made with the first one."""
        wanted = json.dumps({"name": f"lab-{role}", "role": role})
        answer = self.client().request("POST", "/v1/tokens", wanted, self.authorization())
        if answer.status != 201:
            raise RuntimeError(f"no token was made: {answer.status} {answer.body[:300]!r}")
        return answer.json()["token"]

    def cpu_seconds(self):
        return sum(process.cpu_seconds() for process in self.processes.values())

    def run_tool(self, *words, check=True, seconds=60):
        """Runs the command-line tool; its standard output. Raises with what it said when it fails and `check` is set."""
        run = subprocess.run([str(self.tool), *map(str, words)], capture_output=True, text=True, timeout=seconds,
                             env={**os.environ, "MAINSTAY_ENDPOINTS": ",".join(self.endpoints),
                                  **({"MAINSTAY_CA": str(self.ca)} if self.ca and self._prepared else {}),
                                  **({"MAINSTAY_TOKEN": self.token} if self.token else {})})
        if check and run.returncode != 0:
            raise RuntimeError(f"mainstay {' '.join(map(str, words))}: exit code {run.returncode}: {run.stderr.strip()}")
        return run.stdout if check else run


def _toml(value):
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value) if isinstance(value, (int, float)) else f'"{value}"'
