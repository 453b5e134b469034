// A source may hold rows that the hub was never meant to read: rows that were marked as done or
// archived before the first start, or that precede a position which an operator has set. A recovery
// would take them for lost messages, so the hub lists them once while nothing is lost. The rows are
// in hub-states:
//
//   %before/<adapter>/<type>                     whether the list is complete
//   %before/<adapter>/<type>/<ID hash><content>  one such row
#pragma once

#include "runtime/integration/hub/inbound/review.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

inline constexpr std::string_view beginning_prefix = "%before/";

class Beginning final : public Review {
 public:
  using Review::Review;

  // The actions that have the rows listed, because the source begins somewhere else than at its
  // first row.
  std::vector<record::Action> moved() const;
  // Takes the listed rows out of a page of a full resync. Returns notices about the remaining rows
  // that may be from before the beginning too.
  std::vector<Notice> leave_out(const record::StateReader& view, const CommandRow& sweep,
                                std::vector<RawMessage>& messages) const;

 private:
  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;

  std::vector<std::string> types_;  // that are being listed
  MonotonicTime next_attempt_{};
};

// Whether the type's list is due, or not complete.
bool lacks_old_rows(const record::StateReader& view, const AdapterDefinition& definition,
                    const std::string& type);
bool was_never_read(const record::StateReader& view, const AdapterDefinition& definition,
                    const RawMessage& message);
bool precedes_beginning(const record::StateReader& view, const std::string& adapter,
                        const RawMessage& message);

}  // namespace mainstay::integration
