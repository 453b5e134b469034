// A rebuild has two phases. choose() makes a plan, which is one backup and the log segments after
// it. run() then imports the backup's rows and replays the segments up to the restore point
// (`moment_`). A file that proves unusable is dropped from `archive_`, and choose() plans again
// without it.
//
// The archived log has one folder per day, and the folders are listed only as far as a plan needs
// them. An "operation" is a client's write, identified by its idempotency key.
//
// A restore to just before an operation takes two searches, because retries can put the key into
// several log entries. find_operation() searches backwards, and finds the last such entry. The
// replay then stops at the first such entry (count_wanted()). If the backup itself already has the
// key, read_rows() rejects that backup.
#include "runtime/operations/backup/restore/rebuild.hpp"

#include <algorithm>
#include <numeric>
#include <span>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/operations/backup/restore/log_time.hpp"
#include "runtime/operations/backup/survey.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::backup {

using consensus::Entry;
using consensus::Index;

namespace {

constexpr std::size_t operations_table = 3;
static_assert(table_names[operations_table] == "operations");

// Returns true for errors that concern a single file, so that another file may be used instead.
// This includes a file that was encrypted for other keys.
bool is_damaged_file(Errc code) {
  return code == Errc::corrupt || code == Errc::unauthorized || code == Errc::not_found ||
         code == Errc::too_large || code == Errc::io_error;
}

// Returns true if `id` is the idempotency key `operation` or the key of one of its parts. The
// writes of a batch have their own keys: KEY/0, KEY/1 and so on.
bool is_part_of(std::string_view id, std::string_view operation) {
  if (!id.starts_with(operation)) return false;
  const std::string_view rest = id.substr(operation.size());
  return rest.empty() || (rest.size() > 1 && rest.front() == '/' &&
                          rest.find_first_not_of("0123456789", 1) == std::string_view::npos);
}

// Returns true if one of the writes stores the call to an actor that has this idempotency key, or
// its result. The command around such a write has a key of its own.
template <class Writes>
bool stores_call(const Writes& writes, const std::string& operation) {
  const std::string mail = cluster::mail::collection_of(""),
                    call = cluster::mail::call_name("", operation);
  return std::ranges::any_of(writes, [&](const auto& write) {
    return write.collection.starts_with(mail) && write.key.starts_with(call) &&
           !write.value.view().empty();
  });
}

// Returns true if the state has a call to an actor with this idempotency key.
bool has_call(const record::StateReader& view, const std::string& operation) {
  bool is_found = false;
  for (const std::string& kind : cluster::mail::stored_kinds(view))
    view.scan_records(cluster::mail::collection_of(kind), cluster::mail::call_name("", operation),
                      "", [&is_found](std::string_view, const record::Record& row) {
                        is_found = is_found || !row.tombstone;
                        return !is_found;
                      });
  return is_found;
}

// Returns true if the command applies a page (a batch of writes replicated from the other region)
// that contains the operation. A replicated write keeps its idempotency key.
bool merges_operation(const record::Command& command, const std::string& operation) {
  if (command.kind != record::CommandKind::region) return false;
  const auto page = record::page_of(command);
  return page && std::ranges::any_of(page->commits, [&operation](const record::PageCommit& commit) {
           return is_part_of(commit.operation, operation) || stores_call(commit.changes, operation);
         });
}

// Returns true if a command in the entry belongs to the operation. A command matches in four
// cases:
//
//   - Its key is `operation`, or a part of it such as `operation`/0.
//   - It stores a call to an actor that has this key.
//   - It applies writes from the other region, one of which matches in these ways.
//   - It consists of several steps, and `operation` names one of them, as KEY/2 does for KEY.
Result<bool> contains_operation(const Entry& entry, const std::string& operation) {
  if (entry.kind != consensus::EntryKind::batch) return false;
  // A quick text search rules out most entries without decoding them. Entries with writes from the
  // other region are always decoded, because their page of writes is split over several actions,
  // and a split can fall inside the key.
  const std::string_view payload = entry.payload.view();
  if (payload.find(operation.substr(0, operation.rfind('/'))) == std::string_view::npos &&
      payload.find(record::system_collection::regions) == std::string_view::npos)
    return false;
  TRY_ASSIGN(const record::LogBatch log_batch, wire::decode_log_batch(entry.payload));
  for (const record::Batch& batch : log_batch.batches)
    for (const record::Command& command : batch.commands)
      if (is_part_of(command.operation, operation) || stores_call(command.actions, operation) ||
          merges_operation(command, operation) ||
          (!command.steps.empty() && is_part_of(operation, command.operation)))
        return true;
  return false;
}

// Returns true if the last write among the segment's first `count` entries is later than the last
// write in the state that `counters` describes.
bool lacks_write(const record::Counters& counters, const Segment& segment, std::size_t count) {
  while (count > 0 && segment.entries[count - 1].kind != consensus::EntryKind::batch) --count;
  if (count == 0) return false;
  return time_behind(segment.entries[count - 1], {}).value_or(WallTime{}) > last_write_of(counters);
}

}  // namespace

