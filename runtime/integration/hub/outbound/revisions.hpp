// Numbers the revisions of an exported object. Their operation keys are "<key>/1", "<key>/2" and so
// on.
//
// After a restore or a take-over, the lost cluster or region may already have used the next
// numbers. Most adapters detect that during delivery (lane.hpp). A "blind" adapter cannot, because
// its external system silently drops a known key. For such an adapter, an object's next revision
// number jumps to the number of seconds since 2020. Unlike a fixed step, this also separates two
// restores of the same backup. The row hub-states/%revision/<adapter>/<key> holds the number at
// which the current series begins. The functions only read the view and plan writes.
#pragma once

#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

// Appends the next revision number to the operation's key, and sets `row.content` and `row.state`.
// Returns false if the external system needs no further revision.
bool number_revision(const ExportPlan& plan, bool is_blind, MappedEffect& effect, EffectRow& row);

// Must be called when a change is not sent because `newest` has the same content. During the
// verification after a restore or take-over, it adds a notice, because the external system may have
// a later, lost revision that the change was meant to correct. Sending the change as a precaution
// would amend every object that an application rewrites.
void note_unsent_change(const ExportPlan& plan, const std::string& key, const EffectRow& newest);

// Returns whether the sent operation had this content, ignoring its revision number.
bool has_content_of(const EffectRow& sent, const MappedEffect& effect);

// Returns the revision number at the end of the operation's key.
std::uint64_t revision_number(const EffectRow& row);
// Whether the same object has an operation with a higher number.
bool has_later_revision(const record::StateReader& view, const EffectRow& row);
// Records a revision that a restore has undone as the newest revision under `key`.
void adopt_revision(const ExportPlan& plan, const std::string& key, EffectRow undone);

// Returns the newest planned or committed revision under this key.
std::optional<EffectRow> newest_operation(const ExportPlan& plan, const std::string& key);

}  // namespace mainstay::integration
