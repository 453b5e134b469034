"""What happens to a pair of regions."""
from ..properties import WORKING
from ..sequence import event
from ..site import Refused
from ..world import Stuck

TOGETHER = "two-regions !link-cut !peer-down"


def reunite(world):
    world.pair.heal()
    world.flags -= {"link-cut", "peer-down"}
    for _ in range(2):  # The second round carries the conflicts that the first one causes.
        world.wait_replicated()
    world.model.lost_writes_return()
    world.model.all_is_safe()


@event(TOGETHER, sets="link-cut", weight=5)
def link_fails(world, _):
    world.wait_replicated()
    world.pair.cut()


@event("!peer-down", ends="link-cut", weight=2)
def link_returns(world, _):
    reunite(world)


@event("two-regions !peer-down !soaking", sets="peer-down")
def standby_fails(world, _):
    world.wait_replicated()
    world.standby.cluster.kill_all()


@event("two-regions !peer-down !definitions-differ", sets="peer-down needs-repair taken-over", weight=4)
def take_over(world, _):
    """The primary fails. If the link was cut, the standby lacks the writes of that time."""
    world.wait_replicated()
    world.site.cluster.kill_all()
    world.sites.reverse()
    world.wait(lambda: world.site.ask("/v1/region")["is_primary"] or not world.site.tool("region", "take-over", "--peer-is-stopped"),
               "the standby has taken over")
    world.model.disaster()
    return f"to {world.site.name}"


@event(ends="peer-down", clears="link-cut", weight=6)
def region_returns(world, _):
    world.pair.heal()
    world.boot(world.standby)
    reunite(world)


@event(f"{TOGETHER} !definitions-differ !depot-away !system-away", weight=3)
def hand_over(world, _):
    world.wait(lambda: not world.site.ask("/v1/region")["is_primary"] or not world.site.tool("region", "hand-over"), "the homes are given")
    world.sites.reverse()
    world.wait(lambda: world.site.ask("/v1/region")["is_primary"], "the peer is the primary")
    return f"to {world.site.name}"


@event("two-regions link-cut|peer-down|definitions-differ")
def hand_over_by_mistake(world, _):
    """The peer cannot do the work, so the primary must keep it."""
    if world.is_apart():
        world.wait(lambda: world.site.ask("/v1/region")["link"]["state"] != "up", "the primary notices the outage")
    try:
        world.site.tool("region", "hand-over")
    except Refused:
        return
    world.violation(WORKING, "hand-over", f"it succeeds although the peer {'is unreachable' if world.is_apart() else 'lacks an adapter'}")
    raise Stuck("no region can do all the work")
