// The sending side of the link between regions. It produces the response to one request of the
// other region (the peer) for a page, which is a consecutive range of this region's commits. The
// request may wait for changes (long polling). It does no I/O itself.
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
  // `after_millis` is the time that the peer remembers for this region's commit `request.after`, or
  // 0 if it is unknown. A different time in this region's history reveals a rollback.
  explicit PageSource(record::PageRequest request, std::uint64_t after_millis = 0)
      : request_{std::move(request)}, after_millis_{after_millis}, scanned_{request_.after} {}

  // Returns the page, or nullopt if the caller should wait for a revision after scanned() and call
  // again. If `is_over` is true, the request's wait has ended, and there is always a page.
  //
  // Errors: those of record::make_page(), wrong_cluster if either region was rolled back to older
  // data, and precondition_failed while the link is paused.
  Result<std::optional<record::Page>> poll(const record::StateReader& view,
                                           const record::RegionFacts& here, bool is_over);

  record::Revision scanned() const { return scanned_; }

 private:
  // Fails if the request reveals that either region was rolled back to older data.
  Result<void> check_history(const record::StateReader& view, const record::Pairing& pairing) const;
  bool is_worth_sending(const record::Page& page) const;

  const record::PageRequest request_;
  const std::uint64_t after_millis_;
  record::Revision scanned_;  // Up to this revision, there are no changes for the peer.
};

}  // namespace mainstay::region
