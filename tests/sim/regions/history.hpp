// The reference model for merging between two paired regions. History reads each commit as it is
// applied, tracks every record version that either region has written, and checks the merge
// guarantees. It keeps deletions forever and has its own list of region-local collections, so that
// it does not share the bugs of the merge code.
#pragma once

#include <array>
#include <deque>
#include <string>
#include <unordered_map>
#include <vector>

#include "runtime/record/regions/conflicts.hpp"
#include "tests/sim/regions/site.hpp"

namespace mainstay::sim::regions {

class History {
 public:
  // Starts with the records of the region that has just been paired. That region is side 0.
  History(Stage& stage, Site& first);
  ~History();
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  // Call this when the backup from which the second region will join is taken.
  void back_up();
  // Call this when the second region has joined from that backup. That region is side 1.
  void join(Site& second);

  // Returns whether each region has merged all writes of the other.
  bool is_merged() const { return sides_[0].unmerged.empty() && sides_[1].unmerged.empty(); }
  // Returns all recorded conflicts, including those that have since been resolved.
  const std::vector<record::Conflict>& conflicts() const { return conflicts_; }
  // REQUIRES: is_merged().
  void check_convergence() const;

 private:
  struct Version {
    HlcStamp stamp;
    record::RegionNumber origin = 0;
    Bytes value;                  // Empty for a deletion.
    record::Revision commit = 0;  // The revision in the region that wrote the version.
    // For each side, whether this was ever the record's current version there.
    std::array<bool, 2> was_held{};
    bool was_replaced = false;  // A region overwrote this version while it was current there.
    bool was_recorded = false;  // A conflict record names this version as the loser.
    Bytes author = {};

    bool is_less_than(const Version& other) const {
      return stamp != other.stamp ? stamp < other.stamp : origin < other.origin;
    }
  };
  struct Key {
    std::string collection;
    std::string key;
    std::vector<Version*> versions;
    // The current version on each side.
    std::array<Version*, 2> held{};
    // The value for each ETag that either region has used.
    std::map<record::Version, Bytes> values = {};

    Version* find(HlcStamp stamp, record::RegionNumber origin) const;
  };
  struct Write {
    Key* key;
    Version* version;
  };
  struct Side {
    Site* site = nullptr;
    record::RegionNumber number = 0;
    record::Revision seen = 0;
    std::deque<Write> unmerged;  // This side's writes that the peer has not merged yet.
    // The revision of the last merged commit, at the peer and on this side.
    record::Revision merged_from = 0;
    record::Revision merged_as = 0;
  };

  void watch(std::size_t side, Site& site);
  Key& key_of(std::string_view collection, std::string_view key);
  Version& add_version(std::size_t side, Key& key, const record::Record& record);
  void read_commits(std::size_t side);
  void see_number(Key& key, const record::Record& record) const;
  void see_write(std::size_t side, Key& key, const record::Record& record);
  void see_merge(std::size_t side, Key& key, const record::Record& record);
  void see_conflict(std::size_t side, const std::string& id);
  void check_merged(std::size_t side);

  Stage& stage_;
  std::array<Side, 2> sides_;
  std::deque<Version> versions_;
  std::unordered_map<std::string, Key> keys_;
  std::vector<record::Conflict> conflicts_;
};

}  // namespace mainstay::sim::regions
