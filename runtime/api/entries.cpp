// The routes that post entries to a ledger and list them. An entry moves a quantity from one
// balance to another. Each of the two balances is identified by its dimension values, such as item
// and location.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/api/body.hpp"
#include "runtime/api/long_read.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/api/writing.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Request;
using http::Response;

constexpr std::string_view path = "/v1/collections/{collection}/entries";

// Adds one entry to the write. The entry's field "id" becomes the key of its record.
Result<void> add_entry(Write& write, const std::string& collection, const json::Value& entry,
                       const BodyLocation& location) {
  TRY_ASSIGN(Members members, Members::of(entry, location));
  record::Action action;
  action.kind = record::ActionKind::post;
  action.collection = collection;
  TRY_ASSIGN(action.key, members.text("id"));
  json::Value rest = entry;
  rest.erase("id");
  action.value = Bytes{json::to_text(rest)};
  write.command.actions.push_back(std::move(action));
  write.actions.push_back(location.pointer());
  return {};
}

Result<Write> parse_entry_write(const Call& call, std::string& wrong_at) {
  const Request& request = call.request;
  TRY(check_query(request, {}));
  Write write;
  const std::string& collection = request.captures.at(0);
  TRY(check_writable(collection));
  TRY_ASSIGN(const json::Value body, envelope_of(request));
  const BodyLocation location{wrong_at};
  TRY_ASSIGN(Members members, Members::of(body, location));
  // The body is a list only if it has no "id", because a single entry may have a dimension named
  // "entries".
  if (members.has("entries") && !members.has("id")) {
    TRY_ASSIGN(const json::Array* entries,
               members.array("entries", limits::transaction_actions_max));
    TRY(members.finish());
    for (std::size_t i = 0; i < entries->size(); ++i)
      TRY(add_entry(write, collection, (*entries)[i], location.at("entries").at(i)));
  } else {
    TRY(add_entry(write, collection, body, location));
  }
  write.command.request_hash = request_hash({"entries", collection, request.body.view()});
  TRY_ASSIGN(write.command.operation, operation_for(call));
  return write;
}

void post_entries(const CallPtr& call) {
  if (reject_if_overloaded(*call)) return;
  std::string wrong_at;
  auto write = parse_entry_write(*call, wrong_at);
  if (!write) return call->refuse(write.error(), {}, wrong_at);
  std::vector<std::string> ids;
  for (const record::Action& action : write->command.actions) ids.push_back(action.key);
  submit(call, std::move(*write),
         [ids = std::move(ids)](const record::Outcome& outcome, const std::string& operation) {
           bool created = false;
           std::string body = "{\"revision\":" + std::to_string(outcome.revision) +
                              ",\"operation\":" + json_string(operation) + ",\"results\":[";
           for (std::size_t i = 0; i < ids.size() && i < outcome.results.size(); ++i) {
             const bool changed = outcome.results[i].changed;
             created = created || changed;
             body += (i == 0 ? "" : ",") + ("{\"id\":" + json_string(ids[i])) +
                     ",\"created\":" + (changed ? "true" : "false") + "}";
           }
           Response response = http::json_response(created ? 201 : 200, body + "]}");
           if (outcome.revision != 0)
             response.headers.emplace_back(revision_header, std::to_string(outcome.revision));
           return response;
         });
}

struct EntryList {
  std::string collection, prefix, after;
  // Only entries that affect balances with these dimension values are listed.
  record::Dimensions wanted;
  std::size_t limit = 0;
  ReadNeed need;
  bool authors = false;
};

Result<EntryList> entry_list_of(const Request& request) {
  constexpr std::string_view filter = "dimensions[";
  EntryList list;
  Request without_filters;
  for (const auto& [name, value] : request.query)
    if (name.starts_with(filter) && name.ends_with(']'))
      list.wanted.emplace_back(name.substr(filter.size(), name.size() - filter.size() - 1), value);
    else
      without_filters.query.emplace_back(name, value);
  TRY(check_query(without_filters, {"prefix", "after", "limit", "level", "format", "authors"}));
  list.collection = request.captures.at(0);
  TRY(record::check_collection_name(list.collection));
  TRY_ASSIGN(list.prefix, key_parameter(request, "prefix"));
  TRY_ASSIGN(list.after, key_parameter(request, "after"));
  TRY_ASSIGN(list.limit, limit_of(request));
  TRY_ASSIGN(list.need, need_of(request));
  TRY_ASSIGN(const std::string authors, choice_parameter(request, "authors", {"true", "false"}));
  list.authors = authors == "true";
  return list;
}

