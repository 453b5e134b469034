"""Makes what `mainstay metrics` prints part of the tool: embed_monitoring.py alerts.yaml dashboard.json monitoring.cpp"""
import json
import pathlib
import sys

import yaml

alerts, dashboard = (pathlib.Path(path).read_text(encoding="utf-8") for path in sys.argv[1:3])
json.loads(dashboard)  # a mistake ends the build
as_json = json.dumps(yaml.safe_load(alerts), ensure_ascii=False) + "\n"
documents = {"alerts_yaml": alerts, "alerts_json": as_json, "dashboard_json": dashboard}
functions = "\n".join(f"""std::string_view {name}() {{
  return R"embedded({text})embedded";
}}
""" for name, text in documents.items())
pathlib.Path(sys.argv[3]).write_text(f"""// Made from config/metrics by config/cmake/embed_monitoring.py.
#include "runtime/tool/cluster/monitoring.hpp"

namespace mainstay::tool {{

{functions}
}}  // namespace mainstay::tool
""", encoding="utf-8")
