// The routes for durable actors. They call an actor, send it an asynchronous message, and show its
// state and the status of a call.
//
// The actors of one kind are divided into shards, and each shard is executed by a "runner" on one
// node. `call` is the HTTP request, whereas `frame` is the actor call that is sent to the runner.
// "Mail" means an actor's stored messages, timers, call results ("receipts") and dead letters. A
// mail::Row is one of these, and its "lane" tells which.
//
// A call goes from call_actor() to route_actor_call(), and actor_response() converts the runner's
// reply. If no runner takes the call, it is stored for later (only an asynchronous call to a
// stopped kind), rejected with the reason, or sent once more with a wait for a runner. when_shown()
// and read_asked() wait until this node's data meets a consistency level.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/api/author.hpp"
#include "runtime/api/context.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/writing.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

namespace mail = cluster::mail;

constexpr std::size_t actor_rows_shown_max = 100;

struct ActorRequest {
  std::string kind, key;
  ReadNeed need = {};
  std::string operation = {};
};

// Parses and checks the actor's kind and key in the request's path. A client can also put "-" in
// the path in place of the key, and send the key as the query parameter `key`.
Result<ActorRequest> actor_of(const http::Request& request) {
  ActorRequest actor{request.captures.at(0), request.captures.at(1)};
  if (const std::string* key = request.parameter("key")) {
    if (actor.key != "-")
      return fail(Errc::invalid_argument,
                  "the parameter 'key' requires '-' as the key in the path");
    actor.key = *key;
  }
  TRY(mail::check_kind(actor.kind));
  TRY(mail::check_key(actor.key));
  return actor;
}

Result<void> check_call_id(const std::string& id) {
  if (!id.empty() && id.size() <= limits::operation_id_bytes_max &&
      std::ranges::all_of(id, [](char c) { return c >= ' ' && c <= '~'; }))
    return {};
  return fail(Errc::invalid_argument,
              "the idempotency key must have 1 to 128 printable ASCII characters");
}

Failure unknown_actor_kind(const std::string& kind) {
  return fail(
      Errc::not_found,
      fmt::format("there is no actor kind '{}'. Install it with `mainstay actor deploy`, or "
                  "check `mainstay actor list`",
                  kind));
}

// The status of the shard that hosts one actor, as published by the nodes.
struct ActorShard {
  std::uint32_t shards = 0;  // The kind's number of shards, or 0 if no node defines the kind.
  placement::Placement placed;
  // `mistake` is an error in the kind's definition. `detail` is a problem that a node reports for
  // it.
  std::string mistake, detail;
};

ActorShard actor_shard(const record::StateReader& view, const std::string& kind,
                       const std::string& key) {
  const placement::Tables& tables = placement::services;
  ActorShard found;
  // Each node publishes the kinds that it defines in a row. The row of a failed node may have an
  // outdated number of shards, so the number from the node that hosts the first shard is preferred.
  const auto first = record::find_value(view, tables.placed, kind);
  record::scan_rows(view, tables.nodes, "", [&](std::string_view, const json::Value& row) {
    const placement::Node node = placement::node_of(tables, row).value_or(placement::Node{});
    if (node.mistakes.contains(kind)) found.mistake = node.mistakes.at(kind);
    for (const placement::Candidate& one : node.candidates) {
      if (one.kind != placement::actor_kind || placement::definition_name(one.name) != kind)
        continue;
      if (found.shards == 0 || (first && node.node == json::number_at(*first, "node")))
        found.shards = placement::shard_count(node, kind);
      if (!one.detail.empty()) found.detail = one.detail;
    }
    return true;
  });
  found.placed.name = placement::shard_name(kind, mail::slot_of(key) % std::max(found.shards, 1U));
  if (const auto row = record::find_value(view, tables.placed, found.placed.name))
    found.placed = placement::placement_of(tables, *row).value_or(found.placed);
  return found;
}

// Returns true if the actor kind has run before, but is stopped until an operator resumes or
// repairs it.
bool is_actor_stopped(const Call& call, const wire::ActorCall& frame) {
  const auto shown = call.backend().view();
  if (!shown) return false;
  const record::StateReader& view = **shown;
  if (placement::region_role(view).is_standby ||
      !view.find_collection(mail::collection_of(frame.kind)))
    return false;
  const ActorShard shard = actor_shard(view, frame.kind, frame.key);
  return shard.shards == 0 ? !shard.mistake.empty() : shard.placed.paused || !shard.detail.empty();
}

