// The route POST /v1/batch. It runs many independent writes in one request, each with its own
// idempotency key and outcome.
#include <algorithm>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "runtime/api/author.hpp"
#include "runtime/api/commands.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/api/thread_backlog.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

// The total time for submitting a batch's writes. It is enough for the largest batch, unless schema
// validation is slow.
constexpr Millis batch_submit_time_max{1000};
// The longest time for which a batch submits writes before its thread serves other requests.
constexpr Millis turn_max{50};

// Parses one item of the batch. `operation` is the idempotency key to use if the item does not give
// its own in the field "operation".
Result<Write> item_of(const json::Value& item, const BodyLocation& location,
                      const Principal& principal, const std::string& operation) {
  TRY_ASSIGN(Members members, Members::of(item, location));
  Write write;
  TRY(add_conditions(write, members.take("conditions"), location.at("conditions"), principal));
  TRY_ASSIGN(auto given, members.optional_text("operation"));
  TRY(add_operation(write, members, principal));
  TRY(members.finish());
  // add_operation() has stored the item's JSON pointer within the batch, such as "/operations/3".
  // It is replaced by the root pointer "", because each write reports its errors separately.
  write.actions = {""};
  // The request hash, which recognizes a retry, covers the item without its idempotency key.
  json::Value rest = item;
  rest.erase("operation");
  write.command.request_hash = request_hash({"batch", json::to_text(rest)});
  if (given) TRY(location.at("operation").check(check_operation_name(*given)));
  write.command.operation = given.value_or(operation);
  TRY(location.check(record::validate(write.command)));
  return write;
}

// Parses all items. `operation` is the batch's idempotency key, and item i gets the default key
// "OPERATION/i". On an error in the body, `wrong_at` receives its JSON pointer.
Result<std::vector<Write>> writes_of(const Call& call, const std::string& operation,
                                     std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY_ASSIGN(const json::Value body, envelope_of(call.request));
  const BodyLocation location{wrong_at};
  TRY_ASSIGN(Members members, Members::of(body, location));
  TRY_ASSIGN(const json::Array* items, members.array("operations", limits::batch_operations_max));
  TRY(members.finish());
  TRY_ASSIGN(const Bytes caller, author_of(call));
  const Bytes author = stored_author(call, caller);
  std::vector<Write> writes;
  std::set<std::string> ids;
  for (std::size_t i = 0; i < items->size(); ++i) {
    TRY_ASSIGN(Write write, item_of((*items)[i], location.at("operations").at(i), call.principal,
                                    operation + "/" + std::to_string(i)));
    if (!ids.insert(write.command.operation).second)
      return location.at("operations")
          .at(i)
          .wrong("uses the same idempotency key as an earlier operation in this batch: " +
                 write.command.operation);
    write.command.author = author;
    writes.push_back(std::move(write));
  }
  return writes;
}

std::string outcome_json(const Write& write, const Result<record::Outcome>& outcome,
                         const std::string& instance) {
  const std::string& operation = write.command.operation;
  std::string text = "{\"operation\":" + json_string(operation);
  if (!outcome || outcome->refused) {
    const http::Response problem = outcome ? refusal_response(*outcome, operation, instance, "")
                                           : failure_response(outcome.error(), operation, instance);
    return text + ",\"status\":" + std::to_string(problem.status) +
           ",\"problem\":" + std::string{problem.body.view()} + "}";
  }
  const record::ActionResult result =
      outcome->results.empty() ? record::ActionResult{} : outcome->results.front();
  const bool created = result.created && result.changed;
  return text + ",\"status\":" + (created ? "201" : "200") +
         ",\"version\":" + std::to_string(result.version) +
         ",\"revision\":" + std::to_string(outcome->revision) +
         ",\"created\":" + (created ? "true" : "false") +
         ",\"changed\":" + (result.changed ? "true" : "false") + "}";
}

