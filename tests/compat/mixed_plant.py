"""The sample plant on nodes of two releases at once, as in an upgrade: each node leads, takes writes of every kind, loses its disk and
changes its release, and all must hold the same and agree on their state hashes.

    python3 -m tests.compat.mixed_plant --build build/check --other DIR

DIR: a build of the other release; its mainstayd is enough. No part of ./check, since that build takes as long as a whole one.
"""
import argparse
import collections
import json
import pathlib
import random
import shutil
import time
import typing

from tests.compat.stored_plant import held_by
from tests.system.flows.harness import EXAMPLES, Factory
from tests.system.flows.hub_view import HubView
from tests.system.lab import scratch
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

Json = typing.Any

SCHEMA = {
    "type": "object", "required": ["name"], "additionalProperties": True,
    "properties": {"name": {"type": "string", "pattern": "^[A-Z]{1,3}-[0-9]+$"},
                   "hours": {"type": "number", "minimum": 0, "multipleOf": 0.25},
                   "note": {"type": "string", "maxLength": 400, "pattern": "[a-z]{1,20} ?[0-9]?"}},
    "patternProperties": {"^x-": {"type": "string"}}}


class MixedCluster(Cluster):
    """Each node runs the daemon that `programs` names for it."""

    programs: dict[int, pathlib.Path]

    def start_node(self, node: int) -> None:
        self.daemon = self.programs[node]
        super().start_node(node)