// Explains why no runner (the executor of the actor's shard) has accepted a call. Returns an error
// with the reason, or success if waiting for a runner may help. `has_waited` is true if the call
// has already waited for one.
Result<void> check_actor_runs(const Call& call, const wire::ActorCall& frame, bool has_waited) {
  TRY_ASSIGN(const auto view, call.backend().view());
  if (const auto role = placement::region_role(*view); role.is_standby)
    return fail(Errc::wrong_region, "actors run only in the primary region '" + role.primary + "'");
  const ActorShard shard = actor_shard(*view, frame.kind, frame.key);
  const std::string subject = "the actor kind '" + frame.kind + "' ";
  if (shard.shards == 0 && shard.mistake.empty()) {
    if (!mail::find(*view, frame.kind, mail::call_name(frame.key, frame.operation)))
      return unknown_actor_kind(frame.kind);
    return fail(Errc::outcome_unknown,
                subject + "was removed after it accepted this idempotency key. Look the call up");
  }
  if (shard.shards == 0)
    return fail(Errc::not_ready, subject + "has an invalid definition: " + shard.mistake);
  if (shard.placed.paused)
    return fail(Errc::not_ready,
                subject + "is paused. Run `mainstay " +
                    (shard.placed.paused_by == "restore" ? "restore resume`"
                                                         : "service resume " + frame.kind + "`"));
  if (!has_waited) return {};
  return fail(Errc::not_ready, subject + "did not take the call in time" +
                                   (shard.detail.empty() ? "" : ": " + shard.detail) +
                                   ". Check `mainstay service list`");
}

// Returns true if the request has the header `Prefer: respond-async`.
bool prefers_async(const http::Headers& headers) {
  for (std::size_t at = 0; at < headers.size(); ++at)
    if (const auto [name, value] = headers.at(at);
        lower(name) == "prefer" && lower(value).find("respond-async") != std::string::npos)
      return true;
  return false;
}

Result<wire::ActorCall> actor_call_of(const Call& call) {
  const http::Request& request = call.request;
  TRY(check_query(request, {"key"}));
  TRY_ASSIGN(ActorRequest actor, actor_of(request));
  TRY(mail::check_method(request.captures.at(2)));
  const Principal& principal = call.principal;
  if (!(principal.need(Role::writer) && principal.covers(actor.kind)) &&
      !principal.has_call(actor.kind, request.captures.at(2)))
    return fail(Errc::forbidden, fmt::format("token '{}' may not call {}/{}", principal.name,
                                             actor.kind, request.captures.at(2)));
  TRY_ASSIGN(const Bytes caller, author_of(call));
  TRY_ASSIGN(std::string operation, operation_for(call));
  TRY(check_call_id(operation));
  if (!request.body.empty()) {
    TRY(check_media(request));
    TRY(mail::check_json(request.body.view(), "body", mail::body_bytes_max));
  }
  wire::ActorCall frame{std::move(actor.kind),
                        std::move(actor.key),
                        request.captures.at(2),
                        std::move(operation),
                        request.body.empty() ? "null" : std::string{request.body.view()},
                        prefers_async(request.headers)};
  frame.caller = caller.view();
  return frame;
}

http::Response actor_response(const Call& call, const wire::ActorCall& frame,
                              wire::ActorReply reply) {
  http::Response response;
  if (reply.error) {
    http::ProblemDetails details{call.instance(), frame.operation};
    if (reply.has_failed) details.members.emplace_back("failed", "true");
    if (reply.error == Errc::outcome_unknown)
      reply.text += ". The call may still take effect. Retry it with the same Idempotency-Key";
    response = http::problem({*reply.error, std::move(reply.text)}, details);
  } else if (frame.is_async) {
    response = http::json_response(202, "{\"id\":" + json_string(frame.operation) + "}");
    response.headers.emplace_back(
        "Location", fmt::format("/v1/actors/{}/{}/calls/{}", frame.kind, percent_encode(frame.key),
                                percent_encode(frame.operation)));
  } else {
    response = http::json_response(200, std::move(reply.text));
  }
  response.headers.emplace_back(operation_header, frame.operation);
  if (reply.is_replayed) response.headers.emplace_back(replayed_header, "true");
  if (reply.revision != 0)
    response.headers.emplace_back(session_header, session_of(reply.revision));
  return response;
}

