#include "runtime/tool/backup/backup_log.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "runtime/operations/backup/survey.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

using backup::Archive;
using backup::SegmentName;
using backup::SetName;

namespace {

// Returns the Archive of each cluster, which lists its backups and its segments.
Result<std::map<ClusterId, Archive>> archives_of(backup::Storage& repository,
                                                 const std::vector<SetName>& sets) {
  std::map<ClusterId, Archive> archives;
  for (const SetName& set : sets) archives[set.cluster].sets.push_back(set);
  for (auto& [cluster, archive] : archives) {
    TRY_ASSIGN(archive, backup::read_archive(repository, cluster, archive.sets));
  }
  return archives;
}

// Verifies the archived logs of one or more clusters. It prints each problem and continues, and
// keeps the exit code of the first problem.
class LogVerifier {
 public:
  LogVerifier(const Run& run, backup::Storage& repository,
              const std::vector<backup::SecretKey>& keys)
      : run_{run}, repository_{repository}, keys_{keys} {}

  int exit_code() const { return exit_code_; }

  // Verifies one cluster's archived log. Afterwards, `archive` lists only the readable segments.
  Result<void> verify(ClusterId cluster, Archive& archive) {
    // `exit_code_` starts at 0 for each cluster, so that it shows below whether this cluster's log
    // is intact. If an earlier cluster had a problem, its code is restored at the end.
    const int before = std::exchange(exit_code_, 0);
    std::vector<SegmentName> locked;
    const std::vector<backup::LogPoint> points = read_segments(archive, locked);
    if (const auto fork = backup::find_fork(archive, points)) {
      problem({Errc::corrupt, fork->text()});
    } else {
      // A segment that is encrypted for other keys has already been reported, and does not count as
      // a gap.
      Archive present = archive;
      present.segments.insert(present.segments.end(), locked.begin(), locked.end());
      backup::sort(present.segments);
      TRY_ASSIGN(const auto gaps, backup::find_gaps(repository_, present));
      for (const backup::Hole& gap : gaps) problem({Errc::corrupt, gap.text()});
    }
    TRY_ASSIGN(const backup::SetListing listing, backup::list_sets_of(repository_, cluster));
    for (const SetName& orphan : listing.orphans)
      problem({Errc::corrupt, orphan.text() + ": the full backup that it is based on is missing"});
    if (exit_code_ == 0 && !archive.segments.empty()) print_intact_log(cluster, archive.segments);
    // The repository normally has a small marker file that names the log's last segment, so that
    // the loss of the final segments can be detected. Despite its name, `archive.lost` holds only
    // the name from that marker here. An empty list therefore means that the marker is missing.
    if (archive.lost.empty() && !archive.segments.empty())
      print_notice(run_,
                   fmt::format("the repository does not record where the log of cluster {} "
                               "ends, as is usual for release 0.5. If its last files were "
                               "lost, this check cannot tell. Compare the end of the log with "
                               "the time of the cluster's last write",
                               to_string(cluster)));
    if (before != 0) exit_code_ = before;
    return {};
  }

  void problem(const Error& error) {
    print_problem(run_, error);
    if (exit_code_ == 0) exit_code_ = exit_code_of(error.code);
  }

 private:
  // Reads all segments, and returns the entries at which a Raft term begins. find_fork() needs
  // these entries, because a term that decreases proves a fork. Segments that `keys_` cannot
  // decrypt are added to `locked`.
  std::vector<backup::LogPoint> read_segments(Archive& archive, std::vector<SegmentName>& locked) {
    Progress progress{run_.world.err, run_.world.err_terminal, "log files",
                      archive.segments.size()};
    std::uint64_t count = 0;
    std::vector<backup::LogPoint> points;
    for (const SegmentName& name : std::exchange(archive.segments, {})) {
      ++count;
      progress.show(count, count, run_.world.clock.monotonic());
      const auto segment = backup::read_segment(repository_, name, keys_);
      if (!segment) {
        problem(segment.error());
        if (segment.error().code == Errc::unauthorized) locked.push_back(name);
        continue;
      }
      archive.segments.push_back(name);
      consensus::Term term = segment->term_before;
      for (const consensus::Entry& entry : segment->entries)
        if (std::exchange(term, entry.term) != entry.term)
          points.push_back({entry.index, entry.term, name.end.at});
    }
    progress.finish(count);
    return points;
  }

  void print_intact_log(ClusterId cluster, const std::vector<SegmentName>& segments) const {
    const auto last = std::max_element(
        segments.begin(), segments.end(),
        [](const SegmentName& a, const SegmentName& b) { return a.end.entry < b.end.entry; });
    print(run_,
          json::Value::object({{"cluster", text(to_string(cluster))},
                               {"first_entry", number(segments.front().first)},
                               {"last_entry", number(last->end.entry)},
                               {"until", text(time_text(last->end.at))}}),
          fmt::format("log of {}: whole, entries {} to {}, until {}", to_string(cluster),
                      segments.front().first, last->end.entry, time_text(last->end.at)));
  }

  const Run& run_;
  backup::Storage& repository_;
  const std::vector<backup::SecretKey>& keys_;
  int exit_code_ = 0;
};

}  // namespace

Result<std::vector<backup::LogPoint>> reach_of(backup::Storage& repository,
                                               const std::vector<SetName>& sets) {
  TRY_ASSIGN(const auto archives, archives_of(repository, sets));
  std::map<std::string, backup::LogPoint> reached;
  for (const auto& [cluster, archive] : archives) {
    const std::vector<backup::LogPoint> points = backup::reach_of_sets(archive);
    for (std::size_t i = 0; i < points.size(); ++i) reached[archive.sets[i].folder()] = points[i];
  }
  std::vector<backup::LogPoint> found;
  found.reserve(sets.size());
  for (const SetName& set : sets) found.push_back(reached[set.folder()]);
  return found;
}

Result<int> verify_logs(const Run& run, backup::Storage& repository,
                        const std::vector<SetName>& sets,
                        const std::vector<backup::SecretKey>& keys, const std::string& max_age) {
  TRY_ASSIGN(auto archives, archives_of(repository, sets));
  // A cluster is current unless it was retired or replaced. If the repository has several clusters,
  // only the current ones get the age check. If the survey fails, all clusters get it.
  const auto clusters = backup::survey_clusters(repository).value_or(backup::Clusters{});
  LogVerifier verifier{run, repository, keys};
  for (auto& [cluster, archive] : archives) {
    TRY(verifier.verify(cluster, archive));
    const auto until = backup::current_until(repository, archive, keys);
    const auto seen = std::ranges::find(clusters, cluster, &backup::ClusterSeen::cluster);
    if (!until ||
        (archives.size() > 1 && seen != clusters.end() && !backup::is_current(clusters, *seen)))
      continue;
    if (const auto fresh = check_archive_age(run, repository, cluster, *until, max_age); !fresh)
      verifier.problem(fresh.error());
  }
  return verifier.exit_code();
}

}  // namespace mainstay::tool
