// The routes that list, show, edit, replay and discard dead letters ("letters"). A dead letter is a
// message, outbound operation or record change that an adapter could not process. It is "parked"
// while it waits for an operator, and "open" until it is resolved or discarded.
//
// A dead letter's name is its key without the adapter's prefix, such as "in/order-17" or
// "out/shipment%2FS-1".
#include "runtime/integration/hub/letters/letters.hpp"

#include "runtime/api/body.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/api/previews.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/letters/letter_replay.hpp"
#include "runtime/integration/hub/letters/replay_preview.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Request;
using http::Response;
using integration::LetterName;
using json::Value;
namespace hub = integration::hub;

constexpr std::string_view letters_path = "/v1/adapters/{adapter}/letters";
constexpr std::string_view letter_path = "/v1/adapters/{adapter}/letters/{letter}";

// Returns the dead letter's JSON for a response. It adds the name and removes the hub's internal
// field "open".
Value shown(std::string_view letter, Value row, bool with_body) {
  Value value = Value::object({{"letter", Value::string(std::string{letter})}});
  const std::size_t body_bytes = text_of(row, "body").size();
  for (auto& [name, member] : row.members())
    if (name != "open" && (with_body || name != "body")) value.set(name, std::move(member));
  if (!with_body && value.find("body_bytes") == nullptr)
    value.set("body_bytes", Value::number(body_bytes));
  return value;
}

struct LetterList {
  std::string adapter, state;
  std::string group, search;
  // The filters on the dead letter's fields, for integration::is_meant().
  Value wanted = Value::object();
  ListRequest page;
};

Result<std::string> choice(const Request& request, std::string_view name,
                           std::initializer_list<std::string_view> choices) {
  const std::string* value = request.parameter(name);
  if (value == nullptr) return std::string{};
  std::string list;
  for (const std::string_view each : choices) {
    if (each == *value) return *value;
    list += (list.empty() ? "" : ", ") + std::string{each};
  }
  return fail(Errc::invalid_argument, std::string{name} + " must be one of " + list);
}

Result<LetterList> letter_list_of(const Call& call) {
  const Request& request = call.request;
  TRY(check_query(request, {"state", "direction", "class", "type", "subject", "trace", "since",
                            "until", "group", "q", "after", "limit", "level"}));
  TRY(need_collections(call.principal, {hub::letters}));
  LetterList list;
  TRY_ASSIGN(list.adapter, placed_name_of(request, placement::adapters));
  TRY_ASSIGN(list.state,
             choice(request, "state",
                    {"open", "parked", "replay", "released", "resolved", "discarded", "all"}));
  if (list.state.empty()) list.state = "open";
  TRY(choice(request, "direction", {"in", "out", "export"}));
  TRY(choice(request, "class",
             {"transient", "conflict", "refused", "unparsable", "drift", "behind", "sequence"}));
  for (const char* name : {"direction", "class", "type", "subject", "trace", "since", "until"})
    if (const std::string* value = request.parameter(name); value != nullptr)
      list.wanted.set(name, Value::string(*value));
  TRY(unify_times(list.wanted));
  if (const std::string* group = request.parameter("group")) list.group = *group;
  if (const std::string* search = request.parameter("q")) list.search = *search;
  TRY_ASSIGN(list.page, list_request_of(request));
  return list;
}

// Returns true if the dead letter passes the list's filters on its state and its fields, and
// contains the search text.
bool wanted(const LetterList& list, const Value& row) {
  const auto letter = integration::letter_row(row);
  if (!letter) return false;
  const bool fits = list.state == "all" || list.state == to_string(letter->state) ||
                    (list.state == "open" && is_open(letter->state));
  const auto has_text = [&list](const std::string& text) {
    return text.find(list.search) != std::string::npos;
  };
  return fits && integration::is_meant(list.wanted, "", *letter) &&
         (has_text(letter->id) || has_text(letter->subject) || has_text(letter->trace) ||
          has_text(letter->reason) || has_text(letter->body));
}

// Lists the dead letters of one group. The in-memory index has each dead letter's group, so the
// other dead letters are not read.
Response group_members_page(const Context& context, const record::StateReader& view,
                            const LetterList& list) {
  Page page{"letters", list.page.limit};
  std::string last;
  for (const auto& letter : hub_state(context).letter_index.open_letters(view, list.adapter)) {
    if (letter->group != list.group || letter->name <= list.page.after) continue;
    if (!page.take_row()) break;
    last = letter->name;
    auto row = integration::letter_named(view, {list.adapter, last});
    if (row && wanted(list, *row))
      json::append_text(page.begin_item(), shown(last, *std::move(row), false));
  }
  return std::move(page).finish(json_string(last));
}

