// Lists the rows of an external system that the hub was never meant to import, called "old rows".
// These are rows that were marked as done or archived before the adapter's first start, and rows
// before a position that an operator has set.
//
// The full resync (sweep) after a restore would mistake them for lost messages. The hub therefore
// lists them once, at a time when no such resync is pending. It reads all past rows, and lists each
// row that it has never received. The list is stored in `hub-states`:
//
//   %before/<adapter>/<type>                     whether the list is complete
//   %before/<adapter>/<type>/<ID hash><content>  one listed row
#pragma once

#include "runtime/integration/hub/inbound/review.hpp"

namespace mainstay::integration {

inline constexpr std::string_view beginning_prefix = "%before/";

// The background task that builds the list.
class Beginning final : public Review {
 public:
  using Review::Review;

  // Returns the writes that schedule the listing, for use when the source starts at a position
  // other than its first row.
  std::vector<record::Action> moved() const;
  // Removes the listed rows from a page of a full resync, and marks the unlisted rows that may also
  // predate the adapter's first start as doubtful.
  void leave_out(const record::StateReader& view, const CommandRow& sweep,
                 std::vector<Incoming>& page) const;

 private:
  // These functions implement Review. begin() selects the message types whose list is incomplete.
  // holds() selects an unlisted row that the hub has never received, and settle() adds such rows to
  // the list. finish() marks the lists as complete.
  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;

  std::vector<std::string> types_;  // The message types that are being listed.
  MonotonicTime next_attempt_{};
};

// Returns whether the type needs a list that is still missing or incomplete.
bool lacks_old_rows(const record::StateReader& view, const AdapterDefinition& definition,
                    const std::string& type);
// Returns whether the hub has no trace of having received this message.
bool was_never_read(const record::StateReader& view, const AdapterDefinition& definition,
                    const RawMessage& message);
// Returns whether the message is on the list of rows that the hub was never meant to import.
bool precedes_beginning(const record::StateReader& view, const std::string& adapter,
                        const RawMessage& message);

}  // namespace mainstay::integration
