"""Runs the steps in a message's body, and keeps what it has seen. script_actor.cpp does the same."""
from mainstay_actor import Kind, serve

script = Kind("script")


@script.on
def run(turn):
    seen = [turn.sender, turn.caller if (turn.caller or {}).get("kind") == "actor" else None]
    for verb, *arguments in turn.body:
        result = getattr(turn, verb)(*arguments)
        seen.append({"records": result, "more": result.more} if verb == "list" else result)
    turn.state = {"turns": turn.state.get("turns", 0) + 1, "seen": seen}
    return seen


@script.on
def answered(turn):
    turn.state.update(answer=turn.body["error"]["code"] if "error" in turn.body else turn.body["reply"], sender=turn.sender)


if __name__ == "__main__":
    serve(script)
