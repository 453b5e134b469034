// The route that lists the retained versions of a record.
#include "runtime/api/reading.hpp"
#include "runtime/api/times.hpp"
#include "runtime/cluster/actor_deliveries.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

using http::Response;

struct HistoryRequest {
  std::string collection, key;
  record::Revision before = UINT64_MAX;
  std::size_t limit = 0;
  ReadNeed need;
};

Result<HistoryRequest> history_request_of(const http::Request& request) {
  TRY(check_query(request, {"before", "limit", "level"}));
  HistoryRequest history;
  history.collection = request.captures.at(0);
  history.key = request.captures.at(1);
  TRY(record::check_collection_name(history.collection));
  TRY(record::check_record_key(history.key));
  TRY_ASSIGN(const auto before, number_parameter(request, "before", 1, UINT64_MAX));
  history.before = before.value_or(UINT64_MAX);
  TRY_ASSIGN(history.limit, limit_of(request));
  TRY_ASSIGN(history.need, need_of(request));
  return history;
}

// Returns the method and the caller of the turn that wrote this state of an actor, or else null.
json::Value turn_value(const record::StateReader& view, const HistoryRequest& history,
                       record::Revision revision) {
  if (!view.find_collection(cluster::mail::collection_of(history.collection))) return {};
  const auto cause = cluster::cause_of_turn(view, history.collection, history.key, revision);
  if (!cause) return {};
  json::Value turn = json::Value::object({{"method", json::Value::string(cause->method)}});
  cluster::mail::add_caller(turn, history.collection, *cause);
  return turn;
}

void append_version(std::string& out, const record::Record& record, std::uint64_t millis,
                    const json::Value& turn) {
  out += "{\"version\":" + std::to_string(record.version);
  out += ",\"revision\":" + std::to_string(record.revision);
  out += ",\"time\":\"" + time_text(millis) + "\"";
  record::append_author(out, record);
  if (!turn.is(json::Type::null)) out += ",\"turn\":" + json::to_text(turn);
  out += record.tombstone ? ",\"type\":\"delete\"" : ",\"type\":\"put\",\"value\":";
  out += record.value.view();
  out += '}';
}

Result<Response> history_response(const Context& context, const record::StateReader& view,
                                  const HistoryRequest& history) {
  TRY(collection_in(context, view, history.collection));
  Page page{"versions", history.limit};
  record::Revision last = 0;
  const record::TimeState times = record::read_time_state(view);
  const auto visit = [&](const record::Record& record) {
    if (!page.take_row()) return false;
    append_version(page.begin_item(), with_name(view, record), times.time_of(record),
                   turn_value(view, history, record.revision));
    last = record.revision;
    return true;
  };
  // The current version is stored apart from the earlier ones. Versions are listed newest first.
  const auto newest = view.find_record(history.collection, history.key);
  if (newest && newest->revision < history.before) visit(*newest);
  view.scan_history(history.collection, history.key, history.before - 1, visit);
  if (last == 0 && !newest)
    return fail(Errc::not_found, "collection '" + history.collection + "' has no record '" +
                                     history.key + "' and no history for that key");
  return std::move(page).finish(std::to_string(last));
}

void read_history(const CallPtr& call) {
  read_asked(call, history_request_of(call->request), with_context(*call, history_response));
}

}  // namespace

void add_history_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/collections/{collection}/records/{key}/history", read_history);
}

}  // namespace mainstay::api
