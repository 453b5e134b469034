#include "runtime/integration/hub/way_down.hpp"

#include <algorithm>

namespace mainstay::integration {

namespace {

AdapterUse use_of_adapter(const AdapterDefinition& definition) {
  AdapterUse use{definition.source.has_value(), !definition.exports.empty()};
  for (const ExportDefinition& exported : definition.exports) {
    use.keeps_results = use.keeps_results || !exported.results.empty();
    for (std::string& type : exported.mapping->effect_types())
      use.operation_types.insert(std::move(type));
  }
  return use;
}

}  // namespace

std::vector<EventSetting> event_settings(const AdapterDefinition& definition) {
  const Capabilities& capabilities = definition.capabilities;
  std::vector<EventSetting> found;
  if (definition.source)
    for (const auto& [type, contract] : definition.source->contracts)
      if (capabilities.message(type).reading == Reading::lists &&
          contract.messages != Contract::Messages::events)
        found.push_back({"source.types." + type + ".vanished", "an open document vanishes",
                         contract.vanished != Contract::Vanished::undeclared});
  if (!capabilities.event_settings) return found;
  for (const EventSetting& setting : capabilities.event_settings(use_of_adapter(definition))) {
    const auto is_same = [&setting](const EventSetting& one) {
      return one.path == setting.path && one.is_declared == setting.is_declared;
    };
    if (std::ranges::none_of(found, is_same)) found.push_back(setting);
  }
  return found;
}

std::vector<std::string> settings_of_version_six(const AdapterDefinition& definition) {
  std::vector<std::string> names;
  for (const EventSetting& setting : event_settings(definition))
    if (setting.is_declared) names.push_back(setting.path);
  for (const std::string& name : definition.capabilities.new_settings) names.push_back(name);
  if (std::ranges::contains(definition.exports, std::optional{WallTime{}},
                            &ExportDefinition::since))
    names.emplace_back(R"(since = "beginning")");
  if (!definition.tables.empty()) names.emplace_back("columns");
  const auto declares_begun_orders = [](const ExportDefinition& exported) {
    return exported.begun_orders != BegunOrders::undeclared;
  };
  if (std::ranges::any_of(definition.exports, declares_begun_orders))
    names.emplace_back("export.begun_orders");
  return names;
}

}  // namespace mainstay::integration
