"""Orders that are durable actors. Their timers, receipts and postings must outlast all other events."""
import dataclasses
import functools

from clients.demo.shop import kill_worker

from .. import definitions
from ..clock import DAY, HOUR
from ..properties import AGREE, RECOVERS, STAYS, TRUE, check, surplus, was_reported
from ..sequence import event
from ..site import Refused, record_path
from ..world import STOCK
from .application import CONNECTED, daily, fence_unused
from .operator import switch

ACTOR_KINDS = ("order", "packing")
RACE_SECONDS = 120


@dataclasses.dataclass
class Reservation:
    request: dict
    placed: float = 0  # This time is from before the call.
    reply: dict = None
    outcome: str = ""  # The status to which its payment leads.
    is_removed: bool = False

    def seconds_left(self, world):
        return self.placed + self.request["hold_seconds"] - world.clock.now()

    def status(self, world):
        return self.outcome or ("reserved" if self.seconds_left(world) > 0 else "expired")


def deploy(world, *kinds):
    world.deploy({**definitions.programs(world.installed(), world.model.price), **definitions.kinds(*kinds)})
    world.wait(lambda: all(world.site.ask(f"/v1/actors/{kind}/any") for kind in kinds), "the actors start")


def call(world, key, request, **more):
    return world.request("POST", f"/v1/actors/order/{key}/place", request, {"Idempotency-Key": key}, **more)


def place(world, key):
    known = world.model.reservations[key]
    known.placed = world.clock.now()
    known.reply = call(world, key, known.request).json()


def reserve(world, dice, seconds):
    key = f"ACT-{len(world.model.reservations) + 1}"
    world.model.reservations[key] = Reservation({"item": dice.choice(["BOLT", "BOLT", "RECALLED"]), "quantity": dice.randint(1, 9),
                                                 "hold_seconds": seconds})
    world.perform("actors", [key], functools.partial(place, world, key))
    return key


def awaits_adapter(world, key):
    """Whether the order's timer may wait for the system that is away, and doctor says how to end the wait."""
    outage = world.model.outage
    return (outage and outage.holds_timer(world.model.reservations[key].placed, world.clock.now())
            and any(one["subject"] == "service order" and f"`mainstay flow pause {outage.system}`" in one["evidence"]
                    for one in world.site.findings()))


def wait_expired(world, key):
    def has_expired():
        return world.site.ask(record_path("order", key))["status"] == "expired"
    if world.wait(lambda: "expired" if has_expired() else awaits_adapter(world, key), f"{key} expires") != "expired":
        switch(world, world.model.outage.system, "pause")
        world.wait(has_expired, f"{key} expires while the adapter is paused")
        switch(world, world.model.outage.system, "resume")


def pay(world, key):
    known = world.model.reservations[key]
    if known.seconds_left(world) > RACE_SECONDS:
        known.outcome = "shipped" if known.request["item"] == "BOLT" else "rejected"
    else:
        wait_expired(world, key)
        known.outcome = "expired"
    world.request("PUT", record_path("payments", key), {"order": key}, {"Idempotency-Key": f"pay-{key}"})


@event("!actors", sets="actors", weight=8)
def deploy_actors(world, dice):
    world.declare(shop_stock=STOCK, payments={}, refunds={}, blocked_items={})
    world.set_up(lambda: world.request("PUT", record_path("blocked_items", "RECALLED"), {}))
    deploy(world, *ACTOR_KINDS)
    world.set_up(lambda: world.wait(lambda: world.site.ask("/v1/actors/order/any"), "the actors start"))
    call_actors(world, dice)


@daily
@event("actors")
def call_actors(world, dice):
    """Retries recent calls, and places orders that expire at once, overnight and after weeks."""
    world.repeat_lost("actors")
    for key, known in list(world.model.reservations.items())[-12:]:
        if world.clock.now() - known.placed < DAY and (reply := call(world, key, known.request).json()) != known.reply:
            world.violation(STAYS, key, f"the reply was {known.reply}, but a retry gets {reply}")
    for seconds in (1, 6 * HOUR, 10 * DAY):
        reserve(world, dice, seconds)


