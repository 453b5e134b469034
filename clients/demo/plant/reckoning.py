"""What the three counterparts hold, compared: read from their own database, and with what the hub says if it is asked too.

Each row of the table is (what, {who: how many}, differences); a row is clean without differences."""
import collections
import json
from collections.abc import Iterable, Mapping
from decimal import Decimal
from typing import Any

from ..hub_view import HubView
from .store import Document, Stock, Store

Delivery = tuple[str, str, tuple[str, ...]]  # The receiving system, the document's type, and the fields that identify the document.

# What a document of one has to lead to at the others: who takes it, as what, and by which members it is known, there and here.
LEADS_TO = {
    ("erp", "order"): [("wms", "order", "order revision", "number revision")],
    ("erp", "production"): [("mes", "job", "job revision", "number revision")],
    ("erp", "purchase"): [("wms", "purchase", "order", "number")],
    ("erp", "approval"): [("wms", "approval", "count", "count")],
    ("mes", "report"): [("erp", "report", "report", "report"), ("wms", "report", "report", "report")],
    ("mes", "quality"): [("erp", "quality", "result", "result"), ("wms", "lot", "lot run", "lot run")],
    ("wms", "moves"): [("erp", "move", "move", "move")],
    ("wms", "shipment"): [("erp", "shipment", "shipment", "shipment")],
    ("wms", "receipt"): [("erp", "receipt", "receipt status", "receipt status")],
    ("wms", "response"): [("erp", "response", "order revision", "order revision")],
    ("wms", "count"): [("erp", "count", "count", "count")],
}
SPOILT = ("poison", "drift", "unit")  # nothing can come of them
STATES = ("order", "job", "lot")      # the latest holds all: one before may be left out
ALLOWED = {"retest": "hold", "passed": "released", "failed": "rejected"}  # by the last test of a lot
# A collection, the documents that fill it, and the fields of the header and of the lines as the sender and the hub name them.
CONTENTS = (
    ("orders", ("erp", "order", "number"), ("state customer", "no item qty price"), ("status customer", "line item quantity price")),
    ("purchase_orders", ("erp", "purchase", "number"), ("state supplier", "no item qty"), ("status supplier", "line item quantity")),
    ("production_orders", ("erp", "production", "number"), ("state item lot qty", ""), ("status item lot quantity", "")),
    ("shipments", ("wms", "shipment", "shipment"), ("status order", "no item lot qty"), ("status order", "order_line item lot shipped")),
    ("quality_results", ("mes", "quality", "result"), ("lot verdict", ""), ("lot verdict", "")),
)
QUANTITIES = ("qty", "quantity", "price", "shipped")


class Row:
    def __init__(self, what: str, counts: dict[str, int], differences: Iterable[str]) -> None:
        self.what, self.counts, self.differences = what, counts, list(differences)

    def clean(self) -> bool:
        return not self.differences

    def text(self) -> str:
        counts = "  ".join(f"{who} {count}" for who, count in self.counts.items())
        return f"{self.what:<34} {counts:<46} {'=' if self.clean() else f'{len(self.differences)} DIFFERENT'}"


def sets(what: str, **named: set[str]) -> Row:
    """Every one holds the same keys."""
    whole = set().union(*named.values())
    differences = [f"{key} is not in {who}" for who, keys in named.items() for key in sorted(whole - set(keys))]
    return Row(what, {who: len(keys) for who, keys in named.items()}, differences)


def maps(what: str, **named: Mapping[Any, object]) -> Row:
    """Every one holds the same value under each key; what is missing counts as nothing."""
    whole = sorted(set().union(*named.values()))
    differences = []
    for key in whole:
        values = {who: found.get(key) for who, found in named.items()}
        if len(set(values.values())) > 1:
            differences.append(f"{key}: {values}")
    return Row(what, {who: len(found) for who, found in named.items()}, differences)


def zeros(what: str, **named: int) -> Row:
    return Row(what, named, [f"{who}: {count}" for who, count in named.items() if count])


def lines_of(orders: list[tuple[str, Document]]) -> dict[tuple[str, str], object]:
    return {(number, line): (one["item"], one["ordered"], one["cancelled"], one["shipped"])
            for number, order in orders for line, one in order["lines"].items()}


