"""What was acknowledged, and what each person has set. The model shares no code with the product."""
import collections
import dataclasses
import math
import typing

from .journal import Journal

DEFAULT_HISTORY_HOURS = 48


class Order(typing.NamedTuple):
    status: str
    quantities: tuple

    def __repr__(self):
        return f"{self.status} {list(self.quantities)}"


@dataclasses.dataclass
class Record:
    """The expected state of an order or a recipe. None stands for a record that does not exist."""
    value: object = None
    writes: int = 0
    at_risk: list = dataclasses.field(default_factory=list)    # The older values that a disaster could bring back now.
    tolerated: list = dataclasses.field(default_factory=list)  # The older values that a disaster may have brought back.
    undone: list = dataclasses.field(default_factory=list)     # The older values that the noted moment could bring back.
    revision: int = 0                                          # The shop's number for its latest message.
    unread: bool = False                                       # That message waits for a paused adapter.
    disputed: bool = False                                     # A dead letter or a conflict about the record is justified.
    contested: bool = False                                    # Mainstay may hold another value while it reports the record.

    def write(self, value, is_safe):
        self.at_risk = [] if is_safe else [*self.at_risk, *self.tolerated, self.value]
        self.undone += [*self.tolerated, self.value]
        self.value, self.tolerated = value, []
        self.writes += 1

    def send(self, value):
        self.value, self.unread = value, True
        self.revision += 1
        self.writes += 1

    def read(self):
        """Only now does the shop's message replace lost writes. It is safe, because the hub can read it again after a disaster."""
        if self.unread:
            self.unread, self.at_risk, self.tolerated, self.undone = False, [], [], []

    def allows(self, value):
        return self.unread or value == self.value or value in self.tolerated


@dataclasses.dataclass
class Outage:
    """A system is away. After a disaster, the actors' older timers wait until its adapter can read the lost time again."""
    system: str
    last_disaster: float = 0
    timers_wait_until: float = 0

    def disaster(self, now, wait_seconds):
        self.last_disaster, self.timers_wait_until = now, max(self.timers_wait_until, now + wait_seconds)

    def holds_timer(self, set_at, now):
        return set_at < self.last_disaster and now < self.timers_wait_until


class Model:
    def __init__(self):
        self.orders = collections.defaultdict(Record)   # by number
        self.recipes = collections.defaultdict(Record)  # by key
        self.bad_files = {}       # The file name of each order that arrived in a form that the hub cannot use.
        self.cleaned_up = set()   # The collection and the key of each deleted record of the sample plant.
        self.purged = {}          # The purged orders, by number. They are not in `orders`, so no site may have them.
        self.settings = {}        # The values by collection and path within its declaration.
        self.exports = set()      # The collections that the depot gets besides the orders.
        self.history = {}         # The time at which a recipe's value was replaced, by key and value.
        self.etags = collections.defaultdict(dict)  # The ETag that the application saw, by a recipe's key and value.
        self.withdrawals = {}     # By the ID of their first entry.
        self.fenced = {}          # Whether a write that is still on its way was fenced, by idempotency key.
        self.reservations = {}    # The orders that are durable actors, by key.
        self.price = 100          # The actors' program has this constant.
        self.picks = {}           # By key.
        self.has_feed_gap = False  # The follower has been paused for longer than the retention window.
        self.docks = {}           # Who has sent two parcels to it, and which of them were booked in a lost time, by dock.
        self.dispatcher = {}      # The token that may dispatch parcels.
        self.supplies = []        # The numbers of the orders for the supplier.
        self.tasks = []           # The keys of the tasks for the yard.
        self.jobs = {}            # The pieces that were made, by job.
        self.reused_ids = set()   # The terminal has sent several reports under each of them.
        self.customers = {}       # Whether a customer is erased, by phone number.
        self.approvals = {}       # The key of an approval and the authors of its versions, newest first, by subject.
        self.tokens = []          # The application's tokens. All but the last are revoked.
        self.inspectors = []      # Tokens and sign-ins that write recipes, and only read tools and the audit log.
        self.feed_position, self.feed_copy = {}, {}
        self.outage = None        # That of a system of the sample plant.
        self.journal = Journal()
        self.lost_periods = []    # The beginning and the end of each period that a take-over has lost.
        self.reported = set()     # Each document that a report has named, with its difference at that time.
        self._history_at_moment = set()

    def records(self):
        return [*self.orders.values(), *self.recipes.values()]

    def note_moment(self):
        self.journal.note_moment()
        self._history_at_moment = set(self.history)
        for record in self.records():
            record.undone = list(record.tolerated)

    def go_back(self):
        """Puts everything since the noted moment at risk."""
        self.journal.go_back()
        self.history = {version: replaced for version, replaced in self.history.items() if version in self._history_at_moment}
        for record in self.records():
            record.at_risk = list(record.undone)

    def disaster(self, now, timer_wait_seconds=math.inf):
        self.journal.disaster()
        if self.outage:
            self.outage.disaster(now, timer_wait_seconds)
        if "recipes retention/history_hours" in self.journal.missing():
            self.history.clear()
        for record in self.records():
            record.disputed |= bool(record.at_risk)
            record.tolerated += record.at_risk

    def all_is_safe(self):
        self.journal.all_is_safe()
        for record in self.records():
            record.at_risk = []

    def lost_writes_return(self):
        self.journal.lost_writes_return()
        for record in self.records():
            if record.at_risk:  # Otherwise, a restore has lost the writes for good.
                record.contested |= bool(record.tolerated)
                record.tolerated = []

    def history_hours(self, collection):
        return self.settings.get((collection, "retention/history_hours"), DEFAULT_HISTORY_HOURS)

    def age(self, now):
        kept_since = now - 3600 * (self.history_hours("recipes") - 1)
        self.history = {version: replaced for version, replaced in self.history.items() if replaced > kept_since}
        self.fenced.clear()
        for withdrawal in self.withdrawals.values():
            withdrawal.operation = None
