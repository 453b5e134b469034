#include "runtime/integration/hub/reconcile/repair_plan.hpp"

#include <fmt/format.h>

namespace mainstay::integration {

namespace {

constexpr std::size_t repairs_listed_max = 1000;

// Returns the code and the description of the repair.
std::pair<const char*, std::string> planned_repair(const Difference& difference) {
  if (difference.kind == DifferenceKind::missing_here && !difference.id.empty())
    return {
        "repair_read_again",
        "read " + difference.id + " again from the external system, if the adapter has a source"};
  if (difference.kind == DifferenceKind::missing_there)
    return {"repair_send_again",
            "send the record's last outbound operation again, unless the external system has "
            "already received it"};
  if (difference.kind == DifferenceKind::differs)
    return {"repair_send_if_idempotent",
            "send the record's last outbound operation again, if it has one and the external "
            "system drops duplicates"};
  return {"repair_impossible", "leave it open, because it cannot be repaired automatically"};
}

}  // namespace

void RepairPlan::add(const DiscrepancyRow& discrepancy) {
  using json::Value;
  const Difference& difference = discrepancy.difference;
  if (discrepancy.state != "open" || (!key_.empty() && difference.key != key_)) return;
  if (++count_ > repairs_listed_max) return;
  const auto [code, repair] = planned_repair(difference);
  const std::string kind{to_string(difference.kind)};
  items_.push_back({code,
                    {{"name", Value::string(discrepancy.name)},
                     {"key", Value::string(difference.key)},
                     {"kind", Value::string(kind)},
                     {"id", Value::string(difference.id)}},
                    fmt::format("{} {} ({}): {}", discrepancy.name, difference.key, kind, repair)});
}

cluster::CodedText RepairPlan::summary() const {
  return {"repair",
          {{"adapter", json::Value::string(adapter_)}, {"count", json::Value::number(count_)}},
          count_ == 0 ? "repair nothing, because adapter " + adapter_ +
                            " has no open discrepancy that matches"
                      : fmt::format("try to repair {} open {} of adapter {}", count_,
                                    count_ == 1 ? "discrepancy" : "discrepancies", adapter_)};
}

std::string RepairPlan::text() const {
  std::string lines = summary().text + (items_.empty() ? "" : ":");
  for (const cluster::CodedText& item : items_) lines += "\n  " + item.text;
  if (count_ > items_.size()) lines += fmt::format("\n  and {} more", count_ - items_.size());
  return lines;
}

}  // namespace mainstay::integration
