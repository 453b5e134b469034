#include "runtime/operations/backup/restore/rehearsal.hpp"

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/repository.hpp"
#include "runtime/replication/store/row_import.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

// The estimated disk space per byte of row data. It allows for partly filled pages and for the log.
constexpr std::uint64_t disk_bytes_per_row_byte = 2;

// Handles a fatal error of the scratch store by throwing, because a failure of the copy must not
// stop the node.
[[noreturn]] void give_up(const Error& error) {
  throw std::runtime_error{to_string(error)};
}

// Deletes the scratch directory on destruction. It also deletes it on construction, because an
// interrupted drill may have left files there.
class Scratch {
 public:
  explicit Scratch(const sys::Path& path) : path_{path} { clear(); }
  ~Scratch() { clear(); }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;

 private:
  void clear() const {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
    if (error) log_warn("drill", "cannot remove '{}': {}", path_.string(), error.message());
  }

  const sys::Path& path_;
};

}  // namespace

json::Value figures_of(const Rehearsed& done, std::chrono::duration<double> took) {
  const record::Counters& moment = done.counters;
  return json::Value::object(
      {{"set", json::Value::string(done.set)},
       {"entry", json::Value::number(moment.applied_index)},
       {"last_write", json::Value::string(time_text(last_write_of(moment)))},
       {"records", json::Value::number(moment.live_records)},
       {"state_hash", json::Value::string(hex_of(moment.hash))},
       {"seconds", json::Value::number(fmt::format("{:.1f}", took.count()))}});
}

Result<Rehearsal> Rehearsal::prepare(Parts parts) {
  Rehearsal rehearsal{std::move(parts)};
  TRY_ASSIGN(SetListing listing, list_sets_of(*rehearsal.parts_.storage, rehearsal.parts_.cluster));
  rehearsal.sets_ = std::move(listing.sets);
  if (!rehearsal.sets_.empty()) return rehearsal;
  return fail(Errc::not_found, "'" + rehearsal.parts_.storage->text() +
                                   "' contains no completed backup of this cluster");
}

Result<Rehearsed> Rehearsal::any() {
  TRY_ASSIGN(const std::vector<SetName> sets, current_sets());
  Moment moment;
  TRY_ASSIGN(moment.entry, draw(sets));
  return rebuild(sets, std::move(moment));
}

// Returns the backups made since the last key rotation or downgrade. The older backups need another
// key or release, which is not damage, so the test restore leaves them out. If no backup is recent
// enough, all backups are returned.
Result<std::vector<SetName>> Rehearsal::current_sets() const {
  TRY_ASSIGN(const Index from, sets_required_from(*parts_.storage, parts_.cluster));
  std::vector<SetName> sets = sets_;
  std::erase_if(sets, [from](const SetName& set) { return set.entry < from; });
  return sets.empty() ? sets_ : sets;
}

Result<Rehearsed> Rehearsal::along(const Plan& plan) {
  std::vector<SetName> sets = sets_;
  // Excludes later backups. A restore from one of them would reach the same final state without
  // reading the files that are to be tested.
  std::erase_if(sets, [&plan](const SetName& set) { return set.entry > plan.set.entry; });
  Moment moment;
  moment.entry = plan.end.entry;
  return rebuild(std::move(sets), std::move(moment));
}

// Chooses a random backup, and then a random restore point between it and the next backup, so that
// only a part of the log has to be listed. The point is the last entry of a file, because the state
// hash is known there.
Result<Index> Rehearsal::draw(const std::vector<SetName>& sets) {
  std::vector<std::size_t> usable;
  for (std::size_t i = 0; i < sets.size(); ++i)
    if (!parts_.damaged.contains(sets[i].text())) usable.push_back(i);
  if (usable.empty()) return fail(Errc::corrupt, "all backups are damaged");
  const std::size_t which = usable[parts_.random->between(0, usable.size() - 1)];
  const SetName& from = sets[which];
  drawn_ = from.text();
  // `sets` is sorted newest first, so the next later backup has the preceding index.
  const SetName* const next = which == 0 ? nullptr : &sets[which - 1];
  Archive archive{{from}, {}};
  TRY_ASSIGN(const auto days, list_log_days(*parts_.storage, parts_.cluster));
  for (const std::string& day : days) {
    if (day < log_day_of(from.taken_at)) continue;
    TRY_ASSIGN(const auto more, list_segments(*parts_.storage, parts_.cluster, day));
    archive.segments.insert(archive.segments.end(), more.begin(), more.end());
    // One more day is listed, because a file that ends after the next backup may begin before it.
    if (next != nullptr && day > log_day_of(next->taken_at)) break;
  }
  sort(archive.segments);
  // `last` is the latest possible restore point: the end of the unbroken log after the chosen
  // backup, but before the next backup.
  Index last = reach_of_sets(archive).front().entry;
  if (next != nullptr) last = std::min(last, next->entry - 1);
  auto files = fewest(archive.segments, from.entry, last);
  if (!files.empty() && files.back().end.entry > last) files.pop_back();
  if (files.empty()) return from.entry;
  return files[parts_.random->between(0, files.size() - 1)].end.entry;
}

Result<void> Rehearsal::check_room(const Manifest& manifest) const {
  TRY(sys::make_directory(parts_.scratch));
  TRY_ASSIGN(const std::uint64_t free, sys::free_bytes(parts_.scratch));
  const std::uint64_t wanted =
      disk_bytes_per_row_byte * manifest.row_bytes + parts_.left_free_bytes;
  if (free >= wanted) return {};
  return fail(
      Errc::storage_full,
      fmt::format("the restored copy needs {} MiB of free space in '{}', but only {} MiB are free",
                  wanted / limits::mib, parts_.scratch.string(), free / limits::mib));
}

Result<Rehearsed> Rehearsal::rebuild(std::vector<SetName> sets, Moment moment) {
  Rehearsed done;
  Watcher watcher = parts_.watcher;
  watcher.damaged = [this, &done](const Error& error) {
    if (done.damage.empty()) done.damage = error.message;
    if (parts_.watcher.damaged) parts_.watcher.damaged(error);
  };
  TRY_ASSIGN(Rebuild rebuild, Rebuild::prepare(*parts_.storage, parts_.keys, std::move(sets),
                                               std::move(moment), std::move(watcher)));
  const Scratch scratch{parts_.scratch};
  TRY(check_room(rebuild.manifest()));
  store::StoreOptions options;
  options.directory = parts_.scratch;
  options.node = NodeId{1};
  options.background = false;
  options.fatal = give_up;
  try {
    TRY_ASSIGN(const Rebuilt rebuilt, rebuild.run([this, &options] {
      return store::RowImport::begin(options, *parts_.random);
    }));
    done.counters = rebuilt.counters;
    if (rebuilt.hole && done.damage.empty()) done.damage = rebuilt.hole->text();
  } catch (const std::runtime_error& error) {
    return fail(Errc::io_error, error.what());
  }
  done.set = rebuild.plan().set.text();
  return done;
}

}  // namespace mainstay::backup
