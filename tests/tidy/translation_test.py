"""Each Chinese page has the blocks of its English page in the same order, with the same commands, figures and links."""
import dataclasses
import decimal
import functools
import os
import pathlib
import re
import tempfile
import unittest
import urllib.parse

from markdown_it import MarkdownIt

TOP = pathlib.Path(__file__).resolve().parents[2]
CONTAINERS = {"bullet_list": "list", "ordered_list": "numbered list", "blockquote": "quote", "table": "table"}
LEAVES = {"p": "paragraph", "th": "column heading", "td": "cell"}


def chinese_name(english):
    return english.replace("docs/", "docs/zh-CN/", 1) if english.startswith("docs/") else english.replace(".md", ".zh-CN.md")


def english_name(name):
    return name.replace(".zh-CN", "").replace("/zh-CN", "")


@dataclasses.dataclass
class Block:
    line: int
    kind: str
    text: str
    spans: list


@functools.cache
def blocks_of(file):
    """The headings, paragraphs, cells and code blocks. HTML comments are left out: they instruct the tests, which run only English."""
    blocks, around, line, marker = [], [], 1, ""
    tokens = MarkdownIt().enable("table").parse(file.read_text(encoding="utf-8"))
    for before, token in zip([None, *tokens], tokens):
        line = token.map[0] + 1 if token.map else line
        container = CONTAINERS.get(token.type.rpartition("_")[0])
        if container:
            around = [*around, container] if token.nesting > 0 else around[:-1]
        elif token.type in ("list_item_open", "tr_open"):
            marker = "new row" if token.type == "tr_open" else f"item {token.info}".strip()
        elif token.type in ("inline", "fence", "code_block"):
            leaf = LEAVES.get(before.tag, f"heading {before.tag}") if token.type == "inline" else f"code {token.info}".strip()
            blocks.append(Block(line, " > ".join(filter(None, [*around, marker, leaf])), token.content, token.children or []))
            marker = ""
    return blocks


def anchors_of(file):
    return [re.sub(r"[^\w -]", "", block.text.lower()).replace(" ", "-") for block in blocks_of(file) if block.kind.startswith("heading")]


def figures_of(block):
    """Chinese counts in units of 10,000, so "3.6 million" and "360 万" are the same figure."""
    prose = " ".join(span.content for span in block.spans if span.type == "text")
    factors = {"million": 10 ** 6, "万": 10 ** 4}
    return {f"{(decimal.Decimal(number.replace(',', '')) * factors[unit]).normalize():,f}" if unit else number
            for number, unit in re.findall(r"(\d+(?:[.,]\d+)*)(?: +(million|万))?", prose)}


class Comparison:
    def __init__(self, tree, translated):
        self.tree, self.translated = tree, translated

    def target_of(self, page, address):
        """The file and anchor that a link opens."""
        path, _, anchor = urllib.parse.unquote(address).partition("#")
        if ":" in path:
            return path, anchor
        return os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page, anchor

    def in_chinese(self, name, anchor):
        """The same heading in the Chinese page, if there is one."""
        if name not in self.translated:
            return name, anchor
        headings = dict(zip(anchors_of(self.tree / name), anchors_of(self.tree / chinese_name(name))))
        return chinese_name(name), headings.get(anchor, anchor)

    def facts_of(self, page, block):
        """What a translation must keep. The links of an English page are given as the Chinese page must have them."""
        if not block.spans:
            return {f"line {number} of the code, `{line}`" for number, line in enumerate(block.text.splitlines(), 1)}
        facts = {f"`{span.content}`" for span in block.spans if span.type == "code_inline"}
        facts |= {"bold text (in Chinese, put a space after `。**`)" for span in block.spans if span.type == "strong_open"}
        for span in block.spans:
            if span.type in ("link_open", "image"):
                target = self.target_of(page, span.attrGet("href") or span.attrGet("src"))
                facts.add("a link to " + "#".join(filter(None, self.in_chinese(*target) if page in self.translated else target)))
        return facts

    def language_lines(self, english, chinese):
        def path(source, target):
            return os.path.relpath(self.tree / target, (self.tree / source).parent)
        wanted = {english: f"English | [简体中文]({path(english, chinese)})", chinese: f"[English]({path(chinese, english)}) | 简体中文"}
        for page, line in wanted.items():
            if [block.text for block in blocks_of(self.tree / page)[1:2]] != [line]:
                yield f"{page}: the line below the title must be: {line}"

    def differences(self, english):
        chinese = chinese_name(english)
        yield from self.language_lines(english, chinese)
        end = Block(0, "the end of the page", "", [])
        for original, translation in zip(*([*blocks_of(self.tree / page)[2:], end] for page in (english, chinese))):
            here, there = (f"{page}:{block.line}".removesuffix(":0") for page, block in ((chinese, translation), (english, original)))
            if original.kind != translation.kind:
                yield f"{here} has '{translation.kind}' where {there} has '{original.kind}'. The rest of the page was not compared."
                return
            wanted, found = self.facts_of(english, original), self.facts_of(chinese, translation)
            # English spells out small numbers, so Chinese may have more figures.
            wanted |= {f"the figure {figure}" for figure in figures_of(original) - figures_of(translation)}
            yield from (f"{here} lacks {fact}, which {there} has" for fact in sorted(wanted - found))
            yield from (f"{here} has {fact}, which {there} lacks" for fact in sorted(found - wanted))


