"""Inspectors get narrow rights through a token or a sign-in."""
import contextlib
import datetime
import json

from tests.system.access.provider import CONSOLE, Provider

from ..properties import check
from ..sequence import event
from .application import SAFE

EXACT = "rights are exact"
RIGHTS = {"role": "writer", "collections": ["recipes"], "read": ["tools"], "audit": True}


def bearer(token):
    return {"Authorization": f"Bearer {token['token']}"}


@event(SAFE, weight=0.5)
def grant_narrow_rights(world, _):
    """The new application starts by repeating the declaration of its collection."""
    def create():
        made = world.request("POST", "/v1/tokens", {"name": f"gauge-{next(world.numbers)}", **RIGHTS}, also=[409, 422]).json()
        return made.get("token") and made
    token = world.wait(create, "a token is created")
    world.model.inspectors.append(token)
    world.request("PUT", "/v1/collections/recipes", world.read("/v1/collections/recipes")["declaration"], bearer(token))


@event(SAFE)
def change_shift(world, dice):
    """The last inspector signs out, and the next one signs in at any site."""
    for token in world.model.inspectors:
        if "subject" in token and "revoked" not in token:
            world.request("POST", "/v1/sign-out", headers=bearer(token), also=[401, 404])
            token["revoked"] = True
    site, claims = dice.choice(world.sites), {"name": f"质检员 {next(world.numbers)}", "groups": "quality"}
    with contextlib.closing(Provider(site.cluster, world.clock.now)) as provider:
        provider.configure(site.cluster.services, "".join(f"groups.quality.{name} = {json.dumps(one)}\n" for name, one in RIGHTS.items()))

        def sign_in():
            attempt = site.call("POST", "/v1/sign-in/start", {"redirect_uri": CONSOLE}).json()
            made = site.call("POST", "/v1/sign-in", provider.authorize(attempt, claims)).json()
            return made.get("token") and made
        world.model.inspectors.append(world.wait(sign_in, "an inspector signs in"))


@check(EXACT)
def inspectors_have_their_rights(world):
    requests = {"GET /v1/collections/recipes": 200, "GET /v1/collections/tools/balances": 200, "GET /v1/audit?limit=1": 200,
                "POST /v1/collections/tools/entries": 403, "GET /v1/collections/count_decisions": 403}
    for token in world.model.inspectors[-3:]:
        expired = token["expires"] and datetime.datetime.fromisoformat(token["expires"]).timestamp() <= world.clock.now()
        for site in world.current_sites():
            for request, wanted in requests.items():
                status = site.call(*request.split(), headers=bearer(token)).status
                if status != (401 if expired or "revoked" in token else wanted):
                    yield token["name"], f"{request} gets status {status} in {site.name}"
