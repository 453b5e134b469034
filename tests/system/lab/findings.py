"""What tests need to judge a single run of `mainstay doctor`, without asking again."""
from typing import Any

# These findings measure the test machine. The two timed tests of a silent doctor accept no finding at all.
MACHINE_FINDINGS = frozenset({"slow-disk", "starved-host"})


def is_settled(views: list[dict[str, Any] | None]) -> bool:
    """Whether all these nodes follow one leader, and know each other and nobody else as connected voters."""
    answers = [view for view in views if view and view["leader"]]
    return len(answers) == len(views) and len({(view["leader"], view["term"]) for view in answers}) == 1 and all(
        [(member["role"], member["connected"]) for member in view["members"]] == [("voter", True)] * len(views) for view in answers)
