#include "actors/adapters/folder/folder_capabilities.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "actors/adapters/common/describe.hpp"

namespace mainstay::adapters {

namespace {

// Returns the settings with every file pattern replaced by "*". `tables` names the list of tables
// that hold the patterns, such as "in". If `types` is not empty, only the tables whose field
// `member` is one of `types` are kept.
json::Value with_any_name(json::Value settings, std::string_view tables, std::string_view member,
                          const std::vector<std::string>& types) {
  json::Value* list = settings.find(tables);
  if (list == nullptr || !list->is(json::Type::array)) {
    settings.set("pattern", json::Value::string("*"));
    return settings;
  }
  std::erase_if(list->items(), [&](const json::Value& table) {
    return !types.empty() && !std::ranges::contains(types, text_of(table, member));
  });
  for (json::Value& table : list->items()) table.set("pattern", json::Value::string("*"));
  return settings;
}

json::Value settings_for_trial(json::Value settings, const integration::FileTrial& trial) {
  using json::Value;
  if (trial.ignores_name && trial.observed.empty())
    settings = with_any_name(std::move(settings), "in", "type", trial.types);
  else if (trial.ignores_name)
    settings = with_any_name(std::move(settings), "observe", "kind", {trial.observed});
  for (const char* name : {"url", "key_file", "known_hosts", "in_directory", "archive_directory",
                           "quarantine_directory"})
    settings.erase(name);
  // A [[settings.observe]] table describes the files for a reconciliation. Its directory may be an
  // absolute path, which the test must never access.
  if (Value* tables = settings.find("observe"); tables != nullptr && tables->is(json::Type::array))
    for (Value& table : tables->items())
      if (table.is(json::Type::object)) table.set("directory", Value::string("in"));
  settings.set("directory", Value::string(trial.directory));
  settings.set("arrival", Value::string("rename"));  // The file then counts as complete at once.
  return settings;
}

}  // namespace

integration::Capabilities folder_capabilities(const json::Value& settings) {
  integration::Capabilities stated = built_in_capabilities({"url", "directory", "in_directory"});
  stated.exchanges_files = stated.compares_content = stated.rejects_whole = true;
  stated.directory = text_of(settings, "directory");
  stated.trial_settings = settings_for_trial;
  stated.other_messages.lists_skipped = true;
  // lookup() finds a collected file only if the receiver moves it to `done_directory`.
  stated.other_operations.vanishes_when_collected = text_of(settings, "done_directory").empty();
  for (const json::Value& out : std::views::reverse(items_at(settings, "out"))) {
    auto& operation =
        stated.operations.try_emplace(text_of(out, "type"), stated.other_operations).first->second;
    if (out.find("done_directory") != nullptr)
      operation.vanishes_when_collected = text_of(out, "done_directory").empty();
  }
  return stated;
}

}  // namespace mainstay::adapters
