// This file chooses the cluster to restore, and warns if another cluster may have the data that the
// user wants. One repository can hold the backups of several clusters, because every restore
// creates a cluster with a new ID. The terms are:
//
//   successor     a cluster that was restored from this one and has continued its work
//   retired       a cluster that an operator has marked with `mainstay backup retire`
//   clone, rival  a second cluster with the same ID, for example from a copied disk
//   related       the clusters to which the caller limits the choice (RestoreSource::related)
//
// find_sets() lists the backups, and a SetName identifies one of them. backup::survey_clusters()
// returns a ClusterSeen for each cluster in the repository, with its ancestors and the times of its
// backups. backup::find_default() picks the only cluster that is neither retired nor replaced.
#include "runtime/tool/restore/restore_source.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/survey.hpp"
#include "runtime/tool/restore/restore_time.hpp"

namespace mainstay::tool {

using backup::SetName;

namespace {

// Restore speeds for the time estimate. They apply to a slow machine with two cores.
constexpr std::uint64_t rows_a_second = 100'000;
constexpr std::uint64_t entries_a_second = 20'000;

// Shows a sequence of progress bars, one for each phase.
class Bars {
 public:
  explicit Bars(const Run& run) : run_{run} {}
  ~Bars() { end(); }
  Bars(const Bars&) = delete;
  Bars& operator=(const Bars&) = delete;

  void show(const std::string& what, std::uint64_t done, std::uint64_t goal) {
    if (what_ != what || done < done_) {
      end();
      bar_ = std::make_unique<Progress>(run_.world.err, run_.world.err_terminal, what, goal);
      what_ = what;
    }
    done_ = done;
    bar_->show(done, done, run_.world.clock.monotonic());
  }
  void end() {
    if (bar_) bar_->finish(done_);
    bar_.reset();
    what_.clear();
  }

