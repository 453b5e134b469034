"""Inspectors get narrow rights through a token or a sign-in."""
import contextlib
import datetime
import functools
import json

from tests.system.access.provider import CONSOLE, Provider

from ..properties import check
from ..sequence import event

EXACT = "rights are exact"
RIGHTS = {"role": "writer", "collections": ["recipes"], "read": ["tools"], "audit": True}


def bearer(token):
    return {"Authorization": f"Bearer {token['token']}"}


def admit(world, obtain_token):
    token = {"inspector": f"inspector {len(world.model.inspectors) + 1}"}
    world.perform("inspectors", [token["inspector"]], lambda: token.update(obtain_token()))
    world.model.inspectors.append(token)
    return token


@event(weight=0.5)
def grant_narrow_rights(world, _):
    """The new application starts by repeating the declaration of its collection."""
    token = admit(world, lambda: world.create_token("gauge", **RIGHTS))
    world.request("PUT", "/v1/collections/recipes", world.read("/v1/collections/recipes")["declaration"], bearer(token))


def sign_in(world, site):
    claims = {"name": f"质检员 {next(world.numbers)}", "groups": "quality"}
    provider = world.enter_context(contextlib.closing(Provider(site.cluster, world.clock.now)))
    provider.configure(site.cluster.services, "".join(f"groups.quality.{name} = {json.dumps(one)}\n" for name, one in RIGHTS.items()))

    def attempt():
        started = site.call("POST", "/v1/sign-in/start", {"redirect_uri": CONSOLE}).json()
        made = site.call("POST", "/v1/sign-in", provider.authorize(started, claims)).json()
        return made.get("token") and made
    return world.wait(attempt, "an inspector signs in")


def sign_out(world, token):
    world.wait_replicated()
    world.request("POST", "/v1/sign-out", headers=bearer(token), also=[401, 404])
    token["revoked"] = True


@event()
def change_shift(world, dice):
    """The last inspector signs out, and the next one signs in at any site."""
    for token in world.model.inspectors:
        if "subject" in token and "revoked" not in token:
            world.perform("inspectors", [token["inspector"]], functools.partial(sign_out, world, token))
    admit(world, lambda: sign_in(world, dice.choice(world.current_sites())))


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
                    yield token["inspector"], f"{request} gets status {status} in {site.name}"