def orders(store: Store, hub: HubView | None = None) -> list[Row]:
    erp, wms = store.all("erp", "order"), store.all("wms", "order")
    hub_keys = {} if hub is None else {"hub": set(hub.orders())}
    shipments = {key: shipment for key, shipment in store.all("wms", "shipment", "shipped")}
    booked = [key for _, order in erp for key in order["shipments"]]
    hub_shipments = {} if hub is None else {"hub": set(hub.shipments())}
    uneven = [f"{number}/{line}: {one}" for number, order in erp for line, one in order["lines"].items()
              if one["shipped"] + one["cancelled"] != one["ordered"]]
    return [
        sets("orders in", erp={key for key, _ in erp}, wms={key for key, _ in wms}, **hub_keys),
        maps("lines: ordered, cancelled, shipped", erp=lines_of(erp), wms=lines_of(wms)),
        Row("shipped + cancelled = ordered", {"lines": sum(len(order["lines"]) for _, order in erp)}, uneven),
        sets("shipments out", wms=set(shipments), erp=set(booked), **hub_shipments),
        zeros("shipments booked twice", erp=len(booked) - len(set(booked))),
    ]


def positions(store: Store, system: str) -> Stock:
    return {key: quantity for key, quantity in store.stock(system).items()}


def moves(store: Store, system: str) -> dict[str, object]:
    found = store.rows("select id, item, lot, source, target, quantity, reason from moves where system = ?", system)
    return {row[0]: row[1:] for row in found}


def stock(store: Store, hub: HubView | None = None, erp: bool = True) -> list[Row]:
    sums = {system: sum(abs(row[0]) for row in store.rows("select sum(quantity) from stock where system = ? group by item", system))
            for system in ("wms", "erp")}
    named = {"wms": positions(store, "wms")}
    made = {"wms": moves(store, "wms")}
    if erp:
        named["erp"], made["erp"] = positions(store, "erp"), moves(store, "erp")
    if hub is not None:
        named["hub"], sums["hub"] = hub.positions(), hub.ledger_sum()
    return [maps("moves, each to the digit", **made), maps("stock by item, lot and place", **named),
            zeros("ledger, summed over all places", **sums)]


def sums_of(sessions: Document) -> tuple[int, int]:
    return (sum(one["good"] for one in sessions.values()), sum(one["scrap"] for one in sessions.values()))


def production(store: Store) -> list[Row]:
    jobs = store.all("mes", "job")
    mes = {number: sums_of(job["made"]) for number, job in jobs if job["made"]}
    erp = {number: sums_of(made["sessions"]) for number, made in store.all("erp", "production") if made["sessions"]}
    wms = {}
    for number in mes:
        posted = dict(store.rows("select reason, sum(quantity) from moves where system = 'wms' and reference = ?"
                                 " and reason in ('production', 'scrap') group by reason", number))
        wms[number] = (posted.get("production", 0), posted.get("scrap", 0))
    erp = {number: made for number, made in erp.items() if any(made) or number in mes}
    cancelled = {number for number, _ in store.all("erp", "production", "aborted")}
    alive = {number for number, _ in jobs} - {number for number, _ in store.all("mes", "job", "aborted")}
    return [sets("production orders", erp={key for key, _ in store.all("erp", "production")}, mes={key for key, _ in jobs}),
            maps("made: good and scrap", mes=mes, erp=erp, wms=wms),
            zeros("cancelled orders that the MES has", mes=len(cancelled & alive))]


def quality(store: Store) -> list[Row]:
    sent = {json.loads(text)["result"]: json.loads(text)["verdict"]
            for (text,) in store.rows("select document from outbox where system = 'mes' and type = 'quality'")}
    known = {key: one["verdict"] for key, one in store.all("erp", "quality")}
    # What the lot was when it left: released afterwards is too late.
    bad = [f"{move}: {quantity} of {lot} ({state})" for move, quantity, lot, state in store.rows(
        "select id, quantity, lot, lot_state from moves where system = 'wms' and reason = 'ship' and lot_state is not 'released'")]
    tested = {lot: ALLOWED[state] for lot, state in store.states("mes", "lot")}
    told = {lot: state for lot, state in store.states("wms", "lot") if lot in tested}
    return [maps("quality results", mes=sent, erp=known), maps("lots: tested, and may be used", mes=tested, wms=told),
            Row("shipped from lots not released", {"moves": len(bad)}, bad)]


def purchases(store: Store) -> list[Row]:
    bought = store.all("erp", "purchase")
    uneven = [f"{number}: {one}" for number, one in bought
              if not Decimal(one["received"]) == Decimal(one["put_away"]) == Decimal(one["ordered"])]
    return [Row("received = put away = ordered", {"orders": len(bought)}, uneven)]


def known_by(document: Document, members: str) -> tuple[str, ...]:
    return tuple(str(document[name]) for name in members.split())


