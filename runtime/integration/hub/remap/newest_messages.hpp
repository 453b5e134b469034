// Finds the newest accepted message about each record, while a remap reads a source's past. The
// record's `origin` is not enough for that. A later message leaves no trace there if it differs
// only in a field that the wrong mapping did not read.
//
// Only hashes and sort values are kept, never a message's body. Nothing here does I/O.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "runtime/base/checksum.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// A message that a remap has read again, with what the hub knows about it.
struct PastMessage {
  const RawMessage& raw;
  const Contract* contract = nullptr;  // That of its type.
  // Whether it is the current state of a row or an item, instead of a message that the source
  // keeps unchanged.
  bool is_polled = false;
  bool is_known = false;  // Whether the hub has received exactly this content.
  // The revision and the time of its inbox row. They are 0 and "" if there is no such row.
  record::Revision arrival = 0;
  std::string at = {};
  // If the hub has last stored another state of this polled item, the revision at which it did.
  record::Revision replaced = 0;

  // Returns whether the record's field `origin` names this message.
  bool has_written(const json::Value& stored) const;
};

// Returns nothing if the message does not count, because the hub has not accepted it. That includes
// a dead letter that is open, was discarded or was edited. A polled state counts even if it is
// unknown, because a corrected mapping may need a column that the poll did not select before.
std::optional<PastMessage> accepted_message(const record::StateReader& view,
                                            const AdapterDefinition& definition,
                                            const RawMessage& message);

class NewestMessages {
 public:
  // Considers one record that a message produces. `stored` is the current record, or null. Each
  // message must be offered in the order in which the source returns it.
  void offer(const PastMessage& message, const MappedRecord& mapped, const json::Value& stored);
  // Returns whether no offered message about the record is newer than this one.
  bool is_newest(const PastMessage& message, const MappedRecord& mapped) const;
  // Returns whether the message that has written `stored` was offered.
  bool has_writer(const MappedRecord& mapped, const json::Value& stored) const;

  bool contains(const std::string& collection, std::string_view key) const;
  std::size_t size() const { return records_.size(); }

 private:
  struct Candidate {
    std::uint64_t message = 0;  // A hash of its identity.
    record::Revision arrival = 0;
    std::string sequence, status;
    // Whether the hub has applied it, and the correction gives no reason to prefer an earlier
    // arrival. An operator may have replayed it, as after a reset of the sender's counter.
    bool was_applied = false;
  };
  struct Known {
    Candidate newest;
    std::uint64_t origin = 0;  // A hash of the `origin` whose message was offered, or 0.
  };

  // Returns whether the hub would apply `later` if it arrives after `earlier`.
  static bool replaces(const Contract* contract, const std::string& collection,
                       const Candidate& later, const Candidate& earlier);

  std::map<Hash128, Known> records_;  // Keyed by a hash of the collection and the key.
};

}  // namespace mainstay::integration
