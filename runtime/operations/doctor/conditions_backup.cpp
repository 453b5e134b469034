// The checks ("conditions") of `mainstay doctor` for backups and restore drills. A drill restores a
// backup as a test. The checks report services that are missing, failing or overdue, and
// repositories that do not match the cluster.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/cluster/repository_name.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

using BackupCause = cluster::backups::Cause;

// A stalled backup is reported after one minute. For the following `early_warning_for`, the finding
// is marked as an early warning, which does not change the doctor's exit code. Scripts rely on the
// exit code staying 0 until a backup has been stalled for five minutes.
constexpr std::chrono::minutes early_warning_for{4};
constexpr std::int64_t overdue_seconds_max = 24 * 3600;
constexpr std::int64_t drill_overdue_seconds_max = 2 * 3600;

// Returns how many seconds ago the given time was.
std::int64_t seconds_elapsed_since(const Evidence& evidence, std::int64_t unix_seconds) {
  return std::chrono::duration_cast<std::chrono::seconds>(evidence.now.time_since_epoch()).count() -
         unix_seconds;
}

// Returns the time in Unix seconds, or 0 if it is unset.
std::int64_t seconds_or_zero(std::optional<WallTime> time) {
  return std::chrono::system_clock::to_time_t(time.value_or(WallTime{}));
}

std::string name_of(const BackupSeen& backup) {
  return "backup service " + backup.name;
}

// Returns the problem that the service reports, or its state if it reports none.
std::string reason(const BackupSeen& backup) {
  if (!backup.problem.empty()) return backup.problem;
  return !backup.running.empty() ? "the service is still taking a backup"
                                 : "the service is " + backup.state;
}

// Returns true if the repository contains writes that are not part of this cluster's history.
bool has_other_history(const BackupSeen& backup) {
  return backup.cause == BackupCause::repository_diverged;
}

// Returns true if files that a restore of the latest state needs are missing or damaged.
bool has_damaged_files(const BackupSeen& backup) {
  return backup.cause == BackupCause::files_lost;
}

void backup_damaged(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups)
    if (has_damaged_files(backup))
      found.add(name_of(backup), backup.problem,
                "wait until `mainstay backup status` shows a new full backup, and find out what "
                "has changed the repository",
                {{"service", backup.name}, {"detail", backup.problem}});
}

void backup_points_lost(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups) {
    if (backup.losses.empty()) continue;
    std::string periods;
    for (const auto& loss : backup.losses)
      periods +=
          fmt::format("{}{} to {}", periods.empty() ? "" : ", ", loss.span.from, loss.span.until);
    found.add(
        name_of(backup),
        "these times can no longer be restored, because files are missing or damaged: " + periods,
        "if you have a copy of the files, put them back and run `mainstay backup reread`. "
        "Otherwise, run: mainstay backup "
        "acknowledge " +
            backup.name,
        {{"service", backup.name},
         {"from", backup.losses.front().span.from},
         {"until", backup.losses.back().span.until}});
  }
}

void backup_definitions_differ(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups)
    if (const bool reports = backup.cause == BackupCause::definitions_differ;
        reports || backup.definitions_differ)
      found.add(name_of(backup),
                reports ? backup.problem : "the nodes have different definitions of this service",
                "copy the same " + backup.name +
                    ".toml to every node. `mainstay service list --json` shows a hash of each "
                    "node's definition",
                {{"service", backup.name}});
}

void backup_diverged(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups)
    if (has_other_history(backup))
      found.add(name_of(backup), backup.problem,
                "keep the repository as it is, and run `mainstay backup list` to see how far it "
                "reaches. If the nodes were reverted to older disks, stop the clients and recover "
                "the lost writes with `mainstay restore cluster` (docs/disaster-recovery.md). If a "
                "copy of a host is running, follow docs/backup.md",
                {{"service", backup.name}, {"detail", backup.problem}});
}

// Reports each "rival" of this cluster. A rival is another cluster in the same backup repository
// that continues the same history, so that a restore cannot choose between the two.
void backup_rivals(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups)
    for (const std::string& rival : backup.rivals)
      found.add(name_of(backup), "the repository also holds the related cluster " + rival,
                "if this cluster has started empty because its data volumes were missing, stop all "
                "nodes and mount the volumes. If this is a new, separate cluster with the same "
                "keys, leave both running: "
                "the finding ends after the other cluster's next hourly archive. Otherwise, "
                "shut down the cluster that is not production, then run `mainstay backup retire "
                "REPOSITORY --cluster ID` with its ID",
                {{"service", backup.name}, {"cluster", rival}});
}

