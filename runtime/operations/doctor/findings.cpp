#include "runtime/operations/doctor/findings.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

namespace mainstay::doctor {

Param::Param(const char* key, std::string_view text)
    : Param{key, json::Value::string(std::string{text})} {}

Param::Param(const char* key, double number) : name{key} {
  if (std::isfinite(number))
    value = json::Value::number(fmt::format("{}", std::round(number * 10) / 10));
}

Param::Param(const char* key, NodeId node)
    : Param{key, node ? json::Value::number(node.value) : json::Value{}} {}

Param::Param(const char* key, const std::vector<std::uint64_t>& numbers)
    : Param{key, json::Value::array()} {
  for (const std::uint64_t number : numbers) value.items().push_back(json::Value::number(number));
}

Param::Param(const char* key, const std::vector<std::string>& texts)
    : Param{key, json::Value::array()} {
  for (const std::string& text : texts) value.items().push_back(json::Value::string(text));
}

json::Value to_json(const Params& params) {
  json::Value object = json::Value::object();
  for (const Param& param : params) object.set(param.name, param.value);
  return object;
}

std::string_view to_string(Severity severity) {
  return severity_names.at(static_cast<std::size_t>(severity));
}

std::vector<const Condition*> catalogue(std::span<const Condition> host) {
  std::vector<const Condition*> all;
  for (const auto part :
       {rollback_conditions(), cluster_conditions(), setup_conditions(), zone_conditions(),
        node_conditions(), overload_conditions(), time_conditions(), host, flow_conditions(),
        service_conditions(), work_conditions(), backup_conditions(), region_conditions(),
        token_conditions(), alert_conditions(), visibility_conditions()})
    for (const Condition& condition : part) all.push_back(&condition);
  return all;
}

std::vector<Finding> find_problems(const Evidence& evidence,
                                   const std::vector<const Condition*>& conditions) {
  std::vector<Finding> findings;
  for (const Condition* condition : conditions) {
    Found found;
    condition->detect(evidence, found);
    for (const Found::Item& item : found.items())
      findings.push_back({condition, item.subject, item.evidence, item.mend, item.params});
  }
  std::stable_sort(findings.begin(), findings.end(), [](const Finding& a, const Finding& b) {
    return a.condition->severity < b.condition->severity;
  });
  return findings;
}

}  // namespace mainstay::doctor
