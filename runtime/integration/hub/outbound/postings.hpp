// Finds and remaps the steps of a posting. A posting is the sequence of outbound operations that
// one record version causes under one ordering key, such as "set the quantities" and "post the
// goods issue". Each step depends on the earlier ones. The functions only read the view.
#pragma once

#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns the posting's open steps after `step`, in order. It omits operations for which the
// mapping sets `revisions`. These send successive states of one object, under the keys "<key>/1",
// "<key>/2" and so on.
std::vector<EffectRow> later_steps(const record::StateReader& view, const EffectRow& step);

// Builds the dead letter for a failed operation. Its reason is the operation's `detail`.
LetterRow letter_of_step(const EffectRow& step, LetterClass kind, const std::string& now);

// Returns whether the dead letter's operation has had no effect in the external system, so that a
// replay may change its content.
bool may_map_again(const record::StateReader& view, const AdapterDefinition& definition,
                   const LetterRow& letter, const EffectRow& step);

// Rebuilds the documents of a posting's steps with the current mapping. Normally it maps the record
// version that caused the step.
//
// The record may have been corrected since. The exporter cannot send such a correction, because the
// operation keys are already used, so it reports it in a dead letter. In that case, the corrected
// version is mapped. A step that the mapping no longer produces stays unchanged.
void map_again(const record::StateReader& view, const AdapterDefinition& definition,
               std::vector<EffectRow>& steps);

// Returns the key of the dead letter that reports a correction of the step's record, if map_again()
// has rebuilt the step from that correction. Otherwise returns "".
std::string used_correction(const record::StateReader& view, const EffectRow& step);

}  // namespace mainstay::integration
