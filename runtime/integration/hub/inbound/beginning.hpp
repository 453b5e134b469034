// Lists the source rows that the hub was never meant to import. These are rows that were marked as
// done or archived before the adapter's first start, and rows before a position that an operator
// has set. The full resync after a restore would mistake them for lost messages, so the hub lists
// them once, at a time when no such resync is pending. The list is stored in `hub-states`:
//
//   %before/<adapter>/<type>                     whether the list is complete
//   %before/<adapter>/<type>/<ID hash><content>  one listed row
#pragma once

#include "runtime/integration/hub/inbound/review.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

inline constexpr std::string_view beginning_prefix = "%before/";

class Beginning final : public Review {
 public:
  using Review::Review;

  // Returns the writes that schedule the listing, for use when the source starts at a position
  // other than its first row.
  std::vector<record::Action> moved() const;
  // Removes the listed rows from a page of a full resync. Returns notices about unlisted rows that
  // may also predate the adapter's first start.
  std::vector<Notice> leave_out(const record::StateReader& view, const CommandRow& sweep,
                                std::vector<RawMessage>& messages) const;

 private:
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
bool was_never_read(const record::StateReader& view, const AdapterDefinition& definition,
                    const RawMessage& message);
// Returns whether the message is on the list.
bool precedes_beginning(const record::StateReader& view, const std::string& adapter,
                        const RawMessage& message);

}  // namespace mainstay::integration
