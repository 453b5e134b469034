// The routes that look up the outcome of a write by its idempotency key, and that fence a key. The
// code calls that key the "operation" or its `id`. Fencing guarantees that a write that has not
// been applied yet never will be, which makes its outcome certain.
//
// The cluster stores one row per key (record::Operation), with the outcome of the write or the
// fence. Keys have no owner, so two clients may use the same key. A token that is restricted to
// some collections therefore sets a "limited" fence, which blocks only the writes within its
// "scope". A scope is a list of patterns for collections and actor methods, and an empty scope
// means no limit.
#include <algorithm>
#include <charconv>

#include "runtime/api/audit.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/expired_changes.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/stored_outcome.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

using http::Response;

// Returns true if the caller may see the outcome's details. The row does not say who sent the
// write, and the write may have affected collections that the caller cannot read. For a committed
// write, the commit lists these collections. For a rejected write they are unknown, so only a token
// that may read all collections gets the details.
bool may_see_whole(const Principal& principal, const record::StateReader& view,
                   const record::Outcome& outcome) {
  if (principal.covers_reading("*")) return true;
  // The revision is 0 if the write committed nothing. Otherwise, the scan visits only its commit.
  if (outcome.revision == 0) return false;
  bool may = false;
  view.scan_commits(outcome.revision - 1, [&](const record::Commit& commit) {
    may = commit.revision == outcome.revision &&
          std::all_of(commit.changes.begin(), commit.changes.end(),
                      [&](const auto& change) { return principal.may_see(change.collection); });
    return false;
  });
  return may;
}

std::uint64_t time_of_operation(const record::StateReader& view, const record::Operation& row) {
  if (row.outcome.revision == 0) return row.recorded_millis;
  return record::read_time_state(view).time_of(row.outcome.revision, row.recorded_millis);
}

// Returns the patterns of all collections that the token could have written, and of all actor
// methods that it could have called. The result is empty for an unrestricted token.
record::FenceScope fence_scope_of(const Principal& principal) {
  if (!principal.collections) return {};
  const bool only_calls = principal.role == Role::reader && !principal.calls.empty();
  record::FenceScope scope = principal.calls;
  if (only_calls) return scope;
  if (principal.covers("*")) return {};
  for (const auto* grants : {&*principal.collections, &principal.write, &principal.operate})
    scope.insert(scope.end(), grants->begin(), grants->end());
  // The scope also has the internal collections that the token's role can change through other
  // routes, such as by resolving a conflict or retrying an actor's dead letter.
  scope.emplace_back(record::system_collection::conflicts);
  if (principal.role == Role::admin) scope.emplace_back(record::system_collection::tokens);
  if (principal.need(Role::operating)) {
    scope.emplace_back(record::system_collection::regions);
    for (const auto* grants : {&*principal.collections, &principal.operate})
      for (const std::string& grant : *grants) scope.push_back(cluster::mail::collection_of(grant));
    if (principal.covers(cluster::dead_letters::collection))
      scope.push_back(cluster::mail::collection_of("*"));
  }
  return scope;
}

// Looks up the idempotency key among the calls to durable actors. Each kind of actor stores its
// messages and their results ("receipts") in its own "mail" collection. One key may have reached
// several actors. A call that took effect is then preferred to a rejected one.
std::optional<record::Operation> find_call_of(const Principal& principal,
                                              const record::StateReader& view,
                                              const std::string& id) {
  namespace mail = cluster::mail;
  std::optional<record::Operation> found;
  for (const std::string& kind : mail::stored_kinds(view))
    view.scan_records(mail::collection_of(kind), mail::call_name("", id), "",
                      [&](std::string_view, const record::Record& stored) {
                        if (found && !found->outcome.refused) return false;
                        const mail::Row row = mail::row_of({}, stored.value.view());
                        if (stored.tombstone ||
                            !(principal.may_see(kind) || principal.has_call(kind, row.method)))
                          return true;
                        found = record::Operation{{}, {}, stored.stamp.millis};
                        found->outcome.revision = stored.revision;
                        if (row.error && row.is(mail::Lane::receipt)) {
                          found->outcome.refused = row.error->code;
                          found->outcome.detail = row.error->message;
                        }
                        return true;
                      });
  return found;
}

