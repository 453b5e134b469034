"""Checks a customer's credit before an order reaches the warehouse. Each customer is one actor.

The warehouse's adapter exports the collection `released_orders` instead of `orders`, so it sends only what this actor has released.
An order counts against the limit until it is cancelled or begins to ship. An order or an increase that does not fit is held, and so
are its later changes.
"""
from __future__ import annotations

from decimal import Decimal
from typing import Any

from mainstay_actor import Kind, Turn, serve

credit_check = Kind("credit_check", decimals=True)


def release(turn: Turn, order: dict[str, Any]) -> None:
    turn.put("released_orders", f"{order['order']}/{order['revision']}", order)
    turn.state["last_released"] = order["order"]
    if order["status"] == "cancelled":
        turn.state["open"].pop(order["order"], None)


def fits(state: dict[str, Any], order: dict[str, Any]) -> bool:
    counted = state["open"].get(order["order"])
    increase = Decimal(order["total"]) - (counted or 0)
    if counted is not None and (increase <= 0 or order["status"] == "cancelled"):
        return True
    return bool(sum(state["open"].values()) + increase <= state["limit"])


def release_what_fits(turn: Turn) -> None:
    """Releases held orders, the oldest first. Each is a list of its revisions."""
    state = turn.state
    while fitting := [number for number, revisions in state["held"].items() if fits(state, revisions[-1])]:
        revisions = state["held"].pop(fitting[0])
        state["open"][fitting[0]] = Decimal(revisions[-1]["total"])
        for order in revisions:
            release(turn, order)


def open_account(turn: Turn) -> None:
    turn.state = {"limit": turn.settings["default_limit"], "open": {}, "held": {}, **turn.state}


@credit_check.on
def check(turn: Turn) -> None:
    open_account(turn)
    order, number = turn.body, turn.field("order", str)
    released = turn.list("released_orders", f"{number}/")
    if f"{number}/{order['revision']}" in released:
        return
    if released and number not in turn.state["open"]:  # It has begun to ship, or was cancelled.
        release(turn, order)
    else:
        turn.state["held"].setdefault(number, []).append(order)
    release_what_fits(turn)


@credit_check.on
def settle(turn: Turn) -> None:
    open_account(turn)
    number = turn.field("order", str)
    if turn.state["open"].pop(number, None) is not None:
        for order in turn.state["held"].pop(number, []):
            release(turn, order)
    release_what_fits(turn)


@credit_check.on
def set_limit(turn: Turn) -> object:
    open_account(turn)
    turn.state["limit"] = turn.field("amount", Decimal)
    release_what_fits(turn)
    return {"limit": turn.state["limit"], "held": list(turn.state["held"])}


@credit_check.on
def account(turn: Turn) -> object:
    return turn.state


if __name__ == "__main__":
    serve(credit_check)
