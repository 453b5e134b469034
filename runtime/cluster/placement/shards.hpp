// Names the shards of durable actors. The actors of one definition are divided among up to six
// shards, and each shard is assigned to a node like a service. The first shard has the name of the
// definition, and the others append their number: order, order.1, order.2.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::placement {

inline constexpr std::uint32_t shards_max = 6;
// The kind of service that runs durable actors.
inline constexpr const char* actor_kind = "actor";
// Actor definitions are in this subdirectory of services.directory. Release 0.6 does not read it,
// so they cannot fail that release's configuration check during a rollback.
inline constexpr const char* actors_subdirectory = "actors";

inline std::string shard_name(const std::string& definition, std::uint32_t shard) {
  return shard == 0 ? definition : definition + "." + std::to_string(shard);
}

// Returns the name of the definition to which a service or a shard belongs. For example, both
// "order" and "order.2" give "order".
inline std::string definition_name(std::string_view name) {
  const bool is_shard =
      name.size() > 2 && name[name.size() - 2] == '.' && name.back() >= '1' && name.back() <= '9';
  return std::string{is_shard ? name.substr(0, name.size() - 2) : name};
}

// Returns the number of shards in the node's copy of the definition, or 0 if the node does not have
// it.
inline std::uint32_t shard_count(const Node& node, std::string_view definition) {
  return static_cast<std::uint32_t>(std::ranges::count_if(
      node.candidates,
      [definition](const Candidate& one) { return definition_name(one.name) == definition; }));
}

}  // namespace mainstay::placement
