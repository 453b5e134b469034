"""Stores the data directories of two paired regions that a release left behind while their link was cut.

    python3 -m tests.compat.stored_regions --build DIR --release RELEASE --first-port PORT

DIR is the build directory of that release. The regions have an open conflict, and each has changes that the other has not received.
The archive holds no certificates and no configuration, and its tokens never expire.
"""
import argparse
import json
import pathlib
import tarfile

from tests.compat.releases import RELEASED
from tests.compat.stored_actors import install_actors, install_asker, leave_question, leave_work
from tests.compat.stored_plant import claim_port, held_by
from tests.system.lab import scratch
from tests.system.lab.regions import MARKERS, Regions


class StoredRegions(Regions):
    """Two regions with one real daemon each, on four consecutive ports."""

    def __init__(self, place, build, first_port):
        self.first_ports = {"north": first_port, "south": first_port + 2}
        super().__init__(place, build, short_times=False)
        self.both = (self.north, self.south)

    def _connect(self, caller, called, token_file):
        port = self.first_ports[called.region]
        called.set_ports(1, api=claim_port(port), peer=claim_port(port + 1))
        return super()._connect(caller, called, token_file)


def shown_by(region):
    return {"collections": held_by(region, 1), "conflicts": [region.read(f"/v1/conflicts/{row['id']}") for row in region.conflicts()],
            "unsent": [json.loads(line) for line in region.run_tool("region", "unsent").splitlines()]}


def receive(region, entry, quantity):
    region.run_tool("ledger", "post", "stock",
                    json.dumps({"id": entry, "quantity": quantity, "from": {"place": "SUPPLIER"}, "to": {"place": "H1"}}))


def write_shared(pair):
    north = pair.north
    north.declare("orders", conflict="keep_both")
    north.declare("notes")
    north.declare("counters", conflict="home_region")
    north.declare("stock", kind="ledger", ledger={"dimensions": ["place"], "never_below": "0", "except": [{"place": "SUPPLIER"}]})
    receive(north, "shared", "10")
    north.run_tool("put", "notes", "obsolete", '"größer · 更大"')
    north.give_homes("home", "stock", "south")
    pair.wait_caught_up()
    pair.cut()
    for region in pair.both:
        region.run_tool("put", "orders", "A", json.dumps(region.region))
    pair.heal()
    pair.wait_caught_up()


def write_unsent(pair):
    north, south = pair.both
    pair.cut()
    for region in pair.both:
        region.run_tool("delete", MARKERS, region.region)  # A later test must not take a stored marker for its own.
        region.run_tool("put", "orders", "B", json.dumps(region.region))
        region.run_tool("put", "notes", region.region, "1", "--operation", f"note-of-{region.region}")
    north.declare("parts")
    north.run_tool("put", "parts", "P-1", "1")
    north.run_tool("put", "counters", "next", "7")
    south.run_tool("delete", "notes", "obsolete")
    receive(south, "unsent", "5")


def make(build, release, first_port):
    with scratch.directory("stored") as place:
        home = pathlib.Path(place)
        pair = StoredRegions(home, build, first_port)
        for region in pair.both:
            install_actors(region.services)
            install_asker(region.services)
        try:
            pair.start()
            token = pair.north.make_token("admin")
            leave_work(pair.north)
            leave_question(pair.north)
            write_shared(pair)
            write_unsent(pair)
            held = {"first_port": first_port, "admin_token": token, "link_token": pair.north.token_file.read_text(encoding="ascii"),
                    **{region.region: shown_by(region) for region in pair.both}}
        finally:
            pair.stop()
        (home / "held.json").write_text(json.dumps(held, ensure_ascii=False, sort_keys=True), encoding="utf-8")
        with tarfile.open(RELEASED / release / "regions.tar.xz", "w:xz") as archive:
            for name in ("held.json", "north/node1/data", "south/node1/data"):
                archive.add(home / name, name)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", required=True, help="build directory of that release")
    parser.add_argument("--release", required=True)
    parser.add_argument("--first-port", type=int, required=True, help="the first of four ports (see README.md)")
    options = parser.parse_args()
    make(options.build, options.release, options.first_port)
