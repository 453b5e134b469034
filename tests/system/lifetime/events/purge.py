"""Shrinking and purging. The previous release understands neither, so these events stay out of runs that can return to it."""
import json
import re

from ..model import Order
from ..partners import order_of
from ..properties import AGREE, DEPOT_WORKS, STAYS, check
from ..sequence import event
from .application import SAFE
from .operator import switch

FLOWING = f"{SAFE} {DEPOT_WORKS} !shop-paused"


def deliver(world, number):
    name = f"order-{number}.json"
    world.shop.deliver(name, world.shop.text(number, 1, world.model.purged[number]))
    world.wait(lambda: not (world.shop.directory / "in" / name).exists(), f"{name} is read")


@event(FLOWING, weight=2)
def purge_order(world, dice, pause=False):
    number, order = f"OLD-{next(world.numbers)}", Order("cancelled", (dice.randint(1, 999),))
    world.model.purged[number] = order
    deliver(world, number)
    purge = ("purge", "orders", "--key", f"shop/{number}", "--archive", world.directory / "purged")
    if pause:
        world.command(*purge, "--dry-run")
        switch(world, "depot", "pause")
    world.command(*purge)
    if world.pair:
        world.wait_replicated()
    else:
        world.wait_protected()
    return number


@event(FLOWING, sets="depot-paused", weight=0.5)
def purge_during_pause(world, dice):
    return purge_order(world, dice, pause=True)


@event(f"{SAFE} !shop-paused")
def deliver_purged_again(world, _):
    for number in world.model.purged:
        deliver(world, number)


@event(SAFE)
def shrink_operations(world, dice):
    age = dice.choice(["1s", "1d"])
    for adapter in ("depot", "erp", "mes", "wms"):
        world.command("flow", "shrink", adapter, "--after", age)
    return age


@check(AGREE)
def a_purge_is_not_exported(world):
    for number, order in world.model.purged.items():
        with world.depot.lock:
            keys = [key for key in world.depot.deliveries if re.search(rf"{number}\D", key)]
        if not world.has("depot-away") and (world.depot.order(number) != order or len(keys) != 1):
            yield number, f"it was purged as {order}, but the depot got {keys} and has {world.depot.order(number)}"


@check(STAYS)
def purged_orders_are_archived(world):
    if world.model.purged:
        lines = (world.directory / "purged/orders.ndjson").read_text(encoding="utf-8").splitlines()
        archived = {line["key"]: order_of(line["value"]) for line in map(json.loads, lines)}
        for number, order in world.model.purged.items():
            if archived.get(f"shop/{number}") != order:
                yield number, "the archive does not have the purged order"
