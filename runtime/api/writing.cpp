#include "runtime/api/writing.hpp"

#include <array>

#include "runtime/api/author.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/api/thread_backlog.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/stored_outcome.hpp"

namespace mainstay::api {

namespace {

bool is_for_other_region(const Result<record::Outcome>& outcome) {
  return outcome && outcome->refused == Errc::wrong_region;
}

// If an action was rejected with wrong_region, returns the name of the region that may write its
// collection (the holder of its home). Otherwise, returns "".
std::string holder_for(const record::StateReader* view, const record::Command& command,
                       const Result<record::Outcome>& outcome) {
  if (view == nullptr || !is_for_other_region(outcome) || outcome->part != record::Part::action ||
      outcome->position >= command.actions.size())
    return {};
  const record::Pairing pairing = record::read_pairing(*view);
  if (!pairing.is_paired()) return {};
  const std::string& collection = command.actions[outcome->position].collection;
  const record::RegionNumber holder = record::home_of(record::read_homes(*view), collection).holder;
  // This region is the collection's home, but the other region has been unreachable and may have
  // taken over. The region that may write is then unknown.
  if (holder == pairing.self && pairing.is_peer_silent(view->counters().stamp.millis)) return {};
  return pairing.name_of(holder);
}

// Builds the response for the outcome. `holder` is the result of holder_for(). If it is not empty,
// the problem document names that region, so that the client can retry there.
http::Response response_of(const Call& call, const Write& write,
                           const Result<record::Outcome>& outcome, const Render& render,
                           const std::string& holder) {
  const std::string& operation = write.command.operation;
  if (!outcome) return failure_response(outcome.error(), operation, call.instance());
  http::Response response =
      outcome->refused
          ? refusal_response(*outcome, operation, call.instance(), pointer_of(write, *outcome))
          : render(*outcome, operation);
  if (!holder.empty())
    response = http::problem(Error{Errc::wrong_region, outcome->detail},
                             {call.instance(),
                              operation,
                              pointer_of(write, *outcome),
                              {{"holder", json_string(holder)}}});
  response.headers.emplace_back(operation_header, operation);
  if (outcome->replayed) response.headers.emplace_back(replayed_header, "true");
  if (const record::Revision seen = revision_seen(call, *outcome); seen != 0)
    response.headers.emplace_back(session_header, session_of(seen));
  add_leader_headers(call, response);
  return response;
}

}  // namespace

WriteSize write_size_of(const Call& call) {
  const std::size_t small_bytes_max = (call.request.path() == "/v1/batch" ? 1 : 16) * limits::kib;
  return call.request.body.size() > small_bytes_max ? WriteSize::bulk : WriteSize::small;
}

bool reject_if_overloaded(const Call& call) {
  const auto admitted = call.backend().admit_write(write_size_of(call));
  if (!admitted) call.refuse(admitted.error(), operation_for(call).value_or(""));
  return !admitted;
}

// Calls the handler, or rejects the request if the cluster or this thread is overloaded. A bulk
// request is first posted to the end of the thread's queue. The time that it waits there measures
// the thread's backlog.
void run_unless_overloaded(const CallPtr& call, Handler handler) {
  if (reject_if_overloaded(*call)) return;
  if (write_size_of(*call) == WriteSize::small) return handler(call);
  call->responder.post([call, handler, queued = call->context->clock.monotonic()] {
    thread_local ThreadBacklog backlog;
    if (backlog.is_excess(queued, call->context->clock.monotonic()))
      call->refuse(call->backend().reject_write(), operation_for(*call).value_or(""));
    else if (!reject_if_overloaded(*call))
      handler(call);
  });
}

void add_leader_headers(const Call& call, http::Response& response) {
  const std::string_view path = call.request.path();
  if (!path.starts_with("/v1/collections/") && path != "/v1/transactions" && path != "/v1/batch")
    return;
  const cluster::Standing standing = call.backend().standing();
  if (!standing.leader) return;
  response.headers.emplace_back("Mainstay-Node", to_string(standing.self));
  response.headers.emplace_back("Mainstay-Leader", to_string(standing.leader));
}

record::Revision revision_seen(const Call& call, const record::Outcome& outcome) {
  return outcome.revision != 0 ? outcome.revision : call.backend().revision();
}

std::string pointer_of(const Write& write, const record::Outcome& outcome) {
  const std::vector<std::string>* list = nullptr;
  if (outcome.part == record::Part::check) list = &write.checks;
  if (outcome.part == record::Part::balance) list = &write.balances;
  if (outcome.part == record::Part::action) list = &write.actions;
  return list != nullptr && outcome.position < list->size() ? (*list)[outcome.position]
                                                            : std::string{};
}

Result<void> check_writable(const std::string& collection) {
  const record::InternalCollection* internal = record::find_internal(collection);
  if (internal == nullptr) return {};
  // The hints are in the order of InternalCollection::Owner.
  constexpr std::array routes{"another name, or /v1/adapters to manage the integration hub",
                              "PUT /v1/collections/NAME, /v1/tokens or /v1/cluster",
                              "/v1/region or /v1/conflicts",
                              "/v1/upgrade",
                              "/v1/backups",
                              "/v1/services",
                              "/v1/adapters",
                              "/v1/actors"};
  return fail(Errc::forbidden, "collection '" + collection +
                                   "' cannot be written directly, because names that start with "
                                   "'_' or 'hub-' are reserved. Use " +
                                   routes.at(static_cast<std::size_t>(internal->owner)));
}

Result<std::string> operation_for(const Call& call) {
  TRY_ASSIGN(auto operation, operation_of(call.request));
  return operation ? std::move(*operation) : call.backend().make_operation_id();
}

bool refused_for_space(const Result<record::Outcome>& outcome) {
  return !outcome && outcome.error().code == Errc::storage_full;
}

void check_for_duplicates(const CallPtr& call, bool needs_view,
                          std::function<void(const record::StateReader*)> then) {
  if (!needs_view) {
    call->responder.resume([then = std::move(then)] { then(nullptr); });
    return;
  }
  call->backend().read_barrier(
      {ReadLevel::linearizable, 0}, call->deadline,
      [call, then = std::move(then)](const Result<void>& ready) {
        call->responder.post([call, then, is_ready = ready.has_value()] {
          const auto view = is_ready ? call->backend().view()
                                     : Result<std::shared_ptr<const record::StateReader>>{nullptr};
          then(view ? view->get() : nullptr);
        });
      });
}

Result<record::Outcome> as_the_first_time(const record::StateReader* view,
                                          const record::Command& command,
                                          Result<record::Outcome> outcome) {
  if (view == nullptr || !refused_for_space(outcome)) return outcome;
  const auto known = view->find_operation(command.operation);
  if (!known || known->request_hash != command.request_hash) return outcome;
  record::Outcome first = record::answered_form(known->outcome);
  first.replayed = true;
  return first;
}

void submit(const CallPtr& call, Write write, Render render) {
  submit(call, std::move(write), std::move(render),
         [](const Result<record::Outcome>&, const std::string&,
            const std::function<void()>& answer) { answer(); });
}

// A write runs through these steps:
//
//   1. The command is validated, gets its author, and is submitted to the backend (the node).
//   2. `done` receives the outcome. It gets a view if the write was rejected for lack of space
//      or because another region must take it.
//   3. as_the_first_time() replaces the rejection of a retry with the first attempt's outcome.
//   4. `afterwards` sees the outcome, and then response_of() builds the response.
void submit(const CallPtr& call, Write write, Render render, Afterwards afterwards) {
  if (auto valid = record::validate(write.command); !valid) {
    call->refuse(valid.error());
    return;
  }
  auto author = author_of(*call);
  if (!author) return call->refuse(author.error());
  record::Command command = write.command;
  command.author = *std::move(author);
  // The callbacks share this data, which must live until the response is sent.
  struct Submission {
    Write write;
    Render render;
    Afterwards afterwards;
  };
  const auto kept = std::make_shared<const Submission>(
      Submission{std::move(write), std::move(render), std::move(afterwards)});
  std::function<void(Result<record::Outcome>)> done = [call,
                                                       kept](Result<record::Outcome> outcome) {
    const auto result = std::make_shared<Result<record::Outcome>>(std::move(outcome));
    // The response is built on the request's thread, to keep that work off the thread that reports
    // the outcome. After a rejection with wrong_region, a view is requested too, for holder_for().
    check_for_duplicates(
        call, refused_for_space(*result) || is_for_other_region(*result),
        [call, kept, result](const record::StateReader* view) {
          *result = as_the_first_time(view, kept->write.command, std::move(*result));
          kept->afterwards(
              *result, kept->write.command.operation,
              [call, kept, result, holder = holder_for(view, kept->write.command, *result)] {
                call->answer(response_of(*call, kept->write, *result, kept->render, holder));
              });
        });
  };
  const WriteSize size = write_size_of(*call);
  // The fast path submits without blocking. A person's write cannot take it, because
  // stored_author() may have to read from the disk.
  if (size == WriteSize::small && !call->principal.is_person &&
      call->backend().submit_briefly(command, call->deadline, done))
    return;
  call->responder.post([call, size, command = std::move(command),
                        done = std::move(done)]() mutable {
    command.author = stored_author(*call, command.author);
    call->backend().submit_for_client(size, std::move(command), call->deadline, std::move(done));
  });
}

}  // namespace mainstay::api
