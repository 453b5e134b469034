"""What the partners of an untidy plant do: they reuse file names, have a past, and restore their databases."""
import contextlib

from tests.system.flows.reports import named_by_letter

from .. import definitions
from ..partners import Depot
from ..portal import DEPOTS, Portal
from ..properties import AGREE, check, is_reported
from ..sequence import event
from .business import send_wrong_unit, some_order


@event("untidy !shop-paused", sets="needs-repair")
def reuse_file_name(world, dice):
    """Another order arrives under the name of a rejected one, whose dead letter must stay open."""
    number = world.new_order_number()
    send_wrong_unit(world, dice)
    name = world.model.bad_files[number]
    world.wait(lambda: is_reported(world, number) and not (world.shop.directory / "in" / name).exists(), f"{name} is rejected")
    return world.send_order(world.new_order_number(), some_order(dice), name)


@event("untidy !portal", sets="portal", weight=4)
def connect_portal(world, dice):
    world.portal = world.enter_context(contextlib.closing(Portal()))
    for _ in range(4):
        call_off(world, dice)
    world.branches = {name: world.enter_context(contextlib.closing(Depot(world.directory / name))) for name in DEPOTS}
    world.declare(call_offs={})
    world.define(definitions.portal(world.portal.port, world.branches))


@event("portal")
def call_off(world, dice):
    world.portal.add(dice.randint(1, 999))
    world.portal.change(dice.choice(list(world.portal.rows().values())), dice.randint(1, 999))


@event("portal")
def restore_portal(world, dice):
    """The new call-off lies behind the hub's read position."""
    world.receive(*world.portal.restore(dice.randint(2, 4)))
    world.portal.add(dice.randint(1, 999))


@check(AGREE, "portal")
def the_hub_has_each_call_off(world):
    rows, records = world.portal.rows(), world.site.records("call_offs")
    letters = [one for one in world.site.records("hub-letters").values() if one["adapter"] == "portal" and one["state"] != "resolved"]
    reported = set().union(*map(named_by_letter, letters))
    for key in rows.keys() | records.keys():
        there, here = (one.get(key, {}).get("quantity") for one in (rows, records))
        if there != here and key not in reported and not is_reported(world, key):
            yield key, f"the portal has {there}, Mainstay has {here}, and nothing reports it"


@check(AGREE, "portal")
def each_depot_has_only_its_call_offs(world):
    """If both the portal and the hub have lost a change, only its depot knows of it."""
    records = world.site.records("call_offs")
    for name, depot in world.branches.items():
        found = {key: document["quantity"] for (_, key), document in depot.documents.items()}
        expected = {key: record["quantity"] for key, record in records.items() if record["depot"] == name}
        for key in found.keys() | expected.keys():
            is_forgotten = key in world.model.journal.doubtful and (key, name, found.get(key)) in world.portal.lost
            if found.get(key) != expected.get(key) and not is_forgotten:
                yield f"{key} in depot {name}", f"the depot has {found.get(key)} instead of {expected.get(key)}"