Result<void> check_entry_filter(const record::LedgerDeclaration& ledger, const EntryList& list) {
  const auto& names = ledger.dimensions;
  for (const auto& [name, value] : list.wanted)
    if (std::find(names.begin(), names.end(), name) == names.end())
      return fail(Errc::invalid_argument,
                  fmt::format("the ledger '{}' has no dimension '{}'. The dimensions are: {}",
                              list.collection, name, fmt::join(names, ", ")));
  return {};
}

// Returns the amount by which the entry changes the sum of the balances that match `wanted`.
// Returns nullopt if it affects none of them.
std::optional<Decimal> change_by_entry(const record::LedgerDeclaration& ledger,
                                       const record::Dimensions& wanted, std::string_view id,
                                       std::string_view stored) {
  // Entries are stored in canonical JSON, so a matching entry contains the JSON text of every
  // wanted value. A text search therefore rules out most entries without parsing them.
  for (const auto& [name, value] : wanted)
    if (stored.find(json::to_text(json::Value::string(value))) == std::string_view::npos)
      return std::nullopt;
  const auto entry = record::parse_entry(ledger, id, stored);
  if (!entry) return std::nullopt;
  const auto matches = [&wanted](const record::Dimensions& end) {
    return std::all_of(wanted.begin(), wanted.end(), [&end](const auto& one) {
      return std::find(end.begin(), end.end(), one) != end.end();
    });
  };
  const bool takes = matches(entry->from), adds = matches(entry->to);
  // A move between two matching balances leaves their sum unchanged. Subtracting the quantity from
  // itself gives a zero with the same number of decimal places.
  if (takes && adds) return entry->quantity.minus(entry->quantity).value_or(Decimal{});
  if (takes) return entry->quantity.negated();
  return adds ? std::optional{entry->quantity} : std::nullopt;
}

Result<Response> entries_response(const Context& context, const record::StateReader& view,
                                  const EntryList& list) {
  TRY(collection_in(context, view, list.collection));
  TRY_ASSIGN(const record::LedgerDeclaration ledger, ledger_in(view, list.collection));
  TRY(check_entry_filter(ledger, list));
  Page page{"entries", list.limit};
  const record::TimeState times = record::read_time_state(view);
  std::string last;
  view.scan_records(list.collection, list.prefix, list.after,
                    [&](std::string_view key, const record::Record& record) {
                      if (!page.take_row()) return false;
                      last = key;
                      if (record.tombstone) return true;
                      std::optional<Decimal> change;
                      if (!list.wanted.empty()) {
                        change = change_by_entry(ledger, list.wanted, key, record.value.view());
                        if (!change) return true;
                      }
                      std::string& out = page.begin_item();
                      out += "{\"id\":" + json_string(key) +
                             ",\"revision\":" + std::to_string(record.revision) + ",\"time\":\"" +
                             time_text(times.time_of(record)) + "\",\"entry\":";
                      out += record.value.view();
                      if (change) out += ",\"change\":\"" + change->to_string() + "\"";
                      if (list.authors) record::append_author(out, with_name(view, record));
                      out += '}';
                      return true;
                    });
  Response response = std::move(page).finish(json_string(last));
  response.headers.emplace_back(revision_header, std::to_string(view.counters().revision));
  return response;
}

Result<Response> entry_page(const Context& context, const record::StateReader& view,
                            const Request& request) {
  TRY_ASSIGN(const EntryList list, entry_list_of(request));
  return entries_response(context, view, list);
}

void list_entries(const CallPtr& call) {
  const auto format = choice_parameter(call->request, "format", {"json", "csv"});
  if (!format) return call->refuse(format.error());
  if (*format == "csv")
    return answer_whole_list(call, {"entries", {"id", "revision", "time"}, entry_page});
  read_asked(call, entry_list_of(call->request), with_context(*call, entries_response));
}

}  // namespace

void add_entry_routes(Routes& routes) {
  routes.add(Method::post, path, post_entries);
  routes.add(Method::get, path, list_entries);
}

}  // namespace mainstay::api
