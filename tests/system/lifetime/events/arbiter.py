"""A third site decides which region is the primary."""
import time

from tests.system.lab.regions import ARBITER_COLLECTION

from ..properties import AGREE, expect_finding
from ..sequence import event
from .regions import CAN_MOVE, TOGETHER, lose_primary, recover, take_over_by_hand, wait_for_arbiter

LOST = "link-cut peer-down needs-repair"
# A region that may renew its lease does so within this time of its start.
RENEWAL_SECONDS = 5


def serves(site):
    return site.call("GET", "/primaryz", undecided_too=True).status == 200


@event(f"{TOGETHER} {CAN_MOVE} !arbiter", sets="arbiter", weight=5)
def add_arbiter(world, _):
    arbiter = world.pair.arbiter
    arbiter.environment = world.clock.environment
    arbiter.launch()
    arbiter.declare(ARBITER_COLLECTION)
    arbiter.token_file.write_text(arbiter.make_token("writer") + "\n", encoding="ascii")
    for site in world.sites:
        site.cluster.arbiter_settings = world.arbiter_settings[site.name]
        site.cluster.write_link()
    wait_for_arbiter(world)


@event(f"{TOGETHER} arbiter", weight=4)
def shorten_take_over(world, _):
    world.command("region", "set", "--lease", "7s", "--silence", "14s")


@event(f"{TOGETHER} {CAN_MOVE} arbiter", sets=LOST, weight=3)
def primary_is_isolated(world, _):
    """It keeps running until its peer has taken over."""
    wait_for_arbiter(world)
    world.part()
    world.pair.cut()
    world.pair.cut_arbiter(world.site.cluster)
    world.wait(lambda: serves(world.standby), "the standby takes over automatically")
    if serves(world.site):
        world.violation(AGREE, "primary", "the isolated region still serves as the primary")
    lose_primary(world)
    recover(world)


@event(f"two-regions !peer-down {CAN_MOVE} arbiter", sets=LOST, weight=2)
def take_over_without_arbiter(world, dice):
    """The operator keeps the lost region stopped for as long as doctor says that the arbiter has not heard of the take-over."""
    world.part()
    world.pair.cut()
    world.pair.cut_arbiter(world.standby.cluster)
    lose_primary(world)
    take_over_by_hand(world)
    if not expect_finding(world, "region-arbiter-unmarked", "", "the arbiter has not heard of the take-over"):
        lost_region_boots(world, dice)
    world.pair.heal()
    world.pair.cut()
    world.wait(lambda: all(one["code"] != "region-arbiter-unmarked" for one in world.site.findings()), "the arbiter is marked")
    lost_region_boots(world, dice)
    recover(world)


@event("peer-down link-cut !soaking")
def lost_region_boots(world, _):
    """The power returns for a moment, but the link does not."""
    world.boot(world.standby)
    end = time.monotonic() + RENEWAL_SECONDS
    world.wait(lambda: serves(world.standby) or time.monotonic() > end, "the region has tried to renew its lease")
    if serves(world.standby):
        world.violation(AGREE, "primary", f"{world.site.name} is the primary, but {world.standby.name} serves as one too")
    world.standby.cluster.kill_all()
