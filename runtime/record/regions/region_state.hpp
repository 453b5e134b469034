// The pairing and the homes (the regions' rights to write) as the apply step caches them, and their
// conversion to and from records. This header is private to this directory.
#pragma once

#include <cstdint>
#include <optional>

#include "runtime/base/json.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::record {

// The number of homes is limited, because one commit must be able to change all of them. A region
// adds homes only up to `own_homes_max`. Both regions may do so at the same time, so a merge
// accepts twice that number plus the default home.
inline constexpr std::size_t own_homes_max = 100;
inline constexpr std::size_t merged_homes_max = 2 * own_homes_max + 1;

struct RegionState {
  Pairing pairing;
  Homes homes;
  // The revision since which both regions have used separate ranges of record version numbers
  // (version_ranges.hpp), or 0 if they do not use separate ranges.
  Revision distinct_since = 0;
};

// The pairing is stored as two records. The progress record holds the fields that change with every
// merge or heartbeat.
json::Value pairing_row(const Pairing& pairing);
json::Value progress_row(const Pairing& pairing);
json::Value home_row(const Home& home);
Home home_of_row(const json::Value& row);

// Returns the minimum timestamp of a record version that this region writes in the commit
// `revision`. It is at least `commit_stamp`, and is later if versions from the other region had
// later timestamps.
HlcStamp version_stamp(const Pairing& pairing, Revision revision, HlcStamp commit_stamp);

// Returns the reason why a page (a batch of the other region's commits) must not be merged, if
// there is one. Unlike check_page() in page.hpp, it takes a pairing that has already been read. An
// empty `receiver.cluster` is not compared.
std::optional<PageRefusal> check_page(const Pairing& pairing, const Counters& counters,
                                      const RegionFacts& receiver, const Page& page);

}  // namespace mainstay::record
