"""An order reserves stock and waits for its payment. If it expires or cannot be packed, it undoes its earlier steps.

    reserved -> paid -> shipped
       |         `----> rejected    The stock returns, and the payment is refunded.
       `-> expired                  The stock returns.
"""
from decimal import Decimal

from mainstay_actor import Kind, Turn, serve

order, packing = Kind("order"), Kind("packing")


def move_stock(turn: Turn, source: str, target: str) -> None:
    item = turn.state["item"]
    turn.post("shop_stock", turn.state["quantity"], {"item": item, "location": source}, {"item": item, "location": target})


def advance(turn: Turn, before: str, after: str) -> None:
    if turn.state.get("status") != before:
        turn.refuse(f"the order is not {before}")
    turn.state["status"] = after


def refund(turn: Turn, payment: str, reason: str) -> None:
    """A handler may run twice, so it must not call the bank. It writes a record that an adapter can deliver."""
    turn.put("refunds", payment, {"order": turn.key, "reason": reason})


@order.on
def place(turn: Turn) -> object:
    if turn.state:
        turn.refuse("the order exists")
    turn.state = {"status": "reserved", "item": turn.field("item", str), "quantity": turn.field("quantity", Decimal), "payments": []}
    move_stock(turn, "STORE", "RESERVED")  # If stock is short, the ledger rejects the whole turn.
    turn.set_timer("expire", turn.field("hold_seconds", int) if "hold_seconds" in turn.body else turn.settings["hold_seconds"])
    return turn.state


@order.on
def expire(turn: Turn) -> None:
    advance(turn, "reserved", "expired")
    move_stock(turn, "RESERVED", "STORE")


@order.on
def pay(turn: Turn) -> None:
    collection, _, payment = turn.sender.partition("/")
    if collection != "payments":
        turn.refuse("to pay, write a record to the collection payments")
    if not turn.state:
        turn.refuse("the order does not exist")
    if payment in turn.state["payments"]:
        return  # A record arrives again after an edit, and after a move to another region.
    turn.state["payments"].append(payment)
    if turn.state["status"] == "reserved":
        turn.state["status"] = "paid"
        turn.cancel_timer("expire")
        turn.send("packing", turn.key, "pack", {"item": turn.state["item"]})
    else:
        refund(turn, payment, f"the order was already {turn.state['status']}")


@packing.on
def pack(turn: Turn) -> None:
    if turn.get("blocked_items", turn.field("item", str)) is None:
        turn.send("order", turn.key, "ship")
    else:
        turn.send("order", turn.key, "reject", {"reason": "the item is blocked"})


@order.on
def ship(turn: Turn) -> None:
    advance(turn, "paid", "shipped")
    move_stock(turn, "RESERVED", "CUSTOMER")


@order.on
def reject(turn: Turn) -> None:
    advance(turn, "paid", "rejected")
    move_stock(turn, "RESERVED", "STORE")
    refund(turn, turn.state["payments"][0], turn.field("reason", str))


if __name__ == "__main__":
    serve(order, packing)
