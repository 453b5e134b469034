#include "runtime/lab/torture/recovery.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"

namespace mainstay::torture {

namespace {

// Returns true if `view` comes from a leader that reports `takes_part` for every member. That field
// means that the member is a voter that responds, has caught up and is not draining.
bool replicates_to_all(const json::Value& view) {
  const json::Value* members = view.find("members");
  if (json::text_of(view, "role") != "leader" || members == nullptr) return false;
  return std::ranges::all_of(members->items(), [](const json::Value& member) {
    return json::flag_at(member, "takes_part");
  });
}

}  // namespace

bool Recovery::is_complete(const std::vector<json::Value>& views) {
  const auto leader = std::ranges::find_if(views, replicates_to_all);
  const auto follows = [&leader](const json::Value& view) {
    return json::number_at(view, "term") == json::number_at(*leader, "term");
  };
  // If no leader replicates to all members, or a node is in another term than the leader, the
  // cluster has not recovered. A later call then takes a fresh commit index as the target.
  if (leader == views.end() || !std::ranges::all_of(views, follows)) {
    target_index_.reset();
    return false;
  }
  const std::uint64_t target = target_index_.value_or(json::number_at(*leader, "commit"));
  target_index_ = target;
  return std::ranges::all_of(views, [target](const json::Value& view) {
    return json::number_at(view, "applied") >= target;
  });
}

}  // namespace mainstay::torture
