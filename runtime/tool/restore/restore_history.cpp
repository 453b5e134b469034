// A restore point is a time, or the moment before the write with a given idempotency key. The code
// calls such a write an `operation`. In a backup::Moment, `at` is the time and `before` is the
// idempotency key.
//
// There are three ways to find a record's value at a restore point:
//
//   version_at()      searches the record's own history, which lists its versions with their
//                     write times
//   record_by_node()  lets the node find the value for a time
//   revision_at()     converts the restore point to a revision, at which the record is then read
//
// A time is usable only if the clocks were right. check_time_is_certain() fails if the cluster's
// timestamps do not reliably show which writes came before that time. The error `compacted` means
// that the needed history has expired.
#include "runtime/tool/restore/restore_history.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/operations/backup/restore/log_time.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/tool/cluster/cluster_time.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

Failure not_held() {
  return fail(Errc::compacted,
              "the cluster's change history does not cover the requested restore point");
}

// `written` is the timestamp of the first write after the restore point `at`. Fails if that
// timestamp is in the future. The clock that dated the write was then wrong, so the write may
// really have been made before `at`.
Result<void> check_is_later(const Run& run, WallTime written, WallTime at) {
  if (written <= run.world.clock.wall() + host_clock_error_max) return {};
  return backup::time_is_uncertain(at);
}

// Returns the time of the first commit after `revision`, or nullopt if there is none. Fails with
// `compacted` if that commit has expired.
Result<std::optional<WallTime>> next_commit(Run& run, std::uint64_t revision) {
  while (true) {
    TRY_ASSIGN(const json::Value page,
               run.get("/v1/changes?wait=0&limit=1&after=" + std::to_string(revision)));
    const json::Array& changes = items_at(page, "changes");
    if (!changes.empty()) return mainstay::time_of(text_of(changes.front(), "time"));
    const std::uint64_t next = number_at(page, "next");
    if (next <= revision) return std::optional<WallTime>{};
    revision = next;  // An empty page does not mean that the feed has ended.
  }
}

// Finds the newest revision at time `at` by binary search. Commit times increase with revisions.
Result<std::uint64_t> revision_by(Run& run, WallTime at) {
  // The change feed still has all commits after the revision `held`.
  TRY_ASSIGN(const std::uint64_t held, held_from(run));
  TRY_ASSIGN(const std::uint64_t newest, newest_revision(run));
  std::uint64_t to = newest;
  // `first_later` becomes the time of the first commit after `at`, if there is such a commit.
  WallTime first_later = at;
  for (std::uint64_t from = held; from < to;) {
    // The search ends at the lowest revision whose next commit is after `at`, or does not exist.
    const std::uint64_t middle = from + (to - from) / 2;
    auto next = next_commit(run, middle);
    // When a cluster is restored from a backup, its revisions jump to the next multiple of
    // `restored_revisions`. `middle` may therefore be a number that was skipped, and the feed
    // rejects it as `compacted`. The search then reads the first commit after the skipped range,
    // which ends at `after_gap`.
    const std::uint64_t after_gap = record::last_restore(middle) + record::restored_revisions;
    if (!next && next.error().code == Errc::compacted && after_gap <= newest)
      next = next_commit(run, after_gap);
    if (!next) return Failure{next.error()};
    if (!*next || **next > at) {
      to = middle;
      first_later = next->value_or(at);
    } else {
      from = middle + 1;
    }
  }
  TRY(check_is_later(run, first_later, at));
  // If even the oldest retained commit is after `at`, the wanted revision may have expired.
  if (to == held && held != 0) return not_held();
  return to;
}

// Returns the outcome of a write by its idempotency key, or nullopt if the key is unknown.
Result<std::optional<json::Value>> outcome_of(Run& run, const std::string& operation) {
  auto known = run.get("/v1/operations/" + http::percent_encode(operation));
  if (known) return std::optional{*std::move(known)};
  if (known.error().code == Errc::not_found) return std::optional<json::Value>{};
  return Failure{known.error()};
}

