"""A parcel asks for a dock, and is then booked with the carrier. This needs callers, replies, queries and an adapter's results."""
from mainstay_actor import Kind, serve

parcel = Kind("parcel")


@parcel.on
def dispatch(turn):
    turn.state = {"caller": turn.caller["name"], "answers": [], "results": []}
    turn.send("parcel", f"{turn.key}-driver", "claim", {"parcel": turn.key, "dock": turn.body["dock"]}, reply_to="claimed")


@parcel.on
def claim(turn):
    dock = turn.body["dock"]
    if turn.find("dock_claims", "dock", dock):
        turn.refuse("the dock is taken")
    turn.put("dock_claims", turn.body["parcel"], {"dock": dock})
    return dock


@parcel.on
def claimed(turn):
    turn.state["answers"].append(turn.body.get("reply", "refused"))


@parcel.on
def booked(turn):
    turn.state["results"].append(turn.body["state"])


serve(parcel)