void backup_missing(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups) {
    // During a retry, `problem` still holds the error of the failed attempt.
    const bool is_first_attempt = !backup.running.empty() && backup.problem.empty();
    // `full.at` is the time of the last full backup, and is unset if there is none.
    if (backup.full.at || is_first_attempt || has_other_history(backup) ||
        has_damaged_files(backup))
      continue;
    found.add(
        name_of(backup), "no full backup has finished yet: " + reason(backup),
        backup.state == "paused"
            ? "if the cluster was just restored, run `mainstay restore resume`. Otherwise, "
              "run: mainstay service resume " +
                  backup.name
            : "check the service with `mainstay service list`, then run: mainstay backup run " +
                  backup.name + " --wait",
        {{"service", backup.name}, {"state", backup.state}, {"detail", backup.problem}});
  }
}

// Reports services that have a full backup, but have stopped saving new writes. exposure_of() tells
// up to which time the data can be restored, and whether that needs attention.
void backup_stands_still(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups) {
    if (!backup.full.at || has_other_history(backup) || has_damaged_files(backup)) continue;
    const auto exposure = exposure_of(backup, evidence.now);
    if (!exposure.needs_attention) continue;
    const std::int64_t until = seconds_or_zero(exposure.restorable_until);
    found.add(
        name_of(backup),
        until == 0 ? reason(backup)
                   : fmt::format("the backup can restore the data only up to {}. Reason: {}",
                                 time_text(until), reason(backup)),
        backup.state == "paused"
            ? "mainstay service resume " + backup.name
            : "run `mainstay backup status` and fix the problem with the repository. The service "
              "retries automatically",
        {{"service", backup.name},
         {"state", backup.state},
         {"restorable_until", time_value(until)},
         {"detail", backup.problem},
         {"early_warning",
          !exposure_of(backup, evidence.now - early_warning_for).needs_attention}});
  }
}

void backup_overdue(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups)
    if (backup.full.at && backup.next_full && backup.running.empty() &&
        seconds_elapsed_since(evidence, seconds_or_zero(backup.next_full)) > overdue_seconds_max)
      found.add(name_of(backup),
                fmt::format("the last full backup was made at {}, and the next one was due at {}",
                            time_text(seconds_or_zero(backup.full.at)),
                            time_text(seconds_or_zero(backup.next_full))),
                "mainstay backup run " + backup.name + " --full --wait",
                {{"service", backup.name},
                 {"last_full", time_value(seconds_or_zero(backup.full.at))},
                 {"due", time_value(seconds_or_zero(backup.next_full))}});
}

void backup_prune_failed(const Evidence& evidence, Found& found) {
  for (const BackupSeen& backup : evidence.backups)
    if (!backup.prune_problem.empty())
      found.add(name_of(backup), "cannot delete old backups: " + backup.prune_problem,
                "allow the nodes to delete files in the repository, or remove 'keep' from " +
                    backup.name + ".toml. If a backup is damaged, run `mainstay backup verify`",
                {{"service", backup.name}, {"detail", backup.prune_problem}});
}

void drill_failed(const Evidence& evidence, Found& found) {
  for (const DrillSeen& drill : evidence.drills)
    if (drill.last != 0 && !drill.passed)
      found.add(
          "drill " + drill.name, time_text(drill.last) + ": " + drill.problem,
          "run `mainstay backup status`. The backup service replaces a damaged backup, and the "
          "drill then runs again. If it keeps failing, run `mainstay backup verify`",
          {{"service", drill.name}, {"at", time_value(drill.last)}, {"detail", drill.problem}});
}

void drill_old(const Evidence& evidence, Found& found) {
  for (const DrillSeen& drill : evidence.drills) {
    if (drill.next == 0 || seconds_elapsed_since(evidence, drill.next) <= drill_overdue_seconds_max)
      continue;
    const std::string last = drill.last == 0 ? "never" : time_text(drill.last);
    found.add("drill " + drill.name,
              fmt::format(
                  "the drill was due at {} (last run: {}). The state of the drill service is '{}'",
                  time_text(drill.next), last, drill.state),
              "check the drill service with `mainstay service list`",
              {{"service", drill.name},
               {"due", time_value(drill.next)},
               {"last", time_value(drill.last)},
               {"state", drill.state}});
  }
}

// Reports the services that have run in the past (`reported`), but that no node defines any more.
template <class Seen>
void add_gone(const std::vector<std::string>& reported, const std::vector<Seen>& defined,
              const std::string& kind, Found& found) {
  for (const std::string& name : reported)
    if (std::none_of(defined.begin(), defined.end(),
                     [&name](const Seen& one) { return one.name == name; }))
      found.add(fmt::format("{} service {}", kind, name),
                "the service ran before, but no node defines it now",
                fmt::format("check the setting 'services.directory' and the file {0}.toml on every "
                            "node. If you removed the service on purpose, run: mainstay backup "
                            "forget {0}",
                            name),
                {{"service", name}});
}

void backup_gone(const Evidence& evidence, Found& found) {
  if (evidence.reported) add_gone(evidence.reported->backups, evidence.backups, "backup", found);
}

