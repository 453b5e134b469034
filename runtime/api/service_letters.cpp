// The routes that list, retry and discard the dead letters ("letters") of services. There are two
// types, which are stored in different places:
//
//   - A record change that a service failed to process (namespace dead_letters).
//   - A failed message of a durable actor (namespace mail).
//
// Each kind of actor runs as a service with the kind's name. Its "mail" collection holds its
// messages, timers and dead letters, each as a mail::Row.
//
// need_collections() checks that the caller's token may access the given internal collections.
// change_rows() runs a change: it calls `plan` on current data, submits the resulting write and
// audits it. In a dry run, it responds with the result of `describe` instead.
#include <algorithm>

#include "runtime/api/body.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail_changes.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

namespace dead_letters = cluster::dead_letters;
namespace mail = cluster::mail;

struct ServiceLettersRequest {
  std::string service;
  ListRequest list;
  ReadNeed need;
  // Whether the caller may see failed changes, which can come from any collection.
  Result<void> sees_changes;
};

Result<ServiceLettersRequest> service_letters_request_of(const Call& call) {
  const auto sees_changes = need_collections(call.principal, {dead_letters::collection});
  // The name in the URL (`captures.at(0)`) may be an actor kind. A kind, its service and the
  // collection with its actors' state all have that name. A token with access to that collection
  // may see the kind's failed messages, as in GET /v1/actors/KIND/KEY.
  if (!sees_changes && !call.principal.need_collection(call.request.captures.at(0)))
    return Failure{sees_changes.error()};
  TRY_ASSIGN(const std::string service, placed_name_of(call.request, placement::services));
  TRY_ASSIGN(const ListRequest list, plain_list_of(call.request));
  if (!list.after.empty() && !dead_letters::is_id(list.after))
    return fail(Errc::invalid_argument,
                "the parameter 'after' must be the ID of a dead letter, such as 4711-0");
  return ServiceLettersRequest{service, list, list.need, sees_changes};
}

// Returns the dead letter of a failed record change as JSON. The record's value is given as a
// string, because it may be nested too deeply to be embedded as JSON.
json::Value service_letter_value(const record::StateReader& view, dead_letters::Letter letter) {
  letter = dead_letters::with_values(view, std::move(letter));
  json::Value value = to_value(letter);
  if (!letter.change.removed)
    value.set("body", json::Value::string(json::to_text(letter.change.value)));
  return value;
}

// Returns an actor's dead letter as JSON, and flags it if a retry would be out of order.
// "Overtaken" means that the actor may already have handled a later message. "Superseded" means
// that the retry would reorder one sender's messages, or deliver an outdated record.
json::Value actor_letter_value(const std::string& kind, const mail::Row& letter,
                               mail::Retry retry) {
  json::Value value = mail::letter_value(kind, letter);
  if (retry == mail::Retry::in_order) return value;
  value.set(retry == mail::Retry::superseded ? "superseded" : "overtaken",
            json::Value::boolean(true));
  value.set("error",
            json::Value::string("a retry may undo a later message or change. The error was: " +
                                text_of(value, "error")));
  return value;
}

// Lists the service's failed changes, and then its failed actor messages.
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
  const auto retries = mail::judge_retries(view, asked.service);
  mail::scan(view, asked.service, queue_prefix(mail::Lane::dead),
             [&](std::string_view queue, std::string_view name) {
               // `queue` is the row's sort key. For a dead letter, it is "d/" followed by the
               // letter's ID. Letters up to the cursor `after` were on earlier pages.
               if (queue.substr(2) <= asked.list.after) return true;
               const auto letter = mail::find(view, asked.service, std::string{name});
               if (!letter || !page.take_row()) return false;
               last = letter_id(*letter);
               json::append_text(page.begin_item(), actor_letter_value(asked.service, *letter,
                                                                       retries.at(letter->name)));
               return true;
             });
  return std::move(page).finish(json_string(last));
}

Result<std::string> service_of_letter(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(check_no_members(call.request, wrong_at));
  TRY(need_collections(call.principal, {dead_letters::collection}));
  return placed_name_of(call.request, placement::services);
}

// Returns the dead letters for the comma-separated `ids`. The result is empty if any ID is unknown
// or repeated.
std::vector<mail::Row> actor_letters(const record::StateReader& view, const std::string& kind,
                                     const std::string& ids) {
  std::vector<mail::Row> rows;
  for (std::size_t at = 0, end = 0; end != std::string::npos; at = end + 1) {
    end = ids.find(',', at);
    auto row = mail::find_letter(view, kind, ids.substr(at, end - at));
    if (!row || std::ranges::count(rows, row->name, &mail::Row::name) != 0) return {};
    rows.push_back(*std::move(row));
  }
  return rows;
}

// Retries or discards the dead letter whose ID is in the path. The first matching case applies:
//
//   1. The ID names a failed change, which is retried or discarded.
//   2. A retry names one or more failed actor messages, separated by commas.
//   3. A discard names one failed actor message.
//   4. The idempotency key is known, so the request repeats an earlier one.
//   5. A discard names an actor's message that is still waiting.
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
    } else if (auto rows = actor_letters(view, service, id); is_retry && !rows.empty()) {
      write.command = mail::retry_together(view, service, std::move(rows));
    } else if (rows.size() == 1) {
      write.command = mail::discard_and_note(view, service, rows.front());
      // The discarded letter may be marked as "overtaken" or "superseded", which warns that a retry
      // could undo a later message. That also applies to earlier letters, so pass_on_mark() moves
      // the mark to the preceding letter.
      record::append(write.command, mail::pass_on_mark(view, service, rows));
    } else if (record::find_outcome(view, operation)) {
      // The client has repeated the request, and its first attempt has removed the dead letter. The
      // command is only a placeholder, because the cluster recognizes the idempotency key and
      // returns the first outcome without running the command.
      write.command = record::single(record::remove_action(dead_letters::collection, service));
    } else {
      const auto waiting = mail::find_waiting(view, service, id);
      if (is_retry || (!waiting && waiting.error().code == Errc::not_found))
        return Failure{letter.error()};
      if (!waiting) return Failure{waiting.error()};
      write.command = mail::discard_and_note(view, service, *waiting);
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
    for (const mail::Row& row : actor_letters(view, service, id))
      planned.basis += row.body + '\n' + row.error.value_or(Error{}).message;
    if (is_retry)
      warn_if_paused(view, placement::services, service, planned);
    else
      planned.warnings.push_back(discard_warning(true));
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
