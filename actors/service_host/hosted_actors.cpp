// The part of Hosted (hosted.hpp) that deals with other actors. It supervises the service's CAF
// children, and lets the service send messages to durable actors and call them.
#include <future>
#include <utility>

#include <caf/system_messages.hpp>

#include "actors/kit/errors.hpp"
#include "actors/service_host/children.hpp"
#include "actors/service_host/hosted.hpp"
#include "actors/service_host/instance.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/exceptions.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::service_host {

namespace {

namespace mail = cluster::mail;

// The router ends a call at its deadline. The service waits this much longer for that result.
constexpr Millis call_reply_margin{1'000};

// The down handler of a service that has not set its own.
struct IgnoreDown {
  void operator()(caf::scheduled_actor*, caf::down_msg&) const {}
};

std::string text_of_exception(const std::exception_ptr& thrown) {
  return catching([&thrown]() -> std::string { std::rethrow_exception(thrown); },
                  [](const std::string& what) { return what; });
}

// Returns the name that a child has given itself, or "actor" if it has CAF's default name.
std::string label_of(const caf::local_actor& child) {
  const std::string name = child.name();
  return name == "scheduled_actor" || name == "blocking_actor" ? "actor" : name;
}

// Checks a message for a durable actor, and returns its body as JSON text.
Result<std::string> checked_body(const service::ActorMessage& message) {
  TRY(mail::check_kind(message.kind));
  TRY(mail::check_key(message.key));
  TRY(mail::check_method(message.method));
  std::string body = json::to_text(message.body);
  TRY(mail::check_json(body, "body", mail::body_bytes_max));
  return body;
}

Result<json::Value> result_of_call(const std::string& kind, const wire::ActorReply& reply) {
  if (!reply.error) return json::parse(reply.text);
  // A failure must not look like a refusal, which the service would take for the actor's decision.
  if (reply.has_failed) return fail(Errc::internal, reply.text);
  // The error not_leader means that no worker has received the call.
  if (reply.error != Errc::not_leader) return fail(*reply.error, reply.text);
  return fail(Errc::not_ready, fmt::format("the actor kind '{}' did not take the call in time. "
                                           "Check with `mainstay service list` that it runs",
                                           kind));
}

bool may_succeed_later(const Error& error) {
  return error.code == Errc::not_ready || error.code == Errc::busy ||
         error.code == Errc::outcome_unknown;
}

}  // namespace

// --- children ---

void Hosted::supervise_children() {
  set_down_handler(down_handler{IgnoreDown{}});
}

void Hosted::on_spawned(const caf::actor& child) {
  auto& local = static_cast<caf::local_actor&>(*caf::actor_cast<caf::abstract_actor*>(child));
  const std::string label = label_of(local);
  // CAF's default handler leaves the exception's text out of the exit reason. The handler is
  // wrapped instead of replaced, because the child's constructor may have set its own.
  if (auto* scheduled = dynamic_cast<caf::scheduled_actor*>(&local)) {
    exception_handler& handler = scheduled->*(&Hosted::exception_handler_);
    handler = [own = handler](caf::scheduled_actor* self, std::exception_ptr& thrown) {
      const std::string text = text_of_exception(thrown);
      const caf::error reason = own(self, thrown);
      const bool lacks_text = reason == caf::sec::runtime_error && reason.context().empty();
      return lacks_text ? kit::failure(text) : reason;
    };
  }
  instance_->adopt(child, label);
}

bool Hosted::consume_end_of_child(caf::type_erased_tuple& content) {
  Children& children = instance_->children();
  if (content.match_elements<caf::down_msg>() && down_handler_.target<IgnoreDown>() == nullptr)
    children.leave_to_service(content.get_as<caf::down_msg>(0).source.id());
  if (content.match_elements<caf::exit_msg>())
    if (const caf::actor_addr& source = content.get_as<caf::exit_msg>(0).source)
      children.leave_to_service(source.id());
  if (!content.match_elements<ChildFailed>()) return false;
  const ChildFailed failed = content.get_as<ChildFailed>(0);
  if (!failed.is_second_pass)
    send(this, ChildFailed{failed.child, true});
  else if (const auto failure = children.take_failure(failed.child))
    quit(kit::failure(*failure));
  return true;
}

// --- durable actors ---

Result<record::Command> Hosted::command_to_send(const service::ActorMessage& message) {
  TRY_ASSIGN(std::string body, checked_body(message));
  TRY_ASSIGN(const auto state, view());
  // The time of the latest commit orders the message after all that the service has sent before,
  // also from another node. The count orders the messages of one commit.
  const auto stamp = state->counters().stamp;
  const mail::Order order{stamp.millis, stamp.counter, ++messages_sent_};
  // mail::is_sent() recognizes a message by this form of its ID.
  const std::string id = hex_of(xxh3_128(parts_.cluster->make_operation_id())) + "-0";
  const mail::Row row{.name = mail::message_name(message.key, id),
                      .queue = mail::message_queue(message.key, order),
                      .method = message.method,
                      .body = std::move(body),
                      .sent_millis = sys::millis_of(wall()),
                      .caller = std::string{instance_->author().view()}};
  return record::single(
      {record::ActionKind::put, mail::collection_of(message.kind), row.name, Bytes{to_text(row)}});
}

Result<json::Value> Hosted::call(const service::ActorMessage& message, std::string operation,
                                 Millis within) {
  TRY_ASSIGN(std::string body, checked_body(message));
  TRY(instance_->check_open());
  if (operation.empty()) operation = parts_.cluster->make_operation_id();
  if (operation.size() > limits::operation_id_bytes_max || !record::check_record_key(operation))
    return fail(Errc::invalid_argument, "the idempotency key must be a text of 1 to 128 bytes");
  wire::ActorCall frame{message.kind, message.key, message.method, std::move(operation),
                        std::move(body)};
  frame.caller = instance_->author().view();
  const auto promise = std::make_shared<std::promise<Result<json::Value>>>();
  auto answer = promise->get_future();
  // The host does not count waiting for the cluster as a hang.
  ++instances_->commits_in_flight;
  parts_.call_actor(std::move(frame), parts_.clock->monotonic() + within,
                    [promise, kind = message.kind](const wire::ActorReply& reply) {
                      promise->set_value(result_of_call(kind, reply));
                    });
  auto reply = cluster::answer_of(answer, within + call_reply_margin, *epoch_.stopping);
  --instances_->commits_in_flight;
  // If the service now fails, its changes are delivered again instead of becoming dead letters.
  if (batch_ && !reply && may_succeed_later(reply.error())) batch_->obstacle = Obstacle::external;
  return reply;
}

}  // namespace mainstay::service_host
