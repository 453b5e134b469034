"""An actor for each bin follows the picks and counts them, so a repeated or a missed change shows in its state and in a ledger."""
import collections
import dataclasses

from ..properties import AGREE, check, surplus, was_reported
from ..sequence import event
from ..site import record_path
from ..world import STOCK
from .actors import deploy
from .application import daily

PICKS_PER_BIN = 4


@dataclasses.dataclass
class Pick:
    bin: str
    counts: dict


@event("!tally", sets="tally extended", weight=8)
def deploy_tally(world, dice):
    """The first pick is older than the follower. Once it is counted, the follower sees every change."""
    world.declare(picks={}, picked=STOCK)
    world.model.picks["PICK-0"] = Pick("BIN-0", {"PICKED": 1})
    world.set_up(lambda: world.request("PUT", record_path("picks", "PICK-0"), {"bin": "BIN-0"}, {"Idempotency-Key": "PICK-0"}))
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


@event(ends="tally-paused", weight=5)
def resume_tally(world, _):
    world.set_up(lambda: world.command("service", "resume", "tally"))


@check(AGREE, "tally !tally-paused")
def each_change_is_counted_once(world):
    for site in world.current_sites():
        posted, states, bins = site.postings("picked"), site.records("tally"), collections.defaultdict(collections.Counter)
        for key, known in world.model.picks.items():
            bins[known.bin].update(known.counts)
            if posted[key] != known.counts:  # A repeated write has the same idempotency key, so no report excuses this.
                yield key, f"it should be posted as {known.counts}, but {site.name} has {posted[key]}"
        for name, counts in bins.items():
            if states.get(name) != counts and not was_reported(world, f"tally/{name}", surplus(states.get(name, {}), counts)):
                yield name, f"it should have counted {dict(counts)}, but {site.name} has {states.get(name)}"
