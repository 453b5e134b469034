#include "tests/harness/model_declarations.hpp"

#include <algorithm>

namespace mainstay::harness {

namespace {

json::Value default_settings(record::ClusterVersion version) {
  json::Value settings =
      json::parse(R"({"indexes":[],"limits":{"records":0},"retention":{"history_hours":48}})")
          .value();
  settings.set("conflict", json::Value::string(version >= 6 ? "keep_both" : "last_writer_wins"));
  return settings;
}

bool removes_index(const json::Value& index) {
  return index.find("pointer")->is(json::Type::null);
}

bool has_removal(const json::Value& given) {
  const json::Value* indexes = given.find("indexes");
  const json::Value* bounds = given.find("limits");
  return (bounds != nullptr && bounds->is(json::Type::null)) ||
         (indexes != nullptr && std::ranges::any_of(indexes->items(), removes_index));
}

// Known indexes keep their place, and new ones follow.
json::Value merged_indexes(json::Value indexes, const json::Value& given) {
  json::Array& list = indexes.items();
  for (const json::Value& index : given.items()) {
    const auto known = std::ranges::find_if(list, [&index](const json::Value& each) {
      return *each.find("name") == *index.find("name");
    });
    if (known == list.end())
      list.push_back(index);
    else
      *known = index;
  }
  std::erase_if(list, removes_index);
  return indexes;
}

}  // namespace

// The code follows the pseudocode in RFC 7396.
json::Value patched(json::Value target, const json::Value& patch) {
  if (!patch.is(json::Type::object)) return patch;
  if (!target.is(json::Type::object)) target = json::Value::object();
  for (const auto& [name, change] : patch.members()) {
    const auto at =
        std::find_if(target.members().begin(), target.members().end(),
                     [&name = name](const json::Member& member) { return member.first == name; });
    const bool known = at != target.members().end();
    if (change.is(json::Type::null)) {
      if (known) target.members().erase(at);
    } else if (known) {
      at->second = patched(std::move(at->second), change);
    } else {
      target.members().emplace_back(name, patched({}, change));
    }
  }
  return target;
}

// Up to version 3, an omitted setting gets its default. Versions 4 and 5 keep the retention and the
// conflict rule. Version 6 keeps all settings and indexes.
std::optional<json::Value> declaration_after(record::ClusterVersion version,
                                             const std::optional<json::Value>& stored,
                                             const json::Value& given) {
  if (version < 6 && has_removal(given)) return std::nullopt;
  json::Value before = stored && version >= 6 ? *stored : default_settings(version);
  if (stored && version >= 4)
    for (const char* kept : {"retention", "conflict"}) before.set(kept, *stored->find(kept));
  json::Value after = patched(before, given);
  if (const json::Value* indexes = given.find("indexes"))
    after.set("indexes", merged_indexes(*before.find("indexes"), *indexes));
  return patched(default_settings(version), after);
}

}  // namespace mainstay::harness
