"""The examples for S/4HANA and Business Central, and every kind of OAuth 2 login, against servers that others wrote. All requests go
through a forward proxy, and the OData server demands a client certificate."""
import argparse
import json
import unittest

from tests.system.examples.examples_test import SAMPLES, Node
from tests.system.integration.cloud_erp.servers import Servers
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
PATIENCE = 120
SALES, DELIVERIES, COMPANY = "/odata/v4/API_SALES_ORDER_SRV", "/odata/v4/API_OUTBOUND_DELIVERY_SRV", "/odata/v4/company"


class CloudErpTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = scratch.make("cloud-erp")
        cls.addClassCleanup(scratch.remove, directory)
        cls.erp = erp = Servers(directory, cls.addClassCleanup)
        cls.token_url = f"http://127.0.0.1:{erp.issuer}/token"
        common = [("[settings]\n", "[settings]\n" + erp.connection()), ('poll = "30s"', 'poll = "1s"'),
                  ('settle = "10m"', 'settle = "200ms"')]
        cls.node = Node(directory, {
            "s4hana": [*common, ("s4hana.example", f"127.0.0.1:{erp.tls}"), ("s4hana.password", f"{erp.directory}/client.secret")],
            "business-central": [
                *common, ("business-central.secret", f"{erp.directory}/client.secret"), ("CLIENT_ID", "post"),
                ("https://login.microsoftonline.com/TENANT_ID/oauth2/v2.0/token", cls.token_url),
                ("api.businesscentral.dynamics.com/v2.0/TENANT_ID/Production/api/v2.0/companies(COMPANY_ID)",
                 f"127.0.0.1:{erp.tls}{COMPANY}")]}, OPTIONS.build, "s4hana business-central")
        cls.addClassCleanup(cls.node.cluster.stop)
        wait_until(lambda: len(cls.node.hub.placement()) == 2, PATIENCE, "both adapters placed")
        erp.ask(f"{COMPANY}/items", {"number": "VALVE-1", "inventory": 12})

    def wait(self, check, what):
        return wait_until(check, PATIENCE, lambda: f"{what}: {self.node.story()}", pause=0.2)

    def quantity(self, key):
        order = self.node.hub.records("orders").get(key)
        return order and float(order["lines"][0]["quantity"])

    def ship(self, adapter, sample, steps=3):
        self.node.put("shipments", f"wms/{adapter}", json.loads((SAMPLES / sample).read_text(encoding="utf-8")))
        self.wait(lambda: [effect["state"] for effect in self.node.hub.effects(adapter).values()].count("acknowledged") == steps, "steps")

    def levels(self, adapter, count):
        """The ledger is empty, so each level of the ERP is a discrepancy."""
        self.node.hub.client.request("POST", f"/v1/adapters/{adapter}/reconcile", json.dumps({"name": "stock"}))

        def found():
            return [one for one in self.node.hub.records("hub-discrepancies").values() if one["adapter"] == adapter]
        self.wait(lambda: len(found()) == count, "the stock levels")
        self.assertEqual(["12.000000" in json.dumps(one) for one in found()], [True] * count, found())

    def test_s4hana_orders_come_in_pages_and_follow_changes(self):
        for number in range(1, 6):
            self.erp.ask(f"{SALES}/A_SalesOrder", {"SalesOrder": str(number), "to_Item": [
                {"SalesOrderItem": "10", "Material": "阀门-1", "RequestedQuantity": number}]})
        self.wait(lambda: [self.quantity(f"s4hana/{number}") for number in range(1, 6)] == [1, 2, 3, 4, 5], "five orders")
        order = self.node.hub.records("orders")["s4hana/1"]
        self.assertEqual((order["ordered"], order["requested"], order["lines"][0]["item"]), ("2025-03-03", "9999-12-31", "阀门-1"))
        self.erp.ask(f"{SALES}/A_SalesOrder('1')", {"to_Item": [{"SalesOrderItem": "10", "RequestedQuantity": 9}]}, "PATCH")
        self.wait(lambda: self.quantity("s4hana/1") == 9, "the change")

    def test_s4hana_posts_a_goods_issue_once_although_its_response_is_lost(self):
        for number in range(1, 4):
            self.erp.ask(f"{DELIVERIES}/A_OutbDeliveryHeader", {"DeliveryDocument": f"8000000{number}", "to_DeliveryDocumentItem": [
                {"DeliveryDocumentItem": "000010", "Material": "VALVE-1", "ActualDeliveryQuantity": 10}]})
        self.wait(lambda: "s4hana/80000003" in self.node.hub.records("shipments"), "the delivery on the second page")
        self.erp.ask("/lose/PostGoodsIssue", {})
        self.ship("s4hana", "s4hana/s4hana_shipped.json", 4)
        delivery = self.erp.ask(f"{DELIVERIES}/A_OutbDeliveryHeader('80000001')?$expand=to_DeliveryDocumentItem")
        item = delivery["to_DeliveryDocumentItem"][0]
        self.assertEqual((delivery["GoodsIssues"], delivery["OverallPickingStatus"], float(item["ActualDeliveryQuantity"]), item["Batch"]),
                         (1, "C", 8, "L1"))
        self.assertEqual(delivery["ActualGoodsMovementDate"], "2025-12-31")

    def test_s4hana_stock_adds_up_batches_across_pages(self):
        for material in "ABC":
            for batch, quantity in (("L1", 5), ("L2", 7)):
                self.erp.ask("/odata/v4/API_MATERIAL_STOCK_SRV/A_MatlStkInAcctMod",
                             {"Material": material, "StorageLocation": "101A", "Batch": batch, "MatlWrhsStkQtyInMatlBaseUnit": quantity})
        self.levels("s4hana", 3)

    def central_order(self, number):
        return self.erp.ask(f"{COMPANY}/salesOrders", {"number": number, "salesOrderLines": [
            {"sequence": sequence, "lineObjectNumber": "VALVE-1", "quantity": 10} for sequence in (20000, 10000)]})

    def test_business_central_orders_follow_a_line_that_changes_under_the_same_etag(self):
        orders = [self.central_order(f"A{number}") for number in range(5)]
        self.wait(lambda: all(self.quantity(f"business-central/A{number}") for number in range(5)), "five orders")
        for line in orders[4]["salesOrderLines"]:
            self.erp.ask(f"{COMPANY}/salesOrderLines({line['id']})", {"quantity": 9}, "PATCH")
        self.wait(lambda: self.quantity("business-central/A4") == 9, "the change")
        self.assertEqual([one for one in self.node.hub.letters("business-central").values() if one["direction"] == "in"], [])

    def test_business_central_ships_once_although_the_response_is_lost(self):
        self.central_order("S-ORD1")
        self.erp.ask("/lose/shipAndInvoice", {})
        self.ship("business-central", "business-central/bc_shipped.json", steps=4)
        posted = self.erp.ask(f"{COMPANY}/salesShipments")["value"]
        self.assertEqual([(one["orderNumber"], one["externalDocumentNumber"], one["quantity"]) for one in posted], [("S-ORD1", "S-1", 8)])

    def test_business_central_stock_is_compared(self):
        self.levels("business-central", 1)

    def define(self, name, login, without=()):
        """Installs an adapter that reads the items into the collection `seen`, under its own name."""
        (self.node.adapters / "seen.json").write_text(json.dumps({"mapping": "seen", "version": 1, "records": [
            {"collection": "seen", "key": {"$context": "adapter"}, "value": {"item": "/number"}}]}), encoding="ascii")
        draft = self.node.adapters / f"{name}.tmp"
        draft.write_text(
            f'kind = "http"\n[settings]\nurl = "https://127.0.0.1:{self.erp.tls}{COMPANY}"\n{self.erp.connection(without)}'
            f'[settings.oauth]\ntoken_url = "{self.token_url}"\n{login}\n[[settings.poll]]\ntype = "item"\npath = "/items"\n'
            'paging = "odata"\n[source]\npoll = "1h"\n'
            'types = {item = {mapping = "seen.json", messages = "states", newer = "arrival"}}\n', encoding="ascii")
        draft.rename(draft.with_suffix(".toml"))

    def test_every_kind_of_client_authentication_gets_a_token(self):
        self.node.cluster.declare("seen")
        files = self.erp.directory
        logins = {"basic": f'client_id = "basic"\nauthentication = "basic"\nclient_secret_file = "{files}/client.secret"'}
        for algorithm, key in (("RS256", "rsa"), ("PS256", "rsa"), ("ES256", "ec")):
            logins[algorithm.lower()] = (f'client_id = "jwt"\nalgorithm = "{algorithm}"\nkey_id = "{key}"\n'
                                         f'private_key_file = "{files}/{key}.key"\ncertificate_file = "{files}/{key}.pem"')
        for name, login in logins.items():
            self.define(name, login)
        self.wait(lambda: self.node.hub.records("seen").keys() == logins.keys(), "a record from each")
        log = (files / "proxy.log").read_text(encoding="utf-8")
        self.assertIn(f"CONNECT 127.0.0.1:{self.erp.tls}", log)
        self.assertIn(f"POST {self.token_url}", log)

    def test_what_is_missing_for_a_connection_is_named(self):
        login = f'client_id = "post"\nclient_secret_file = "{self.erp.directory}/client.secret"'
        self.define("no-ca", login, ["authority"])
        self.define("no-proxy-login", login, ["proxy_user", "proxy_password_file"])
        self.define("no-certificate", login, ["client_certificate", "client_key"])
        self.define("wrong-secret", login.replace("client.secret", "proxy.password"))
        for name, words in (("no-ca", "'authority'"), ("no-proxy-login", "'proxy_user'"), ("no-certificate", "certificate required"),
                            ("wrong-secret", "client authentication failed")):
            self.wait(lambda: any(line.startswith(name + "/") and words in line for line in self.node.story()), words)


if __name__ == "__main__":
    run_tests(OPTIONS)
