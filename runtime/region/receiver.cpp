#include "runtime/region/receiver.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/json_members.hpp"
#include "runtime/placement/region_role.hpp"
#include "runtime/placement/rows.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::region {

namespace {

// The standby assigns its adapters and services to nodes too, although it does not start them.
void add_duties(const record::StateReader& view, const placement::Tables& tables,
                const placement::Node& node, Duties& duties) {
  for (const placement::Candidate& one : node.candidates) {
    const json::Value placed =
        record::find_value(view, tables.placed, one.name).value_or(json::Value::object());
    const std::uint64_t assigned = one.everywhere ? 0 : json::number_at(placed, "node");
    if (!placement::runs_in_both_regions(one.kind) && !json::flag_at(placed, "paused") &&
        (assigned == 0 || assigned == node.node))
      duties.insert(fmt::format("{} {}", tables.one, one.name));
  }
}

}  // namespace

Duties duties_of(const record::StateReader& view,
                 const std::function<bool(std::uint64_t node)>& is_alive) {
  // Earlier rows came with the backup, and describe the nodes of another cluster.
  const record::Revision restored = record::last_restore(view.counters().revision);
  Duties duties;
  for (const placement::Tables& tables : {placement::adapters, placement::services})
    view.scan_records(tables.nodes, "", "", [&](std::string_view, const record::Record& row) {
      if (row.tombstone || row.revision < restored) return true;
      const auto node =
          placement::node_of(tables, json::parse(row.value.view()).value_or(json::Value{}));
      if (node && (!is_alive || is_alive(node->node))) add_duties(view, tables, *node, duties);
      return true;
    });
  return duties;
}

std::optional<Fault> check_receiver(const record::StateReader& view, const record::Pairing& pairing,
                                    const Move& move) {
  if (!move.is_receiver_current) return Fault{Cause::outdated};
  std::optional<Duties> offered = read_report(view, pairing).peer_duties;
  if (!move.has_default_home || !offered) return std::nullopt;
  Duties needed = duties_of(view);
  if (move.to == pairing.self) needed.swap(*offered);
  std::vector<std::string> missing;
  std::ranges::set_difference(needed, *offered, std::back_inserter(missing));
  if (missing.empty()) return std::nullopt;
  return Fault{
      Cause::definitions_missing,
      fmt::format("region {} cannot run {}", pairing.name_of(move.to), fmt::join(missing, ", "))};
}

}  // namespace mainstay::region
