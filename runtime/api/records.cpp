// The routes that put, patch, delete and list records, and that read a record's current or earlier
// version. A Call is one HTTP request with the means to answer it. Its backend() is the node.
//
// A write is parsed into a command. submit() (writing.hpp) commits that command and responds.
//
// A read of one record first waits in await_need() until this node meets the requested consistency
// level (ReadNeed). It then takes the cheapest path that works:
//
//   1. answer_without_blocking() tries Backend::glance(), a lookup that never blocks.
//   2. answer_on_http_thread() tries Backend::look_up(), a lookup that may block.
//   3. The same function finally opens a "view", which is a snapshot of all records.
//
// Both lookups respond through answer_newest(). A read of an earlier version always needs a view.
//
// records_response() builds one page of a list. For a count or a CSV file, answer_whole_list()
// reads all pages and combines them. A "tombstone" is the marker that a deleted record leaves
// behind.
#include <algorithm>

#include "runtime/api/author.hpp"
#include "runtime/api/foreign_session.hpp"
#include "runtime/api/index_query.hpp"
#include "runtime/api/long_read.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/record_filter.hpp"
#include "runtime/api/record_restore.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/api/writing.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Request;
using http::Response;
using record::ActionKind;

constexpr std::string_view list_path = "/v1/collections/{collection}/records";
constexpr std::string_view record_path = "/v1/collections/{collection}/records/{key}";

ActionKind action_kind_of(Method method) {
  if (method == Method::put) return ActionKind::put;
  return method == Method::patch ? ActionKind::patch : ActionKind::remove;
}

// Parses and validates a write request, so that an invalid request is rejected before it is
// proposed to the log.
Result<Write> parse_record_write(const Call& call) {
  const Request& request = call.request;
  TRY(check_query(request, {}));
  record::Action action;
  action.kind = action_kind_of(request.method);
  action.collection = request.captures.at(0);
  action.key = request.captures.at(1);
  TRY(check_writable(action.collection));
  TRY_ASSIGN(record::Condition condition, condition_of(request));
  if (action.kind == ActionKind::remove) {
    TRY(check_no_body(request));
  } else {
    TRY(check_value(request, action.kind == ActionKind::patch ? merge_patch_type : ""));
    action.value = request.body;
  }
  const Hash128 hash = request_hash({"record", to_string(request.method), action.collection,
                                     action.key, action.value.view(), text_of(condition)});
  Write write;
  write.command = record::single(std::move(action), std::move(condition));
  write.command.request_hash = hash;
  TRY_ASSIGN(write.command.operation, operation_for(call));
  return write;
}

void write_record(const CallPtr& call) {
  if (reject_if_overloaded(*call)) return;
  auto write = parse_record_write(*call);
  if (!write) return call->refuse(write.error());
  submit(call, std::move(*write), written_response);
}

struct ReadRequest {
  std::string collection, key;
  record::Condition condition;
  RecordMoment moment;
  ReadNeed need;
};

Result<ReadRequest> read_request_of(const Request& request) {
  TRY(check_query(request, {"level", "revision", "at"}));
  ReadRequest read;
  read.collection = request.captures.at(0);
  read.key = request.captures.at(1);
  TRY(record::check_collection_name(read.collection));
  TRY(record::check_record_key(read.key));
  TRY_ASSIGN(read.need, need_of(request));
  TRY_ASSIGN(const auto revision, number_parameter(request, "revision", 1, UINT64_MAX));
  TRY_ASSIGN(read.moment, record_moment_of(revision, request.parameter("at")));
  TRY_ASSIGN(read.condition, condition_of(request));
  return read;
}

// Returns true if the read's header If-None-Match matches `version`, so the client already has that
// version. "If-None-Match: *" is parsed as `must_be_absent`, and matches every version.
bool has_version(const record::Condition& condition, record::Version version) {
  const auto& versions = condition.version_is_not;
  return condition.must_be_absent ||
         std::find(versions.begin(), versions.end(), version) != versions.end();
}

// Returns the response for a record that exists: 412 if If-Match fails, 304 if If-None-Match
// matches, and otherwise the value.
Response value_response(const Call& call, const record::Record& record, const ReadRequest& read) {
  Response response;
  response.headers.reserve(4);  // These are the author, the ETag, the revision and the session.
  if (read.condition.version_is && *read.condition.version_is != record.version) {
    response = failure_response(Error{Errc::precondition_failed,
                                      "the record is at version " + std::to_string(record.version) +
                                          ", which does not match If-Match"},
                                "", call.instance());
  } else if (has_version(read.condition, record.version)) {
    response.status = 304;
  } else {
    response.content_type = "application/json";
    response.body = record.value;
    add_author_header(response, record);
  }
  response.headers.emplace_back("ETag", etag_of(record.version));
  response.headers.emplace_back(revision_header, std::to_string(record.revision));
  return response;
}

