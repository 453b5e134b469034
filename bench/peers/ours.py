"""Mainstay, seen as a peer: real daemons on loopback with mutual TLS between them, default settings."""
import subprocess

from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

from .peer import Side, cpu_of, tree

FIRST_TOKEN = "mst_bootstrp_" + 43 * "x"  # of clusters that end with the command; clients show one that the cluster keeps
BUILD = {"directory": "build/optimized"}  # set by the commands


class Mainstay:
    """The same questions as of a Peer; nodes are 1..n."""

    name = "mainstay"
    suspendable = True
    attempt_ms = 250

    def __init__(self, directory, nodes=3, options=None, environment=None, build=None, tokens=False):
        self.cluster = Cluster(directory, nodes, build=build or BUILD["directory"], options=options, environment=environment,
                               token=FIRST_TOKEN if tokens else None)
        self.ids, self._client_token = self.cluster.ids, None
        for action in ("start", "start_node", "kill", "hang", "resume", "terminate", "stop", "endpoint", "leader", "wait_ready", "ready"):
            setattr(self, action, getattr(self.cluster, action))

    @classmethod
    def version(cls, build=None):
        daemon = f"{build or BUILD['directory']}/bin/mainstayd"
        said = subprocess.run([daemon, "--version"], capture_output=True, text=True, timeout=10).stdout
        return "Mainstay " + (said.split() or ["?"])[-1]

    @property
    def endpoints(self):
        return self.cluster.endpoints

    @property
    def processes(self):
        return self.cluster.processes

    def sides(self):
        return [Side(self, "Mainstay", "mainstay", lambda: self.endpoints, "HTTP and JSON, clients spread over the nodes",
                     self.client_token(), self.cluster.ca)]

    def leader_side(self):
        return Side(self, "Mainstay at the leader", "mainstay", lambda: [self.endpoint(self.leader())], "HTTP and JSON",
                    self.client_token(), self.cluster.ca, at_leader=True)

    def client_token(self):
        if self.cluster.token and not self._client_token:
            self._client_token = self.cluster.make_token("admin")
        return self._client_token

    def failover_side(self):
        return self.sides()[0]

    def drain(self, node):
        """Nothing: SIGTERM drains."""

    def term(self) -> int:
        return max(int(view["term"]) for node in self.ids if (view := self.cluster.view(node)))

    def healthy(self):
        """Every node is a ready member, and the state hashes of all agree."""
        views = [self.cluster.view(node) for node in self.ids]
        return all(self.ready(node) for node in self.ids) and all(view is not None and view["hashes_agree"] for view in views)

    def wait_healthy(self, seconds=60):
        wait_until(self.healthy, seconds, "every Mainstay node healthy")

    def cpu_seconds(self):
        return sum(cpu_of(pid) for process in self.processes.values() for pid in tree(process.pid))
