#include "runtime/actor/settings.hpp"

#include <algorithm>

#include "runtime/base/config/values.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t follow_rules_max = 8;

Failure wrong_setting(const std::string& name, const std::string& expected) {
  return fail(Errc::invalid_argument, "settings." + name + " must be " + expected);
}

Result<FollowRule> parse_rule(const json::Value& table) {
  TRY(json::check_members(table, "settings.follow", {"collection", "key", "method", "deleted"}));
  for (const auto& [name, value] : table.members())
    if (!value.is(json::Type::string)) return wrong_setting("follow." + name, "a string");
  FollowRule rule{text_of(table, "collection"), text_of(table, "key"), text_of(table, "method"),
                  text_of(table, "deleted")};
  if (!record::check_collection_name(rule.collection) || rule.collection.starts_with('_') ||
      rule.collection.starts_with("hub-"))
    return wrong_setting("follow.collection", "the name of one of your collections");
  if (!json::check_pointer(rule.key))
    return wrong_setting("follow.key", "a JSON pointer, such as \"/order\"");
  if (!cluster::mail::check_method(rule.method))
    return wrong_setting("follow.method", "the name of a method");
  if (!rule.deleted.empty() && !cluster::mail::check_method(rule.deleted))
    return wrong_setting("follow.deleted", "the name of a method");
  return rule;
}

}  // namespace

Result<Settings> parse_settings(const json::Value& table) {
  TRY(json::check_members(table, "settings",
                          {"program", "follow", "turn_within", "memory", "values"}));
  Settings settings;
  for (const json::Value& word : items_at(table, "program"))
    settings.program.push_back(word.is(json::Type::string) ? word.text() : "");
  if (settings.program.empty() || std::ranges::count(settings.program, "") != 0)
    return wrong_setting("program", R"(a list of strings, such as ["python3", "order.py"])");
  if (const json::Value* rules = table.find("follow")) {
    if (!rules->is(json::Type::array) || rules->items().size() > follow_rules_max)
      return wrong_setting("follow", "a list of at most 8 tables");
    for (const json::Value& rule : rules->items()) {
      TRY_ASSIGN(const FollowRule parsed, parse_rule(rule));
      if (std::ranges::count(settings.follow, id_of(parsed), id_of) != 0)
        return wrong_setting("follow", "a list without duplicates");
      settings.follow.push_back(parsed);
    }
  }
  if (table.find("turn_within") != nullptr) {
    settings.turn_within = config::parse_duration(text_of(table, "turn_within")).value_or(Millis{});
    if (settings.turn_within < Millis{10} || settings.turn_within > Millis{60'000})
      return wrong_setting("turn_within", R"(a duration from "10ms" to "1m")");
  }
  if (table.find("memory") != nullptr) {
    settings.memory_bytes = config::parse_size(text_of(table, "memory")).value_or(0);
    if (settings.memory_bytes < 16 * limits::mib)
      return wrong_setting("memory", R"(a size of at least "16MiB")");
  }
  if (const json::Value* values = table.find("values")) {
    if (!values->is(json::Type::object)) return wrong_setting("values", "a table");
    settings.values = *values;
  }
  return settings;
}

}  // namespace mainstay::actor