 private:
  const Run& run_;
  std::unique_ptr<Progress> bar_;
  std::string what_;
  std::uint64_t done_ = 0;
};

using backup::ClusterSeen;

std::string cluster_text(const ClusterSeen& seen) {
  const std::vector<ClusterId>& ancestors = seen.ancestry.clusters;
  return to_string(seen.cluster) + " (last backup " + time_text(seen.last_activity) +
         (ancestors.empty() ? "" : ", restored from " + to_string(ancestors.back())) +
         (seen.is_retired ? ", retired)" : ")");
}

std::string clusters_text(const std::vector<ClusterSeen>& clusters) {
  std::string all;
  for (const ClusterSeen& seen : clusters) all += (all.empty() ? "" : ", ") + cluster_text(seen);
  return all;
}

constexpr const char* retire_advice =
    ". If one of these clusters was a test or is shut down for good, record that with `mainstay "
    "backup retire`";

// Adds a notice if the repository has clusters that are newer than the chosen one. The user may
// have chosen an old cluster by mistake, because recovery instructions that were printed before an
// earlier restore still name that cluster.
void note_later_clusters(backup::Storage& repository, const backup::Clusters& all,
                         ChosenCluster& chosen) {
  const auto own = std::ranges::find(all, chosen.sets.front().cluster, &ClusterSeen::cluster);
  if (own == all.end()) return;
  backup::Clusters successors, later;
  for (const ClusterSeen& seen : all) {
    if (!seen.has_backup || seen.is_retired) continue;
    if (seen.succeeds(*own)) successors.push_back(seen);
    if (seen.descends_from(own->cluster) || seen.first_backup > own->last_activity)
      later.push_back(seen);
  }
  const std::string name = "cluster " + to_string(own->cluster);
  if (!successors.empty()) {
    chosen.succeeded_at =
        std::ranges::min_element(successors, {}, &ClusterSeen::first_backup)->first_backup;
    chosen.notice = name +
                    " was restored before, and there are later writes in the backups of cluster " +
                    clusters_text(successors) + ". To restore them, give that ID with --cluster" +
                    retire_advice;
  } else if (const ClusterSeen* lost = backup::find_successor_without_backup(all, *own)) {
    chosen.succeeded_at = lost->last_activity;
    chosen.notice = "cluster " + to_string(lost->cluster) + " was restored from " + name +
                    " and has later writes, but the repository has no complete backup of it" +
                    hint_of(repository);
  } else if (!later.empty()) {
    chosen.notice =
        "the repository also contains backups of the newer cluster " + clusters_text(later);
  }
}

// Returns the warning that two clusters with the same ID have used the repository. Their logs are
// equal up to entry `common`.
std::string refused_cluster_text(std::uint64_t common) {
  return "two clusters with this ID have used the repository, and it has the writes of only one. "
         "If a "
         "cloned host or a test came first, these are not your production data" +
         (common == 0
              ? ""
              : fmt::format(". To restore a state that both clusters had, add --entry {}", common));
}

// Removes the backups of all clusters that are not in `source.related`, unless that list is empty.
// Fails if no backup remains.
Result<void> keep_related(const backup::Storage& repository, const RestoreSource& source,
                          std::vector<SetName>& sets) {
  const std::vector<ClusterId>& related = source.related;
  if (related.empty()) return {};
  const std::string other = to_string(sets.front().cluster);
  std::erase_if(sets, [&related](const SetName& set) {
    return std::find(related.begin(), related.end(), set.cluster) == related.end();
  });
  if (!sets.empty()) return {};
  return fail(Errc::invalid_argument,
              "'" + repository.text() + "' contains the backups of another cluster, " + other +
                  ". The running cluster was not restored from it. To use its data anyway, add "
                  "--cluster " +
                  other);
}

}  // namespace

backup::Watcher watcher_of(const Run& run, const std::function<void()>& on_progress) {
  const auto bars = std::make_shared<Bars>(run);
  return {[bars, on_progress](const char* what, std::uint64_t done, std::uint64_t goal) {
            if (on_progress) on_progress();
            bars->show(what, done, goal);
          },
          [&run, bars](const Error& error) {
            bars->end();
            print_notice(run, "skipped a backup file that cannot be used: " + error.message);
          }};
}

void add_moment(CLI::App* command, RestoreSource& source) {
  // An empty value, such as an unset script variable, must not select the latest data.
  const auto is_given = [](const std::string& value) {
    return std::string{value.empty() ? "the value must not be empty" : ""};
  };
  CLI::Option* at =
      command->add_option("--at", source.at,
                          "Point in time to restore. Write `\"2036-05-04 14:05\"` for local time, "
                          "or include a UTC offset, as in `2036-05-04T14:05:00+01:00`.");
  CLI::Option* entry =
      command
          ->add_option("--entry", source.entry,
                       "Number of the last log entry to restore. Later writes are not restored.")
          ->check(CLI::Range(std::uint64_t{1}, std::uint64_t(-1)));
  CLI::Option* before =
      command->add_option("--before", source.before,
                          "Idempotency key of a write, a batch or a call to an actor. The command "
                          "restores the data as it was just before that request.");
  at->excludes(entry)->excludes(before)->check(is_given);
  before->excludes(entry)->check(is_given);
}

void add_cluster(CLI::App* command, RestoreSource& source) {
  add_cluster(command, source.selection);
  command
      ->add_option("--history", source.history,
                   "Choose which log to use if two copies of a cluster wrote different logs to the "
                   "repository. In that case, run the command without this option: the error "
                   "message gives the number for each log.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t(-1)));
}

void add_accept_loss(CLI::App* command, RestoreSource& source) {
  command->add_flag("--accept-loss", source.accept_loss,
                    "Continue even if the latest writes cannot be restored, for example because "
                    "the archived log has a gap.");
}

Result<backup::Moment> moment_of(const Run& run, const RestoreSource& source) {
  backup::Moment moment;
  moment.before = source.before;
  if (source.entry != 0) moment.entry = source.entry;
  if (source.at.empty()) return moment;
  TRY_ASSIGN(moment.at, parse_time(source.at));
  moment.now = run.world.clock.wall();
  if (*moment.at <= run.world.clock.wall()) return moment;
  return fail(Errc::invalid_argument, "'" + source.at + "' is in the future. The current time is " +
                                          time_text(run.world.clock.wall()));
}

std::string moment_text(const backup::Moment& moment) {
  if (moment.at) return mainstay::time_text(*moment.at);
  if (moment.entry) return "entry " + std::to_string(*moment.entry);
  return moment.before.empty() ? "" : "the moment before " + moment.before;
}

Result<ChosenCluster> choose_cluster(backup::Storage& repository, const RestoreSource& source) {
  ChosenCluster chosen;
  // The clusters whose folders in the repository this user may not read.
  std::vector<ClusterId> closed;
  TRY_ASSIGN(chosen.sets, find_sets(repository, source.selection, &closed));
  const auto all = backup::survey_clusters(repository);
  if (!source.selection.cluster.empty()) {
    // The user has named a cluster. The other clusters in the repository are needed only for a
    // notice, so a failure to survey them does not stop the restore.
    if (all)
      note_later_clusters(repository, *all, chosen);
    else
      chosen.notice = "cannot check the repository for later clusters: " + all.error().message;
    return chosen;
  }
  if (!all) return Failure{all.error()};
  TRY(keep_related(repository, source, chosen.sets));
  for (const SetName& set : chosen.sets)
    // A backup is listed, but its cluster is missing from the survey because its folder is
    // unreadable.
    if (std::ranges::count(*all, set.cluster, &ClusterSeen::cluster) == 0)
      return Failure{closed_folder(repository, set.cluster)};
  backup::Clusters clusters = *all;
  std::erase_if(clusters, [&chosen](const ClusterSeen& one) {
    return std::ranges::count(chosen.sets, one.cluster, &SetName::cluster) == 0;
  });
  const ClusterSeen* latest = backup::find_default(clusters);
  // `source.related` starts with the running cluster. That cluster is preferred to the default.
  for (const ClusterSeen& one : clusters)
    if (!source.related.empty() && one.cluster == source.related.front()) latest = &one;
  // The user must choose a cluster if there is no default. The user must also choose if a cluster's
  // folder is unreadable (`closed`), because that cluster may be the right one. Unreadable folders
  // are ignored if `source.related` already limits the candidates.
  if (latest == nullptr || (!closed.empty() && source.related.empty())) {
    std::string choices = clusters_text(clusters);
    for (const ClusterId cluster : closed) choices += ", " + to_string(cluster) + " (not readable)";
    return fail(Errc::invalid_argument,
                "'" + repository.text() +
                    "' contains backups of several clusters. Choose one with --cluster: " +
                    choices + retire_advice);
  }
  std::erase_if(chosen.sets, [&](const SetName& set) { return set.cluster != latest->cluster; });
  if (clusters.size() > 1)
    chosen.notice = "using the current cluster, " + to_string(latest->cluster) +
                    ". To restore a time before this cluster was created, choose an earlier "
                    "cluster with --cluster: " +
                    clusters_text(clusters);
  note_later_clusters(repository, *all, chosen);
  return chosen;
}

Result<std::vector<SetName>> sets_of(backup::Storage& repository, const RestoreSource& source) {
  TRY_ASSIGN(ChosenCluster chosen, choose_cluster(repository, source));
  return std::move(chosen.sets);
}

// Opens a backup in these steps:
//
//   1. Read the private keys, open the repository, and choose the cluster.
//   2. Warn if a clone has tried to use the repository, and check the age of the latest data.
//   3. Complete the restore point. `asked` is the user's request, and `moment` adds the log to
//      use and, for a named backup without a restore point, that backup's own last entry.
//   4. Let Rebuild::prepare() find the files.
//   5. Return the warnings about a successor or a clone that apply to this restore point.
Result<OpenedSource> open_source(const Run& run, const RestoreSource& source,
                                 const std::function<void()>& on_progress) {
  TRY_ASSIGN(const backup::Moment asked, moment_of(run, source));
  TRY_ASSIGN(std::vector<backup::SecretKey> keys, backup::read_key_file(source.selection.identity));
  TRY_ASSIGN(auto repository, backup::open_storage(source.selection.repository));
  TRY_ASSIGN(ChosenCluster chosen, choose_cluster(*repository, source));
  if (!chosen.notice.empty()) print_notice(run, chosen.notice);
  std::vector<SetName>& sets = chosen.sets;
  // A clone is a second cluster with the same ID, for example from a copied disk. If such a cluster
  // was denied the use of the repository, `common` is the last log entry that both had archived.
  const auto common =
      backup::read_refusal(*repository, sets.front().cluster).value_or(std::nullopt);
  if (common) print_notice(run, refused_cluster_text(*common));
  if (!source.max_age.empty()) {
    TRY_ASSIGN(const auto archive,
               backup::read_recent_archive(*repository, sets.front().cluster, sets));
    TRY_ASSIGN(const WallTime until, backup::current_until(*repository, archive, keys));
    TRY(check_archive_age(run, *repository, sets.front().cluster, until, source.max_age));
  }
  backup::Moment moment = asked;
  if (source.history != 0) moment.history = source.history;
  // True if the user gave no restore point. If the user has named a backup, that backup is then
  // restored alone, without later log entries.
  const bool is_set_alone = moment_text(asked).empty();
  // A successor is a cluster that was restored from the chosen one. The chosen cluster's backups
  // lack the successor's writes. This matters if the user asks for the latest data, or for a time
  // after the successor's first backup (`succeeded_at`).
  const bool misses_successor = chosen.succeeded_at && source.selection.set.empty() &&
                                (is_set_alone || (asked.at && *asked.at > *chosen.succeeded_at));
  if (!source.selection.set.empty() && is_set_alone) moment.entry = sets.front().entry;
  const auto last_entry = moment.entry;
  const auto damage = std::make_shared<std::string>();
  backup::Watcher watcher = watcher_of(run, on_progress);
  // The first error about a skipped file is kept, so that loss_text() can name it.
  watcher.damaged = [damage, pass_on = std::move(watcher.damaged)](const Error& error) {
    if (damage->empty())
      *damage = error.message +
                (error.code == Errc::unauthorized
                     ? ". If the recovery key was replaced, give the new key with --identity"
                     : "");
    pass_on(error);
  };
  TRY_ASSIGN(backup::Rebuild rebuild,
             backup::Rebuild::prepare(*repository, std::move(keys), std::move(sets),
                                      std::move(moment), std::move(watcher)));
  // Two clusters with this ID have the same log only up to the entry `common`. Later entries may
  // come from the wrong one, unless the user has chosen a log with --history.
  const bool may_be_clone =
      common && source.history == 0 && last_entry.value_or(rebuild.plan().end.entry) > *common;
  return OpenedSource{std::move(repository),
                      asked,
                      std::move(rebuild),
                      damage,
                      misses_successor ? chosen.notice : "",
                      may_be_clone ? refused_cluster_text(*common) : ""};
}

std::string work_text(const OpenedSource& source) {
  const backup::Rebuild& rebuild = source.rebuild;
  const backup::Manifest& manifest = rebuild.manifest();
  const std::uint64_t entries = rebuild.plan().end.entry - rebuild.plan().set.entry;
  const auto rows = std::accumulate(manifest.rows.begin(), manifest.rows.end(), std::uint64_t{0});
  std::string text =
      fmt::format("{} records as of entry {}, saved at {}", manifest.counters.live_records,
                  manifest.counters.applied_index, time_text(manifest.taken_at));
  if (entries != 0)
    text += fmt::format(", and the next {} log {}", entries, entries == 1 ? "entry" : "entries");
  if (const std::string moment = moment_text(source.moment); !moment.empty())
    text = "everything as of " + moment + ": " + text;
  const std::uint64_t seconds = rows / rows_a_second + entries / entries_a_second;
  return seconds < 2 ? text : text + fmt::format(" (about {} s)", seconds);
}

std::string loss_text(const OpenedSource& source, const std::optional<backup::Hole>& hole) {
  // Even an idle cluster archives something every hour. A longer gap therefore means that archiving
  // had stopped, and writes may be missing.
  constexpr std::chrono::hours silence_max{2};
  if (!hole && source.moment.at && *source.moment.at - source.rebuild.plan().end.at > silence_max)
    return end_text(source) +
           ", which is more than two hours before the requested time. The cluster or its backup "
           "service was stopped then";
  if (!hole) return {};
  const std::string loss =
      hole->text() + ". Later writes cannot be restored" + hint_of(*source.repository);
  return source.damage->empty() ? loss : loss + ". A file was skipped: " + *source.damage;
}

Result<void> check_loss(const RestoreSource& source, const std::string& loss) {
  if (loss.empty() || source.accept_loss) return {};
  return fail(Errc::precondition_failed,
              "the restore would lose data: " + loss +
                  ". Nothing was restored. To restore without the lost writes, add --accept-loss");
}

std::string end_text(const OpenedSource& source) {
  const WallTime end = source.rebuild.plan().end.at;
  if (!source.moment.at || *source.moment.at <= end) return {};
  return "the backups contain no writes after " + time_text(end);
}

}  // namespace mainstay::tool
