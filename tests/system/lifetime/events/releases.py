"""Moves between the previous release and this one. The flag `old-release` means that the previous release runs, and `old-version` that
its cluster version applies. Events that need this release, or that read data which it may have written, exclude these flags."""
import shutil

from tests.system.flows.reports import noticeable

from ..properties import STAYS, complaints, verify
from ..sequence import event
from ..world import Stuck, release_of
from .operator import switch

RELEASED_CLUSTER_VERSION = 5
# The upgrade checklist asks for a healthy cluster.
HEALTHY = "!node-down !link-cut !peer-down !repository-away !depot-away !system-away !depot-paused !shop-paused !tally-paused"


def wait_for_state(world, site, state, build):
    release = release_of(build)

    def has_arrived():
        status = site.ask("/v1/upgrade")
        if status["upgrade"]["state"] == "ended" != state:
            raise Stuck(f"{site.name} has given up its move to {release}: {status['upgrade']}")
        return status["upgrade"]["state"] == state and all(node["release"] == release and node["ready_since"] for node in status["nodes"])
    world.wait(has_arrived, f"{site.name} runs {release} in the state {state}")
    world.wait_replicated()


def move(world, build, final_state, *command):
    for site in reversed(world.sites):
        world.command(*command, "--to", release_of(build), "--accept-gap", "--watch", "1s", "--deadline", "50s", site=site)
        wait_for_state(world, site, final_state, build)


def remove_new_release(world):
    shutil.rmtree(world.directory / "releases" / release_of(world.build))
    world.install(world.released)


@event(f"old-release {HEALTHY}", sets="soaking", clears="old-release", weight=8)
def upgrade(world, _):
    world.install(world.build)
    move(world, world.build, "soaking", "upgrade", "run")


@event(f"soaking {HEALTHY}", sets="old-release", clears="soaking", weight=4)
def roll_back(world, _):
    for site in world.sites:
        world.command("upgrade", "rollback", "--deadline", "50s", site=site)
        wait_for_state(world, site, "ended", world.released)
    remove_new_release(world)


@event(f"soaking {HEALTHY}", sets="finalized", clears="soaking old-version", weight=10)
def finalize(world, _):
    for site in reversed(world.sites):
        world.command("upgrade", "finalize", "--deadline", "50s", site=site)
        wait_for_state(world, site, "ended", world.build)


@event(f"finalized {HEALTHY}", sets="old-release old-version", clears="finalized", weight=3)
def downgrade(world, _):
    if world.pair:  # The previous release cannot merge the changes of a newer cluster version.
        world.request("POST", "/v1/cluster/version", {"to": RELEASED_CLUSTER_VERSION})
    move(world, world.released, "ended", "downgrade")
    remove_new_release(world)


@event(f"old-release !definitions-differ {HEALTHY}")
def upgrade_at_rest(world, dice):
    """Upgrading, resyncing and downgrading a resting plant adds no operation, dead letter or alert."""
    def resync_all(*_):
        for adapter in ("shop", "erp", "mes", "wms"):
            switch(world, adapter, "sweep")
        world.wait(lambda: all(one["state"] in ("done", "failed") for one in world.site.records("hub-commands").values()), "resyncs end")

    def noticed():
        return noticeable(world.site, complaints(world.site))
    verify(world, audit=True)
    before, = world.wait(lambda: not world.site.open()["effects"] and [noticed()], "all operations are sent")
    for step in (upgrade, finalize, resync_all, downgrade):
        step(world, dice)
        if step is not upgrade:  # Doctor reminds the operator of an unfinished upgrade.
            world.expect(STAYS, lambda: [(" ".join(map(str, one)), f"it is new after {step.__name__}") for one in noticed() - before])
