"""A bulk writer overloads the cluster while the plant works."""
from tests.system.lab.flood import Flood

from ..properties import STAYS, TRUE
from ..sequence import event
from .application import write_recipe
from .business import place_order


@event(weight=0.3)
def overload(world, dice):
    """The usual checks then show that the adapters, the backup and the region link have lost nothing."""
    collection = f"flood-{next(world.numbers)}"
    path = f"/v1/collections/{collection}"
    world.request("PUT", path, {})
    with Flood(world.site.cluster, collection, rate=4000, chained=True, deadline=60, nodes=world.site.running()) as flood:
        world.wait(lambda: flood.tally.rejected, "the cluster rejects the excess")
        place_order(world, dice)
        write_recipe(world, "glaze", world.site)
    tally, stored = flood.tally, world.read(path)["records"]
    if stored < tally.written:
        world.violation(STAYS, collection, f"{stored} records are stored after {tally}")
    if stored > tally.offered - tally.rejected:
        world.violation(TRUE, collection, f"rejected writes were applied: {stored} records are stored after {tally}")
    world.wait_replicated()
    if world.pair and not world.is_apart():
        world.wait(lambda: (world.standby.ask(path) or {}).get("records") == stored, "the peer region has the batches")
    return str(tally)
