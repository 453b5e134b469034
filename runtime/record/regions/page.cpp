#include "runtime/record/regions/page.hpp"

#include <algorithm>

#include "runtime/base/assert.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/regions/region_state.hpp"

namespace mainstay::record {

namespace {

// Upper bounds on the bytes that encode_page() adds to the strings and values.
constexpr std::size_t page_commit_overhead = 48;
constexpr std::size_t page_change_overhead = 32;
constexpr std::size_t page_result_bytes = 10;

constexpr const char* join_again =
    "Run `mainstay region remove` and `mainstay region add` in the region to keep, and restore "
    "the other one from a new backup with `--as-region`";

std::size_t bytes_in_page(const PageCommit& commit) {
  std::size_t bytes = page_commit_overhead + commit.operation.size() + commit.author.size() +
                      commit.results.size() * page_result_bytes;
  for (const PageChange& change : commit.changes)
    bytes +=
        page_change_overhead + change.collection.size() + change.key.size() + change.value.size();
  return bytes;
}

// Fills a page with commits. A commit that has nothing to replicate is left out, but still advances
// the page's `end`. `covered_` counts both kinds of commits.
class PageMaker {
 public:
  PageMaker(const StateReader& view, const PageRequest& request, Page& page)
      : view_{view}, request_{request}, page_{page} {}

  Result<void> add_commits_after(Revision from) {
    page_.end = from;
    Result<bool> goes_on = true;
    view_.scan_commits(from, [&](const Commit& commit) {
      goes_on = add(commit);
      return goes_on && *goes_on;
    });
    if (!goes_on) return Failure{goes_on.error()};
    return {};
  }

 private:
  // Extends the page by one commit, unless that would exceed the size limit. Returns whether the
  // page has room for more.
  Result<bool> add(const Commit& commit) {
    TRY_ASSIGN(PageCommit own, own_part(commit));
    if (!own.changes.empty()) {
      bytes_ += bytes_in_page(own);
      if (covered_ > 0 && bytes_ > std::min(request_.bytes, paired_commit_bytes_max)) return false;
      page_.commits.push_back(std::move(own));
    }
    page_.end = commit.revision;
    page_.end_millis = commit.stamp.millis;
    return ++covered_ < std::min(request_.commits, page_commits_max) &&
           bytes_read_ < limits::command_read_bytes_max;
  }

  // Returns the commit's changes that this region wrote to replicated collections. Changes that
  // were merged from the other region are not sent back. MUTANT(name) is false except in tests that
  // inject the named bug.
  Result<PageCommit> own_part(const Commit& commit) {
    PageCommit own;
    for (std::size_t i = 0; i < commit.changes.size(); ++i) {
      const Change& change = commit.changes[i];
      if (!is_replicated(change.collection, change.key)) continue;
      TRY_ASSIGN(Record record, version_of(change, commit.revision));
      bytes_read_ += record.value.size();
      // All replicated changes of a commit have the same origin and author.
      if (record.origin_region != page_.sender && !MUTANT(region_merged_change_sent_on)) break;
      if (page_.version >= authors_version) own.author = std::move(record.author);
      own.changes.push_back({change.collection, change.key, record.stamp, std::move(record.value),
                             static_cast<std::uint32_t>(i)});
    }
    if (own.changes.empty()) return own;
    own.revision = commit.revision;
    own.operation = commit.operation;
    add_operation(own);
    return own;
  }

  // Adds the write's stored outcome from the deduplication table. On entry, each `change.result` is
  // the index of the change in its commit, and this converts it to an index into the results. The
  // two can differ, because an action that changed nothing has a result but no change.
  void add_operation(PageCommit& own) const {
    auto row = view_.find_operation(own.operation);
    if (!row || row->outcome.revision != own.revision) return;
    own.request_hash = row->request_hash;
    own.results = std::move(row->outcome.results);
    std::vector<std::uint32_t> changed;
    for (std::uint32_t i = 0; i < own.results.size(); ++i)
      if (own.results[i].changed) changed.push_back(i);
    for (PageChange& change : own.changes)
      change.result = change.result < changed.size() ? changed[change.result] : UINT32_MAX;
  }

