"""Everything that one run consists of: the sites, the external systems, the clock and the model."""
import collections
import contextlib
import itertools
import re
import secrets
import subprocess
import time

from clients.demo.plant.erp import SELLABLE
from clients.demo.plant.files import write_whole
from clients.demo.plant.options import Options
from clients.demo.plant.plant import Plant
from tests.system.lab.backups import Backups
from tests.system.lab.process import free_ports
from tests.system.lab.regions import MARKERS, Region, Regions

from . import definitions
from .clock import Clock
from .journal import AT_ONCE, Work
from .model import Model
from .partners import Depot, Shop
from .sequence import holds
from .site import Refused, Site, Unavailable, record_path

NODE_OPTIONS = {"raft.heartbeat": "200ms", "raft.election_min": "2s", "raft.election_max": "3s"}
LEASE_SECONDS = 10
LEASE = ("--lease", f"{LEASE_SECONDS}s", "--silence", "20s")
RECIPES = {"indexes": [{"name": "batch", "pointer": "/batch"}]}
STOCK = {"kind": "ledger", "ledger": {"dimensions": ["item", "location"]}}
TOOLS = {**STOCK, "ledger": {**STOCK["ledger"], "never_below": "0", "except": [{"location": "STORE"}]}}
# No procedure of an operator is given up earlier, however little patience the properties have.
PROCEDURE_SECONDS_MIN = 240


class Stuck(Exception):
    """The run cannot continue."""


def release_of(build):
    return re.search(r"\d+\.\d+\.\d+", subprocess.check_output([build / "bin/mainstayd", "--version"], text=True))[0]


