// Reports record changes that cannot be sent because their operation key is already used. An
// outbound operation without revisions is sent only once, so a change that maps to the same key
// would be lost. One dead letter per record and mapping reports this, until the record matches the
// sent content again. The functions only read the view and plan writes.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

// Returns the key of the dead letter for this record and mapping.
std::string unsent_letter_key(const std::string& adapter, const std::string& collection,
                              const std::string& key, const std::string& mapping);

// Returns whether that dead letter is open for the plan's record and mapping.
bool has_unsent_change(const ExportPlan& plan);

// Creates, updates or resolves the record's dead letter, and returns whether it has written an open
// one. Only operations that differ from those of the version `before` count, so neither a changed
// mapping nor an old difference causes a dead letter. An operation that was discarded becomes an
// outbound dead letter again instead.
//
// `may_be_known` means that the version may have been handled before, by the other region or by
// this exporter before its catch_up() scan. A dead letter about this or a later version is then
// left unchanged.
bool report_reused_keys(const ExportPlan& plan, const Mapped& mapped,
                        const std::optional<RecordVersion>& before, bool may_be_known);
// Does the same, with a function that returns the operations of the earlier version.
bool report_reused_keys(const ExportPlan& plan, const Mapped& mapped,
                        const std::function<Mapped()>& map_before, bool may_be_known);

// Returns whether the written fields of `effect` equal those of the sent operation, apart from the
// version and time of the record's write.
bool has_same_content(const ExportPlan& plan, const MappedEffect& effect, const EffectRow& sent);

// Returns the key of an operation that the same mapping has sent with other content, or "".
std::string outdated_operation(const ExportPlan& plan);

// Returns the writes for dead letters about operation keys under which the two regions have sent
// different content.
std::vector<record::Action> report_keys_of_both_regions(const record::StateReader& view,
                                                        const std::string& adapter, WallTime now);

// Builds a dead letter whose replay exports the operation's source record again.
LetterRow letter_about_key(const EffectRow& effect, std::string reason, WallTime now);

}  // namespace mainstay::integration