@daily
@event("actors")
def pay_actors(world, dice):
    for key, known in world.model.reservations.items():
        if not known.outcome and not known.is_removed and dice.random() < 0.5:
            world.perform("actors", [key], functools.partial(pay, world, key))


@event("actors !soaking", weight=0.5)
def worker_crashes(world, dice):
    kind, site = dice.choice(ACTOR_KINDS), world.site
    pay_actors(world, dice)
    daemons = [site.cluster.processes[node].pid for node in site.running()]
    world.wait(lambda: kill_worker(site.ask("/v1/nodes")["nodes"], kind, daemons), f"the tree shows the worker of {kind}")
    call_actors(world, dice)
    return kind


@event("actors")
def fence_calls(world, dice):
    """A client has missed the responses to two calls. One has run, and the other is still on its way."""
    applied, delayed = reserve(world, dice, DAY), world.new_key()
    if (state := world.fence(applied)) != "committed":
        world.violation(TRUE, f"fence of {applied}", f"the call has run, but the fence says {state}")
    if fence_unused(world, delayed) and call(world, delayed, world.model.reservations[applied].request, also=[409]).status != 409:
        world.violation(TRUE, f"fence of {delayed}", "the call is fenced, but it runs")


@event("actors")
def restore_actor(world, dice):
    """An operator tries to undo an expiry. The state alone would promise stock that has returned to the store."""
    key = reserve(world, dice, 1)
    wait_expired(world, key)
    reserved = world.read(f"{record_path('order', key)}/history")["versions"][-1]["time"]
    try:
        world.site.tool("restore", "record", "order", key, "--at", reserved)
    except Refused as error:
        if "--state-only" not in str(error):
            raise
    return key


def remove(world, dice, command, needs=""):
    key = reserve(world, dice, 10 * DAY)
    world.model.reservations[key].is_removed = True
    world.perform("actors", [key], lambda: world.command(*command, key), needs)
    return key


@event(f"actors {CONNECTED}")
def purge_actor(world, dice):
    return remove(world, dice, ["purge", "order", "--archive", world.directory / "purged", "--key"], CONNECTED)


@event("actors")
def delete_actor(world, dice):
    return remove(world, dice, ["actor", "delete", "order"])


@check(AGREE, "actors")
def each_turn_counts_once(world):
    for site in world.current_sites():
        states, refunds, stock = site.records("order"), site.records("refunds"), site.postings("shop_stock")
        for key, known in world.model.reservations.items():
            if known.is_removed:
                if key in states or (site.ask(f"/v1/actors/order/{key}") or {}).get("timers"):
                    yield key, f"it was removed, but {site.name} has its state or its timer"
                continue
            status, is_refunded = known.status(world), known.outcome in ("rejected", "expired")
            found = states.get(key, {}).get("status"), key in refunds
            if status == "expired" and not known.outcome and found[0] == "reserved" and awaits_adapter(world, key):
                status = "reserved"
            if found != (status, is_refunded) and not was_reported(world, f"order/{key}", found):
                yield key, f"it should be {status}, refunded: {is_refunded}, but {site.name} has {states.get(key)} and {refunds.get(key)}"
            location = {"reserved": "RESERVED", "shipped": "CUSTOMER"}.get(status)
            expected = {location: known.request["quantity"]} if location else {}
            if stock[key] != expected and not was_reported(world, f"shop_stock/{key}", surplus(stock[key], expected)):
                yield key, f"its stock should be {expected}, but {site.name} has {stock[key]}"


@check(RECOVERS)
def actors_have_no_dead_letters(world):
    for definition in world.site.cluster.services.glob("actors/*.toml"):
        for letter in world.site.actor_letters(definition.stem):
            if letter["method"] or definition.stem != "tally" or not world.model.has_feed_gap:
                yield f"{definition.stem}/{letter['key']}", f"{letter['method']} failed: {letter['error']}"
