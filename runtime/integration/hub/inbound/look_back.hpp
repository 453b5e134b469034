// The look-back periodically reads all items of a polled source and compares them with the records.
// A poll requests only the changes since its position, so it misses deletions, late commits and a
// restore of the source. The look-back applies newer items, and reports the open records whose
// items have vanished (vanished.hpp). An item that would undo a change becomes a dead letter.
//
// The row hub-states/%look-back/<adapter> holds the time at which the last look-back ended, whether
// it failed, and a hash of the poll settings of the last complete one.
#pragma once

#include <unordered_set>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/review.hpp"

namespace mainstay::integration {

class LookBack final : public Review {
 public:
  using Review::Review;

  // Returns the write that starts the wait for the first look-back, unless that wait has already
  // begun. The first look-back runs only after one interval, to avoid a burst of reads after an
  // upgrade.
  std::vector<record::Action> schedule(const record::StateReader& view) const;

 private:
  // The state of one look-back.
  struct Run {
    record::Revision began = 0;
    // Hashes of the records that the items produced, and of the IDs of items that produced none.
    std::unordered_set<std::uint64_t> seen;
    std::unordered_set<std::uint64_t> listed;  // Hashes of the IDs of all items.
    json::Value last;                          // The look-back's row when the run began.
    // The names that the source has in the records' `origin.system`.
    std::set<std::string> systems;
    std::set<std::string> collections;  // The collections still to be searched for vanished items.
    // The key at which the search of the first collection continues, or "".
    std::string searched_to;
    // The reports about records that no item has produced. The keys are the message type and the
    // item's ID.
    std::map<std::string, std::multimap<std::string, RawMessage>> unseen;
    std::size_t unseen_count = 0;
    // The keys of the open dead letters about records that are still unseen.
    std::set<std::string> current_letters;
    std::map<std::string, Error> failures;  // Keyed by message type.
  };

  // These functions implement Review. begin() starts a run if one is due. holds() selects an item
  // that differs from its records, and settle() imports such items. finish() searches for records
  // whose items have vanished.
  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;
  Millis pause_after(Millis page_took) const override;

  // Returns the time between two look-backs.
  Millis interval() const;
  // Returns one range for each message type that the look-back reads.
  std::deque<Range> ranges() const;
  // Returns the write that stores the current time as the end of the last look-back.
  record::Action put_time(bool has_failed = false) const;
  // Returns the records that an item produces, and marks them as seen in this run.
  Result<std::vector<MappedRecord>> map(const RawMessage& message);
  // Returns the item as it is to be imported, or nothing if it brings no news.
  std::optional<Incoming> compare(const record::StateReader& view, const RawMessage& message);
  // Returns the polled type that should list a record with this `origin`, or "".
  std::string type_listing(const std::string& collection, const json::Value& origin) const;
  // Adds the record to `run_.unseen` if it is open, came from this source, was not produced by any
  // item in this run, and has not been reported.
  void check_record(const record::StateReader& view, const std::string& collection,
                    const std::string& key, const record::Record& stored);
  // Scans the next batch of records with check_record().
  void find_unseen(const record::StateReader& view);
  // Returns the reports in `run_.unseen`, without those whose items only have another status.
  std::vector<Incoming> take_vanished();
  // Returns the writes that report the run's failures, and that resolve the dead letters about
  // records that are listed again or have ended.
  ActionGroups closing_writes(const record::StateReader& view) const;

  // A deletion can shift the pages, so that a run skips another item. An item has therefore only
  // vanished if an immediate second run lacks it too. This holds the bodies of the first run's
  // reports during the second.
  std::set<std::string> suspected_;
  Run run_;
};

}  // namespace mainstay::integration