// Stores an asynchronous call as a waiting message, for a kind that has no runner. The method name
// cannot be validated, because only a runner has the list of methods.
void store_actor_message(const CallPtr& call, const std::shared_ptr<const wire::ActorCall>& frame) {
  const auto view = call->backend().view();
  if (!view) return call->refuse(view.error(), frame->operation);
  const record::Counters counters = (*view)->counters();
  const mail::Row row{
      .name = mail::call_name(frame->key, frame->operation),
      .queue = mail::message_queue(frame->key, {counters.stamp.millis, counters.stamp.counter, 0}),
      .method = frame->method,
      .body = frame->body,
      .sent_millis = sys::millis_of(call->context->clock.wall()),
      .hash = mail::call_hash(frame->method, frame->body, true),
      .caller = frame->caller};
  if (const auto known = mail::find(**view, frame->kind, row.name)) {
    if (known->hash != row.hash) return call->refuse(mail::reused_key_error(), frame->operation);
    // A call with this idempotency key is already stored, so this request is a retry. It gets a
    // successful reply with `is_replayed` set. The reply's fields are error, text, has_failed,
    // is_replayed and revision.
    return call->answer(actor_response(*call, *frame, {{}, "", false, true, counters.revision}));
  }
  if (reject_if_overloaded(*call)) return;
  record::Condition is_new;
  is_new.must_be_absent = true;
  record::Command command = record::single(
      {record::ActionKind::put, mail::collection_of(frame->kind), row.name, Bytes{to_text(row)}},
      is_new);
  command.operation = call->backend().make_operation_id();
  const auto finish = [call, frame](const Result<record::Outcome>& outcome) {
    if (!outcome) return call->refuse(outcome.error(), frame->operation);
    // A concurrent request has stored a call with the same idempotency key. Start again, to check
    // whether this request is a retry of that call.
    if (outcome->refused == Errc::precondition_failed) return store_actor_message(call, frame);
    call->answer(actor_response(
        *call, *frame, {outcome->refused, outcome->detail, false, false, outcome->revision}));
  };
  call->backend().submit_for_client(write_size_of(*call), std::move(command), call->deadline,
                                    [call, finish](const Result<record::Outcome>& outcome) {
                                      call->responder.post([finish, outcome] { finish(outcome); });
                                    });
}

// Sends the call to its shard's runner. For speed, the first attempt does not read the store. If it
// finds no runner, the node looks up the reason in the store. It then retries with `is_patient`
// set, which waits for a runner.
void route_actor_call(const CallPtr& call, const std::shared_ptr<const wire::ActorCall>& frame,
                      bool is_patient) {
  auto done = [call, frame, is_patient](wire::ActorReply reply) {
    // The error not_leader means that no runner has seen the call.
    if (reply.error != Errc::not_leader)
      return call->responder.resume([call, frame, reply = std::move(reply)]() mutable {
        call->answer(actor_response(*call, *frame, std::move(reply)));
      });
    const ReadNeed need{is_patient ? ReadLevel::local : ReadLevel::linearizable};
    when_shown(call, need, [call, frame, is_patient] {
      if (frame->is_async && !is_patient && is_actor_stopped(*call, *frame))
        return store_actor_message(call, frame);
      if (const auto runs = check_actor_runs(*call, *frame, is_patient); !runs)
        return call->refuse(runs.error(), frame->operation);
      route_actor_call(call, frame, true);
    });
  };
  const auto& route = call->context->options.call_actor;
  if (!route) return done({Errc::not_leader, ""});
  route(*frame, call->deadline, is_patient, std::move(done));
}

void call_actor(const CallPtr& call) {
  auto frame = actor_call_of(*call);
  if (!frame) return call->refuse(frame.error());
  route_actor_call(call, std::make_shared<const wire::ActorCall>(*std::move(frame)), false);
}

Result<ActorRequest> actor_read_of(const http::Request& request) {
  TRY(check_query(request, {"key", "level"}));
  TRY_ASSIGN(ActorRequest actor, actor_of(request));
  TRY_ASSIGN(actor.need, need_of(request));
  if (request.captures.size() > 2) {
    actor.operation = request.captures[2];
    TRY(check_call_id(actor.operation));
  }
  return actor;
}

json::Value mail_value(const std::string& kind, const mail::Row& row) {
  using json::Value;
  if (row.is(mail::Lane::dead)) return letter_value(kind, row);
  Value value = Value::object(
      {{"id", Value::string(std::string{mail::address_of(row.name).id})},
       {"method", Value::string(row.method)},
       {"sender", Value::string(row.sender)},
       {"time", Value::string(mainstay::time_text(WallTime{Millis{row.sent_millis}}))},
       {"body", Value::string(row.body)}});
  mail::add_caller(value, kind, row);
  return value;
}

// Returns why the actor's messages cannot run now, or null if nothing holds them up.
json::Value actor_wait_value(const record::StateReader& view, const ActorRequest& actor) {
  const placement::ActorWait wait =
      placement::wait_of_actor(services_in(view), actor.kind, actor.key, mail::slot_of(actor.key));
  if (!wait.is_stalled && wait.why != "deferred") return {};
  return json::Value::object(
      {{"why", json::Value::string(wait.why)}, {"detail", json::Value::string(wait.detail)}});
}

