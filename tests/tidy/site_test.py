"""The site that docs/site/make builds is complete and works offline, and the build rejects broken pages."""
import html.parser
import json
import pathlib
import subprocess
import tempfile
import unittest
import urllib.parse

TOP = pathlib.Path(__file__).resolve().parents[2]


def make(tree, output):
    return subprocess.run([TOP / "docs/site/make", "--tree", tree, output], capture_output=True, text=True)


class Page(html.parser.HTMLParser):
    def __init__(self, file):
        super().__init__()
        self.ids, self.references = set(), set()
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        named = dict(attrs)
        self.ids.add(named.get("id"))
        self.references.update((tag, named[name]) for name in ("href", "src") if named.get(name))


class SiteTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.site = self.place / "site"

    def small_tree(self, index, page="# Page\n"):
        files = {"CMakeLists.txt": "", "README.md": "# R\n", "CHANGELOG.md": "# C\n", "CONTRIBUTING.md": "# D\n",
                 "README.zh-CN.md": "# 概述\n",
                 "docs/README.md": f"# Index\n\n## All\n\n[r](../README.md) [c](../CHANGELOG.md) [d](../CONTRIBUTING.md) {index}\n"
                                   "[z](../README.zh-CN.md)\n",
                 "docs/page.md": page, "config/a.toml": "a = 1\n"}
        for name, text in files.items():
            (self.place / "tree" / name).parent.mkdir(parents=True, exist_ok=True)
            (self.place / "tree" / name).write_text(text, encoding="utf-8")
        return self.place / "tree"

    def search(self, index, query):
        """The pages that have all terms into which the site's own script splits the query."""
        script = (self.site / "_static/language_data.js").read_text(encoding="utf-8") + f"console.log(...splitQuery({json.dumps(query)}))"
        terms = subprocess.run(["node"], input=script, capture_output=True, encoding="utf-8", check=True).stdout.split()

        def pages_with(term):
            entries = [index[table].get(term, []) for table in ("terms", "titleterms")]
            return {index["docnames"][number] for entry in entries for number in (entry if isinstance(entry, list) else [entry])}
        return set.intersection(*map(pages_with, terms))

    def test_the_manual_is_searchable_and_needs_nothing_outside_of_the_site(self):
        made = make(TOP, self.site)
        self.assertEqual(made.returncode, 0, made.stderr)
        pages = {file: Page(file) for file in self.site.rglob("*.html")}
        for file, page in pages.items():
            for tag, reference in page.references:
                url = urllib.parse.urlsplit(urllib.parse.unquote(reference))
                if url.scheme or url.netloc:
                    self.assertEqual(tag, "a", f"{file} loads {reference}")
                    continue
                target = (file.parent / url.path).resolve() if url.path else file
                self.assertTrue(target.is_file() and target.is_relative_to(self.site), f"{file}: {reference}")
                if url.fragment:
                    self.assertIn(url.fragment, pages[target].ids, f"{file}: {reference}")
        self.assertLessEqual({image.name for image in TOP.glob("docs/**/*.svg")}, {image.name for image in self.site.glob("_images/*")})
        index = json.loads((self.site / "searchindex.js").read_text(encoding="utf-8").removeprefix("Search.setIndex(").removesuffix(")"))
        self.assertEqual(len(index["docnames"]), len(list(TOP.glob("docs/**/*.md"))) + 4)
        self.assertIn(index["docnames"].index("upgrade"), index["terms"]["rollback"] + index["titleterms"]["upgrad"])
        self.assertRegex((self.site / "zh-CN/upgrade.html").read_text(encoding="utf-8"), '<html [^>]*lang="zh-CN"')
        self.assertRegex((self.site / "upgrade.html").read_text(encoding="utf-8"), '<html [^>]*lang="en"')
        for query, page in (("回滚", "upgrade"), ("影子读", "operations-reference"), ("集群灾难恢复", "disaster-recovery"),
                            ("排空节点", "operations"), ("导入期初库存", "integration/wms"), ("脑裂", "high-availability"),
                            ("plc网关", "integration/mes")):
            found = self.search(index, query)
            self.assertIn(f"zh-CN/{page}", found, query)
            self.assertNotIn("zh-CN/service-levels", found, query)

    def test_links_that_leave_docs_become_downloads_or_paths(self):
        tree = self.small_tree("[p](page.md)",
                               "# Page\n\n[file](../config/a.toml) [examples](../config/) `[x](y)`\n\n<!-- test: run z -->\n")
        self.assertEqual(make(tree, self.site).stderr, "")
        text = (self.site / "page.html").read_text(encoding="utf-8")
        self.assertRegex(text, r'href="_downloads/\w+/a\.toml"')
        self.assertRegex(text, r"examples \(<code.*>config<.* in the repository\)")
        self.assertNotIn("test: run", text)

    def test_a_page_outside_of_the_index_and_a_broken_anchor_are_errors(self):
        made = make(self.small_tree("[gone](../README.md#gone)"), self.site)
        self.assertEqual(made.returncode, 1)
        self.assertRegex(made.stderr, "docs/page.md.*isn't included in any toctree")
        self.assertRegex(made.stderr, "#gone|'overview': 'gone'")  # The wording depends on the version of MyST.
        self.assertFalse(self.site.exists())

    def test_other_files_in_the_output_directory_are_never_deleted(self):
        tree = self.small_tree("[p](page.md)")
        self.assertIn("is not empty", make(tree, tree / "config").stderr)
        self.assertTrue((tree / "config/a.toml").exists())


if __name__ == "__main__":
    unittest.main()