// Returns the outcome of the write with this idempotency key. For a batch, it returns the outcomes
// of its writes, which have the keys KEY/0, KEY/1 and so on.
Result<json::Array> outcomes_of(Run& run, const std::string& operation) {
  TRY_ASSIGN(auto outcome, outcome_of(run, operation));
  if (outcome) return json::Array{*std::move(outcome)};
  json::Array outcomes;
  for (std::size_t i = 0; i < limits::batch_operations_max; ++i) {
    TRY_ASSIGN(outcome, outcome_of(run, operation + "/" + std::to_string(i)));
    if (!outcome) break;
    outcomes.push_back(*std::move(outcome));
  }
  return outcomes;
}

// Returns the revision just before the first change of the write or batch with this idempotency
// key.
Result<std::uint64_t> revision_before(Run& run, const std::string& operation) {
  TRY_ASSIGN(const json::Array outcomes, outcomes_of(run, operation));
  if (outcomes.empty())
    return fail(Errc::compacted,
                "operation " + operation + " is unknown or older than the retention window");
  std::uint64_t first = UINT64_MAX;  // The first revision that the operation wrote.
  for (const json::Value& one : outcomes)
    if (const std::uint64_t revision = number_at(one, "revision"); revision != 0)
      first = std::min(first, revision);
  if (first != UINT64_MAX) return first - 1;
  return fail(Errc::conflict, "operation " + operation +
                                  " did not change any record. Its state is " +
                                  text_of(outcomes.front(), "state"));
}

// The version of a record that was current at a given time.
struct VersionByTime {
  // False if the history has no version from that time or earlier.
  bool is_retained = false;
  // The version's value. It is empty if the version is a deletion, or is not retained.
  std::optional<json::Value> value;
  // The write time of the record's next version. If there is no later version, this is the time
  // that was searched for.
  WallTime first_later;
  WallTime written = {};  // The version's write time. It is set only if `is_retained` is true.
};

// Finds the record's version at time `at` in its history. This is more exact than converting `at`
// to a revision. A version from the other region has the time of its write, but its commit here has
// the later time of its arrival.
Result<VersionByTime> version_at(Run& run, const std::string& collection, const std::string& key,
                                 WallTime at) {
  VersionByTime found{false, std::nullopt, at};
  TRY(each_version(run, collection, key, [&](const json::Value& version) {
    const auto written = mainstay::time_of(text_of(version, "time"));
    found.is_retained = written && *written <= at;
    // Versions arrive newest first, so the last assignment to `first_later` is the oldest version
    // after `at`.
    (found.is_retained ? found.written : found.first_later) = written.value_or(at);
    if (const json::Value* value = version.find("value"); value != nullptr && found.is_retained)
      found.value = *value;
    return !found.is_retained;
  }));
  return found;
}

// Asks the node for the record's value at time `at`. Fails with `unsupported` if the node's clock
// is far ahead of this machine's, because the node then cannot recognize writes that are wrongly
// dated in the future.
Result<std::optional<json::Value>> record_by_node(Run& run, const std::string& collection,
                                                  const std::string& key, WallTime at) {
  TRY_ASSIGN(const ClusterTime time, read_cluster_time(run));
  if (!time.now || *time.now > run.world.clock.wall() + host_clock_error_max)
    return fail(Errc::unsupported, "the node's clock cannot be relied on");
  const auto reply = run.ask(http::Call{
      http::Method::get,
      record_target(collection, key) + "?at=" + http::percent_encode(mainstay::time_text(at))});
  if (reply) {
    TRY_ASSIGN(json::Value value, json::parse(reply->body));
    return std::optional{std::move(value)};
  }
  if (reply.error().code == Errc::not_found) return std::optional<json::Value>{};
  if (reply.error().code == Errc::compacted) return not_held();
  return Failure{reply.error()};
}

