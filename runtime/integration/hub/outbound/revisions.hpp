// Numbers the revisions of an exported object, which are the operations that create and amend it in
// the external system. Their operation keys are "<key>/1", "<key>/2" and so on.
//
// After a restore or a take-over, the lost cluster or region may already have used the next
// numbers. Most adapters detect that during delivery (lane.hpp). A "blind" adapter cannot, because
// its external system silently drops a known key. For such an adapter, an object's next revision
// number jumps to the number of seconds since 2020. Unlike a fixed step, this also separates two
// restores of the same backup.
//
// A series is a run of consecutive numbers. The row hub-states/%revision/<adapter>/<key> holds the
// number at which the current series begins. The functions only read the view and plan writes.
#pragma once

#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

// Appends the next revision number to the operation's key, and sets the hashes and the state in
// `row`. Returns false if the external system needs no further revision. For a correction, the
// caller has already decided that it does, and `row.position` places it after the last revision.
bool number_revision(const ExportPlan& plan, bool is_blind, bool is_correction,
                     MappedEffect& effect, EffectRow& row);

// Maps the record again with this revision number, and appends the number to the key.
MappedEffect numbered(const ExportPlan& plan, std::uint64_t number, MappedEffect effect);

// Returns whether a record version must be sent although the `newest` revision has the same
// content. The external system may have a later revision that a restore or take-over has lost, and
// the version may be meant to correct it. That applies once per object, during the verification.
bool may_be_outdated(const ExportPlan& plan, const std::string& key, const EffectRow& newest);

// Returns whether the sent operation had this content, ignoring its revision number.
bool has_content_of(const EffectRow& sent, const MappedEffect& effect);
// Returns whether the receiver could not tell `effect` from the sent revision, because they differ
// at most in their number and in fields that the adapter does not write.
bool looks_as_sent(const ExportPlan& plan, const EffectRow& sent, const MappedEffect& effect);
// Returns the hash of the fields that the adapter writes for this operation.
std::string written_hash(const ExportPlan& plan, const MappedEffect& effect);

// Returns the revision number at the end of the operation's key.
std::uint64_t revision_number(const EffectRow& row);
// Whether the same object has an operation with a higher number.
bool has_later_revision(const record::StateReader& view, const EffectRow& row);
// Makes `undone` the newest revision under `key`, so that the numbering continues after it.
// `undone` is a revision that the external system received, but that a restore has removed from the
// hub.
void adopt_revision(const ExportPlan& plan, const std::string& key, EffectRow undone);

// Returns the newest planned or committed revision under this key.
std::optional<EffectRow> newest_operation(const ExportPlan& plan, const std::string& key);

}  // namespace mainstay::integration
