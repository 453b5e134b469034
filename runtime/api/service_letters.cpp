// Dead letters of services: list, retry, discard.
#include <set>

#include "runtime/api/body.hpp"
#include "runtime/api/flows.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

namespace dead_letters = cluster::dead_letters;
namespace mail = cluster::mail;

struct ServiceLettersRequest {
  std::string service;
  ListRequest list;
  ReadNeed need;
  Result<void> sees_changes;  // Failed changes can come from any collection.
};

Result<ServiceLettersRequest> service_letters_request_of(const Call& call) {
  const auto sees_changes = need_flows(call.principal, {dead_letters::collection});
  // Access to a kind of actor includes its failed messages, as in GET /v1/actors/KIND/KEY.
  if (!sees_changes && !call.principal.need_collection(call.request.captures.at(0)))
    return Failure{sees_changes.error()};
  TRY_ASSIGN(const std::string service, placed_name_of(call.request, placement::services));
  TRY_ASSIGN(const ListRequest list, plain_list_of(call.request));
  if (!list.after.empty() && !dead_letters::is_id(list.after))
    return fail(Errc::invalid_argument,
                "the parameter 'after' must be the ID of a dead letter, such as 4711-0");
  return ServiceLettersRequest{service, list, list.need, sees_changes};
}

// The value is given as text, because it can be nested too deeply to become a field.
json::Value service_letter_value(const record::StateReader& view, dead_letters::Letter letter) {
  letter = dead_letters::with_values(view, std::move(letter));
  json::Value value = to_value(letter);
  if (!letter.change.removed)
    value.set("body", json::Value::string(json::to_text(letter.change.value)));
  return value;
}

// Whether the letter holds a followed change whose record has changed again.
bool has_newer_change(const record::StateReader& view, const mail::Row& letter) {
  // The ID of an actor's own message is a hash of 32 digits with a suffix.
  const std::size_t slash = letter.sender.find('/');
  if (slash == std::string::npos || mail::address_of(letter.name).id.find('-') == 32) return false;
  const auto current =
      view.find_record(letter.sender.substr(0, slash), letter.sender.substr(slash + 1));
  if (!current) return true;
  // The newest change has another body for a former actor, and another time after a restore.
  const auto queue_at = [&letter](record::Revision revision) {
    return mail::message_queue(mail::address_of(letter.name).key,
                               {letter.sent_millis, revision, 0});
  };
  if (letter.former_queue >= queue_at(current->revision) &&
      letter.former_queue < queue_at(current->revision + 1))
    return false;
  const std::uint64_t changed = record::read_time_state(view).time_of(*current);
  if (changed != letter.sent_millis) return changed > letter.sent_millis;
  return !current->tombstone && letter.body != "null" &&
         json::parse(current->value.view()).value_or(json::Value{}) !=
             json::parse(letter.body).value_or(json::Value{});
}

// The letters whose retry could undo a correction. If the newest change has failed too, retrying
// all of them in order is safe.
std::set<std::string> superseded_letters(const record::StateReader& view, const std::string& kind) {
  std::map<std::pair<std::string, std::string>, std::set<std::string>> by_subject;
  mail::scan(view, kind, queue_prefix(mail::Lane::dead),
             [&](std::string_view, std::string_view name) {
               const auto letter = mail::find(view, kind, std::string{name});
               if (!letter) return true;
               auto& older = by_subject[{std::string{mail::address_of(name).key}, letter->sender}];
               if (has_newer_change(view, *letter))
                 older.insert(letter->name);
               else
                 older.clear();
               return true;
             });
  std::set<std::string> names;
  for (auto& [subject, older] : by_subject) names.merge(older);
  return names;
}

json::Value actor_letter_value(const std::string& kind, const mail::Row& letter,
                               bool is_superseded) {
  json::Value value = mail::letter_value(kind, letter);
  if (!is_superseded) return value;
  value.set("superseded", json::Value::boolean(true));
  value.set("error",
            json::Value::string(
                "the record has changed since, so a retry may undo a correction. The error was: " +
                text_of(value, "error")));
  return value;
}

