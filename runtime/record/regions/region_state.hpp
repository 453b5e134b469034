// The pairing and the homes as the apply step holds them, and their records. Private to this
// folder.
#pragma once

#include <cstdint>
#include <optional>

#include "runtime/base/json.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::record {

// All homes change in one commit. Each region may add this many without knowing of the other's.
inline constexpr std::size_t own_homes_max = 100;
inline constexpr std::size_t merged_homes_max = 2 * own_homes_max + 1;

struct RegionState {
  Pairing pairing;
  Homes homes;
  Revision distinct_since = 0;  // see read_distinct_since()
};

json::Value pairing_row(const Pairing& pairing);
json::Value progress_row(const Pairing& pairing);
json::Value home_row(const Home& home);
Home home_of_row(const json::Value& row);

// The least timestamp of a version that this region writes in commit `revision`.
HlcStamp version_stamp(const Pairing& pairing, Revision revision, HlcStamp commit_stamp);

// check_page() with the pairing at hand. An empty `receiver.cluster` is not compared.
std::optional<PageRefusal> check_page(const Pairing& pairing, const Counters& counters,
                                      const RegionFacts& receiver, const Page& page);

}  // namespace mainstay::record
