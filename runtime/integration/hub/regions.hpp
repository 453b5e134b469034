// Identifies record versions and change feed positions in a form that is valid in both regions. A
// cluster can be paired with a peer cluster in another region. The hub's rows replicate to that
// peer, which has its own revision numbers. A paired cluster therefore stores timestamps and region
// numbers as well. The design is in docs/design.md.
#pragma once

#include <string>

#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::integration {

// Returns a value that sorts record versions in the same order in both regions.
SourceOrder order_of(const placement::RegionRole& role, const record::Record& record);

// Returns whether the outbound operation was created from this version of its source record, or
// from a later one.
bool covers(const record::StateReader& view, const EffectRow& effect,
            const record::Record& version);

// Returns a name for the version that is the same in both regions.
std::string version_name(const placement::RegionRole& role, const record::Record& record);

// Returns whether the version predates the take-over, so that the lost region may have exported it.
bool precedes(const SourceOrder& order, const placement::TakeOver& take_over);

// Returns the first revision after the last restore, or 0. Joining a pair of regions does not count
// as a restore, because it loses no data.
record::Revision restored_at(const record::StateReader& view, const placement::RegionRole& role);

// How far an adapter has exported the change feed.
struct ExportPosition {
  record::Revision revision = 0;  // The position as a revision of this region.
  record::FeedMark mark = {};  // The same position in its stored form, which both regions can read.

  bool operator==(const ExportPosition&) const = default;
};
ExportPosition position_at(const record::StateReader& view, record::Revision revision);
// Returns the adapter's stored position. If the peer region stored it, some later changes may
// already have been exported.
ExportPosition export_position(const record::StateReader& view, const std::string& adapter);
record::Action put_export_position(const std::string& adapter, const ExportPosition& position,
                                   WallTime now, const std::vector<ExportDefinition>& exports);
// The exports that the definition has gained since the position was saved.
std::vector<const ExportDefinition*> added_exports(const record::StateReader& view,
                                                   const AdapterDefinition& definition);

// After a take-over, the lost region can return with changes that conflict with this region's. This
// class schedules the checks for such conflicts. The last conflicts can arrive after the returning
// region has acknowledged the take-over, so the check is repeated at growing intervals.
class ReturnWatch {
 public:
  bool is_due(const record::StateReader& view, MonotonicTime now);

 private:
  MonotonicTime next_{};
  Millis pause_{};
};

// Returns an error if a command was rejected because this region is no longer the primary, or has
// lost its lease (its time-limited right to write). The data is not at fault in that case, so the
// caller must not skip it or create a dead letter.
Result<void> check_not_deposed(cluster::Port& port, const record::Command& command,
                               const record::Outcome& outcome);

}  // namespace mainstay::integration
