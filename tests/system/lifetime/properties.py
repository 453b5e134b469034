"""What must hold. A check yields a subject and a text for each difference that it sees now. A difference that lasts is a violation."""
import functools
import json
import re

from clients.demo.plant.reckoning import table
from tests.system.flows.reports import named_by_letter, names_in
from tests.system.lab.backups import time_of

from .partners import order_of
from .sequence import holds, outages
from .site import record_path

AGREE, STAYS, SETTINGS, TRUE = "the systems agree", "nothing goes back", "settings stay", "answers are true"
RECOVERS, RESTORABLE, WORKING = "it recovers", "protected means restorable", "healthy means working"
# These findings describe the test's machine, its clock, and the pace of its failures.
LAB_FINDINGS = {"shared-host", "slow-disk", "starved-host", "disk-filling", "clocks-jumped", "leader-flapping", "writes-unknown",
                "disk-forecast", "disk-full-soon", "node-crashing"}
DEPOT_WORKS = "!depot-away !depot-paused"
# Each entry of these ledgers has its document in the dimension `item`.
LEDGERS = ("tools", "shop_stock", "picked", "yard_stock")
CHECKS = []


def check(name, needs="", audit_only=False):
    """Registers a check of the property `name`. It runs after each event that leaves the flags as `needs` says. A check that needs the
    whole plant at rest is `audit_only`, so that the other events meet documents on their way."""
    def register(differences):
        CHECKS.append((name, needs, audit_only, differences))
        return differences
    return register


def verify(world, audit=False):
    for name, needs, audit_only, differences in CHECKS:
        if holds(needs, world.flags) and (not audit_only or (audit and not outages(world.flags))):
            world.expect(name, functools.partial(differences, world))


def complaints(site):
    return [finding for finding in site.findings() if finding["severity"] != "note" and finding["code"] not in LAB_FINDINGS]


def mentions(finding, name):
    return name in re.findall(r"[\w-]+", f"{finding['subject']} {list(finding.get('params', {}).values())}")


def expect_finding(world, code, name, cause):
    def differences():
        if not any(one["code"] == code and (not name or mentions(one, name)) for site in world.current_sites() for one in complaints(site)):
            yield f"{code} {name}".strip(), f"{cause}, and doctor does not say so"
    return world.expect(WORKING, differences)


def named_by_conflict(site, conflict):
    collection, key = conflict["collection"], conflict["key"]
    if collection in LEDGERS:
        return {f"{collection}/{entry['item']}" for entry in filter(None, [site.ask(record_path(collection, key))])}
    return {f"{collection}/{key}", *names_in(key)}


def open_reports(world):
    """The documents and files that an open dead letter or an undecided conflict is about."""
    site = world.site
    return set().union(*map(named_by_letter, site.letters().values()),
                       *(named_by_conflict(site, conflict) for conflict in (site.undecided() if world.pair else ())))


def is_reported(world, name):
    return name in open_reports(world)


def noticed(world, adapter, *kinds):
    notices = (world.site.ask(f"/v1/adapters/{adapter}/notices?limit=1000") or {}).get("notices", ())
    return names_in(*(notice["document"] for notice in notices if notice["kind"] in kinds))


def surplus(found, expected):
    return {name: more for name in sorted({*found, *expected}) if (more := found.get(name, 0) - expected.get(name, 0))}


def was_reported(world, name, difference, is_noticed=False):
    """For a document that no partner can send again. A closed report still excuses this difference, but no other."""
    case = name, repr(difference)
    if case not in world.model.reported and (is_noticed or is_reported(world, name)):
        world.model.reported.add(case)
    return case in world.model.reported


def shop_orders(site):
    return {key.removeprefix("shop/"): order_of(value) for key, value in site.records("orders").items() if key.startswith("shop/")}


