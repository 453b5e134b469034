#include "runtime/record/regions/pairing.hpp"

#include <algorithm>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_state.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

using json::Value;

// The fields of the stored records. All of them are omitted if they are zero, false or empty.

void take_over_fields(json::Fields& f, TakeOver& taken) {
  f.optional("taken_by", taken.region);
  f.optional("taken_stamp_millis", taken.stamp.millis);
  f.optional("taken_stamp_counter", taken.stamp.counter);
  f.optional("taken_millis", taken.millis);
}

void pairing_fields(json::Fields& f, Pairing& row) {
  if (f.is_reading()) row.times = {0, 0, 0};  // An omitted time is 0, and not the default.
  f.optional("id", row.id);
  f.optional("self", row.self);
  f.optional("peer", row.peer);
  f.optional("last_number", row.last_number);
  f.optional("self_name", row.self_name);
  f.optional("peer_name", row.peer_name);
  f.optional("hold_ms", row.times.hold_ms);
  f.optional("lease_ms", row.times.lease_ms);
  f.optional("silence_ms", row.times.silence_ms);
  f.optional("paired_at", row.paired_at);
  f.optional("started_at", row.started_at);
  f.optional("source", row.source);
  f.optional("shared_until", row.shared_until);
  f.optional("peer_cluster", row.peer_cluster);
  f.optional("peer_version", row.peer_version);
  f.optional("peer_newest_version", row.peer_newest_version);
  f.optional("peer_has_merged", row.peer_has_merged);
  f.optional("arbiter", row.arbiter);
  f.optional("peer_arbiter", row.peer_arbiter);
  f.optional("paused_until", row.paused_until_millis);
  f.optional("taken_at", row.taken_at);
  f.optional("returned_at", row.returned_at);
  f.optional("primary_since", row.primary_since);
  f.optional("primary_since_millis", row.primary_since_millis);
  take_over_fields(f, row.taken_before_removal);
}

void progress_fields(json::Fields& f, Pairing& row) {
  f.optional("position", row.position);
  f.optional("position_millis", row.position_millis);
  f.optional("acknowledged", row.acknowledged);
  f.optional("heard", row.heard_millis);
  f.optional("peer_clock", row.peer_clock_millis);
  f.optional("peer_floor", row.peer_floor_millis);
  f.optional("beat", row.beat_millis);
  f.optional("lease_until", row.lease_until_millis);
  f.optional("stepped_back_at", row.stepped_back_at);
  f.optional("floor", row.stamp_floor.millis);
  f.optional("floor_counter", row.stamp_floor.counter);
  f.optional("floor_revision", row.floor_revision);
}

void home_fields(json::Fields& f, Home& row) {
  f.optional("belongs", row.belongs);
  f.optional("holder", row.holder);
  take_over_fields(f, row.taken);
  f.optional("lease_ms", row.times.lease_ms);
  f.optional("silence_ms", row.times.silence_ms);
  f.optional("default_times", row.times.are_defaults);
}

Pairing pairing_of_rows(const Value& pairing_value, const Value& progress_value) {
  Pairing pairing = json::read<Pairing>(pairing_value, pairing_fields);
  json::read_into(progress_value, pairing, progress_fields);
  return pairing;
}

// Returns the record's value at a past revision. The value is JSON null if the record did not exist
// then. Returns nullopt if that revision is no longer retained.
std::optional<Value> region_row_at(const StateReader& view, const char* key, Revision revision) {
  const auto record = record_at(view, system_collection::regions, key, revision);
  if (!record) return std::nullopt;
  if (!*record) return Value{};
  return json::parse((*record)->value.view()).value_or(Value{});
}

bool is_local_collection(std::string_view name) {
  const InternalCollection* internal = find_internal(name);
  return internal != nullptr && internal->scope == InternalCollection::Scope::local;
}

}  // namespace

