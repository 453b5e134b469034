"""Compiles the console's Chinese wording of the findings into the node: embed_findings.py chinese.ts chinese_findings.cpp"""
import ast
import json
import pathlib
import re
import sys

table = re.search(r"^export const findings\b.*? = (\{.*?^\});", pathlib.Path(sys.argv[1]).read_text(encoding="utf-8"), re.M | re.S)
if not table:
    sys.exit(f"{sys.argv[1]} has no table 'findings'")
findings: dict[str, list[str]] = ast.literal_eval(re.sub(r"(?m)^ *//.*", "", table[1]))
rows = "".join("      {" + json.dumps([code, *texts], ensure_ascii=False)[1:-1] + "},\n" for code, texts in findings.items())
pathlib.Path(sys.argv[2]).write_text(f"""// Made by config/cmake/embed_findings.py.
#include "runtime/operations/alerts/message.hpp"

namespace mainstay::alerts {{

std::span<const ChineseFinding> chinese_findings() {{
  static constexpr ChineseFinding rows[] = {{
{rows}  }};
  return rows;
}}

}}  // namespace mainstay::alerts
""", encoding="utf-8")