def differences_from_model(world, site):
    recipes = {key: value["batch"] for key, value in site.records("recipes").items()}
    for expected, found in ((world.model.orders, shop_orders(site)), (world.model.recipes, recipes)):
        for key in found.keys() - expected.keys():
            yield key, f"nobody wrote it, but {site.name} has {found[key]}"
        for key, record in expected.items():
            if not record.allows(found.get(key)) and not (record.contested and is_reported(world, key)):
                yield key, f"it should be {record.value}, but {site.name} has {found.get(key)}"
    for collection, key in world.model.cleaned_up:
        if site.ask(record_path(collection, key)) is not None:
            yield f"{collection}/{key}", f"it was deleted, but {site.name} has it"


@check(RECOVERS, "!shop-paused")
def the_shop_is_read(world):
    for path in world.shop.directory.glob("in/order-*.json"):
        yield path.name, "the file is not read"
    for key, command in world.site.records("hub-commands").items():
        if key.startswith("shop/") and command["command"] == "sweep" and command["state"] != "done":
            yield key, f"the resync does not finish: {command}"


@check(RECOVERS)
def no_readable_past_is_given_up(world):
    for system in world.plant.parties:
        if types := noticed(world, system, "lost_period", "unsent_period"):
            yield f"recovery of {system}", f"it has given up on {sorted(types)}, although the system keeps them"


@check(RECOVERS, audit_only=True)
def the_plant_comes_to_rest(world):
    if world.plant.trouble or not world.plant.is_settled():
        yield "sample plant", f"it does not come to rest: {world.plant.state()}"


@check(STAYS)
def records_are_as_acknowledged(world):
    for site in world.current_sites():
        yield from differences_from_model(world, site)


@check(STAYS)
def revoked_tokens_stay_revoked(world):
    for token in world.model.tokens[-3:]:
        status = world.site.call("GET", "/v1/collections/recipes", headers={"Authorization": f"Bearer {token['token']}"}).status
        if status != (200 if token is world.model.tokens[-1] else 401):
            yield token["subject"], f"the token gets status {status}"


@check(AGREE, DEPOT_WORKS)
def the_depot_has_each_order(world):
    found = shop_orders(world.site)
    for number, record in world.model.orders.items():
        there = world.depot.order(number)
        has_lost_write = record.tolerated and record.allows(there)
        if there != found.get(number) and not has_lost_write and not is_reported(world, number):
            yield number, f"Mainstay has {found.get(number)}, the depot has {there}, and nothing reports it"


@check(AGREE, "!depot-idempotent")
def nothing_is_booked_twice(world):
    with world.depot.lock:
        return [(key, f"the depot got it {times} times") for key, times in world.depot.deliveries.items() if times > 1]


@check(AGREE, DEPOT_WORKS)
def exports_are_complete(world):
    exports = [(world.depot, name) for name in world.model.exports] + [(receiver, "items") for receiver in world.reports.values()]
    for receiver, collection in exports:
        if missing := [key for key in world.site.records(collection) if (collection, key) not in receiver.documents]:
            yield f"export of {collection} to {receiver.directory.name}", f"{len(missing)} records were not sent, such as {missing[0]}"


@check(AGREE)
def each_withdrawal_counts_once(world):
    posted = world.site.postings("tools")
    for name, withdrawal in world.model.withdrawals.items():
        if posted[name] != {"LINE": 1} and not (withdrawal.entry != name and was_reported(world, f"tools/{name}", posted[name])):
            yield name, f"one tool was withdrawn, but the ledger says {posted[name]}"


@check(AGREE, audit_only=True)
def the_sample_plant_agrees(world):
    for site in world.sites:
        with world.plant.lock:
            rows = table(world.plant.store, site)
        for row in rows:
            if not row.clean() and not row.counts.get("dead letters"):  # Dead letters have a check of their own.
                yield row.what, f"{site.name}: {row.differences[:3]}"


def changed_settings(world, site):
    declarations = {name: site.ask(f"/v1/collections/{name}")["declaration"] for name in {name for name, _ in world.model.settings}}
    for (collection, path), value in world.model.settings.items():
        found = declarations[collection]
        for part in path.split("/"):
            found = {index["name"]: index["pointer"] for index in found}.get(part) if isinstance(found, list) else (found or {}).get(part)
        if found != value:
            yield collection, path, found