void drill_gone(const Evidence& evidence, Found& found) {
  if (evidence.reported) add_gone(evidence.reported->drills, evidence.drills, "drill", found);
}

// Reports that the cluster has never had a backup service, but only with the option --strict.
// `reported` names the backup and drill services that have ever run, and is unset if the doctor
// could not read the services completely.
void backup_none(const Evidence& evidence, Found& found) {
  if (evidence.strict && evidence.reported && evidence.reported->backups.empty() &&
      evidence.backups.empty())
    found.add("cluster", "no node defines a backup service",
              "define a service with `kind = \"backup\"`, as described in docs/backup.md");
}

// Returns true if there are backup services, but no drill tests the repository of any of them. An
// empty repository name is not known yet, and counts as a match.
bool drills_miss_backups(const Evidence& evidence) {
  for (const DrillSeen& drill : evidence.drills)
    for (const BackupSeen& backup : evidence.backups)
      if (drill.repository.empty() || backup.repository.empty() ||
          cluster::backups::is_same_repository(drill.repository, backup.repository))
        return false;
  return !evidence.backups.empty();
}

void drill_none(const Evidence& evidence, Found& found) {
  if (!evidence.strict || !evidence.reported) return;
  if (evidence.reported->drills.empty() && evidence.drills.empty())
    found.add("cluster", "no node defines a drill service",
              "add --drill to `mainstay deploy --backup`, or define a service with `kind = "
              "\"drill\"`, as described in docs/backup.md");
  for (const DrillSeen& drill : evidence.drills)
    if (drill.last == 0)
      found.add("drill " + drill.name, "no drill has finished yet",
                "check the drill service with `mainstay backup status`", {{"service", drill.name}});
    else if (drills_miss_backups(evidence))
      found.add("drill " + drill.name,
                "the drill tests " + drill.repository + ", but no backup service writes there",
                "set 'repository' in " + drill.name + ".toml to that of a backup service",
                {{"service", drill.name}});
}

constexpr std::array backup_table{
    Condition{"backup-gone", Severity::warning,
              "a backup service that ran before is no longer defined",
              "new writes are not saved in its repository", backup_gone},
    Condition{"backup-none", Severity::warning,
              "the cluster has no backup service (only with `--strict`)",
              "if all nodes fail, you lose all data", backup_none},
    Condition{"backup-diverged", Severity::critical,
              "a backup repository contains writes that are not part of the cluster's history",
              "the cluster may have lost acknowledged writes, and new writes are not backed up",
              backup_diverged},
    Condition{"backup-damaged", Severity::critical,
              "files that a restore of the latest state needs are missing or damaged",
              "until the service has made a new full backup, you may lose data if all nodes fail",
              backup_damaged},
    Condition{"backup-points-lost", Severity::warning,
              "restore points have vanished from a backup repository without being pruned",
              "you cannot restore the cluster to these times", backup_points_lost},
    Condition{"backup-rivals", Severity::warning,
              "two clusters in a backup repository continue the same history, or an empty one has "
              "replaced the other",
              "this cluster may lack data, and a restore must be told which cluster to use",
              backup_rivals},
    Condition{"backup-definitions-differ", Severity::warning,
              "the nodes have different definitions of a backup service",
              "if the service moves to another node, it may use different encryption keys or a "
              "different repository",
              backup_definitions_differ},
    Condition{"backup-missing", Severity::warning,
              "a backup service has never finished a full backup",
              "you cannot restore the cluster from this repository", backup_missing},
    Condition{"backup-stands-still", Severity::warning,
              "a backup service has been failing or late for a minute",
              "if all nodes fail, you lose the writes that are not backed up", backup_stands_still},
    Condition{
        "backup-overdue", Severity::warning, "a full backup is more than one day overdue",
        "until the next full backup finishes, a restore takes longer and needs more backup files",
        backup_overdue},
    Condition{"backup-prune-failed", Severity::warning,
              "a backup service cannot delete the backups that are older than its retention period",
              "the repository keeps growing, and backups fail when it is full",
              backup_prune_failed},
    Condition{"drill-failed", Severity::critical,
              "the last restore drill could not restore the cluster from its backup",
              "the backup may be unusable, so you may lose the data if all nodes fail",
              drill_failed},
    Condition{"drill-old", Severity::warning, "a restore drill is more than two hours overdue",
              "without drills, you would not notice that a backup is unusable", drill_old},
    Condition{"drill-gone", Severity::warning,
              "a drill service that ran before is no longer defined",
              "without drills, you would not notice that a backup is unusable", drill_gone},
    Condition{"drill-none", Severity::warning,
              "no restore drill has tested a repository in use (only with `--strict`)",
              "without drills, you would not notice that a backup is unusable", drill_none},
};

}  // namespace

std::span<const Condition> backup_conditions() {
  return backup_table;
}

}  // namespace mainstay::doctor
