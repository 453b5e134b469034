// A poll asks only for what has changed since its position. It misses deletions, late commits and
// a restore of the source. The look-back reads everything at intervals, and compares it with the
// records. It never deletes a record, and applies newer data only if the definition says so.
//
// hub-states/%look-back/<adapter> has the time at which the last one ended.
#pragma once

#include <unordered_set>

#include "runtime/integration/hub/inbound/review.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

class LookBack final : public Review {
 public:
  using Review::Review;

  // Starts the first interval, unless it has begun. An upgrade thus causes no burst of reads.
  std::vector<record::Action> schedule(const record::StateReader& view) const;

 private:
  struct Difference {
    Notice notice;
    bool is_newer = false;
  };
  // The state of one look-back.
  struct Run {
    record::Revision began = 0;
    std::unordered_set<std::uint64_t> seen;  // Hashes of records, and of IDs without any record.
    std::set<std::string> systems;           // The names of the source in the records' origins.
    std::set<std::string> mappings;          // Those of types whose items are all listed.
    std::set<std::string> listed;            // The collections of these mappings.
    std::map<std::string, std::string>
        selections;                     // The mapping of each type that is polled by status.
    std::set<std::string> collections;  // Those still to be searched for vanished items.
    std::string searched_to;
    // Records that have left such a selection: their names, by type and message ID.
    std::map<std::string, std::multimap<std::string, std::string>> unselected;
    std::map<std::string, Error> failures;               // by type
    std::map<std::string, std::vector<Notice>> notices;  // by kind
    std::map<std::string, std::size_t> noted;            // by kind and collection
  };

  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;
  Millis pause_after(Millis page_took) const override;

  Millis interval() const;
  std::deque<Range> ranges() const;
  record::Action put_time() const;
  Result<std::vector<MappedRecord>> map(const RawMessage& message);
  std::optional<Difference> compare(const record::StateReader& view, const RawMessage& message);
  json::Value origin_of_unseen(const std::string& collection, std::string_view key,
                               const record::Record& stored) const;
  void find_vanished(const record::StateReader& view);
  void find_deleted();
  void note(Notice notice, const std::string& collection = {});

  Run run_;
};

}  // namespace mainstay::integration
