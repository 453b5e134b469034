// The log is archived in a cycle, of which only one step runs at a time (`log_busy_`):
//   1. inspect_repository() scans the repository, at the start and after errors. Periodic scans run
//      beside the cycle (backup_scans.cpp).
//   2. start_read_barrier() waits until this node has all acknowledged writes (on_reached()).
//   3. save() uploads the log. on_saved() then reports the barrier's start as the time up to
//      which the cluster can be restored.
//
// A RepositorySession does the uploads on the log thread, and is replaced after an error.
// The Guard outlives the sessions, and checks that the repository still belongs to this cluster.
// The Lister stores a detailed listing of the repository for the status commands. The Verifier
// rereads the stored files.
//
// The report's field "catalogue" holds what the cluster remembers about the repository, such as its
// ID and the tokens of the instances that have claimed it. report_.reached() advances the promise,
// and report_.out_of_reach() records that the latest writes cannot be restored. self_.show() sets a
// metric. MUTANT(x) is false in production, and lets a test switch on a deliberate bug. Backups are
// scheduled in backup_sets.cpp.
#include "actors/backup/backup.hpp"

#include <algorithm>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/operations/backup/archive/key_choice.hpp"
#include "runtime/operations/backup/predecessor.hpp"
#include "runtime/operations/backup/restore/last_actions.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::services {

namespace backups = cluster::backups;
using backups::Cause;
using consensus::Index;
using json::Value;
using std::chrono::duration;

