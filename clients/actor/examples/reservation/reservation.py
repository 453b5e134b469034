"""Reserves stock for half an hour. It has the methods and the stored state of reservation.cpp, so either can replace the other."""
from decimal import Decimal

from mainstay_actor import Kind, Turn, serve

reservation = Kind("reservation")


def at(turn: Turn, place: str) -> dict[str, str]:
    return {"item": turn.state["item"], "location": place}


@reservation.on
def hold(turn: Turn) -> object:
    goods = {"item": turn.field("item", str), "quantity": turn.field("quantity", Decimal)}
    if turn.state or goods["quantity"] <= 0:
        turn.refuse("a reservation must be new and positive")
    turn.state = goods
    turn.post("shop_stock", goods["quantity"], at(turn, "STORE"), at(turn, "RESERVED"))
    turn.set_timer("release", 30 * 60)
    return goods


@reservation.on
def release(turn: Turn) -> None:
    if turn.state:
        turn.post("shop_stock", turn.state["quantity"], at(turn, "RESERVED"), at(turn, "STORE"))
    turn.cancel_timer("release")
    turn.state = None


if __name__ == "__main__":
    serve(reservation)
