"""Checks the rules of docs/writing-an-adapter.md. Each check needs optional methods of the simulator, and runs only if it has them."""
import datetime
import re

from ..lab.process import wait_until

TEN_YEARS = 10 * 365 * 24 * 3600
HISTORY_INPUTS = 40  # so many follow a change of history, so that the new history can overtake the old position
LOOKUPS = 2          # the second look-up shows that the adapter has dealt with the response to the first

# In the order of the checks. A change of history comes last, because it may need a reset of the position.
METHODS = {"identity": ("feed_twins",), "trace": ("feed_unusable",), "lookup": ("obscure", "lookups"), "clock": ("shift_clock",),
           "history": ("replace_history",), "consume": ("consumed",)}
# Released simulators lack these methods, so --all-rules does not require them. They are checked first.
OPTIONAL_METHODS = {"gateway": ("obscure", "lookups", "lose_route"), "limit": ("limit_rate", "limited"), "hour": ("feed_at",),
                    "proof": ("drop_work",), "skip": ("feed_status",)}
ALL_METHODS = {**OPTIONAL_METHODS, **METHODS}
# In Europe/Berlin, these are 02:55, the second 02:10, and 03:05.
REPEATED_HOUR = ("2025-10-26T02:55:00+02:00", "2025-10-26T02:10:00+01:00", "2025-10-26T03:05:00+01:00")


class Broken(Exception):
    """The adapter has broken the rule that is being checked."""


