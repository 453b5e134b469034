// Writes the result records from which applications and actors read the outcome of outbound
// operations. An export names their collection in its setting `results`. The functions only read
// the view and return writes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns the results collection of the export that maps `source` with the mapping labelled
// `mapping`, or "".
std::string results_collection(const AdapterDefinition& definition, const std::string& source,
                               std::string_view mapping);

// Returns the writes that store the result of an operation that was acknowledged, discarded or
// turned into a dead letter. If the collection `effect.results` would reject the result, it is kept
// in a dead letter instead. `is_looked_up` means that the receipt came from a lookup, not a call.
std::vector<record::Action> result_changes(const record::StateReader& view, const EffectRow& effect,
                                           const std::string& now, bool is_looked_up = false);

// Returns the writes that try again to store a result that was kept in a dead letter. Returns no
// writes for any other dead letter.
std::vector<record::Action> replay_result(const record::StateReader& view,
                                          const AdapterDefinition& definition,
                                          const std::string& key, LetterRow letter, WallTime now);

}  // namespace mainstay::integration
