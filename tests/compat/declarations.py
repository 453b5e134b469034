"""Applies the upgrade step to the unpacked files of an earlier release: adds the settings that every adapter definition must now state."""
import pathlib
import re
import tomllib

from tests.system.lab.contracts import declared_type


def add_setting(text, line):
    return re.sub(r"(?m)^\[settings]\n", lambda table: f"{table[0]}{line}\n", text, count=1)


def with_contracts(text, read_mapping):
    definition = tomllib.loads(text)
    for name, file in definition.get("source", {}).get("types", {}).items():
        if isinstance(file, str):
            entry = declared_type(file, read_mapping(file))
            text = re.sub(rf'(?<![\w/])("?{re.escape(name)}"? = )"{re.escape(file)}"', lambda old: old[1] + entry, text, count=1)
    if definition["kind"] == "file" and 'newer = "arrival"' in text and "identity" not in definition["settings"]:
        text = add_setting(text, 'identity = "content_and_time"')
    return text


def with_adapter_settings(text):
    """Each added line states what the earlier release assumed without it."""
    definition = tomllib.loads(text)
    kind, settings = definition["kind"], definition.get("settings", {})
    if (kind == "edi" or (kind == "file" and "in" in settings)) and "arrival" not in settings:
        text = add_setting(text, 'arrival = "settled"')
    if kind == "http":
        text = add_to_tables(text, "poll|observe", "paging", "link")
    if kind == "mqtt":
        text = add_to_tables(text, "counters", "kind", "running")
    return text


def add_to_tables(text, names, setting, value):
    def completed(table):
        return table[0] if re.search(rf"(?m)^{setting} =", table[2]) else f'{table[1]}{setting} = "{value}"\n{table[2]}'
    return re.sub(rf"(?m)^(\[\[settings\.(?:{names})]]\n)((?:[^\[\n].*\n|\n)*)", completed, text)


def with_filters(text):
    """Lets each export that must state `where` keep all of its records."""
    names = "orders|purchase_orders|shipments|receipts|order_responses|stock_reports|parties"

    def filtered(table):
        lacks_filter = re.search(rf'(?m)^collection = "({names})"', table[2]) and not re.search(r"(?m)^where\b", table[2])
        return table[1] + "where = {}\n" * bool(lacks_filter) + table[2]
    return re.sub(r"(?m)^(\[\[export]].*\n)((?:[^\[\n].*\n?|\n)*)", filtered, text)


def upgraded(text, read_mapping):
    """Returns a definition with all required settings. `read_mapping` returns the text of a mapping file."""
    text = with_filters(text)
    return with_contracts(with_adapter_settings(text), read_mapping)


def upgrade_directory(directory):
    for path in pathlib.Path(directory).rglob("*.toml"):
        text = path.read_text(encoding="utf-8")
        path.write_text(upgraded(text, lambda file: (path.parent / file).read_text(encoding="utf-8")), encoding="utf-8")


def upgrade_page(text):
    """Upgrades the definitions that a page of the manual writes to files."""
    files = dict(re.findall(r"<!-- test: write (\S+) -->\n```\w+\n(.*?)^```", text, re.DOTALL | re.MULTILINE))
    for name, content in files.items():
        if name.endswith(".toml") and "source" in tomllib.loads(content):
            text = text.replace(content, upgraded(content, files.__getitem__))
    return text