@check(SETTINGS)
def declarations_are_as_set(world):
    for site in world.current_sites():
        for collection, path, found in changed_settings(world, site):
            yield f"{collection} {path}", f"it was set to {world.model.settings[collection, path]}, but {site.name} has {found}"


@check(SETTINGS)
def history_lasts_as_declared(world):
    for key in {key for key, _ in world.model.history}:
        kept = {version["value"]["batch"] for version in world.site.ask(record_path("recipes", key) + "/history")["versions"]}
        if lost := [batch for of, batch in world.model.history if of == key and batch not in kept]:
            yield f"history of {key}", f"the versions {lost} are gone within {world.model.history_hours('recipes')} hours"


@check(TRUE)
def delivered_means_delivered(world):
    for number, order in shop_orders(world.site).items():
        if world.depot.order(number) != order and not world.model.orders[number].tolerated and not world.has("depot-away"):
            if (world.site.ask(f"/v1/trace/{number}/summary") or {}).get("status") == "done":
                yield f"trace of {number}", f"it says done, but the depot has {world.depot.order(number)} instead of {order}"


@check(TRUE, "!shop-paused")
def unusable_files_are_visible(world):
    for number, name in world.model.bad_files.items():
        if not is_reported(world, name) and name not in json.dumps(world.site.ask("/v1/adapters/shop")):
            yield name, "neither a dead letter nor the adapter's status names the file"
        elif (world.site.ask(f"/v1/trace/{number}/summary") or {"status": "done"})["status"] == "done":
            yield name, f"the trace does not admit that {number} may be in this file"


@check(TRUE, audit_only=True)
def a_recall_finds_every_shipment(world):
    lots = {}
    for number, shipment in world.plant.store.all("wms", "shipment", "shipped"):
        for line in shipment["lines"]:
            lots.setdefault(line["lot"], set()).add(f"wms/{number}")
    for lot, shipments in lots.items():
        trace = world.site.ask(f"/v1/trace/{lot}") or {"complete": True, "events": []}
        if trace["complete"] and (missing := shipments - {step.get("key") for step in trace["events"]}):
            yield "trace of a lot", f"that of {lot} claims to be complete, but omits {len(missing)} of {len(shipments)} shipments"


@check(RECOVERS)
def each_dead_letter_has_a_cause(world):
    """Without this check, a product that reports everything would pass."""
    causes = [*world.model.bad_files.values(), *(number for number, record in world.model.orders.items() if record.disputed),
              *(world.portal.undone if world.portal else ()), *world.model.reused_ids, *world.model.journal.doubtful,
              *(key.rpartition("/")[2] for _, key in world.model.cleaned_up)]
    for key, letter in world.site.letters().items():
        if named_by_letter(letter).isdisjoint(causes):
            yield f"dead letter {key}", f"no faulty input, edit or disaster explains it: {letter['reason']}"


@check(RECOVERS, "two-regions")
def each_conflict_has_a_cause(world):
    for conflict in world.site.undecided():
        written = [time_of(version["time"]) for version in (conflict["loser"], conflict["winner"]) if version]
        was_lost = any(began <= time <= ended for time in written for began, ended in world.model.lost_periods)
        if conflict["collection"] != "recipes" and not was_lost:
            yield f"conflict {conflict['collection']}/{conflict['key']}", f"no take-over explains it: {conflict}"


@check(RECOVERS, "!needs-repair", audit_only=True)
def doctor_is_content(world):
    for site in world.sites:
        for finding in complaints(site):
            # The look-back finds the consequences of the portal's restore at any later time.
            if finding["code"] in ("dead-letters", "declaration-missing") and mentions(finding, "portal") and world.portal.undone:
                continue
            if finding["code"] != "region-homes-away":  # The operator chooses when to hand back.
                yield finding["code"], f"{site.name}: {finding['subject']}: {finding['evidence']}"
