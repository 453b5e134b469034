#include "actors/backup/pruner.hpp"

#include <algorithm>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/repository.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::services {

namespace {

constexpr std::chrono::hours prune_every{24};
constexpr std::chrono::minutes prune_retry_wait{10};
// The pause after a run is at least this many times its duration, because it reads whole backups.
constexpr int prune_share = 20;

// Returns the time from which the retention period is counted back. Time that no leader observed
// does not count, so neither an outage nor a jump of the clocks makes backups expire early.
WallTime end_of_retention(const record::StateReader& view, WallTime now, std::chrono::days keep) {
  const std::uint64_t stored =
      std::min(static_cast<std::uint64_t>(sys::millis_of(now)), view.counters().stamp.millis);
  const auto window = static_cast<std::uint64_t>(Millis{keep}.count());
  return WallTime{Millis{stored - record::read_time_state(view).retention_delay(stored, window)}};
}

// Adds the files of the clusters that `cluster` replaced before the retention period.
Result<void> add_expired_ancestors(backup::Storage& storage, ClusterId cluster, WallTime now,
                                   std::chrono::days keep, backup::Pruning& pruning) {
  TRY_ASSIGN(const backup::Ancestry ancestry, backup::read_ancestors(storage, cluster));
  if (ancestry.clusters.empty()) return {};
  TRY_ASSIGN(const backup::Clusters all, backup::survey_clusters(storage));
  const auto own = std::ranges::find(all, cluster, &backup::ClusterSeen::cluster);
  for (const backup::ClusterSeen& former : all) {
    // A test restore must not apply its retention period to the cluster that it was copied from.
    if (own == all.end() || !own->replaces(former)) continue;
    TRY_ASSIGN(const auto expired, backup::plan_expiry(storage, all, former, now, keep));
    if (!expired) continue;
    pruning.files.insert(pruning.files.end(), expired->files.begin(), expired->files.end());
    pruning.sets += expired->sets;
    pruning.segments += expired->segments;
  }
  return {};
}

std::string prune_problem_of(const Result<backup::Pruning>& pruning) {
  if (!pruning) return to_string(pruning.error());
  if (pruning->damage.empty()) return "";
  return pruning->damage.front() + ". Older backups are kept in its place";
}

}  // namespace

Result<backup::Pruning> prune_repository(backup::Storage& storage, ClusterId cluster, WallTime now,
                                         std::chrono::days keep,
                                         const std::atomic<bool>& stopping) {
  TRY_ASSIGN(const backup::SetListing listing, backup::list_sets_of(storage, cluster));
  TRY_ASSIGN(auto pruning, backup::plan_pruning(storage, cluster, listing.sets, now, keep));
  TRY(add_expired_ancestors(storage, cluster, now, keep, pruning));
  TRY(backup::delete_planned(storage, pruning, [&stopping] { return !stopping; }));
  return pruning;
}

Pruner::Pruner(service::Self& self, const Outside& outside, const BackupSettings& settings,
               Report& report)
    : self_{self},
      outside_{outside},
      settings_{settings},
      report_{report},
      thread_{self, self.service() + "/prune", outside.threads} {
  if (!settings_.keep) report_.set("pruning", {});
}

void Pruner::start_if_due(const backup::SetName& base) {
  const MonotonicTime now = kit::now_of(self_);
  if (!settings_.keep || is_running_ || now < not_before_ || (base_ == base && now < due_)) return;
  const auto view = self_.view();
  if (!view) return;
  is_running_ = true;
  base_ = base;
  began_ = now;
  thread_.give([open = outside_.open_storage, at = settings_.storage, id = base.cluster,
                end = end_of_retention(**view, self_.wall(), *settings_.keep),
                keep = *settings_.keep, &stopping = thread_.stopping(),
                done = AnswerTo<RepositoryPruned>{self_}] {
    const auto storage = open(at);
    done({storage ? prune_repository(**storage, id, end, keep, stopping)
                  : Failure{storage.error()}});
  });
}

void Pruner::on_pruned(const RepositoryPruned& pruned) {
  using json::Value;
  const MonotonicTime now = kit::now_of(self_);
  is_running_ = false;
  not_before_ = now + prune_share * (now - began_);
  due_ = pruned.pruning ? now + prune_every : now + prune_retry_wait;
  Value result =
      Value::object({{"keep_days", Value::number(std::uint64_t(settings_.keep->count()))},
                     {"at", Value::string(time_text(self_.wall()))}});
  if (pruned.pruning) {
    result.set("backups", Value::number(pruned.pruning->sets));
    result.set("segments", Value::number(pruned.pruning->segments));
    if (!pruned.pruning->files.empty())
      self_.info("deleted {} backups and {} log files that the retention period does not need",
                 pruned.pruning->sets, pruned.pruning->segments);
  }
  if (const std::string problem = prune_problem_of(pruned.pruning); !problem.empty()) {
    result.set("problem", Value::string(problem));
    self_.log(LogLevel::warn, "cannot delete old backups: " + problem);
  }
  report_.set("pruning", std::move(result));
}

}  // namespace mainstay::services
