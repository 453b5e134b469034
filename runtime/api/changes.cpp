// The route for the change feed, which lists the changes of records in the order of their revisions
// (commit numbers). It delivers the changes as pages with long polling, or as a stream. A stream
// consists of JSON lines or of server-sent events.
//
// Feed (feed.hpp) holds a reader's filter and last revision, and formats the changes. Pages and
// streams repeat the same cycle. They read the changes after that revision, send those that pass
// the filter, and otherwise wait for a newer revision. read_page() stops after one response,
// whereas ChangeStream continues.
//
// A request goes from watch_changes() through begin_in_turn() to begin(), which validates the
// starting revision and chooses between the two.
#include <algorithm>
#include <utility>

#include "runtime/api/feed.hpp"
#include "runtime/api/foreign_session.hpp"
#include "runtime/api/render.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/restored.hpp"

namespace mainstay::api {

namespace {

using http::Response;

// An idle stream sends a heartbeat at this interval. A waiting reader also checks this often that
// its node is still up to date.
constexpr Millis heartbeat{5000};
// If the feed's filter discarded all recent changes, the feed is not read again for every change.
// The next read waits until `feed_poll_interval` has passed or `feed_poll_revisions` more revisions
// exist.
constexpr Millis feed_poll_interval{20};
constexpr record::Revision feed_poll_revisions = 64;

// Checks that this node is up to date, after a read of the feed has found no changes. The client
// takes an empty result to mean that nothing has changed, but a node that is disconnected or lags
// far behind cannot guarantee that. On such a node, this check fails and so ends the feed, unless
// the client requested the level `local`.
Result<void> check_silence(const Call& call, ReadLevel level) {
  return level == ReadLevel::local ? Result<void>{} : call.backend().check_current();
}

// Waits until there may be more changes to read. `then` runs on the HTTP thread, unless the client
// has disconnected. `empty` means that the last read found changes, but none that passed the feed's
// filter.
void wait_for_more(const CallPtr& call, record::Revision after, bool empty, MonotonicTime until,
                   std::function<void(const Result<record::Revision>&)> then) {
  const MonotonicTime now = call->context->clock.monotonic();
  if (empty) {
    after += feed_poll_revisions;
    until = std::min(until, now + feed_poll_interval);
  }
  call->backend().wait_revision(
      after, until, [call, then = std::move(then)](const Result<record::Revision>& newest) {
        call->responder.post([then, newest] { then(newest); });
      });
}

// The body of a streamed feed. It reads the next chunk of changes only after the client has
// received the previous chunk.
class ChangeStream final : public http::BodySource,
                           public std::enable_shared_from_this<ChangeStream> {
 public:
  ChangeStream(CallPtr call, FeedRequest request, record::Revision after)
      : call_{std::move(call)},
        request_{std::move(request)},
        feed_{request_, call_->principal, after},
        given_at_{now()},
        data_at_{now()} {}

  // Called by the HTTP server for each chunk. `give` receives the chunk, possibly after a wait.
  void next(std::function<void(Bytes)> give) override {
    if (ended_) return give({});
    // If the previous chunk reached the newest revision, the stream calls wait() before it reads
    // again, although more changes may have arrived since. The node throttles feeds only by
    // prolonging that wait. A stream that waited only when it had nothing to read would never be
    // throttled on a busy node.
    if (std::exchange(caught_up_, false) && now() < idle_end()) return wait(give, false);
    poll_feed(give);
  }

 private:
  using Give = std::function<void(Bytes)>;

  MonotonicTime now() const { return call_->context->clock.monotonic(); }

  // Reads the feed once. It then sends the changes or a heartbeat, ends the stream, or waits. An
  // empty chunk ends the stream.
  void poll_feed(const Give& give) {
    const auto view = call_->backend().view();
    if (!view) return end_with(failure_response(view.error(), {}, call_->instance()), give);
    const record::Revision before = feed_.after();
    auto text = feed_.read(**view);
    if (!text) return end_with(feed_.failure(text.error(), **view, call_->instance()), give);
    // The token may have expired or been revoked since the stream began, so it is checked again
    // before anything is sent.
    if (!text->empty() || now() - given_at_ >= heartbeat)
      if (auto admitted = still_admitted(*call_, **view); !admitted)
        return end_with(failure_response(admitted.error(), {}, call_->instance()), give);
    if (!text->empty()) {
      given_at_ = data_at_ = now();
      caught_up_ = feed_.after() >= (*view)->counters().revision;
      return give(Bytes{std::move(*text)});
    }
    if (const auto current = check_silence(*call_, request_.need.level); !current)
      return end_with(failure_response(current.error(), {}, call_->instance()), give);
    if (idle_end() <= now()) {
      ended_ = true;
      return give({});
    }
    if (now() - given_at_ >= heartbeat) return beat(give);
    wait(give, feed_.after() != before);
  }

  // Returns the time at which the stream ends if no change arrives. Only a request with the
  // parameter `wait` has such a limit.
  MonotonicTime idle_end() const {
    return request_.wait ? data_at_ + *request_.wait : MonotonicTime::max();
  }

  void wait(const Give& give, bool empty) {
    const MonotonicTime until = std::min(given_at_ + heartbeat, idle_end());
    wait_for_more(call_, feed_.after(), empty, until,
                  [weak = weak_from_this(), give](const Result<record::Revision>& newest) {
                    const auto self = weak.lock();
                    if (self == nullptr) return;
                    if (newest) return self->poll_feed(give);
                    self->end_with(failure_response(newest.error(), {}, self->call_->instance()),
                                   give);
                  });
  }

  void beat(const Give& give) {
    given_at_ = now();
    const std::string revision = std::to_string(feed_.after());
    give(Bytes{request_.form == FeedForm::events
                   ? ": heartbeat\nid: " + revision + "\n\n"
                   : "{\"revision\":" + revision + ",\"heartbeat\":true}\n"});
  }

  void end_with(const Response& problem, const Give& give) {
    ended_ = true;
    const std::string text{problem.body.view()};
    give(Bytes{request_.form == FeedForm::events ? "event: problem\ndata: " + text + "\n\n"
                                                 : "{\"problem\":" + text + "}\n"});
  }

  const CallPtr call_;
  const FeedRequest request_;
  Feed feed_;
  MonotonicTime given_at_;  // When the last chunk of any kind was sent.
  MonotonicTime data_at_;   // When the last change was sent, or the stream began.
  bool ended_ = false;
  bool caught_up_ = false;  // True if the last chunk reached the newest revision.
};

// Returns the cluster's ID, which the API calls the "history". A recreated cluster reuses
// revisions, so a client sends this ID back together with its last revision.
std::string history_of(const Call& call) {
  return to_string(call.backend().cluster().cluster);
}

void begin_stream(const CallPtr& call, const FeedRequest& request, record::Revision after,
                  const std::string& session) {
  Response head;
  head.content_type =
      request.form == FeedForm::events ? "text/event-stream" : "application/x-ndjson";
  head.headers.emplace_back("Cache-Control", "no-store");
  head.headers.emplace_back("X-Accel-Buffering", "no");  // Otherwise, nginx buffers the stream.
  head.headers.emplace_back(session_header, session);
  head.headers.emplace_back(history_header, history_of(*call));
  call->responder.stream(std::move(head), std::make_shared<ChangeStream>(call, request, after));
}

// The state of a request for one page, which may wait for its first change.
struct PageWait {
  CallPtr call;
  Feed feed;
  MonotonicTime until;
  ReadLevel level;
};

void refuse_feed(const Call& call, const Feed& feed, const Error& error,
                 const record::StateReader& view) {
  Response refusal = feed.failure(error, view, call.instance());
  refusal.headers.emplace_back(history_header, history_of(call));
  call.answer(std::move(refusal));
}

// Responds with the next page of changes. If there are none, it waits and runs again until the time
// `page->until`, and then responds with an empty page.
void read_page(const std::shared_ptr<PageWait>& page) {
  const Call& call = *page->call;
  const auto view = call.backend().view();
  if (!view) return call.refuse(view.error());
  const record::Revision before = page->feed.after();
  const auto text = page->feed.read(**view);
  if (!text) return refuse_feed(call, page->feed, text.error(), **view);
  if (text->empty())
    if (const auto current = check_silence(call, page->level); !current)
      return call.refuse(current.error());
  const MonotonicTime now = call.context->clock.monotonic();
  if (text->empty() && now < page->until)
    return wait_for_more(page->call, page->feed.after(), page->feed.after() != before,
                         std::min(page->until, now + heartbeat),
                         [page](const Result<record::Revision>& newest) {
                           if (!newest) return page->call->refuse(newest.error());
                           read_page(page);
                         });
  if (const auto admitted = still_admitted(call, **view); !admitted)
    return call.refuse(admitted.error());
  Response response = http::json_response(
      200, "{\"changes\":[" + *text + "],\"next\":" + std::to_string(page->feed.after()) + "}");
  response.headers.emplace_back(session_header, session_of((*view)->counters().revision));
  response.headers.emplace_back(history_header, history_of(call));
  call.answer(std::move(response));
}

// Returns the revision after which the feed starts. All checks run here, so that an invalid request
// gets an HTTP error before a stream begins.
Result<record::Revision> start_of(const Context& context, const record::StateReader& view,
                                  const FeedRequest& request, const std::string& history) {
  const record::Revision newest = view.counters().revision;
  if (request.after && request.history.value_or(history) != history)
    return fail(Errc::compacted, "revision " + std::to_string(*request.after) +
                                     " is no longer valid, because the cluster was restored or "
                                     "recreated after that revision");
  if (request.collections)
    for (const std::string& name : *request.collections) TRY(collection_in(context, view, name));
  // Rejects a revision (`after`) from another region or from before a restore. Revision numbers are
  // divided into ranges, and each restore moves the cluster to a higher range. A second region is
  // also created by a restore.
  //
  // last_restore() returns the start of a revision's range. The condition is therefore true if
  // `after` lies in a range that this cluster has not reached, and the cluster was ever restored or
  // paired with a region.
  if (request.after && record::last_restore(*request.after) > newest &&
      (record::last_restore(newest) != 0 || record::read_pairing(view).self != 0))
    return fail(Errc::compacted, "revision " + std::to_string(*request.after) +
                                     " comes from another region, or from before a restore");
  if (request.after && *request.after > newest && request.need.level == ReadLevel::linearizable)
    return fail(Errc::invalid_argument, "revision " + std::to_string(*request.after) +
                                            " does not exist yet. The latest revision is " +
                                            std::to_string(newest));
  if (request.after && has_expired(view, request, *request.after))
    return fail(Errc::compacted, "changes up to revision " + std::to_string(view.counters().floor) +
                                     " are no longer retained in the change feed");
  return request.after.value_or(newest);
}

// Checks where the feed starts, and then opens the stream or reads the page.
void begin(const CallPtr& call, const FeedRequest& request) {
  auto view = call->backend().view();
  if (!view) return call->refuse(view.error());
  const std::string history = history_of(*call);
  const auto after = start_of(*call->context, **view, request, history);
  Feed feed{request, call->principal, after ? *after : 0};
  if (!after) return refuse_feed(*call, feed, after.error(), **view);
  if (request.form != FeedForm::page)
    return begin_stream(call, request, *after, session_of((*view)->counters().revision));
  view->reset();  // read_page() opens its own view.
  read_page(std::make_shared<PageWait>(PageWait{
      call, std::move(feed), call->context->clock.monotonic() + request.wait.value_or(Millis{0}),
      request.need.level}));
}

// Calls begin(), but first lets the node throttle a long poll that is nearly up to date. The node
// throttles feeds only by delaying wait_revision(). A client that polls a busy node always finds
// changes, and would never get to wait. This function therefore waits for a revision that already
// exists, which ends immediately unless the node is throttling.
void begin_in_turn(const CallPtr& call, const FeedRequest& request) {
  const auto go = [call, request](const Result<record::Revision>&) {
    call->responder.post([call, request] { begin(call, request); });
  };
  const record::Revision newest = call->backend().revision();
  const record::Revision after = request.after.value_or(0);
  const bool is_long_poll = request.form == FeedForm::page && request.wait > Millis{0};
  // Only a long poll that is a few revisions behind is throttled. Any other request begins at once.
  if (!is_long_poll || after == 0 || after > newest ||
      newest - after >= std::min<record::Revision>(request.limit, feed_poll_revisions))
    return go(newest);
  call->backend().wait_revision(after - 1, call->context->clock.monotonic() + *request.wait, go);
}

void watch_changes(const CallPtr& call) {
  auto request = feed_request_of(*call);
  if (!request) return call->refuse(request.error());
  const ReadNeed need = request->need;
  await_need(call, need, [call, request = std::move(*request)](const Result<void>& ready) {
    if (!ready) return call->refuse(ready.error());
    begin_in_turn(call, request);
  });
}

}  // namespace

void add_change_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/changes", watch_changes);
}

}  // namespace mainstay::api