// Submits the writes of a batch and collects their outcomes, which may arrive on any thread. After
// the last outcome, the response is written on the request's own thread.
class Batch : public std::enable_shared_from_this<Batch> {
 public:
  Batch(CallPtr call, std::string operation, std::vector<Write> writes)
      : call_{std::move(call)},
        operation_{std::move(operation)},
        writes_{std::move(writes)},
        outcomes_(writes_.size()),
        left_{writes_.size()} {}

  // Submits the writes from index `next` on. After `turn_max`, it posts the rest as a further call,
  // so that the thread can serve other requests. `left` is the remaining time for submitting, and
  // writes that do not fit into it fail with busy.
  void submit_from(std::size_t next, Millis left) {
    const sys::Clock& clock = call_->context->clock;
    const WriteSize size = write_size_of(*call_);
    const MonotonicTime begin = clock.monotonic();
    for (; next < writes_.size() && clock.monotonic() < begin + std::min(left, turn_max); ++next)
      call_->backend().submit_for_client(
          size, writes_[next].command, call_->deadline,
          [batch = shared_from_this(), next](Result<record::Outcome> outcome) {
            batch->done(next, std::move(outcome));
          });
    if (next == writes_.size()) return;
    left -= std::chrono::duration_cast<Millis>(clock.monotonic() - begin);
    if (left > Millis{0})
      return call_->responder.post(
          [batch = shared_from_this(), next, left] { batch->submit_from(next, left); });
    for (; next < writes_.size(); ++next)
      done(next, fail(Errc::busy,
                      "this write was not run because the batch reached its time limit. Slow "
                      "schema validation can cause this. Send this write again"));
  }

 private:
  // Stores the outcome of one write. The last outcome triggers the response.
  void done(std::size_t position, Result<record::Outcome> outcome) {
    {
      const std::lock_guard lock{mutex_};
      outcomes_[position] = std::move(outcome);
      if (--left_ != 0) return;
    }
    // A cluster that is low on disk space also rejects retries of writes that it has already
    // applied. After such a rejection, answer() gets a view in which it looks up the original
    // outcomes.
    const bool any_full = std::any_of(outcomes_.begin(), outcomes_.end(),
                                      [](const auto& one) { return refused_for_space(*one); });
    check_for_duplicates(
        call_, any_full,
        [batch = shared_from_this()](const record::StateReader* view) { batch->answer(view); });
  }

  void answer(const record::StateReader* view) {
    std::string body = "{\"outcomes\":[";
    record::Revision revision = 0;
    for (std::size_t i = 0; i < writes_.size(); ++i) {
      const Result<record::Outcome> outcome =
          as_the_first_time(view, writes_[i].command, std::move(*outcomes_[i]));
      if (i > 0) body += ',';
      body += outcome_json(writes_[i], outcome, call_->instance());
      if (outcome) revision = std::max(revision, revision_seen(*call_, *outcome));
    }
    http::Response response = http::json_response(200, body + "]}");
    response.headers.emplace_back(operation_header, operation_);
    if (revision != 0) response.headers.emplace_back(session_header, session_of(revision));
    add_leader_headers(*call_, response);
    call_->answer(std::move(response));
  }

  const CallPtr call_;
  const std::string operation_;
  const std::vector<Write> writes_;
  std::mutex mutex_;
  std::vector<std::optional<Result<record::Outcome>>> outcomes_;
  // The number of writes that have no outcome yet.
  std::size_t left_;
};

void run_batch(const CallPtr& call) {
  std::string wrong_at;
  auto operation = operation_for(*call);
  if (!operation) return call->refuse(operation.error());
  auto writes = writes_of(*call, *operation, wrong_at);
  if (!writes) return call->refuse(writes.error(), {}, wrong_at);
  const auto batch = std::make_shared<Batch>(call, *operation, std::move(*writes));
  batch->submit_from(0, batch_submit_time_max);
}

}  // namespace

void add_batch_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/batch",
             [](const CallPtr& call) { run_unless_overloaded(call, run_batch); });
}

}  // namespace mainstay::api
