"""One node that runs example definitions with all their exports, from this tree or from careless_examples.tar.xz.

File and EDI examples keep their transports. The others send to one mock over HTTP, so that no server is needed."""
import collections
import pathlib
import re
import tarfile
import tomllib
import unittest

from tests.compat.declarations import upgraded
from tests.system.examples import vendors
from tests.system.examples.erp_mocks_test import serve
from tests.system.examples.examples_test import definitions, mappings
from tests.system.flows.hub_view import HubView
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until


def example_files(is_careless=False):
    if not is_careless:
        return {path.name: path.read_text(encoding="utf-8") for path in [*definitions(), *mappings()]}
    with tarfile.open(pathlib.Path(__file__).with_name("careless_examples.tar.xz")) as archive:
        files = {one.name.rsplit("/", 1)[1]: archive.extractfile(one).read().decode() for one in archive}
    return {name: upgraded(text, files.__getitem__) if name.endswith(".toml") else text for name, text in files.items()}


class ExamplePlant(unittest.TestCase):
    maxDiff = None
    is_careless = False

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(scratch.directory("conformance"))).resolve()
        self.state, self.files = vendors.State(block=1, delivers_late=self.is_careless), example_files(self.is_careless)
        server = serve({"/": self.respond})
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def respond(self, path, query, _, body):
        system = path.split("/")[1]
        if path.endswith("/sent") or system not in (*vendors.POLLED, "shopify"):
            return 200, {}
        if system == "shopify":
            if path.endswith("/access_token"):
                return 200, {"access_token": "issued"}
            return 200, {"orders": [vendors.example("http/shopify_order")]}
        return 200, vendors.POLLED[system](self.state, path, query, body)

    def definition(self, name, reads=False, system=None):
        """Accepts only the types of operations for which the example has a destination."""
        example = tomllib.loads(self.files[f"{name}.toml"])
        tables = [one for one in re.split(r"(?m)^(?=\[)", self.files[f"{name}.toml"]) if not one.startswith("[[reconcile")]
        url, is_folder = f"{self.url}/{system or name}", example["kind"] in ("file", "edi")
        if is_folder:
            (self.directory / name / "in").mkdir(parents=True, exist_ok=True)
        else:
            if reads:
                tables = [one for one in tables if not re.match(r"\[+(settings\.(out|webhook)|effects)", one)]
            else:
                tables = [f'kind = "http"\n[settings]\nurl = "{url}"\n', *(one for one in tables if re.match(r"\[+(units|export)", one))]
            types = [table["type"] for kind in ("inbox", "write", "dispatch", "out") for table in example["settings"].get(kind, [])]
            tables += [f'[[settings.out]]\ntype = "{kind}"\npath = "/sent"\nform = "plain"\n'
                       for kind in (["order", "shipment"] if example["kind"] == "tryton" else types)]
        text = re.sub(r"(?m)^(arrival|csrf_path|key_file|known_hosts|settle) = .*\n", "", "".join(tables)) + "[effects]\nlanes = 1\n"
        for old, new in ((r'https://[^/"]+', url), (r'_file = ".*"', '_file = "secret"'), (r'poll = ".*"', 'poll = "150ms"'),
                         (r'(url = "sftp:|directory = "/var/).*', f'directory = "{self.directory / name}"'),
                         (r"\[settings]\n", '[settings]\narrival = "rename"\n' if is_folder else "[settings]\nidempotent = true\n")):
            text = re.sub(old, new, text)
        return text

    def install(self, texts):
        (self.directory / "adapters").mkdir(exist_ok=True)
        files = {name: text for name, text in self.files.items() if name.endswith(".json")}
        for name, text in {**files, **{f"{name}.toml": text for name, text in texts.items()}, "secret": "made-up"}.items():
            (self.directory / "adapters" / name).write_text(text, encoding="utf-8")

    def start(self, build, texts):
        self.install(texts)
        options = {"adapters.directory": str(self.directory / "adapters")}
        self.cluster = Cluster(self.directory / "cluster", nodes=1, build=build, options=options)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.hub = HubView(self.cluster.endpoints)

    def deliver(self, adapter, name, text):
        (self.directory / "next").write_text(text, encoding="utf-8")
        (self.directory / "next").rename(self.directory / adapter / "in" / name)

    def put(self, collection, key, value):
        answer = self.hub.client.put(collection, key.replace("/", "%2F"), value)
        self.assertLess(answer.status, 300, answer.body)

    def operations(self):
        """The acknowledged operations in their order, by adapter, mapping and record."""
        found = collections.defaultdict(list)
        for one in sorted(self.hub.effects().values(), key=lambda one: (int(one["source"]["revision"]), one["key"])):
            if one["state"] == "acknowledged":
                found[one["adapter"], one["mapping"].split("@")[0], one["source"]["key"]].append(one)
        return found

    def expect(self, step, expected, look):
        def troubles():
            adapters = self.hub.ask("/v1/adapters")["adapters"]
            found = look()
            return ({key: (expected.get(key), found.get(key)) for key in {*expected, *found} if expected.get(key) != found.get(key)},
                    [one["reason"] for one in self.hub.letters().values()],
                    [one.get("detail") for one in self.hub.effects().values() if one["state"] != "acknowledged"],
                    [path["trouble"] for adapter in adapters for path in adapter["paths"] if path.get("trouble")])
        wait_until(lambda: look() == expected, 60, lambda: f"{step}, expected and found: {troubles()}", pause=0.1)
