#include "runtime/cluster/placement/region_role.hpp"

#include <algorithm>

#include "runtime/record/regions/pairing.hpp"

namespace mainstay::placement {

namespace {

std::optional<TakeOver> take_over_in(const record::StateReader& view,
                                     const record::Pairing& pairing) {
  const record::TakeOver taken = record::last_take_over(view);
  if (taken.region == 0) return std::nullopt;
  TakeOver found{taken.stamp, std::max(pairing.primary_since, pairing.paired_at), taken.region};
  // The remaining fields are filled in only if this region took over, and did so during the current
  // pairing. After a later pairing, the peer is no longer the region that was lost. `taken_at` and
  // `paired_at` are the revisions of the take-over and of the pairing.
  if (taken.region != pairing.self || pairing.taken_at <= pairing.paired_at) return found;
  found.revision = pairing.taken_at;
  found.at = WallTime{Millis{static_cast<std::int64_t>(taken.millis)}};
  found.is_peer_back = pairing.returned_at != 0;
  found.is_acknowledged = !pairing.awaits_return();
  return found;
}

}  // namespace

RegionRole region_role(const record::StateReader& view) {
  const record::Pairing pairing = record::read_pairing(view);
  RegionRole role;
  // `self` is 0 if the cluster was never paired. A cluster whose pairing has ended still reports
  // its last take-over.
  if (pairing.self == 0) return role;
  role.take_over = take_over_in(view, pairing);
  // `primary_since`, `taken_at` and `paired_at` are revisions, not times. A move of the primary
  // role counts only if it happened after the regions were paired.
  if (const auto moved = std::max(pairing.primary_since, pairing.taken_at);
      moved > pairing.paired_at)
    role.moved_at = moved;
  if (!pairing.is_paired()) return role;
  role.number = pairing.self;
  role.paired_at = pairing.paired_at;
  role.is_standby = !record::is_primary(view);
  role.primary = role.is_standby ? pairing.peer_name : pairing.self_name;
  if (const auto home = view.find_record(record::system_collection::homes, record::default_home))
    role.term = home->version;
  return role;
}

bool may_act(const record::StateReader& view, WallTime now) {
  const Millis since_1970 = std::chrono::floor<Millis>(now.time_since_epoch());
  return record::is_acting_primary(view, static_cast<std::uint64_t>(since_1970.count()));
}

record::RecordCheck check_of_term(record::Version term) {
  record::RecordCheck check{record::system_collection::homes, record::default_home, {}};
  check.condition.version_is = term;
  return check;
}

bool is_term_over(const record::Outcome& outcome, const record::Command& command) {
  return outcome.refused == Errc::precondition_failed && outcome.part == record::Part::check &&
         outcome.position < command.checks.size() &&
         command.checks[outcome.position].collection == record::system_collection::homes;
}

bool runs_in_both_regions(std::string_view kind) {
  return kind == "region" || kind == "backup" || kind == "drill" || kind == "service-levels";
}

std::string standby_detail(const RegionRole& role) {
  return "it runs in region " + role.primary;
}

}  // namespace mainstay::placement
