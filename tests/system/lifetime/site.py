"""One cluster as its users see it, through the HTTP API and the tool."""
import collections
import json
import os
import subprocess
import urllib.parse

from clients.demo.hub_view import HubView
from tests.system.lab.process import SLOWNESS

TOOL_SECONDS_MAX = 600 * SLOWNESS


class Unavailable(Exception):
    """The cluster cannot serve a request now."""


class Refused(Exception):
    """The cluster has rejected a valid request."""


def quote(text):
    return urllib.parse.quote(text, safe="")


def record_path(collection, key):
    return f"/v1/collections/{collection}/records/{quote(key)}"


def letter_path(key, action):
    adapter, _, letter = key.partition("/")
    return f"/v1/adapters/{adapter}/letters/{quote(letter)}/{action}"


class Site(HubView):
    """`cluster` is a Region of the lab, also if it has no peer."""

    def __init__(self, cluster, backups, environment):
        super().__init__(cluster.endpoints)
        self.cluster, self.backups, self.name = cluster, backups, cluster.region
        self.adapters = cluster.directory / "adapters"
        self.adapters.mkdir()
        cluster.options["adapters.directory"] = str(self.adapters)
        cluster.environment = environment
        self.client = cluster.client(timeout=30)

    def close(self):
        self.client.close()
        self.cluster.kill_all()

    def running(self):
        return [node for node, process in self.cluster.processes.items() if process.running()]

    def data(self, node):
        return self.cluster.node_directory(node) / "data"

    def call(self, method, path, body=None, headers=None, undecided_too=False):
        try:
            answer = self.client.request(method, path, None if body is None else json.dumps(body),
                                         {**self.cluster.authorization(), **(headers or {})}, deadline=0.2)
        except TimeoutError as error:
            raise Unavailable(str(error)) from None
        if answer.status >= 500 and not undecided_too:
            raise Unavailable(f"{method} {path} in {self.name}: {answer.status} {answer.body[:400]!r}")
        return answer

    def ask(self, path):
        answer = self.call("GET", path)
        if answer.status not in (200, 404):
            raise Unavailable(f"GET {path} in {self.name}: {answer.status} {answer.body[:400]!r}")
        return answer.json() if answer.status == 200 else None

    def records_from(self, system, collection):
        """Hides the shop's orders from the sample plant's comparison."""
        return {key: value for key, value in super().records_from(system, collection).items() if not key.startswith("shop/")}

    def postings(self, ledger):
        """The quantities outside the store, by item and location."""
        found = collections.defaultdict(dict)
        for row in self.listing(ledger, "balances"):
            if row["location"] != "STORE" and (quantity := float(row["quantity"])):
                found[row["item"]][row["location"]] = quantity
        return found

    def actor_letters(self, kind):
        return (self.ask(f"/v1/services/{kind}/letters") or {}).get("letters", [])

    def findings(self):
        return self.ask("/v1/doctor")["findings"]

    def undecided(self):
        return [conflict for conflict in self.ask("/v1/conflicts?after=open&limit=1000")["conflicts"] if conflict["undecided"]]

    def tool(self, *words):
        cluster = self.cluster
        environment = {**os.environ, **cluster.environment, "MAINSTAY_ENDPOINTS": ",".join(cluster.endpoints),
                       "MAINSTAY_CA": str(cluster.ca), "MAINSTAY_TOKEN": cluster.token}
        run = subprocess.run([cluster.tool, *map(str, words)], capture_output=True, text=True, timeout=TOOL_SECONDS_MAX, env=environment,
                             stdin=subprocess.DEVNULL, check=False)
        report = f"mainstay {' '.join(map(str, words))}: exit code {run.returncode}: {run.stdout}{run.stderr}"
        with open(cluster.directory / "tool.log", "a", encoding="utf-8") as log:
            print(report, file=log)
        if run.returncode != 0:
            raise Refused(report)
        return run.stdout

    def restore(self, backups, *words):
        """Fills the first node's empty data directory."""
        self.cluster.write_configuration(1)
        self.tool("restore", "cluster", "--from", backups.repository, "--identity", backups.key, "--config",
                  self.cluster.node_directory(1) / "mainstayd.toml", *words)
