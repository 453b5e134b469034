"""Sphinx settings for docs/site/make."""
import re
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx
from sphinx.search.en import SearchEnglish

project = "Mainstay"
extensions = ["myst_parser"]
myst_heading_anchors = 6
smartquotes = False  # It would turn "--option" into a dash.
highlight_language = "text"
suppress_warnings = ["misc.highlighting_failure"]  # Examples abbreviate with "…", which is not valid JSON or TOML.

html_theme = "furo"
html_static_path = ["static"]
html_css_files = ["mainstay.css"]
html_search_scorer = str(Path(__file__).with_name("scorer.js"))
html_copy_source = False
html_show_copyright = False
html_show_search_summary = False  # Browsers do not let a local page load excerpts from other files.
html_show_sphinx = False
html_use_index = False

# Sphinx adds these libraries to every page, but neither the theme nor the search uses them.
UNUSED_SCRIPTS = ("jquery", "underscore", "_sphinx_javascript_frameworks_compat")

CHINESE = re.compile("[\u4e00-\u9fff]+")


class SearchBothLanguages(SearchEnglish):
    """Indexes each Chinese character and each pair of neighbors, so a word is found however the browser segments the query."""

    js_splitter_code = Path(__file__).with_name("splitter.js").read_text(encoding="utf-8")

    def split(self, input: str) -> list[str]:
        chinese = [run[at:at + length] for run in CHINESE.findall(input) for length in (1, 2) for at in range(len(run) - length + 1)]
        return [*super().split(CHINESE.sub(" ", input)), *chinese]


def declare_language(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Browsers choose the font by the page's language."""
    if page.startswith("zh-CN/"):
        context["language"] = "zh-CN"


def omit_unused_scripts(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    def is_used(script: Any) -> bool:
        # A script is a string in Sphinx 5, and an object with a file name since Sphinx 7.2.
        return not Path(getattr(script, "filename", script)).name.startswith(UNUSED_SCRIPTS)

    context["script_files"] = list(filter(is_used, context["script_files"]))


def delete_unused_scripts(app: Sphinx, failure: Exception | None) -> None:
    for script in Path(app.outdir).glob("_static/*.js"):
        if script.name.startswith(UNUSED_SCRIPTS):
            script.unlink()


def repair_theme(app: Sphinx, failure: Exception | None) -> None:
    """Debian's Furo expects a web server: its script imports a module, and its style sheet imports a file from the server's root."""
    static = Path(app.outdir) / "_static"
    script, module, style = static / "scripts/furo.js", static / "scripts/gumshoe-patched.js", static / "styles/furo.css"
    if failure or not module.exists():
        return
    library = module.read_text(encoding="utf-8")
    script.write_text(library + re.sub(r"^import .*", "", script.read_text(encoding="utf-8")), encoding="utf-8")
    module.unlink()
    style.write_text(re.sub(r"@import url\(/[^)]*\);", "body { margin: 0; }", style.read_text(encoding="utf-8")), encoding="utf-8")


def setup(app: Sphinx) -> None:
    app.add_search_language(SearchBothLanguages)
    app.connect("html-page-context", declare_language)
    app.connect("html-page-context", omit_unused_scripts)
    app.connect("build-finished", delete_unused_scripts)
    app.connect("build-finished", repair_theme)
