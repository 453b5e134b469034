"""What programs and the console's users do through the API."""
import urllib.parse

from ..partners import order_of
from ..properties import STAYS, TRUE, verify
from ..sequence import event, holds
from ..site import record_path
from ..world import RECIPES
from .business import change_order, place_order, sell

SAFE = "!link-cut !peer-down !repository-away"
WITHDRAWALS_SURVIVE = "two-regions|!repository-away"
WITHDRAWAL = {"quantity": "1", "from": {"location": "STORE"}, "to": {"location": "LINE"}}


def edit_order(world, dice, edit, from_history=False):
    """`edit(path, current)` gets the response to a read of the order, and returns the value that it has stored."""
    def suits(record):
        return not record.unread and not record.contested and (record.writes > 1 if from_history else record.value)
    if not world.pick_order(dice, suits):
        place_order(world, dice)
        verify(world)
    number = world.pick_order(dice, suits)
    if not number:
        return "no order suits"
    path, record = record_path("orders", f"shop/{number}"), world.model.orders[number]
    current = world.request("GET", path, also=[404])
    if current.status == 404 and not from_history:
        return f"{number} is lost"
    before, after = order_of(current.json() if current.status == 200 else None), order_of(edit(path, current))
    if after != before:
        record.write(after, world.is_safe())
        record.disputed |= world.has("no-revisions")
    return f"{number} {after}"


@event(sets="needs-repair", weight=3)
def correct_order(world, dice):
    def correct(path, current):
        value = current.json()
        value["lines"][0]["quantity"] = str(1000 + next(world.numbers))
        world.request("PUT", path, value)
        return value
    return edit_order(world, dice, correct)


@event(sets="needs-repair")
def delete_order(world, dice):
    def delete(path, _):
        world.request("DELETE", path)
    return edit_order(world, dice, delete)


@event(sets="needs-repair", weight=2)
def restore_order(world, dice):
    def restore(path, current):
        value = current.json() if current.status == 200 else None
        for version in (world.read(f"{path}/history") or {"versions": []})["versions"]:
            if version["type"] == "put" and order_of(version["value"]) != order_of(value):
                condition = {"If-Match": current.headers["ETag"]} if value else {"If-None-Match": "*"}
                answer = world.request("POST", f"{path}/restore", {"revision": version["revision"]}, condition, also=[410, 412])
                return version["value"] if answer.status < 300 else value
        return value
    return edit_order(world, dice, restore, from_history=True)


@event(SAFE)
def clean_up(world, dice):
    """Deletes the receipt of a purchase that the ERP has closed."""
    receipts = {("receipts", f"wms/R-{number}") for number, _ in world.plant.store.all("erp", "purchase", "closed")}
    if not (left := sorted(receipts - world.model.cleaned_up)):
        return "no receipt suits"
    receipt = dice.choice(left)
    world.wait(lambda: (world.site.ask(record_path(*receipt)) or {}).get("status") == "put_away", "the hub has the final receipt")
    world.request("DELETE", record_path(*receipt))
    world.model.cleaned_up.add(receipt)
    return receipt[1]


@event("!link-cut")
def declare_at_start(world, _):
    world.request("PUT", "/v1/collections/recipes", RECIPES)


def write_recipe(world, key, site):
    model, batch = world.model, next(world.numbers)
    record = model.recipes[key]
    answer = world.request("PUT", record_path("recipes", key), {"batch": batch}, site=site)
    if record.value and world.is_safe() and not record.tolerated and not record.disputed:
        model.history[key, record.value] = world.clock.now()
    record.write(batch, world.is_safe())
    model.etags[key][batch] = answer.headers["ETag"]


@event(weight=2)
def edit_recipe(world, dice):
    """After the edit, clients that still hold earlier values of the recipe try their conditional writes."""
    key = dice.choice(["glaze", "primer"])
    write_recipe(world, key, world.site)
    current = world.model.recipes[key].value
    for batch, etag in world.model.etags[key].items():
        if batch != current and world.request("PUT", record_path("recipes", key), {"batch": current}, {"If-Match": etag},
                                              also=[412]).status != 412:
            world.violation(STAYS, f"ETag of {key}", f"{etag} was issued for batch {batch}, and is accepted for batch {current}")
    return f"{key} {current}"


@event("two-regions !peer-down", sets="needs-repair", weight=2)
def edit_in_both_regions(world, dice):
    key = dice.choice(["glaze", "primer"])
    world.model.recipes[key].disputed = True
    write_recipe(world, key, world.standby)
    world.wait_replicated()
    write_recipe(world, key, world.site)
    return key


def post_withdrawal(world, entry, **headers):
    return world.request("POST", "/v1/collections/tools/entries", {"id": entry, **WITHDRAWAL}, headers)


@event(WITHDRAWALS_SURVIVE)
def withdraw_tool(world, _):
    entry = f"withdrawal-{next(world.numbers)}"
    world.model.withdrawals.append((entry, post_withdrawal(world, entry).json()["operation"]))
    world.model.withdrawn += 1


@event("!link-cut !peer-down")
def retry_writes(world, _):
    for entry, operation in world.model.withdrawals:
        post_withdrawal(world, entry, **{"Idempotency-Key": operation})


@event(weight=2)
def fence_writes(world, _):
    """The application has missed the responses to its withdrawals. It replaces those that the cluster promises never to apply."""
    while world.model.withdrawals:
        entry, operation = world.model.withdrawals.pop()
        answer = world.wait(lambda: world.site.call("POST", f"/v1/operations/{operation}/fence", undecided_too=world.is_apart()),
                            "the fence gets a response")
        if answer.json().get("state") == "fenced":
            post_withdrawal(world, f"{entry}-again")
            world.model.replacements += 1


@event(sets="needs-repair", weight=6)
def busy_hour(world, dice):
    """A little of all daily work, so that most outages and disasters meet each kind of write."""
    for work in (sell, change_order, place_order, correct_order, correct_order, edit_recipe, edit_recipe):
        work(world, dice)
        verify(world)
    if holds(WITHDRAWALS_SURVIVE, world.flags):
        withdraw_tool(world, dice)


@event(weight=2)
def follow_feed(world, _):
    """Updates a copy of the recipes from the change feed, and reloads it when the cluster says so."""
    model = world.model

    def differences():
        answer = world.site.call("GET", "/v1/changes?collection=recipes&wait=0&" + urllib.parse.urlencode(model.feed_position))
        if answer.status == 410:
            answer = world.site.call("GET", "/v1/changes?collection=recipes&wait=0&after=now")
            model.feed_copy = world.site.records("recipes")
        if answer.status != 200:
            yield "feed", f"resuming at {model.feed_position} gets {answer.status} {answer.json()['detail']}"
            return
        model.feed_copy.update({change["key"]: change["value"] for change in answer.json()["changes"]})
        model.feed_position = {"after": answer.json()["next"], "history": answer.headers["Mainstay-History"]}
        if model.feed_copy != (stored := world.site.records("recipes")):
            yield "feed", f"it leads to {model.feed_copy}, but the records are {stored}"
    world.expect(TRUE, differences)
