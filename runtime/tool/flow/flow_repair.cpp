#include "runtime/tool/flow/flow_repair.hpp"

#include "runtime/integration/hub/reconcile/repair_plan.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::tool {

Result<int> print_repair_plan(Run& run, const std::string& adapter, const std::string& name,
                              const std::string& key) {
  std::string target = "/v1/adapters/" + http::percent_encode(adapter) + "/discrepancies";
  if (!name.empty()) target += "?name=" + http::percent_encode(name);
  integration::RepairPlan plan{adapter, key};
  TRY(each_item(run, target, "discrepancies", "", [&plan](const json::Value& item) {
    if (const auto row = integration::discrepancy_row(item)) plan.add(*row);
    return true;
  }));
  return print_plan(run, plan.text());
}

}  // namespace mainstay::tool
