// Turns evidence into the findings of `mainstay doctor`, without any I/O. A Condition is one check,
// and is defined as an entry in a table. docs/doctor.md is generated from these tables.
#pragma once

#include <array>
#include <concepts>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/operations/doctor/evidence.hpp"

namespace mainstay::doctor {

enum class Severity : std::uint8_t {
  critical,  // The cluster does not serve requests, or data is at risk.
  warning,   // Another failure, or the passing of time, would make it critical.
  note,      // The cluster works as configured, but the operator should know.
};
inline constexpr std::array<std::string_view, 3> severity_names{"critical", "warning", "note"};
std::string_view to_string(Severity severity);

// A named fact of a finding. With the condition's name and its parameters, a client can describe
// the finding in another language.
struct Param {
  Param(const char* key, json::Value fact) : name{key}, value{std::move(fact)} {}
  Param(const char* key, std::string_view text);
  Param(const char* key, const char* text) : Param{key, std::string_view{text}} {}
  Param(const char* key, bool flag) : Param{key, json::Value::boolean(flag)} {}
  Param(const char* key, std::integral auto number) : Param{key, json::Value::number(number)} {}
  Param(const char* key, double number);  // The number is rounded to one decimal place.
  Param(const char* key, NodeId node);    // An unset ID becomes null.
  Param(const char* key, const std::vector<std::uint64_t>& numbers);
  Param(const char* key, const std::vector<std::string>& texts);

  std::string name;
  json::Value value;
};
using Params = std::vector<Param>;
json::Value to_json(const Params& params);

// Collects the findings of one condition. `subject` is the affected component, `evidence` describes
// the observation, and `mend` is the advice or command that fixes the problem.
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
  std::string_view name;  // A stable identifier, such as "one-failure-from-no-quorum".
  Severity severity;
  // `means` says what a finding of this condition means, and `risk` states its consequences.
  std::string_view means;
  std::string_view risk;
  void (*detect)(const Evidence& evidence, Found& found);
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
std::span<const Condition> visibility_conditions();
// Returns every condition, in the order in which findings are listed. The tool passes its checks of
// the local host as `host`.
std::vector<const Condition*> catalogue(std::span<const Condition> host = {});

struct Finding {
  const Condition* condition = nullptr;
  std::string subject, evidence, mend;
  Params params = {};
};

// Checks the evidence for each of these conditions. The worst finding comes first.
std::vector<Finding> find_problems(const Evidence& evidence,
                                   const std::vector<const Condition*>& conditions);

}  // namespace mainstay::doctor
