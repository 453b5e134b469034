"""The sample plant with its three nodes as a release left it on the disk: data, configuration, adapters, and what each node held.

    python3 -m tests.compat.stored_plant --build DIR --release RELEASE --first-port PORT

An archive is made once, by the release itself, and never again: `plant_test.py` opens it with today's programs.
"""
import argparse
import functools
import json
import pathlib
import tarfile
import typing

from tests.compat.declarations import upgrade_directory
from tests.compat.releases import RELEASED, extract
from tests.compat.stored_actors import install_actors, leave_work
from tests.system.flows.harness import Factory, HubView
from tests.system.lab import scratch
from tests.system.lab.client import Answer, Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, STORED_PORTS, _reserve, wait_until

HOME = "/srv/plant"  # stands in the stored configuration where the directory was
ORDERS = 12
# Not stored: what is made anew, or says nothing.
LEFT_OUT = ("certs", ".in-use", "evidence", "__pycache__")
LOW_PORTS = range(1024, 2048)  # free_ports() never draws these.
# The only changes that today's nodes make to stored declarations. They can happen at any moment, so held_by() leaves these indexes out.
ADDED_INDEXES = {"stock_moves": json.loads(pathlib.Path("schemas/records/stock_moves.json").read_text(encoding="utf-8"))["indexes"],
                 "hub-effects": [{"name": "source", "pointer": "/source/key"}]}

Held = dict[str, typing.Any]
Get = typing.Callable[[str], Answer]


@functools.cache
def claim_port(port: int) -> int:
    """Stored nodes know each other by fixed ports. This claims such a port, and waits if an earlier test has just used it."""
    assert port in LOW_PORTS or port in STORED_PORTS, f"another test could draw port {port}"
    wait_until(lambda: _reserve(port), 180 * SLOWNESS, f"port {port} of a stored node is free")
    return port


def held_by(cluster: Cluster, node: int) -> Held:
    """What a node shows of every collection: the declaration, each record with its version, revision, value and author, each balance."""
    client = cluster.client([node])
    get = functools.partial(client.request, "GET", headers=cluster.authorization())
    found: Held = {}
    knows_authors = not get("/v1/cluster").json()["release"].startswith(("0.5.", "0.6."))
    query = "?limit=1000&authors=true" if knows_authors else "?limit=1000"
    for row in get("/v1/collections").json()["collections"]:
        name = row["name"]
        declared = get(f"/v1/collections/{name}").json()
        if name in ADDED_INDEXES:
            declared["declaration"]["indexes"] = [one for one in declared["declaration"]["indexes"] if one not in ADDED_INDEXES[name]]
        found[name] = {"declaration": declared["declaration"]}
        if declared["declaration"].get("kind") == "ledger":
            found[name]["entries"] = pages(get, f"/v1/collections/{name}/entries{query}", "entries", "id")
            found[name]["balances"] = balances(get, name)
        else:
            found[name]["records"] = pages(get, f"/v1/collections/{name}/records{query}", "records", "key")
    client.close()
    return found


def pages(get: Get, path: str, member: str, key: str) -> Held:
    found: Held = {}
    after = ""
    while True:
        page = get(f"{path}&after={quoted(after)}").json()
        found |= {row[key]: row for row in page[member]}
        after = page.get("next")
        if not after:
            return found


def balances(get: Get, name: str) -> list[str]:
    found: list[str] = []
    after = ""
    while True:
        page = get(f"/v1/collections/{name}/balances?limit=1000&after={quoted(after)}").json()
        found += [json.dumps(row, sort_keys=True) for row in page["balances"]]
        after = page.get("next")
        if not after:
            return sorted(found)


def quoted(text: str) -> str:
    from urllib.parse import quote
    return quote(text, safe="")


# --- making ---

