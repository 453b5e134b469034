"""Other clusters of the same origin write to the plant's repository."""
import shutil

from tests.system.lab.backups import time_of

from ..properties import RESTORABLE
from ..sequence import event
from ..site import Refused


def run_backups(world, site):
    """Boots the site with the plant's backup service, and returns its cluster ID when that service has run."""
    shutil.copy(world.site.cluster.services / "backup.toml", site.cluster.services)
    booted = world.clock.now()
    world.boot(site)

    def has_tried():
        status = site.ask("/v1/backups")["backups"][0]
        if status["state"] == "paused":
            site.call("POST", "/v1/services/backup/resume")
        return status.get("at") and time_of(status["at"]) > booted and (status.get("problem") or status.get("revision"))
    world.wait(has_tried, "the other site's backup service has run")
    return site.ask("/v1/cluster")["cluster"]


def refusal(world, *words):
    """Returns why a restore with these options is refused, or an empty text."""
    backups = world.site.backups
    try:
        world.site.tool("restore", "plan", "--from", backups.repository, "--identity", backups.key, "--nodes", 1, "--out", "-", *words)
    except Refused as error:
        return str(error)
    return ""


def retire(site, cluster):
    return site.tool("backup", "retire", site.backups.repository, "--cluster", cluster)


@event("one-node restored !repository-away !old-version", clears="restored")
def old_site_boots(world, _):
    """The power returns at the abandoned site. If it then archives writes that the disaster had lost, the operator must choose."""
    world.wait_protected()
    with world.spare_host() as old:
        (world.directory / "abandoned/1").rename(old.data(1))
        former = run_backups(world, old)
    refused = refusal(world, "--cluster", former)
    is_pruned = former not in world.site.tool("backup", "list", world.site.backups.repository)
    if ("contains no backup of cluster" if is_pruned else "was restored before") not in refused:
        world.violation(RESTORABLE, "old kit", refused or "it restores the abandoned cluster")
    if "Choose one with --cluster" not in refusal(world):
        return "it stays replaced"
    retire(world.site, former)
    return "it is retired"


@event("!two-regions !repository-away !old-release !old-version !soaking")
def restore_for_a_test(world, _):
    """A test cluster is resumed with the production cluster's backup.toml."""
    world.wait_protected()
    with world.spare_host() as test:
        test.restore(world.site.backups)
        copy = run_backups(world, test)
    world.wait_protected()
    if "Choose one with --cluster" not in refusal(world):
        world.violation(RESTORABLE, "test restore", "a restore guesses which cluster is production")
    retire(world.site, copy)
