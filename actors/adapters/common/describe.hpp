// Helps the built-in kinds to derive their capabilities from their settings. The settings may be
// invalid, so these functions read the JSON directly, and never fail. A `table` is the part of the
// settings for one type of message or operation, such as a [[settings.out]] table.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/capabilities.hpp"

namespace mainstay::adapters {

// Returns what all built-in kinds state.
integration::Capabilities built_in_capabilities(std::vector<std::string> address_settings);

// States that the tables [[settings.<in>]] and [[settings.<out>]] configure all types, and that
// the outbound tables select fields with `columns` or `parameters`.
void state_type_tables(integration::Capabilities& stated, const json::Value& settings,
                       const char* in, const char* out);

// Adds the setting at `path` to `found`, if `table` has it or if its event may occur.
void add_event_setting(std::vector<integration::EventSetting>& found, const json::Value& table,
                       const std::string& path, const char* event, bool may_occur);

// Returns the strings in the table's setting `name`, however deeply they are nested.
std::vector<std::string> strings_at(const json::Value& table, std::string_view name);
std::vector<std::string> strings_within(const json::Value& setting);

// Returns the JSON pointers of a template's placeholders, such as "/line" for "jobs/{/line}".
std::vector<std::string> placeholder_pointers(const std::string& text);

// Returns the fields of `document` that the templates in these settings of the table insert.
json::Value placeholder_fields(const json::Value& table, std::initializer_list<const char*> names,
                               const json::Value& document);

// Adds a field to the written part of a document, unless the field is missing or null.
void set_written(json::Value& written, std::string name, const json::Value* field);

inline bool has_inner_values(const json::Value& field) {
  return field.is(json::Type::object) || field.is(json::Type::array);
}

}  // namespace mainstay::adapters
