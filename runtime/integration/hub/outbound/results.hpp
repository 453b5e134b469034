// The records in which applications and actors learn what has become of outbound operations. An
// export names their collection with `results`. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// The collection for the results of what this mapping (by its label) made of a record of `source`,
// or "".
std::string results_collection(const AdapterDefinition& definition, const std::string& source,
                               std::string_view mapping);

// The actions that store the result of an operation that is acknowledged, parked or discarded. If
// `effect.results` would reject it, they keep it in a dead letter instead.
std::vector<record::Action> result_changes(const record::StateReader& view, const EffectRow& effect,
                                           const std::string& now, bool is_looked_up = false);

// The actions for the replay of such a dead letter. Empty for any other dead letter.
std::vector<record::Action> replay_result(const record::StateReader& view,
                                          const AdapterDefinition& definition,
                                          const std::string& key, LetterRow letter, WallTime now);

}  // namespace mainstay::integration