class TranslationTest(unittest.TestCase):
    ENGLISH = ("# A\n\nEnglish | [简体中文](zh-CN/a.md)\n\n## Stop\n\n1. **Wait.** Run `stop` for 3.6 million [writes](#stop).\n"
               "2. Check:\n\n   <!-- test: retry -->\n   ```console\n   $ status\n   ```\n\n| X | Y |\n|---|---|\n| [b](b.md) | z |\n")
    CHINESE = ("# 甲\n\n[English](../a.md) | 简体中文\n\n## 停止\n\n1. **等待。** 360 万次[写入](#停止)后运行 `stop`。\n"
               "2. 检查：\n\n   ```console\n   $ status\n   ```\n\n| 子 | 丑 |\n|---|---|\n| [乙](../b.md) | 寅 |\n")

    def differences(self, chinese):
        tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (tree / "docs/zh-CN").mkdir(parents=True)
        (tree / "docs/a.md").write_text(self.ENGLISH, encoding="utf-8")
        (tree / "docs/zh-CN/a.md").write_text(chinese, encoding="utf-8")
        return "\n".join(Comparison(tree, ["docs/a.md"]).differences("docs/a.md"))

    def test_both_languages_agree(self):
        pages = {english_name(file.relative_to(TOP).as_posix())
                 for pattern in ("*.zh-CN.md", "config/examples/*/*.zh-CN.md", "docs/zh-CN/**/*.md") for file in TOP.glob(pattern)}
        self.assertIn("docs/operations.md", pages)
        found = [difference for page in sorted(pages) for difference in Comparison(TOP, pages).differences(page)]
        if found:
            self.fail("\n".join(["Change both languages together:", *found]))

    def test_each_kind_of_difference_is_reported(self):
        self.assertEqual("", self.differences(self.CHINESE))
        for old, new, message in (
                ("$ status", "$ state", "docs/zh-CN/a.md:10 lacks line 1 of the code, `$ status`, which docs/a.md:11 has"),
                ("`stop`", "`halt`", "has `halt`, which docs/a.md:7 lacks"),
                ("360 万", "36 万", "lacks the figure 3,600,000"),
                ("(#停止)", "(../a.md#stop)", "lacks a link to docs/zh-CN/a.md#停止"),
                ("../b.md", "../c.md", "lacks a link to docs/b.md"),
                ("。** 360", "。**360", "lacks bold text"),
                ("## 停止", "### 停止", "has 'heading h3' where docs/a.md:5 has 'heading h2'"),
                ("2. 检查", "- 检查", "has 'list > item > paragraph'"),
                ("| [乙](../b.md) | 寅 |\n", "", "has 'the end of the page' where docs/a.md:17 has 'table > new row > cell'"),
                ("寅 |\n", "寅 |\n\n多余。\n", "has 'paragraph' where docs/a.md has 'the end of the page'"),
                ("[English](../a.md)", "English", "the line below the title must be: [English](../a.md) | 简体中文")):
            with self.subTest(message):
                self.assertIn(message, self.differences(self.CHINESE.replace(old, new)))


if __name__ == "__main__":
    unittest.main()
