// The look-back periodically reads all items of a polled source and compares them with the records.
// A poll requests only the changes since its position, so it misses deletions, late commits and a
// restore of the source. The look-back reports differences as notices for an operator. It never
// deletes a record, and applies newer data only if the definition sets `look_back`.
//
// The row hub-states/%look-back/<adapter> holds the time at which the last look-back ended.
#pragma once

#include <unordered_set>

#include "runtime/integration/hub/inbound/review.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

class LookBack final : public Review {
 public:
  using Review::Review;

  // Returns the write that starts the wait for the first look-back, unless that wait has already
  // begun. The first look-back runs only after one interval, to avoid a burst of reads after an
  // upgrade.
  std::vector<record::Action> schedule(const record::StateReader& view) const;

 private:
  struct Difference {
    Notice notice;
    // Whether the item is newer than the record, so that it could be applied.
    bool is_newer = false;
  };
  // The state of one look-back.
  struct Run {
    record::Revision began = 0;
    // Hashes of the records that the items produced, and of the IDs of items that produced none.
    std::unordered_set<std::uint64_t> seen;
    // The names that the source has in the records' `origin.system`.
    std::set<std::string> systems;
    std::set<std::string> mappings;  // The mappings of the types whose poll lists all items.
    std::set<std::string> listed;    // The collections that these mappings write.
    std::map<std::string, std::string>
        selections;  // The mapping of each type whose poll selects items by status.
    std::set<std::string> collections;  // The collections still to be searched for vanished items.
    // The key at which the search of the first collection continues, or "".
    std::string searched_to;
    // The records whose items a poll by status no longer returns. The outer key is the message
    // type, the inner key is the message ID, and the value is "<collection>/<key>".
    std::map<std::string, std::multimap<std::string, std::string>> unselected;
    std::map<std::string, Error> failures;               // Keyed by message type.
    std::map<std::string, std::vector<Notice>> notices;  // Keyed by notice kind.
    // The number of notices for each kind and collection.
    std::map<std::string, std::size_t> noted;
  };

  // These functions implement Review. begin() starts a run if one is due. holds() selects an item
  // that differs from its records, and settle() reports or applies such items. finish() searches
  // for records whose items have vanished, and stores the notices.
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
  record::Action put_time() const;
  // Returns the records that an item produces, and marks them as seen in this run.
  Result<std::vector<MappedRecord>> map(const RawMessage& message);
  // Returns how an item differs from its records, or nothing if there is nothing to report.
  std::optional<Difference> compare(const record::StateReader& view, const RawMessage& message);
  // Returns the `origin` of an unfinished record of this source that no item has produced in this
  // run. Returns null for any other record.
  json::Value origin_of_unseen(const std::string& collection, std::string_view key,
                               const record::Record& stored) const;
  // Scans the next batch of records for those that no item has produced in this run.
  void find_vanished(const record::StateReader& view);
  // Asks the adapter which of the items in `run_.unselected` were really deleted, and reports them.
  void find_deleted();
  // Adds a notice to the run, up to a limit for each kind and collection.
  void note(Notice notice, const std::string& collection = {});

  Run run_;
};

}  // namespace mainstay::integration