// Shows an actor's state and three lists: its timers, its waiting messages and its dead letters.
// Three scans fill `items` in turn through `visit`, and take_items() returns each list and resets
// the limits. The last two scans also meet the rows of other actors, which `visit` skips. The
// response has the form:
//
//   {"kind":…,"key":…,"shard":…,"node":…,"state":…,"version":…,
//    "timers":[…],"messages":[…],"dead_letters":[…],"truncated":false,"waiting":null}
Result<http::Response> show_actor(const record::StateReader& view, const ActorRequest& actor) {
  const std::string collection = mail::collection_of(actor.kind);
  if (!view.find_collection(collection)) return unknown_actor_kind(actor.kind);
  json::Array items;
  std::size_t scanned = 0, bytes = 0;
  bool is_truncated = false;
  const auto visit = [&](std::string_view queue, std::string_view name) {
    if (++scanned > page_scanned_max || items.size() == actor_rows_shown_max ||
        bytes > limits::mib) {
      is_truncated = true;
      return false;
    }
    if (mail::address_of(name).key != actor.key) return true;
    if (const auto row = mail::find(view, actor.kind, std::string{name});
        // The prefix test skips a timer's row if it has become a dead letter, which is listed
        // separately.
        row && row->queue.starts_with(queue)) {
      items.push_back(mail_value(actor.kind, *row));
      bytes += row->body.size();
    }
    return true;
  };
  const auto take_items = [&] {
    scanned = bytes = 0;
    return json::to_text(json::Value::array(std::exchange(items, {})));
  };
  view.scan_records(collection, mail::timer_name(actor.key, ""), "",
                    [&](std::string_view name, const record::Record&) {
                      return visit(queue_prefix(mail::Lane::timer), name);
                    });
  const std::string timers = take_items();
  mail::scan(view, actor.kind, queue_prefix(mail::Lane::message, mail::slot_of(actor.key)), visit);
  const std::string messages = take_items();
  mail::scan(view, actor.kind, queue_prefix(mail::Lane::dead), visit);
  const record::Record state = view.find_record(actor.kind, actor.key).value_or(record::Record{});
  const placement::Placement placed = actor_shard(view, actor.kind, actor.key).placed;
  return http::json_response(
      200,
      fmt::format(R"({{"kind":{},"key":{},"shard":{},"node":{},"state":{},"version":{},)"
                  R"("timers":{},"messages":{},"dead_letters":{},"truncated":{},"waiting":{}}})",
                  json_string(actor.kind), json_string(actor.key), json_string(placed.name),
                  placed.node, state.value.empty() ? "null" : state.value.view(),
                  state.tombstone ? 0 : state.version, timers, messages, take_items(), is_truncated,
                  json::to_text(actor_wait_value(view, actor))));
}

// Shows the status of one call, such as {"id":"c1","state":"done","reply":…}. The state is
// "waiting", "done", "parked", "failed" or "refused". The last three come with the field "error".
// `state_fields` holds the state's value and all fields after it.
Result<http::Response> show_actor_call(const record::StateReader& view, const ActorRequest& actor,
                                       const Principal& principal) {
  const auto row = mail::find(view, actor.kind, mail::call_name(actor.key, actor.operation));
  if (!row)
    return fail(Errc::not_found,
                "the actor has no call with this ID. It has not been committed yet, or it is older "
                "than the retention window");
  if (!principal.has_call(actor.kind, row->method)) TRY(principal.need_read(actor.kind));
  std::string state_fields = R"("waiting")";
  // The state "parked" means that the call has become a dead letter.
  if (row->error)
    state_fields =
        fmt::format(R"("{}","error":{{"type":"{}","detail":{}}})",
                    row->is(mail::Lane::dead) ? "parked"
                    : row->has_failed         ? "failed"
                                              : "refused",
                    http::problem_type(row->error->code), json_string(row->error->message));
  else if (row->is(mail::Lane::receipt))
    state_fields = R"("done","reply":)" + row->body;
  if (const auto caller = record::decode_author(row->caller);
      caller && (caller->kind != record::AuthorKind::anonymous || !caller->note.empty()))
    record::append_author_object(state_fields.append(R"(,"caller":)"), *caller);
  return http::json_response(
      200, fmt::format(R"({{"id":{},"state":{}}})", json_string(actor.operation), state_fields));
}

}  // namespace

void add_actor_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/actors/{kind}/{key}/{method}", call_actor);
  routes.add(http::Method::get, "/v1/actors/{kind}/{key}", [](const CallPtr& call) {
    read_asked(call, actor_read_of(call->request), show_actor);
  });
  routes.add(http::Method::get, "/v1/actors/{kind}/{key}/calls/{id}", [](const CallPtr& call) {
    read_asked(call, actor_read_of(call->request),
               [call](const record::StateReader& view, const ActorRequest& actor) {
                 return show_actor_call(view, actor, call->principal);
               });
  });
}

}  // namespace mainstay::api
