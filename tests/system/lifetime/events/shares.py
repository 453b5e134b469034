"""Some hosts lose the shop's share. All nodes run on one machine, so these hosts reach the share through a link of their own."""
import shutil

from .. import definitions
from ..properties import WORKING, complaints, expect_finding, verify
from ..sequence import event
from .business import place_order
from .regions import TOGETHER

CALM = "!old-release !soaking !shop-paused !definitions-differ"


class Mount:
    def __init__(self, world):
        self.path = world.directory / f"mount-{next(world.numbers)}"
        self.path.symlink_to(world.shop.directory)
        self.definition = definitions.shop(world.flags, self.path, 1)["shop.toml"]

    def lose(self):
        self.path.unlink()
        self.path.write_text("the share is not mounted\n", encoding="ascii")


def expect_no_finding(world):
    world.expect(WORKING, lambda: [(site.name, one["evidence"]) for site in world.current_sites() for one in complaints(site)
                                   if one["code"] == "node-cannot-run"])


@event(f"three-nodes !node-down {CALM}")
def node_loses_share(world, dice):
    """The node that runs the shop's adapter loses the share. An order must arrive without an operator."""
    site, mount = world.site, Mount(world)
    node = dice.choice(site.cluster.ids)
    own = shutil.copytree(site.adapters, mount.path.with_suffix(".adapters"))
    (own / "shop.toml").write_text(mount.definition, encoding="utf-8")
    site.cluster.terminate(node, 120)
    site.cluster.write_configuration(node, {"adapters.directory": str(own)})
    site.cluster.start_node(node)
    world.command("flow", "move", "shop", node)
    world.wait(lambda: any(one["node"] == node and one.get("state") == "running" and "mount-" in one.get("directory", "")
                           for one in site.ask("/v1/adapters/shop")["candidates"]), f"node {node} runs the adapter")
    mount.lose()
    place_order(world, dice)
    expect_finding(world, "node-cannot-run", "shop", f"node {node} has lost the share")
    world.expect(WORKING, lambda: [(path.name, "no node reads it") for path in world.shop.directory.glob("in/order-*.json")])
    verify(world)
    world.command("flow", "move", "shop", 0)
    site.cluster.terminate(node, 120)
    world.boot(site, [node])
    expect_no_finding(world)
    return node


@event(f"{TOGETHER} {CALM}")
def standby_loses_share(world, _):
    mount, usual = Mount(world), (world.standby.adapters / "shop.toml").read_text(encoding="utf-8")
    world.define({"shop.toml": mount.definition}, [world.standby])
    mount.lose()
    expect_finding(world, "node-cannot-run", "shop", "the standby has lost the share")
    if "cannot run adapter shop" not in (plan := world.command("region", "hand-over", "--dry-run", "--json")):
        world.violation(WORKING, "hand-over", f"its dry run does not mention the lost share: {plan}")
    world.define({"shop.toml": usual}, [world.standby])
    expect_no_finding(world)
