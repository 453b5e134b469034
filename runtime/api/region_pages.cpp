// The routes that the other region uses for replication. It fetches this region's changes in
// batches, called pages, with a long poll. It also reads this region's "duties", which are the
// adapters and services that this region runs as the primary.
//
// region::PageSource scans the commits and decides when they make a page that is worth sending. Its
// scanned() is the last revision that it has examined, and starts at the request's `after`.
// PagePoll does the waiting between the scans.
#include <algorithm>
#include <limits>

#include "runtime/api/reading.hpp"
#include "runtime/api/regions.hpp"
#include "runtime/operations/region/receiver.hpp"
#include "runtime/operations/region/source.hpp"

namespace mainstay::api {

namespace {

// After a scan that found no changes for the other region, the next scan waits for this time or for
// this many commits. This avoids a scan after every commit in a region that only merges the other
// region's changes.
constexpr Millis page_poll_interval{20};
constexpr record::Revision page_poll_revisions = 1024;

// One long poll for a page of changes.
class PagePoll : public std::enable_shared_from_this<PagePoll> {
 public:
  PagePoll(CallPtr call, const record::PageRequest& request, std::uint64_t after_millis,
           Millis wait)
      : call_{std::move(call)}, source_{request, after_millis}, until_{now() + wait} {}

  // Starts the poll. The other region may have received its last page from a node that is ahead of
  // this one. In that case, the poll first waits until this node has reached the same revision.
  void begin() {
    if (source_.scanned() <= call_->backend().revision()) return poll();
    // wait() ends at a revision after its first argument, so `- 1` waits for scanned() itself.
    wait(source_.scanned() - 1, until_, &PagePoll::poll);
  }

 private:
  MonotonicTime now() const { return call_->context->clock.monotonic(); }

  // Scans the commits since the last scan, and responds if there is a page. At the time `until_`,
  // there is always a page, which may be empty.
  void poll() {
    const auto view = call_->backend().view();
    if (!view) return call_->refuse(view.error());
    const record::Revision before = source_.scanned();
    const auto page = source_.poll(**view, region_facts_of(*call_), now() >= until_);
    if (!page) return call_->refuse(page.error());
    if (*page) {
      const auto admitted = still_admitted(*call_, **view);
      return admitted ? answer(**page) : call_->refuse(admitted.error());
    }
    // There is no page yet. If the scan saw no commits, the poll waits for the next commit. If it
    // saw only commits that are not worth sending, the poll first pauses (see page_poll_interval).
    if (source_.scanned() == before) return wait_for_commit();
    wait(source_.scanned() + page_poll_revisions, std::min(until_, now() + page_poll_interval),
         &PagePoll::wait_for_commit);
  }

  void wait_for_commit() { wait(source_.scanned(), until_, &PagePoll::poll); }

  // Calls the member function `then` once this node has a revision after `after`, or at `until`.
  void wait(record::Revision after, MonotonicTime until, void (PagePoll::*then)()) {
    call_->backend().wait_revision(
        after, until, [self = shared_from_this(), then](const Result<record::Revision>& newest) {
          if (!newest) return self->call_->refuse(newest.error());
          self->call_->responder.post([self, then] { ((*self).*then)(); });
        });
  }

  void answer(const record::Page& page) const {
    http::Response response;
    response.content_type = "application/x-mainstay-page";
    response.headers.emplace_back("Cache-Control", "no-store");
    response.body = Bytes{record::encode_page(page)};
    call_->answer(std::move(response));
  }

  const CallPtr call_;
  region::PageSource source_;
  const MonotonicTime until_;
};

Result<std::shared_ptr<PagePoll>> page_poll_of(const CallPtr& call) {
  const http::Request& request = call->request;
  if (call->principal.collections)
    return fail(Errc::forbidden, "token '" + call->principal.name +
                                     "' is limited to some collections, but pages contain all of "
                                     "them. Use a token with the role region");
  TRY(check_query(request, {"after", "after_ms", "pairing", "bytes", "wait_ms"}));
  TRY_ASSIGN(const auto after,
             number_parameter(request, "after", 0, std::numeric_limits<std::int64_t>::max()));
  TRY_ASSIGN(const auto after_millis,
             number_parameter(request, "after_ms", 0, std::numeric_limits<std::int64_t>::max()));
  TRY_ASSIGN(const auto bytes, number_parameter(request, "bytes", 1, record::page_bytes_max));
  TRY_ASSIGN(const auto wait, number_parameter(request, "wait_ms", 0, 2 * limits::request_ms_max));
  if (!after) return fail(Errc::invalid_argument, "the parameter 'after' is required");
  record::PageRequest wanted;
  wanted.after = *after;
  wanted.bytes = bytes.value_or(wanted.bytes);
  if (const std::string* pairing = request.parameter("pairing")) wanted.pairing = *pairing;
  return std::make_shared<PagePoll>(call, wanted, after_millis.value_or(0),
                                    Millis{wait.value_or(0)});
}

void serve_region_page(const CallPtr& call) {
  const auto poll = page_poll_of(call);
  if (!poll) return call->refuse(poll.error());
  (*poll)->begin();
}

void serve_duties(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  read(call, {ReadLevel::linearizable, 0},
       [call](const record::StateReader& view) -> Result<http::Response> {
         const ClusterView cluster = call->backend().cluster();
         const auto is_alive = [&cluster](std::uint64_t node) {
           const auto member = std::ranges::find(cluster.members, NodeId{node}, &MemberView::id);
           return member != cluster.members.end() && member->connected;
         };
         json::Value body = json::Value::object();
         region::set_duties(body, region::duties_of(view, is_alive));
         return http::json_response(200, json::to_text(body));
       });
}

}  // namespace

void add_region_page_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/region/changes", serve_region_page);
  routes.add(http::Method::get, "/v1/region/duties", serve_duties);
}

}  // namespace mainstay::api