WallTime last_write_of(const record::Counters& counters) {
  return WallTime{Millis{static_cast<Millis::rep>(counters.stamp.millis)}};
}

Result<void> check_data_format(const Manifest& manifest) {
  if (manifest.data_format >= store::oldest_data_format &&
      manifest.data_format <= store::data_format())
    return {};
  return fail(Errc::wrong_version,
              fmt::format("backup {} has data format {}, but this program supports format {}. Use "
                          "release {} to restore the backup",
                          SetName::of(manifest).text(), manifest.data_format, store::data_format(),
                          manifest.release));
}

Rebuild::Rebuild(Storage& storage, std::vector<SecretKey> keys, std::vector<SetName> sets,
                 Moment moment, Watcher watcher)
    : storage_{&storage},
      keys_{std::move(keys)},
      moment_{std::move(moment)},
      watcher_{std::move(watcher)},
      cluster_{sets.front().cluster},
      archive_{std::move(sets), {}} {}

Result<Rebuild> Rebuild::prepare(Storage& storage, std::vector<SecretKey> keys,
                                 std::vector<SetName> sets, Moment moment, Watcher watcher) {
  if (sets.empty())
    return fail(Errc::not_found, "'" + storage.text() + "' contains no completed backup");
  Rebuild rebuild{storage, std::move(keys), std::move(sets), std::move(moment), std::move(watcher)};
  TRY(add_catalogue(storage, rebuild.cluster_, rebuild.archive_));
  TRY(rebuild.list_days());
  if (!rebuild.moment_.before.empty()) {
    TRY_ASSIGN(const Index found, rebuild.find_operation());
    rebuild.moment_.entry = found - 1;
  }
  TRY(rebuild.choose());
  // Finds how much of the log the given keys can decrypt. This is needed if the latest state is
  // requested and a backup could not be decrypted. The keys were then changed at some point, so the
  // end of the log is encrypted for other keys too. A binary search finds the first segment that
  // cannot be decrypted. That segment is dropped here, so that a dry run shows the real restore
  // point.
  while (rebuild.damage_ && rebuild.damage_->code == Errc::unauthorized && !rebuild.moment_.at &&
         !rebuild.moment_.entry) {
    const std::vector<SegmentName>& segments = rebuild.plan_.segments;
    const auto first_unreadable =
        std::ranges::partition_point(segments, [&](const SegmentName& name) {
          const auto segment = read_segment(storage, name, rebuild.keys_);
          return segment || segment.error().code != Errc::unauthorized;
        });
    if (first_unreadable == segments.end()) break;
    rebuild.drop(*first_unreadable);
    TRY(rebuild.choose());
  }
  return rebuild;
}

void Rebuild::report_damage(const Error& error) {
  if (!damage_) damage_ = error;
  if (watcher_.damaged) watcher_.damaged(error);
}

void Rebuild::report_progress(const char* what, std::uint64_t done, std::uint64_t goal) const {
  if (watcher_.progress) watcher_.progress(what, done, goal);
}

// --- Choosing the files to read ---