// Warns if the other region's writes from before `at` may not have arrived yet. A replication lag
// that is shorter than a region's lease causes no warning.
void warn_of_silent_peer(Run& run, WallTime at) {
  const json::Value region = run.get("/v1/region").value_or(json::Value::object());
  const json::Value *link = region.find("link"), *lease = region.find("lease");
  if (link == nullptr || lease == nullptr) return;
  const std::uint64_t lag = number_at(*link, "lag_ms");
  const WallTime until = run.world.clock.wall() - Millis{lag};
  if (lag > number_at(*lease, "duration_ms") && until < at)
    print_notice(run, "the other region's writes since about " + mainstay::time_text(until) +
                          " have not arrived, and the restore may overwrite them. When the link "
                          "works again, repeat the restore");
}

// Returns the write time of a conflict's version. `side` is "winner" or "loser".
WallTime time_of_side(const json::Value& conflict, const char* side) {
  const json::Value* version = json::find(conflict, side, json::Type::object);
  if (version == nullptr) return {};
  return mainstay::time_of(text_of(*version, "time")).value_or(WallTime{});
}

}  // namespace

Result<OverwrittenWrites> OverwrittenWrites::find(Run& run, const std::string& collection,
                                                  const backup::Moment& moment) {
  OverwrittenWrites found;
  found.collection_ = collection;
  found.is_by_time_ = moment.at.has_value();
  if (moment.at) {
    found.at_ = *moment.at;
  } else {
    // The restore point is an idempotency key, but conflicts are ordered by time. The time just
    // before the first commit that the restore undoes is used instead.
    TRY_ASSIGN(const std::uint64_t revision, revision_at(run, moment));
    const auto undone = next_commit(run, revision).value_or(std::nullopt);
    if (!undone) return found;
    found.at_ = *undone - Millis{1};
  }
  warn_of_silent_peer(run, found.at_);
  const auto take = [&](const json::Value& conflict) {
    const WallTime written = time_of_side(conflict, "loser");
    // A conflict matters only if its loser was written by the restore point, and its winner
    // after it.
    if (text_of(conflict, "collection") != collection || written > found.at_ ||
        time_of_side(conflict, "winner") <= found.at_)
      return true;
    if (Loser& newest = found.newest_[text_of(conflict, "key")]; newest.written <= written)
      newest = {text_of(conflict, "id"), written};
    return true;
  };
  const std::string target =
      "/v1/conflicts?limit=1000&collection=" + http::percent_encode(collection);
  TRY(each_item(run, target, "conflicts", "", take));
  return found;
}

Result<std::optional<json::Value>> OverwrittenWrites::correct(
    Run& run, const std::string& key, std::optional<json::Value> in_history) const {
  const auto newest = newest_.find(key);
  if (newest == newest_.end()) return in_history;
  const Loser& loser = newest->second;
  TRY_ASSIGN(const VersionByTime own, version_at(run, collection_, key, at_));
  // If the local version at the restore point is newer than the write that lost the conflict, the
  // local version is the value to restore.
  if (own.written > loser.written) return in_history;
  TRY_ASSIGN(const json::Value conflict, run.get("/v1/conflicts/" + loser.conflict));
  const json::Value* lost = json::find(conflict, "/loser");
  std::optional<json::Value> value;
  if (lost != nullptr && !json::flag_at(*lost, "deleted") && lost->find("value") != nullptr)
    value = *lost->find("value");
  if (value == in_history) return in_history;
  const std::string fact =
      fmt::format("the other region wrote {}/{} at {}, and that write lost in conflict {}",
                  collection_, key, mainstay::time_text(loser.written), loser.conflict);
  if (is_by_time_) {
    print_notice(run, fact + ". The restore uses it");
    return value;
  }
  print_notice(run, fmt::format("{}. If it was right, run `mainstay conflict take {}` after the "
                                "restore",
                                fact, loser.conflict));
  return in_history;
}

