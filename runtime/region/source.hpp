// The sending side of the link: answers one page request, which may wait for changes. Passive.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "runtime/record/regions/page.hpp"

namespace mainstay::region {

// A merge is a commit too. If every commit were reported at once, the regions would wake each other
// without end. A request is therefore held until this region has written something for the peer.
class PageSource {
 public:
  // `after_millis` is Fetch::after_millis.
  explicit PageSource(record::PageRequest request, std::uint64_t after_millis = 0)
      : request_{std::move(request)}, after_millis_{after_millis}, scanned_{request_.after} {}

  // The page, or nothing if the caller should wait for a revision after scanned() and look again.
  // Once the request's wait `is_over`, there is always a page. Errors: as record::make_page,
  // history_error(), and precondition_failed while the link is paused.
  Result<std::optional<record::Page>> look(const record::StateReader& view,
                                           const record::RegionFacts& here, bool is_over);

  record::Revision scanned() const { return scanned_; }

 private:
  Result<void> check_history(const record::StateReader& view, const record::Pairing& pairing) const;
  bool is_worth_sending(const record::Page& page) const;

  const record::PageRequest request_;
  const std::uint64_t after_millis_;
  record::Revision scanned_;  // up to here there is nothing for the peer
};

}  // namespace mainstay::region