// Returns true if the row belongs to a write that no token with this scope could have sent.
bool is_outside_scope(const record::FenceScope& scope, const record::StateReader& view,
                      const record::Operation& row) {
  bool is_outside = false;
  if (!scope.empty() && row.outcome.revision != 0)
    view.scan_commits(row.outcome.revision - 1, [&](const record::Commit& commit) {
      is_outside = !record::covers_writes(scope, commit.changes);
      return false;
    });
  return is_outside;
}

// Returns the outcome of this caller's request with the idempotency key `id`, or nullopt if there
// is none. It takes the first of these that applies:
//
//   1. A committed write within the caller's scope.
//   2. A call to an actor.
//   3. A rejection, or a fence without a limit.
//   4. Limited fences that together cover the caller's whole scope.
//   5. A committed write outside that scope (`is_foreign`), which another client has sent.
std::optional<record::Operation> operation_for_caller(const Principal& principal,
                                                      const record::StateReader& view,
                                                      const std::string& id) {
  if (id.size() > limits::operation_id_bytes_max) return std::nullopt;
  auto row = view.find_operation(id);
  const record::FenceScope own = fence_scope_of(principal);
  const bool is_foreign = row && is_outside_scope(own, view, *row);
  // Case 1: a committed write within the caller's scope.
  if (row && !row->outcome.refused && !is_foreign) return row;
  // Case 2: a call to an actor.
  if (auto called = find_call_of(principal, view, id)) return called;
  // Case 3: a rejection, or a fence that is not limited to some collections. If there is no row,
  // this returns nullopt.
  if (!row || !(is_foreign || record::is_limited_fence(*row))) return row;
  // Cases 4 and 5: the row is a fence that is limited to some collections, or another client's
  // write. If the fences on this key cover the caller's whole scope, the key is reported as fenced.
  // Otherwise, the result is the other client's write, or nullopt if there is none.
  const record::FenceScope fenced = record::fenced_scope(view, id);
  const auto is_fenced = [&fenced](const std::string& pattern) {
    return record::fits_any(fenced, pattern);
  };
  if (own.empty() || !std::ranges::all_of(own, is_fenced)) return is_foreign ? row : std::nullopt;
  row->outcome = {};
  row->outcome.refused = Errc::operation_fenced;
  return row;
}

// Returns the Unix time in milliseconds that an idempotency key holds, or 0 if it holds none. In
// the forms below, 'T' is a hexadecimal digit of the time, and 'x' is any hexadecimal digit. They
// are the beginnings of a UUID of version 7, and of the keys that Mainstay's own programs generate.
std::uint64_t time_in_operation(std::string_view id) {
  constexpr std::string_view forms[] = {
      "TTTTTTTT-TTTT-7xxx-xxxx-xxxxxxxxxxxx",     "~tTTTTTTTTTTTTxxxxxxxxxxxxxxxxxxxx",
      "tool-TTTTTTTTTTTTxxxxxxxxxxxxxxxxxxxx",    "py-TTTTTTTTTTTTxxxxxxxxxxxxxxxxxxxx",
      "java-TTTTTTTTTTTTxxxxxxxxxxxxxxxxxxxx",    "net-TTTTTTTTTTTTxxxxxxxxxxxxxxxxxxxx",
      "TTTTTTTTTTTT-xxxxxxxxxxxxxxxxxxxx-console"};
  for (const std::string_view form : forms) {
    std::uint64_t millis = 0;
    const auto fits = [&millis](char wanted, const char& found) {
      if (wanted != 'T' && wanted != 'x') return wanted == found;
      unsigned digit = 0;
      if (std::from_chars(&found, &found + 1, digit, 16).ec != std::errc{}) return false;
      if (wanted == 'T') millis = millis * 16 + digit;
      return true;
    };
    if (std::ranges::mismatch(form, id, fits).in1 == form.end()) return millis;
  }
  return 0;
}

