"""Fulfils an order, from the reservation of its stock to the carrier's tracking number.

    prepaid:     reserved -----------------.
    on account:  checking -> [approving] --+-> packing -> [booking] -> shipped

An order with a `customer` is on account, and needs approval above a certain amount. An order with a `postcode` needs a carrier.
An order that ends as expired, cancelled or rejected returns its stock, and releases its credit or refunds its payment.
"""
from __future__ import annotations

import re
from decimal import Decimal

from mainstay_actor import Kind, Turn, serve

order, credit, packing, shipping = Kind("order"), Kind("credit"), Kind("packing"), Kind("shipping")
WAITING = ("reserved", "checking", "approving")
OPTIONAL_FIELDS = {"amount": Decimal, "customer": str, "postcode": str, "hold_seconds": int}


def require(turn: Turn, *statuses: str) -> None:
    if turn.state.get("status") not in statuses:
        turn.refuse(f"the order is not {' or '.join(statuses)}")


def move_stock(turn: Turn, source: str, target: str) -> None:
    for pick in turn.state["picks"]:
        turn.post(turn.state["ledger"], pick["quantity"], pick["at"] | {"location": source}, pick["at"] | {"location": target})


def reserve(turn: Turn) -> None:
    """Takes the lots in the order of their names. If another order takes them first, this turn runs again."""
    item, missing = turn.state["item"], turn.state["quantity"]
    turn.state.update(ledger=turn.settings["ledgers"].get(item, "shop_stock"), picks=[])
    for at, available in turn.balances(turn.state["ledger"], {"item": item, "location": "STORE"}):
        if (taken := min(missing, available)) > 0:
            turn.state["picks"].append({"at": at, "quantity": taken})
            missing -= taken
    if missing:
        turn.refuse(f"the store lacks {missing} of {item}")
    move_stock(turn, "STORE", "RESERVED")


def refund(turn: Turn, payment: str, amount: Decimal | int, reason: str) -> None:
    """A handler may run twice, so it must not call the bank. It writes a record that an adapter can deliver."""
    turn.put("refunds", payment, {"order": turn.key, "amount": amount, "reason": reason})


def compensate(turn: Turn, status: str, reason: str) -> None:
    turn.state.update(status=status, reason=reason)
    turn.cancel_timer("expire")
    move_stock(turn, "RESERVED", "STORE")
    if "customer" in turn.state:  # Messages keep their order, so this cannot overtake a credit check.
        turn.send("credit", turn.state["customer"], "release", {"order": turn.key})
    if "payment" in turn.state:
        refund(turn, turn.state["payment"], turn.state["amount"], reason)


def start_packing(turn: Turn, job: str) -> None:
    """A job is named after the payment or credit that covers it. Its record shows at once which order has used a payment."""
    turn.state["status"] = "packing"
    turn.cancel_timer("expire")
    turn.put("packing", job, {"order": turn.key, "item": turn.state["item"]})
    turn.send("packing", job, "pack", reply_to="packed")


def is_own_key(turn: Turn, key: object) -> bool:
    """As in a follow rule, the number 1002.0 names the order 1002."""
    return str(key) == turn.key or (isinstance(key, Decimal) and f"{key.normalize():f}" == turn.key)


def use_payment(turn: Turn, payment: str) -> None:
    """A payment arrives again after each edit, perhaps at another order. It is used or refunded only once."""
    record = turn.get("payments", payment) or {}
    if not is_own_key(turn, record.get("order")) or turn.get("packing", f"payment/{payment}") or turn.get("refunds", payment):
        return
    if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", str(record.get("amount", 0))):
        if turn.sender == f"payments/{payment}":
            turn.refuse("the field 'amount' must be a number that is not negative")
        return  # The edit that spoiled an early payment has its own dead letter.
    amount, status = Decimal(record.get("amount", 0)), turn.state.get("status", "unplaced")
    if status == "unplaced":
        turn.state = {"status": status, "early": {*turn.state.get("early", []), payment}}
        turn.set_timer("expire", turn.settings["hold_seconds"])
    elif status != "reserved":
        refund(turn, payment, amount, f"the order is {status}")
    elif amount != turn.state["amount"]:
        refund(turn, payment, amount, f"the order costs {turn.state['amount']}")
    else:
        turn.state["payment"] = payment
        start_packing(turn, f"payment/{payment}")


def ship(turn: Turn) -> None:
    turn.state["status"] = "shipped"
    move_stock(turn, "RESERVED", "CUSTOMER")


