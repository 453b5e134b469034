"""The plant's durable actors. They use only what release 0.8.0 offers. Each posting names its document in the dimension `item`."""
import prices
from mainstay_actor import Kind, serve

order, packing, tally = Kind("order"), Kind("packing"), Kind("tally")


def advance(turn, status, source, target):
    turn.state["status"] = status
    turn.post("shop_stock", turn.state["quantity"], {"item": turn.key, "location": source}, {"item": turn.key, "location": target})


@order.on
def place(turn):
    if not turn.state:
        turn.state = dict(turn.body)
        advance(turn, "reserved", "STORE", "RESERVED")
        turn.set_timer("expire", turn.body["hold_seconds"])
    turn.state["calls"] = turn.state.get("calls", 0) + 1
    return turn.state


@order.on
def expire(turn):
    if turn.state.get("status", "reserved") == "reserved":
        advance(turn, "expired", "RESERVED", "STORE")


@order.on
def pay(turn):
    if turn.state.get("is_paid"):
        return
    turn.state["is_paid"] = True
    if turn.state["status"] == "reserved":
        turn.state["status"] = "paid"
        turn.cancel_timer("expire")
        turn.send("packing", turn.key, "pack", {"item": turn.state["item"]})
    else:
        turn.put("refunds", turn.key, {})


@packing.on
def pack(turn):
    turn.send("order", turn.key, "ship" if turn.get("blocked_items", turn.body["item"]) is None else "reject")


@order.on
def ship(turn):
    advance(turn, "shipped", "RESERVED", "CUSTOMER")


@order.on
def reject(turn):
    advance(turn, "rejected", "RESERVED", "STORE")
    turn.put("refunds", turn.key, {})


@order.on
def quote(_):
    return prices.BOLT


def count(turn, location):
    """This follower does nothing to remove duplicates."""
    pick = turn.sender.partition("/")[2]
    turn.state[location] = turn.state.get(location, 0) + 1
    turn.post("picked", 1, {"item": pick, "location": "STORE"}, {"item": pick, "location": location})


@tally.on
def picked(turn):
    count(turn, "PICKED")


@tally.on
def withdrawn(turn):
    count(turn, "WITHDRAWN")


serve(order, packing, tally)
