// States the capabilities that the adapters for SQL databases share.
#pragma once

#include <vector>

#include "runtime/integration/capabilities.hpp"

namespace mainstay::adapters::sql {

// `in` and `out` name the lists of tables in the settings, such as "outbox" and "inbox".
integration::Capabilities database_capabilities(const json::Value& settings, const char* in,
                                                const char* out);

// Returns the fields of `document` that an outbound table writes with `columns`, `parameters` and
// `lines`.
json::Value database_fields(const json::Value& table, const json::Value& document);

// Returns the event setting `zone`, if it is declared or the adapter may write a time to a column.
std::vector<integration::EventSetting> zone_event_setting(const json::Value& settings,
                                                          bool writes_columns);

}  // namespace mainstay::adapters::sql