@order.on
def place(turn: Turn) -> object:
    if turn.state.get("status", "unplaced") != "unplaced":
        turn.refuse("the order exists")
    early = turn.state.get("early", [])
    turn.state = {"status": "reserved", "item": turn.field("item", str), "quantity": turn.field("quantity", Decimal), "amount": 0}
    turn.state.update({name: turn.field(name, kind) for name, kind in OPTIONAL_FIELDS.items() if name in turn.body})
    if turn.state["quantity"] <= 0 or turn.state["amount"] < 0:
        turn.refuse("the quantity must be positive, and the amount cannot be negative")
    reserve(turn)
    turn.set_timer("expire", turn.state.pop("hold_seconds", turn.settings["hold_seconds"]))
    if "customer" in turn.state:
        turn.state["status"] = "checking"
        request = {"order": turn.key, "amount": turn.field("amount", Decimal)}
        turn.send("credit", turn.state["customer"], "hold", request, reply_to="checked")
    for payment in early:
        use_payment(turn, payment)
    return turn.state


@order.on
def pay(turn: Turn) -> None:
    collection, _, payment = turn.sender.partition("/")
    if collection != "payments":
        turn.refuse("to pay, write a record to the collection payments")
    use_payment(turn, payment)


@order.on
def payment_left(turn: Turn) -> None:
    """A used payment stays used if its record is deleted or names another order. An early one is read again before its use."""


@order.on
def checked(turn: Turn) -> None:
    if turn.state.get("status") != "checking":
        return  # The order has ended in the meantime.
    if "error" in turn.body:
        compensate(turn, "rejected", turn.body["error"]["message"])
    elif turn.state["amount"] > turn.settings["approval_above"]:
        turn.state["status"] = "approving"
        turn.set_timer("expire", turn.settings["approval_seconds"])
    else:
        start_packing(turn, f"credit/{turn.key}")


@order.on
def approve(turn: Turn) -> None:
    require(turn, "approving")
    turn.state["approved_by"] = turn.caller
    start_packing(turn, f"credit/{turn.key}")


@order.on
def cancel(turn: Turn) -> None:
    require(turn, *WAITING)
    turn.state["cancelled_by"] = turn.caller
    compensate(turn, "cancelled", "the order was cancelled")


@order.on
def expire(turn: Turn) -> None:
    if turn.state.get("status") == "unplaced":
        turn.state["status"] = "unknown"  # In this status, payments are refunded.
        for payment in turn.state["early"]:
            use_payment(turn, payment)
        turn.state = None
    else:
        require(turn, *WAITING)
        compensate(turn, "expired", f"the order was {turn.state['status']} for too long")


@order.on
def packed(turn: Turn) -> None:
    require(turn, "packing")
    if "error" in turn.body:
        compensate(turn, "rejected", turn.body["error"]["message"])
    elif "postcode" in turn.state:
        turn.state["status"] = "booking"
        turn.put("bookings", turn.key, {"order": turn.key, "postcode": turn.state["postcode"]})
    else:
        ship(turn)


@order.on
def booked(turn: Turn) -> None:
    if "tracking" in turn.body and turn.state.get("status") == "rejected":
        turn.refuse("the carrier has booked a parcel for a rejected order. Cancel that booking")
    if "tracking" in turn.body and turn.state.get("status") == "shipped":
        turn.state["tracking"] = turn.body["tracking"] or turn.state.get("tracking")  # A correction can get a new number.
    if turn.state.get("status") != "booking":
        return  # The adapter can report again after a restore.
    if "tracking" in turn.body:
        if not turn.body["tracking"]:
            turn.refuse("the carrier's response has no tracking number. Check 'receipt' in carrier.toml")
        turn.state["tracking"] = turn.body["tracking"]
        ship(turn)
    else:
        compensate(turn, "rejected", "the carrier did not accept the parcel")


@credit.on
def set_limit(turn: Turn) -> None:
    turn.state["limit"] = turn.field("amount", Decimal)


@credit.on
def hold(turn: Turn) -> None:
    held = turn.state.setdefault("held", {})
    held[turn.field("order", str)] = turn.field("amount", Decimal)
    if "limit" not in turn.state or sum(held.values()) > turn.state["limit"]:
        turn.refuse("the credit limit is exceeded")


@credit.on
def release(turn: Turn) -> None:
    """Accounting also calls this when the customer has paid the invoice."""
    turn.state.get("held", {}).pop(turn.field("order", str), None)


@packing.on
def pack(turn: Turn) -> None:
    if turn.get("blocked_items", turn.state["item"]) is not None:
        turn.refuse("the item is blocked")
    turn.state["packed_at"] = turn.now


@shipping.on
def report(turn: Turn) -> None:
    """Translates the adapter's final result. A parked booking can still be replayed, and a correction follows a superseded one."""
    if turn.body["state"] == "acknowledged":
        turn.send("order", turn.key, "booked", {"tracking": turn.body["receipt"].get("body", {}).get("tracking")})
    elif turn.body["state"] == "discarded":
        turn.send("order", turn.key, "booked", {})


if __name__ == "__main__":
    serve(order, credit, packing, shipping)
