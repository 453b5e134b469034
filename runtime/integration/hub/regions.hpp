// How the hub's rows refer to versions and to places in the change feed. The rows replicate to the
// peer region, where this region's revisions mean nothing, so a paired cluster stores more.
// The design is in docs/decisions/0021-hub-in-two-regions.md.
#pragma once

#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/placement/region_role.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::integration {

SourceOrder order_of(const placement::RegionRole& role, const record::Record& record);

// Whether the effect was made from this version of its source record, or from a later one.
bool covers(const record::StateReader& view, const EffectRow& effect,
            const record::Record& version);

// Names a version in the same way in both regions.
std::string version_name(const placement::RegionRole& role, const record::Record& record);

// Whether the version existed when the other region was last lost, so that it may have exported it.
bool precedes(const SourceOrder& order, const placement::TakeOver& take_over);

// The first revision after the last restore, or 0. Joining as a region does not count, because it
// loses nothing.
record::Revision restored_at(const record::StateReader& view, const placement::RegionRole& role);

// How far an adapter has exported the change feed.
struct ExportPosition {
  record::Revision revision = 0;  // local
  record::FeedMark mark = {};     // the same place, as it is stored

  bool operator==(const ExportPosition&) const = default;
};
ExportPosition position_at(const record::StateReader& view, record::Revision revision);
// If the peer stored it, some changes after it may be exported already.
ExportPosition export_position(const record::StateReader& view, const std::string& adapter);
record::Action put_export_position(const std::string& adapter, const ExportPosition& position,
                                   WallTime now, const std::vector<ExportDefinition>& exports);
// The exports that the definition has gained since the position was saved.
std::vector<const ExportDefinition*> added_exports(const record::StateReader& view,
                                                   const AdapterDefinition& definition);

// Says when to look at the conflicts that a returning region has caused. The last ones can arrive
// after its acknowledgement, so the look is repeated at growing intervals.
class ReturnWatch {
 public:
  bool is_due(const record::StateReader& view, MonotonicTime now);

 private:
  MonotonicTime next_{};
  Millis pause_{};
};

// Fails if a command was refused because this region has lost its lease or the default home. The
// data is not to blame then, so nothing may be parked or skipped.
Result<void> check_not_deposed(cluster::Port& port, const record::Command& command,
                               const record::Outcome& outcome);

}  // namespace mainstay::integration
