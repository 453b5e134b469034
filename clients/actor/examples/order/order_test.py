import unittest

from mainstay_sandbox import Refused, Sandbox
from order_actor import order, packing


def bolts(location: str) -> dict[str, str]:
    return {"item": "BOLT", "location": location}


class OrderTest(unittest.TestCase):
    def setUp(self) -> None:
        self.sandbox = Sandbox(order, packing, settings={"hold_seconds": 60})
        self.sandbox.declare("refunds")
        self.sandbox.declare("blocked_items")
        self.sandbox.declare("shop_stock", never_below=0, exempt=[{"location": "SUPPLIER"}])
        self.sandbox.post("shop_stock", 10, bolts("SUPPLIER"), bolts("STORE"))
        self.sandbox.call("order", "A", "place", {"item": "BOLT", "quantity": 4})

    def pay(self, payment: str) -> None:
        self.sandbox.send("order", "A", "pay", {"order": "A"}, sender=f"payments/{payment}")

    def expect(self, status: str, in_store: int, *refunds: str) -> None:
        self.assertEqual(self.sandbox.get("order", "A")["status"], status)
        self.assertEqual(self.sandbox.balance("shop_stock", bolts("STORE")), in_store)
        self.assertEqual(tuple(key for key in ("P1", "P2") if self.sandbox.get("refunds", key)), refunds)
        self.assertEqual(self.sandbox.dead_letters, [])

    def test_a_paid_order_ships_and_only_a_second_payment_is_refunded(self) -> None:
        for payment in ("P1", "P1", "P2"):
            self.pay(payment)
        self.sandbox.run(60)
        self.expect("shipped", 6, "P2")

    def test_an_unpaid_order_expires_and_a_late_payment_is_refunded(self) -> None:
        self.sandbox.run(59)
        self.expect("reserved", 6)
        self.sandbox.run(1)
        self.pay("P1")
        self.expect("expired", 10, "P1")

    def test_a_blocked_item_undoes_the_reservation_and_the_payment(self) -> None:
        self.sandbox.put("blocked_items", "BOLT", {})
        self.pay("P1")
        self.expect("rejected", 10, "P1")

    def test_a_shortage_or_a_duplicate_changes_nothing(self) -> None:
        for key, quantity in (("B", 7), ("B", -1), ("A", 1)):
            with self.assertRaises(Refused):
                self.sandbox.call("order", key, "place", {"item": "BOLT", "quantity": quantity})
        self.assertIsNone(self.sandbox.get("order", "B"))
        self.expect("reserved", 6)


if __name__ == "__main__":
    unittest.main()
