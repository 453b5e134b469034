"""Who changed a record must stay known through all other events."""
from ..properties import STAYS, TRUE, check, shop_orders
from ..sequence import event
from ..site import quote, record_path
from .rights import bearer

ADMIN = {"kind": "token", "name": "bootstrap"}


@event(weight=2)
def approve(world, dice):
    """An application writes an approval with a token that is then revoked, and an operator may delete the approval."""
    subject, is_deleted = f"approval {len(world.model.approvals) + 1}", dice.random() < 0.5

    def write():
        world.request("PUT", "/v1/collections/approvals", {"retention": {"history_hours": 87600}})
        token = world.create_token("lab", role="writer")
        key, note = token["name"], f"批准 {token['name']}"
        world.request("PUT", record_path("approvals", key), {}, {**bearer(token), "Mainstay-Note": quote(note)})
        world.request("DELETE", f"/v1/tokens/{token['id']}")
        if is_deleted:
            world.request("DELETE", record_path("approvals", key))
        world.model.approvals[subject] = key, [ADMIN] * is_deleted + [{"kind": "token", "name": key, "token": token["id"], "note": note}]
    world.perform("approvals", [subject], write)
    return subject


def authors_of(site, collection, key):
    return [version.get("author") for version in (site.ask(f"{record_path(collection, key)}/history") or {"versions": []})["versions"]]


@check(STAYS)
def approvals_keep_their_authors(world):
    for site in world.current_sites():
        for subject, (key, expected) in world.model.approvals.items():
            if (found := authors_of(site, "approvals", key)) != expected:
                yield subject, f"the authors of {key} should be {expected}, but {site.name} has {found}"


@check(TRUE, audit_only=True)
def orders_name_who_wrote_them(world):
    of_shop = [{"kind": "adapter", "name": "shop"}, ADMIN, {**ADMIN, "via": "shop"}]
    writers = {("orders", f"shop/{number}"): of_shop for number in shop_orders(world.site)}
    writers.update({("order", key): [{"kind": "actor", "name": "order"}] for key in world.site.records("order")})
    for site in world.current_sites():
        for (collection, key), possible in writers.items():
            found = authors_of(site, collection, key)
            if not found or any(author not in possible for author in found):
                yield f"authors of {key}", f"{site.name} names {found}"
