#include "actors/backup/lister.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/survey.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::services {

namespace {

using cluster::backups::Listing;

constexpr Millis list_every{600'000};
// The pause after a listing is this many times its duration, so listing takes at most a fiftieth of
// the time.
constexpr int list_share = 50;
constexpr Millis listing_write_within{10'000};
constexpr std::size_t listed_sets_max = 200;

// Lists the backups (sets), newest first, and the files of the archived log (segments). Fails if
// the log has forked into two histories.
Result<backup::Archive> list_archive(backup::Storage& storage, ClusterId cluster,
                                     const std::atomic<bool>& stopping) {
  TRY_ASSIGN(backup::SetListing sets, backup::list_sets_of(storage, cluster));
  backup::Archive archive{std::move(sets.sets), {}};
  TRY(backup::add_catalogue(storage, cluster, archive));
  TRY_ASSIGN(const auto days, backup::list_log_days(storage, cluster));
  for (const std::string& day : days) {
    if (stopping) return fail(Errc::busy, "the service is stopping");
    TRY_ASSIGN(const auto segments, backup::list_segments(storage, cluster, day));
    archive.segments.insert(archive.segments.end(), segments.begin(), segments.end());
  }
  backup::sort(archive.segments);
  std::sort(archive.sets.begin(), archive.sets.end(), [](const auto& a, const auto& b) {
    return std::tie(a.entry, a.taken_at) > std::tie(b.entry, b.taken_at);
  });
  if (const auto fork = backup::find_fork(archive)) return fail(Errc::conflict, fork->text());
  return archive;
}

Result<Listing::Set> inspect_set(backup::Storage& storage, const backup::SetName& name,
                                 const backup::Verifications& verified) {
  // A backup without `full_entry` is a full backup.
  Listing::Set set{name.text(), time_text(name.taken_at), "", !name.full_entry, name.entry};
  const auto check = backup::check_set(storage, name, backup::Depth::sizes);
  if (!check && check.error().code != Errc::unauthorized) return Failure{check.error()};
  set.damage = check ? check->damage : check.error().message;
  if (set.damage.empty()) set.damage = backup::damage_of(name, verified);
  if (check && check->contents)
    for (const auto& [file, entry] : check->contents->files) set.bytes += entry.bytes;
  if (const auto known = verified.find(set.name); known != verified.end()) {
    set.verified_at = time_text(known->second.at);
    set.unchecked_log = known->second.unchecked_log;
    set.damaged_log = known->second.damaged_log;
  }
  return set;
}

// Moves the damaged files of the log to `archive.lost`, so that they show as gaps.
void drop_damaged_log(const backup::Verifications& verified, backup::Archive& archive) {
  std::set<std::string> damaged;
  for (const auto& [name, verification] : verified)
    damaged.insert(verification.damaged_log.begin(), verification.damaged_log.end());
  if (damaged.empty()) return;
  for (const backup::SegmentName& segment : std::exchange(archive.segments, {}))
    (damaged.contains(segment.path()) ? archive.lost : archive.segments).push_back(segment);
}

// Keeps the newest backups, and the damaged ones among the others.
void limit_listed_sets(std::vector<Listing::Set>& sets) {
  if (sets.size() <= listed_sets_max) return;
  const auto intact =
      std::ranges::remove_if(sets.begin() + listed_sets_max, sets.end(), &Listing::Set::is_intact);
  sets.erase(intact.begin(), intact.end());
  sets.resize(std::min(sets.size(), 2 * listed_sets_max));
}

// Computes the restorable time windows and the holes between them. Two backups belong to the same
// window if the archived log continues from the older backup to the newer backup. `reached[i]` is
// the point up to which the log continues from `listing.sets[i]`. `gaps` are the places where log
// files are lost.
void add_windows(const std::vector<backup::LogPoint>& reached,
                 const std::vector<backup::Hole>& gaps, Listing& listing) {
  // `end` is the last log entry that the current window covers. has_gap_before() tests whether log
  // files are lost between `end` and `entry`. `listing.sets` is sorted newest first, so the loop
  // runs backwards to visit the oldest backup first.
  consensus::Index end = 0;
  const auto has_gap_before = [&gaps, &end](consensus::Index entry) {
    return std::any_of(gaps.begin(), gaps.end(), [&end, entry](const backup::Hole& gap) {
      return gap.until.entry >= end && gap.until.entry < entry;
    });
  };
  for (std::size_t i = listing.sets.size(); i-- > 0;) {
    Listing::Set& set = listing.sets[i];
    if (!set.damage.empty()) continue;
    set.until = std::max(set.at, time_text(reached[i].at));
    if (listing.windows.empty() || set.entry > end) {
      if (!listing.windows.empty())
        // The last value says whether files were lost, as opposed to pruned or never written.
        listing.holes.push_back({listing.windows.back().until, set.at, has_gap_before(set.entry)});
      listing.windows.push_back({set.at, set.until, set.entry});
    }
    listing.windows.back().until = std::max(listing.windows.back().until, set.until);
    listing.windows.back().last = end = std::max(end, reached[i].entry);
  }
  if (!listing.windows.empty() && has_gap_before(UINT64_MAX))
    listing.holes.push_back({listing.windows.back().until, listing.at, true});
}

}  // namespace

Result<ListedRepository> list_repository(backup::Storage& storage, ClusterId cluster, WallTime now,
                                         const backup::Verifications& verified,
                                         const std::atomic<bool>& stopping) {
  TRY_ASSIGN(backup::Archive archive, list_archive(storage, cluster, stopping));
  drop_damaged_log(verified, archive);
  Listing listing;
  listing.at = time_text(now);
  listing.sets_total = archive.sets.size();
  for (const backup::SetName& name : archive.sets) {
    if (stopping) return fail(Errc::busy, "the service is stopping");
    TRY_ASSIGN(listing.sets.emplace_back(), inspect_set(storage, name, verified));
  }
  TRY_ASSIGN(const auto gaps, backup::find_gaps(storage, archive));
  add_windows(backup::reach_of_sets(archive), gaps, listing);
  limit_listed_sets(listing.sets);
  // This is read last, so that it covers any deletion that has begun during the listing.
  TRY_ASSIGN(const consensus::Index pruned, backup::read_pruned(storage, cluster));
  return ListedRepository{std::move(listing), pruned};
}

Lister::Lister(service::Self& self, const Outside& outside, const backup::StorageOptions& storage)
    : self_{self},
      outside_{outside},
      storage_{storage},
      listing_{cluster::backups::listing_in(*service::must(self.view()), self.service(),
                                            to_string(self.store().identity().cluster),
                                            name_of(storage))},
      thread_{self, self.service() + "/list", outside.threads} {}

void Lister::note_contents(std::string fingerprint) {
  is_outdated_ = is_outdated_ || fingerprint != fingerprint_;
  fingerprint_ = std::move(fingerprint);
}

void Lister::note_promised(consensus::Index entry, WallTime until) {
  if (listing_.windows.empty()) return;
  Listing::Window& newest = listing_.windows.back();
  if (newest.last == 0) return;
  newest.last = std::max(newest.last, entry);
  newest.until = std::max(newest.until, time_text(until));
}

void Lister::forget() {
  Listing empty;
  empty.cluster = listing_.cluster;
  empty.repository = listing_.repository;
  listing_ = std::move(empty);
  is_unsaved_ = !listing_.cluster.empty();
  fingerprint_.clear();
  hurry();
}

void Lister::on_tick(const Verifier& verifier) {
  if (std::exchange(is_unsaved_, false))
    self_.submit(ticket,
                 record::single(record::put_action(cluster::backups::listings, self_.service(),
                                                   to_value(listing_))),
                 listing_write_within);
  const MonotonicTime now = kit::now_of(self_);
  if (!outside_.lists_repository || fingerprint_.empty() || is_listing_) return;
  const bool is_due = now >= not_before_ && (is_outdated_ || now >= due_);
  if (!is_due && !is_urgent_) return;
  is_outdated_ = is_urgent_ = false;
  is_listing_ = true;
  began_ = now;
  thread_.give([open = outside_.open_storage, at = storage_, id = self_.store().identity().cluster,
                time = self_.wall(), verified = verifier.results(), answered = verifier.answered(),
                next_round = verifier.next_round(), &stopping = thread_.stopping(),
                done = AnswerTo<RepositoryListed>{self_}] {
    const auto storage = open(at);
    if (!storage) return done({Failure{storage.error()}});
    auto found = list_repository(**storage, id, time, verified, stopping);
    if (found) {
      found->listing.verified_for = answered;
      found->listing.next_verification = time_text(next_round);
    }
    done({std::move(found)});
  });
}

// After a failure, the previous listing stays visible with its time and the error.
void Lister::on_listed(const RepositoryListed& listed) {
  const MonotonicTime now = kit::now_of(self_);
  is_listing_ = false;
  not_before_ = now + list_share * (now - began_);
  due_ = now + list_every;
  if (listed.found) {
    const auto view = self_.view();
    const std::uint64_t acknowledged =
        view ? cluster::backups::acknowledged_in(**view, self_.service()) : 0;
    auto losses = cluster::backups::find_losses(listing_, listed.found->listing.windows,
                                                listed.found->pruned, acknowledged);
    listing_ = listed.found->listing;
    listing_.losses = std::move(losses);
  } else {
    listing_.problem = to_string(listed.found.error());
  }
  listing_.cluster = to_string(self_.store().identity().cluster);
  listing_.repository = name_of(storage_);
  is_unsaved_ = true;
}

// A write whose outcome is unknown is retried. A rejected write would be rejected again, so the
// Lister writes again only after the next listing.
void Lister::on_written(const service::Submitted& written) {
  if (!written.outcome) is_unsaved_ = true;
}

}  // namespace mainstay::services
