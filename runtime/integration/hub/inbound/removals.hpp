// What counterparts removed stays away when an older message comes late: hub-removals/<collection>/
// <key> keeps how new the removal was for as long as a message is recognised again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

// Whether a record that is not there was removed later than what `mapped` tells of it: by a
// counterpart's word, or by somebody else as long as its last version is known.
bool is_older_than_removal(const record::StateReader& view, const MappedRecord& mapped);

// Notes a removal; `stored`: the record until then, if there is one. Nothing: neither says how new
// it is.
std::optional<record::Action> note_removal(const std::string& adapter, const MappedRecord& mapped,
                                           const std::optional<json::Value>& stored,
                                           const std::string& now);

}  // namespace mainstay::integration
