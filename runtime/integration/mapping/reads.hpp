// Finds the values of a document that a mapping uses. All functions are pure.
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

// For each path in the mapping that copies a value, such as "/order", adds an entry to `found`. The
// entry becomes true if the path matches a value in `document`. After several documents, a false
// entry is a path that has never matched.
void note_paths(const Mapping& mapping, const json::Value& document,
                std::map<std::string, bool>& found);

// Works like Mapping::apply(), but saves the time that the search for unmapped fields takes.
Result<Mapped> records_from(const Mapping& mapping, const json::Value& document,
                            const MapContext& context);

// Returns the decimal mark that $decimal expects in each value of `document` that it reads. A value
// that $cell reads as a number has the mark `wants_number`, because only a JSON number tells that
// rule that the cell is no text.
inline constexpr char wants_number = '#';
std::unordered_map<const json::Value*, char> decimal_points_of(const Mapping& mapping,
                                                               const json::Value& document);

// Evaluates only the trace ID and the records' keys and sequences (version order), so it also works
// for a document whose values the mapping rejects. If any key cannot be read, the result has no
// records.
Mapped names_in(const Mapping& mapping, const json::Value& document, const MapContext& context);

}  // namespace mainstay::integration
