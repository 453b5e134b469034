#include "actors/upgrade/rehearser.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/replication/store/rehearsal.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::upgrader {

namespace {

constexpr const char* hold_name = "rehearsal";
constexpr Millis stage_again{1'000};
// The timeout of a rehearsal is a base time plus an allowance for each MiB of data. Even on a busy
// host, only a hanging release takes this long.
constexpr Millis rehearsal_max{600'000}, for_each_mib{1'000};
// A rehearsal with fewer entries after the snapshot is a weak test of a release.
constexpr std::uint64_t entries_wanted = 10'000;
constexpr Millis writes_wait_max{600'000}, idle_after{10'000}, writes_poll_interval{100};

Failure no_rehearsal(const Error& why) {
  return fail(why.code, "cannot run the upgrade rehearsal: " + why.message +
                            ". To upgrade without a rehearsal, use --skip-rehearsal");
}

// Returns whether there are too few entries to replay. The rehearsal replays the entries after the
// snapshot, so it needs a snapshot that the log continues, and enough entries after it. A log that
// starts at index 1 always suffices, because it holds every write that the cluster has ever had.
bool lacks_writes(store::NodeStore& store) {
  const consensus::Index first = store.log().first_index();
  const consensus::Index snapshot = store.log().snapshot().index;
  return first != 1 &&
         (snapshot + 1 < first || store.log().last_index() < snapshot + entries_wanted);
}

// Waits until there are enough entries to replay, the cluster is idle or `patience` has passed. The
// wait is needed because the snapshot made for an upgrade has no log entries after it at first.
void await_writes(store::NodeStore& store, const storage::SharedState& storage, Millis patience,
                  const std::stop_token& ended) {
  const sys::Clock& clock = sys::system_clock();
  const MonotonicTime until = clock.monotonic() + std::min(patience, writes_wait_max);
  MonotonicTime idle_at = clock.monotonic() + idle_after;
  std::uint64_t revision = storage.revision;
  std::mutex mutex;
  std::unique_lock lock{mutex};
  // Nothing notifies this variable. Waiting on it is a sleep that a stop request interrupts.
  std::condition_variable_any never;
  while (!ended.stop_requested() && lacks_writes(store) &&
         clock.monotonic() < std::min(until, idle_at)) {
    never.wait_for(lock, ended, writes_poll_interval, [] { return false; });
    if (const std::uint64_t latest = storage.revision; std::exchange(revision, latest) != latest)
      idle_at = clock.monotonic() + idle_after;
  }
}

// Copies the snapshot and the log entries that the rehearsal replays, and retries while the store
// is busy. The store is also busy while the node has no snapshot that its log continues. The node
// makes such a snapshot when the upgrade begins.
Result<store::Staged> stage_when_possible(store::NodeStore& store, const std::stop_token& ended) {
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable_any never;
  const auto go_on = [&ended] { return !ended.stop_requested(); };
  for (std::string logged;;) {
    auto staged = store::stage_rehearsal(store, go_on);
    if (staged || staged.error().code != Errc::busy || !go_on()) return staged;
    if (std::exchange(logged, staged.error().message) != staged.error().message)
      log_info("upgrader", "the upgrade rehearsal is waiting: {}", logged);
    never.wait_for(lock, ended, stage_again, [] { return false; });
  }
}

Result<store::Staged> rehearse(store::NodeStore& store, storage::SharedState& storage,
                               const upgrade::Installation& installation,
                               const std::string& release, const std::stop_token& ended) {
  // Keep the entire log from being discarded while it is being copied.
  storage.holds.hold(hold_name, 1);
  const auto staged = stage_when_possible(store, ended);
  storage.holds.hold(hold_name, 0);
  if (!staged) return no_rehearsal(staged.error());
  const Millis most =
      rehearsal_max + for_each_mib * static_cast<Millis::rep>(staged->bytes / limits::mib);
  const auto ran = installation.rehearse(
      release, most, [&ended, &storage] { return !ended.stop_requested() && !storage.disk_low; });
  if (!ran && storage.disk_low)
    return no_rehearsal({Errc::storage_full, "the disk is nearly full"});
  if (!ran)
    return fail(ran.error().code, fmt::format("release {} failed the upgrade rehearsal: {}",
                                              release, ran.error().message));
  // The other release prints the index and the state hash that it has reached. Its output must
  // contain the line that this node's own state gives.
  if (ran->find(store::rehearsed_line(staged->end)) != std::string::npos) return *staged;
  return fail(
      Errc::corrupt,
      fmt::format(
          "release {} failed the upgrade rehearsal: after applying log entries {} to {}, the data "
          "that it produced differs from this node's data (the state hashes do not match)",
          release, staged->end.applied_index - staged->entries + 1, staged->end.applied_index));
}

}  // namespace

Rehearser::Rehearser(store::NodeStore& store, storage::SharedState& storage,
                     const upgrade::Installation& installation, std::string release,
                     Millis patience)
    : waiting_{lacks_writes(store)},
      thread_{[this, &store, &storage, &installation, patience,
               release = std::move(release)](const std::stop_token& ended) {
        sys::let_others_to_the_disk_first();
        await_writes(store, storage, patience, ended);
        waiting_ = false;
        const auto passed = rehearse(store, storage, installation, release, ended);
        store::clear_rehearsal(store.directory());
        if (!passed) return promise_.set_value(Failure{passed.error()});
        whole_log_ = passed->entries == passed->end.applied_index;
        promise_.set_value(Result<std::uint64_t>{passed->entries});
      }} {}

std::optional<Result<std::uint64_t>> Rehearser::outcome() const {
  if (outcome_.wait_for(Millis{0}) != std::future_status::ready) return std::nullopt;
  return outcome_.get();
}

std::string Rehearser::note() const {
  if (waiting_) return "the rehearsal is waiting for more writes to test the new release with";
  const auto entries = outcome();
  if (!entries || !*entries || whole_log_ || **entries >= entries_wanted) return "";
  return fmt::format(
      "the rehearsal replayed only {} of the {} log entries that it aims for, so it says little "
      "about how the new release applies your writes. To test it with older writes, run `mainstay "
      "drill pitr` on a host that has the new packages",
      **entries, entries_wanted);
}

}  // namespace mainstay::upgrader
