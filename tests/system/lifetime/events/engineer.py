"""An integration engineer tries things out. A test or a preview must change nothing."""
import base64
import json

from ..model import Order
from ..partners import Shop, order_of
from ..properties import TRUE
from ..sequence import event
from ..site import record_path


@event(weight=0.5)
def try_sample_order(world, dice):
    number, order = f"SAMPLE-{next(world.numbers)}", Order("confirmed", (dice.randint(1, 99),))
    sample = {"name": f"order-{number}.json", "content": base64.b64encode(Shop.text(number, 1, order).encode()).decode()}
    message, = world.request("POST", "/v1/adapters/shop/test", sample).json()["messages"]
    record, = message["documents"][0]["outcome"]["records"]
    if order_of(record["value"]) != order:
        world.violation(TRUE, number, f"the test maps {order} to {record}")
    path = record_path("orders", record["key"])
    preview = world.request("POST", f"{path}/preview", {"body": json.dumps(record["value"])}).json()
    has_no_lease = preview.get("reason", "").startswith("wrong_region")
    if not has_no_lease and [sent["adapter"] for sent in preview["sends"]] != ["depot"]:
        world.violation(TRUE, number, f"a new order goes to the depot, but the preview is {preview}")
    if world.read(path) or world.depot.order(number) or any(world.shop.directory.rglob(f"*{number}*")):
        world.violation(TRUE, number, "a test or a preview has stored or sent the order")
    return f"{number} {preview['outcome']}"
