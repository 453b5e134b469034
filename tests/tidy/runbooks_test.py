"""Each finding and each Prometheus alert links straight to a procedure that exists in English and in Chinese."""
import pathlib
import re
import unittest

TOP = pathlib.Path(__file__).resolve().parents[2]


def text_of(path: str) -> str:
    return (TOP / path).read_text(encoding="utf-8")


def anchors_of(page: str) -> list[str]:
    prose = re.sub(r"^```.*?^```", "", text_of(page), flags=re.DOTALL | re.MULTILINE)
    return [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in re.findall(r"^#+ (.*)", prose, re.MULTILINE)]


def translations_of(page: str) -> dict[str, str]:
    """English anchor -> Chinese anchor. Both languages have the same headings in the same order."""
    return dict(zip(anchors_of(f"docs/{page}.md"), anchors_of(f"docs/zh-CN/{page}.md"), strict=True))


def procedures() -> list[list[str]]:
    """The page, the English anchor, the Chinese anchor and the conditions of each row of the doctor's table."""
    table = text_of("runtime/operations/doctor/runbooks.cpp").split("procedures[] = {")[1].split("};")[0]
    return [re.findall(r'"([^"]*)"', re.sub(r'"\s+"', "", row)) for row in re.findall(r"\{(.*?)\}", table, re.DOTALL)]


class RunbooksTest(unittest.TestCase):
    def test_each_condition_has_one_procedure(self) -> None:
        known = re.findall(r"^\| `([\w-]+)`", text_of("docs/doctor.md"), re.MULTILINE)
        linked = [name for *_, conditions in procedures() for name in conditions.split() if not name.startswith("certificate:")]
        self.assertCountEqual(known, linked, "runtime/operations/doctor/runbooks.cpp must name each condition of docs/doctor.md once")

    def test_each_procedure_exists_in_both_languages(self) -> None:
        for page, anchor, chinese_anchor, _ in procedures():
            with self.subTest(f"{page}.md#{anchor}"):
                self.assertEqual(chinese_anchor, translations_of(page).get(anchor))

    def test_the_console_has_the_page_of_each_procedure(self) -> None:
        built_in = text_of("clients/console/src/pages/manual/pages.json")
        for page, *_ in procedures():
            self.assertIn(f'"{page}"', built_in)

    def test_each_alert_has_a_procedure_in_both_languages(self) -> None:
        rules = text_of("config/metrics/alerts.yaml").split("- alert: ")[1:]
        self.assertTrue(rules)
        for rule in rules:
            with self.subTest(rule.split()[0]):
                [(page, anchor)] = re.findall(r"runbook: docs/(\S+)\.md#(\S+)", rule)
                self.assertIn(anchor, translations_of(page))


if __name__ == "__main__":
    unittest.main()