// Sorts `days_` into the order in which the days will be listed. Listing a day is slow, because it
// can have one file per second. The days around the restore point therefore come first, then the
// older days, and then the newer days.
Result<void> Rebuild::list_days() {
  TRY_ASSIGN(days_, list_log_days(*storage_, cluster_));
  // `until` estimates the time of the restore point. For a log entry, it is the time of the
  // earliest backup that includes that entry.
  WallTime until = moment_.at.value_or(WallTime::max());
  for (const SetName& set : archive_.sets)
    if (moment_.entry && set.entry >= *moment_.entry) until = std::min(until, set.taken_at);
  auto newer = std::upper_bound(days_.begin(), days_.end(), log_day_of(until));
  // The first entry after the restore point may be in the next day.
  if (newer != days_.end()) ++newer;
  // Days are taken from the back of `days_`. If the days are 1 to 5 and the restore point is on day
  // 2, the order of listing becomes 3, 2, 1, 4, 5.
  std::reverse(newer, days_.end());
  std::rotate(days_.begin(), newer, days_.end());
  // For a restore to a time, the day after the restore point and its own day are listed at once.
  // Wrong clocks may have put earlier entries into the later day's folder.
  for (int i = 0; i < 2 && moment_.at && !days_.empty() && days_.back() >= log_day_of(until); ++i)
    TRY(list_next_day());
  return {};
}

Result<void> Rebuild::list_next_day() {
  const std::string day = std::move(days_.back());
  days_.pop_back();
  TRY_ASSIGN(const std::vector<SegmentName> more, list_segments(*storage_, cluster_, day));
  archive_.segments.insert(archive_.segments.end(), more.begin(), more.end());
  return {};
}

// Lists one more day at a time, until the listed files give a plan without a gap or no days are
// left.
Result<Plan> Rebuild::plan_anew() {
  while (true) {
    auto plan = make_plan(archive_, moment_);
    const bool is_whole = plan && !plan->hole && !archive_.segments.empty();
    const bool is_forked = !plan && plan.error().code == Errc::conflict;
    // A fork in the log also ends the search, unless the restore point is a time. An older day may
    // then show that the time lies before the fork.
    if (is_whole || days_.empty() || (is_forked && !moment_.at && !archive_.segments.empty()))
      return plan;
    TRY(list_next_day());
  }
}

// Makes a plan and opens its backup. It plans again if that backup is damaged or is later than the
// requested time.
Result<void> Rebuild::choose() {
  while (true) {
    auto plan = plan_anew();
    if (!plan && damage_) {
      const std::string hint = storage_->recovery_hint();
      return fail(damage_->code, damage_->message +
                                     ". The remaining backup files are not sufficient: " +
                                     plan.error().message + (hint.empty() ? "" : ". " + hint));
    }
    if (!plan) return Failure{plan.error()};
    plan_ = *std::move(plan);
    auto set = SetReader::open(*storage_, plan_.set, keys_);
    if (!set && !is_damaged_file(set.error().code)) return Failure{set.error()};
    if (set) {
      TRY(check_data_format(set->manifest()));
      set_ = *std::move(set);
      // A rescue is a backup of a stopped node's disk. It may have been taken long after the last
      // write, so the time in its name is not the time of its data.
      if (ends_with_rescue(*storage_, plan_))
        plan_.end.at = std::min(plan_.end.at, last_write_of(set_->manifest().counters));
      if (!moment_.at || last_write_of(set_->manifest().counters) <= *moment_.at) return {};
      // The backup's last write is stamped later than the requested time. If the archived log shows
      // that the backup's entry is early enough, that timestamp is wrong and the backup is used.
      // Otherwise the next plan must start from an earlier backup.
      if (plan_.set.entry <= last_entry_by(archive_, *moment_.at)) return {};
      moment_.later = plan_.set.entry;
    } else {
      report_damage(set.error());
      lose(plan_.set);
    }
  }
}

