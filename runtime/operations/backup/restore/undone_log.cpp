#include "runtime/operations/backup/restore/undone_log.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/survey.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::backup {

namespace {

constexpr std::size_t undone_operations_max = 200'000;

// Finds the other region's writes that were made before the restore point, but arrived after it.
// The two regions form a pairing, and send each other their commits in batches called pages.
// `pairing_.position` is the last revision of the other region that this region has received.
class LateArrivals {
 public:
  LateArrivals(const record::StateReader& restored, const Moment& moment)
      : pairing_{record::read_pairing(restored)},
        is_standby_{!record::is_primary(restored)},
        operation_{moment.before} {
    if (moment.at)
      until_ = static_cast<std::uint64_t>(
          std::chrono::floor<Millis>(moment.at->time_since_epoch()).count());
    else if (operation_.empty())
      until_ = restored.counters().stamp.millis;
  }

  // Call it for each log entry after the restore point. If the restore point was given as an
  // idempotency key, its time is not known yet. The first entry contains the write with that key,
  // so that entry's time is used.
  void add_entry(const record::LogBatch& entry) {
    if (until_ == 0) until_ = entry.wall_millis;
  }

  // Counts the writes in the page that the restored state lacks, although they were made by the
  // time of the restore point.
  void add_page(const record::Page& page) {
    // Skips a page (a batch of the other region's commits) if it belongs to another pairing of
    // regions, or if it would leave a gap after the revisions received so far.
    if (page.pairing != pairing_.id || page.after > pairing_.position) return;
    for (const record::PageCommit& commit : page.commits) {
      // The restore excludes the write with the key `operation_` on purpose. That write and all
      // later commits therefore do not count as missing.
      has_met_operation_ =
          has_met_operation_ ||
          (!operation_.empty() &&
           (commit.operation == operation_ || commit.operation.starts_with(operation_ + "/")));
      if (has_met_operation_ || commit.revision <= pairing_.position) continue;
      for (const record::PageChange& change : commit.changes) {
        if (record::is_internal(change.collection) || change.stamp.millis > until_) continue;
        ++count_;
        collections_.insert(change.collection);
        first_ = std::min(first_, change.stamp.millis);
        // A write counts as delayed by an outage if it was sent more than one lease period after it
        // was made.
        was_delayed_ =
            was_delayed_ || page.clock_millis > change.stamp.millis + pairing_.times.lease_ms;
      }
    }
    pairing_.position = std::max(pairing_.position, page.end);
    pairing_.position_millis = std::max(pairing_.position_millis, page.end_millis);
  }

  // Sets UndoneLog::peer_loss or UndoneLog::peer_notice if writes of the other region are or may be
  // missing.
  void report(UndoneLog& log) const {
    if (!pairing_.is_paired()) return;
    // `usual_lag` is how far this region may lag behind the other region's writes before that is
    // reported. A primary normally lags a little. On a standby any lag is reported, because the
    // other region makes most of the writes.
    const std::uint64_t usual_lag = is_standby_ ? 0 : pairing_.times.lease_ms;
    if (count_ != 0)
      (was_delayed_ ? log.peer_loss : log.peer_notice) = fmt::format(
          "region {} made {} {} to {} from {} on, before the restore point, but region {} received "
          "{} only after it. Restore the backup of region {} instead, or repeat the missing writes",
          pairing_.peer_name, count_, count_ == 1 ? "write" : "writes",
          fmt::join(collections_, ", "), mainstay::time_text(WallTime{Millis{first_}}),
          pairing_.self_name, count_ == 1 ? "it" : "them", pairing_.peer_name);
    else if (pairing_.position_millis != 0 && pairing_.position_millis + usual_lag < until_)
      log.peer_notice = unheard_peer_text(pairing_);
  }

