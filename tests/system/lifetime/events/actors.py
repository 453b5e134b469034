"""The order example of the durable actors runs beside the plant. Its timers and receipts must outlast all other events."""
import collections
import dataclasses

from clients.demo.shop import install_example, kill_worker, shop_setup

from ..clock import DAY, HOUR
from ..properties import AGREE, RECOVERS, STAYS, check
from ..sequence import event
from ..site import record_path
from .application import SAFE

ACTOR_KINDS = ("order", "packing")


@dataclasses.dataclass
class Reservation:
    request: dict
    placed: float      # This time is from before the call.
    reply: dict = None
    outcome: str = ""  # The status to which its payment leads.

    def seconds_left(self, world):
        return self.placed + self.request["hold_seconds"] - world.clock.now()

    def status(self, world):
        return self.outcome or ("reserved" if self.seconds_left(world) > 0 else "expired")


def place(world, key):
    return world.request("POST", f"/v1/actors/order/{key}/place", world.model.reservations[key].request, {"Idempotency-Key": key}).json()


@event(f"{SAFE} !actors", sets="actors", weight=6)
def deploy_actors(world, dice):
    for request in shop_setup("BOLT", "RECALLED"):
        world.request(*request)
    world.request("PUT", record_path("blocked_items", "RECALLED"), {})
    for site in world.sites:
        install_example("order", site.cluster.services)
    world.wait(lambda: all(world.site.ask(f"/v1/actors/{kind}/any") for kind in ACTOR_KINDS), "the actors start")
    call_actors(world, dice)


@event(f"{SAFE} actors")
def call_actors(world, dice):
    """Retries recent calls, and places orders that expire at once, overnight and after weeks."""
    reservations = world.model.reservations
    for key, known in reservations.items():
        if world.clock.now() - known.placed < DAY and (reply := place(world, key)) != known.reply:
            world.violation(STAYS, key, f"the reply was {known.reply}, but a retry gets {reply}")
    for seconds in (1, 6 * HOUR, 6 * HOUR, 10 * DAY):
        key = f"ACT-{len(reservations) + 1}"
        request = {"item": dice.choice(["BOLT", "RECALLED"]), "quantity": dice.randint(1, 9), "hold_seconds": seconds}
        reservations[key] = Reservation(request, world.clock.now())
        reservations[key].reply = place(world, key)


@event(f"{SAFE} actors")
def pay_actors(world, dice):
    """Leaves out the orders whose payment would race with their timer."""
    for key, known in world.model.reservations.items():
        if not known.outcome and dice.random() < 0.5:
            if known.seconds_left(world) > HOUR:
                known.outcome = "shipped" if known.request["item"] == "BOLT" else "rejected"
            elif (world.read(record_path("order", key)) or {}).get("status") == "expired":
                known.outcome = "expired"
            else:
                continue
            world.request("PUT", record_path("payments", key), {"order": key})


@event(f"{SAFE} actors !soaking", weight=0.5)
def worker_crashes(world, dice):
    kind, site = dice.choice(ACTOR_KINDS), world.site
    pay_actors(world, dice)
    daemons = [site.cluster.processes[node].pid for node in site.running()]
    world.wait(lambda: kill_worker(site.ask("/v1/nodes")["nodes"], kind, daemons), f"the tree shows the worker of {kind}")
    call_actors(world, dice)
    return kind


@check(AGREE, "actors")
def each_turn_counts_once(world):
    for site in world.current_sites():
        states, refunds, expected = site.records("order"), site.records("refunds"), collections.Counter()
        for key, known in world.model.reservations.items():
            status = known.status(world)
            if states.get(key, {}).get("status") != status:
                yield key, f"it should be {status}, but {site.name} has {states.get(key)}"
            if (key in refunds) != (known.outcome in ("rejected", "expired")):
                yield f"refund of {key}", f"the order is {known.outcome or 'unpaid'}, but {site.name} has the refund {refunds.get(key)}"
            expected[status] += known.request["quantity"]
        balances = site.listing("shop_stock", "balances")
        for status, location in (("reserved", "RESERVED"), ("shipped", "CUSTOMER")):
            if (found := sum(float(row["quantity"]) for row in balances if row["location"] == location)) != expected[status]:
                yield f"{status} stock", f"it should be {expected[status]}, but {site.name} has {found}"


@check(RECOVERS, "actors")
def actors_have_no_dead_letters(world):
    for kind in ACTOR_KINDS:
        for letter in world.site.ask(f"/v1/services/{kind}/letters")["letters"]:
            yield f"{kind}/{letter['key']}", f"{letter['method']} failed: {letter['error']}"
