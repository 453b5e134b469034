from __future__ import annotations

import unittest

from mainstay_sandbox import Refused, Sandbox
from order_actor import credit, order, packing, shipping

SETTINGS = {"hold_seconds": 60, "approval_above": 100, "approval_seconds": 600, "ledgers": {"GLUE": "lot_stock"}}
MANAGER = {"kind": "person", "name": "Wei"}


class OrderTest(unittest.TestCase):
    def setUp(self) -> None:
        self.sandbox = Sandbox(order, credit, packing, shipping, settings=SETTINGS)
        for name in ("payments", "refunds", "blocked_items", "bookings"):
            self.sandbox.declare(name)
        self.sandbox.declare("lot_stock", dimensions=["item", "location", "lot"], never_below=0, exempt=[{"location": "SUPPLIER"}])
        for lot, quantity in (("L2", 7), ("L1", 3)):
            at = {"item": "GLUE", "lot": lot}
            self.sandbox.post("lot_stock", quantity, at | {"location": "SUPPLIER"}, at | {"location": "STORE"})
        self.sandbox.call("credit", "C", "set_limit", {"amount": 500})

    def place(self, key: str = "A", **fields: object) -> None:
        self.sandbox.call("order", key, "place", {"item": "GLUE", "quantity": 4, "amount": 20, **fields})

    def pay(self, payment: str, key: str = "A", amount: int | str = 20) -> None:
        self.sandbox.put("payments", payment, {"order": key, "amount": amount})
        self.sandbox.send("order", key, "pay", sender=f"payments/{payment}")

    def expect(self, status: str | None, in_store: int, *refunds: str, held: int = 0) -> None:
        self.assertEqual((self.sandbox.get("order", "A") or {}).get("status"), status)
        self.assertEqual(self.sandbox.balance("lot_stock", {"location": "STORE"}), in_store)
        self.assertEqual(tuple(key for key in ("P1", "P2") if self.sandbox.get("refunds", key)), refunds)
        self.assertEqual(sum(self.sandbox.get("credit", "C").get("held", {}).values()), held)
        self.assertEqual(self.sandbox.dead_letters + self.sandbox.waiting, [])

    def test_an_approved_order_ships_the_first_lots_with_a_tracking_number(self) -> None:
        self.place(customer="C", amount=200, postcode="200120")
        self.sandbox.run(599)
        self.sandbox.call("order", "A", "approve", caller=MANAGER)
        for state in ("parked", "superseded", "acknowledged", "acknowledged"):
            self.sandbox.send("shipping", "A", "report", {"state": state, "receipt": {"body": {"tracking": "T-1"}}})
        self.sandbox.run(600)
        self.expect("shipped", 6, held=200)
        self.assertEqual([self.sandbox.get("order", "A")[name] for name in ("approved_by", "tracking")], [MANAGER, "T-1"])
        self.assertEqual(self.sandbox.balance("lot_stock", {"location": "CUSTOMER", "lot": "L1"}), 3)

    def test_open_orders_count_against_the_credit_limit(self) -> None:
        self.place("B", customer="C", amount=490)
        self.place(customer="C")
        self.expect("rejected", 6, held=490)
        self.sandbox.call("order", "B", "cancel")
        self.expect("rejected", 10)

    def test_an_order_without_approval_expires(self) -> None:
        self.place(customer="C", amount=200)
        self.sandbox.run(600)
        self.assertRaises(Refused, self.sandbox.call, "order", "A", "approve")
        self.expect("expired", 10)

    def test_a_discarded_booking_is_compensated(self) -> None:
        self.place(customer="C", postcode="?")
        self.assertRaises(Refused, self.sandbox.call, "order", "A", "cancel")
        self.sandbox.send("shipping", "A", "report", {"state": "discarded"})
        self.expect("rejected", 10)
        self.sandbox.send("shipping", "A", "report", {"state": "acknowledged", "receipt": {}})
        self.assertIn("Cancel that booking", self.sandbox.dead_letters[0]["error"])

    def test_an_order_does_not_ship_without_its_tracking_number(self) -> None:
        self.place(customer="C", postcode="200120")
        self.sandbox.send("shipping", "A", "report", {"state": "acknowledged", "receipt": {"body": {}}})
        self.assertEqual("booking", self.sandbox.get("order", "A")["status"])
        self.assertIn("no tracking number", self.sandbox.dead_letters[0]["error"])

    def test_a_paid_order_ships_and_only_a_second_payment_is_refunded(self) -> None:
        self.place()
        for payment in ("P1", "P1", "P2"):
            self.pay(payment)
        self.sandbox.run(60)
        self.expect("shipped", 6, "P2")

    def test_a_payment_may_name_its_order_with_a_fraction(self) -> None:
        self.place("1000")
        self.sandbox.put("payments", "P1", {"order": 1000.0, "amount": 20})
        self.sandbox.send("order", "1000", "pay", sender="payments/P1")
        self.assertEqual(self.sandbox.get("order", "1000")["status"], "shipped")

    def test_a_used_or_refunded_payment_pays_no_other_order(self) -> None:
        for key in "BA":
            self.place(key)
            self.pay("P1", key)
            self.pay("P2", key)
        self.expect("reserved", 2, "P2")

    def test_a_wrong_amount_and_a_late_payment_are_refunded(self) -> None:
        self.place()
        self.pay("P1", amount=19)
        self.sandbox.run(59)
        self.expect("reserved", 6, "P1")
        self.sandbox.run(1)
        self.pay("P2")
        self.expect("expired", 10, "P1", "P2")

    def test_an_early_payment_waits_for_its_order_or_is_refunded(self) -> None:
        self.pay("P1")
        self.sandbox.run(60)
        self.expect(None, 10, "P1")
        self.pay("P2", amount="20.00")
        self.place()
        self.expect("shipped", 6, "P1")

    def test_a_blocked_item_undoes_the_reservation_and_the_payment(self) -> None:
        self.place()
        self.sandbox.put("blocked_items", "GLUE", {})
        self.pay("P1")
        self.expect("rejected", 10, "P1")

    def test_a_shortage_or_a_duplicate_changes_nothing(self) -> None:
        self.place()
        for key, quantity in (("B", 7), ("B", -1), ("A", 1)):
            self.assertRaises(Refused, self.place, key, quantity=quantity)
        self.assertIsNone(self.sandbox.get("order", "B"))
        self.expect("reserved", 6)


if __name__ == "__main__":
    unittest.main()
