"""The plant sends alerts to a webhook."""
import contextlib
import time

from clients.demo.plant.files import write_whole
from tests.system.alerts.receivers import WebServer

from ..clock import DAY
from ..properties import check, complaints
from ..sequence import event

HEARD = "people hear of it"


@event("!alerting", sets="alerting", weight=3)
def define_alerts(world, dice):
    world.pager = world.enter_context(contextlib.closing(WebServer()))
    language = dice.choice(["en", "zh"])
    for site in world.sites:
        write_whole(site.cluster.services / "alerts.conf",
                    f'language = "{language}"\ndelay = "1s"\n[channels.pager]\nkind = "webhook"\nurl = "{world.pager.url(site.name)}"\n')
    return language


@event("alerting !link-cut !peer-down !repository-away")
def token_raises_an_alert(world, _):
    """The administrator revokes the token after the alert has arrived, and is told that the problem has ended."""
    name = f"scanner-{next(world.numbers)}"
    expires = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(world.clock.now() + 3 * DAY))
    token = world.request("POST", "/v1/tokens", {"name": name, "role": "reader", "expires": expires}).json()["id"]

    def is_open():
        return ("token-expiring", f"token {name} ({token})") in world.pager.open_alerts(world.site.name)
    world.expect(HEARD, lambda: [] if is_open() else [(name, "no alert names the token")])
    world.request("DELETE", f"/v1/tokens/{token}")
    world.expect(HEARD, lambda: [(name, "the alert is not resolved")] if is_open() else [])


@check(HEARD, "alerting")
def findings_are_sent(world):
    for site in world.current_sites():
        told = world.pager.open_alerts(site.name)
        for finding in complaints(site):
            if (finding["code"], finding["subject"]) not in told:
                yield finding["code"], f"{site.name} has sent no alert about {finding['subject']}: {finding['evidence']}"
