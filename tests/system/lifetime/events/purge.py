"""Shrinking, purging and erasing."""
import json
import re

from ..model import Order
from ..partners import order_of
from ..properties import AGREE, DEPOT_WORKS, STAYS, check, was_reported
from ..sequence import event
from ..site import Refused, record_path
from .application import CONNECTED
from .operator import pause_depot

FLOWING = f"{CONNECTED} {DEPOT_WORKS} !shop-paused"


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
        pause_depot(world, dice)

    def remove():
        world.wait(lambda: world.site.ask(record_path("orders", f"shop/{number}")), f"the hub has {number}")
        world.command(*purge)
    world.perform(number, [number], remove, FLOWING)
    return number


@event(FLOWING, sets="depot-paused", weight=0.5)
def purge_during_pause(world, dice):
    return purge_order(world, dice, pause=True)


@event("!shop-paused")
def deliver_purged_again(world, _):
    for number in world.model.purged:
        deliver(world, number)


@event()
def shrink_operations(world, dice):
    age = dice.choice(["1s", "1d"])
    for adapter in ("depot", "erp", "mes", "wms"):
        world.command("flow", "shrink", adapter, "--after", age)
    return age


@event("!customers", sets="customers", weight=4)
def register_customers(world, _):
    world.declare(customers={})
    world.model.customers = {f"+1-555-01{number:02}": False for number in range(8)}
    world.set_up(lambda: [world.request("PUT", record_path("customers", phone[-2:]), {"phone": phone}) for phone in world.model.customers])


@event("customers", weight=2)
def erase_customer(world, dice):
    """While the regions are apart, the purge may be refused. The peer then counts a visit of the customer, if it still has the record."""
    phone = next((phone for phone, is_erased in world.model.customers.items() if not is_erased), None)
    if not phone:
        return "all are erased"
    path = record_path("customers", phone[-2:])

    def erase():
        run = world.site.tool if world.is_apart() else world.command
        run("purge", "customers", "--key", phone[-2:], "--archive", world.directory / "purged")
        world.command("erase", phone)
    try:
        world.perform(phone, [phone], erase, CONNECTED)
    except Refused as error:
        if "link" not in str(error):
            raise
        return "the purge is refused"
    world.model.customers[phone] = True
    world.wait_replicated()
    if world.pair and not world.has("peer-down") and (customer := world.read(path, world.standby)):
        world.request("PUT", path, {**customer, "visits": dice.randint(1, 9)}, site=world.standby)
    return phone


@check(STAYS, "customers")
def erased_customers_stay_away(world):
    for site in world.current_sites():
        stored = {customer["phone"] for customer in site.records("customers").values()}
        for phone, is_erased in world.model.customers.items():
            if is_erased == (phone in stored):
                yield phone, f"the customer was erased, but {site.name} has the record" if is_erased else f"{site.name} lacks the customer"


@check(AGREE)
def a_purge_is_not_exported(world):
    for number, order in world.model.purged.items():
        with world.depot.lock:
            keys = [key for key in world.depot.deliveries if re.search(rf"{number}\D", key)]
            first, *others = [world.depot.contents[key] for key in keys] or [None]
        # After a restore or a take-over, the hub may repeat a document under another revision number.
        is_explained = all(other == first for other in others) or was_reported(world, number, len(keys))
        if not world.has("depot-away") and (world.depot.order(number) != order or not is_explained):
            yield number, f"it was purged as {order}, but the depot got {keys} and has {world.depot.order(number)}"


@check(STAYS)
def purged_orders_are_archived(world):
    if world.model.purged:
        lines = (world.directory / "purged/orders.ndjson").read_text(encoding="utf-8").splitlines()
        archived = {line["key"]: order_of(line["value"]) for line in map(json.loads, lines)}
        for number, order in world.model.purged.items():
            if archived.get(f"shop/{number}") != order:
                yield number, "the archive does not have the purged order"
