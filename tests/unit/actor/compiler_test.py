"""The compiler rejects wrong uses of typed actors, and each write of untyped ones that could be lost. The argument names the compiler."""
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

COMPILER = sys.argv.pop(1)
START = """#include "runtime/actor/typed.hpp"
using namespace mainstay::actor;
using mainstay::json::Array, mainstay::json::Value;
void sort(Array&);
struct Goods { int count; };
bool inspect(auto& f, Goods& x) { return f.object(x).fields(f.field("count", x.count)); }
constexpr Method<Goods, int> hold{"a", "hold"};
constexpr Method<Answer<Goods>> hear{"a", "hear"};
"""


def compile_lines(lines):
    """Compiles each line in a function of its own. Returns whether that succeeds, and the lines that the compiler's messages name."""
    functions = [f"void f{at}(KindOf<Goods>& kind, TurnOf<Goods>& turn, Turn& plain) {{ {line} }}\n" for at, line in enumerate(lines)]
    with tempfile.TemporaryDirectory() as place:
        (source := pathlib.Path(place, "use.cpp")).write_text(START + "".join(functions))
        done = subprocess.run([COMPILER, "-std=c++23", "-fsyntax-only", "-isystem", ".", source], capture_output=True, text=True)
    named = {int(number) - 1 - START.count("\n") for number in re.findall(r"use\.cpp:(\d+):", done.stderr)}
    return done.returncode == 0, [line for at, line in enumerate(lines) if at in named]


class CompilerTest(unittest.TestCase):
    def test_a_write_that_could_be_lost_does_not_compile(self):
        lost = ['plain.state.at("a").set("b", 1);', 'plain.state.at("a").at("b") = 1;', 'plain.state.at("a").erase("b");',
                'plain.state.at("a").items().push_back(Json(1));', 'plain.get("c", "k").set("b", 1);',
                'for (auto& one : plain.state.at("a").items()) one.set("b", Json(1));', 'plain.state.at("a").items()[0] = Json(1);',
                'for (Value& one : plain.get("c", "k").at("a").items()) one = {};', 'plain.state.at("a").find("b")->erase("c");',
                'for (auto& [name, one] : plain.state.at("a").members()) one = {};', 'sort(plain.state.at("a").items());',
                'plain.body.at("a").set("b", 1);', 'plain.body.at("a") = 1;', 'plain.settings.at("a").erase("b");',
                'sort(plain.body.at("a").items());', 'Value* found = plain.body.at("a").find("b");',
                'Value* found = plain.state.find("a");', 'Value& found = *plain.state.find("a")->find("b");',
                'Array& all = plain.state.find("a")->items();', 'auto copy = *plain.state.find("a");',
                'auto all = plain.state.find("a")->items();']
        self.assertEqual(compile_lines(lost), (False, lost))

    def test_reads_and_writes_that_take_effect_compile_without_a_warning(self):
        right = ['for (auto& one : plain.state.at("a").at("b").items()) plain.reply(one);', 'plain.state.find("a")->set("b", Json(1));',
                 'auto copy = plain.state.at("a"); copy.set("b", 1); copy = 2; sort(copy.items());',
                 'auto all = plain.body.at("a").items(); all = Array{};', 'const Value* found = plain.body.at("a").find("b");',
                 'plain.log(plain.state.at("a").text()); plain.state.at("a").integer("b");',
                 'if (const auto* found = plain.state.find("a")) plain.reply(*found);', 'Json copy = *plain.state.find("a");',
                 'Value copy = *plain.state.find("a"); Array all = plain.state.find("a")->items();',
                 'for (auto& [name, one] : plain.state.find("a")->members()) one = Json(name);',
                 '*plain.state.find("a") = {{"b", *plain.state.find("c")}}; *plain.state.find("a") = *plain.state.find("c");',
                 'plain.reply(*plain.state.find("a") == plain.body && plain.body == *plain.state.find("b"));']
        self.assertEqual(compile_lines(right), (True, []))

    def test_a_wrong_type_does_not_compile(self):
        wrong = ['turn.send(hold, "A", "text");', 'turn.send(hold, "A");', 'turn.send(hold, "A", {1}, hear);', "turn.set_timer(hold, 1s);",
                 'turn.set_timer(hold / "1", 1s, "text");', "turn.reply(1);", "struct Plain {}; to_json(Plain{});",
                 "kind.on(hold, [](TurnOf<Goods>&, const Goods&) {});", "kind.on(hold, [](TurnOf<Goods>&, int) { return 1; });"]
        right = ['turn.send(hold, "A", {.count = 1});', "kind.on(hold, [](auto&, Goods goods) { return goods.count; });"]
        self.assertEqual(compile_lines(wrong + right), (False, wrong))


if __name__ == "__main__":
    unittest.main()
