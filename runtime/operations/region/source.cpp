#include "runtime/operations/region/source.hpp"

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/region/rows.hpp"

namespace mainstay::region {

// Returns whether to respond before the wait has ended. That is the case if the page has replicated
// changes, or if more commits are waiting after it. A long run of commits without replicated
// changes is also sent early. Otherwise the next real change could be delayed by several empty
// pages.
bool PageSource::is_worth_sending(const record::Page& page) const {
  return !page.commits.empty() || page.end < page.newest ||
         page.end - request_.after > request_.commits / 2;
}

// Fails if either region was rolled back to older data. The requesting region then gets no page, so
// its position does not advance, and both regions keep detecting the fault.
Result<void> PageSource::check_history(const record::StateReader& view,
                                       const record::Pairing& pairing) const {
  if (!pairing.is_paired() || request_.pairing != pairing.id) return {};
  const record::Revision after = request_.after;
  if (is_before_acknowledged(pairing, after))
    return Failure{history_error(
        fmt::format("region {} had merged revision {}, but it went back to revision {}",
                    pairing.peer_name, pairing.acknowledged, after))};
  bool is_lost = false;
  if (after > view.counters().revision) {
    // The peer has merged a revision that this node does not have. That counts as a rollback only
    // if the link has already reported one, because this node may only be lagging.
    const std::optional<Fault> fault = read_report(view, pairing).link;
    is_lost = fault && fault->cause == Cause::history_changed;
  } else if (after_millis_ != 0 && after > view.counters().floor) {
    // If the commit `after` has another time than the peer remembers, this region has lost that
    // commit and reused its revision number.
    view.scan_commits(after - 1, [&](const record::Commit& commit) {
      is_lost = commit.revision == after && commit.stamp.millis != after_millis_;
      return false;
    });
  }
  if (!is_lost) return {};
  return Failure{history_error(
      fmt::format("region {} went back, and has lost the revision {} that region {} had merged",
                  pairing.self_name, after, pairing.peer_name))};
}

Result<std::optional<record::Page>> PageSource::poll(const record::StateReader& view,
                                                     const record::RegionFacts& here,
                                                     bool is_over) {
  const record::Pairing pairing = record::read_pairing(view);
  if (pairing.is_paired() && here.now_millis < pairing.paused_until_millis)
    return fail(Errc::precondition_failed,
                "the link is paused in region " + pairing.self_name + " until " +
                    time_text(WallTime{} + Millis{pairing.paused_until_millis}));
  TRY(check_history(view, pairing));
  // While the request waits, only the commits that are not yet scanned are read.
  record::PageRequest unscanned = request_;
  if (!is_over) unscanned.after = scanned_;
  TRY_ASSIGN(record::Page page, record::make_page(view, here, unscanned));
  if (!is_over && !is_worth_sending(page)) {
    scanned_ = page.end;
    return std::optional<record::Page>{};
  }
  // The response must start where the peer asked, so the page is built again from there.
  if (unscanned.after != request_.after) {
    TRY_ASSIGN(page, record::make_page(view, here, request_));
  }
  return std::optional{std::move(page)};
}

}  // namespace mainstay::region
