"""The durable actors of the browser tests."""
from clients.demo import shop


def install_order_example(lab):
    """Returns the requests that the example needs. A second installation would replace the workers while a test watches them."""
    if not (lab.services / "actors/order.toml").exists():
        shop.install_example("order", lab.services)
    return shop.shop_setup("BOLT")


def kill_worker(lab, nodes, shard):
    """Returns the ID of the killed process. `nodes` is the list from GET /v1/nodes."""
    return shop.kill_worker(nodes, shard, [process.pid for process in lab.cluster.processes.values()])
