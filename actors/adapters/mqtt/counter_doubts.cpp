#include "actors/adapters/mqtt/counter_doubts.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

namespace mainstay::adapters::mqtt {

namespace {

// The field of a message with two meanings that names its rule.
constexpr const char* rule_field = "@mainstay.counters";

CounterFalls falls_of(const std::vector<CounterRule>& rules, const std::string& rule_name) {
  for (std::size_t number = 0; number < rules.size(); ++number)
    if (name_of_rule(rules, number) == rule_name) return rules[number].falls;
  return CounterFalls::undeclared;
}

}  // namespace

integration::RawMessage doubt_message(std::string id, std::string reason) {
  integration::RawMessage message{.id = std::move(id),
                                  .version = "1",
                                  .type = std::string{doubt_type},
                                  .subject = "",
                                  .content_type = "text/plain",
                                  .body = std::move(reason)};
  integration::set_version_covers_content(message);
  return message;
}

std::string name_of_rule(const std::vector<CounterRule>& rules, std::size_t number) {
  const std::string& type = rules[number].type;
  const auto before = std::ranges::count(std::span{rules}.first(number), type, &CounterRule::type);
  return before == 0 ? type : fmt::format("{}#{}", type, before + 1);
}

void add_second_meaning(integration::RawMessage& message, const integration::RawMessage& if_reset,
                        const std::string& rule_name) {
  json::Value document = json::parse(message.body).value();
  document.set(if_reset_field, json::parse(if_reset.body).value());
  document.set(rule_field, json::Value::string(rule_name));
  message.body = json::to_text(document);
  message.version += "|" + if_reset.version;
}

std::optional<integration::MissingFact> missing_meaning(const std::vector<CounterRule>& rules,
                                                        const integration::RawMessage& message) {
  if (!message.body.contains(rule_field)) return std::nullopt;
  const std::string rule = text_of(json::parse(message.body).value_or(json::Value{}), rule_field);
  if (rule.empty() || falls_of(rules, rule) != CounterFalls::undeclared) return std::nullopt;
  return integration::MissingFact{
      "settings.counters.falls",
      fmt::format("a counter of {} has fallen, which may be a reset or a correction. In the "
                  "[[settings.counters]] table of type '{}', set falls = \"reset\" or falls = "
                  "\"correction\"",
                  message.subject, message.type)};
}

json::Value with_declared_meaning(const std::vector<CounterRule>& rules, json::Value document) {
  const std::string rule = text_of(document, rule_field);
  const json::Value* if_reset = document.find(if_reset_field);
  if (rule.empty() || if_reset == nullptr) return document;
  if (falls_of(rules, rule) == CounterFalls::reset) return *if_reset;
  document.erase(if_reset_field);
  document.erase(rule_field);
  return document;
}

}  // namespace mainstay::adapters::mqtt