class Rules:
    """`hub` is the running CrashKit. Call look_at_source() after each kill, and check() when all inputs have arrived."""

    def __init__(self, hub):
        self.hub, self.books, self.counterpart = hub, hub.books, hub.counterpart
        self.seconds = 0.0
        self.consumed, self.consumed_early = set(), set()
        self.not_applicable = getattr(self.counterpart, "not_applicable", {})
        unknown = set(self.not_applicable) - set(ALL_METHODS)
        if unknown:
            raise ValueError(f"not_applicable names {sorted(unknown)}, but the rules are {sorted(ALL_METHODS)}")

    def can_check(self, rule):
        return rule not in self.not_applicable and all(callable(getattr(self.counterpart, name, None)) for name in ALL_METHODS[rule])

    def check(self, seconds, all_rules=False):
        """Returns whether no rule is broken, and a line for each rule."""
        self.seconds, lines, kept = seconds, [], True
        for rule, methods in ALL_METHODS.items():
            if rule in OPTIONAL_METHODS and not self.can_check(rule):
                continue
            if rule in self.not_applicable:
                outcome = f"not applicable: {self.not_applicable[rule]}"
            elif not self.can_check(rule):
                outcome = "not checked, because the simulator lacks " + " and ".join(f"{name}()" for name in methods)
                kept = kept and not all_rules
            else:
                try:
                    getattr(self, f"check_{rule}")()
                    outcome = "passed"
                except Broken as broken:
                    outcome, kept = f"BROKEN: {broken}", False
            lines.append(f"rule {rule}: {outcome}")
        return kept, lines

    def wait(self, condition, failure):
        try:
            return wait_until(condition, self.seconds, "a rule")
        except TimeoutError:
            raise Broken(failure()) from None

    def missing(self, inputs):
        records, happened = self.hub.versions(), self.books.happened()
        return ([one["record"] for one in inputs if "record" in one and one["record"] not in records]
                + [one["effect"] for one in inputs if "effect" in one and not happened[one["effect"]]])

    def expect_once(self, inputs, when):
        self.wait(lambda: not self.missing(inputs), lambda: f"{when}, these did not arrive: {self.missing(inputs)[:5]}")
        twice = [name for name, times in self.books.happened().items() if times > 1]
        if twice:
            raise Broken(f"{when}, these happened twice: {twice[:5]}")

    def look_at_source(self):
        """Whatever the source has given up by now must already be in the cluster."""
        if not self.can_check("consume"):
            return
        with self.books.lock:
            fresh = set(self.counterpart.consumed()) - self.consumed
        if fresh:
            self.consumed |= fresh
            self.consumed_early |= fresh - set(self.hub.versions())

    def check_consume(self):
        def has_consumed():
            self.look_at_source()
            return self.consumed
        self.wait(has_consumed, lambda: "consumed() has never listed an input")
        if self.consumed_early:
            raise Broken(f"consumed at the source, but not in the cluster: {sorted(self.consumed_early)[:5]}")

    def check_identity(self):
        twins = self.books.feed_many(self.counterpart.feed_twins)
        if len(twins) < 2:
            raise Broken("feed_twins() must produce at least two inputs")
        self.expect_once(twins, "of inputs that are nearly alike")

    def check_trace(self):
        before = self.hub.traces()
        text = self.counterpart.feed_unusable(self.books.take_number())
        self.wait(lambda: any(text in trace for trace in self.hub.traces() - before),
                  lambda: f"no dead letter, trouble or warning mentions '{text}'")

    def is_reported(self, fed, before):
        """Whether a new trace names the input, or says that a time is in the future."""
        names = [fed[part].split("/", 1)[-1] for part in ("record", "effect") if part in fed]
        pattern = re.compile("|".join(rf"\b{re.escape(word)}\b" for word in ("future", *names)))
        return any(pattern.search(trace) for trace in self.hub.traces() - before)

    def check_clock(self):
        """An input that is dated in the past is not judged, because a poll by time cannot see it."""
        for seconds in (TEN_YEARS, -TEN_YEARS):
            before = self.hub.traces()
            self.counterpart.shift_clock(seconds)
            shifted = [self.books.feed()]
            try:
                if seconds > 0:
                    self.wait(lambda: not self.missing(shifted) or self.is_reported(shifted[0], before),
                              lambda: f"an input from the future was dropped without a trace: {self.missing(shifted)}")
            finally:
                self.counterpart.shift_clock(0)
            self.expect_once([self.books.feed()], f"after the source's clock was {'ahead' if seconds > 0 else 'behind'}")

    def check_history(self):
        def has_stopped() -> bool:
            return any(trouble.startswith("invalid_argument:") for trouble in self.hub.troubles())  # the hub puts the code first

        def arrived_or_stopped():
            return not self.missing(inputs) or has_stopped()

        def failure():
            return f"the adapter neither read these nor returned invalid_argument from fetch: {self.missing(inputs)[:5]}"
        self.counterpart.replace_history()
        inputs = [self.books.feed()]
        self.wait(arrived_or_stopped, failure)
        inputs += [self.books.feed() for _ in range(HISTORY_INPUTS)]
        self.wait(arrived_or_stopped, failure)
        self.look_at_source()
        if has_stopped():
            self.hub.reset_position()
        self.expect_once(inputs, "after the source's history changed")

    def check_gateway(self):
        def lose_route(mode):
            self.counterpart.lose_route(mode is not None)
            self.counterpart.obscure(mode)
        self.check_lookup(lose_route)

    def check_limit(self):
        rejected = self.counterpart.limited()
        self.counterpart.limit_rate(True)
        try:
            fed = self.books.feed()
            self.wait(lambda: self.counterpart.limited() > rejected, lambda: "no request met the rate limit")
        finally:
            self.counterpart.limit_rate(False)
        self.expect_once([fed], "after a rate limit")

    def check_hour(self):
        for moment in map(datetime.datetime.fromisoformat, REPEATED_HOUR):
            self.expect_once(self.books.feed_many(lambda number: [self.counterpart.feed_at(number, moment)]), f"at {moment}")

    def check_proof(self):
        known = set(self.hub.effect_states())

        def outcomes():
            return {state for key, state in self.hub.effect_states().items() if key not in known} - {"intent", "sent"}
        self.counterpart.drop_work(True)
        try:
            fed = self.books.feed()
            if "acknowledged" in self.wait(outcomes, lambda: f"{fed['effect']} has no outcome"):
                raise Broken(f"{fed['effect']} was acknowledged, although its work was not done")
        finally:
            self.counterpart.drop_work(False)
        self.wait(lambda: outcomes() & {"acknowledged", "parked"}, lambda: f"{fed['effect']} stayed open")
        if "parked" not in outcomes():
            self.expect_once([fed], "when the external system worked again")

    def check_skip(self):
        number = self.books.take_number()
        for status in ("cancelled", "confirmed"):
            record = self.counterpart.feed_status(number, status)
            self.wait(lambda: self.hub.status_of(record) == status or (status == "confirmed" and self.hub.has_letter_about(record)),
                      lambda: f"{record} did not become {status}, and no dead letter says so")

    def check_lookup(self, obscure=None):
        obscure = obscure or self.counterpart.obscure
        for mode in ("performed", "lost"):
            known, lookups = set(self.hub.effect_states()), self.counterpart.lookups()

            def states():
                return {state for key, state in self.hub.effect_states().items() if key not in known}
            obscure(mode)
            try:
                fed = self.books.feed()
                self.wait(lambda: self.counterpart.lookups() >= lookups + LOOKUPS or states() & {"acknowledged", "parked"},
                          lambda: f"the adapter did not look up {fed['effect']}, whose outcome was unknown")
                if "acknowledged" in states():
                    raise Broken(f"{fed['effect']} was acknowledged, although no response identified it")
                if self.books.happened()[fed["effect"]] > 1:
                    raise Broken(f"{fed['effect']} was sent again, although its outcome was unknown")
            finally:
                obscure(None)
            self.wait(lambda: states() & {"acknowledged", "parked"}, lambda: f"{fed['effect']} stayed open when look-ups worked again")
            if "parked" not in states():
                self.expect_once([fed], "when look-ups worked again")