class Writer:
    """Writes of every kind, good and bad, the same for the same seed."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster = cluster
        self.random = random.Random(seed)
        self.answers: collections.Counter[str] = collections.Counter()
        self.sent: list[tuple[str, str, Json, str]] = []

    def declare(self) -> None:
        self.cluster.declare("machines", description="Maschinen · 机器", schema=SCHEMA, indexes=[{"name": "by-hall", "pointer": "/hall"}],
                             retention={"history_hours": 175680}, limits={"value_bytes": 4096, "records": 300})
        self.cluster.declare("notes")
        self.cluster.declare("tools", kind="ledger", ledger={"dimensions": ["tool", "place"], "scale": 3, "never_below": "0",
                                                            "except": [{"place": "SHOP"}]})

    def write(self, node: int, count: int) -> None:
        client = Client([self.cluster.endpoint(node)])
        for _ in range(count):
            method, path, body, operation = self.one()
            answer = client.request(method, path, None if body is None else json.dumps(body), {"Idempotency-Key": operation})
            self.answers[f"{method} {path.split('/')[2]} {answer.status}"] += 1
            if answer.status >= 500:
                raise RuntimeError(f"node {node}: {method} {path}: {answer.status} {answer.body!r}")
        client.close()

    def one(self) -> tuple[str, str, Json, str]:
        chance = self.random.random()
        if self.sent and chance < 0.05:  # again, through whichever node: at most once
            return self.random.choice(self.sent)
        if chance < 0.5:
            method, path, body = self.record()
        elif chance < 0.7:
            method, path, body = "POST", "/v1/collections/tools/entries", self.entry()
        elif chance < 0.85:
            method, path, body = "POST", "/v1/transactions", self.transaction()
        elif chance < 0.95:
            method, path, body = "POST", "/v1/batch", {"operations": [self.operation() for _ in range(self.random.randint(1, 20))]}
        else:
            method, path, body = "PUT", f"/v1/collections/{self.random.choice(['notes', 'made', 'bad'])}", self.declaration()
        self.sent.append((method, path, body, f"mixed-{len(self.sent)}-{self.random.random()}"))
        return self.sent[-1]

    def record(self) -> tuple[str, str, Json]:
        collection = self.random.choice(["machines", "notes"])
        method = self.random.choice(["PUT", "PUT", "PUT", "PATCH", "DELETE"])
        return method, f"/v1/collections/{collection}/records/{self.key()}", None if method == "DELETE" else self.value()

    def key(self) -> str:
        return f"M-{self.random.randint(0, 400)}"

    def value(self) -> Json:
        value: dict[str, Json] = {"name": self.random.choice(["AB-1", "Z-99", "lower", "ABCD-1", "Ü-1"]), "hall": self.random.randint(0, 5)}
        if self.random.random() < 0.5:
            value["hours"] = self.random.choice([0, 1.5, 0.1, -1, "1", 1e3])
        if self.random.random() < 0.5:
            value["note"] = self.random.choice(["", "a1", "größer " * 40, "x" * 390, "机器" * 100, "7" * 500])
        if self.random.random() < 0.1:
            value["x-more"] = self.random.choice(["text", 1, None, {"deep": [1, {"a": []}]}])
        return value

    def entry(self) -> Json:
        entry = {"id": f"E-{self.random.randint(0, 2000)}", "quantity": self.random.choice(["1", "2.5", "0.125", "0.0001", "-1", "1000"]),
                 "tool": self.random.choice(["DRILL", "SAW"]), "from": {"place": self.random.choice(["SHOP", "H1", "H2"])},
                 "to": {"place": self.random.choice(["SHOP", "H1", "H2", ""])}}
        if self.random.random() < 0.2:
            entry["reverses"] = f"E-{self.random.randint(0, 2000)}"
        return entry

    def operation(self) -> Json:
        kind = self.random.choice(["put", "patch", "delete", "post"])
        if kind == "post":
            entry = self.entry()
            return {"post": {"collection": "tools", "id": entry.pop("id"), "entry": entry}}
        name: dict[str, Json] = {"collection": self.random.choice(["machines", "notes", "nowhere"]), "key": self.key()}
        return {kind: name if kind == "delete" else {**name, "value": self.value()}}

    def transaction(self) -> Json:
        conditions: list[Json] = []
        if self.random.random() < 0.5:
            conditions.append({"collection": "notes", "key": self.key(), **self.random.choice(
                [{"version": 1}, {"exists": True}, {"absent": True}, {"fields": [{"pointer": "/hall", "equals": 1}]}])})
        if self.random.random() < 0.3:
            conditions.append({"ledger": "tools", "at": {"tool": "DRILL", "place": "H1"}, "at_least": "2"})
        return {"conditions": conditions, "operations": [self.operation() for _ in range(self.random.randint(1, 4))]}

    def declaration(self) -> Json:
        return self.random.choice([
            {}, {"description": f"number {self.random.random()}"}, {"colour": "red"}, {"kind": "table"}, {"schema": {"pattern": "(a"}},
            {"indexes": [{"name": "by-name", "pointer": "/name"}]}, {"schema": {"properties": {"hall": {"enum": [0, 1, 2, 3]}}}},
            {"indexes": [{"name": "by-hall", "pointer": "/hall"}, {"name": "by-hours", "pointer": "/hours"}]}])


def tell(text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')} {text}", flush=True)


class Upgrade:
    """Two releases, "this" and "other", and which node runs which."""

    def __init__(self, place: pathlib.Path, build: str, other: str, seed: int) -> None:
        self.build = {"this": pathlib.Path(build).resolve() / "bin/mainstayd", "other": pathlib.Path(other).resolve() / "bin/mainstayd"}
        self.factory = Factory(place, build, orders=6)
        if (examples := pathlib.Path(other).resolve().parents[1] / EXAMPLES).is_dir():  # An older release rejects newer settings.
            shutil.copytree(examples, self.factory.adapters, dirs_exist_ok=True)
        self.cluster = MixedCluster(place / "cluster", build=build, options={
            "adapters.directory": str(self.factory.adapters.resolve()), "storage.snapshot_entries": 1000})
        self.factory.cluster, self.factory.hub = self.cluster, HubView(self.cluster.endpoints)
        self.cluster.programs = {}
        self.writer = Writer(self.cluster, seed)

    def shown(self, node: int) -> str:
        return f"node {node} ({self.cluster.view(node)['release']})"

    def lead(self, node: int) -> None:
        def asked() -> bool:
            if self.cluster.leader() == node:
                return True
            self.cluster.run_tool("transfer", "--to", node, check=False)
            return False
        wait_until(asked, 20, f"node {node} leads")

    def exercise(self) -> None:
        """Every node leads, and every node takes writes."""
        for leader in self.cluster.ids:
            self.lead(leader)
            self.factory.plant.options.orders += 2
            for node in self.cluster.ids:
                self.writer.write(node, 120)
            tell(f"{self.shown(leader)} led; the answers so far: {sum(self.writer.answers.values())}")
        self.move_adapters()
        self.factory.wait_settled()
        self.compare()

    def move_adapters(self) -> None:
        for index, adapter in enumerate(("erp", "mes", "wms")):
            node = self.cluster.ids[(index + self.writer.random.randint(0, 2)) % 3]
            self.cluster.run_tool("flow", "move", adapter, node)
        self.factory.plant.options.orders += 3

    def wait_equal(self) -> None:
        """Every node is a voter and has compared its state hash with the others'."""
        def equal() -> bool:
            views = [self.cluster.view(node) for node in self.cluster.ids]
            return (all(views) and all(member["role"] == "voter" for view in views for member in view["members"])
                    and all(view["hashes_agree"] for view in views) and len({view["checked_index"] for view in views}) == 1)
        wait_until(equal, 60, lambda: f"all nodes voters with equal state: {[self.cluster.view(node) for node in self.cluster.ids]}")

    def compare(self) -> None:
        def texts() -> set[str]:
            return {json.dumps(held_by(self.cluster, node), sort_keys=True) for node in self.cluster.ids}
        wait_until(lambda: len(texts()) == 1, 60, "three nodes that hold the same")
        self.wait_equal()
        tell("all nodes hold the same, and their hashes agree")

    def swap(self, node: int, program: str, lost_disk: bool) -> None:
        self.cluster.kill(node)
        self.cluster.programs[node] = self.build[program]
        if lost_disk:
            shutil.rmtree(self.cluster.node_directory(node) / "data")
        self.writer.write(self.cluster.ids[node % 3], 200)
        self.cluster.start_node(node)
        self.cluster.wait_ready()
        self.wait_equal()
        tell(f"{self.shown(node)} came back{' with an empty disk' if lost_disk else ' under another release'}")

    def run(self, first: list[str]) -> None:
        self.cluster.programs = {node: self.build[first[node - 1]] for node in self.cluster.ids}
        self.factory.start()
        try:
            self.writer.declare()
            self.exercise()
            for node in self.cluster.ids:
                self.swap(node, first[node - 1], lost_disk=True)
            self.exercise()
            for node in self.cluster.ids:
                self.swap(node, "other" if first[node - 1] == "this" else "this", lost_disk=False)
                self.compare()
            self.exercise()
            for answer, count in sorted(self.writer.answers.items()):
                tell(f"{count:6} {answer}")
        finally:
            self.factory.stop()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", required=True)
    parser.add_argument("--other", required=True, help="build directory of the other release")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    for first in (["other", "other", "this"], ["this", "this", "other"]):
        tell(f"nodes: {', '.join(first)}")
        with scratch.directory("mixed") as place:
            Upgrade(pathlib.Path(place), options.build, options.other, options.seed).run(first)


if __name__ == "__main__":
    main()
