#include "runtime/api/long_read.hpp"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/api/reading.hpp"
#include "runtime/base/json_raw.hpp"
#include "runtime/integration/api/flows.hpp"

namespace mainstay::api {

namespace {

// The maximum number of concurrent long reads. Each one delays other requests while a slice of it
// runs, and holds its result in memory.
constexpr int long_reads_max = 4;
std::atomic<int> long_reads{0};

// A query that reads every page of a list route, one page per slice. It counts the items, and
// collects them as rows if the client wants CSV.
class WholeList final : public answers::Question {
 public:
  WholeList(answers::Asker who, http::Request request, PagedList list)
      : Question{std::move(who)}, request_{std::move(request)}, list_{std::move(list)} {
    std::erase_if(request_.query, [](const auto& one) { return one.first == "format"; });
    request_.query.emplace_back("limit", std::to_string(limits::list_records_max));
    set_columns(list_.columns);
    then([this] { return take_page(); });
  }

  std::string body() const override {
    return asker().wants_csv
               ? Question::body()
               : fmt::format(R"({{"count":{},"{}":[],"next":null}})", total_, list_.field);
  }

 private:
  // Reads one page, and returns true if it was the last page.
  bool take_page() {
    const auto response = list_.page(view(), request_);
    if (!response) {
      give_up(response.error());
      return true;
    }
    // Spending the slice's whole budget ends the slice after this page.
    spend(answers::slice_cost);
    const answers::Raw page{response->body.view()};
    page[list_.field].items([this](answers::Raw item) {
      ++total_;
      if (!asker().wants_csv) return;
      // Each field is parsed separately. A record may already be nested as deeply as the parser
      // allows, so the enclosing item could exceed that limit.
      json::Value row = json::Value::object();
      item.fields([&row](std::string_view name, answers::Raw value) {
        row.set(std::string{name},
                json::parse(value.source()).value_or(answers::string_value(value.source())));
      });
      add_row(row);
    });
    // The page's cursor becomes the parameter `after` of the next request. The last page has no
    // cursor.
    if (request_.query.back().first != "after") request_.query.emplace_back("after", "");
    request_.query.back().second = page["next"].text();
    return request_.query.back().second.empty();
  }

  http::Request request_;
  const PagedList list_;
  std::size_t total_ = 0;
};

// Runs one query slice by slice, and posts each further slice to the HTTP thread's queue.
class LongRead : public std::enable_shared_from_this<LongRead> {
 public:
  LongRead(CallPtr call, Pose pose) : call_{std::move(call)}, pose_{std::move(pose)} {
    // Unless the client has set a deadline, a long read gets the longest time that a request may
    // take.
    deadline_ = call_->request.headers.count(deadline_header) != 0
                    ? call_->deadline
                    : call_->context->clock.monotonic() + Millis{limits::request_ms_max};
  }
  LongRead(const LongRead&) = delete;
  LongRead& operator=(const LongRead&) = delete;
  ~LongRead() { long_reads -= is_counted_ ? 1 : 0; }

  void run() {
    const auto is_ready = slice();
    if (!is_ready) return call_->refuse(is_ready.error());
    if (*is_ready) return call_->answer(response());
    call_->responder.post([self = shared_from_this()] { self->run(); });
  }

 private:
  // Runs one slice, and returns true if the result is ready. The first call creates the query.
  Result<bool> slice() {
    TRY_ASSIGN(const auto view, call_->backend().view());
    revision_ = view->counters().revision;
    if (!question_) {
      TRY_ASSIGN(const std::string format,
                 choice_parameter(call_->request, "format", {"json", "csv"}));
      TRY_ASSIGN(const std::string names,
                 choice_parameter(call_->request, "names", {"true", "false"}));
      const auto may_see = [this](std::string_view name) { return call_->principal.may_see(name); };
      TRY_ASSIGN(question_,
                 pose_(*call_, *view,
                       {may_see, format == "csv", names == "true", call_->context->clock.wall(),
                        adapter_definitions(*call_->context)}));
    }
    TRY_ASSIGN(const bool is_ready, question_->advance(*view));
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
    http::Response made = http::json_response(200, question_->body());
    // Large results are not compressed, because compression cannot be split into slices.
    made.compressible = made.body.size() <= page_bytes_max;
    made.headers.emplace_back(session_header, session_of(revision_));
    if (question_->asker().wants_csv) {
      made.content_type = "text/csv; charset=utf-8";
      made.headers.emplace_back("Mainstay-Complete", question_->is_complete() ? "true" : "false");
    }
    return made;
  }

  const CallPtr call_;
  const Pose pose_;
  MonotonicTime deadline_;
  answers::QuestionPtr question_;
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

void answer_question(const CallPtr& call, Pose pose) {
  const auto need = need_of(call->request);
  if (!need) return call->refuse(need.error());
  when_shown(call, *need,
             [work = std::make_shared<LongRead>(call, std::move(pose))] { work->run(); });
}

void answer_whole_list(const CallPtr& call, PagedList list) {
  if (call->request.parameter("limit") != nullptr || call->request.parameter("after") != nullptr)
    return call->refuse({Errc::invalid_argument,
                         "a count or a CSV file covers the whole list. Omit 'limit' and 'after'"});
  answer_question(call, [paged = std::move(list)](const Call& asked, const record::StateReader&,
                                                  answers::Asker asker) {
    return answers::QuestionPtr{
        std::make_shared<WholeList>(std::move(asker), asked.request, paged)};
  });
}

}  // namespace mainstay::api