 private:
  // `pairing_.position` advances with each page, so that a page which the log repeats is counted
  // only once.
  record::Pairing pairing_;
  bool is_standby_;
  std::string operation_;
  // `until_` is the time of the restore point, and `first_` is the time of the earliest late write,
  // both in Unix milliseconds. `count_` is the number of late writes.
  std::uint64_t until_ = 0, count_ = 0, first_ = UINT64_MAX;
  std::set<std::string> collections_;
  bool has_met_operation_ = false, was_delayed_ = false;
};

// A revoked new token stays in the list as null until the end of the log, so that a repeated
// delivery of its creation does not bring it back.
void add_token_write(const record::StateReader& restored, const std::string& id,
                     std::string_view row, UndoneLog& log) {
  if (record::find_value(restored, record::system_collection::tokens, id)) {
    if (row.empty()) log.revoked_tokens.insert(id);
  } else if (row.empty()) {
    log.new_tokens[id] = {};
  } else {
    log.new_tokens.try_emplace(id, json::parse(row).value_or(json::Value{}));
  }
}

// Adds to `log` the changes of tokens, text erasures and outbound operations in one command. This
// includes the writes in a page from the other region. A write with an empty value is a deletion.
void add_undone_command(const record::StateReader& restored, const record::Command& command,
                        const RestoreSteps& steps, LateArrivals& late, UndoneLog& log) {
  const auto add = [&](const auto& write) {
    if (write.collection == record::system_collection::tokens)
      add_token_write(restored, write.key, write.value.view(), log);
    if (write.collection == record::system_collection::audit &&
        text_of(json::parse(write.value.view()).value_or(json::Value{}), "what") == "erase text")
      log.has_erasure = true;
    if (!steps.holds_operations(write.collection)) return;
    if (log.operations.size() < undone_operations_max)
      steps.add_undone(restored, write.key, write.value.view(), log.operations);
    else
      log.error = Error{Errc::too_large, "it has too many outbound operations"};
  };
  for (const record::Action& action : command.actions) add(action);
  if (command.kind != record::CommandKind::region) return;
  const auto page = record::page_of(command);
  if (!page) return;
  late.add_page(*page);
  for (const record::PageCommit& commit : page->commits)
    for (const record::PageChange& change : commit.changes) add(change);
}

}  // namespace

UndoneLog read_undone_log(Storage& storage, const std::vector<SecretKey>& keys, ClusterId cluster,
                          const record::StateReader& restored, const Moment& moment,
                          consensus::Index last, const Clusters& successors,
                          const RestoreSteps& steps) {
  UndoneLog log;
  LateArrivals late{restored, moment};
  // Reads the log of cluster `id` after the entry `after` and up to `end`. Without `after`, it
  // starts at the oldest archived entry. In its error messages, "it" is the archived log.
  const auto read = [&](ClusterId id, std::optional<consensus::Index> after,
                        consensus::Index end) -> Result<void> {
    if (after >= end) return {};
    SegmentSizes sizes;
    TRY_ASSIGN(auto names,
               after ? list_log_since(storage, id, after, end, sizes) : list_segments(storage, id));
    sort(names);
    consensus::Index done = after.value_or(names.empty() ? end : names.front().first - 1);
    for (const SegmentName& name : fewest(names, done, end)) {
      if (name.first > done + 1) log.error = Error{Errc::not_found, "a part of it is missing"};
      TRY_ASSIGN(const Segment segment, read_segment(storage, name, keys));
      for (const consensus::Entry& entry : segment.entries) {
        if (entry.index <= done || entry.index > end) continue;
        done = entry.index;
        if (entry.kind != consensus::EntryKind::batch) continue;
        TRY_ASSIGN(const record::LogBatch decoded, wire::decode_log_batch(entry.payload));
        late.add_entry(decoded);
        for (const record::Batch& batch : decoded.batches)
          for (const record::Command& command : batch.commands)
            add_undone_command(restored, command, steps, late, log);
      }
    }
    if (done < end) return fail(Errc::not_found, "it ends before the last backup");
    return {};
  };
  if (const auto ended = read(cluster, restored.counters().applied_index, last); !ended)
    log.error = ended.error();
  for (const ClusterSeen& later : successors) {
    // A cluster that was restored from this one may have been a test with its own external systems.
    // If its log changes an outbound operation that is already listed, that operation is marked as
    // disputed.
    const auto earlier = log.operations;
    if (const auto ended = read(later.cluster, std::nullopt, later.end); !ended)
      log.error = ended.error();
    steps.dispute_undone(earlier, log.operations);
  }
  std::erase_if(log.new_tokens, [](const auto& one) { return one.second.is(json::Type::null); });
  late.report(log);
  return log;
}

std::string unheard_peer_text(const record::Pairing& pairing) {
  return "at the restore point, this backup has the writes of region " + pairing.peer_name +
         " only until " + mainstay::time_text(WallTime{Millis{pairing.position_millis}}) +
         ". To get its later writes, restore from that region's backup";
}

}  // namespace mainstay::backup
