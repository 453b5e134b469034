// Reports outbound operations that a point-in-time restore has undone, but that the external
// systems still have. The restore finds them in the archived log and lists them in `hub-states`.
// The adapters then read the lost messages again, which recreates most of the operations.
// Afterwards, the exporter reports each listed operation that it has not created again. Earlier
// releases ignore these rows. The functions only read the view and plan writes.
//
//   %undone/<adapter>         the progress of the comparison, until it has finished
//   %undone/<adapter>/<key>   an operation or an object's last revision, without its document
//   %gaveup/<adapter>/<key>   marks an operation that an operator had discarded
#pragma once

#include <map>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

// Adds a row of `hub-effects` to the list if it is acknowledged or discarded. The rows must be
// passed in log order.
void list_undone(const record::StateReader& restored, const std::string& row_key,
                 std::string_view row, std::map<std::string, record::Action>& list);

// Handles a backup that was restored before, so that two clusters' logs continue it. `earlier` is
// the list from the first log, and `list` also includes the later cluster's log. Marks each
// revision that the later log has replaced as disputed. It is unclear which one the external system
// has, because the later cluster may have been a test with its own external systems.
void mark_disputed(const std::map<std::string, record::Action>& earlier,
                   std::map<std::string, record::Action>& list);

// Returns the last undone operation under `key`, which must not include a revision number.
std::optional<EffectRow> undone_operation(const ExportPlan& plan, const std::string& key);

// Compares the next batch of listed operations, and returns the writes for the reports. `exported`
// is the revision up to which the exporter has handled changes.
std::vector<record::Action> compare_undone(const record::StateReader& view,
                                           const AdapterDefinition& definition,
                                           record::Revision exported, WallTime now);

// Returns true if compare_undone() has finished, or had nothing to compare.
bool has_compared_undone(const ExportPlan& plan);
// Returns whether the operation is a revision after the first, and the external system has received
// a later, undone one.
bool precedes_undone(const record::StateReader& view, const EffectRow& row);
// Returns whether the external system received an operation with this key, or a later revision of
// the same object, after the restore point.
bool is_undone(const record::StateReader& view, const EffectRow& row);
// Returns whether an operator discarded the operation after the restore point.
bool was_discarded(const record::StateReader& view, const EffectRow& row);
// Returns whether the external system received the same document under this key after the restore
// point.
bool repeats_undone(const record::StateReader& view, const EffectRow& row);

// Updates the reports about the operation's key. Returns false if the operation must not be
// created, because replacing the undone revision needs an operator's decision on a dead letter.
bool settle_undone(const ExportPlan& plan, const MappedEffect& effect);

}  // namespace mainstay::integration