def carried(store: Store) -> Row:
    """Every document that somebody wrote was taken by everybody whom it concerns, once; nobody took one that was not written."""
    written: set[Delivery] = set()
    taken: collections.Counter[Delivery] = collections.Counter()
    for system, kind, text in store.rows("select system, type, document from outbox where harm not in (?, ?, ?)", *SPOILT):
        document = json.loads(text)
        for one in document if isinstance(document, list) else [document]:
            written |= {(whom, what, known_by(one, here)) for whom, what, _, here in LEADS_TO.get((system, kind), ())}
    members = {(whom, what): there for ways in LEADS_TO.values() for whom, what, there, _ in ways}
    for system, kind, text, times in store.rows("select system, type, document, times from received"):
        taken[(system, kind, known_by(json.loads(text), members[(system, kind)]))] += times
    latest: dict[tuple[str, str, str], int] = {}
    for system, kind, known in taken:
        if kind in STATES:
            latest[(system, kind, known[0])] = max(int(known[1]), latest.get((system, kind, known[0]), 0))

    def followed(one: Delivery) -> bool:
        """By what holds all of it. The hub counts the states of a lot itself: of two tests that it learns at once there is one."""
        last = latest.get((*one[:2], one[2][0]), 0)
        return last > 0 and (one[1] == "lot" or int(one[2][1]) <= last)
    lost = [one for one in written - set(taken) if not followed(one)]

    def name(one: Delivery) -> str:
        return " ".join((*one[:2], *one[2]))
    return Row("documents written, and taken", {"written": len(written), "taken": sum(taken.values())},
               [*(f"lost: {name(one)}" for one in sorted(lost)),
                *(f"nobody wrote: {name(one)}" for one in sorted(set(taken) - written)),
                *(f"taken {times} times: {name(one)}" for one, times in sorted(taken.items()) if times > 1)])


def deliveries(store: Store) -> list[Row]:
    doubled = {system: store.value("select coalesce(sum(times - 1), 0) from received where system = ?", system)
               for system in ("erp", "mes", "wms")}
    refused = {system: store.count(system, "refused") for system in ("erp", "mes", "wms")}
    return [zeros("documents delivered twice", **doubled), zeros("documents refused", **refused)]


def last_sent(store: Store, system: str, kind: str, field: str) -> dict[str, Document]:
    """The latest revision of each document that a system has sent, by the field that identifies it."""
    rows = store.rows("select document from outbox where system = ? and type = ? order by revision", system, kind)
    return {document[field]: document for document in (json.loads(text) for (text,) in rows)}


def content(document: Document, fields: str, line_fields: str) -> str:
    """The named fields of a document and of its lines, with each quantity in its shortest form."""
    def values(part: Document, names: str) -> str:
        return " ".join(f"{Decimal(part[name]).normalize():f}" if name in QUANTITIES and name in part else str(part.get(name))
                        for name in names.split())
    return ", ".join([values(document, fields), *sorted(values(line, line_fields) for line in document.get("lines", ()))])


def contents(store: Store, hub: HubView) -> list[Row]:
    """Compares the hub's records with the documents that their owners sent last."""
    rows = []
    for collection, (system, kind, field), as_sent, as_stored in CONTENTS:
        sent = {number: content(document, *as_sent) for number, document in last_sent(store, system, kind, field).items()}
        stored = {number: content(value, *as_stored) for number, value in hub.records_from(system, collection).items()}
        rows.append(maps(f"contents of {collection}", **{system: sent, "hub": stored}))
    lots = {lot: value["status"] for lot, value in hub.records("lot_status").items()}
    return [*rows, maps("contents of lot_status", mes={lot: ALLOWED[state] for lot, state in store.states("mes", "lot")}, hub=lots)]


def table(store: Store, hub: HubView | None = None) -> list[Row]:
    rows = [*orders(store, hub), *stock(store, hub), *production(store), *quality(store), *purchases(store), carried(store),
            *deliveries(store)]
    if hub is not None:
        waiting = hub.open()
        counts = {"dead letters": waiting["letters"], "pending operations": waiting["effects"]}
        rows += [*contents(store, hub), zeros("waiting in the hub", **counts)]
    return rows


def accuracy(store: Store, hub: HubView) -> tuple[int, int]:
    """Stock positions that are equal, of all: (equal, all)."""
    here, there = positions(store, "wms"), hub.positions()
    keys = set(here) | set(there)
    return sum(here.get(key) == there.get(key) for key in keys), len(keys)
