"""Failures around the plant, and the passing of time."""
import shutil

from tests.system.lab.backups import time_of
from tests.system.lab.regions import MARKERS

from ..clock import DAY, HOUR
from ..definitions import FOLLOWS
from ..model import Outage
from ..properties import AGREE, RESTORABLE, verify
from ..sequence import event
from ..site import Refused, record_path
from .business import place_order, some_order

# A cluster leaves its 32 longest clock jumps out of all retention periods, until it has seen its retention window pass after them.
JUMPS_DISCOUNTED, RETENTION_WINDOW = 32, 48 * HOUR
# Doctor warns 30 days before the certificates expire, which last for a year.
LIFE_MAX = 330 * DAY


@event("!soaking !node-down")
def power_fails(world, dice):
    site = dice.choice(world.current_sites())
    site.cluster.kill_all()
    world.boot(site)
    return site.name


@event("three-nodes !node-down !soaking", sets="node-down", weight=2)
def node_crashes(world, dice):
    node = dice.choice(world.site.cluster.ids)
    world.site.cluster.kill(node)
    return node


@event(ends="node-down", weight=5)
def node_returns(world, _):
    world.boot(world.site, set(world.site.cluster.ids) - set(world.site.running()))


@event("!depot-away", sets="depot-away", weight=0.7)
def depot_fails(world, _):
    world.depot.leave()


@event(ends="depot-away", weight=5)
def depot_returns(world, _):
    world.depot.come_back()


@event("!system-away", sets="system-away")
def system_fails(world, dice):
    system = dice.choice(sorted(world.plant.parties))
    world.plant.fault(system, "down")
    world.model.outage = Outage(system)
    return system


@event(ends="system-away", weight=5)
def system_returns(world, _):
    for system in world.plant.parties:
        world.plant.clear(system)
    world.model.outage = None


@event("!repository-away", sets="repository-away", weight=2)
def repository_fails(world, _):
    world.wait_protected()
    for site in world.sites:
        site.backups.take_away()


@event(ends="repository-away", weight=5)
def repository_returns(world, _):
    for site in world.sites:
        site.backups.bring_back()
    if not world.pair:
        world.model.all_is_safe()


@event("depot-lookup !depot-away !depot-paused !shop-paused")
def gateway_fails(world, dice):
    """The depot books an order and restarts. Meanwhile, its gateway responds in its place."""
    world.depot.gateway_errors = [502, 404]
    place_order(world, dice)
    world.wait(lambda: not world.depot.gateway_errors and not world.site.ask("/v1/adapters/depot")["out"]["pending"], "the order is sent")


@event("!depot-files !depot-away !depot-paused !shop-paused")
def depot_fails_in_part(world, dice):
    """The depot keeps failing for enough orders to open the circuit breaker. A later order must overtake them."""
    depot = world.depot
    depot.failures = 0
    for _ in range(dice.randint(8, 12)):
        depot.failing.add(f"shop/{world.new_order_number()}")
        place_order(world, dice)
    world.wait(lambda: depot.failures >= len(depot.failing), "the deliveries keep failing")
    number, order = world.new_order_number(), some_order(dice)
    world.send_order(number, order)

    def held_up():
        if depot.order(number) != order:
            yield number, f"the depot would accept it, but it waits behind {len(depot.failing)} failing orders"
    world.expect(AGREE, held_up)
    depot.failing.clear()


@event("one-node !repository-away !soaking")
def disk_runs_low(world, _):
    """A reserve that exceeds the disk stands for a full disk. The operator takes a backup, and then enlarges the disk."""
    cluster = world.site.cluster
    cluster.terminate(1, 120)
    cluster.write_configuration(1, {"storage.free_min": f"{(shutil.disk_usage(world.directory).total >> 20) + 1}MiB"})
    cluster.start_node(1)
    world.wait(lambda: world.site.ask("/v1/cluster")["disk_low"], "the node notices its low disk")

    def refusal():
        try:
            world.site.tool("backup", "run", "--wait")
        except Refused as error:
            yield "low disk", str(error)
    world.expect(RESTORABLE, refusal)
    cluster.terminate(1, 120)
    world.boot(world.site)


def step_clock(world, seconds):
    world.clock.advance(seconds)
    reached = world.clock.now() - 60

    def has_followed(site):
        world.mark(site)
        return time_of(site.ask(record_path(MARKERS, f"lifetime-{site.name}") + "/history?limit=1")["versions"][0]["time"]) > reached
    world.wait(lambda: all(map(has_followed, world.current_sites())), "the cluster time follows the clocks")


def wait_for_followers(world):
    """An idle follower scans once a second, and a clock step ends a region's lease. Quick steps would leave it no turn for days."""
    def has_run(kind):
        saved = world.site.ask(record_path("hub-service-positions", kind) + "/history?limit=1")
        return saved and time_of(saved["versions"][0]["time"]) > world.clock.now() - 20 * HOUR
    kinds = [file.stem for file in world.site.cluster.services.glob("actors/*.toml")]
    followers = [kind for kind in kinds if FOLLOWS.get(kind) and not world.has(f"{kind}-paused")]
    world.wait(lambda: all(map(has_run, followers)), "the followers run again")


@event("!soaking")
def night_passes(world, _):
    world.repeat_lost()
    verify(world)
    step_clock(world, 12 * HOUR)
    world.model.age(world.clock.now())


@event("!link-cut !peer-down !soaking", weight=2)
def weeks_pass(world, dice):
    """Crosses the retention window and the hub's memory of messages. A pair would have to join again after so long a separation."""
    step = dice.choice([11, 25]) * HOUR
    steps = [step + HOUR] * JUMPS_DISCOUNTED + [step] * (RETENTION_WINDOW // step + 1)
    if world.clock.ahead + sum(steps) > LIFE_MAX:
        return "the plant is old enough"
    world.repeat_lost()
    verify(world)
    path = record_path(MARKERS, f"aging-{next(world.numbers)}")
    for value in ("old", "new"):
        world.request("PUT", path, value)
    for seconds in steps:
        wait_for_followers(world)
        step_clock(world, seconds)
    world.wait(lambda: world.mark(world.site) and len(world.site.ask(f"{path}/history")["versions"]) == 1, "old versions expire")
    world.model.age(world.clock.now())
    if world.has("tally-paused"):
        world.model.has_feed_gap = True
    if world.has("depot-paused"):  # A deletion that has expired unsent becomes a dead letter.
        for number, record in world.model.orders.items():
            record.disputed |= record.value is None and world.depot.order(number) is not None
    return f"day {world.clock.ahead // DAY}"
