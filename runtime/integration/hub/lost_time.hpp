// Relates a version to the last restore or take-over, before which the hub may have sent operations
// that it no longer knows. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// True after a restore, and after a take-over until the lost region has returned.
bool has_lost_operations(const record::StateReader& view, const std::string& adapter);
bool precedes_loss(const record::StateReader& view, const record::Record& version);

enum class Novelty : std::uint8_t {
  repeated,  // The lost cluster or region had the same change.
  unknown,
  fresh,
};
Novelty novelty_of(const record::StateReader& view, const RecordVersion& version);
// Of the version that caused the effect.
Novelty novelty_of(const record::StateReader& view, const EffectRow& effect);

// Whether a revision of a change between two restores may have a number that was used in the time
// that the first restore lost. That ends once its series has really sent a revision.
bool may_reuse_earlier_number(const record::StateReader& view, const EffectRow& effect);

}  // namespace mainstay::integration
