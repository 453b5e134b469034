#include "runtime/operations/backup/archive/key_choice.hpp"

#include <set>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::backup {

namespace {

json::Value key_list(const std::vector<Recipient>& recipients) {
  json::Array names;
  for (const std::string& name : recipient_names(recipients))
    names.push_back(json::Value::string(name));
  return json::Value::array(std::move(names));
}

std::vector<Recipient> keys_at(const json::Value& stored, const char* field) {
  std::vector<Recipient> recipients;
  for (const json::Value& name : json::items_at(stored, field))
    if (auto recipient = Recipient::parse(name.text())) recipients.push_back(*std::move(recipient));
  return recipients;
}

}  // namespace

KeyChoice choose_keys(const json::Value* stored, NodeId node,
                      const std::vector<Recipient>& configured, bool nodes_agree) {
  KeyChoice choice{configured, true, {}};
  const json::Value own = key_list(configured);
  // The stored value has the keys "in_use", the "node" that made the previous choice, and the keys
  // that were "configured" on that node. If this is the same node and its keys differ, an operator
  // has edited the file. Otherwise, the keys in use stay.
  if (stored != nullptr && !nodes_agree && !MUTANT(keys_follow_the_node)) {
    const bool was_edited = json::number_at(*stored, "node") == node.value &&
                            key_list(keys_at(*stored, "configured")) != own;
    if (auto in_use = keys_at(*stored, "in_use"); !was_edited && !in_use.empty())
      choice.recipients = std::move(in_use);
  }
  choice.is_configured = key_list(choice.recipients) == own;
  choice.stored = json::Value::object({{"in_use", key_list(choice.recipients)},
                                       {"node", json::Value::number(node.value)},
                                       {"configured", own}});
  return choice;
}

bool definitions_agree(const record::StateReader& view, const std::string& service,
                       const consensus::Membership& members) {
  std::set<std::string> hashes;
  record::scan_rows(view, placement::services.nodes, "",
                    [&service, &members, &hashes](std::string_view, const json::Value& row) {
                      const auto node = placement::node_of(placement::services, row);
                      if (!node || members.find(NodeId{node->node}) == nullptr) return true;
                      for (const placement::Candidate& one : node->candidates)
                        if (one.name == service) hashes.insert(one.hash);
                      return true;
                    });
  return hashes.size() <= 1;
}

}  // namespace mainstay::backup
