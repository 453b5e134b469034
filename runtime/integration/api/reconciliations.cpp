// The routes that show the results of reconciliations, which compare records with an external
// system. They list the totals and the individual discrepancies. An operator can mark a discrepancy
// as explained, or reopen it.
#include "runtime/api/body.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Response;
using json::Value;
namespace hub = integration::hub;

struct FlowList {
  std::string adapter, state;
  std::string prefix;  // The prefix of the keys to list.
  ListRequest page;
};

Result<FlowList> flow_list_of(const Call& call, const char* collection) {
  TRY(need_collections(call.principal, {collection}));
  FlowList list;
  TRY_ASSIGN(list.adapter, placed_name_of(call.request, placement::adapters));
  list.prefix = list.adapter + "/";
  TRY_ASSIGN(list.page, list_request_of(call.request));
  return list;
}

// Returns what a stored run says about the present. Only "passed" means that the systems agree.
const char* reconciliation_result(const Value& row, bool is_paused, WallTime now) {
  if (!text_of(row, "detail").empty()) return "failed";
  if (!json::flag_at(row, "passed")) return "discrepancies";
  if (is_paused) return "paused";
  // The doctor's finding `reconciliation-old` allows the same three intervals and one minute.
  const Millis allowed = 3 * Millis{number_at(row, "every_ms")} + std::chrono::minutes{1};
  const auto last_run = integration::time_of(text_of(row, "last_run"));
  if (!last_run || now - *last_run > allowed) return "overdue";
  const bool has_verified_nothing = number_at(row, "pending") != 0 && number_at(row, "equal") == 0;
  return row.find("undecided") != nullptr || has_verified_nothing ? "undecided" : "passed";
}

void list_reconciliations(const CallPtr& call) {
  const auto list = [&]() -> Result<FlowList> {
    TRY(check_query(call->request, {"after", "limit", "level"}));
    return flow_list_of(*call, hub::reconciliations);
  }();
  if (!list) return call->refuse(list.error());
  read(call, list->page.need,
       [call, list = *list](const record::StateReader& view) -> Result<Response> {
         TRY(check_placed(view, placement::adapters, list.adapter));
         const bool is_paused =
             placement::find_placement(view, placement::adapters, list.adapter).paused;
         const auto with_result = [&](std::string_view, Value row) {
           const std::string result =
               reconciliation_result(row, is_paused, call->context->clock.wall());
           row.set("passed", Value::boolean(result == "passed"));
           row.set("result", Value::string(result));
           row.erase("pending_hashes");
           row.erase("advanced");
           return row;
         };
         return row_page(view, "reconciliations", hub::reconciliations, list.prefix, list.page,
                         with_result);
       });
}

Result<FlowList> discrepancies_of(const Call& call) {
  TRY(check_query(call.request, {"name", "state", "after", "limit", "level"}));
  TRY_ASSIGN(FlowList list, flow_list_of(call, hub::discrepancies));
  list.state = "open";
  if (const std::string* state = call.request.parameter("state"); state != nullptr) {
    if (*state != "open" && *state != "explained" && *state != "resolved" && *state != "all")
      return fail(Errc::invalid_argument,
                  "the parameter 'state' must be one of open, explained, resolved, all");
    list.state = *state;
  }
  if (const std::string* name = call.request.parameter("name"); name != nullptr)
    list.prefix = integration::reconciliation_key(list.adapter, *name) + "/";
  return list;
}

// Identifies what differs. It stays the same when another file reports the same values.
std::string discrepancy_etag(const Value& row) {
  const Value* fields = row.find("fields");
  return content_etag(text_of(row, "kind") + (fields != nullptr ? json::to_text(*fields) : ""));
}

void list_discrepancies(const CallPtr& call) {
  const auto list = discrepancies_of(*call);
  if (!list) return call->refuse(list.error());
  read(call, list->page.need, [list = *list](const record::StateReader& view) -> Result<Response> {
    TRY(check_placed(view, placement::adapters, list.adapter));
    return row_page(view, "discrepancies", hub::discrepancies, list.prefix, list.page,
                    [&](std::string_view, Value row) {
                      if (list.state != "all" && list.state != text_of(row, "state"))
                        return Value{};
                      // The field "open" is internal. It holds the adapter's name while the
                      // discrepancy is open.
                      row.erase("open");
                      row.set("etag", Value::string(discrepancy_etag(row)));
                      return row;
                    });
  });
}

