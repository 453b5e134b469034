// The sending side of the link between regions. It produces the response to one request for a page
// of commits, and the request may wait for changes (long polling). It does no I/O itself.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "runtime/record/regions/page.hpp"

namespace mainstay::region {

// A request is held until this region has written something that the peer needs. A merge is itself
// a commit, so if every commit were sent at once, the regions would trigger each other endlessly.
class PageSource {
 public:
  // `after_millis` is Fetch::after_millis.
  explicit PageSource(record::PageRequest request, std::uint64_t after_millis = 0)
      : request_{std::move(request)}, after_millis_{after_millis}, scanned_{request_.after} {}

  // Returns the page, or nullopt if the caller should wait for a revision after scanned() and call
  // again. If `is_over` is true, the request's wait has ended, and there is always a page. Errors:
  // those of record::make_page, history_error(), and precondition_failed while the link is paused.
  Result<std::optional<record::Page>> poll(const record::StateReader& view,
                                           const record::RegionFacts& here, bool is_over);

  record::Revision scanned() const { return scanned_; }

 private:
  Result<void> check_history(const record::StateReader& view, const record::Pairing& pairing) const;
  bool is_worth_sending(const record::Page& page) const;

  const record::PageRequest request_;
  const std::uint64_t after_millis_;
  record::Revision scanned_;  // Up to this revision, there are no changes for the peer.
};

}  // namespace mainstay::region
