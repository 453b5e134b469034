// The part of the backup service (backup.hpp) that schedules and starts full and differential
// backups. In the code, a "set" is a backup of either kind, and an "increment" is a differential
// backup. The base is the backup from which a restore starts before it replays the archived log.
// The report is the service's status row in the cluster. A backup's `entry` is its log index.
//
// A backup passes through these steps:
//
//   1. next_order() chooses it. An Order describes a backup to make.
//   2. begin() stores the Order in `order_`, and makes the backup on a background thread,
//      which also reads it back.
//   3. on_made() receives the result, and stores the backup's name in `new_set_`.
//   4. check_new_set() runs after the next scan of the repository. The backup counts as done
//      only if that scan lists it, and is then `base_`.
//
// `set_trouble_` and `log_trouble_` hold the current error and retry time of backup creation and of
// log archiving. `full_due_` and `increment_due_` are the two schedules. MUTANT(x) is false in
// production, and lets a test switch on a deliberate bug.
#include <chrono>
#include <utility>

#include "actors/backup/backup.hpp"
#include "actors/kit/deadline.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::services {

namespace backups = cluster::backups;
using backup::SetName;
using json::Value;

namespace {

// The retry delay after Errc::busy, which means that the node is converting its records or that the
// previous instance of the service is still stopping.
constexpr Millis busy_wait{5'000};
// A backup dated more than this far in the future was made with a wrong clock.
constexpr Millis future_max{3'600'000};

Value value_of(const SetName& name) {
  return Value::object({{"set", Value::string(name.text())},
                        {"entry", Value::number(name.entry)},
                        {"at", Value::string(time_text(name.taken_at))}});
}

}  // namespace

// A backup is a usable base if the archived log continues from it, and if it is not older than
// `sets_from_`. The log before that index uses other keys or needs a newer release.
bool Backup::has_base() const {
  return base_ && log_.goes_on_from(*base_) && base_->entry >= sets_from_;
}

// Checks that the repository lists the backup that was just made. If the backup is missing, that
// counts as a failure, and the retry is delayed. Otherwise, a repository that drops backups would
// make the service upload one after another without a pause.
void Backup::check_new_set(const backup::RepositorySession::Seen& seen) {
  const auto made = std::exchange(new_set_, std::nullopt);
  checked_set_.reset();
  // The repository may list a backup only after a delay. Once it lists the backup that was reported
  // as missing, or a later one, that error is cleared.
  if (unlisted_set_ && base_ && base_->entry >= unlisted_set_->entry) {
    unlisted_set_.reset();
    clear_error(set_trouble_);
  }
  if (!made) return;
  if (base_ && base_->entry >= made->entry) return answer_new_set("done", made->text());
  unlisted_set_ = made;
  const std::string why = seen.base.damage.empty() ? "" : ": " + seen.base.damage;
  failed(set_trouble_, "cannot create a backup",
         {Errc::corrupt,
          "the backup " + made->text() +
              " was uploaded, but the repository does not list it as the newest complete backup" +
              why});
  answer_new_set("failed", set_trouble_.text);
}

// `saved_` is the last archived revision and `in_set_` the revision of the last backup, so their
// difference is the number of commits that a restore would replay.
bool Backup::is_much_to_replay() const {
  return saved_ >= in_set_ + outside_.replayed_max && kit::now_of(self_) >= set_again_;
}

// Updates the report and the schedules from the newest backup of each kind. The newest is the
// backup with the highest log index, because clocks may have been wrong. A backup that is dated in
// the future does not satisfy the schedule.
void Backup::note_sets(const std::vector<SetName>& sets) {
  SetName full, increment;
  const WallTime latest = self_.wall() + future_max;
  for (const SetName& set : sets) {
    if (set.taken_at > latest && !MUTANT(future_backup_counts)) continue;
    // Only a differential backup has `full_entry`, the log index of its full backup.
    SetName& newest = set.full_entry ? increment : full;
    if (set.entry > newest.entry) newest = set;
  }
  const auto report_newest = [this](const char* kind, const SetName& set) {
    // Keep the existing entry for the same backup, which has more details if this service made it.
    const Value* known = report_.find(kind);
    if (known != nullptr && text_of(*known, "set") == set.text()) return;
    report_.set(kind, set.entry != 0 ? value_of(set) : Value{});
  };
  report_newest("full", full);
  report_newest("increment", increment);
  // If all backups are dated in the future, a time in 1970 is used as the last run, so that a
  // backup is due. Zero would mean "never ran", which makes the schedule wait a full period from
  // each start of the service.
  const bool all_are_future = full.entry == 0 && !sets.empty();
  full_due_.done(all_are_future ? WallTime{std::chrono::days{7}} : full.taken_at);
  increment_due_.done((full.entry > increment.entry ? full : increment).taken_at);
}

// Returns the operator's backup request, unless it already has a response.
std::optional<backups::Request> Backup::request() const {
  const auto found = self_.cluster().look_up(backups::requests, self_.service());
  if (!found || !found->record || found->record->tombstone) return std::nullopt;
  const auto row = json::parse(found->record->value.view());
  if (!row) return std::nullopt;
  const backups::Request request = backups::request_of(*row);
  const Value* known = report_.find("request");
  const bool answered = known != nullptr && text_of(*known, "operation") == request.operation;
  return answered ? std::nullopt : std::optional{request};
}

// Writes the state of an operator's request into the report. `operation` is the request's ID, or ""
// for a scheduled backup.
void Backup::answer(const std::string& operation, bool increment, const char* state,
                    const std::string& detail) {
  if (operation.empty()) return;
  Value answer = Value::object({{"operation", Value::string(operation)},
                                {"what", Value::string(increment ? "increment" : "full")},
                                {"state", Value::string(state)}});
  record::set_if_any(answer, "detail", detail);
  report_.set("request", std::move(answer));
}

void Backup::answer_new_set(const char* state, const std::string& detail) {
  const Order order = std::exchange(new_set_order_, Order{});
  answer(order.operation, order.increment, state, detail);
}

// Chooses the next backup to make, if any. A requested backup comes first, then a full backup if
// there is no base, then a scheduled backup. Order{} is a full backup, and Order{true} a
// differential one.
std::optional<Backup::Order> Backup::next_order() {
  if (order_) return std::nullopt;
  if (!log_trouble_.text.empty()) answer_new_set("failed", log_trouble_.text);
  const store::RecordStore& records = self_.store().records();
  // Two backups of the same data in the same second would have the same name.
  const bool is_too_soon =
      base_ && base_->taken_at == std::chrono::floor<std::chrono::seconds>(self_.wall());
  // The record store's version and its newest row version differ while the node converts its
  // records to another format. No backup starts during that conversion.
  const bool is_ready = is_log_current_ && !new_set_ && !is_too_soon &&
                        records.version() == records.newest_row_version();
  if (const auto asked = request()) {
    // The request waits until accept_new_repository() has handled it.
    if (asked->new_repository && asked->operation != accepted_by_) return std::nullopt;
    const bool increment = asked->what == "increment";
    if (is_ready) return Order{increment && has_base(), asked->operation};
    if (!log_trouble_.text.empty())
      answer(asked->operation, increment, "failed", log_trouble_.text);
  }
  if (!is_ready || kit::now_of(self_) < set_trouble_.again) return std::nullopt;
  const WallTime now = self_.wall();
  report_.set("next_full", Value::string(time_text(full_due_.next(now))));
  report_.set("next_increment", Value::string(time_text(increment_due_.next(now))));
  if (!has_base() || full_due_.is_due(now)) return Order{};
  // A change of the cluster version needs a full backup, because a restore starts with the cluster
  // version of its backup.
  if (base_->entry < self_.store().log().version_changed() && kit::now_of(self_) >= set_again_)
    return Order{};
  if (increment_due_.is_due(now) || is_much_to_replay()) return Order{true};
  // The latest state must not depend on a log file whose damage would go unnoticed.
  if (verifier_.has_unchecked_log(*base_) && kit::now_of(self_) >= set_again_) return Order{true};
  // Retry a failed requested backup. No schedule would repeat it, and only a successful backup
  // clears the reported problem.
  if (const Value* asked = report_.find("request");
      asked != nullptr && !set_trouble_.text.empty() && !unlisted_set_)
    return Order{text_of(*asked, "what") == "increment"};
  return std::nullopt;
}

// Starts the backup that `order` describes on the background thread, and reports it as running.
void Backup::begin(Order order) {
  backup::SetOrder set;
  set.increment = order.increment;
  set.recipients = recipients_;
  set.at = order.began = self_.wall();
  const auto own_file = [this](const char* extension) {
    return self_.store().directory() / "backups" / (self_.service() + extension);
  };
  // The digest file lists a hash of each row of the last full backup. Together with the tracker of
  // changed rows, it determines the content of a differential backup.
  set.digest = own_file(".digest");
  set.uploads_in_background = outside_.threads;
  set.release = service::interface_release;
  set.tracked = tracked_;
  order.tracker = std::make_shared<store::ChangeTracker>(
      self_.store().records(), own_file(".changes"), outside_.tracked_bytes_max);
  set.stopping = &set_thread_.stopping();
  order.began_at = kit::now_of(self_);
  const char* const what = order.increment ? "increment" : "full";
  report_.set("running", Value::object({{"what", Value::string(what)},
                                        {"since", Value::string(time_text(order.began))}}));
  answer(order.operation, order.increment, "running", "");
  order_ = std::move(order);
  set_thread_.give([set = std::move(set), node = &self_.store(), open = outside_.open_storage,
                    watched = set_watch_.wrapper(), at = settings_.storage,
                    done = AnswerTo<SetMade>{self_}] {
    const auto make = [&set, node, &open, &watched, &at]() -> Result<backup::MadeSet> {
      TRY_ASSIGN(auto storage, open(at));
      TRY_ASSIGN(const auto lock, lock_beside(set.digest));
      return backup::make_set(*watched(std::move(storage)), *node, set);
    };
    done({make()});
  });
}

// Handles the result of a backup. A successful backup is stored in `new_set_`, and another scan of
// the repository is scheduled to confirm it.
void Backup::on_made(const SetMade& made) {
  Order order = *std::exchange(order_, std::nullopt);
  auto tracker = std::move(order.tracker);
  report_.set("running", {});
  unlisted_set_.reset();
  if (!made.made) {
    answer(order.operation, order.increment, "failed", to_string(made.made.error()));
    failed(set_trouble_, "cannot create a backup", made.made.error());
    if (made.made.error().code == Errc::busy) set_trouble_.again = kit::now_of(self_) + busy_wait;
    return;
  }
  clear_error(set_trouble_);
  const backup::Manifest& manifest = made.made->manifest;
  // `manifest.full` refers to the full backup of a differential one, so it is unset for a full
  // backup.
  if (!manifest.full) tracked_ = backup::TrackedBackup{manifest, std::move(tracker)};
  const MonotonicTime now = kit::now_of(self_);
  // Delays the next unscheduled backup by 20 times this backup's duration, so that such backups run
  // for only about a twentieth of the time.
  set_again_ = now + 20 * (now - order.began_at);
  in_set_ = manifest.counters.revision;
  report_set(*made.made, std::chrono::duration<double>(now - order.began_at).count());
  new_set_order_ = order;
  new_set_ = SetName::of(manifest);
  verifier_.note_made(*new_set_);
  if (MUTANT(set_answered_before_check)) answer_new_set("done", new_set_->text());
  inspect_again_ = {};
  if (!log_busy_ && is_log_current_) inspect_repository();
}

// Writes a finished backup's name, duration, size and record count into the report.
void Backup::report_set(const backup::MadeSet& made, double seconds) {
  const SetName name = SetName::of(made.manifest);
  std::uint64_t bytes = 0;
  for (const backup::FileEntry& file : made.manifest.files) bytes += file.bytes;
  Value summary = value_of(name);
  summary.set("seconds", Value::number(fmt::format("{:.1f}", seconds)));
  summary.set("bytes", Value::number(bytes));
  summary.set("records", Value::number(made.manifest.counters.live_records));
  summary.set("revision", Value::number(made.manifest.counters.revision));
  if (name.full_entry) summary.set("scanned", Value::boolean(made.has_scanned));
  report_.set(name.full_entry ? "increment" : "full", std::move(summary));
  self_.info("created backup {} in {:.1f} s", name.text(), seconds);
}

void Backup::flush_trackers() {
  if (tracked_) tracked_->changes->flush();
  if (order_) order_->tracker->flush();
}

}  // namespace mainstay::services
