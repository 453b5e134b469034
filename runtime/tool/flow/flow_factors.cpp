#include "runtime/tool/flow/flow_factors.hpp"

#include "runtime/net/http/target.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// Lists the unit conversion factors that the item `key` had earlier. If `mistyped` names one of
// these factors, that factor is deleted first.
Result<int> show_factors(Run& run, const std::string& key, const std::string& mistyped) {
  const std::string target = "/v1/items/" + http::percent_encode(key) + "/factors";
  if (!mistyped.empty() && !run.plan)
    TRY(send_write(run,
                   {http::Method::remove, target + "/" + http::percent_encode(mistyped), "", ""}));
  TRY_ASSIGN(const json::Value factors, run.get(target));
  if (!mistyped.empty() && run.plan)
    return print_plan(run, "drop the factor " + mistyped + " of " + key);
  return print_rows(run, items_at(factors, "replaced"),
                    {{"UNIT", "unit"}, {"QUANTITY", "quantity"}, {"OF", "of"}, {"UNTIL", "until"}});
}

}  // namespace

void add_flow_factors_command(CLI::App& flow, Run& run) {
  const auto key = std::make_shared<std::string>(), mistyped = std::make_shared<std::string>();
  CLI::App* command =
      flow.add_subcommand("factors", "List the conversion factors that an item had earlier.");
  command->add_option("key", *key, "Key of the item, such as `erp/BOLT`.")->required();
  command->add_option("--drop", *mistyped,
                      "Permanently forget a mistyped factor, such as `BX=120`.");
  add_plan(run, command);
  on(run, command, [&run, key, mistyped] { return show_factors(run, *key, *mistyped); });
}

}  // namespace mainstay::tool
