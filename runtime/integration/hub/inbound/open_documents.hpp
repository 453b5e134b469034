// Reads the open documents of a polled source again, about once a minute. Many applications change
// or delete a line without touching its header, and a poll looks only at the header.
//
// The open records name their rows in `origin.id`. A round reads these rows by key, one page at a
// time. A changed row is imported only if a second reading agrees, because an application may
// replace the lines in several transactions. The progress is not stored. The class is not
// thread-safe.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

#include "runtime/integration/hub/inbound/review.hpp"

namespace mainstay::integration {

class OpenDocuments {
 public:
  explicit OpenDocuments(const ReviewParts& parts);

  // Reads one page if that is due. Errors: those of the port.
  Result<Step> step();

 private:
  // The records that a round still has to visit.
  struct Selection {
    std::string type, collection, status;
    std::string after = {};  // The last key visited.
  };

  void begin_round();
  // Returns the message IDs of the next page, and advances the first selection.
  std::set<std::string> next_ids(const record::StateReader& view);
  bool is_missed_change(const record::StateReader& view, const RawMessage& message);

  const ReviewParts parts_;
  std::deque<Selection> selections_;
  std::string type_;  // The message type of the last page.
  // The versions of that page's changed rows by message ID, until they are read a second time.
  std::map<std::string, std::string> changed_;
  MonotonicTime next_round_;
  MonotonicTime next_page_{};
};

}  // namespace mainstay::integration
