"""Each text that can become the cause of a dead letter has a Chinese translation in the console."""
import fnmatch
import pathlib
import re
import unittest

from messages import messages_in

TOP = pathlib.Path(__file__).resolve().parents[2]
CATALOG = TOP / "clients/console/src/pages/integration/causes"
SOURCES = ["actors/adapters/*/*", "actors/adapter_host/guarded_adapter.*", "runtime/base/json*", "runtime/base/decimal.*",
           "runtime/base/time_zone.*", "runtime/net/remote/sftp.*", "runtime/integration/*adapter.*", "runtime/integration/hub/derived.*",
           *(f"runtime/integration/{name}/*" for name in ("text", "workbook", "mapping", "canonical", "edi")),
           *(f"runtime/integration/hub/{name}/*" for name in ("inbound", "outbound", "letters")),
           *(f"runtime/record/{name}.*" for name in ("documents", "ledger", "postings", "ranges", "schema/schema_check")),
           *(f"runtime/actor/{name}.*" for name in ("actor", "draft", "draft_queries", "json", "turn", "worker"))]
SQL = re.compile(r"\W*(select|insert into|cast\(|set \w+ =)")


def lines_of(file):
    return [line for line in file.read_text(encoding="utf-8").splitlines() if line and not line.startswith("# ")]


ROWS = [re.split(" [=-]> ", line) for file in CATALOG.glob("*.txt") for line in lines_of(file)]
ENGLISH = "\n".join(row[0] for row in ROWS)
EXEMPT = [(*line.split(" ", 2), "", "")[:3] for line in lines_of(TOP / "tests/tidy/not_causes.txt")]


def is_translated(template):
    """The code joins some causes from several pieces, so a template may be the part of a row between its values."""
    core = re.sub(r"^(at '\{}': |\{}[:.] |\{})+|\{}$", "", template)
    return core in ENGLISH and (len(core) > 40 or re.search(rf"(^|\}})[':. ]*{re.escape(core)}[':. ]*($|\{{)", ENGLISH, re.M))


def is_exempt(path, message):
    is_about_settings = path.startswith("actors/") and "wrong" in message.calls and message.function.startswith(("take_", "make_"))
    if is_about_settings or SQL.match(message.template) or any(call.startswith(("log_", "ASSERT")) for call in message.calls):
        return True
    return any(fnmatch.fnmatch(path, files) and (not functions or (message.function or "-") in functions.split(","))
               and message.template.strip().startswith(start) for files, functions, start in EXEMPT)


def untranslated(path, source):
    return [f"{path} {message.function or '-'} {message.template}" for message in messages_in(source)
            if not is_translated(message.template) and not is_exempt(path, message)]


class CausesTest(unittest.TestCase):
    def test_each_cause_is_translated(self):
        missing = []
        for pattern in SOURCES:
            files = sorted(TOP.glob(pattern + "pp"))
            self.assertTrue(files, pattern)
            for file in files:
                missing += untranslated(str(file.relative_to(TOP)), file.read_text(encoding="utf-8"))
        if missing:
            self.fail("\n".join([f"Translate these texts in {CATALOG}, or list them in tests/tidy/not_causes.txt:", *missing]))

    def test_a_new_cause_is_noticed(self):
        path = "runtime/integration/hub/inbound/intake.cpp"
        source = 'void Intake::plan() {\n  park(kind, "the pallet \'" + name(a, b) + "\' is "\n "wet");\n  log_warn("a", "only logged");\n}'
        self.assertEqual(untranslated(path, source), [f"{path} plan the pallet '{{}}' is wet"])

    def test_each_translation_keeps_all_values(self):
        for english, chinese in ROWS:
            used = [int(number or place) for place, number in enumerate(re.findall(r"\{(\d?)\*?}", chinese), 1)]
            self.assertEqual(sorted(used), list(range(1, english.count("{}") + 1)), english)
            self.assertRegex(chinese, "[一-鿿]")


if __name__ == "__main__":
    unittest.main()
