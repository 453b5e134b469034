#include "runtime/record/regions/pairing.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_state.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

using json::Value;

// Each of these functions lists the fields of one stored record. For each field, it calls `visit`
// with the JSON name and the C++ member. RegionRowReader and RegionRowWriter are the visitors for
// reading and writing.

template <class Taken, class Visit>
void take_over_members(Taken& taken, Visit visit) {
  visit("taken_by", taken.region);
  visit("taken_stamp_millis", taken.stamp.millis);
  visit("taken_stamp_counter", taken.stamp.counter);
  visit("taken_millis", taken.millis);
}

template <class Row, class Visit>
void pairing_members(Row& row, Visit visit) {
  visit("id", row.id);
  visit("self", row.self);
  visit("peer", row.peer);
  visit("last_number", row.last_number);
  visit("self_name", row.self_name);
  visit("peer_name", row.peer_name);
  visit("hold_ms", row.times.hold_ms);
  visit("lease_ms", row.times.lease_ms);
  visit("silence_ms", row.times.silence_ms);
  visit("paired_at", row.paired_at);
  visit("started_at", row.started_at);
  visit("source", row.source);
  visit("shared_until", row.shared_until);
  visit("peer_cluster", row.peer_cluster);
  visit("peer_version", row.peer_version);
  visit("peer_newest_version", row.peer_newest_version);
  visit("peer_has_merged", row.peer_has_merged);
  visit("arbiter", row.arbiter);
  visit("peer_arbiter", row.peer_arbiter);
  visit("paused_until", row.paused_until_millis);
  visit("taken_at", row.taken_at);
  visit("returned_at", row.returned_at);
  visit("primary_since", row.primary_since);
  visit("primary_since_millis", row.primary_since_millis);
  take_over_members(row.taken_before_removal, visit);
}

template <class Row, class Visit>
void progress_members(Row& row, Visit visit) {
  visit("position", row.position);
  visit("position_millis", row.position_millis);
  visit("acknowledged", row.acknowledged);
  visit("heard", row.heard_millis);
  visit("peer_clock", row.peer_clock_millis);
  visit("peer_floor", row.peer_floor_millis);
  visit("beat", row.beat_millis);
  visit("lease_until", row.lease_until_millis);
  visit("stepped_back_at", row.stepped_back_at);
  visit("floor", row.stamp_floor.millis);
  visit("floor_counter", row.stamp_floor.counter);
  visit("floor_revision", row.floor_revision);
}

template <class Row, class Visit>
void home_members(Row& row, Visit visit) {
  visit("belongs", row.belongs);
  visit("holder", row.holder);
  take_over_members(row.taken, visit);
  visit("lease_ms", row.times.lease_ms);
  visit("silence_ms", row.times.silence_ms);
  visit("default_times", row.times.are_defaults);
}

// Writes each visited field to `row`. Fields that are zero, false or empty are omitted.
struct RegionRowWriter {
  Value* row;

  void operator()(const char* name, const std::string& text) const { set_if_any(*row, name, text); }
  void operator()(const char* name, bool flag) const {
    if (flag) row->set(name, Value::boolean(true));
  }
  template <std::integral Number>
  void operator()(const char* name, Number number) const {
    if (number != 0) row->set(name, Value::number(number));
  }
};

struct RegionRowReader {
  const Value* row;

  void operator()(const char* name, std::string& text) const { text = json::text_of(*row, name); }
  void operator()(const char* name, bool& flag) const { flag = json::flag_at(*row, name); }
  template <std::integral Number>
  void operator()(const char* name, Number& number) const {
    number = static_cast<Number>(json::number_at(*row, name));
  }
};

Pairing pairing_of_rows(const Value& pairing_value, const Value& progress_value) {
  Pairing pairing;
  pairing_members(pairing, RegionRowReader{&pairing_value});
  progress_members(pairing, RegionRowReader{&progress_value});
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
  Value row = Value::object();
  pairing_members(pairing, RegionRowWriter{&row});
  return row;
}

Value progress_row(const Pairing& pairing) {
  Value row = Value::object();
  progress_members(pairing, RegionRowWriter{&row});
  return row;
}

Value home_row(const Home& home) {
  Value row = Value::object();
  home_members(home, RegionRowWriter{&row});
  return row;
}

Home home_of_row(const Value& row) {
  Home home;
  home_members(home, RegionRowReader{&row});
  return home;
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
  thread_local Pairing parsed;
  if (row->value.view() != last_row) {
    last_row = row->value.view();
    const Value value = json::parse(last_row).value_or(Value{});
    pairing_members(parsed, RegionRowReader{&value});
  }
  if (progress.value.view() != last_progress) {
    last_progress = progress.value.view();
    const Value value = json::parse(last_progress).value_or(Value{});
    progress_members(parsed, RegionRowReader{&value});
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
  if (version < regions_version)
    return fail(Errc::conflict, "this cluster is paired with region '" + pairing.peer_name +
                                    "', but cluster version " + std::to_string(version) +
                                    " does not support regions. Run `mainstay region remove` "
                                    "first");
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
