"""Changes to declarations, adapters and secrets."""
import contextlib
import json
import re

from clients.demo.plant.files import write_whole

from .. import definitions
from ..clock import HOUR
from ..partners import Depot
from ..properties import WORKING
from ..sequence import event


def write_declaration(world, collection, path, value):
    """Reads the declaration and writes it back with one change, which every release supports."""
    declaration = world.read(f"/v1/collections/{collection}")["declaration"]
    section, _, field = path.rpartition("/")
    if section == "indexes":
        declaration["indexes"] = [*(index for index in declaration.get("indexes", []) if index["name"] != field),
                                  {"name": field, "pointer": value}]
    else:
        (declaration[section] if section else declaration)[field] = value
    world.request("PUT", f"/v1/collections/{collection}", declaration)


def change_declaration(world, collection, path, value):
    world.perform("settings", [f"{collection} {path}"], lambda: write_declaration(world, collection, path, value))
    world.model.settings[collection, path] = value
    return f"{collection} {path} {value}"


@event()
def add_index(world, dice):
    field = dice.choice(["route", "region", "season"])
    return change_declaration(world, dice.choice(["orders", "items", "shipments"]), f"indexes/{field}", f"/extension/{field}")


@event()
def bound_stock(world, _):
    """The bound is below the balance of the suppliers, so that it rejects none of the warehouse's moves."""
    return change_declaration(world, "stock_moves", "ledger/never_below", "-1000000.000000")


@event()
def set_conflict_rule(world, dice):
    return change_declaration(world, dice.choice(["orders", "items"]), "conflict", dice.choice(["home_region", "keep_both"]))


@event(weight=3)
def lengthen_history(world, dice):
    collection = dice.choice(["recipes", "recipes", "orders"])
    days = 20 if world.model.history_hours(collection) < 20 * 24 else 7 * 365
    return change_declaration(world, collection, "retention/history_hours", days * 24)


@event()
def add_export(world, dice):
    collection = dice.choice(["items", "locations", "shipments"])
    world.model.exports.add(collection)
    world.define(definitions.depot(world.flags, world.depot, world.model.exports))
    return collection


@event()
def change_mapping(world, _):
    world.define(definitions.shop(world.flags, world.shop.directory, 1 + next(world.numbers)))


@event("!definitions-differ", sets="definitions-differ", weight=0.5)
def add_adapter(world, _):
    """The administrator forgets the standby region at first."""
    name = f"report-{len(world.reports) + 1}"
    world.reports[name] = world.enter_context(contextlib.closing(Depot(world.directory / name)))
    world.define(definitions.report(name, world.directory / name), [world.site])
    world.wait(lambda: world.reports[name].documents, "the new adapter works")


@event(ends="definitions-differ", weight=5)
def copy_definitions(world, _):
    for name, receiver in world.reports.items():
        world.define(definitions.report(name, receiver.directory))


@event()
def rotate_token(world, _, seconds=0):
    token, former = {"subject": f"token {len(world.model.tokens) + 1}"}, world.model.tokens[-1:]

    def rotate():
        token.update(world.create_token("mixer", role="writer", collections=["recipes"],
                                        **({"expires": world.clock.text(seconds)} if seconds else {})))
        for one in former:
            world.request("DELETE", f"/v1/tokens/{one['id']}")
    world.perform("tokens", [one["subject"] for one in (token, *former)], rotate)
    world.model.tokens.append(token)


@event(weight=0.5)
def token_nears_expiry(world, dice):
    rotate_token(world, dice, 48 * HOUR)

    def differences():
        if world.model.tokens[-1]["name"] not in json.dumps(world.site.findings()):
            yield "expiring token", "the application's token expires within two days, and doctor does not name it"
    world.expect(WORKING, differences)
    rotate_token(world, dice)


@event("!node-down !repository-away", weight=0.5)
def rotate_backup_key(world, _):
    site, key = world.site, world.directory / f"recovery-{next(world.numbers)}.key"
    recipient = site.tool("backup", "keygen", "--out", key).strip()
    with open(site.backups.key, "a", encoding="ascii") as keys:
        keys.write(key.read_text(encoding="ascii"))
    definition = site.cluster.services / "backup.toml"
    write_whole(definition, re.sub(r"recipients = .*", f'recipients = ["{recipient}"]', definition.read_text(encoding="utf-8")))
    world.wait(lambda: (site.ask("/v1/backups")["backups"][0].get("keys") or {}).get("in_use") == [recipient], "the new key is in use")
    world.wait_protected()