// --- Explaining and reopening ---

// A request to explain or reopen the discrepancy `key` of the reconciliation `name`.
struct Explanation {
  std::string adapter, name, key;
  std::string reason;  // If it is empty, the discrepancy is reopened.
  bool is_explaining() const { return !reason.empty(); }
};

Result<Explanation> explanation_of(const Call& call, bool is_explaining, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY(need_collections(call.principal, {hub::discrepancies}));
  Explanation explanation;
  TRY_ASSIGN(explanation.adapter, placed_name_of(call.request, placement::adapters));
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(explanation.name, members.text("name"));
  TRY_ASSIGN(explanation.key, members.text("key"));
  if (is_explaining) {
    TRY_ASSIGN(explanation.reason, members.text("reason"));
    if (explanation.reason.empty() ||
        explanation.reason.size() > integration::explanation_bytes_max)
      return members.at("reason").wrong(
          "must have 1 to " + std::to_string(integration::explanation_bytes_max) + " bytes");
  }
  TRY(members.finish());
  return explanation;
}

// Returns the JSON merge patch for the discrepancy's row. A null value removes a field.
Value patch_of(const Explanation& explanation, const std::string& who, const std::string& now) {
  if (explanation.is_explaining())
    return Value::object({{"state", Value::string("explained")},
                          {"explained_by", Value::string(who)},
                          {"explained_at", Value::string(now)},
                          {"explanation", Value::string(explanation.reason)},
                          {"open", Value{}}});
  return Value::object({{"state", Value::string("open")},
                        {"explained_by", Value{}},
                        {"explained_at", Value{}},
                        {"explanation", Value{}},
                        {"open", Value::string(explanation.adapter)}});
}

Result<Write> explained_write(const record::StateReader& view, const Explanation& explanation,
                              const Call& call, const std::string& operation,
                              const std::string& now) {
  const std::string key =
      integration::discrepancy_key(explanation.adapter, explanation.name, explanation.key);
  TRY(record::check_record_key(key));
  const auto row = integration::find_value(view, hub::discrepancies, key);
  if (!row || !row->is(json::Type::object))
    return fail(Errc::not_found, "reconciliation '" + explanation.name + "' of adapter '" +
                                     explanation.adapter + "' has no discrepancy '" +
                                     explanation.key + "'");
  if (!record::find_outcome(view, operation))
    TRY(check_as_shown(call.request, discrepancy_etag(*row)));
  Write write;
  // The last argument is the state that the discrepancy must have before the change.
  record::add_patch(write.command, hub::discrepancies, key,
                    patch_of(explanation, call.principal.name, now),
                    explanation.is_explaining() ? "open" : "explained");
  // This condition makes the write fail if a reconciliation has changed the discrepancy since it
  // was read.
  if (const Value* fields = row->find("fields"))
    write.command.checks.back().condition.fields.push_back(
        {"/fields", Bytes{json::to_text(*fields)}});
  return write;
}

void change_explanation(const CallPtr& call, bool is_explaining) {
  std::string wrong_at;
  const auto explanation = explanation_of(*call, is_explaining, wrong_at);
  if (!explanation) return call->refuse(explanation.error(), {}, wrong_at);
  const std::string now = time_text(sys::millis_of(call->context->clock.wall()));
  std::string target = explanation->adapter + "/" + explanation->name + "/" + explanation->key;
  if (is_explaining) target += ": " + explanation->reason;
  change_rows(call, is_explaining ? "explain discrepancy" : "reopen discrepancy", std::move(target),
              [explanation = *explanation, now, call](const record::StateReader& view,
                                                      const std::string& operation) {
                return explained_write(view, explanation, *call, operation, now);
              });
}

void explain_discrepancy(const CallPtr& call) {
  change_explanation(call, true);
}

void reopen_discrepancy(const CallPtr& call) {
  change_explanation(call, false);
}

}  // namespace

void add_reconciliation_routes(Routes& routes) {
  routes.add(Method::get, "/v1/adapters/{adapter}/reconciliations", list_reconciliations);
  routes.add(Method::get, "/v1/adapters/{adapter}/discrepancies", list_discrepancies);
  routes.add(Method::post, "/v1/adapters/{adapter}/discrepancies/explain", explain_discrepancy);
  routes.add(Method::post, "/v1/adapters/{adapter}/discrepancies/reopen", reopen_discrepancy);
}

}  // namespace mainstay::api
