"""docs/runbooks.md is made from config/metrics/alerts.yaml. To write the page again, run this test with MAINSTAY_REWRITE=1."""
import os
import pathlib
import re
import unittest

TOP = pathlib.Path(__file__).resolve().parents[2]
INTRODUCTION = """\
# Alert runbooks

This page links each [Prometheus alert](monitoring.md#set-up-prometheus) to its procedure. It is generated from the
[alert rules](../config/metrics/alerts.yaml), which also have the thresholds. The alert itself states the problem.

Respond to a **critical** alert immediately, because the cluster is unavailable or data is at risk. Respond to a **warning** on the same
working day.

## Alerts
"""
SEVERITIES = {"critical": "This alert is critical.", "warning": "This alert is a warning."}
SEVERITY_OF_A_FINDING = "This alert has the severity of the [finding](doctor.md#conditions) that its label `code` names."


def heading_of(procedure: str) -> str:
    """The heading that an address such as `troubleshooting.md#first-steps` opens."""
    page, anchor = procedure.split("#")
    for heading in re.findall(r"^#+ (.*)", (TOP / "docs" / page).read_text(encoding="utf-8"), re.MULTILINE):
        if re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") == anchor:
            return str(heading)
    raise ValueError(f"docs/{page} has no heading with the anchor {anchor}")


def entry_of(rule: str) -> str:
    name = rule.split()[0]
    procedure = re.search(r"# Procedure: docs/(\S+)", rule)
    if not procedure:
        raise ValueError(f"the alert {name} needs a comment such as '# Procedure: docs/troubleshooting.md#first-steps'")
    severity = re.search(r"labels: \{severity: (critical|warning)\b", rule)
    urgency = SEVERITIES[severity[1]] if severity else SEVERITY_OF_A_FINDING
    return f"\n### {name}\n\n{urgency}\nFollow [{heading_of(procedure[1])}]({procedure[1]}).\n"


class RunbooksTest(unittest.TestCase):
    def test_the_page_is_up_to_date(self) -> None:
        rules = (TOP / "config/metrics/alerts.yaml").read_text(encoding="utf-8").split("- alert: ")[1:]
        wanted, page = INTRODUCTION + "".join(map(entry_of, rules)), TOP / "docs/runbooks.md"
        if "MAINSTAY_REWRITE" in os.environ:
            page.write_text(wanted, encoding="utf-8")
        self.assertEqual(wanted, page.read_text(encoding="utf-8"), "run this test with MAINSTAY_REWRITE=1")

    def test_an_alert_needs_a_procedure_that_exists(self) -> None:
        self.assertRaisesRegex(ValueError, "MainstayNew needs a comment", entry_of, "MainstayNew\n")
        self.assertRaisesRegex(ValueError, "no heading", entry_of, "MainstayNew\n# Procedure: docs/troubleshooting.md#nothing\n")


if __name__ == "__main__":
    unittest.main()
