"""Each actor keeps a total, and forgets it after an hour without a call."""
from mainstay_actor import Kind, Turn, serve

kind = Kind("my-kind")


@kind.on
def add(turn: Turn) -> object:
    turn.state["total"] = turn.state.get("total", 0) + turn.field("amount", int)
    if turn.state["total"] < 0:
        turn.refuse("the total cannot be negative")
    turn.set_timer("forget", 3600)
    return turn.state


@kind.on
def forget(turn: Turn) -> None:
    turn.state = None


if __name__ == "__main__":
    serve(kind)
