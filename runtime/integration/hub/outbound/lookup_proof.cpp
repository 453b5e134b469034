#include "runtime/integration/hub/outbound/lookup_proof.hpp"

#include <algorithm>
#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

std::string key_numbered(const EffectRow& row, std::uint64_t number) {
  return row.key.substr(0, row.key.rfind('/') + 1) + std::to_string(number);
}

// Returns the other operation types that the object's revisions can have, such as an order and its
// cancellation.
std::set<std::string> other_types_of(const record::StateReader& view,
                                     const AdapterDefinition& definition, const EffectRow& row) {
  std::set<std::string> types;
  for (const std::uint64_t number : {std::uint64_t{1}, revision_number(row) - 1})
    if (const auto sent =
            find_value(view, hub::effects, effect_key(row.adapter, key_numbered(row, number))))
      types.insert(text_of(*sent, "type"));
  const auto version = version_at(view, row.source_collection, row.source_key);
  for (const ExportDefinition& exported : definition.exports) {
    if (!version || !exported.takes_instruction || exported.collection != row.source_collection)
      continue;
    const Instructed instructed{view, definition, exported, *version};
    if (!instructed.is_selected()) continue;
    for (const char* action : {"new", "change", "withdraw"}) {
      std::vector<record::Action> none;
      const Instructed mapping = instructed.with_action(action);
      const ExportPlan plan{view, none, row.adapter, mapping, *version, {}, definition};
      const Mapped mapped = plan.map(*version).value_or(Mapped{});
      for (const MappedEffect& one : mapped.effects)
        // Compares the two keys without their revision numbers, by giving both the number 0.
        if (one.key + "/0" == key_numbered(row, 0)) types.insert(one.type);
    }
  }
  types.erase(row.type);
  return types;
}

}  // namespace

bool may_hide_other_revision(const record::StateReader& view, const EffectRow& row) {
  if (row.content.empty()) return false;
  return is_news(view, row) || (has_lost_operations(view, row.adapter) && !is_undone(view, row) &&
                                novelty_of(view, row) == Novelty::unknown);
}

bool reuses_undone_key(const record::StateReader& view, const EffectRow& row) {
  return row.content.empty() && is_undone(view, row) && !repeats_undone(view, row) &&
         novelty_of(view, row) != Novelty::repeated;
}

bool may_date_from_loss(const record::StateReader& view, const EffectRow& row) {
  if (may_repeat_lost_operation(view, row) || is_undone(view, row)) return true;
  if (!is_verifying_loss(view, row.adapter)) return false;
  const auto version = cause_of(view, row);
  return version && author_of(view, *version) == Author::client;
}

bool looks_up_only_object(const AdapterDefinition& definition, const EffectRow& row) {
  const auto& fields = definition.capabilities.operation(row.type).lookup_fields;
  if (!fields) return false;
  // If a field of the lookup, such as /revision, holds the revision number, the lookup identifies
  // this very operation.
  const std::string number = row.key.substr(row.key.rfind('/') + 1);
  const auto holds_number = [&](const std::string& pointer) {
    const json::Value* field = json::find(row.document, pointer);
    return field != nullptr &&
           (*field == json::Value::string(number) || json::to_text(*field) == number);
  };
  return row.content.empty() || std::ranges::none_of(*fields, holds_number);
}

bool follows_earlier_revision(cluster::Port& port, const EffectRow& row) {
  if (row.content.empty()) return false;
  const auto view = port.view();
  return revision_number(row) != 1 || !view ||
         find_value(**view, hub::effects, effect_key(row.adapter, unnumbered_key(row)));
}

bool has_revision(ExtendedAdapter& adapter, const EffectRow& row, const std::string& type,
                  std::uint64_t number) {
  const Effect effect{key_numbered(row, number), type, row.subject, row.document};
  return adapter.has_key(effect).value_or(false);
}

bool is_used_by_other_type(cluster::Port& port, ExtendedAdapter& adapter,
                           const AdapterDefinition& definition, const EffectRow& row,
                           std::uint64_t number) {
  std::set<std::string> types;
  if (const auto view = port.view(); view && definition.capabilities.compares_content &&
                                     has_lost_operations(**view, row.adapter) &&
                                     !row.content.empty())
    types = other_types_of(**view, definition, row);
  const auto has = [&](const std::string& type, std::uint64_t asked) {
    return has_revision(adapter, row, type, asked);
  };
  // No operation has the revision number 0. If a lookup for that number succeeds, the lookup
  // ignores the key, so its other results prove nothing.
  return std::ranges::any_of(types, [&](const std::string& type) {
    return has(type, number) && !has(type, 0) && !has(row.type, number);
  });
}

}  // namespace mainstay::integration
