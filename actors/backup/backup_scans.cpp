// The part of the backup service (backup.hpp) that scans the repository. A scan finds the base
// backup, the end of the archived log, and any lost files. It also takes the results of the
// Verifier, which finds damaged files.
//
// While the log is archived up to date, a scan must not interrupt that:
//
//   1. begin_scan() lists the repository on its own thread and connection.
//   2. on_scanned() keeps the listing until the log thread is free.
//   3. The session evaluates the listing on the log thread, and on_seen() receives the result.
//
// At the start and after an error, the session continues at the recorded end of the log, and such a
// scan follows at once. If the repository has a known fault or has changed, the service may not
// write until it knows the repository's contents. The session then makes the listing itself.
#include <algorithm>
#include <utility>

#include "actors/backup/backup.hpp"
#include "actors/kit/deadline.hpp"
#include "runtime/operations/backup/storage/directory_storage.hpp"

namespace mainstay::services {

using cluster::backups::Cause;

namespace {

// The repository is rescanned periodically, because files may have been deleted. If scanning is
// slow, the interval grows so that it takes about a fiftieth of the time.
constexpr Millis inspect_every_min{30'000}, inspect_every_max{3'600'000};
constexpr int inspect_share = 50;

}  // namespace

// REQUIRES: the log thread is free.
void Backup::inspect_repository() {
  if (is_log_current_ && !is_scanning_) return begin_scan();
  if (is_log_current_ && !scanned_) return;
  is_scanning_ = false;
  auto scanned = std::exchange(scanned_, std::nullopt);
  if (is_log_current_ && *scanned) return inspect_on_log_thread(**std::move(scanned));
  // A failed scan is repeated here too, because the server may allow only one connection.
  if (const auto connected = session_ ? Result<void>{} : connect(); !connected)
    return end_session("cannot open the backup repository", connected.error());
  note_scan_start();
  inspect_on_log_thread(std::nullopt);
}

void Backup::note_scan_start() {
  ++scans_;
  inspection_began_ = kit::now_of(self_);
  checked_set_ = new_set_;
}

void Backup::begin_scan() {
  note_scan_start();
  is_scanning_ = true;
  scan_thread_.give([order = session_->order_scan(), number = scans_, open = outside_.open_storage,
                     watched = scan_watch_.wrapper(), at = settings_.storage,
                     answer = AnswerTo<RepositoryScanned>{self_}] {
    auto storage = open(at);
    answer({number, storage ? backup::scan_repository(*watched(*std::move(storage)), order)
                            : Failure{storage.error()}});
  });
}

void Backup::on_scanned(const RepositoryScanned& scanned) {
  if (scanned.number != scans_ || !is_scanning_) return;
  scanned_ = scanned.scan;
  if (!log_busy_ && is_log_current_) inspect_repository();
}

void Backup::inspect_on_log_thread(std::optional<backup::Scan> scan) {
  log_busy_ = true;
  // A repository inside the data directory is rejected unless it is already in use. Older releases
  // accepted such a repository, and their backups must continue.
  const bool is_in_use = report_.number("entry") != 0 || report_.find("full") != nullptr;
  // If the listing itself keeps failing, continuing without it would clear the error every time.
  const bool is_listing_overdue = !is_log_listed_ && !log_trouble_.text.empty();
  const bool was_intact = promised_until() && report_.find("hole") == nullptr &&
                          !is_listing_overdue && loss_.text.empty() && !guard_->is_diverged() &&
                          !new_set_;
  log_thread_.give([session = session_, scan = std::move(scan), is_in_use, was_intact,
                    url = settings_.storage.url, data = self_.store().directory(),
                    answer = AnswerTo<RepositorySeen>{self_}] {
    const auto outside = backup::check_outside_data(url, data);
    if (!outside && !is_in_use) return answer({Failure{outside.error()}, session->state()});
    auto seen = scan ? session->inspect(*scan) : session->inspect(was_intact);
    answer({std::move(seen), session->state(), outside ? "" : outside.error().message});
  });
}

void Backup::on_seen(const RepositorySeen& message) {
  if (!message.seen)
    return end_session("node " + std::to_string(self_.store().identity().node.value) +
                           " cannot use the backup repository",
                       message.seen.error());
  backup::RepositorySession::Seen seen = *message.seen;
  // A scan compares only sizes, so it accepts a base that the Verifier has found damaged.
  if (const std::string damage = seen.base.set ? verifier_.damage_from(*seen.base.set) : "";
      !damage.empty())
    seen.base = {std::nullopt, damage, false, std::nullopt};
  if (const auto alone = check_other_services(seen.other_keys); !alone)
    return end_session("cannot use the backup repository", alone.error());
  const MonotonicTime now = kit::now_of(self_);
  const Millis took = std::chrono::floor<Millis>(now - inspection_began_);
  inspect_again_ = now + std::clamp(inspect_share * took, inspect_every_min, inspect_every_max);
  is_log_listed_ = seen.is_log_listed;
  if (!is_log_listed_) inspect_again_ = now;
  adopt(message.state);
  if (misplaced_.text != message.misplaced) {
    misplaced_ = {message.misplaced, self_.wall(), Cause::repository_wrong};
    if (!misplaced_.text.empty()) self_.log(LogLevel::warn, misplaced_.text);
    show_trouble();
  }
  // Rivals are other clusters in the repository that share a part of this cluster's history.
  if (seen.rivals) report_.set_clusters("rivals", *seen.rivals);
  base_ = seen.base.set;
  verifier_.note_sets(seen.sets);
  if (new_set_ == checked_set_) {
    check_new_set(seen);
    note_sets(seen.sets);
  } else {
    inspect_again_ = now;  // A backup finished during this scan, so scan again.
  }
  note_losses(seen);
  lister_.note_contents(
      fmt::format("{} {} {}", seen.sets.size(), base_ ? base_->entry : 0, loss_.text));
  if (!loss_.text.empty()) report_.write();
  // If the repository must first be claimed (marked as used by this instance), the instance's
  // random ID must be stored in the cluster before that. The report holds the ID, and on_written()
  // continues once the report has been written.
  if (!seen.needs_claim) return start_read_barrier();
  is_log_current_ = false;
  claim_ticket_ = report_.insist();
  report_.write();
}

// Without a base, next_order() chooses a full backup, which replaces the damaged one.
void Backup::on_verified(const BackupsVerified& verified) {
  if (verifier_.on_verified(verified)) lister_.hurry();
  if (std::string error = verifier_.lasting_error(); error != unreadable_.text)
    unreadable_ = {std::move(error), self_.wall(), Cause::repository_error};
  if (const std::string damage = base_ ? verifier_.damage_from(*base_) : ""; !damage.empty()) {
    base_.reset();
    report_loss(damage);
    limit_promise(std::nullopt);
  }
  show_trouble();
  report_.write();
}

}  // namespace mainstay::services
