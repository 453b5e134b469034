#include "runtime/api/long_read.hpp"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/api/reading.hpp"

namespace mainstay::api {

namespace {

// The maximum number of concurrent long reads. Each one delays other requests while a slice of it
// runs, and holds its result in memory.
constexpr int long_reads_max = 4;
std::atomic<int> long_reads{0};

// Counts the items of a list, one page per slice.
class ListCount final : public LongRead {
 public:
  ListCount(const Call& call, const PagedList& list) : pages_{call, list}, field_{list.field} {}

  Result<bool> advance(const record::StateReader& view) override {
    return pages_.read_next(view, [this](json::Raw) { ++total_; });
  }
  http::Response response() const override {
    return http::json_response(
        200, fmt::format(R"({{"count":{},"{}":[],"next":null}})", total_, field_));
  }

 private:
  PageReader pages_;
  const std::string field_;
  std::size_t total_ = 0;
};

// Runs one long read slice by slice, and posts each further slice to the HTTP thread's queue.
class SliceRunner : public std::enable_shared_from_this<SliceRunner> {
 public:
  SliceRunner(CallPtr call, BeginRead begin_read)
      : call_{std::move(call)}, begin_read_{std::move(begin_read)} {
    // Unless the client has set a deadline, a long read gets the longest time that a request may
    // take.
    deadline_ = call_->request.headers.count(deadline_header) != 0
                    ? call_->deadline
                    : call_->context->clock.monotonic() + Millis{limits::request_ms_max};
  }
  SliceRunner(const SliceRunner&) = delete;
  SliceRunner& operator=(const SliceRunner&) = delete;
  ~SliceRunner() { long_reads -= is_counted_ ? 1 : 0; }

  void run() {
    const auto is_ready = slice();
    if (!is_ready) return call_->refuse(is_ready.error());
    if (*is_ready) return call_->answer(response());
    call_->responder.post([self = shared_from_this()] { self->run(); });
  }

 private:
  // Runs one slice, and returns true if the result is ready. The first call creates the read.
  Result<bool> slice() {
    TRY_ASSIGN(const auto view, call_->backend().view());
    revision_ = view->counters().revision;
    if (!read_) {
      TRY_ASSIGN(read_, begin_read_(*call_, *view));
    }
    TRY_ASSIGN(const bool is_ready, read_->advance(*view));
    if (is_ready) return true;
    // A read counts towards `long_reads_max` only once it needs a second slice. The destructor
    // decrements the count again.
    if (!std::exchange(is_counted_, true) && ++long_reads > long_reads_max)
      return fail(Errc::busy, "this node is already computing four long answers. Retry shortly");
    if (call_->context->clock.monotonic() >= deadline_)
      return fail(
          Errc::deadline_exceeded,
          "the answer was not ready by the deadline. Allow up to 60 seconds, or add a filter");
    return false;
  }

  http::Response response() const {
    http::Response made = read_->response();
    // Large results are not compressed, because compression cannot be split into slices.
    made.compressible = made.body.size() <= page_bytes_max;
    made.headers.emplace_back(session_header, session_of(revision_));
    return made;
  }

  const CallPtr call_;
  const BeginRead begin_read_;
  MonotonicTime deadline_;
  LongReadPtr read_;
  record::Revision revision_ = 0;
  bool is_counted_ = false;
};

}  // namespace

Result<std::string> choice_parameter(const http::Request& request, std::string_view name,
                                     std::initializer_list<std::string_view> choices) {
  const std::string* value = request.parameter(name);
  if (value == nullptr) return std::string{};
  if (std::find(choices.begin(), choices.end(), *value) != choices.end()) return *value;
  return fail(Errc::invalid_argument,
              fmt::format("the parameter '{}' must be one of: {}", name, fmt::join(choices, ", ")));
}

void answer_in_slices(const CallPtr& call, BeginRead begin_read) {
  const auto need = need_of(call->request);
  if (!need) return call->refuse(need.error());
  when_shown(call, *need,
             [work = std::make_shared<SliceRunner>(call, std::move(begin_read))] { work->run(); });
}

PageReader::PageReader(const Call& call, PagedList list)
    : context_{call.context}, request_{call.request}, list_{std::move(list)} {
  std::erase_if(request_.query, [](const auto& one) { return one.first == "format"; });
  request_.query.emplace_back("limit", std::to_string(limits::list_records_max));
}

Result<bool> PageReader::read_next(const record::StateReader& view,
                                   const std::function<void(json::Raw item)>& visit) {
  TRY_ASSIGN(const http::Response response, list_.page(*context_, view, request_));
  const json::Raw page{response.body.view()};
  page[list_.field].items(visit);
  // The page's cursor becomes the parameter `after` of the next request. The last page has no
  // cursor.
  if (request_.query.back().first != "after") request_.query.emplace_back("after", "");
  request_.query.back().second = page["next"].text();
  return request_.query.back().second.empty();
}

void answer_whole_list(const CallPtr& call, PagedList list) {
  if (call->request.parameter("limit") != nullptr || call->request.parameter("after") != nullptr)
    return call->refuse({Errc::invalid_argument,
                         "a count or a CSV file covers the whole list. Omit 'limit' and 'after'"});
  if (const std::string* format = call->request.parameter("format");
      format != nullptr && *format == "csv")
    return call->context->application().answer_csv(call, list);
  answer_in_slices(call,
                   [paged = std::move(list)](const Call& asked,
                                             const record::StateReader&) -> Result<LongReadPtr> {
                     return LongReadPtr{std::make_unique<ListCount>(asked, paged)};
                   });
}

}  // namespace mainstay::api