// The fast path of a read. It responds from a single lookup, because opening a view might have to
// wait for a commit. Returns false without responding if the record is missing or a view is needed.
bool answer_newest(const Call& call, const ReadRequest& read, const Result<record::Lookup>& found) {
  if (!found || !found->record || found->record->tombstone) return false;
  // If a person wrote the record, the author's name is stored separately, and reading it needs a
  // view.
  if (!record::person_key(found->record->author).empty()) return false;
  Response response = value_response(call, *found->record, read);
  response.headers.emplace_back(session_header, session_of(found->revision));
  call.answer(std::move(response));
  return true;
}

// Responds to a read. It may block, so it must run on an HTTP thread.
void answer_on_http_thread(const Call& call, const ReadRequest& read) {
  if (!read.moment.is_past() &&
      answer_newest(call, read, call.backend().look_up(read.collection, read.key)))
    return;
  read_view(call, [&](const record::StateReader& view) -> Result<Response> {
    TRY_ASSIGN(const record::Record record,
               live_record_at(*call.context, view, read.collection, read.key, read.moment));
    return value_response(call, with_name(view, record), read);
  });
}

// Tries to respond without blocking, and otherwise posts the read to an HTTP thread.
void answer_without_blocking(const CallPtr& call, const ReadRequest& read) {
  if (!read.moment.is_past() &&
      answer_newest(*call, read, call->backend().glance(read.collection, read.key)))
    return;
  call->responder.post([call, read] { answer_on_http_thread(*call, read); });
}

void read_record(const CallPtr& call) {
  auto request = read_request_of(call->request);
  if (!request) return call->refuse(request.error());
  const ReadNeed need = request->need;
  await_need(call, need, [call, read = std::move(*request)](const Result<void>& ready) mutable {
    if (!ready) return call->refuse(ready.error());
    call->responder.resume([call, read = std::move(read)] { answer_without_blocking(call, read); });
  });
}

// A parsed request to list the records of a collection.
struct RecordList {
  std::string collection, prefix, after;
  std::size_t limit = 0;
  // Set if the list is read through an index. `prefix` and `after` are then unused.
  std::optional<IndexQuery> query;
  bool deleted = false;  // If true, deleted records are listed instead of live ones.
  RecordFilter filter;
  bool only_count = false, as_csv = false, authors = false;
  ReadNeed need;
};

Result<RecordList> record_list_of(const Request& request) {
  constexpr std::string_view where = "where[";
  RecordList list;
  Request without_filters;
  for (const auto& [name, value] : request.query) {
    if (name == "where")
      return fail(Errc::invalid_argument, "a filter must name a field, as in where[/status]=open");
    if (name.starts_with(where) && name.ends_with(']')) {
      TRY(list.filter.add(name.substr(where.size(), name.size() - where.size() - 1), value));
    } else {
      without_filters.query.emplace_back(name, value);
    }
  }
  TRY(check_query(without_filters, {"prefix", "after", "limit", "level", "index", "from", "to",
                                    "value", "deleted", "where", "count", "format", "authors"}));
  TRY_ASSIGN(const std::string count, choice_parameter(request, "count", {"true", "false"}));
  TRY_ASSIGN(const std::string format, choice_parameter(request, "format", {"json", "csv"}));
  TRY_ASSIGN(const std::string authors, choice_parameter(request, "authors", {"true", "false"}));
  list.authors = authors == "true";
  list.only_count = count == "true";
  list.as_csv = format == "csv";
  if (list.only_count && list.as_csv)
    return fail(Errc::invalid_argument, "a count is not available as CSV");
  list.collection = request.captures.at(0);
  TRY(record::check_collection_name(list.collection));
  TRY_ASSIGN(list.limit, limit_of(request));
  TRY_ASSIGN(list.need, need_of(request));
  TRY_ASSIGN(list.query, index_query_of(request));
  if (const std::string* deleted = request.parameter("deleted"); deleted && *deleted != "false") {
    if (*deleted != "true" || list.query)
      return fail(Errc::invalid_argument,
                  "the parameter 'deleted' must be true or false, and cannot be used with 'index'");
    if (!list.filter.empty())
      return fail(Errc::invalid_argument, "deleted records have no fields to filter by");
    list.deleted = true;
  }
  if (list.query) return list;
  TRY_ASSIGN(list.prefix, key_parameter(request, "prefix"));
  TRY_ASSIGN(list.after, key_parameter(request, "after"));
  return list;
}

