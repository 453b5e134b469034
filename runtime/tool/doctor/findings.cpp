#include "runtime/tool/doctor/findings.hpp"

#include <fmt/format.h>

namespace mainstay::tool::doctor {

std::vector<const Condition*> conditions() {
  return catalogue(host_conditions());
}

std::vector<Finding> examine(const Evidence& evidence) {
  return find_problems(evidence, conditions());
}

std::string conditions_document() {
  std::string text =
      "# Diagnostics reference\n\n`mainstay doctor` checks the cluster for the conditions on this "
      "page. For each problem, it prints the evidence, the risk and a fix.\nIf the cluster is "
      "healthy, it says so at a terminal, and prints nothing in a script. To also check the files "
      "of a node, run it on that node's "
      "host:\n\n```sh\nsudo mainstay doctor --config /etc/mainstay/mainstayd.toml\n```\n\nFor all "
      "options, see [`mainstay doctor`](tool.md#mainstay-doctor). To start from a symptom, see "
      "[Troubleshooting](troubleshooting.md).\n\n## Severities\n\n| Severity | Meaning "
      "|\n|---|---|\n| critical | The cluster or a node is not serving requests, or data is at "
      "risk. |\n| warning | The problem can become critical over time or after one more failure. "
      "|\n| note | The cluster works as configured, but you should know about the condition. "
      "|\n\n## Conditions\n\nCondition names are stable, so scripts can use them. The "
      "[Glossary](glossary.md) explains the terms.\n\n| Condition | Severity | Meaning | Risk "
      "|\n|---|---|---|---|\n";
  for (const Condition* condition : conditions())
    text += fmt::format("| `{}` | {} | {} | {} |\n", condition->name,
                        to_string(condition->severity), condition->means, condition->risk);
  return text;
}

}  // namespace mainstay::tool::doctor