namespace {

// The timeout of a read barrier.
constexpr Millis read_point_max{10'000};
constexpr Millis tick_max{5'000};
constexpr Millis request_tick{100};
// Caps the setting `log_every`.
constexpr Millis save_every_max{30'000};
// A repository call that takes longer counts as hanging. A backup's files and the listing of a day
// are much larger than the log's files.
constexpr Millis log_call_max{40'000}, set_call_max{600'000};
// The backoff limits for retries after a failure to archive the log or to create a backup.
constexpr Millis log_wait_min{1'000}, log_wait_max{60'000};
constexpr Millis set_wait_min{60'000}, set_wait_max{3'600'000};

double unix_seconds(WallTime time) {
  return duration<double>(time.time_since_epoch()).count();
}

// Returns whether an older release wrote the report last. This release writes the same time to the
// fields "at" and "catalogue_at", whereas an older release updates only "at".
bool older_release_has_run(const Report& report) {
  const Value *written = report.find("at"), *checked = report.find("catalogue_at");
  return report.find("catalogue") != nullptr && !MUTANT(older_release_trusted) &&
         (written == nullptr || checked == nullptr || *written != *checked);
}

Value catalogue_of(const backup::Remembered& remembered, const backup::StorageOptions& storage) {
  Value catalogue = remembered.to_value();
  catalogue.set("location", Value::string(name_of(storage)));
  return catalogue;
}

// Returns a fingerprint of each member, by which a node without its data finds this cluster.
std::vector<std::string> member_fingerprints(store::NodeStore& node, Index applied) {
  const auto membership = node.log().membership_at(applied).value_or(consensus::Membership{});
  std::vector<std::string> fingerprints;
  fingerprints.reserve(membership.members.size());
  for (const consensus::Member& member : membership.members)
    fingerprints.push_back(backup::member_fingerprint(member.id, member.peer_address,
                                                      membership.members.size(), node.directory()));
  return fingerprints;
}

}  // namespace

Backup::Backup(service::Self& self, Outside outside)
    : self_{self},
      settings_{service::must(BackupSettings::parse(self.settings()))},
      outside_{std::move(outside)},
      cluster_{self.store().identity().cluster},
      log_trouble_{log_wait_min, log_wait_max, self.random()},
      full_due_{settings_.full, {}},
      increment_due_{settings_.increment, {}},
      set_trouble_{set_wait_min, set_wait_max, self.random()},
      report_{self, backups::states, name_of(settings_.storage)},
      lister_{self, outside_, settings_.storage},
      verifier_{self, outside_, settings_.storage, lister_.listing()},
      pruner_{self, outside_, settings_, report_},
      log_thread_{self, self.service() + "/log", outside_.threads},
      set_thread_{self, self.service() + "/set", outside_.threads},
      scan_thread_{self, self.service() + "/scan", outside_.threads} {
  // Keep the entire log until it is known which entries the repository lacks.
  self_.hold_log(self_.store().log().first_index());
  // If the previous instance stopped during a requested backup, clear its response so that this
  // instance runs the request again.
  if (const Value* asked = report_.find("request"); asked && text_of(*asked, "state") == "running")
    report_.set("request", {});
  for (const char* kind : {"full", "increment"})
    if (const Value* set = report_.find(kind))
      in_set_ = std::max(in_set_, record::Revision{json::number_at(*set, "revision")});
  if (older_release_has_run(report_)) report_.set("keys", {});
  update_keys();
  guard_ = make_guard();
  show_trouble();
}

// The gauge is reset, because it stays in this node's metrics when the service moves to another
// node.
Backup::~Backup() {
  show_problem_gauge(false);
}

Result<void> Backup::check(const Value& settings) {
  TRY(BackupSettings::parse(settings));
  return {};
}

caf::behavior Backup::make_behavior() {
  self_.send(&self_, BackupTick{});
  self_.send(&self_, BackupRequestTick{});
  return {
      [this](BackupTick) { on_tick(); },
      [this](BackupRequestTick) { on_request_tick(); },
      [this](const RepositoryScanned& scanned) { on_scanned(scanned); },
      [this](const RepositorySeen& seen) { on_seen(seen); },
      [this](const service::Reached& reached) { on_reached(reached); },
      [this](const LogSaved& saved) { on_saved(saved); },
      [this](const SetMade& made) { on_made(made); },
      [this](const RepositoryListed& listed) { lister_.on_listed(listed); },
      [this](const BackupsVerified& verified) { on_verified(verified); },
      [this](const RepositoryPruned& pruned) { pruner_.on_pruned(pruned); },
      [this](const service::Submitted& written) { on_written(written); },
  };
}

void Backup::on_tick() {
  const Millis tick = std::min(settings_.log_every, tick_max);
  self_.delayed_send(&self_, tick, BackupTick{});
  const MonotonicTime now = kit::now_of(self_);
  watch_threads(now);
  flush_trackers();
  if (!log_busy_) accept_new_repository();
  if (!other_keys_.text.empty()) follow_key_change();
  if (!log_busy_ && now >= log_trouble_.again && now >= save_again_) {
    if (now >= inspect_again_) inspect_repository();
    // The barrier starts one tick early, because waiting for the next tick would exceed the
    // interval.
    const bool is_due = now + tick >= asked_ + std::min(settings_.log_every, save_every_max);
    if (is_due && session_ && !log_busy_) start_read_barrier();
  }
  if (auto order = next_order()) begin(*std::move(order));
  report_.write();
  tend_repository();
}

// Old backups are deleted only while the latest scan has found no problem, and the repository can
// restore the current data. A listing during the deletion would report the missing files as damage.
void Backup::tend_repository() {
  const bool is_protected = is_log_current_ && is_log_listed_ && has_base() &&
                            report_.find("revision") != nullptr &&
                            report_.find("problem") == nullptr;
  if (is_protected && !order_ && !new_set_ && !lister_.is_listing()) pruner_.start_if_due(*base_);
  if (!pruner_.is_running()) lister_.on_tick(verifier_);
  if (is_log_current_) verifier_.start_if_due(base_);
}

// Requests have their own faster timer, because a differential backup may take less time than one
// interval of BackupTick.
void Backup::on_request_tick() {
  self_.delayed_send(&self_, request_tick, BackupRequestTick{});
  if (order_ || !is_log_current_ || !request()) return;
  if (auto order = next_order()) begin(*std::move(order));
}

void Backup::on_written(const service::Submitted& written) {
  if (written.ticket == Lister::ticket) return lister_.on_written(written);
  report_.on_written(written);
  if (claim_ticket_ == 0 || !report_.has_stored(claim_ticket_)) return;
  claim_ticket_ = 0;
  start_read_barrier();
}

// --- the log ---

std::shared_ptr<backup::Guard> Backup::make_guard() {
  backup::Guard::Parts parts;
  parts.cluster = cluster_;
  // A restored cluster descends from other clusters, its ancestors. For each ancestor, "inherited"
  // is the log position up to which its data was restored. "offered" is where the ancestor's
  // archived log ended at the time of that restore.
  parts.ancestors = backup::ancestry_in(*service::must(self_.view()), cluster_);
  report_.set_clusters("ancestors", parts.ancestors.clusters);
  if (!parts.ancestors.inherited.empty())
    report_.set("inherited", backup::to_value(parts.ancestors.inherited));
  if (!parts.ancestors.offered.empty())
    report_.set("offered", backup::to_value(parts.ancestors.offered));
  parts.service = self_.service();
  parts.members =
      member_fingerprints(self_.store(), service::must(self_.view())->counters().applied_index);
  parts.token = hex_of({self_.random().next(), self_.random().next()});
  parts.recipients = backup::recipient_names(recipients_);
  // The report's field "catalogue" holds stored facts about the repository. It may describe an
  // earlier repository, because an older release keeps it and "archived_entry" when the repository
  // setting changes.
  if (const Value* known = report_.find("catalogue");
      known != nullptr && text_of(*known, "location") != name_of(settings_.storage))
    for (const char* outdated : {"catalogue", "archived_entry"}) report_.set(outdated, {});
  // A report without the field "catalogue" comes from an older release. Such a report has no
  // "archived_entry" either, so "entry" is used. That value may be later than the last log entry in
  // an archived file.
  const Value* catalogue = report_.find("catalogue");
  parts.remembered = backup::Remembered::of(
      catalogue, report_.number(catalogue != nullptr ? "archived_entry" : "entry"));
  // An older release does not record which keys it has used for the log. That log may not be
  // decryptable with the current keys, so another backup is required.
  if (older_release_has_run(report_)) {
    parts.remembered.needs_backup = true;
    report_.set("catalogue", catalogue_of(parts.remembered, settings_.storage));
  }
  return std::make_shared<backup::Guard>(std::move(parts));
}

// Each node has its own copy of the service's definition. This node's configured keys replace the
// previous keys only if all nodes have the same definition.
bool Backup::update_keys() {
  const auto view = self_.view();
  const auto members =
      view ? self_.store().log().membership_at((*view)->counters().applied_index) : std::nullopt;
  const bool nodes_agree = members && backup::definitions_agree(**view, self_.service(), *members);
  const NodeId node = self_.store().identity().node;
  backup::KeyChoice choice =
      backup::choose_keys(report_.find("keys"), node, settings_.recipients, nodes_agree);
  report_.set("keys", std::move(choice.stored));
  if (choice.is_configured) {
    other_keys_ = {};
  } else if (other_keys_.text.empty()) {
    other_keys_ = {
        fmt::format("the nodes have different definitions of this service. Node {0} runs it now, "
                    "but its 'recipients' are not the keys that the backups use, so the service "
                    "keeps the previous keys. Copy the correct {1}.toml to every node",
                    node.value, self_.service()),
        self_.wall(), Cause::definitions_differ};
    self_.log(LogLevel::warn, other_keys_.text);
  }
  const auto before = std::exchange(recipients_, std::move(choice.recipients));
  return backup::recipient_names(before) != backup::recipient_names(recipients_);
}

// Switches to this node's configured keys once all nodes have the same definition. This must be
// polled, because a change of the file on other nodes does not restart the service on this node.
void Backup::follow_key_change() {
  if (log_busy_ || order_ || new_set_ || !update_keys()) return;
  guard_ = make_guard();
  session_.reset();
  is_log_current_ = false;
  inspect_again_ = {};
  limit_promise(std::nullopt);
  show_trouble();
}

void Backup::accept_new_repository() {
  const auto asked = request();
  if (!asked || !asked->new_repository || asked->operation == accepted_by_) return;
  accepted_by_ = asked->operation;
  self_.info(
      "accepting the emptied or replaced backup repository, because '{}' requested it with "
      "--new-repository",
      asked->asked_by);
  guard_->forget();
  lister_.forget();
  report_.set("archived_entry", {});
  limit_promise(std::nullopt);
  session_.reset();
  is_log_current_ = false;
  inspect_again_ = log_trouble_.again = set_trouble_.again = {};
  log_trouble_.text.clear();
  log_trouble_.waits.reset();
  show_trouble();
}

Result<void> Backup::connect() {
  TRY_ASSIGN(auto storage, outside_.open_storage(settings_.storage));
  backup::ArchiverParts parts;
  parts.storage = log_watch_.wrapper()(std::move(storage));
  parts.node = &self_.store();
  parts.cluster = cluster_;
  parts.recipients = recipients_;
  parts.stopping = &log_thread_.stopping();
  // Limit the memory for building large archive files to a small fraction of the log's maximum
  // size.
  parts.large_file_bytes =
      std::min<std::size_t>(parts.large_file_bytes, parts.node->log().usage().map_bytes / 64);
  session_ = std::make_shared<backup::RepositorySession>(std::move(parts), guard_);
  return {};
}

// Fails if another backup service writes to this repository with other keys. The two would take
// turns archiving one log, and no single key could decrypt all of it.
Result<void> Backup::check_other_services(const backup::ClaimsByService& claims) {
  for (const auto& [service, claim] : claims) {
    TRY_ASSIGN(const auto view, self_.view());
    const auto row = record::find_value(*view, backups::states, service);
    // A claim marks the repository as used by a service instance, and holds that instance's random
    // ID (`writer`). Ignore the claim unless the service's own report lists this ID.
    const auto writers = backup::Remembered::of(row ? row->find("catalogue") : nullptr, 0).writers;
    if (std::find(writers.begin(), writers.end(), claim.writer) == writers.end() ||
        MUTANT(other_service_ignored))
      continue;
    guard_->distrust_log();
    report_.set("catalogue", catalogue_of(guard_->remembered(), settings_.storage));
    limit_promise(std::nullopt);
    return fail(Errc::conflict,
                fmt::format("service {0} writes to the same repository with other recipients. Give "
                            "each service its own repository, or list all keys in one service. If "
                            "you have removed service {0}, run `mainstay backup forget {0}`",
                            service));
  }
  return {};
}

void Backup::adopt(const backup::RepositorySession::State& state) {
  log_ = state.log;
  sets_from_ = state.sets_from;
  report_.set("catalogue", catalogue_of(state.remembered, settings_.storage));
}

void Backup::end_session(const std::string& what, const Error& error) {
  session_.reset();
  inspect_again_ = {};
  log_busy_ = is_log_current_ = false;
  Cause cause = error.code == Errc::not_found ? Cause::repository_missing : Cause::repository_error;
  if (error.code == Errc::conflict)
    cause = guard_->is_diverged() ? Cause::repository_diverged : Cause::repository_wrong;
  if (cause != Cause::repository_error) lister_.note_contents("");
  // A file that was stored wrongly may still be in the repository.
  if (error.code == Errc::corrupt) verifier_.suspect_newest();
  failed(log_trouble_, what, error, cause);
  report_.write();
}

// Starts a read barrier. Once it completes, this node has applied every write that was acknowledged
// before this call.
void Backup::start_read_barrier() {
  log_busy_ = true;
  asked_at_ = self_.wall();
  asked_ = kit::now_of(self_);
  self_.reach(0, read_point_max);
}

// Uploads the log once the read barrier has completed. If the barrier fails, there is no quorum. No
// writes are then acknowledged, so there is nothing to archive.
void Backup::on_reached(const service::Reached& reached) {
  if (reached.reached) return save();
  log_busy_ = false;
}

void Backup::save() {
  if (MUTANT(told_before_upload))
    report_.reached(asked_at_, log_.end.entry, saved_, log_.end.entry);
  log_thread_.give([session = session_, answer = AnswerTo<LogSaved>{self_}] {
    auto step = session->save();
    answer({std::move(step), session->state()});
  });
}

void Backup::on_saved(const LogSaved& saved) {
  using Next = backup::RepositorySession::Next;
  adopt(saved.state);
  if (!saved.step) return end_session("cannot archive the log", saved.step.error());
  // A downgrade completes when the node discards the log entry that changed the cluster version.
  // hold_log() therefore keeps that entry until there is a backup that the older release can
  // restore.
  const Index changed = self_.store().log().version_changed();
  const bool awaits_set = !has_base() && changed != 0 && changed >= sets_from_;
  self_.hold_log(awaits_set ? std::min(log_.needed_from, changed) : log_.needed_from);
  if (saved.step->next == Next::save) return save();
  log_busy_ = false;
  // `next` says how to continue. Next::save (above) means that more must be uploaded, and
  // Next::promise that the log is archived up to the read barrier. Any other value leads to another
  // scan, which for Next::wait_a_bit follows after a pause.
  const bool was_log_current = std::exchange(is_log_current_, saved.step->next == Next::promise);
  if (is_log_current_) {
    report_restorable(saved.step->saved);
    // A request may be waiting for a scan to confirm its backup.
    if (new_set_ || scanned_) inspect_repository();
    return;
  }
  report_.out_of_reach();
  report_.write();
  inspect_again_ = {};
  // Archiving was up to date, but the repository has changed, perhaps because a clone of this
  // cluster has claimed it. The clone waits only briefly before it starts to write. This instance
  // therefore scans at once, so that it can claim the repository back in time.
  if (saved.step->next == Next::inspect && was_log_current) return inspect_repository();
  // After claiming the repository (marking it as used by this instance), wait long enough for any
  // other running instance to notice the claim when it next archives or scans.
  const Millis noticed_within = std::min(settings_.log_every, save_every_max);
  if (saved.step->next == Next::wait_a_bit)
    save_again_ = kit::now_of(self_) + noticed_within * 3 / 2 + Millis{400};
}

// --- what can be restored ---

// Detects files that have vanished from the repository. It then lowers the promised time to what
// can still be restored, and reports the problem.
void Backup::note_losses(const backup::RepositorySession::Seen& seen) {
  const auto& gap = seen.base.gap;
  std::string loss = seen.base.damage;
  if (gap) loss = gap->text();
  if (loss.empty() && seen.lost_head && report_.find("archived_entry") != nullptr)
    loss = "the end of the archived log is missing";
  if (loss.empty() && seen.sets.empty() && promised_until()) loss = "all backups are missing";
  if (gap) show_gap(gap->until.entry + 1, gap->next - 1);
  if (!loss.empty() && loss_.text.empty()) {
    report_loss(loss);
    verifier_.suspect_newest();
  }
  // The promise is the reported time up to which the cluster can be restored. The base is the
  // backup from which a restore starts.
  //
  // Without a base, the promise is withdrawn if files are lost or are encrypted with other keys. A
  // missing base alone does not withdraw it, because it may rest on backups of an older release. If
  // files are lost but a base remains, the promise ends at the first gap or at the end of the
  // archived log.
  if (!base_ && (!loss.empty() || seen.base.has_other_keys))
    limit_promise(std::nullopt);
  else if (!loss.empty())
    limit_promise(gap ? gap->until.at : log_.end.at);
}

void Backup::report_loss(const std::string& loss) {
  if (const auto until = promised_until())
    lister_.note_promised(report_.number("archived_entry"), *until);
  lister_.hurry();
  loss_ = {"the repository has lost files: " + loss + ". The service is saving the data again",
           self_.wall(), Cause::files_lost};
  self_.log(LogLevel::error, loss_.text);
}

// Reports the time up to which the cluster can be restored, after the log has been archived up to a
// read barrier.
void Backup::report_restorable(const backup::Archiver::Saved& saved) {
  clear_error(log_trouble_);
  saved_ = saved.revision;
  // If the last backup's revision (`in_set_`) is unknown, the commits since that backup are counted
  // from the revision that has just been archived.
  if (in_set_ == 0) in_set_ = saved_;
  // No restorable time can be reported without a backup to start from (the base), or until the
  // archived log has reached that backup.
  if (!has_base() || (base_ && base_->entry > saved.entry)) {
    report_.out_of_reach();
    if (base_ && base_->entry < sets_from_) limit_promise(std::nullopt);
    if (log_.hole && !has_base()) show_gap(log_.hole->first, log_.hole->last);
    return report_.write();
  }
  report_.reached(asked_at_, saved.entry, saved.revision, log_.end.entry);
  report_.set("hole", {});
  loss_ = {};
  show_trouble();
  report_.write();
}

void Backup::limit_promise(std::optional<WallTime> until) {
  const auto promised = promised_until();
  until = until && promised ? std::optional{std::min(*until, *promised)} : std::nullopt;
  report_.out_of_reach();
  report_.set("restorable_until", until ? Value::string(time_text(*until)) : Value{});
  show_trouble();
}

std::optional<WallTime> Backup::promised_until() const {
  const Value* until = report_.find("restorable_until");
  return until != nullptr ? time_of(until->text()) : std::nullopt;
}

// Reports a gap in the archived log. The report's field "hole" is cleared after the next full
// backup, because the latest state is then restorable again. The field "last_gap" stays, because
// times within the gap remain lost.
void Backup::show_gap(Index first, Index last) {
  const Value* known = report_.find("hole");
  if (known != nullptr && json::number_at(*known, "last") == last) return;
  self_.log(LogLevel::warn,
            fmt::format("log entries {} to {} are missing from the repository. A new full backup "
                        "is needed to restore to a time after this gap",
                        first, last));
  const Value gap = Value::object({{"first", Value::number(first)},
                                   {"last", Value::number(last)},
                                   {"at", Value::string(time_text(self_.wall()))}});
  report_.set("hole", gap);
  report_.set("last_gap", gap);
}

// --- errors ---

void Backup::failed(RetriedError& trouble, const std::string& what, const Error& error,
                    Cause cause) {
  trouble.cause = cause;
  trouble.again = kit::now_of(self_) + trouble.waits.next();
  self_.count("failures_total", "Failed attempts to archive the log or to create a backup", 1);
  const std::string text = what + ": " + to_string(error);
  if (trouble.text.empty()) trouble.since = self_.wall();
  if (trouble.text != text) self_.log(LogLevel::warn, text);
  trouble.text = text;
  show_trouble();
}

void Backup::clear_error(RetriedError& trouble) {
  if (trouble.text.empty()) return;
  self_.info("backups work again. The previous error was: {}", trouble.text);
  trouble.waits.reset();
  trouble.text.clear();
  trouble.again = {};
  show_trouble();
}

// Reports a problem while a background thread hangs in a call to the repository.
void Backup::watch_threads(MonotonicTime now) {
  const bool log_hangs = log_watch_.waiting(now) >= log_call_max;
  const bool set_hangs = std::max({set_watch_.waiting(now), scan_watch_.waiting(now),
                                   verifier_.watch().waiting(now)}) >= set_call_max;
  const bool hangs = (log_hangs || set_hangs) && !MUTANT(hang_not_seen);
  // `hang_.text` is non-empty while a hang is reported. Return if the report already matches
  // `hangs`.
  if (hangs != hang_.text.empty()) return;
  hang_ = {};
  if (hangs) {
    hang_ = {fmt::format("the repository '{}' has not answered a request for more than {} s. Check "
                         "the storage server and the network. A network share may need to be "
                         "mounted again",
                         name_of(settings_.storage),
                         (log_hangs ? log_call_max : set_call_max).count() / 1000),
             self_.wall(), Cause::repository_error};
    self_.log(LogLevel::warn, hang_.text);
  }
  show_trouble();
}

void Backup::show_trouble() {
  Notice worst = hang_;
  for (const RetriedError* trouble : {&log_trouble_, &set_trouble_})
    if (worst.text.empty()) worst = {trouble->text, trouble->since, trouble->cause};
  for (const Notice* notice : {&misplaced_, &loss_, &unreadable_, &other_keys_})
    if (worst.text.empty()) worst = *notice;
  const bool any = !worst.text.empty();
  report_.set("problem", any ? Value::string(worst.text) : Value{});
  report_.set("problem_since", any ? Value::string(time_text(worst.since)) : Value{});
  report_.set("problem_cause", any ? backups::stored_cause(worst.cause, worst.since) : Value{});
  // exposure_of() evaluates the report by the same rules as the status commands do.
  backups::SavedState saved = backups::saved_state_of(report_.row());
  saved.state = "running";
  const backups::Exposure exposure = exposure_of(saved, self_.wall());
  show_problem_gauge(!exposure.reason.empty());
  self_.show("restorable_until_timestamp_seconds",
             "Unix time up to which the cluster can be restored from the repository",
             unix_seconds(exposure.restorable_until.value_or(WallTime{})));
}

void Backup::show_problem_gauge(bool any) {
  self_.show("problem", "1 while the backup service reports a problem, otherwise 0", any ? 1 : 0);
}

}  // namespace mainstay::services
