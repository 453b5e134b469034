"""The procedures of the operations manual and of the disaster recovery runbook."""
import shutil

from ..journal import AT_ONCE
from ..model import Order
from ..properties import RECOVERS, RESTORABLE, WORKING, complaints, differences_from_model, open_reports, the_shop_is_read, verify
from ..sequence import event
from ..site import letter_path, quote
from .application import write_recipe
from .business import some_order

PROCEDURES = []


def part_of_repair(procedure):
    """Registers `procedure(world)` for the reports that need more than being closed."""
    PROCEDURES.append(procedure)
    return procedure


@event("!node-down", weight=2)
def restart_node(world, dice):
    site = dice.choice(world.current_sites())
    node = dice.choice(site.cluster.ids)
    site.cluster.terminate(node, 120)
    world.boot(site, [node])
    return f"{site.name} {node}"


@event("three-nodes !node-down !soaking", weight=2)
def replace_node(world, dice):
    node = dice.choice(world.site.cluster.ids)
    world.site.cluster.kill(node)
    shutil.rmtree(world.site.data(node))
    world.boot(world.site, [node])
    return node


def switch(world, adapter, action):
    world.wait(lambda: world.site.ask(f"/v1/adapters/{adapter}"), f"the cluster knows the adapter {adapter}")
    world.request("POST", f"/v1/adapters/{adapter}/{action}")


def set_switch(world, adapter, action):
    world.set_up(lambda: switch(world, adapter, action), f"{action} {adapter}")


@event("!shop-paused", sets="shop-paused", weight=0.7)
def pause_shop(world, _):
    set_switch(world, "shop", "pause")


@event(ends="shop-paused", weight=5)
def resume_shop(world, _):
    set_switch(world, "shop", "resume")
    for record in world.model.orders.values():
        record.read()


@event("!depot-paused", sets="depot-paused", weight=0.7)
def pause_depot(world, _):
    set_switch(world, "depot", "pause")


@event(ends="depot-paused", weight=5)
def resume_depot(world, _):
    set_switch(world, "depot", "resume")


def replay_early_messages(world):
    """An adapter of the lost time can read messages before the operator has declared its collection again."""
    def are_replayed():
        world.mark(world.site)
        early = {key: letter for key, letter in world.site.letters().items() if "there is no collection" in letter["reason"]}
        for key, letter in early.items():
            if letter["state"] == "parked":
                world.site.call("POST", letter_path(key, "replay"))
        return not early
    world.wait(are_replayed, "the early messages are replayed")


def resume_work(world):
    """Ends each recovery. If the shop was paused only in the lost time, it first has to read that time again."""
    has_lost_orders = world.has("shop-paused") and "pause shop" in world.model.journal.missing()
    world.repeat_lost(AT_ONCE)
    replay_early_messages(world)
    if has_lost_orders:
        resume_shop(world, None)
        world.expect(RECOVERS, lambda: [*the_shop_is_read(world), *differences_from_model(world, world.site)])
        pause_shop(world, None)


@event(weight=2)
def resync(world, dice):
    adapters = ["shop", dice.choice(["erp", "mes", "wms"])]
    for adapter in adapters:
        switch(world, adapter, "sweep")
    return " ".join(adapters)


@event("!repository-away")
def back_up_and_prune(world, dice):
    world.command("backup", "run", "--wait", *dice.choice([[], ["--full"]]))
    world.site.tool("backup", "prune", world.site.backups.repository, "--keep", "400d" if world.moment else "7d")


@event("!shop-paused !depot-paused !depot-away", clears="needs-repair")
def repair(world, dice):
    """Repeats the lost work, and works through the reports. The shop sends an order again only if it was lost, or a report names it."""
    model, site = world.model, world.site
    world.repeat_lost()
    verify(world)
    for procedure in PROCEDURES:
        procedure(world)
    named, = world.wait(lambda: [open_reports(world)], "the open reports are listed")
    again = [number for number, record in model.orders.items() if number in model.bad_files or record.tolerated or number in named]
    world.receive(*model.bad_files.values())
    for name in model.bad_files.values():
        (world.shop.directory / "in" / name).unlink(missing_ok=True)

    def close_cases():
        paths = [letter_path(key, "discard") for key in site.letters()]
        paths += [f"/v1/conflicts/{quote(conflict['id'])}/drop" for conflict in (site.undecided() if world.pair else ())]
        for path in paths:
            world.request("POST", path, also=[404, 409])
        return not paths
    world.wait(close_cases, "no dead letter and no conflict is open")
    model.bad_files.clear()
    for number in again:
        world.send_order(number, some_order(dice))
    for key, record in model.recipes.items():
        if record.contested:
            write_recipe(world, key, site)
    for record in model.records():
        record.contested = False
    return " ".join(again)


@event(weight=2)
def audit(world, _):
    """Tests the claims of doctor and of the backup. If no outage is open, it also lets the plant come to rest, and compares everything."""
    number, order = world.new_order_number(), Order("confirmed", (1,))
    world.send_order(number, order)

    def unnoticed():
        if world.depot.order(number) != order and not complaints(world.site):
            if not any(finding["code"] == "adapter-paused" for finding in world.site.findings()):
                yield "new order", f"doctor reports nothing, but {number} does not reach the depot"
    world.expect(WORKING, unnoticed)
    verify(world, audit=True)

    def overstated():
        if world.site.ask("/v1/recovery")["exposure"]["state"] == "protected":
            yield "repository", "it is away, but the state is protected"
    if not world.site.backups.repository.is_dir():
        world.expect(RESTORABLE, overstated)
        return
    world.wait_protected()
    with world.spare_host() as spare:
        spare.restore(world.site.backups)
        world.boot(spare)
        world.expect(RESTORABLE, lambda: differences_from_model(world, spare))
