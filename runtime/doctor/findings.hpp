// What doctor finds: a pure function from evidence to findings. Each condition is one entry of a
// table; docs/doctor.md is made from it.
#pragma once

#include <concepts>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/doctor/evidence.hpp"

namespace mainstay::doctor {

enum class Severity : std::uint8_t {
  critical,  // the cluster does not serve, or data is at stake
  warning,   // the next failure, or more time, makes it critical
  note,      // works as configured, but should be known
};
std::string_view to_string(Severity severity);

// A named fact of a finding. With the condition's name and its parameters, a client can describe
// the finding in another language.
struct Param {
  Param(const char* key, json::Value fact) : name{key}, value{std::move(fact)} {}
  Param(const char* key, std::string_view text);
  Param(const char* key, const char* text) : Param{key, std::string_view{text}} {}
  Param(const char* key, bool flag) : Param{key, json::Value::boolean(flag)} {}
  Param(const char* key, std::integral auto number) : Param{key, json::Value::number(number)} {}
  Param(const char* key, double number);  // It is rounded to one decimal place.
  Param(const char* key, NodeId node);    // No node is null.
  Param(const char* key, const std::vector<std::uint64_t>& numbers);
  Param(const char* key, const std::vector<std::string>& texts);

  std::string name;
  json::Value value;
};
using Params = std::vector<Param>;
json::Value to_json(const Params& params);

// Takes what a condition found: whom it concerns, what was seen, the command that mends it.
class Found {
 public:
  struct Item {
    std::string subject, evidence, mend;
    Params params = {};
  };
  void add(std::string subject, std::string evidence, std::string mend, Params params = {}) {
    items_.push_back({std::move(subject), std::move(evidence), std::move(mend), std::move(params)});
  }
  const std::vector<Item>& items() const { return items_; }

 private:
  std::vector<Item> items_;
};

struct Condition {
  std::string_view name;  // "one-failure-from-no-quorum": stable
  Severity severity;
  std::string_view means;
  std::string_view risk;
  void (*look)(const Evidence& evidence, Found& found);
};

std::span<const Condition> rollback_conditions();
std::span<const Condition> cluster_conditions();
std::span<const Condition> setup_conditions();
std::span<const Condition> zone_conditions();
std::span<const Condition> node_conditions();
std::span<const Condition> overload_conditions();
std::span<const Condition> time_conditions();
std::span<const Condition> flow_conditions();
std::span<const Condition> service_conditions();
std::span<const Condition> work_conditions();
std::span<const Condition> backup_conditions();
std::span<const Condition> region_conditions();
std::span<const Condition> token_conditions();
std::span<const Condition> alert_conditions();
std::span<const Condition> sight_conditions();
// Every condition, in the order in which findings are listed. The tool adds those of a host.
std::vector<const Condition*> catalogue(std::span<const Condition> host = {});

// The section of the manual that explains how to respond, such as "docs/runbooks.md#mainstaydown".
std::string runbook_of(std::string_view condition);
// The same for one finding, whose parameters may select a more specific section.
std::string runbook_of(std::string_view condition, const json::Value& params);

struct Finding {
  const Condition* condition = nullptr;
  std::string subject, evidence, mend;
  Params params = {};
};

// Checks the evidence for each of these conditions. The worst finding comes first.
std::vector<Finding> find_problems(const Evidence& evidence,
                                   const std::vector<const Condition*>& conditions);

}  // namespace mainstay::doctor
