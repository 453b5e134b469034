"""Programs and mappings change, sometimes in only one region, and sometimes for the worse."""
from .. import definitions
from ..properties import SETTINGS, check, expect_finding
from ..sequence import event
from .regions import TOGETHER


def repair_code(world):
    world.deploy(definitions.prices(world.model.price))
    world.wait(lambda: all(one["code"] != "program-cannot-start" for site in world.current_sites() for one in site.findings()),
               "the program passes its check")


@event("actors")
def change_price(world, _):
    world.model.price += 1
    world.deploy(definitions.prices(world.model.price))


@event("actors !node-down !soaking")
def deploy_broken_code(world, _):
    """The old code keeps running, also after a restart."""
    world.deploy({"prices.py": "BOLT = (\n"})
    expect_finding(world, "program-cannot-start", "order", "its new program cannot start")
    world.site.cluster.kill_all()
    world.boot(world.site)
    world.expect(SETTINGS, lambda: the_deployed_code_runs(world))
    repair_code(world)


@event(f"actors {TOGETHER}", weight=3)
def forget_module_in_standby(world, _):
    (world.standby.cluster.services / "actors/prices.py").unlink()
    expect_finding(world, "program-cannot-start", "order", "the standby lacks one of its modules")
    repair_code(world)


@event(TOGETHER, weight=3)
def change_mapping_in_one_region(world, dice):
    files = definitions.shop(world.flags, world.shop.directory, 1 + next(world.numbers))
    world.define(files, [dice.choice(world.sites)])
    expect_finding(world, "region-code-differs", "shop", "the regions have different mappings")
    world.define(files)


@check(SETTINGS, "actors")
def the_deployed_code_runs(world):
    if (price := world.request("POST", "/v1/actors/order/any/quote", {}).json()) != world.model.price:
        yield "price", f"the deployed program says {world.model.price}, but the actor says {price}"
