// Suppose that a batch has the changes A, B and C, and the service always fails on B:
//
//   1. The batch fails. on_failed() sets `isolate_until_` to the position after C.
//   2. next() delivers A alone, which succeeds.
//   3. next() delivers B alone, three times. `failing_` is B's ID, and `attempts_` reaches 3.
//   4. deliver() returns commands that store B as a dead letter and move the position past it.
//   5. next() delivers C alone, and then whole batches again.
//
// A FeedPosition {r, n} lies after revision r and after the first n changes of the next revision.
#include "actors/service_host/follower.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/backoff.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service_host {

namespace {

namespace dead_letters = cluster::dead_letters;

constexpr std::uint64_t attempts_max = 3;
constexpr Millis attempt_pause{100};
constexpr Millis obstacle_pause{1'000};
constexpr Millis backoff_pause_max{30'000};
constexpr std::size_t error_bytes_max = 1'000;
// The stored position is rewritten at this age even if nothing was delivered. The change feed keeps
// only recent changes, and an idle service's position would otherwise fall out of it.
constexpr Millis position_age_max{3'600'000};

struct FollowerRow {
  std::string service;
  cluster::FeedPosition done;
  std::string at;  // When the row was written.
};

void follower_row_fields(json::Fields& f, FollowerRow& row) {
  f("service", row.service);
  f("revision", row.done.revision);
  f.optional("changes", row.done.changes);
  f("at", row.at);
}

struct StoredPosition {
  std::optional<record::Version> version;  // Empty if the service has never finished a batch.
  cluster::FeedPosition done;
  bool is_old = false;
  // True if the position was stored before this region last became the primary. The service has run
  // in the other region in between, and processed an unknown part of the feed there.
  bool is_superseded = false;
};

Result<StoredPosition> read_position(const record::StateReader& view, const std::string& key,
                                     WallTime now) {
  const auto stored = view.find_record(positions_collection, key);
  const auto value = record::find_value(view, positions_collection, key);
  if (!stored || !value) return StoredPosition{};
  TRY_ASSIGN(const FollowerRow row,
             json::read_strictly<FollowerRow>(*value, "a position", follower_row_fields));
  const auto written = time_of(row.at);
  return StoredPosition{stored->version, row.done, !written || now - *written > position_age_max,
                        stored->revision < placement::region_role(view).moved_at};
}

// Returns the age of the oldest change. It compares replicated timestamps, so that a wrong clock on
// this node is not reported as lag.
Millis age_of(const record::StateReader& view, const cluster::Changes& changes) {
  if (changes.changes.empty()) return Millis{0};
  const Millis newest{static_cast<std::int64_t>(view.counters().stamp.millis)};
  const auto oldest = std::chrono::floor<Millis>(changes.changes.front().time.time_since_epoch());
  return std::max(newest - oldest, Millis{0});
}

std::string notice_of(const dead_letters::Letter& letter) {
  return fmt::format(
      "the change of record '{}' in '{}' was skipped and is dead letter {} after {} attempts: {}. "
      "Run `mainstay "
      "service dead-letters {}`",
      letter.change.key, letter.change.collection, letter.id(), letter.attempts, letter.error,
      letter.service);
}

}  // namespace

Follower::Follower(std::string service, std::uint64_t node, const sys::Clock& clock,
                   std::shared_ptr<Health> health)
    : service_{std::move(service)},
      node_{node},
      position_key_{node == 0 ? service_ : service_ + "/" + std::to_string(node)},
      clock_{clock},
      health_{std::move(health)} {}

Result<Follower::Step> Follower::next(const record::StateReader& view,
                                      const std::vector<std::string>& collections) {
  single_.clear();
  is_from_start_ = is_queue_full_ = false;
  if (auto letter = next_retry(view)) return retry(view, *std::move(letter));
  TRY_ASSIGN(const StoredPosition stored, read_position(view, position_key_, clock_.wall()));
  // Without a usable stored position, the service must read the current records (`from_start`).
  cluster::Changes changes;
  changes.from_start = true;
  changes.up_to = {view.counters().revision, 0};
  if (stored.version && !stored.is_superseded) {
    const cluster::FeedPosition after = std::max(stored.done, seen_);
    const std::size_t most = after < isolate_until_ ? 1 : cluster::changes_max;
    TRY_ASSIGN(changes, cluster::changes_after(view, after, collections, most));
  }
  up_to_ = changes.up_to;
  completion_ = position_update(stored.version, changes.up_to);
  if (changes.from_start || !changes.changes.empty()) return deliver(view, std::move(changes));
  health_->on_progress();
  seen_ = changes.up_to;
  Step step;
  step.seen = seen_.revision;
  if (stored.is_old) step.commands.push_back(completion_);
  return step;
}

std::optional<Follower::Letter> Follower::next_retry(const record::StateReader& view) {
  const record::Revision requested = dead_letters::last_retry(view, service_);
  if (requested == retries_done_) return std::nullopt;
  std::optional<Letter> found;
  dead_letters::scan(view, service_, "", [this, &found](Letter letter) {
    const bool is_ours = node_ == 0 || letter.node == 0 || letter.node == node_;
    if (letter.is_retrying && is_ours) found = std::move(letter);
    return !found;
  });
  if (!found) retries_done_ = requested;
  return found;
}

Follower::Step Follower::retry(const record::StateReader& view, Letter letter) {
  up_to_.reset();
  Step step;
  if (has_given_up(letter)) {
    letter = failed(std::move(letter));
    step.commands.push_back(dead_letters::update(letter));
    step.notice = notice_of(letter);
    return step;
  }
  single_ = letter.id();
  completion_ = dead_letters::removal(view, letter);
  cluster::Changes& changes = step.changes.emplace();
  changes.is_retry = true;
  // A feed position {r, n} lies after revision r and after the first n changes of the next
  // revision. This position is therefore directly after the dead letter's change.
  changes.up_to = {letter.change.revision - 1, letter.change.position + 1};
  changes.changes.push_back(dead_letters::with_values(view, std::move(letter)).change);
  health_->on_offered(clock_.monotonic(), Millis{0});
  return step;
}

Follower::Step Follower::deliver(const record::StateReader& view, cluster::Changes changes) {
  Step step;
  is_from_start_ = changes.from_start;
  health_->on_offered(clock_.monotonic(), age_of(view, changes));
  if (changes.changes.size() == 1) {
    Letter letter;
    letter.service = service_;
    letter.node = node_;
    letter.change = changes.changes.front();
    single_ = letter.id();
    is_queue_full_ =
        has_given_up(letter) && dead_letters::count(view, service_) >= dead_letters::letters_max;
    if (has_given_up(letter) && !is_queue_full_) {
      letter = failed(std::move(letter));
      step.commands = dead_letters::creation(view, letter);
      record::append(step.commands.back(), completion_);
      step.notice = notice_of(letter);
      return step;
    }
  }
  step.changes = std::move(changes);
  return step;
}

bool Follower::has_given_up(const Letter& letter) const {
  return attempts_ >= attempts_max && failing_ == letter.id();
}

Follower::Letter Follower::failed(Letter letter) const {
  letter.error = error_;
  letter.attempts += attempts_;
  letter.failed_at = clock_.wall();
  letter.is_retrying = false;
  return letter;
}

record::Command Follower::position_update(std::optional<record::Version> version,
                                          const cluster::FeedPosition& up_to) const {
  const json::Value position =
      json::write(FollowerRow{service_, up_to, time_text(clock_.wall())}, follower_row_fields);
  record::Condition condition;
  condition.version_is = version;
  condition.must_be_absent = !version;
  return record::single(record::put_action(positions_collection, position_key_, position),
                        std::move(condition));
}

record::Command Follower::completed(record::Command command) const {
  record::append(command, completion_);
  return command;
}

void Follower::on_finished() {
  if (up_to_) seen_ = *up_to_;
  failing_.clear();
  pause_ = backoff_ = Millis{0};
  health_->on_progress();
}

bool Follower::on_failed(Obstacle obstacle, const std::string& error) {
  const std::string reason = beginning_of(well_formed(error), error_bytes_max);
  pause_ = obstacle_pause;
  if (obstacle == Obstacle::external) {
    pause_ = backoff_ = next_backoff(backoff_, obstacle_pause, backoff_pause_max);
    failing_.clear();
  }
  // No single change is at fault here. A temporary or setup problem is retried. A failure on a
  // `from_start` batch (in which the service reads all current records) is not, because that batch
  // has no change that could be skipped.
  if (obstacle != Obstacle::change || is_from_start_) {
    health_->on_obstacle(reason, obstacle != Obstacle::temporary);
    return obstacle != Obstacle::change;
  }
  // Deliver the changes of the failed batch one at a time, to find the change that fails.
  if (up_to_) isolate_until_ = std::max(isolate_until_, *up_to_);
  attempts_ = failing_ == single_ ? attempts_ + 1 : 1;
  failing_ = single_;
  error_ = reason;
  if (is_queue_full_) {
    health_->on_obstacle(
        fmt::format("the service has {} dead letters and skips no further change, because that is "
                    "the limit. Retry or discard them with `mainstay service retry` or `mainstay "
                    "service discard`. The next change fails with: {}",
                    dead_letters::letters_max, reason),
        true);
    return true;
  }
  pause_ = attempt_pause;
  health_->on_obstacle(reason, false);
  return true;
}

}  // namespace mainstay::service_host
