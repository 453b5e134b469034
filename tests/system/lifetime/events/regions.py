"""What happens to a pair of regions."""
import time

from ..properties import WORKING
from ..sequence import event
from ..site import Refused
from ..world import LEASE_SECONDS, Stuck
from .operator import resume_work

TOGETHER = "two-regions !link-cut !peer-down"
CAN_MOVE = "!definitions-differ"
# After a take-over, timers wait this long for the lost messages.
TIMER_WAIT_SECONDS = 300


def wait_for_arbiter(world):
    world.wait(lambda: all((site.ask("/v1/region")["arbiter"] or {}).get("state") == "ready" for site in world.sites),
               "the arbiter is ready")


def lose_primary(world):
    world.site.cluster.kill_all()
    world.model.lost_periods.append((world.parted, world.clock.now()))
    world.sites.reverse()
    world.flags |= {"peer-down"}


def take_over_by_hand(world):
    """The manual has the operator wait for the lost region's lease. If the link was cut earlier, the command cannot enforce that."""
    time.sleep(LEASE_SECONDS)
    world.wait(lambda: world.site.ask("/v1/region")["is_primary"] or not world.site.tool("region", "take-over", "--peer-is-stopped"),
               "the standby has taken over")


def recover(world):
    world.model.disaster(world.clock.now(), TIMER_WAIT_SECONDS)
    resume_work(world)


def reunite(world):
    world.pair.heal()
    world.flags -= {"link-cut", "peer-down"}
    for _ in range(2):  # The second round carries the conflicts that the first one causes.
        world.wait_replicated()
    world.model.lost_writes_return()
    world.model.all_is_safe()


@event(TOGETHER, sets="link-cut", weight=9)
def link_fails(world, _):
    world.part()
    world.pair.cut()


@event("!peer-down", ends="link-cut", weight=2)
def link_returns(world, _):
    reunite(world)


@event("two-regions !peer-down !soaking", sets="peer-down")
def standby_fails(world, _):
    world.wait_replicated()
    world.standby.cluster.kill_all()


@event(f"two-regions !peer-down {CAN_MOVE}", sets="peer-down needs-repair", weight=7)
def take_over(world, _):
    """The primary fails. If the link was cut, the standby lacks the writes of that time, and an arbiter leaves the decision to a person."""
    is_automatic = world.has("arbiter") and not world.is_apart()
    if is_automatic:
        wait_for_arbiter(world)
    world.part()
    lose_primary(world)
    if is_automatic:
        world.wait(lambda: world.site.ask("/v1/region")["is_primary"], "the standby takes over automatically")
    else:
        take_over_by_hand(world)
    recover(world)
    return f"to {world.site.name}"


@event(ends="peer-down", clears="link-cut", weight=20)
def region_returns(world, _):
    world.pair.heal()
    world.boot(world.standby)
    reunite(world)


@event(f"{TOGETHER} {CAN_MOVE} !depot-away !system-away", weight=7)
def hand_over(world, _):
    world.wait(lambda: not world.site.ask("/v1/region")["is_primary"] or not world.site.tool("region", "hand-over"), "the homes are given")
    world.sites.reverse()
    world.wait(lambda: world.site.ask("/v1/region")["is_primary"], "the peer is the primary")
    return f"to {world.site.name}"


@event(f"{TOGETHER} {CAN_MOVE} !depot-away !system-away !soaking", weight=2)
def drill(world, dice):
    """The operator repeats a drill that cannot start, and hands the homes back if it asks for that."""
    def attempt():
        peer = world.standby.cluster
        try:
            world.site.tool("drill", "region", "--peer-endpoint", peer.endpoint(1), "--peer-ca", peer.ca)
        except Refused as error:
            if "cannot start the drill" not in str(error):
                raise Stuck(str(error)) from None
            if "hand-over --back" in str(error):
                hand_over(world, dice)
            raise
        return True
    world.wait(attempt, "the drill starts")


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
