// The routes that list and resolve write conflicts between regions. A conflict arises if both
// regions change the same record. One version wins, and the conflict keeps the losing version. The
// action "take" writes the losing version again, and "drop" deletes the conflict and leaves the
// record unchanged.
//
// A token can see and resolve only the conflicts in collections that it may access.
#include <limits>

#include "runtime/api/body.hpp"
#include "runtime/api/planned_change.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/regions.hpp"
#include "runtime/api/render.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/operations/region/settle.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/internal_collections.hpp"

namespace mainstay::api {

namespace {

// The ID of a conflict starts with "auto-" if it expires on its own, and with "open-" if a person
// must decide. Conflicts are listed in the order of their IDs, so a list that starts after this
// cursor has only the undecided ones.
constexpr std::string_view before_undecided = "open";

struct ConflictQuery : ListRequest {
  std::string collection;  // If it is empty, all collections are listed.
};

Result<ConflictQuery> conflict_query_of(const Call& call) {
  const http::Request& request = call.request;
  TRY(check_query(request, {"collection", "undecided", "after", "limit", "level"}));
  TRY_ASSIGN(ListRequest list, list_request_of(request));
  ConflictQuery query{std::move(list), {}};
  if (const std::string* collection = request.parameter("collection")) {
    query.collection = well_formed(*collection);
    TRY(call.principal.need_collection(query.collection));
  }
  const std::string* undecided = request.parameter("undecided");
  if (undecided != nullptr && *undecided != "true" && *undecided != "false")
    return fail(Errc::invalid_argument, "the parameter 'undecided' must be true or false");
  if (undecided != nullptr && *undecided == "true" && query.after < before_undecided)
    query.after = before_undecided;
  return query;
}

// Returns the collection that the conflict concerns. For a conflict about a declaration, that is
// the collection being declared.
const std::string& collection_in_conflict(const record::Conflict& conflict) {
  return conflict.collection == record::system_collection::collections ? conflict.key
                                                                       : conflict.collection;
}

void list_conflicts(const CallPtr& call) {
  read_asked(call, conflict_query_of(*call),
             [call](const record::StateReader& view, const ConflictQuery& query) {
               const record::Pairing pairing = record::read_pairing(view);
               Page page{"conflicts", query.limit};
               std::string last;
               record::scan_conflicts(view, query.after, [&](const record::Conflict& conflict) {
                 if (!page.take_row()) return false;
                 last = conflict.id;
                 const std::string& collection = collection_in_conflict(conflict);
                 if ((query.collection.empty() || query.collection == collection) &&
                     call->principal.may_see(collection))
                   json::append_text(page.begin_item(), region::conflict_value(conflict, pairing));
                 return true;
               });
               return std::move(page).finish(json_string(last));
             });
}

Result<record::Conflict> visible_conflict(const record::StateReader& view, const std::string& id,
                                          const Principal& principal) {
  auto conflict = record::find_conflict(view, id);
  if (!conflict)
    return fail(Errc::not_found,
                "there is no such conflict. It may have been settled in either region. Run "
                "`mainstay conflict list`");
  TRY(principal.need_collection(collection_in_conflict(*conflict)));
  return *std::move(conflict);
}

// Returns the conflict if the caller may resolve it. For an internal collection, that requires the
// role operator. Ordinary clients cannot write declarations or the hub's records, so they must not
// discard versions of them either.
Result<record::Conflict> conflict_to_settle(const record::StateReader& view, const std::string& id,
                                            const Principal& principal) {
  TRY_ASSIGN(record::Conflict conflict, visible_conflict(view, id, principal));
  if (record::is_internal(conflict.collection)) TRY(principal.need(Role::operating));
  return conflict;
}

void show_conflict(const CallPtr& call) {
  if (auto query = check_query(call->request, {"level"}); !query)
    return call->refuse(query.error());
  const auto need = need_of(call->request);
  if (!need) return call->refuse(need.error());
  read(call, *need, [call](const record::StateReader& view) -> Result<http::Response> {
    TRY_ASSIGN(const record::Conflict conflict,
               visible_conflict(view, call->request.captures.at(0), call->principal));
    std::string body = region::conflict_with_values(view, conflict);
    // The closing brace is removed, so that the author's fields can be added to the object.
    body.pop_back();
    if (const auto row = view.find_record(record::system_collection::conflicts, conflict.id))
      record::append_author(body, with_name(view, *row));
    return http::json_response(200, body + '}');
  });
}

// Parses a request to take the losing version. The optional field "version" is the version that the
// record must currently have, where 0 means that it must be absent.
Result<PlannedAction> take_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, optional_body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto version,
             members.optional_number("version", 0, std::numeric_limits<std::int64_t>::max()));
  TRY(members.finish());
  const std::string id = call.request.captures.at(0);
  return PlannedAction{
      "take conflict", id, tool_command({"conflict", "take", id}),
      [id, version, principal = call.principal](
          const record::StateReader& view, const record::RegionFacts&) -> Result<region::Plan> {
        TRY_ASSIGN(const record::Conflict conflict, conflict_to_settle(view, id, principal));
        return region::plan_take(view, conflict, version);
      }};
}

Result<PlannedAction> drop_action_of(const Call& call, std::string& wrong_at) {
  TRY(check_no_members(call.request, wrong_at));
  const std::string id = call.request.captures.at(0);
  return PlannedAction{
      "drop conflict", id, tool_command({"conflict", "drop", id}),
      [id, principal = call.principal](const record::StateReader& view,
                                       const record::RegionFacts&) -> Result<region::Plan> {
        TRY_ASSIGN(const record::Conflict conflict, conflict_to_settle(view, id, principal));
        return region::plan_drop(view, conflict);
      }};
}

}  // namespace

void add_conflict_routes(Routes& routes) {
  using http::Method;
  routes.add(Method::get, "/v1/conflicts", list_conflicts);
  routes.add(Method::get, "/v1/conflicts/{conflict}", show_conflict);
  routes.add(Method::post, "/v1/conflicts/{conflict}/take",
             [](const CallPtr& call) { run_planned_action(call, take_action_of); });
  routes.add(Method::post, "/v1/conflicts/{conflict}/drop",
             [](const CallPtr& call) { run_planned_action(call, drop_action_of); });
}

}  // namespace mainstay::api