Result<Index> Rebuild::find_operation() {
  Index before = UINT64_MAX;  // The entries from this index on do not contain the operation.
  while (!days_.empty()) {
    const std::size_t known = archive_.segments.size();
    TRY(list_next_day());
    std::vector<SegmentName> day{archive_.segments.begin() + static_cast<std::ptrdiff_t>(known),
                                 archive_.segments.end()};
    TRY_ASSIGN(const auto found, find_operation_in(std::move(day), before));
    if (found) return *found;
  }
  const std::string missing = "the archived log in '" + storage_->text() +
                              "' has no operation with the idempotency key '" + moment_.before +
                              "'";
  if (damage_)
    return fail(damage_->code,
                damage_->message + ". The remaining backup files are not sufficient: " + missing);
  return fail(Errc::not_found, missing);
}

Result<std::optional<Index>> Rebuild::find_operation_in(std::vector<SegmentName> segments,
                                                        Index& before) {
  sort(segments);
  for (auto files = fewest(segments, 0, before - 1); !files.empty();) {
    const SegmentName name = files.back();
    files.pop_back();
    const auto segment = read_segment(*storage_, name, keys_);
    if (!segment) {
      if (!is_damaged_file(segment.error().code)) return Failure{segment.error()};
      report_damage(segment.error());
      drop(name);
      std::erase(segments, name);
      files = fewest(segments, 0, before - 1);
      continue;
    }
    for (auto entry = segment->entries.rbegin(); entry != segment->entries.rend(); ++entry) {
      if (entry->index >= before) continue;
      TRY_ASSIGN(const bool found, contains_operation(*entry, moment_.before));
      if (found) return std::optional{entry->index};
    }
    before = std::min(before, name.first);
  }
  return std::optional<Index>{};
}

// --- Reading the files ---

Result<Rebuilt> Rebuild::run(const Begin& begin) {
  while (true) {
    TRY_ASSIGN(auto import, begin());
    TRY_ASSIGN(bool is_restored, read_rows(*import));
    if (is_restored) {
      TRY_ASSIGN(is_restored, replay(*import));
    }
    if (is_restored) return Rebuilt{std::move(import), counters_, plan_.hole};
    import.reset();
    TRY(choose());
  }
}

Result<bool> Rebuild::read_rows(store::RowImport& import) {
  const Manifest& manifest = set_->manifest();
  const auto goal = std::accumulate(manifest.rows.begin(), manifest.rows.end(), std::uint64_t{0});
  const auto refused = [this](const Error& error) -> Result<bool> {
    report_damage(error);
    lose(plan_.set);
    return false;
  };
  const auto not_these_rows = [&](const Error& error) {
    return refused({error.code, plan_.set.text() + " cannot be used: " + error.message});
  };
  for (std::uint64_t count = 0;; ++count) {
    report_progress("rows", count, goal);
    const auto row = set_->next();
    if (!row && is_damaged_file(row.error().code)) return refused(row.error());
    if (!row) return Failure{row.error()};
    if (!*row) break;
    // The table of idempotency keys shows that this backup already contains the write that the
    // restore must exclude. The log entry that find_operation() found was thus only a retry of that
    // write, and an older backup is needed.
    if (!moment_.before.empty() && (*row)->table == operations_table &&
        is_part_of((*row)->key, moment_.before)) {
      drop(plan_.set);
      return false;
    }
    const auto added = import.add({(*row)->table, (*row)->key, (*row)->value});
    if (!added && added.error().code == Errc::corrupt) return not_these_rows(added.error());
    if (!added) return Failure{added.error()};
  }
  const auto ended = import.end_rows(manifest.counters, manifest.data_format);
  if (!ended && ended.error().code == Errc::corrupt) return not_these_rows(ended.error());
  if (!ended) return Failure{ended.error()};
  // The same applies to a call to an actor, whose key is in the actor's mail instead.
  if (!moment_.before.empty()) {
    TRY_ASSIGN(const record::StateReader* imported, import.view());
    if (has_call(*imported, moment_.before)) {
      drop(plan_.set);
      return false;
    }
  }
  counters_ = manifest.counters;
  return true;
}