bool Pairing::has_lease(std::uint64_t now_millis) const {
  if (!is_paired() || (!has_joined() && !has_heard_peer())) return true;
  // The lease ends if the clock has gone back too far since the last heartbeat. MUTANT(name) is
  // false except in tests that inject the named bug.
  const bool stepped_back = now_millis + lease_step_back_ms_max < beat_millis;
  return now_millis < lease_until_millis &&
         (!stepped_back || MUTANT(region_lease_survives_step_back));
}

bool Pairing::is_peer_silent(std::uint64_t now_millis) const {
  return has_heard_peer() && now_millis >= heard_millis + times.silence_ms;
}

std::string Pairing::name_of(RegionNumber number) const {
  if (number != 0 && number == self) return self_name;
  if (number != 0 && number == peer) return peer_name;
  return "region " + std::to_string(number);
}

RegionNumber Pairing::number_of(std::string_view name) const {
  if (name == self_name) return self;
  return name == peer_name ? peer : 0;
}

Value pairing_row(const Pairing& pairing) {
  return json::write(pairing, pairing_fields);
}

Value progress_row(const Pairing& pairing) {
  return json::write(pairing, progress_fields);
}

Value home_row(const Home& home) {
  return json::write(home, home_fields);
}

Home home_of_row(const Value& row) {
  return json::read<Home>(row, home_fields);
}

// Reads the stored pairing with the other region. Replication and the integration hub call this
// function very often, and the rows rarely change between calls. Each thread therefore caches the
// rows that it parsed last.
Pairing read_pairing(const StateReader& view) {
  const auto row = view.find_record(system_collection::regions, pairing_key);
  if (!row || row->tombstone) return {};
  const Record progress =
      view.find_record(system_collection::regions, progress_key).value_or(Record{});
  thread_local std::string last_row;
  thread_local std::string last_progress;
  thread_local Pairing without_progress;
  thread_local Pairing parsed;
  const bool is_other_row = row->value.view() != last_row;
  if (is_other_row) {
    last_row = row->value.view();
    without_progress = json::read<Pairing>(json::parse(last_row).value_or(Value{}), pairing_fields);
  }
  if (is_other_row || progress.value.view() != last_progress) {
    last_progress = progress.value.view();
    parsed = without_progress;
    json::read_into(json::parse(last_progress).value_or(Value{}), parsed, progress_fields);
  }
  return parsed;
}

std::optional<Pairing> pairing_at(const StateReader& view, Revision revision) {
  const auto pairing = region_row_at(view, pairing_key, revision);
  const auto progress = region_row_at(view, progress_key, revision);
  if (!pairing || !progress) return std::nullopt;
  return pairing->is(json::Type::object) ? pairing_of_rows(*pairing, *progress) : Pairing{};
}

// Returns the version clock's value at `revision`, but at least `commit_stamp`. The clock's 32-bit
// counter ticks once per commit, and overflows into the milliseconds.
HlcStamp version_stamp(const Pairing& pairing, Revision revision, HlcStamp commit_stamp) {
  const std::uint64_t ticks =
      pairing.stamp_floor.counter + (revision - std::min(revision, pairing.floor_revision));
  const HlcStamp ticked{pairing.stamp_floor.millis + (ticks >> 32),
                        static_cast<std::uint32_t>(ticks)};
  return std::max(commit_stamp, ticked);
}

Homes read_homes(const StateReader& view) {
  Homes homes;
  scan_rows(view, system_collection::homes, "", [&homes](std::string_view key, const Value& row) {
    homes.emplace(key, home_of_row(row));
    return true;
  });
  return homes;
}

Home home_of(const Homes& homes, std::string_view collection) {
  auto at = homes.find(collection);
  if (at == homes.end()) at = homes.find(default_home);
  return at == homes.end() ? Home{} : at->second;
}

