"""The durable actors of the browser tests."""
import json
import sys
from typing import Any

from clients.demo import shop


def install_order_example(lab):
    """Returns the requests that the example needs. A second installation would replace the workers while a test watches them."""
    if not (lab.services / "actors/order.toml").exists():
        shop.install_example("order", lab.services)
    return shop.shop_setup("BOLT")


def kill_worker(lab, nodes, shard):
    """Returns the ID of the killed process. `nodes` is the list from GET /v1/nodes."""
    return shop.kill_worker(nodes, shard, [process.pid for process in lab.cluster.processes.values()])


GATE = '''from mainstay_actor import Kind, Turn, serve

gate = Kind("gate")


@gate.on
def check(turn: Turn) -> None:
    note = turn.field("note", str)
    if note == "later" and turn.get("gate_orders", "rating") is None:
        turn.retry_later("the rating is missing")
    if note == "hold":
        turn.state["held"] = turn.body["number"]
    else:
        turn.put("shop_orders", turn.body["number"], turn.body)


@gate.on
def store(turn: Turn) -> None:
    turn.state = turn.body


serve(gate)
'''


def install_gate(lab: Any) -> None:
    """Installs the kind gate, which copies an order from gate_orders to shop_orders unless its note says otherwise."""
    actors = lab.services / "actors"
    if (actors / "gate.toml").exists():
        return
    actors.mkdir(parents=True, exist_ok=True)
    shop.write_whole(actors / "mainstay_actor.py", (shop.EXAMPLES.parent / "python/mainstay_actor.py").read_text(encoding="utf-8"))
    shop.write_whole(actors / "gate_actor.py", GATE)
    shop.write_whole(actors / "gate.toml", f'[settings]\nprogram = [{json.dumps(sys.executable)}, "gate_actor.py"]\n'
                     'follow = [{collection = "gate_orders", key = "/customer", method = "check"}]\n')
