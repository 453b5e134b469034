// Finds the values of a document that a mapping uses. Pure.
#pragma once

#include <functional>
#include <map>
#include <unordered_map>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Returns a predicate for values within `document`. It is true if a rule or a condition reads the
// entire value.
std::function<bool(const json::Value&)> values_read_by(const Mapping& mapping,
                                                       const json::Value& document);

// Adds each path that the mapping copies to `found`. A path's entry becomes true once the path has
// matched a value in any document.
void note_paths(const Mapping& mapping, const json::Value& document,
                std::map<std::string, bool>& found);

// Returns the decimal mark that $decimal expects in each value of `document` that it reads.
std::unordered_map<const json::Value*, char> decimal_points_of(const Mapping& mapping,
                                                               const json::Value& document);

// Whether `drop` lists a field or one of its parents. In `field`, "*" stands for all items.
bool is_dropped(const Mapping& mapping, std::string_view field);

// Evaluates only the trace ID and the records' keys and sequences, so it also works for a document
// whose values the mapping rejects. If any key cannot be read, the result has no records.
Mapped names_in(const Mapping& mapping, const json::Value& document, const MapContext& context);

}  // namespace mainstay::integration