void list_letters(const CallPtr& call) {
  const auto list = letter_list_of(*call);
  if (!list) return call->refuse(list.error());
  read(call, list->page.need,
       [call, list = *list](const record::StateReader& view) -> Result<Response> {
         TRY(check_placed(view, placement::adapters, list.adapter));
         if (!list.group.empty()) return group_members_page(*call->context, view, list);
         return row_page(view, "letters", hub::letters, list.adapter + "/", list.page,
                         [&](std::string_view letter, Value row) {
                           return wanted(list, row) ? shown(letter, std::move(row), false)
                                                    : Value{};
                         });
       });
}

Result<LetterName> letter_of(const Call& call) {
  TRY(need_collections(call.principal, {hub::letters}));
  LetterName name;
  TRY_ASSIGN(name.adapter, placed_name_of(call.request, placement::adapters));
  name.letter = call.request.captures.at(1);
  if (!name.letter.starts_with("in/") && !name.letter.starts_with("out/") &&
      !name.letter.starts_with("export/"))
    return fail(Errc::invalid_argument,
                "a dead letter's name must start with in/, out/ or export/. Use the name from the "
                "list of dead letters");
  TRY(record::check_record_key(name.key()));
  return name;
}

void show_letter(const CallPtr& call) {
  LetterName name;
  const auto need = [&]() -> Result<ReadNeed> {
    TRY(check_query(call->request, {"level"}));
    TRY_ASSIGN(name, letter_of(*call));
    return need_of(call->request);
  }();
  if (!need) return call->refuse(need.error());
  read(call, *need, [name](const record::StateReader& view) -> Result<Response> {
    TRY_ASSIGN(Value row, integration::letter_named(view, name));
    if (const auto letter = integration::letter_row(row)) {
      row.set("group", Value::string(integration::group_id(*letter)));
      record::set_if_any(row, "pointer", integration::fault_pointer(letter->reason, letter->body));
    }
    return http::json_response(200, json::to_text(shown(name.letter, std::move(row), true)));
  });
}

// Parses a replay or discard request, which has no fields in its body.
Result<LetterName> bare_change_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(check_no_members(call.request, wrong_at));
  return letter_of(call);
}

using PlanLetterChange =
    std::function<Result<record::Command>(const record::StateReader& view, const std::string& now)>;

// Checks that the dead letter is waiting for an operator (state `parked`). The write that changes
// the dead letter has the same condition, but its error would not explain what to do.
Result<void> check_parked(const record::StateReader& view, const LetterName& name) {
  TRY_ASSIGN(const Value row, integration::letter_named(view, name));
  const auto state = integration::letter_state_of(row);
  if (!state || *state == integration::LetterState::parked) return {};
  std::string why = "being replayed. Wait for the result";
  if (!is_open(*state))
    why = "already " + std::string{to_string(*state)} +
          (name.letter.starts_with("in/") ? ". If its document is missing, deliver it again" : "");
  return fail(Errc::precondition_failed, "dead letter '" + name.letter + "' is " + why);
}

// Commits the change that `plan` computes for a parked dead letter. `what` names the action in the
// audit log, and `describe` supplies the response to a dry run.
void change_letter(const CallPtr& call, const char* what, const LetterName& name,
                   PlanLetterChange plan, DescribeChange describe = {}) {
  const std::string now = time_text(sys::millis_of(call->context->clock.wall()));
  change_rows(
      call, what, name.key(),
      [name, now, plan = std::move(plan)](const record::StateReader& view,
                                          const std::string& operation) -> Result<Write> {
        // check_parked() is skipped for a retry of the request, because its first attempt may
        // already have changed the dead letter's state.
        if (!record::find_outcome(view, operation)) TRY(check_parked(view, name));
        Write write;
        TRY_ASSIGN(write.command, plan(view, now));
        // The write is rejected if somebody edits the dead letter before it is committed.
        if (const auto stored = view.find_record(hub::letters, name.key()))
          for (record::RecordCheck& check : write.command.checks)
            if (check.collection == hub::letters && check.key == name.key())
              check.condition.version_is = stored->version;
        return write;
      },
      {}, std::move(describe));
}

DescribeChange letter_plan(const LetterName& name, bool is_replay) {
  return [name, is_replay](const record::StateReader& view) {
    const std::string verb = is_replay ? "replay" : "discard";
    PlannedChange plan{
        tool_command({"flow", verb, name.adapter, name.letter}),
        {{verb + "_letter",
          {{"adapter", Value::string(name.adapter)}, {"letter", Value::string(name.letter)}},
          verb + " dead letter " + name.letter +
              (is_replay ? "" : ", so that it is never retried")}}};
    const auto letter = integration::find_letter(view, name.key());
    if (letter) plan.basis = letter->content_type + '\n' + letter->body + '\n' + letter->reason;
    if (is_replay)
      warn_if_paused(view, placement::adapters, name.adapter, plan);
    else
      plan.warnings.push_back(discard_warning(name.letter.starts_with("in/")));
    return plan;
  };
}

