#include "runtime/tool/cluster/status_tree.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

Row branch_row(const json::Value& actor, const std::string& indent) {
  const auto pid = number_at(actor, "pid");
  std::string last_end = text_of(actor, "last_end");
  std::ranges::replace_if(
      last_end, [](unsigned char c) { return c < ' '; }, ' ');
  return {indent + text_of(actor, "name") + (pid == 0 ? "" : fmt::format(" (pid {})", pid)),
          text_of(actor, "state"), std::to_string(number_at(actor, "restarts")), last_end};
}

// Adds a row for each actor that `parent` supervises, followed by that actor's own children. Actors
// name their supervisor only by its name, and a service may have the same name as a supervisor.
// Each name is therefore expanded only once, which prevents duplicates and endless recursion.
void add_branches(const json::Array& actors, const std::string& parent, const std::string& indent,
                  std::set<std::string>& expanded, std::vector<Row>& rows) {
  if (!expanded.insert(parent).second) return;
  for (const json::Value& actor : actors) {
    if (text_of(actor, "supervisor") != parent) continue;
    rows.push_back(branch_row(actor, indent));
    add_branches(actors, text_of(actor, "name"), indent + "  ", expanded, rows);
  }
}

}  // namespace

json::Value supervision_json(const json::Value& listed) {
  json::Array trees;
  for (const json::Value& node : items_at(listed, "nodes")) {
    const json::Value* report = find(node, "report", json::Type::object);
    const bool is_current = report != nullptr && text_of(node, "state") != "unknown";
    trees.push_back(
        json::Value::object({{"node", json::Value::number(number_at(node, "id"))},
                             {"actors", is_current ? json::Value::array(items_at(*report, "actors"))
                                                   : json::Value{}}}));
  }
  return json::Value::array(std::move(trees));
}

std::string supervision_text(const json::Value& listed) {
  std::vector<Row> rows{{"ACTOR", "STATE", "RESTARTS", "LAST END"}};
  const json::Value trees = supervision_json(listed);
  for (const json::Value& tree : trees.items()) {
    const json::Array& actors = items_at(tree, "actors");
    rows.push_back(
        {fmt::format("node {}", number_at(tree, "node")), actors.empty() ? "unknown" : "", "", ""});
    if (actors.empty()) continue;
    std::set<std::string> expanded;
    // "replication" and "node" are the two top-level supervisors. The actors of "node" are shown
    // directly below the node's row.
    rows.push_back({"  replication", "", "", ""});
    add_branches(actors, "replication", "    ", expanded, rows);
    add_branches(actors, "node", "  ", expanded, rows);
  }
  return table_text(rows);
}

}  // namespace mainstay::tool