// Fails unless the fence proves that the write never happened. Outcomes expire after the retention
// window, so an old write may have been applied and forgotten before the fence. That is ruled out
// if no outcome has expired yet, or if the key's time is later than that of all expired ones.
Result<void> check_fence_in_time(const record::StateReader& view, std::string_view id,
                                 const record::Outcome& outcome) {
  if (outcome.refused != Errc::operation_fenced) return {};
  const std::uint64_t expired_until = record::expired_until_millis(view);
  if (expired_until == 0 || time_in_operation(id) > expired_until) return {};
  return fail(Errc::conflict,
              "the outcome is unknown. The write is fenced from now on, but the outcomes until " +
                  time_text(expired_until) +
                  " have expired, and the key does not prove that the write is newer. If you first "
                  "sent it after that time, it was not applied. Otherwise, read the records before "
                  "you write again");
}

// Returns the response whose body is the JSON text `object`. With paired regions, a rejected or
// fenced write gets the field "only_in_region", because the other region may still apply it.
Response operation_response(const record::StateReader& view, const record::Outcome& outcome,
                            std::string object) {
  if (const record::Pairing pairing = record::read_pairing(view);
      pairing.is_paired() && outcome.refused)
    object.insert(object.size() - 1, ",\"only_in_region\":" + json_string(pairing.self_name));
  return http::json_response(200, std::move(object));
}

// Responds with the outcome of the write that has the idempotency key in the path. The read is
// always linearizable. A write that is not found has therefore not been applied, although a copy of
// the request may still be in transit.
void read_operation(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  read(call, {ReadLevel::linearizable, 0},
       [call,
        id = call->request.captures.at(0)](const record::StateReader& view) -> Result<Response> {
         const auto operation = operation_for_caller(call->principal, view, id);
         if (operation) TRY(check_fence_in_time(view, id, operation->outcome));
         if (operation)
           return operation_response(
               view, operation->outcome,
               operation_json(id, record::answered_form(operation->outcome),
                              time_of_operation(view, *operation),
                              may_see_whole(call->principal, view, operation->outcome)));
         return fail(Errc::not_found,
                     "no operation with this idempotency key was found. Either the operation has "
                     "not been applied, or it is older than the retention window (48 hours by "
                     "default). To make sure that it is not "
                     "applied later, cancel it with POST /v1/operations/KEY/fence, where KEY is "
                     "the idempotency key");
       });
}

// Responds to a fence request. `outcome` is the result of the fence command. It is replaced if the
// key has a more specific outcome for this caller, such as that of a call to an actor.
void answer_fence(const CallPtr& call, const std::string& id, record::Outcome outcome) {
  const auto view = call->backend().view();
  if (!view) return call->refuse(view.error(), id);
  if (const auto known = operation_for_caller(call->principal, **view, id))
    outcome = record::answered_form(known->outcome);
  const bool whole = call->principal.covers_reading("*");
  Response response = operation_response(**view, outcome, operation_json(id, outcome, 0, whole));
  response.headers.emplace_back(session_header, session_of(call->backend().revision()));
  if (const auto timely = check_fence_in_time(**view, id, outcome); !timely)
    call->refuse(timely.error(), id);
  else
    call->answer(std::move(response));
  // An idempotency key has no owner, so a restricted token may have cancelled another client's
  // write. That is recorded in the audit log.
  if (outcome.refused == Errc::operation_fenced && !call->principal.covers("*"))
    write_audit(call, {"fence operation", id, "done", id}, [] {});
}

void fence_operation(const CallPtr& call) {
  const auto checked = [&]() -> Result<void> {
    TRY(check_query(call->request, {}));
    return check_no_body(call->request);
  }();
  if (!checked) return call->refuse(checked.error());
  record::Command command =
      record::fence_command(call->request.captures.at(0), fence_scope_of(call->principal));
  if (auto named = check_operation_name(command.operation); !named)
    return call->refuse(named.error());
  if (auto valid = record::validate(command); !valid) return call->refuse(valid.error());
  const std::string id = command.operation;
  // A rejection in the outcome is a normal result here. It is either the original operation's
  // rejection, or the fence itself.
  call->backend().submit(std::move(command), call->deadline,
                         [call, id](const Result<record::Outcome>& result) {
                           call->responder.post([call, id, outcome = result] {
                             if (!outcome) return call->refuse(outcome.error(), id);
                             answer_fence(call, id, *outcome);
                           });
                         });
}

}  // namespace

void add_operation_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/operations/{operation}", read_operation);
  routes.add(http::Method::post, "/v1/operations/{operation}/fence", fence_operation);
}

}  // namespace mainstay::api
