"""What was acknowledged, and what each person has set. The model shares no code with the product."""
import collections
import dataclasses
import typing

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
    revision: int = 0                                          # The shop's number for its latest message.
    unread: bool = False                                       # That message waits for a paused adapter.
    disputed: bool = False                                     # A dead letter or a conflict about the record is justified.
    contested: bool = False                                    # Mainstay may hold another value while it reports the record.

    def write(self, value, is_safe):
        self.at_risk = [] if is_safe else [*self.at_risk, *self.tolerated, self.value]
        self.value, self.tolerated = value, []
        self.writes += 1

    def send(self, value):
        self.value, self.unread = value, True
        self.revision += 1
        self.writes += 1

    def read(self):
        """Only now does the shop's message replace lost writes. It is safe, because the hub can read it again after a disaster."""
        if self.unread:
            self.unread, self.at_risk, self.tolerated = False, [], []

    def allows(self, value):
        return self.unread or value == self.value or value in self.tolerated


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
        self.withdrawals = []     # The entries and idempotency keys that the application may still retry.
        self.reservations = {}    # The orders that are durable actors, by key.
        self.authors = {}         # The authors of the versions of an approval, newest first, by key.
        self.withdrawn = 0
        self.replacements = 0     # The withdrawals that the application has posted again after a fence.
        self.tokens = []          # The application's tokens. All but the last are revoked.
        self.inspectors = []      # Tokens and sign-ins that write recipes, and only read tools and the audit log.
        self.feed_position, self.feed_copy = {}, {}

    def records(self):
        return [*self.orders.values(), *self.recipes.values()]

    def disaster(self):
        for record in self.records():
            record.disputed |= bool(record.at_risk)
            record.tolerated += record.at_risk

    def all_is_safe(self):
        for record in self.records():
            record.at_risk = []

    def lost_writes_return(self):
        for record in self.records():
            record.contested |= bool(record.tolerated)
            record.tolerated = []

    def history_hours(self, collection):
        return self.settings.get((collection, "retention/history_hours"), DEFAULT_HISTORY_HOURS)

    def age(self, now):
        kept_since = now - 3600 * (self.history_hours("recipes") - 1)
        self.history = {version: replaced for version, replaced in self.history.items() if replaced > kept_since}
        self.withdrawals.clear()
