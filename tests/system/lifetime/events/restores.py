"""Restores of the whole cluster, to the latest state or to a moment that the operator has noted."""
import re
import shutil

from tests.system.lab.regions import MARKERS
from tests.system.upgrade.release_numbers import THIS_VERSION

from ..sequence import event
from ..site import record_path
from .application import CONNECTED
from .lineage import retire
from .operator import resume_work


def abandon(world, site):
    abandoned = world.directory / "abandoned"
    shutil.rmtree(abandoned, ignore_errors=True)
    abandoned.mkdir()
    for node in site.cluster.ids:
        site.data(node).rename(abandoned / str(node))


def retire_branch(site, cluster):
    """The operator retires only the further clusters that the command names."""
    for source in re.findall(r"cluster (\w+) current again", retire(site, cluster)):
        retire_branch(site, source)


def restore(world, *moment):
    abandon(world, world.site)
    world.site.restore(world.site.backups, *moment)
    world.boot(world.site)
    if world.has("finalized"):  # The restore may have undone the upgrade's last step.
        world.request("POST", "/v1/cluster/version", {"to": THIS_VERSION})
        world.wait(lambda: world.site.ask("/v1/cluster")["cluster_version_stored"] == THIS_VERSION, "the newest cluster version")
    world.command("restore", "resume")
    world.flags -= {"node-down", "repository-away"}
    world.model.disaster(world.clock.now())
    world.model.all_is_safe()


@event("!two-regions !old-release !soaking", sets="restored needs-repair", clears="node-down repository-away", weight=3)
def restore_cluster(world, _):
    """The site is lost. If the repository was away, the writes of that time are lost with it."""
    if world.is_safe():
        world.wait_protected()
    world.site.cluster.kill_all()
    if not world.is_safe():
        world.site.backups.bring_back()
    restore(world)
    resume_work(world)


@event(f"{CONNECTED} !repository-away !moment", sets="moment", weight=4)
def note_moment(world, _):
    world.wait_replicated()
    for _ in range(2):  # The first marker can be older than the cluster's first backup.
        world.wait_protected()
    time = world.read(record_path(MARKERS, f"lifetime-{world.site.name}") + "/history?limit=1")["versions"][0]["time"]
    world.moment = world.site, ["--cluster", world.read("/v1/cluster")["cluster"], "--at", time]
    world.model.note_moment()
    return time


@event("moment", clears="moment", weight=2)
def forget_moment(world, _):
    world.moment = None


@event(f"moment {CONNECTED} !repository-away !old-version !definitions-differ", sets="needs-repair", clears="node-down restored", weight=4)
def go_back(world, _):
    """Everything since the noted moment is lost, including earlier restores and take-overs. A pair is rebuilt from one of its regions."""
    world.wait_protected()
    source, moment = world.moment
    former = {site: world.read("/v1/cluster", site)["cluster"] for site in world.sites}
    for site in reversed(world.sites):
        site.cluster.kill_all()
    world.sites.sort(key=lambda site: site is not source)
    world.model.go_back()
    restore(world, *moment)
    if world.pair:
        world.command("region", "add", world.standby.name, "--this", source.name, *world.pair.times)
    world.command("backup", "run", "--wait")
    retire_branch(source, former[source])
    if world.pair:
        abandon(world, world.standby)
        world.standby.restore(source.backups, "--as-region", world.standby.name)
        world.boot(world.standby)
        world.command("backup", "run", "--wait", site=world.standby)
        retire_branch(world.standby, former[world.standby])
    resume_work(world)