void replay_letter(const CallPtr& call) {
  std::string wrong_at;
  const auto name = bare_change_of(*call, wrong_at);
  if (!name) return call->refuse(name.error(), {}, wrong_at);
  change_letter(
      call, "replay letter", *name,
      [name = *name](const record::StateReader& view, const std::string&) {
        return integration::replay_letter(view, name);
      },
      letter_plan(*name, true));
}

void discard_letter(const CallPtr& call) {
  std::string wrong_at;
  const auto name = bare_change_of(*call, wrong_at);
  if (!name) return call->refuse(name.error(), {}, wrong_at);
  change_letter(
      call, "discard letter", *name,
      [name = *name, who = call->principal.name](const record::StateReader& view,
                                                 const std::string& now) {
        return integration::discard_letter(view, name, who, now);
      },
      letter_plan(*name, false));
}

struct EditRequest {
  integration::LetterEdit edit;
  std::optional<std::uint64_t> revision;  // The revision of the body that the client edited.
};

Result<EditRequest> edit_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  EditRequest asked;
  TRY_ASSIGN(asked.edit.body, members.text("body"));
  TRY_ASSIGN(asked.edit.content_type, members.optional_text("content_type"));
  TRY_ASSIGN(asked.revision, members.optional_number("revision", 0, UINT64_MAX));
  TRY(members.finish());
  return asked;
}

void edit_letter(const CallPtr& call) {
  std::string wrong_at;
  const auto name = letter_of(*call);
  if (!name) return call->refuse(name.error());
  const auto asked = edit_of(*call, wrong_at);
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  change_letter(call, "edit letter", *name,
                [name = *name, asked = *asked](const record::StateReader& view,
                                               const std::string&) -> Result<record::Command> {
                  TRY_ASSIGN(record::Command command,
                             integration::edit_letter(view, name, asked.edit));
                  // The dead letter's field "revision" counts its edits. This condition keeps the
                  // client from overwriting an edit that it has not seen.
                  if (asked.revision)
                    command.checks.back().condition.fields.push_back(
                        {"/revision", Bytes{std::to_string(*asked.revision)}});
                  return command;
                });
}

// Returns the edit to preview, or nullopt if the request has none and the stored body is previewed.
Result<std::optional<integration::LetterEdit>> previewed_edit_of(const Call& call,
                                                                 std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY(need_collections(call.principal, {hub::effects}));
  // check_no_members() succeeds if the body is absent or an empty object.
  if (std::string ignored; check_no_members(call.request, ignored))
    return std::optional<integration::LetterEdit>{};
  TRY_ASSIGN(EditRequest asked, edit_of(call, wrong_at));
  return std::optional{std::move(asked.edit)};
}

void preview_letter(const CallPtr& call) {
  std::string wrong_at;
  const auto name = letter_of(*call);
  if (!name) return call->refuse(name.error());
  const auto edit = previewed_edit_of(*call, wrong_at);
  if (!edit) return call->refuse(edit.error(), {}, wrong_at);
  read(call, {ReadLevel::linearizable, 0},
       [call, name = *name, edit = *edit](const record::StateReader& view) -> Result<Response> {
         const auto definitions = adapter_definitions(*call->context);
         TRY_ASSIGN(const integration::ReplayPreview preview,
                    integration::preview_replay(view, *definitions, name, edit,
                                                call->context->clock.wall(),
                                                call->backend().cluster().cluster_version));
         for (const std::string& collection : preview.collections)
           TRY(call->principal.need_collection(collection));
         return http::json_response(200, json::to_text(replay_preview_value(preview)));
       });
}

}  // namespace

void add_letter_routes(Routes& routes) {
  routes.add(Method::get, letters_path, list_letters);
  routes.add(Method::get, letter_path, show_letter);
  routes.add(Method::put, letter_path, edit_letter);
  routes.add(Method::post, "/v1/adapters/{adapter}/letters/{letter}/replay", replay_letter);
  routes.add(Method::post, "/v1/adapters/{adapter}/letters/{letter}/discard", discard_letter);
  routes.add(Method::post, "/v1/adapters/{adapter}/letters/{letter}/preview", preview_letter);
  add_letter_group_routes(routes);
  add_preview_routes(routes);
  add_definition_routes(routes);
}

}  // namespace mainstay::api
