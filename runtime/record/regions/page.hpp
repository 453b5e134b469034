// A page is a consecutive range of one region's commits, which is sent to the other region (the
// peer) for replication. The receiver applies (merges) the page, and then requests the next one.
// This header builds, encodes and checks pages. Does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/record/regions/pairing.hpp"

namespace mainstay::record {

// The maximum size of an encoded page (1.5 MiB). Only a page with a single large commit comes close
// to it.
inline constexpr std::size_t page_bytes_max = std::size_t{3} << 19;
inline constexpr std::size_t page_commits_max = 4096;

struct PageChange {
  std::string collection;
  std::string key;
  HlcStamp stamp;
  Bytes value;               // Empty for a deletion.
  std::uint32_t result = 0;  // The index of this change in PageCommit::results.

  bool operator==(const PageChange&) const = default;
};

struct PageCommit {
  Revision revision = 0;  // The revision in the sending region.
  // The idempotency key of the write, and the hash of its request.
  std::string operation;
  Hash128 request_hash{};
  // The result of each action, so that the receiver can answer a retry of the write. Empty if the
  // sender has no stored outcome for this commit.
  std::vector<ActionResult> results;
  std::vector<PageChange> changes;
  Bytes author = {};  // Sent only if both regions have cluster version 4 or later.

  bool operator==(const PageCommit&) const = default;
};

struct Page {
  std::string pairing;  // The ID of the pairing, which is the same in both regions.
  RegionNumber sender = 0;
  std::string cluster;  // The sender's cluster ID.
  // The ID of the cluster that the sender is paired with. Empty if it is not known yet.
  std::string receiver_cluster;
  // The sender's active cluster version, and the newest version that its release supports.
  ClusterVersion version = 0;
  ClusterVersion newest_version = 0;
  // The name of the sender's arbiter, a third party that decides on automatic failover.
  std::string arbiter;
  std::uint64_t clock_millis = 0;  // The sender's time when it built the page.
  // The sender's clock for record versions (Pairing::stamp_floor), which can be ahead of its time.
  std::uint64_t floor_millis = 0;

  // The page covers the sender's revisions after `after`, up to and including `end`.
  Revision after = 0;
  Revision end = 0;
  std::uint64_t end_millis = 0;  // The time of commit `end`, or 0 if the page covers no commit.
  // The sender's newest revision. It exceeds `end` if more commits are waiting.
  Revision newest = 0;
  // The sender had merged the receiver's commits up to this revision when it made commit `end`.
  Revision acknowledged = 0;
  // Contains only the sender's own writes to replicated collections, so it is often empty.
  std::vector<PageCommit> commits;

  bool operator==(const Page&) const = default;
};

// The facts about a region that are not stored in its records.
struct RegionFacts {
  std::string cluster;  // The region's cluster ID.
  ClusterVersion version = regions_version;
  ClusterVersion newest_version = regions_version;
  std::uint64_t now_millis = 0;  // The region's cluster time.
};

struct PageRequest {
  Revision after = 0;   // The sender's revision up to which the receiver has merged.
  std::string pairing;  // The receiver's ID of the pairing. It is not checked if it is empty.
  // A page ends before it exceeds one of these limits, but it always covers at least one commit if
  // there is one.
  std::size_t bytes = std::size_t{768} << 10;
  std::size_t commits = page_commits_max;
};

// Builds the next page for the other region. Errors: conflict (not paired), wrong_cluster (a
// different pairing), not_ready (this node has not applied the requested position yet), compacted
// (the requested commits have expired), corrupt.
Result<Page> make_page(const StateReader& view, const RegionFacts& sender,
                       const PageRequest& request);

// The format is in docs/formats/region-page.md.
std::string encode_page(const Page& page);
// Decodes a page, and is safe for arbitrary input. The page's values share memory with `bytes`.
// Errors: corrupt, wrong_version.
Result<Page> decode_page(const Bytes& bytes);
// Checks that every release that supports this cluster version can decode the page. Errors:
// wrong_version.
Result<void> check_page_format(const Page& page, ClusterVersion version);

// Why a page must not be merged.
enum class PageFault : std::uint8_t {
  not_paired,
  wrong_peer,     // The page is from a different pairing, region or cluster.
  wrong_version,  // This release does not support the sender's cluster version.
  // The sender's clock is too far ahead of the receiver's clock.
  clock_ahead,
  hold_expired,    // This region has discarded commits that the peer never acknowledged.
  paused,          // An operator has paused replication.
  wrong_position,  // The page is late or a duplicate. Request again from the stored position.
};
struct PageRefusal {
  PageFault fault = PageFault::not_paired;
  Error error;  // The error to show to the operator.
};
std::string_view to_string(PageFault fault);

// Returns the reason why a page must not be merged, if there is one. The merge repeats these
// checks, except for the checks of the receiver's cluster ID and release.
std::optional<PageRefusal> check_page(const StateReader& view, const RegionFacts& receiver,
                                      const Page& page);

}  // namespace mainstay::record
