// The client applications of the region simulator. They write in both regions, and check home
// regions, counters, ledger bounds and retries against their own requests. The home of a collection
// determines the only region that may write to it.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/regions/site.hpp"

namespace mainstay::sim::regions {

// Uses last_writer_wins. The integration hub exports this collection.
inline constexpr const char* orders = "orders";
// The schema, conflict rule and index of this collection keep changing.
inline constexpr const char* parts = "parts";
inline constexpr const char* counters = "counters";  // Uses home_region, with the default home.
inline constexpr const char* stock = "stock";        // A ledger with a bound and its own home.
inline constexpr const char* moves = "moves";        // A ledger without a bound.

class Clients {
 public:
  explicit Clients(Stage& stage) : stage_{stage} {}

  static void declare(Site& site);

  // Makes one random request.
  void act(Site& site);
  // Writes the same record in both regions at the same moment, which can give equal timestamps.
  void collide(Site& one, Site& other);
  // Retries a request that the other region has committed, once that commit has reached `site`.
  void retry_in(Site& site);
  // Returns whether the region accepts a write to a collection with a home.
  bool can_write(Site& site, const char* collection);

  // Call this when a region has joined. Earlier requests can no longer be retried, because they may
  // have expired or been lost with a region.
  void forget_requests();
  // REQUIRES: both regions have caught up.
  void check_counter(const Site& site) const;

 private:
  struct Retry {
    const Site* first_site = nullptr;
    record::Command command;
    record::Outcome outcome;
  };

  std::string unique() { return "u" + std::to_string(++last_unique_); }
  record::Action document_action(const Site& site, const char* collection);
  void write_documents(Site& site);
  bool increment(Site& site);
  bool post_stock(Site& site, bool receives);
  void post_move(Site& site);
  void reverse(Site& site);
  void change_declaration(Site& site);
  void use_new_collection(Site& site);
  void settle_conflict(Site& site);
  // Runs a command that only the collection's home region may run. Returns false if it is rejected.
  bool run_at_home(Site& site, const char* collection, record::Command command);
  void check_later_holder_wins(const Site& site);
  void add_stock(std::int64_t quantity);

  Stage& stage_;
  std::uint64_t last_unique_ = 0;
  std::uint64_t increments_ = 0;
  HlcStamp last_increment_;
  std::int64_t stock_ = 0;
  // The ledger and ID of each posted entry.
  std::vector<std::pair<const char*, std::string>> entries_;
  std::set<std::string> reversed_;
  std::optional<Retry> retry_;
};

}  // namespace mainstay::sim::regions