Result<std::uint64_t> revision_at(Run& run, const backup::Moment& moment) {
  if (moment.at) {
    TRY(check_time_is_certain(run, *moment.at));
    return revision_by(run, *moment.at);
  }
  if (!moment.before.empty()) return revision_before(run, moment.before);
  return not_held();  // A log entry number cannot be converted to a revision.
}

Result<std::optional<json::Value>> record_at(Run& run, const std::string& collection,
                                             const std::string& key, std::uint64_t revision) {
  if (revision == 0) return std::optional<json::Value>{};
  const auto reply = run.ask(http::Call{
      http::Method::get, record_target(collection, key) + "?revision=" + std::to_string(revision)});
  if (!reply && reply.error().code == Errc::not_found) return std::optional<json::Value>{};
  if (!reply) return Failure{reply.error()};
  TRY_ASSIGN(json::Value value, json::parse(reply->body));
  return std::optional{std::move(value)};
}

Result<std::optional<json::Value>> record_at(Run& run, const std::string& collection,
                                             const std::string& key, const backup::Moment& moment) {
  if (moment.at) {
    TRY(check_time_is_certain(run, *moment.at));
    // The value comes from the first of these sources that has it:
    //
    //   1. the version at that time in the record's history (`version`)
    //   2. the node's response for that time (`found`)
    //   3. a read at the revision of that time
    //
    // The node is nevertheless asked first, so that its errors are reported. If it cannot be used
    // (`unsupported`), check_is_later() checks here for timestamps in the future.
    auto found = record_by_node(run, collection, key, *moment.at);
    if (!found && found.error().code != Errc::unsupported) return found;
    TRY_ASSIGN(const VersionByTime version, version_at(run, collection, key, *moment.at));
    if (version.is_retained && !found) TRY(check_is_later(run, version.first_later, *moment.at));
    if (version.is_retained) return version.value;
    if (found) return found;
  }
  TRY_ASSIGN(const std::uint64_t revision, revision_at(run, moment));
  return record_at(run, collection, key, revision);
}

Result<void> each_version(Run& run, const std::string& collection, const std::string& key,
                          const std::function<bool(const json::Value&)>& take) {
  // The first page is small, because most searches end there.
  std::string query = "/history?limit=4";
  while (true) {
    const auto page = run.get(record_target(collection, key) + query);
    if (!page && page.error().code == Errc::not_found) return {};
    if (!page) return Failure{page.error()};
    if (!std::ranges::all_of(items_at(*page, "versions"), take) || number_at(*page, "next") == 0)
      return {};
    query = "/history?limit=100&before=" + std::to_string(number_at(*page, "next"));
  }
}

Result<std::optional<json::Value>> record_written_by(Run& run, const std::string& collection,
                                                     const std::string& key, WallTime at,
                                                     std::uint64_t revision) {
  TRY_ASSIGN(const VersionByTime version, version_at(run, collection, key, at));
  if (version.is_retained) return version.value;
  return record_at(run, collection, key, revision);
}

Result<void> each_change(Run& run, const std::string& collection, std::uint64_t revision,
                         const std::function<void(const json::Value&)>& take) {
  const std::string target =
      "/v1/changes?wait=0&limit=1000&collection=" + http::percent_encode(collection) + "&after=";
  while (true) {
    TRY_ASSIGN(const json::Value page, run.get(target + std::to_string(revision)));
    for (const json::Value& change : items_at(page, "changes")) take(change);
    const std::uint64_t next = number_at(page, "next");
    if (next <= revision) return {};
    revision = next;
  }
}

Result<std::map<std::string, bool>> keys_changed(Run& run, const std::string& collection,
                                                 std::uint64_t revision) {
  std::map<std::string, bool> keys;
  TRY(each_change(run, collection, revision, [&keys](const json::Value& change) {
    keys[text_of(change, "key")] = change.find("value") != nullptr;
  }));
  return keys;
}

}  // namespace mainstay::tool