Result<bool> Rebuild::replay(store::RowImport& import) {
  ended_ = false;
  for (std::size_t next = 0; next < plan_.segments.size() && !ended_;) {
    const SegmentName name = plan_.segments[next++];
    if (name.end.entry <= counters_.applied_index) continue;
    const auto segment = read_segment(*storage_, name, keys_);
    if (segment) {
      TRY_ASSIGN(const bool applied, apply(import, *segment));
      if (!applied) return false;
      report_progress("log entries", counters_.applied_index - plan_.set.entry,
                      plan_.end.entry - plan_.set.entry);
      continue;
    }
    if (!is_damaged_file(segment.error().code)) return Failure{segment.error()};
    report_damage(segment.error());
    drop(name);
    // If the next plan starts from the same backup, the imported rows stay valid. The replay then
    // restarts with that plan's segments, and skips those that are already applied.
    const SetName set = plan_.set;
    TRY(choose());
    if (plan_.set != set) return false;
    next = 0;
  }
  if (!moment_.at) return true;
  TRY_ASSIGN(const record::StateReader* restored, import.view());
  TRY(check_time_is_certain(record::read_time_state(*restored), *moment_.at));
  return true;
}

// Applies the segment's entries that follow the rebuilt state, up to the restore point. It first
// checks that the segment continues that state. A mismatch directly after the backup is blamed on
// the backup, and any later mismatch on the segment.
Result<bool> Rebuild::apply(store::RowImport& import, const Segment& segment) {
  const auto refused = [&](const std::string& why) -> Result<bool> {
    report_damage({Errc::corrupt,
                   "the archived log in '" + segment.name.path() + "' cannot be used: " + why});
    drop(segment.name);
    return false;
  };
  // `from` is the position in the segment of the first entry that is not applied yet. `term` is the
  // term of the entry before it, according to the segment.
  const std::size_t from = counters_.applied_index + 1 - segment.name.first;
  const consensus::Term term = from == 0 ? segment.term_before : segment.entries[from - 1].term;
  if (counters_.applied_index == plan_.set.entry &&
      (term != counters_.applied_term || lacks_write(counters_, segment, from))) {
    // The backup does not match the log. It came from a disk that ended with uncommitted entries,
    // or from a disk that was rolled back.
    drop(plan_.set);
    return false;
  }
  if (term != counters_.applied_term)
    return refused(
        fmt::format("the file belongs to a different history of the cluster. The file expects log "
                    "entry {} to have term {}, but that entry has term {} in the restored data",
                    counters_.applied_index, term, counters_.applied_term));
  const auto wanted = count_wanted(segment, from);
  if (!wanted && wanted.error().code == Errc::conflict) return Failure{wanted.error()};
  if (!wanted) return refused(wanted.error().message);
  ended_ = *wanted < segment.entries.size();
  if (*wanted == from) return true;
  const auto counters = import.apply(std::span{segment.entries}.subspan(from, *wanted - from));
  if (!counters && counters.error().code == Errc::corrupt) return refused(counters.error().message);
  if (!counters) return Failure{counters.error()};
  counters_ = *counters;
  // The segment's state hash describes the state after its last entry. It is therefore compared
  // only if the whole segment was applied.
  if (ended_ || !segment.state_hash || *segment.state_hash == counters_.hash ||
      MUTANT(state_hash_not_compared))
    return true;
  return refused(
      fmt::format("the restored data differs from the original. After applying this file, the "
                  "state hash is {}, but the original cluster had {}",
                  hex_of(counters_.hash), hex_of(*segment.state_hash)));
}

Result<std::size_t> Rebuild::count_wanted(const Segment& segment, std::size_t from) const {
  if (moment_.at)
    return first_entry_after(archive_, segment, from, last_write_of(counters_), moment_);
  for (std::size_t i = from; i < segment.entries.size(); ++i) {
    const Entry& entry = segment.entries[i];
    if (moment_.entry && entry.index > *moment_.entry) return i;
    if (!moment_.before.empty()) {
      TRY_ASSIGN(const bool is_excluded_write, contains_operation(entry, moment_.before));
      if (is_excluded_write) return i;
    }
  }
  return segment.entries.size();
}

}  // namespace mainstay::backup
