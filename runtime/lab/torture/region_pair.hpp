// The clients' access to the two regions of a torture run. It sends requests, waits for
// replication, and reads the regions' final contents.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/lab/torture/courier.hpp"
#include "runtime/lab/torture/region_history.hpp"
#include "runtime/lab/torture/sites.hpp"

namespace mainstay::torture {

// Both regions write to this collection. Its conflict rule keep_both keeps the losing versions.
inline constexpr std::string_view shared_collection = "torture-shared";
// Only one region at a time may write to this collection (conflict rule home_region).
inline constexpr std::string_view home_collection = "torture-home";
// Each test transaction writes to the next three collections. It creates one numbered row, updates
// a pair of records, and posts a ledger entry.
inline constexpr std::string_view rows_collection = "torture-set";
inline constexpr std::string_view pairs_collection = "torture-pairs";
inline constexpr std::string_view ledger_collection = "torture-ledger";

// Returns the API path of a record.
std::string region_record(std::string_view collection, std::string_view key);
// Returns true if a write was rejected because the region lacks the write right (the home) or a
// valid lease.
bool is_home_refusal(const Answer& answer);

// Thread-safe. The regions are identified by the constants `north` and `south`.
class RegionPair {
 public:
  RegionPair(std::vector<config::Endpoint> north_nodes, std::vector<config::Endpoint> south_nodes,
             Timeline& timeline, Evidence& evidence);

  Courier& courier(std::uint32_t region) { return couriers_.at(region); }
  RegionHistory& history() { return history_; }

  // While the test keeps a region down, its clients wait, and their requests are not counted.
  void set_down(std::uint32_t region, bool down);
  bool is_down(std::uint32_t region) const { return changes_.at(region) % 2 == 1; }
  // Sends a request to the region. If `counted` is true, the request is recorded in the timeline,
  // unless the region was down at any time during the request.
  Answer ask(std::uint32_t region, const Ask& request, bool counted);

  // Declares the collections of the test. Fails with `unavailable`.
  Result<void> declare_collections();
  // Returns true if the region accepts a write to a collection that only its home region may write.
  bool writes_to_home(std::uint32_t region);
  // Waits until each region has all earlier writes of its peer, and the conflicts that they caused.
  // Fails with `unavailable`, and describes the state of the link.
  Result<void> catch_up(const std::atomic<bool>& interrupted);
  // Reads the region's records and conflicts. Fails with `unavailable`.
  Result<RegionContents> contents(std::uint32_t region);

 private:
  // Waits until the other region shows the value `marker`, which region `from` has written.
  Result<void> await_marker(std::uint32_t from, const std::string& marker,
                            const std::atomic<bool>& interrupted);
  // Adds the IDs of the collection's current versions and of its conflicts' losing versions to
  // `into`.
  Result<void> read_versions(std::uint32_t region, std::string_view collection,
                             RegionContents& into);
  // Calls `take` for each item of the JSON array `member`, on all pages of a list.
  Result<void> list(std::uint32_t region, const std::string& target, std::string_view member,
                    const std::function<void(const json::Value&)>& take);

  std::array<Courier, 2> couriers_;
  RegionHistory history_;
  // Counts how often each region went down or came up. It is odd while the region is down.
  std::array<std::atomic<std::uint64_t>, 2> changes_{};
};

}  // namespace mainstay::torture
