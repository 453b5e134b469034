// Describes what a repair would do with each discrepancy, for a dry run. It mirrors the decisions
// of Reconciler::repair(), and does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"

namespace mainstay::integration {

class RepairPlan {
 public:
  // `key` selects one discrepancy, and "" selects all.
  RepairPlan(std::string adapter, std::string key)
      : adapter_{std::move(adapter)}, key_{std::move(key)} {}

  // Adds a discrepancy to the plan, unless it is not open or not selected.
  void add(const DiscrepancyRow& discrepancy);

  cluster::CodedText summary() const;
  // Returns the planned repairs, limited to the first 1,000.
  const std::vector<cluster::CodedText>& items() const { return items_; }
  // Returns the summary, followed by one line for each item.
  std::string text() const;

 private:
  std::string adapter_, key_;
  std::size_t count_ = 0;
  std::vector<cluster::CodedText> items_;
};

}  // namespace mainstay::integration
