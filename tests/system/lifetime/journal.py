"""Which acknowledged work a disaster loses. Lost work stays missing until its region returns, or until somebody repeats it."""
import dataclasses
from collections.abc import Callable

# The operator repeats work of this topic as a part of the recovery.
AT_ONCE = "at once"


@dataclasses.dataclass(eq=False)
class Work:
    topic: str      # The lost work of a topic is repeated in its order, and before any new work of that topic.
    subjects: list  # The subjects under which the checks would report that it is missing.
    do: Callable
    needs: str = ""


class Journal:
    def __init__(self):
        self.lost = []
        self.doubtful = set()    # The subjects of all work that was ever lost. They justify a report.
        self._at_risk = []       # The peer or the repository lacks this work.
        self._returning = []     # The lost region still has this work.
        self._since_moment = []  # A restore to the noted moment lacks this work.

    def note(self, work, is_safe):
        if work in self.lost:
            self.lost.remove(work)
        if work not in self._since_moment:
            self._since_moment.append(work)
        if not is_safe:
            self._at_risk.append(work)

    def missing(self):
        return {subject for work in self.lost for subject in work.subjects}

    def note_moment(self):
        self._since_moment = list(self.lost)

    def go_back(self):
        self._at_risk, self.lost = list(self._since_moment), []

    def disaster(self):
        self._returning, self.lost, self._at_risk = self._at_risk, self._at_risk + self.lost, []
        self.doubtful |= self.missing()

    def lost_writes_return(self):
        self.lost = [work for work in self.lost if work not in self._returning]

    def all_is_safe(self):
        self._at_risk, self._returning = [], []
