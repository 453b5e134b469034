"""The diagnosis, the data at risk and the metrics must tell the same story."""
import re

from ..properties import TRUE, check


@check(TRUE)
def diagnosis_matches_the_data_at_risk(world):
    exposure = world.site.ask("/v1/recovery")["exposure"]
    diagnosis = world.site.ask("/v1/doctor?strict=true")
    doubts = [one["code"] for one in diagnosis["findings"]] + [one["reason"] for one in diagnosis["unchecked"]]
    if exposure["state"] != "protected" and not any(doubt.startswith(("backup", "drill-failed")) for doubt in doubts):
        yield "backup", f"the diagnosis does not mention the backup, but {exposure['text']}"
    if exposure["state"] == "protected" and "backup-stands-still" in doubts:
        yield "backup", "the diagnosis calls a protected backup late"


@check(TRUE)
def metrics_count_the_dead_letters(world):
    text = world.site.call("GET", "/metrics").body.decode()
    shown = dict(re.findall(r'^mainstay_adapter_dead_letters\{adapter="(.*)"\} (\d+)$', text, re.MULTILINE))
    for adapter in world.site.ask("/v1/adapters")["adapters"]:
        name, parked = adapter["adapter"], adapter["in"]["parked"] + adapter["out"]["parked"]
        if shown.get(name) != str(parked):
            yield name, f"it has {parked} dead letters, but the metric says {shown.get(name)}"
