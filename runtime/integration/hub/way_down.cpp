#include "runtime/integration/hub/way_down.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/kind_facts.hpp"

namespace mainstay::integration {

std::vector<EventSetting> event_settings(const AdapterDefinition& definition) {
  std::vector<EventSetting> found;
  const auto add = [&found](const json::Value& table, const std::string& path, const char* event,
                            bool may_occur) {
    const bool is_declared = table.find(path.substr(path.rfind('.') + 1)) != nullptr;
    const bool is_listed = std::ranges::any_of(found, [&](const EventSetting& one) {
      return one.path == path && one.is_declared == is_declared;
    });
    if ((is_declared || may_occur) && !is_listed) found.push_back({path, event, is_declared});
  };
  const std::string& kind = definition.kind;
  const json::Value& settings = definition.settings;
  if (definition.source)
    for (const auto& [type, contract] : definition.source->contracts)
      if (poll_of(definition, type) != nullptr && !marks_rows(definition, type) &&
          contract.messages != Contract::Messages::events)
        found.push_back({"source.types." + type + ".vanished", "an open document vanishes",
                         contract.vanished != Contract::Vanished::undeclared});
  const auto has_columns = [](const json::Value& inbox) {
    return inbox.find("columns") != nullptr;
  };
  if (kind == "odbc" || kind == "postgres")
    add(settings, "settings.zone", "a time is written to a column without a time zone",
        kind == "odbc" ? !definition.exports.empty()
                       : std::ranges::any_of(json::items_at(settings, "inbox"), has_columns));
  if (kind == "tryton") {
    add(settings, "settings.vanished", "the ERP stops returning a row",
        definition.source.has_value());
    add(settings, "settings.foreign_output", "another user has posted output of a reported order",
        std::ranges::any_of(definition.exports, [](const ExportDefinition& one) {
          return std::ranges::contains(one.mapping->effect_types(), "production_report");
        }));
  }
  if (kind == "mqtt")
    for (const json::Value& rule : json::items_at(settings, "counters"))
      add(rule, "settings.counters.falls", "a counter falls within an order",
          text_of(rule, "kind") == "running" && rule.find("session") == nullptr);
  if (kind == "file")
    for (const json::Value& in : json::items_at(settings, "in"))
      add(in, "settings.in.final_line_break", "a complete file ends without a line break",
          text_of(in, "format") == "csv" && text_of(settings, "arrival") == "settled");
  if (kind == "http")
    for (const json::Value& out : json::items_at(settings, "out"))
      add(out, "settings.out.receipt", "a response is too large for its result, or is not text",
          std::ranges::any_of(definition.exports,
                              [](const ExportDefinition& one) { return !one.results.empty(); }));
  return found;
}

std::vector<std::string> settings_of_version_six(const AdapterDefinition& definition) {
  std::vector<std::string> names;
  for (const EventSetting& setting : event_settings(definition))
    if (setting.is_declared) names.push_back(setting.path);
  const json::Value* partner = json::find(definition.settings, "/envelope/partner_id");
  if (definition.kind == "edi" && partner != nullptr && partner->is(json::Type::array))
    names.emplace_back("a list in partner_id");
  if (std::ranges::contains(definition.exports, std::optional{WallTime{}},
                            &ExportDefinition::since))
    names.emplace_back(R"(since = "beginning")");
  return names;
}

}  // namespace mainstay::integration