TakeOver last_take_over(const StateReader& view) {
  const TakeOver own = read_pairing(view).taken_before_removal;
  const auto row = find_value(view, system_collection::homes, default_home);
  if (!row) return own;
  // The take-over is stored twice: in this region's own pairing row (`own`), and in the replicated
  // row of the default home (`shared`). The later one counts, because the other region may have
  // overwritten the default home in a hand-over, before it learned of the take-over.
  const TakeOver shared = home_of_row(*row).taken;
  return own.stamp > shared.stamp ? own : shared;
}

bool took_over_automatically(const StateReader& view, const Pairing& pairing) {
  const auto row = view.find_record(system_collection::regions, automatic_key);
  return row && !row->tombstone && row->revision == pairing.taken_at;
}

bool is_primary(const StateReader& view) {
  const auto row = find_value(view, system_collection::homes, default_home);
  return !row || home_of_row(*row).holder == read_pairing(view).self;
}

bool is_acting_primary(const StateReader& view, std::uint64_t now_millis) {
  return is_primary(view) && read_pairing(view).has_lease(now_millis);
}

bool is_replicated(std::string_view collection, std::string_view key) {
  if (collection == system_collection::collections) return !is_local_collection(key);
  if (MUTANT(region_local_collection_sent) && collection != system_collection::regions) return true;
  return !is_local_collection(collection);
}

bool follows_home(std::string_view collection, const Declaration& declaration) {
  if (const InternalCollection* internal = find_internal(collection))
    return internal->scope == InternalCollection::Scope::primary;
  return declaration.conflict == ConflictRule::home_region ||
         (declaration.ledger && declaration.ledger->never_below);
}

Result<void> check_regions_allow(const StateReader& view, ClusterVersion version) {
  const Pairing pairing = read_pairing(view);
  if (!pairing.is_paired()) return {};
  if (pairing.has_heard_peer() && version > pairing.peer_newest_version)
    return fail(Errc::conflict, "region '" + pairing.peer_name +
                                    "' supports cluster versions only up to " +
                                    std::to_string(pairing.peer_newest_version) +
                                    ". Upgrade its nodes first, and then finalize both regions");
  return {};
}

FeedMark mark_at(const StateReader& view, Revision revision) {
  if (!view.find_record(system_collection::regions, pairing_key)) return {0, revision};
  if (const auto then = pairing_at(view, revision))
    return {then->self, revision, then->peer, then->is_paired() ? then->position : 0};
  // The pairing's state at that revision has expired, so it is unknown how far the other region's
  // commits had been merged. The mark therefore holds only this region's revision.
  const Pairing now = read_pairing(view);
  return {revision < now.started_at ? 0 : now.self, revision};
}

// Translates a reader's position in the change feed (`mark`) into a revision of this region. A mark
// from this region, or from before any pairing, is used as it is.
Revision resume_after(const StateReader& view, const FeedMark& mark) {
  if (mark.region == 0) return mark.revision;
  const Pairing pairing = read_pairing(view);
  if (mark.region == pairing.self) return mark.revision;
  if (MUTANT(region_cursor_ignores_peer)) return pairing.primary_since;
  // The mark is from the peer, which had merged this region's commits up to the local revision
  // `peer_revision`. The reader has seen those commits. Every commit that the peer made after the
  // mark was merged here after that revision, so the reader misses nothing by continuing there.
  if (mark.peer_revision != 0 && mark.peer == pairing.self) return mark.peer_revision;
  // This region was created from a backup of the region `source`, so their revisions are the same
  // up to `shared_until`.
  if (mark.region == pairing.source) return std::min(mark.revision, pairing.shared_until);
  if (mark.peer_revision != 0 && mark.peer == pairing.source)
    return std::min(mark.peer_revision, pairing.shared_until);
  // The mark cannot be translated, so the reader starts over. If the feed no longer reaches back
  // that far, the reader notices the gap and catches up from the records.
  return 0;
}

}  // namespace mainstay::record
