// The pairing and the homes (the regions' rights to write) as the apply step caches them, and their
// conversion to and from records. This header is private to this directory.
#pragma once

#include <cstdint>
#include <optional>

#include "runtime/base/json.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::record {

// The number of homes is limited, because one commit must be able to change all of them. Each
// region may add this many concurrently with the other region.
inline constexpr std::size_t own_homes_max = 100;
inline constexpr std::size_t merged_homes_max = 2 * own_homes_max + 1;

struct RegionState {
  Pairing pairing;
  Homes homes;
  Revision distinct_since = 0;  // See read_distinct_since().
};

json::Value pairing_row(const Pairing& pairing);
json::Value progress_row(const Pairing& pairing);
json::Value home_row(const Home& home);
Home home_of_row(const json::Value& row);

// Returns the minimum timestamp of a version that this region writes in the commit `revision`.
HlcStamp version_stamp(const Pairing& pairing, Revision revision, HlcStamp commit_stamp);

// Works like check_page() in page.hpp, for a pairing that has already been read. An empty
// `receiver.cluster` is not compared.
std::optional<PageRefusal> check_page(const Pairing& pairing, const Counters& counters,
                                      const RegionFacts& receiver, const Page& page);

}  // namespace mainstay::record
