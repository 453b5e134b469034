// Decides whether a record version may already have been exported before the last restore or region
// take-over (forced failover). Such an event, called the loss, can erase the hub's rows about
// outbound operations (effects) that it has sent. The former cluster or region is called "lost".
// The functions only read the view.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns true after a restore, and after a take-over until the lost region has returned.
bool has_lost_operations(const record::StateReader& view, const std::string& adapter);
// Returns whether the version was written before the last restore or take-over.
bool precedes_loss(const record::StateReader& view, const record::Record& version);

// Returns the record version that caused this outbound operation, if the history still has it.
std::optional<RecordVersion> cause_of(const record::StateReader& view, const EffectRow& effect);

// Whether a change was made before or after the loss.
enum class Novelty : std::uint8_t {
  repeated,  // The lost cluster or region had the same change.
  unknown,
  // The change was first made after the loss.
  fresh,
};
Novelty novelty_of(const record::StateReader& view, const RecordVersion& version);
// Returns the novelty of the record version that caused this outbound operation.
Novelty novelty_of(const record::StateReader& view, const EffectRow& effect);

// Some operations carry a revision number that counts the states sent for one object, as in the
// keys "order-7/1" and "order-7/2". A restore sets that count back, so a number can be used twice.
//
// For an operation whose change was made between two restores, returns whether its number may
// already have been used in the period that the first restore lost. That is no longer possible once
// a revision of the same object has actually been sent after that restore.
bool may_reuse_earlier_number(const record::StateReader& view, const EffectRow& effect);

}  // namespace mainstay::integration
