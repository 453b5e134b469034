// Decides whether a record was sent by its adapter, its export and the source record. A mapping's
// keys and types do not decide that, because a user may add or edit the mapping later. A record
// that was sent under other keys therefore keeps them. The functions only read the view.
#pragma once

#include <functional>
#include <string>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

// Visits the adapter's committed operations for one record, until `visit` returns false.
void scan_operations_of(const record::StateReader& view, const std::string& adapter,
                        const RecordVersion& record, const std::function<bool(EffectRow)>& visit);

// Returns the keys that the plan's record must keep, or nothing if the mapping still produces the
// keys under which it was sent. The plan must not have such keys yet. `is_added` means that the
// export is new, and has not merely got another mapping.
SentKeys sent_keys_of(const ExportPlan& plan, const ExportDefinition& exported,
                      bool is_added = false);

}  // namespace mainstay::integration
