"""An actor for each bin follows the picks and counts them, so a repeated or a missed change shows in its state and in a ledger."""
import collections
import dataclasses

from ..properties import AGREE, check, surplus, was_reported
from ..sequence import event
from ..site import record_path
from ..world import STOCK
from .actors import deploy
from .application import daily
from .operator import part_of_repair

PICKS_PER_BIN = 4
FIRST = "PICK-0"


@dataclasses.dataclass
class Pick:
    bin: str
    counts: dict


@event("!tally", sets="tally", weight=8)
def deploy_tally(world, dice):
    """The first pick is older than the follower. Once it is counted, the follower sees every change."""
    world.declare(picks={}, picked=STOCK)
    world.model.picks[FIRST] = Pick("BIN-0", {"PICKED": 1})
    world.set_up(lambda: world.request("PUT", record_path("picks", FIRST), {"bin": "BIN-0"}, {"Idempotency-Key": FIRST}))
    deploy(world, "tally")
    world.set_up(lambda: world.wait(lambda: world.site.ask(record_path("tally", "BIN-0")), "the first pick is counted"))
    pick(world, dice)


def change(world, key, method, counted_as):
    known = world.model.picks[key]
    known.counts[counted_as] = 1
    body, headers = {"bin": known.bin} if method == "PUT" else None, {"Idempotency-Key": f"{method}-{key}"}
    world.perform("picks", [key, known.bin], lambda: world.request(method, record_path("picks", key), body, headers))


@daily
@event("tally")
def pick(world, dice):
    picks = world.model.picks
    if dice.random() < 0.4:
        change(world, dice.choice([key for key, known in picks.items() if "WITHDRAWN" not in known.counts]), "DELETE", "WITHDRAWN")
    key = f"PICK-{len(picks)}"
    picks[key] = Pick(f"BIN-{len(picks) // PICKS_PER_BIN}", {})
    change(world, key, "PUT", "PICKED")
    return key


@event("tally !tally-paused", sets="tally-paused")
def pause_tally(world, dice):
    world.set_up(lambda: world.command("service", "pause", "tally"))
    pick(world, dice)


@event(ends="tally-paused", sets="needs-repair", weight=5)
def resume_tally(world, _):
    world.set_up(lambda: world.command("service", "resume", "tally"))


@part_of_repair
def accept_gap(world):
    if world.model.has_feed_gap and world.wait(lambda: [world.site.actor_letters("tally")], "the dead letters are listed")[0]:
        world.command("service", "discard", "tally", "--all")


def is_explained(world, key, excess):
    """A gap in the feed can hide a pick that was withdrawn. Only a record that arrives as `initial` lacks its idempotency key, so that
    both regions may post it."""
    model = world.model
    if min(excess.values()) < 0:
        is_named = model.has_feed_gap and "WITHDRAWN" in model.picks[key].counts and world.site.actor_letters("tally")
        return was_reported(world, f"gap/{key}", excess, is_named)
    return (key == FIRST or model.has_feed_gap) and was_reported(world, f"picked/{key}", excess)


@check(AGREE, "tally !tally-paused")
def each_change_is_counted_once(world):
    """A conflict about a bin excuses at most that its state lacks the picks of the lost time."""
    for site in world.current_sites():
        posted, states = site.postings("picked"), site.records("tally")
        bins, certain = (collections.defaultdict(collections.Counter) for _ in range(2))
        for key, known in world.model.picks.items():
            bins[known.bin].update(list(posted[key]))
            certain[known.bin].update([] if key in world.model.journal.doubtful else list(posted[key]))
            if (excess := surplus(posted[key], known.counts)) and not is_explained(world, key, excess):
                yield key, f"it should be posted as {known.counts}, but {site.name} has {posted[key]}"
        for name, counts in bins.items():
            found = collections.Counter(states.get(name))
            if found != counts and not (certain[name] <= found <= counts and was_reported(world, f"tally/{name}", surplus(found, counts))):
                yield name, f"it should have counted {dict(counts)}, but {site.name} has {dict(found)}"
