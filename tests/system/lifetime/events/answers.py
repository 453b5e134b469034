"""People ask about stock, orders and lots, and an accountant closes a month."""
import contextlib

from clients.demo.plant.store import Store
from tests.system.answers import plant_books

from ..properties import TRUE, check, shop_orders
from ..sequence import event


@check(TRUE, audit_only=True)
def answers_equal_the_plants_books(world):
    """Uses a copy of the books, because the MES answers no request while the plant is locked."""
    copy = world.directory / "books.db"
    copy.unlink(missing_ok=True)
    with world.plant.lock:
        world.plant.store.run("vacuum into ?", str(copy))
    with contextlib.closing(Store(copy)) as books:
        for site in world.sites:
            yield from plant_books.differences(books, site.ask)


@check(TRUE)
def the_shops_confirmed_orders_are_open(world):
    expected = {f"shop/{number}" for number, order in shop_orders(world.site).items()
                if order.status == "confirmed" and any(order.quantities)}
    found = {row["key"] for row in world.site.ask("/v1/orders?open=true&status=confirmed&after=shop/")["rows"]
             if row["key"].startswith("shop/")}
    if found != expected:
        yield "open orders", f"the list is wrong about {sorted(found ^ expected)}"


@event(weight=0.3)
def close_month(world, dice):
    """Posts an entry on each side of a past midnight in Shanghai. Its lot names the quantity that the month must show from now on."""
    item, quantity = f"P-{next(world.numbers)}", str(dice.randint(1, 99))
    world.request("PUT", "/v1/collections/spares", {"kind": "ledger", "ledger": {"dimensions": ["item", "lot", "location"]}})
    world.request("POST", "/v1/collections/spares/entries", {"entries": [
        {"id": f"{item}-{time}", "item": item, "lot": quantity, "quantity": quantity, "from": {"location": "SUPPLIER"},
         "to": {"location": "A-01"}, "data": {"time": f"2020-01-31T{time}Z"}} for time in ("15:59:59", "16:00:00")]})
    world.wait_replicated()
    return item


@check(TRUE)
def closed_months_stay(world):
    for site in world.current_sites():
        if answer := site.ask("/v1/stock?ledger=spares&at=2020-01&zone=Asia/Shanghai"):
            expected = {row["item"]: row["lot"] for row in site.listing("spares", "balances")}
            if {row["item"]: row["quantity"] for row in answer["rows"]} != expected:
                yield "month-end stock", f"{site.name} answers {answer['rows']} instead of {expected}"