class World(contextlib.ExitStack):
    """Only the sample plant and the partners' servers have threads of their own. `report(property, subject, text)` gets each violation."""

    def __init__(self, directory, setup, build, released, patience, report):
        super().__init__()
        self.directory, self.flags, self.build, self.released, self.patience = directory, setup, build, released, patience
        self.model, self.clock, self.numbers = Model(), Clock(directory, build), itertools.count(1)
        self.token = f"mst_lifetime_{secrets.token_urlsafe(32)}"
        self.pair, self.sites = None, []  # The primary is the first site.
        self.reports = {}                 # The receivers of the adapters that were added later, by adapter.
        self.portal, self.branches = None, {}  # The portal of an untidy plant, and the depots for its call-offs.
        self.supplier = self.yard = self.press = self.terminal = self.carrier = self.application = self.pager = None
        self.arbiter_settings = {}        # By region. They apply once the arbiter is added.
        self.moment = None                # The site and the options with which a restore reaches the noted moment.
        self.parted = 0                   # When the regions last had each other's writes.
        self._report, self._reported = report, set()

    @property
    def site(self):
        return self.sites[0]

    @property
    def standby(self):
        return self.sites[1]

    def has(self, *flags):
        return not self.flags.isdisjoint(flags)

    def is_apart(self):
        return self.has("link-cut", "peer-down")

    def is_safe(self):
        """Whether a write of this moment must survive the disaster that can strike this layout."""
        return not self.is_apart() if self.pair else not self.has("repository-away")

    def current_sites(self):
        return [self.site] if self.is_apart() else self.sites

    def installed(self):
        return self.released if self.has("old-version") else self.build

    # --- set-up ---

    def start(self):
        build = self.installed()
        self._make_partners()
        self._make_sites(build)
        self.define({**definitions.sample_plant(build, self.plant), **definitions.shop(self.flags, self.shop.directory, 1),
                     **definitions.depot(self.flags, self.depot, ())})
        if self.pair:
            self.site.cluster.write_link()
        self.boot(self.site)
        for name, declaration in ((MARKERS, {}), ("count_decisions", {}), ("recipes", RECIPES), ("tools", TOOLS)):
            self.request("PUT", f"/v1/collections/{name}", declaration)
        self.wait(lambda: self.site.ask("/v1/collections/stock_moves"), "the hub has declared its collections")
        self.plant.start()
        if self.pair:
            self.pair.join()

    def _make_partners(self):
        options = Options(orders=2, purchases=1, opening=30, changes=0.3, short_picks=0.3, holds=0.4,
                          mes="http" if self.has("mes-http") else "files", mes_port=free_ports(1)[0])
        self.plant = Plant(self.directory / "plant", options, balances=self._stock_in_erp)
        self.callback(self.plant.stop)
        self.shop = Shop(self.directory / "shop", self.clock)
        self.depot = self.enter_context(contextlib.closing(Depot(self.directory / "depot")))

    def _stock_in_erp(self):
        stock = collections.Counter()
        for (item, _, location), quantity in self.plant.store.stock("erp").items():
            stock[item] += quantity if location.startswith(SELLABLE) else 0
        return stock

    def _make_sites(self, build):
        if self.has("two-regions"):
            self.pair = Regions(self.directory, build, arbiter=True, short_times=False)
            self.callback(self.pair.stop)
            self.pair.times = LEASE
            for region in (self.pair.north, self.pair.south):
                self.arbiter_settings[region.region], region.arbiter_settings = region.arbiter_settings, {}
            clusters = {self.pair.north: self.pair.backups, self.pair.south: Backups(self.directory / "backups-south", self.pair.south)}
        else:
            nodes, options = (3, NODE_OPTIONS) if self.has("three-nodes") else (1, {})
            cluster = Region("north", self.directory, nodes, build, options, None, self.token)
            clusters = {cluster: Backups(self.directory / "backups", cluster)}
        environment = {**self.clock.environment, "MAINSTAY_RELEASES": str(self.directory / "releases")}
        self.sites = [self.enter_context(contextlib.closing(Site(cluster, backups, environment))) for cluster, backups in clusters.items()]
        if self.has("old-release"):
            self.install(build)
            for cluster in clusters:
                cluster.daemon = self.build / "bin/mainstay-starter"

    def install(self, build):
        """Installs a release next to the others, and replaces the tool, as the packages do."""
        program = self.directory / "releases" / release_of(build) / "mainstayd"
        if not program.exists():
            program.parent.mkdir(parents=True)
            program.symlink_to(build / "bin/mainstayd")
        for site in self.sites:
            site.cluster.tool = build / "bin/mainstay"

    def define(self, files, sites=None):
        for site, (name, text) in itertools.product(sites or self.sites, files.items()):
            (site.adapters / name).parent.mkdir(exist_ok=True)
            write_whole(site.adapters / name, text)

    def deploy(self, files):
        for site, (name, text) in itertools.product(self.sites, files.items()):
            (site.cluster.services / "actors").mkdir(exist_ok=True)
            write_whole(site.cluster.services / "actors" / name, text)

    def spare_host(self):
        """Returns a context with a stopped site of one node, which has neither adapters nor services."""
        cluster = Region(f"spare-{next(self.numbers)}", self.directory, 1, self.site.cluster.tool.parents[1], {}, None, self.token)
        return contextlib.closing(Site(cluster, None, self.clock.environment))

    # --- waiting ---

    def _rounds(self, seconds):
        began = time.monotonic()
        while True:
            is_last = time.monotonic() - began > seconds
            for receiver in filter(None, (self.depot, self.supplier, self.yard, *self.reports.values(), *self.branches.values())):
                receiver.collect()
            yield
            if is_last:
                return
            self._keep_lease()
            time.sleep(min(1.0, 0.05 + (time.monotonic() - began) / 4))

    def _keep_lease(self):
        """A region cannot renew an expired lease without its peer, so the operator does it, as the manual says."""
        if self.is_apart() and not self.has("arbiter"):
            with contextlib.suppress(Unavailable):
                status = self.site.ask("/v1/region")
                if status["is_primary"] and not status["lease"]["valid"]:
                    self.site.call("POST", "/v1/region/resume")

    def wait(self, condition, what):
        """Returns the first true result of `condition`. The run cannot continue without it."""
        problem = ""
        for _ in self._rounds(max(self.patience, PROCEDURE_SECONDS_MIN)):
            try:
                if result := condition():
                    return result
            except (Unavailable, Refused) as error:
                problem = f". The last error was: {error}"
        for site in self.sites:
            for node, process in site.cluster.processes.items():
                if not process.running():
                    problem += f". Node {node} of {site.name} has ended with the code {process.popen.returncode}"
        raise Stuck(f"waited in vain until {what}{problem}")

    def expect(self, name, differences):
        """Waits until `differences()` yields no new pair of a subject and a text. Reports those that remain as violations of `name`."""
        known = self.model.journal.missing() | {subject for violated, subject in self._reported if violated == name}
        for _ in self._rounds(self.patience):
            found = self.wait(lambda: [{subject: text for subject, text in differences() if subject not in known}],
                              f"the cluster responds to the check that {name}")[0]
            if not found:
                return True
        for subject, text in found.items():
            self.violation(name, subject, text)
        return False

    def violation(self, name, subject, text):
        if (name, subject) not in self._reported:
            self._reported.add((name, subject))
            self._report(name, subject, text)

    # --- work that a disaster can lose ---

    def perform(self, topic, subjects, do, needs=""):
        """Calls `do` now, and again when people notice that a disaster has lost its effect."""
        self.repeat_lost(topic)
        do()
        self.model.journal.note(Work(topic, subjects, do, needs), self.is_safe())

    def repeat_lost(self, topic=None):
        for work in list(self.model.journal.lost):
            if topic in (None, work.topic) and holds(work.needs, self.flags):
                work.do()
                self.model.journal.note(work, self.is_safe())

    def set_up(self, do, *subjects):
        self.perform(AT_ONCE, subjects, do)

    def declare(self, **declarations):
        self.set_up(lambda: [self.request("PUT", f"/v1/collections/{name}", one) for name, one in declarations.items()])

    def receive(self, *documents):
        """Notes what a partner has done. Nobody repeats it after a disaster, but the hub may then report it."""
        self.set_up(lambda: None, *documents)

    # --- procedures that several events share ---

    def new_key(self):
        """Returns an idempotency key that holds the plant's time, like those of the client, so that a fence can be certain."""
        return f"py-{int(self.clock.now() * 1000):012x}{secrets.token_hex(10)}"

    def request(self, method, path, body=None, headers=None, site=None, also=()):
        """Retries as a client should. Returns a successful response, or one whose status is in `also`."""
        key = self.new_key()

        def attempt():
            nonlocal key
            identity = {} if method == "GET" else {"Idempotency-Key": key}
            answer = (site or self.site).call(method, path, body, {**identity, **(headers or {})})
            if answer.status == 409 and answer.json()["type"] == "/errors/wrong_region":
                key = self.new_key()
                raise Unavailable(answer.json()["detail"])
            return answer
        answer = self.wait(attempt, f"{method} {path} gets a response")
        if answer.status >= 300 and answer.status not in also:
            raise Refused(f"{method} {path}: {answer.status} {answer.body[:400]!r}")
        return answer

    def read(self, path, site=None):
        answer = self.request("GET", path, site=site, also=[404])
        return None if answer.status == 404 else answer.json()

    def command(self, *words, site=None):
        """Repeats a command until the cluster accepts it."""
        return self.wait(lambda: [(site or self.site).tool(*words)], f"`mainstay {' '.join(map(str, words))}` succeeds")[0]

    def create_token(self, name, **rights):
        def create():
            """Only the first response has the secret, so a retry needs a new token."""
            made = self.request("POST", "/v1/tokens", {"name": f"{name}-{next(self.numbers)}", **rights}, also=[409, 422]).json()
            return made.get("token") and made
        return self.wait(create, "a token is created")

    def fence(self, operation):
        return self.wait(lambda: self.site.call("POST", f"/v1/operations/{operation}/fence", undecided_too=self.is_apart()),
                         "the fence gets a response").json().get("state")

    def end_verification(self, adapter):
        self.wait(lambda: "doubt" not in self.site.ask(f"/v1/adapters/{adapter}")
                  or not self.site.tool("flow", "end-verification", adapter), f"the verification of {adapter} ends")

    def boot(self, site, nodes=None):
        cluster = site.cluster
        for node in nodes or cluster.ids:
            cluster.write_configuration(node)
            cluster.start_node(node)

        def has_joined(node):
            if node not in site.running():
                raise Stuck(f"node {node} of {site.name} has ended:\n{cluster.processes[node].log_tail()}")
            view = cluster.ready(node) and cluster.view(node)
            return view and [member["role"] for member in view.get("members", ())] == ["voter"] * len(cluster.ids)
        self.wait(lambda: all(map(has_joined, nodes or cluster.ids)), f"the nodes of {site.name} are ready voters")

    def mark(self, site):
        """Writes a marker, waits until all reachable sites have it, and returns its revision."""
        path, marker = record_path(MARKERS, f"lifetime-{site.name}"), next(self.numbers)
        revision = self.request("PUT", path, marker, site=site).json()["revision"]
        self.wait(lambda: all(other.ask(path) == marker for other in self.current_sites()), f"a write in {site.name} is replicated")
        return revision

    def wait_replicated(self):
        for site in self.current_sites():
            self.mark(site)

    def part(self):
        """Precedes each failure that separates the regions."""
        if not self.is_apart():
            self.parted = self.clock.now()
            self.wait_replicated()

    def wait_protected(self):
        revision = self.mark(self.site)
        self.wait(lambda: self.site.ask("/v1/recovery")["exposure"]["state"] == "protected"
                  and (self.site.ask("/v1/backups")["backups"][0].get("revision") or 0) >= revision, "the backup has all writes")

    def send_order(self, number, order, name=None):
        record = self.model.orders[number]
        record.send(order)
        if not self.has("shop-paused"):
            record.read()
        self.shop.deliver(name or f"order-{number}-r{record.revision:03}.json", self.shop.text(number, record.revision, order))
        return f"{number} {order}"

    def new_order_number(self):
        return f"WEB-{1001 + len(self.model.orders)}"

    def pick_order(self, dice, suits):
        """Returns the number of a suitable order, or None. It prefers orders that an outage or a disaster has touched."""
        found = {number: record for number, record in self.model.orders.items() if number not in self.model.bad_files and suits(record)}
        return dice.choices(list(found), [8 if record.at_risk else 1 for record in found.values()])[0] if found else None
