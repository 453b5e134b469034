"""What programs and the console's users do through the API."""
import dataclasses
import functools
import urllib.parse

from tests.system.lab.regions import MARKERS

from ..partners import order_of
from ..properties import STAYS, TRUE, check, verify
from ..sequence import KINDS, event
from ..site import record_path
from ..world import RECIPES
from .business import change_order, place_order, sell

CONNECTED = "!link-cut !peer-down"
DAILY = []


@dataclasses.dataclass
class Withdrawal:
    entry: str             # It gets a new ID when the application replaces it.
    operation: str = None  # The idempotency key, for as long as the application may retry.


def daily(action):
    """Makes an event a part of each busy hour in which it is possible."""
    DAILY.extend(kind for kind in KINDS.values() if kind.action is action)
    return action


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


@event(sets="needs-repair")
def clean_up(world, dice):
    """Deletes the receipt of a finished purchase. The ERP does not report that it has closed the purchase, so the hub asks a person."""
    receipts = {("receipts", f"wms/R-{number}") for number, _ in world.plant.store.all("erp", "purchase", "closed")}
    if not (left := sorted(receipts - world.model.cleaned_up)):
        return "no receipt suits"
    receipt = dice.choice(left)

    def delete():
        world.wait(lambda: (world.site.ask(record_path(*receipt)) or {}).get("status") == "put_away", "the hub has the final receipt")
        world.request("DELETE", record_path(*receipt))
    world.perform("receipts", ["/".join(receipt)], delete, "!system-away")
    world.model.cleaned_up.add(receipt)
    return receipt[1]


@event()
def declare_at_start(world, _):
    world.repeat_lost("settings")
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


@event(f"{CONNECTED} !old-release")
def repair_recipe(world, _):
    """One recipe is overwritten by mistake. Its repair must keep the later change of another."""
    for key in ("primer", "glaze", "glaze"):
        write_recipe(world, key, world.site)
    wrong, right = world.read(record_path("recipes", "glaze") + "/history")["versions"][:2]
    write_recipe(world, "primer", world.site)
    world.site.tool("restore", "collection", "recipes", "--at", right["time"], "--until", wrong["time"])
    world.model.recipes["glaze"].write(right["value"]["batch"], world.is_safe())


@event("two-regions !peer-down", sets="needs-repair", weight=2)
def edit_in_both_regions(world, dice):
    key = dice.choice(["glaze", "primer"])
    world.model.recipes[key].disputed = True
    write_recipe(world, key, world.standby)
    world.wait_replicated()
    write_recipe(world, key, world.site)
    return key


def post_withdrawal(world, name, **headers):
    withdrawal = world.model.withdrawals[name]
    entry = {"id": withdrawal.entry, "item": name, "quantity": "1", "from": {"location": "STORE"}, "to": {"location": "LINE"}}
    withdrawal.operation = world.request("POST", "/v1/collections/tools/entries", entry, headers).json()["operation"]


@daily
@event()
def withdraw_tool(world, _):
    name = f"withdrawal-{next(world.numbers)}"
    world.model.withdrawals[name] = Withdrawal(name)
    world.perform(name, [name], functools.partial(post_withdrawal, world, name))


@event()
def retry_writes(world, _):
    for name, withdrawal in world.model.withdrawals.items():
        if withdrawal.operation:
            post_withdrawal(world, name, **{"Idempotency-Key": withdrawal.operation})


@event(weight=2)
def fence_writes(world, _):
    """The application has missed the responses to its withdrawals. It replaces those that the cluster promises never to apply."""
    for name, withdrawal in world.model.withdrawals.items():
        if withdrawal.operation and world.fence(withdrawal.operation) == "fenced":
            withdrawal.entry += "-again"
            post_withdrawal(world, name)
            world.repeat_lost(name)
        withdrawal.operation = None


def fence_unused(world, operation):
    """Returns whether the key is fenced. A region that cannot ask its peer may leave that open."""
    if (state := world.fence(operation)) != "fenced" and not world.is_apart():
        world.violation(TRUE, f"fence of {operation}", f"nobody has used the key, but the fence says {state}")
    return state == "fenced"


@event(weight=2)
def fence_delayed_write(world, _):
    operation = world.new_key()

    def fence():
        world.model.fenced[operation] = fence_unused(world, operation)
    world.perform("fences", [operation], fence)


@check(STAYS)
def fenced_writes_stay_out(world):
    missing = world.model.journal.missing()
    for operation, is_fenced in world.model.fenced.items():
        if is_fenced and operation not in missing:
            if world.site.call("PUT", record_path(MARKERS, operation), 1, {"Idempotency-Key": operation}).status != 409:
                yield operation, f"it was fenced, but {world.site.name} applies it"


@event("needs-repair", weight=2)
def repeat_lost_work(world, _):
    world.repeat_lost()


@event(sets="needs-repair", weight=8)
def busy_hour(world, dice):
    """A little of all daily work, so that most outages and disasters meet each kind of write."""
    for work in (sell, change_order, place_order, correct_order, correct_order, edit_recipe, edit_recipe):
        work(world, dice)
        verify(world)
    for kind in DAILY:
        if kind.is_possible(world.flags):
            kind.action(world, dice)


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