  Result<Record> version_of(const Change& change, Revision revision) const {
    std::optional<Record> found = view_.find_record(change.collection, change.key);
    if (!found || found->revision != revision)
      view_.scan_history(change.collection, change.key, revision, [&found](const Record& older) {
        found = older;
        return false;
      });
    if (found && found->revision == revision) return *std::move(found);
    return fail(Errc::corrupt, "revision " + std::to_string(revision) +
                                   " is listed in the change feed, but its record is missing");
  }

  const StateReader& view_;
  const PageRequest& request_;
  Page& page_;
  // The number of commits that the page covers, the encoded size of the commits in the page, and
  // the size of the values that were read to build it.
  std::size_t covered_ = 0;
  std::size_t bytes_ = 0;
  std::size_t bytes_read_ = 0;
};

// Returns the revision after which the page starts. The second region of a pair is created from a
// backup of the first (it "joins"), and its own commits start at `started_at`. The first region
// does not know that revision, so its first request asks for 0.
Result<Revision> page_start(const Pairing& pairing, const Counters& counters,
                            const PageRequest& request) {
  if (!pairing.is_paired())
    return fail(Errc::conflict,
                "this cluster is not paired with a region. It was never added, its pairing was "
                "removed, or it was restored without `--as-region`");
  const Revision from =
      request.after == 0 && pairing.has_joined() ? pairing.started_at : request.after;
  if ((!request.pairing.empty() && request.pairing != pairing.id) || from < pairing.started_at)
    return fail(Errc::wrong_cluster, "region '" + pairing.self_name +
                                         "' belongs to another pairing. Check `endpoints` in "
                                         "region.toml");
  if (from > counters.revision)
    return fail(Errc::not_ready, "this node of region '" + pairing.self_name +
                                     "' has not applied revision " + std::to_string(from) + " yet");
  // Commits up to the revision `floor` have expired.
  if (from < counters.floor)
    return fail(Errc::compacted, "region '" + pairing.self_name +
                                     "' no longer holds the changes that its peer lacks. " +
                                     join_again);
  return from;
}

PageRefusal page_refusal(PageFault fault, Errc code, std::string message) {
  return {fault, {code, std::move(message)}};
}

// Returns the reason why the page is not from the paired region or not meant for this cluster, if
// there is one.
std::optional<std::string> peer_mismatch(const Pairing& pairing, const Counters& counters,
                                         const std::string& cluster, const Page& page) {
  if (page.pairing != pairing.id) return "it belongs to another pairing";
  if (page.sender != pairing.peer) return "it is region '" + pairing.name_of(page.sender) + "'";
  if (!pairing.peer_cluster.empty() && page.cluster != pairing.peer_cluster)
    return "its cluster id is " + page.cluster + ", not " + pairing.peer_cluster;
  if (!cluster.empty() && !page.receiver_cluster.empty() && page.receiver_cluster != cluster)
    return "it is paired with cluster " + page.receiver_cluster;
  if (page.acknowledged > counters.revision)
    return "it has merged revision " + std::to_string(page.acknowledged) +
           ", which this region does not have";
  return std::nullopt;
}

}  // namespace

Result<Page> make_page(const StateReader& view, const RegionFacts& sender,
                       const PageRequest& request) {
  const Pairing pairing = read_pairing(view);
  const Counters counters = view.counters();
  TRY_ASSIGN(const Revision from, page_start(pairing, counters, request));
  Page page;
  page.pairing = pairing.id;
  page.sender = pairing.self;
  page.cluster = sender.cluster;
  page.receiver_cluster = pairing.peer_cluster;
  page.version = sender.version;
  page.newest_version = sender.newest_version;
  page.arbiter = pairing.arbiter;
  page.clock_millis = std::max(sender.now_millis, counters.stamp.millis);
  page.floor_millis = pairing.stamp_floor.millis;
  page.after = request.after;
  page.newest = counters.revision;
  TRY(PageMaker(view, request, page).add_commits_after(from));
  // A later page may still have to carry commits that this region made before it merged the peer's
  // newest commits. The page therefore acknowledges only the peer's revision that had been merged
  // (`position`) when this region made the page's last commit.
  //
  // For example, this region updates a record, and then merges the peer's later deletion of it. The
  // peer may discard its tombstone once the deletion is acknowledged. If the acknowledgement
  // arrived before the update, the update would bring the record back.
  const bool is_last = page.end == counters.revision || MUTANT(region_ack_ahead_of_page);
  page.acknowledged =
      is_last ? pairing.position : pairing_at(view, page.end).value_or(Pairing{}).position;
  return page;
}

std::string_view to_string(PageFault fault) {
  switch (fault) {
    case PageFault::not_paired:
      return "not_paired";
    case PageFault::wrong_peer:
      return "wrong_peer";
    case PageFault::wrong_version:
      return "wrong_version";
    case PageFault::clock_ahead:
      return "clock_ahead";
    case PageFault::hold_expired:
      return "hold_expired";
    case PageFault::paused:
      return "paused";
    case PageFault::wrong_position:
      return "wrong_position";
  }
  UNREACHABLE();
}

std::optional<PageRefusal> check_page(const Pairing& pairing, const Counters& counters,
                                      const RegionFacts& receiver, const Page& page) {
  if (!pairing.is_paired())
    return page_refusal(PageFault::not_paired, Errc::not_found,
                        "this cluster is not paired with a region");
  const std::string peer = "region '" + pairing.peer_name + "'";
  if (const auto stranger = peer_mismatch(pairing, counters, receiver.cluster, page))
    return page_refusal(PageFault::wrong_peer, Errc::wrong_cluster,
                        "the cluster that answers is not " + peer + ": " + *stranger +
                            ". Check `endpoints` in region.toml");
  if (page.version < regions_version || page.version > receiver.newest_version)
    return page_refusal(PageFault::wrong_version, Errc::wrong_version,
                        peer + " has cluster version " + std::to_string(page.version) +
                            ", which this release cannot merge. Run the same release in both "
                            "regions");
  if (page.clock_millis > receiver.now_millis + peer_clock_ahead_ms_max)
    return page_refusal(PageFault::clock_ahead, Errc::invalid_argument,
                        "the clock of " + peer + " is " +
                            std::to_string((page.clock_millis - receiver.now_millis) / 60'000) +
                            " minutes ahead, but the limit is 60. Run `mainstay doctor` in both "
                            "regions, and correct the wrong clocks");
  // Replication cannot continue if this region's commits have expired (up to `floor`) before the
  // peer received them. The stored `pairing.acknowledged` normally shows which commits the peer
  // has. While the second region is joining, however, that value is too low, because the commits in
  // its backup are acknowledged only once a complete page has been merged. Until then, the
  // acknowledgement in this page (`first_copy`) counts too.
  const bool is_joining =
      pairing.has_joined() ? !pairing.has_heard_peer() : !pairing.peer_has_merged;
  const Revision first_copy = is_joining ? page.acknowledged : 0;
  if (counters.floor > std::max(pairing.acknowledged, first_copy))
    return page_refusal(PageFault::hold_expired, Errc::compacted,
                        "the link was down for longer than the hold. " + std::string{join_again});
  if (receiver.now_millis < pairing.paused_until_millis)
    return page_refusal(PageFault::paused, Errc::precondition_failed,
                        "the link to " + peer + " is paused");
  if (page.after != pairing.position && !MUTANT(region_page_not_at_position))
    return page_refusal(PageFault::wrong_position, Errc::precondition_failed,
                        "the page begins after revision " + std::to_string(page.after) + ", but " +
                            peer + " is merged up to " + std::to_string(pairing.position));
  return std::nullopt;
}

std::optional<PageRefusal> check_page(const StateReader& view, const RegionFacts& receiver,
                                      const Page& page) {
  return check_page(read_pairing(view), view.counters(), receiver, page);
}

}  // namespace mainstay::record
