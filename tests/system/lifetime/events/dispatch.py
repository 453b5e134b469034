"""Two parcels race for one dock, and the winner is booked with a carrier. See programs/dispatch_actor.py."""
import contextlib
import functools

from .. import definitions
from ..partners import Depot
from ..properties import AGREE, check, was_reported
from ..sequence import event
from ..site import record_path
from .actors import deploy
from .application import daily
from .rights import EXACT, bearer


@event("!dispatch", sets="dispatch", weight=4)
def deploy_dispatch(world, dice):
    world.carrier = world.enter_context(contextlib.closing(Depot(world.directory / "carrier")))
    world.declare(dock_claims={"conflict": "home_region", "indexes": [{"name": "dock", "pointer": "/dock"}]}, bookings={})
    world.define(definitions.carrier(world.carrier.port))
    deploy(world, "parcel")
    world.set_up(lambda: world.model.dispatcher.update(world.create_token("dispatcher", calls=["parcel/dispatch"])))
    dispatch_parcels(world, dice)


def is_booked(world, key):
    return ("dock_claims", key) in world.carrier.documents


def race(world, dock):
    """A repeated race may have another winner. The carrier then keeps the booking of the lost time, which the hub cannot know."""
    token = world.model.dispatcher
    world.model.docks[dock] = token["name"], {key for key in (f"{dock}-a", f"{dock}-b") if is_booked(world, key)}
    world.wait(lambda: world.site.ask("/v1/actors/parcel/any"), "the actors start")
    for key in (f"{dock}-a", f"{dock}-b"):
        world.request("POST", f"/v1/actors/parcel/{key}/dispatch", {"dock": dock},
                      {**bearer(token), "Idempotency-Key": key, "Prefer": "respond-async"})


@daily
@event("dispatch")
def dispatch_parcels(world, _):
    dock = f"DOCK-{len(world.model.docks) + 1}"
    world.perform("parcels", [dock, f"{dock}-a", f"{dock}-b"], functools.partial(race, world, dock))
    return dock


@check(AGREE, "dispatch")
def one_parcel_gets_each_dock(world):
    states = world.site.records("parcel")
    for dock, (caller, booked_before) in world.model.docks.items():
        keys = [f"{dock}-a", f"{dock}-b"]
        lost = {key for key in booked_before if states.get(key, {}).get("answers") == ["refused"]}
        found = [(states.get(key), is_booked(world, key) and key not in lost) for key in keys]
        expected = [({"caller": caller, "answers": [dock], "results": ["acknowledged"]}, True),
                    ({"caller": caller, "answers": ["refused"], "results": []}, False)]
        wrong = [key for key, one in zip(keys, found) if one not in expected or found[0] == found[1]]
        if not all(was_reported(world, f"parcel/{key}", found) for key in wrong):
            yield dock, f"one parcel should be booked and one refused, but their states and bookings are {found}"


@check(EXACT, "dispatch")
def the_dispatcher_may_only_dispatch(world):
    for method, path in (("POST", "/v1/actors/parcel/any/claim"), ("PUT", record_path("parcel", "any"))):
        if (status := world.site.call(method, path, {}, bearer(world.model.dispatcher)).status) != 403:
            yield "dispatcher", f"{method} {path} gets status {status}"