def write_more(cluster: Cluster) -> None:
    """What the plant does not use: a schema, indexes, kept history, patches, removals, a bounded ledger with a reversal."""
    client = Client(cluster.endpoints)

    def ask(method: str, path: str, body: object, status: int = 0) -> None:
        answer = client.request(method, path, None if body is None else json.dumps(body), {"Mainstay-Note": quoted("盘点 7")})
        if status and answer.status != status or not status and answer.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer.status} {answer.body!r}")
    schema = {"type": "object", "required": ["name"],
              "properties": {"name": {"type": "string", "pattern": "^[A-Z]{1,3}-[0-9]+$"}, "hours": {"minimum": 0}}}
    cluster.declare("machines", description="Maschinen · 机器", schema=schema, indexes=[{"name": "by-hall", "pointer": "/hall"}],
                    retention={"history_hours": 175680}, limits={"value_bytes": 4096, "records": 100})
    cluster.declare("tools", kind="ledger", ledger={"dimensions": ["tool", "place"], "scale": 3, "never_below": "0",
                                                    "except": [{"place": "SHOP"}]})
    for number in range(20):
        ask("PUT", f"/v1/collections/machines/records/M%2F{number}", {"name": f"AB-{number}", "hall": number % 3, "hours": 1.50})
    for number in range(0, 20, 4):
        ask("PATCH", f"/v1/collections/machines/records/M%2F{number}", {"hours": None, "note": "größer"})
    ask("DELETE", "/v1/collections/machines/records/M%2F7", None)
    ask("PUT", "/v1/collections/machines/records/M%2F8", {"name": "lower"}, 400)
    ends: Held = {"tool": "DRILL", "from": {"place": "SHOP"}, "to": {"place": "H1"}}
    ask("POST", "/v1/collections/tools/entries", {"id": "in-1", "quantity": "7.500", **ends})
    ask("POST", "/v1/collections/tools/entries", {"id": "in-1-r", "quantity": "7.5", "tool": "DRILL", "reverses": "in-1",
                                                  "from": ends["to"], "to": ends["from"]})
    ask("POST", "/v1/collections/tools/entries", {"id": "in-2", "quantity": "2", **ends})
    client.close()


def make(build: str, release: str, first_port: int) -> None:
    with scratch.directory("stored") as place:
        factory = Factory(pathlib.Path(place), build, orders=ORDERS)
        for node, port in zip(factory.cluster.ids, range(first_port, first_port + 6, 2)):
            factory.cluster.set_ports(node, api=claim_port(port), peer=claim_port(port + 1))
        factory.hub = HubView(factory.cluster.endpoints)
        services = pathlib.Path(place).resolve() / "services"
        install_actors(services)
        factory.cluster.options["services.directory"] = str(services)
        factory.start()
        try:
            write_more(factory.cluster)
            leave_work(factory.cluster)
            factory.wait_settled()
            wait_until(lambda: len({json.dumps(held_by(factory.cluster, node), sort_keys=True) for node in factory.cluster.ids}) == 1, 30,
                       "three nodes that hold the same")
            held = held_by(factory.cluster, factory.cluster.ids[0])
        finally:
            factory.stop()
        home = pathlib.Path(place)
        (home / "held.json").write_text(json.dumps(held, ensure_ascii=False, sort_keys=True), encoding="utf-8")
        for node in factory.cluster.ids:
            path = factory.cluster.node_directory(node) / "mainstayd.toml"
            path.write_text(path.read_text(encoding="utf-8").replace(str(home.resolve()), HOME), encoding="utf-8")
        RELEASED.joinpath(release).mkdir(parents=True, exist_ok=True)
        with tarfile.open(RELEASED / release / "plant.tar.xz", "w:xz") as archive:
            archive.add(home, ".", filter=wanted)


def wanted(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
    name = pathlib.Path(entry.name).name
    return None if name in LEFT_OUT or name.endswith(".log") else entry


# --- opening ---

class StoredCluster(Cluster):
    """The nodes of an archive with today's programs: their own configuration and data, new certificates, the addresses they know."""

    def prepare(self) -> None:
        certificates = self.directory / "certs"
        self.run_tool("certs", "init-ca", "--directory", certificates, "--cluster", "lab")
        for node in self.ids:
            self.run_tool("certs", "node", node, "--directory", certificates, "--cluster", "lab", "--host", "127.0.0.1")


def unpack(release: str, place: pathlib.Path) -> Held:
    """Lays the plant of a release into an empty directory; what its nodes held."""
    extract(release, "plant.tar.xz", place)
    upgrade_directory(place / "adapters")
    for path in place.glob("cluster/node*/mainstayd.toml"):
        path.write_text(path.read_text(encoding="utf-8").replace(HOME, str(place.resolve())), encoding="utf-8")
    return typing.cast(Held, json.loads((place / "held.json").read_text(encoding="utf-8")))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", required=True, help="build directory of that release")
    parser.add_argument("--release", required=True)
    parser.add_argument("--first-port", type=int, required=True, help="the first of six ports (see README.md)")
    options = parser.parse_args()
    make(options.build, options.release, options.first_port)
