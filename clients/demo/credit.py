"""Puts the example actor credit_check between the ERP's orders and the warehouse."""
import contextlib

from .api import Api
from .cluster import Cluster
from .errors import wait_until
from .shop import install_example

KIND = "credit_check"
RELEASED = "released_orders"


def export_only_released_orders(cluster: Cluster) -> None:
    """Changes the demo's copy of the WMS adapter. A released order has the fields of an order, so the mapping stays the same."""
    definition = cluster.adapters / "wms.toml"
    text = definition.read_text(encoding="utf-8")
    definition.write_text(text.replace('collection = "orders"', f'collection = "{RELEASED}"'), encoding="utf-8")


def start_credit_check(cluster: Cluster) -> None:
    """Returns when the actor follows the orders. It would otherwise get only the latest revision of an order that has already changed.

    The adapters must be running, because they declare the collections that the actor follows.
    """
    install_example(KIND, cluster.services)
    with contextlib.closing(Api(cluster.endpoints)) as api:
        wait_until(lambda: api.request("POST", f"/v1/actors/{KIND}/C-100/account", {})[0] == 200, "the credit check to start")