void append_deletion(std::string& out, std::string_view key, const record::Record& record,
                     const record::TimeState& times) {
  out += "{\"key\":" + json_string(key) + ",\"version\":" + std::to_string(record.version);
  out += ",\"revision\":" + std::to_string(record.revision);
  record::append_author(out, record);
  out += ",\"time\":\"" + time_text(times.time_of(record)) + "\",\"deleted\":true}";
}

// Builds one page of the list. The records come from an index if there is a query, and otherwise
// from a scan in key order. `row` is the collection's metadata, if there is any. Page collects the
// JSON items. Its take_row() is called for each scanned record, and returns false once the page is
// full. `next` is the cursor from which the client requests the following page.
Result<Response> records_response(const Context& context, const record::StateReader& view,
                                  const RecordList& list) {
  TRY_ASSIGN(const auto row, collection_in(context, view, list.collection));
  if (!list.filter.empty()) {
    const auto declared =
        record::find_value(view, record::system_collection::collections, list.collection);
    TRY(list.filter.check(declared.value_or(json::Value{})));
  }
  // A count pages through the records like a list, with an empty object for each match.
  // answer_whole_list() then adds up the items of all pages.
  Page page{"records", list.only_count ? page_scanned_max : list.limit};
  // The size of the records that were read but are not in the response. The page also ends if this
  // grows too large, which bounds the work of a count or a selective filter.
  std::size_t unlisted_bytes = 0;
  std::string next;
  std::optional<std::string> doubtful;  // The key of a record that the filter cannot judge.
  // Adds a live record to the page if it passes the filter.
  const auto add = [&](std::string_view key, const record::Record& record) {
    const auto match = list.filter.match(record.value.view());
    if (match == RecordFilter::Match::doubtful) doubtful = key;
    const bool matches = match == RecordFilter::Match::yes;
    if (matches && !list.only_count)
      return append_record(page.begin_item(), key, list.authors ? with_name(view, record) : record,
                           list.authors);
    if (matches) page.begin_item() += "{}";
    unlisted_bytes += record.value.size();
    if (unlisted_bytes >= page_bytes_max) page.end_early();
  };
  if (list.query) {
    TRY(scan_query(view, list.collection, row, *list.query, page, next, add));
  } else if (!list.deleted || !row || row->tombstones != 0) {
    // Without an index, the records are scanned in key order. The scan is not needed if deleted
    // records are wanted and the collection has none.
    const auto times = list.deleted ? record::read_time_state(view) : record::TimeState{};
    std::string last;
    view.scan_records(list.collection, list.prefix, list.after,
                      [&](std::string_view key, const record::Record& record) {
                        if (page.full() || !page.take_row()) return false;
                        last = key;
                        if (record.tombstone != list.deleted) return true;
                        if (list.deleted)
                          append_deletion(page.begin_item(), key, with_name(view, record), times);
                        else
                          add(key, record);
                        return true;
                      });
    next = json_string(last);
  }
  if (doubtful)
    return fail(Errc::invalid_argument,
                "the record '" + *doubtful +
                    "' has a text that differs from the filter only in trailing zeros, so it may "
                    "be the same amount or another code. Give the wanted text in quotes");
  Response response = std::move(page).finish(next);
  response.headers.emplace_back(revision_header, std::to_string(view.counters().revision));
  return response;
}

Result<Response> record_page(const Context& context, const record::StateReader& view,
                             const Request& request) {
  TRY_ASSIGN(const RecordList list, record_list_of(request));
  return records_response(context, view, list);
}

void list_records(const CallPtr& call) {
  const auto list = record_list_of(call->request);
  if (list && (list->only_count || list->as_csv))
    return answer_whole_list(call, {"records", {"key", "version", "revision"}, record_page});
  read_asked(call, list, with_context(*call, records_response));
}

}  // namespace

// Returns true for a call to an actor, and for a path of the form /v1/collections/NAME/records/KEY.
// Such requests are quick to handle. It is declared in api.hpp.
bool is_brief(const http::Request& head) {
  constexpr std::string_view collections = "/v1/collections/", records = "/records/";
  std::string_view path = head.path();
  if (path.starts_with("/v1/actors/")) return head.method == Method::post;
  if (!path.starts_with(collections)) return false;
  path.remove_prefix(collections.size());
  path.remove_prefix(std::min(path.find('/'), path.size()));
  return path.starts_with(records) && path.find('/', records.size()) == std::string_view::npos;
}

void add_record_routes(Routes& routes) {
  routes.add(Method::get, list_path, list_records);
  routes.add(Method::put, record_path, write_record);
  routes.add(Method::get, record_path, read_record);
  routes.add(Method::patch, record_path, write_record);
  routes.add(Method::remove, record_path, write_record);
  add_record_restore_routes(routes);
}

}  // namespace mainstay::api
