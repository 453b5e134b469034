"""The durable actors of the browser tests."""
from clients.demo import shop


def install_order_example(lab):
    """Returns the requests that the example needs."""
    shop.install_example("order", lab.services)
    return shop.shop_setup("BOLT")
