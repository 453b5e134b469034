"""Contracts for message types whose tests do not depend on a particular one."""
import json


def declared_type(file, mapping_text):
    """Returns the entry in `types` for this mapping, with the contract that `mainstay adapter check` drafts, but no fixed fields.

    If the entry has newer = "arrival", a file adapter also needs identity = "content_and_time".
    """
    records = [record for record in json.loads(mapping_text)["records"] if record.get("operation") != "post"]
    if not records:
        return f'{{mapping = "{file}", messages = "events"}}'
    messages = "changes" if all("lists" in record for record in records) else "states"
    newer = "sequence" if all("sequence" in record for record in records) else "arrival"
    return f'{{mapping = "{file}", messages = "{messages}", newer = "{newer}"}}'
