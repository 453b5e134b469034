"""Which documents a dead letter, a conflict or a gap names. Only keys count, so a word in a body or a reason excuses nothing, and neither
does a longer number."""
import re
import urllib.parse


def names_in(*keys):
    """The keys and their parts. For example, `shop/WEB-7` names WEB-7, and `orders.csv#2` names its file."""
    return {part for key in keys if key for part in (key, *re.split(r"[/#@:]", urllib.parse.unquote(key)))}


def named_by_letter(letter):
    return names_in(*map(letter.get, ("id", "subject", "trace")))


def noticeable(hub, complaints):
    """Everything that partners and operators have noticed so far. `complaints` are the findings that become alerts."""
    return {*(("operation", key, effect["state"], effect.get("attempts")) for key, effect in hub.effects().items()),
            *(("dead letter", key) for key in hub.records("hub-letters")), *(("open dead letter", key) for key in hub.letters()),
            *(("alert", one["code"], one["subject"], one.get("params", {}).get("reconciliation")) for one in complaints)}
