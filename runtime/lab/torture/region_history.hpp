// Records the writes that two regions acknowledged to their clients, and checks this history
// against the regions' final records. It does no I/O, and is thread-safe. The clients make three
// kinds of write:
//
//   - Both regions replace and delete shared records. If two writes are concurrent, one of
//     them is the "loser", and is kept as a conflict.
//   - Both regions try to increment a counter that has a "home", which means that only one
//     region at a time may write it.
//   - Each region runs numbered transactions. A transaction creates a row, stores its number
//     in a pair of records, and posts a ledger entry.
//
// In a "take-over", the surviving region assumes the home after its peer has failed. An "era" is
// the period between two take-overs.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/lab/torture/evidence.hpp"

namespace mainstay::torture {

// The names of the checks, as they appear in the test's report.
namespace check {
inline constexpr const char* equal = "regions hold the same records";
inline constexpr const char* traced = "no version vanishes without a trace";
inline constexpr const char* replaced = "no replaced version returns";
inline constexpr const char* concurrent = "only concurrent writes conflict";
inline constexpr const char* merged = "commits merged once and in order";
inline constexpr const char* homes = "a home has one writer";
}  // namespace check

// An acknowledged write or deletion. It was conditional on the version that its client had read, so
// the history knows which version it replaced.
struct RegionWrite {
  std::uint32_t region = 0;
  std::string key;       // The collection and the key.
  std::string id;        // A unique ID that is stored in the value. It is empty for a deletion.
  std::string replaces;  // The ID of the replaced version. It is empty if the record did not exist.
  // These fields are set only for writes to the test counter that one region at a time may write.
  // `count` is the counter's new value, and `era` is the number of take-overs before the write.
  std::uint64_t count = 0, era = 0;

  bool has_home() const { return count != 0; }
};

// One region's records after both regions have caught up.
struct RegionContents {
  // The record that the transaction with this number created.
  struct Row {
    std::uint64_t number = 0, version = 0, revision = 0;
  };

  std::map<std::string, std::string> current;  // For each key, the ID of its current version.
  std::vector<std::string> losers;             // The IDs of the versions that lost a conflict.
  // Indexed by the region that wrote the rows, and sorted by number.
  std::array<std::vector<Row>, 2> rows;
  std::map<std::string, std::int64_t> balances;
};

class RegionHistory {
 public:
  explicit RegionHistory(Evidence& evidence) : evidence_{evidence} {}

  // Records a write or deletion that a region has acknowledged.
  void add(RegionWrite write);
  // Records that the region acknowledged its next transaction, which moved `quantity` between two
  // ledger accounts. Transactions are numbered from 1.
  void add_transaction(std::uint32_t region, const std::string& from, const std::string& to,
                       std::int64_t quantity);
  // Checks one read of a pair of records. Each transaction of the other region writes its own
  // number to both records, and a client of `region` has read `first` and `second` from them.
  // Unequal numbers mean that a transaction was only partly visible. A lower number than in the
  // previous read means that replication went backwards. Both are reported as violations.
  void see_pair(std::uint32_t region, std::uint64_t first, std::uint64_t second);

  // Records that the region has stopped and that its peer is going to take over. This starts a new
  // era.
  void lose(std::uint32_t region);
  // Returns the number of take-overs so far.
  std::uint64_t era() const;

  // Runs all checks on the final contents of both regions, and reports violations to the Evidence.
  void judge(const std::array<RegionContents, 2>& regions) const;

 private:
  // Checks that both regions have the same current versions and the same losers.
  void judge_equality(const RegionContents& one, const RegionContents& other) const;
  // Checks that each acknowledged version is current, was replaced by a client, or is a loser.
  void judge_traces(const RegionContents& contents) const;
  // Checks that no replaced version has become current again.
  void judge_returns(const RegionContents& contents) const;
  // Checks that only concurrent writes have lost a conflict.
  void judge_conflicts(const RegionContents& contents) const;
  // Checks that only one region at a time has incremented the counter.
  void judge_homes(const RegionContents& contents) const;
  // Checks that `region` has applied each transaction of the region `origin` once and in order.
  void judge_rows(std::uint32_t region, std::uint32_t origin,
                  const std::vector<RegionContents::Row>& rows) const;
  void judge_balances(std::uint32_t region, const RegionContents& contents) const;

  Evidence& evidence_;
  mutable std::mutex mutex_;
  std::map<std::string, RegionWrite> versions_;  // The acknowledged writes, by ID.
  // For each version's ID, the regions that replaced it.
  std::multimap<std::string, std::uint32_t> replaced_in_;
  // Both are indexed by region. `transactions_` counts the transactions that the region has
  // acknowledged. `pair_seen_` is the number of the peer's transaction that a client last read
  // there.
  std::array<std::uint64_t, 2> transactions_{}, pair_seen_{};
  // The expected balance of each ledger account.
  std::map<std::string, std::int64_t> balances_;
  std::vector<std::uint32_t> lost_;  // For each past era, the region whose loss ended it.
};

}  // namespace mainstay::torture
