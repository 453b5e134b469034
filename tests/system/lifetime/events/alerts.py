"""The plant sends alerts to a webhook."""
import collections
import contextlib

from clients.demo.plant.files import write_whole
from tests.system.alerts.receivers import WebServer

from ..clock import DAY, HOUR
from ..properties import check, complaints, is_reported, mentions, shop_orders, verify
from ..sequence import event
from .business import place_order
from .environment import step_clock

HEARD = "people hear of it"
OUTAGE = {"adapter-without-node", "heartbeat-overdue", "counterpart-left-alone"}
STOPPED = {*OUTAGE, "work-stopped", "lane-stuck", "files-unread", "service-stuck"}
LINK = {"region-taken-over", "region-link-down", "region-link-stopped"}
# A finding needs no alert of its own if one of these causes has an alert with the same subject.
CAUSES = {"heartbeat-overdue": OUTAGE, "counterpart-left-alone": OUTAGE, "lane-stuck": {*OUTAGE, "work-stopped"},
          "reconciliation-old": {*OUTAGE, "work-stopped"}, "service-lagging": {"work-stopped"}, "backup-overdue": {"backup-stands-still"},
          "region-link-down": {"region-taken-over"}, "region-lag": LINK, "region-unacknowledged": LINK}


@event("!alerting", sets="alerting", weight=6)
def define_alerts(world, dice):
    world.pager = world.enter_context(contextlib.closing(WebServer()))
    language = dice.choice(["en", "zh"])
    for site in world.sites:
        write_whole(site.cluster.services / "alerts.conf",
                    f'language = "{language}"\ndelay = "1s"\n[channels.pager]\nkind = "webhook"\nurl = "{world.pager.url(site.name)}"\n')
    return language


@event("alerting")
def token_raises_an_alert(world, _):
    """The administrator revokes the token after the alert has arrived, and is told that the problem has ended."""
    name = f"scanner-{next(world.numbers)}"
    expires = world.clock.text(3 * DAY)
    token = world.request("POST", "/v1/tokens", {"name": name, "role": "reader", "expires": expires}).json()["id"]

    def is_open():
        return ("token-expiring", f"token {name} ({token})") in world.pager.open_alerts(world.site.name)
    world.expect(HEARD, lambda: [] if is_open() else [(name, "no alert names the token")])
    world.request("DELETE", f"/v1/tokens/{token}")
    world.expect(HEARD, lambda: [(name, "the alert is not resolved")] if is_open() else [])


def untold(site, told):
    return [one for one in complaints(site)
            if told.isdisjoint((code, one["subject"]) for code in (one["code"], *CAUSES.get(one["code"], ())))]


def waiting_work(world):
    """Yields each adapter or actor kind that holds up work, with the document. The partners know this without asking doctor."""
    for path in world.shop.directory.glob("in/*.json"):
        yield "shop", path.name
    for number in shop_orders(world.site):
        record = world.model.orders.get(number)
        # The depot has already had an order whose deletion a disaster has undone.
        has_lost_deletion = record and record.tolerated and record.allows(None) and ("orders", f"shop/{number}") in world.depot.documents
        if not world.depot.order(number) and not has_lost_deletion:
            yield "depot", number
    for number in world.model.supplies:
        if not world.supplier.controls(number):
            yield "supplier", number
    posted = world.site.postings("picked")
    for key, known in world.model.picks.items():
        if key not in posted and "WITHDRAWN" not in known.counts:
            yield "tally", key
    for task in world.model.tasks:
        if not world.yard.fetched[task]:
            yield "yard", task


def unheard(world):
    last = {alert["id"]: alert for body in list(world.pager.accepted[world.site.name]) for alert in body["alerts"]}
    alerts = [alert for alert in last.values() if alert["status"] != "resolved"]
    for owner, document in waiting_work(world):
        codes = {alert["code"] for alert in alerts if mentions(alert, owner)}
        if codes.isdisjoint(STOPPED) and not ("dead-letters" in codes and is_reported(world, document)):
            yield f"work of {owner}", f"{document} has waited for an hour, and no alert tells of it"
    letters = world.site.letters().values()
    for adapter, setting in {(letter["adapter"], letter["missing"]) for letter in letters if "missing" in letter}:
        if not any(one["params"].get("setting") == setting and mentions(one, adapter) for one in alerts):
            yield f"{setting} of {adapter}", "it has been missing for an hour, and no alert tells of it"
    for adapter, count in collections.Counter(letter["adapter"] for letter in letters if "missing" not in letter).items():
        told = max((int(one["params"]["count"]) for one in alerts if one["code"] == "dead-letters" and mentions(one, adapter)), default=0)
        if told < count:
            yield f"dead letters of {adapter}", f"{count} have waited for an hour, but people have heard of {told}"
    if world.site.actor_letters("tally") and not any("letters" in one["code"] and mentions(one, "tally") for one in alerts):
        yield "dead letters of tally", "they have waited for an hour, and no alert tells of them"
    if world.pair and world.site.undecided() and not any("conflict" in alert["code"] for alert in alerts):
        yield "conflicts", "they have waited for an hour, and no alert tells of them"


def wait_an_hour(world, dice):
    place_order(world, dice)
    token_raises_an_alert(world, dice)  # This proves that the nodes have looked at the plant before their clocks jump.
    step_clock(world, HOUR + 60)
    world.expect(HEARD, lambda: unheard(world))


def wait_a_day(world, dice):
    token_raises_an_alert(world, dice)  # The sender has now dated its earlier messages, which it does after their delivery.
    messages = world.pager.accepted[world.site.name]
    earlier = len(messages)
    step_clock(world, DAY + 60)
    world.model.age(world.clock.now())

    def forgotten():
        told = {(alert["code"], alert["subject"]) for body in messages[earlier:] for alert in body["alerts"]}
        return [(one["code"], f"{one['subject']} has had no alert for a day") for one in untold(world.site, told)]
    world.expect(HEARD, forgotten)


@event("alerting !old-release !soaking", weight=4)
def hour_passes(world, dice):
    world.repeat_lost()
    verify(world)
    wait_an_hour(world, dice)
    if dice.random() < 0.3 and not world.is_apart():
        wait_a_day(world, dice)


@event("alerting !old-release !soaking !shop-paused", weight=0.7)
def definition_is_lost(world, dice):
    world.repeat_lost()
    verify(world)
    token_raises_an_alert(world, dice)
    text = (world.site.adapters / "shop.toml").read_text(encoding="utf-8")
    for site in world.sites:
        (site.adapters / "shop.toml").unlink()
    world.wait(lambda: all(one["node"] not in world.site.running() for one in world.site.ask("/v1/adapters/shop")["candidates"]),
               "no running node has the definition")
    wait_an_hour(world, dice)
    if dice.random() < 0.5 and not world.has("node-down"):
        world.command("flow", "forget", "shop")
    world.define({"shop.toml": text})


@check(HEARD, "alerting")
def findings_are_sent(world):
    for site in world.current_sites():
        for finding in untold(site, world.pager.open_alerts(site.name)):
            yield finding["code"], f"{site.name} has sent no alert about {finding['subject']}: {finding['evidence']}"