Result<http::Response> service_letters_page(const record::StateReader& view,
                                            const ServiceLettersRequest& asked) {
  if (!asked.sees_changes && !view.find_collection(mail::collection_of(asked.service)))
    return Failure{asked.sees_changes.error()};
  TRY(check_placed(view, placement::services, asked.service));
  Page page{"letters", asked.list.limit};
  std::string last;
  dead_letters::scan(view, asked.service, asked.list.after, [&](dead_letters::Letter letter) {
    if (!asked.sees_changes || !page.take_row()) return false;
    last = letter.id();
    json::append_text(page.begin_item(), service_letter_value(view, std::move(letter)));
    return true;
  });
  const std::set<std::string> superseded = superseded_letters(view, asked.service);
  mail::scan(view, asked.service, queue_prefix(mail::Lane::dead),
             [&](std::string_view queue, std::string_view name) {
               if (queue.substr(2) <= asked.list.after) return true;
               const auto letter = mail::find(view, asked.service, std::string{name});
               if (!letter || !page.take_row()) return false;
               last = letter_id(*letter);
               json::append_text(
                   page.begin_item(),
                   actor_letter_value(asked.service, *letter, superseded.contains(letter->name)));
               return true;
             });
  return std::move(page).finish(json_string(last));
}

Result<std::string> service_of_letter(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(check_no_members(call.request, wrong_at));
  TRY(need_flows(call.principal, {dead_letters::collection}));
  return placed_name_of(call.request, placement::services);
}

void change_service_letter(const CallPtr& call, bool is_retry) {
  std::string wrong_at;
  const auto service = service_of_letter(*call, wrong_at);
  if (!service) return call->refuse(service.error(), {}, wrong_at);
  const std::string id = call->request.captures.at(1);
  const auto plan = [service = *service, id, is_retry](
                        const record::StateReader& view,
                        const std::string& operation) -> Result<Write> {
    const auto letter = dead_letters::find(view, service, id);
    Write write;
    if (letter) {
      write.command =
          is_retry ? dead_letters::retry(*letter) : dead_letters::removal(view, *letter);
    } else if (const auto row = mail::find_letter(view, service, id)) {
      write.command =
          is_retry ? mail::retry(view, service, *row) : mail::discard(view, service, *row);
    } else if (record::find_outcome(view, operation)) {
      // The first attempt of this request has removed the letter. The command is not run again.
      write.command = record::single(record::remove_action(dead_letters::collection, service));
    } else {
      const auto waiting = mail::find_waiting(view, service, id);
      if (is_retry || (!waiting && waiting.error().code == Errc::not_found))
        return Failure{letter.error()};
      if (!waiting) return Failure{waiting.error()};
      write.command = mail::discard(view, service, *waiting);
    }
    return write;
  };
  const auto describe = [service = *service, id, is_retry](const record::StateReader& view) {
    const std::string verb = is_retry ? "retry" : "discard";
    PlannedChange planned{
        tool_command({"service", verb, service, id}),
        {{verb + "_service_letter",
          {{"service", json::Value::string(service)}, {"letter", json::Value::string(id)}},
          verb + " dead letter " + id + " of service " + service}}};
    if (is_retry) warn_if_paused(view, placement::services, service, planned);
    return planned;
  };
  change_rows(call, is_retry ? "retry dead letter" : "discard dead letter", *service + "/" + id,
              plan, {}, describe);
}

}  // namespace

void add_service_letter_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/services/{service}/letters", [](const CallPtr& call) {
    read_asked(call, service_letters_request_of(*call), service_letters_page);
  });
  routes.add(http::Method::post, "/v1/services/{service}/letters/{id}/retry",
             [](const CallPtr& call) { change_service_letter(call, true); });
  routes.add(http::Method::post, "/v1/services/{service}/letters/{id}/discard",
             [](const CallPtr& call) { change_service_letter(call, false); });
}

}  // namespace mainstay::api
