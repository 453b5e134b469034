// The workers that make up the torture test's load. Each worker is a client of one node that
// repeats one kind of operation. It records the responses, and at the end checks that the cluster's
// data matches them.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/base/random.hpp"
#include "runtime/lab/torture/courier.hpp"
#include "runtime/lab/torture/evidence.hpp"

namespace mainstay::torture {

// The names of the checks, as they appear in the test's report.
namespace check {
inline constexpr const char* linearizable = "linearizability";
inline constexpr const char* acknowledged = "no acknowledged write missing";
inline constexpr const char* doubled = "no doubled effect";
inline constexpr const char* outcome = "every outcome definite";
inline constexpr const char* atomic = "transactions whole";
inline constexpr const char* feed = "feeds complete and in order";
inline constexpr const char* ledger = "ledger exact, sum zero";
inline constexpr const char* files = "files: orders in, effects out once";
inline constexpr const char* jobs = "HTTP: jobs out once, reports in";
}  // namespace check

// One simulated client. Its functions are never called concurrently.
class Worker {
 public:
  Worker(Courier& courier, Evidence& evidence) : courier_{courier}, evidence_{evidence} {}
  virtual ~Worker() = default;
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // Performs the client's next operation. The load calls it repeatedly, with a pause in between.
  virtual void step() = 0;
  // Checks the cluster's data after the load has stopped and all nodes are healthy. `revision` is
  // that of a commit after all of the load's writes.
  virtual void finish(std::uint64_t /*revision*/) {}
  // Counts a write that was never sent as acknowledged, to prove that the test can fail.
  virtual void plant_lost_write() {}

 protected:
  Courier& courier_;
  Evidence& evidence_;
};

// --- Numbered rows (numbered.cpp) ---

// Generates the names of the rows that one client writes in sequence, such as "<prefix>-000000001".
// It also tracks which rows must exist. A row must exist unless its write was rejected or
// cancelled, or has an unknown outcome.
class Numbered {
 public:
  explicit Numbered(std::string prefix) : prefix_{std::move(prefix)} {}
  std::string next();
  void drop_last();   // The last write was not applied, and never will be.
  void doubt_last();  // The outcome of the last write is unknown.

  // Finds missing and unexpected ("foreign") rows. Call see() for each row that the cluster lists,
  // in the order of the names, and then call end().
  class Comparison {
   public:
    explicit Comparison(const Numbered& made) : made_{made} {}
    void see(const std::string& name);
    void end();
    const std::vector<std::string>& missing() const { return missing_; }
    const std::vector<std::string>& foreign() const { return foreign_; }
    std::uint64_t seen() const { return seen_; }

   private:
    // Advances `next_` to `number`, and adds the rows in between that must exist to `missing_`.
    void skip_to(std::uint64_t number);
    const Numbered& made_;
    std::uint64_t next_ = 1, seen_ = 0;
    std::vector<std::string> missing_, foreign_;
  };

  const std::string& prefix() const { return prefix_; }
  // The number of names generated so far.
  std::uint64_t tried() const { return tried_; }

 private:
  std::string name(std::uint64_t number) const;
  const std::string prefix_;
  std::uint64_t tried_ = 0;
  // The numbers of the writes that were not applied, and of those with an unknown outcome.
  std::set<std::uint64_t> dropped_, doubted_;
};

// --- The kinds of workers (writers.cpp, feeds.cpp) ---

// Returns a worker that adds members to a set. Each member is a record of its own, written without
// a condition. A write that is applied twice therefore shows as version 2.
std::unique_ptr<Worker> set_writer(Courier& courier, Evidence& evidence, const std::string& name);

inline constexpr std::size_t accounts_count = 10;
inline constexpr std::size_t counters_count = 4;
// The expected account balances and counter values. All workers add their acknowledged writes.
struct Sums {
  std::array<std::atomic<std::int64_t>, accounts_count> accounts{};
  std::array<std::atomic<std::int64_t>, counters_count> counters{};
};

// Returns a worker that increments counters, with a read followed by a conditional write.
std::unique_ptr<Worker> counter_writer(Courier& courier, Evidence& evidence, Sums& sums,
                                       const std::string& name, std::uint64_t seed);
// Returns a worker that posts ledger entries between accounts.
std::unique_ptr<Worker> ledger_writer(Courier& courier, Evidence& evidence, Sums& sums,
                                      const std::string& name, std::uint64_t seed);
// Returns a worker whose transactions write the same value to two records and post a ledger entry.
// It also reads the two records to check that they are equal.
std::unique_ptr<Worker> pair_writer(Courier& courier, Evidence& evidence, Sums& sums,
                                    const std::string& name, std::uint64_t seed);
// Compares the cluster's counters and account balances with `sums`. Call it once, after all workers
// have finished.
void compare_sums(Courier& courier, Evidence& evidence, const Sums& sums);

// A summary of the changes that one feed reader saw. All readers must end with the same summary.
struct FeedSum {
  std::uint64_t changes = 0;
  std::uint64_t set_changes = 0;  // The changes to the collection of set_writer().
  Hash128 hash{};
  bool operator==(const FeedSum&) const = default;
};
struct FeedSums {
  std::mutex mutex;
  std::map<std::string, FeedSum> of_reader;
};
// Returns a worker that follows the change feed. At the end, it reads the remaining changes. It
// gives up if `interrupted` is set, or if nothing new arrives for `stuck_max`.
std::unique_ptr<Worker> feed_reader(Courier& courier, Evidence& evidence, FeedSums& sums,
                                    const std::string& name, const std::atomic<bool>& interrupted,
                                    Millis stuck_max = Millis{60'000});

// Declares the collections that the workers use. Fails with `unavailable`.
Result<void> declare_collections(Courier& courier);

}  // namespace mainstay::torture
