#include "runtime/integration/hub/collections.hpp"

#include <algorithm>

namespace mainstay::integration {

namespace {

// Builds the declaration of a hub collection. `indexes` is a space-separated list of the fields to
// index. The index of a nested field, such as "source/key", is named after its top-level field.
DeclaredCollection hub_declaration(const char* name, std::string_view what,
                                   std::string_view indexes) {
  std::string text = R"({"description":")";
  text.append(what).append(R"(","indexes":[)");
  while (!indexes.empty()) {
    const std::size_t end = std::min(indexes.find(' '), indexes.size());
    const std::string index{indexes.substr(0, end)};
    text.append(R"({"name":")").append(index.substr(0, index.find('/')));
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
      hub_declaration(hub::adapters, "Adapters: where each runs", ""),
      hub_declaration(hub::nodes, "Which adapters each node could run", ""),
      hub_declaration(hub::positions, "How far each source and each feed is read", ""),
      hub_declaration(hub::inbox, "What came in, and which records it made", "subject trace"),
      hub_declaration(hub::states, "The last state of what has no versions of its own", ""),
      hub_declaration(hub::effects, "What shall happen outside, and its receipt",
                      "open subject trace state source/key"),
      hub_declaration(hub::letters, "Messages and effects that somebody must look at",
                      "open subject trace adapter"),
      hub_declaration(hub::commands, "Commands to adapters: backfill, reconcile, replay", "open"),
      hub_declaration(hub::fingerprints, "The shape of each adapter's messages", ""),
      hub_declaration(hub::reconciliations, "How far the records agree with each counterpart", ""),
      hub_declaration(hub::discrepancies, "Differences between records and counterparts", "open"),
      hub_declaration(hub::paths, "The last heartbeat that came through each path of an adapter",
                      ""),
      hub_declaration(hub::numbers, "Numbers that are counted up, as partners want them", ""),
      hub_declaration(hub::references,
                      "Which records name a number in a list, where no index finds it", ""),
      hub_declaration(hub::removals,
                      "How new the removal of a record was, for messages that come late", ""),
  };
  return collections;
}

}  // namespace mainstay::integration
