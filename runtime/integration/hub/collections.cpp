#include "runtime/integration/hub/collections.hpp"

#include <algorithm>

namespace mainstay::integration {

namespace {

// Builds the declaration of a hub collection. `indexes` is a space-separated list of the top-level
// fields to index.
DeclaredCollection own(const char* name, std::string_view what, std::string_view indexes) {
  std::string text = R"({"description":")";
  text.append(what).append(R"(","indexes":[)");
  while (!indexes.empty()) {
    const std::size_t end = std::min(indexes.find(' '), indexes.size());
    const std::string index{indexes.substr(0, end)};
    text.append(R"({"name":")").append(index);
    text.append(R"(","pointer":"/)").append(index).append("\"}");
    indexes.remove_prefix(std::min(end + 1, indexes.size()));
    if (!indexes.empty()) text += ',';
  }
  return {name, text + "]}"};
}

}  // namespace

const std::vector<DeclaredCollection>& hub_collections() {
  // A row has the field `open` only while it needs action. The index on that field therefore stays
  // small, however many finished rows there are.
  static const std::vector<DeclaredCollection> collections = {
      own(hub::adapters, "Adapters: where each runs", ""),
      own(hub::nodes, "Which adapters each node could run", ""),
      own(hub::positions, "How far each source and each feed is read", ""),
      own(hub::inbox, "What came in, and which records it made", "subject trace"),
      own(hub::states, "The last state of what has no versions of its own", ""),
      own(hub::effects, "What shall happen outside, and its receipt", "open subject trace state"),
      own(hub::letters, "Messages and effects that somebody must look at",
          "open subject trace adapter"),
      own(hub::commands, "Commands to adapters: backfill, reconcile, replay", "open"),
      own(hub::fingerprints, "The shape of each adapter's messages", ""),
      own(hub::reconciliations, "How far the records agree with each counterpart", ""),
      own(hub::discrepancies, "Differences between records and counterparts", "open"),
      own(hub::paths, "The last heartbeat that came through each path of an adapter", ""),
      own(hub::numbers, "Numbers that are counted up, as partners want them", ""),
      own(hub::references, "Which records name a number in a list, where no index finds it", ""),
      own(hub::removals, "How new the removal of a record was, for messages that come late", ""),
  };
  return collections;
}

}  // namespace mainstay::integration
