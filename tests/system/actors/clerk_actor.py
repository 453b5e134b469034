"""The actor of the tests of callers."""
from mainstay_actor import Kind, serve

clerk = Kind("clerk")
clerk.on(lambda turn: turn.state.setdefault("seen", []).append(turn.body), "note")
clerk.on(lambda turn: turn.send("clerk", "other", turn.body, reply_to="note"), "ask")
clerk.on(lambda turn: turn.refuse("no credit"), "deny")
clerk.on(lambda turn: turn.set_timer("charge", 0), "lend")
clerk.on(lambda turn: turn.state.update(fee=turn.get("rules", "late")["fee"]), "charge")
serve(clerk)
