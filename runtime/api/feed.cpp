#include "runtime/api/feed.hpp"

#include <algorithm>
#include <set>

#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/expired_changes.hpp"
#include "runtime/record/filtered_changes.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

// A chunk of a stream ends once it reaches this size. Its last change may exceed the limit.
constexpr std::size_t feed_chunk_bytes = 256 * limits::kib;
// A page never splits a commit. A commit that is larger than this can be read only as a stream.
constexpr std::size_t commit_bytes_max = 16 * limits::mib;

// Chooses the format from the header Accept. If it names both stream formats, the first one wins.
FeedForm form_of(const http::Request& request) {
  const auto accept = request.headers.find("Accept");
  if (!accept || request.method == http::Method::head) return FeedForm::page;
  const auto lines =
      std::min(accept->find("application/x-ndjson"), accept->find("application/ndjson"));
  const auto events = accept->find("text/event-stream");
  if (lines == std::string_view::npos && events == std::string_view::npos) return FeedForm::page;
  return events < lines ? FeedForm::events : FeedForm::lines;
}

Result<std::vector<std::string>> collections_of(const std::string& list,
                                                const Principal& principal) {
  std::vector<std::string> names;
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    names.push_back(list.substr(begin, end - begin));
    TRY(record::check_collection_name(names.back()));
    TRY(principal.need_collection(names.back()));
    begin = end + 1;
  }
  return names;
}

// Returns the revision to start after. A reconnecting browser's header Last-Event-ID takes
// precedence over the parameter `after`.
Result<std::optional<record::Revision>> after_of(const http::Request& request, FeedForm form) {
  const std::string* after = request.parameter("after");
  if (form == FeedForm::events)
    if (const auto last = request.headers.find("Last-Event-ID"); last) {
      http::Request given;
      given.query.emplace_back("Last-Event-ID", std::string{*last});
      return number_parameter(given, "Last-Event-ID", 0, UINT64_MAX);
    }
  if (after != nullptr && *after == "now") return std::optional<record::Revision>{};
  TRY_ASSIGN(const auto revision, number_parameter(request, "after", 0, UINT64_MAX));
  return std::optional{revision.value_or(0)};
}

// Appends JSON text with its line breaks replaced by spaces, because each change must be on one
// line. This is safe, because a line break in JSON can only be white space between tokens.
void append_on_one_line(std::string& out, std::string_view json) {
  const std::size_t begin = out.size();
  out += json;
  for (std::size_t i = begin; i < out.size(); ++i)
    if (out[i] == '\n' || out[i] == '\r') out[i] = ' ';
}

}  // namespace

Result<FeedRequest> feed_request_of(const Call& call) {
  const http::Request& request = call.request;
  TRY(check_query(request, {"after", "history", "collection", "wait", "limit", "level"}));
  FeedRequest feed;
  feed.form = form_of(request);
  TRY_ASSIGN(feed.after, after_of(request, feed.form));
  if (const std::string* history = request.parameter("history"); history != nullptr)
    feed.history = *history;
  if (const std::string* list = request.parameter("collection"); list != nullptr) {
    TRY_ASSIGN(feed.collections, collections_of(*list, call.principal));
  }
  TRY_ASSIGN(const auto wait, number_parameter(request, "wait", 0, limits::request_ms_max));
  if (wait) feed.wait = Millis{static_cast<std::int64_t>(*wait)};
  if (feed.form != FeedForm::page && request.parameter("limit") != nullptr)
    return fail(Errc::invalid_argument,
                "the parameter 'limit' cannot be used when the change feed is streamed. Remove "
                "'limit', or request one page with Accept: application/json");
  TRY_ASSIGN(feed.limit, limit_of(request, limits::list_records_max));
  TRY_ASSIGN(feed.need, need_of(request));
  return feed;
}

// Returns true if changes that the request needs have expired. The "floor" is the revision up to
// which the feed's changes have expired. A request for specific collections can start before the
// floor, if no change of these collections after the revision `after` has expired. Revision 0 is
// always compared with the floor, because clients request it to learn the floor from the error.
bool has_expired(const record::StateReader& view, const FeedRequest& request,
                 record::Revision after) {
  if (!request.collections || after == 0) return after < view.counters().floor;
  return !std::ranges::all_of(*request.collections, [&](const std::string& name) {
    return record::holds_changes_after(view, name, after);
  });
}

// Returns true if the reader gets the changes of this collection. If the request lists no
// collections, the reader gets all that it may see, except the system collections, whose names
// begin with '_'.
bool Feed::wants(const std::string& collection) const {
  if (request_.collections)
    return std::find(request_.collections->begin(), request_.collections->end(), collection) !=
           request_.collections->end();
  return !collection.starts_with('_') && principal_.may_see(collection);
}

// Returns true if the page or chunk must end. `whole` means that the next change starts another
// commit.
bool Feed::full(const std::string& text, bool whole, std::size_t items, std::size_t scanned) const {
  if (request_.form != FeedForm::page)
    return text.size() >= feed_chunk_bytes || scanned >= page_scanned_max;
  return whole &&
         (items >= request_.limit || text.size() >= page_bytes_max || scanned >= page_scanned_max);
}

// Appends one change in the requested format. `of` is the number of changes in its commit that pass
// the filter, and `position` is its index among them. `millis` is the commit's time.
void Feed::append(std::string& out, const record::StateReader& view,
                  const record::ChangeView& change, std::size_t position, std::size_t of,
                  std::uint64_t millis) const {
  const record::Commit& commit = *change.commit;
  const bool removed = change.change->kind == record::ChangeKind::remove;
  const bool last = position + 1 == of;
  if (request_.form == FeedForm::page && !out.empty()) out += ',';
  // Only a commit's last event carries the ID. A client that reconnects in the middle of a commit
  // therefore receives the whole commit again.
  if (request_.form == FeedForm::events && last)
    out += "id: " + std::to_string(commit.revision) + "\n";
  if (request_.form == FeedForm::events) out += "data: ";
  out += "{\"revision\":" + std::to_string(commit.revision);
  out += ",\"position\":" + std::to_string(position) + ",\"of\":" + std::to_string(of);
  out += ",\"collection\":" + json_string(change.change->collection);
  out += ",\"key\":" + json_string(change.change->key);
  out += removed ? ",\"type\":\"delete\"" : ",\"type\":\"put\"";
  out += ",\"version\":" + std::to_string(change.change->version);
  out += ",\"time\":\"" + time_text(millis) + "\"";
  out += ",\"operation\":" + json_string(commit.operation);
  record::append_author(out, with_name(view, change.record));
  if (!removed) {
    out += ",\"value\":";
    append_on_one_line(out, change.record.value.view());
  }
  out += '}';
  if (request_.form != FeedForm::page) out += '\n';
  if (request_.form == FeedForm::events) out += '\n';
}

// Scans the changes in commit order until full() ends the page or chunk. A chunk of a stream can
// end within a commit. `after_` advances only past complete commits, and `skip_` marks the place
// within the next one. For example, if a chunk ends after 3 of the 5 changes of revision 8, then
// `after_` is 7 and `skip_` is 3.
//
// The callback `take` handles each change in four steps:
//
//   1. If the change begins another commit, mark the previous commit as completely read.
//   2. Stop if the page or chunk is full.
//   3. For another commit, count its changes that pass the filter.
//   4. Append the change if it passes the filter.
Result<std::string> Feed::read(const record::StateReader& view) {
  // If the expired commits had no changes for this reader, the reader skips them.
  if (const record::Revision floor = view.counters().floor;
      after_ < floor && !has_expired(view, request_, after_)) {
    after_ = floor;
    skip_ = 0;
  }
  std::string text;
  // `items` counts the appended changes, and `scanned` also counts the filtered ones. `position`
  // and `of` are passed to append(). `commit_begin` is the offset in `text` at which the commit
  // `current` begins.
  std::size_t items = 0, scanned = 0, position = 0, of = 0, commit_begin = 0;
  bool cut = false;
  Result<void> failed;
  record::Revision current = 0;
  const record::TimeState times = record::read_time_state(view);
  const auto take = [&](const record::ChangeView& change) {
    const bool begins = change.commit->revision != current;
    if (begins && current != 0) {
      after_ = current;
      skip_ = 0;
    }
    if (full(text, begins, items, scanned)) {
      cut = true;
      return false;
    }
    if (begins) {
      const auto& changes = change.commit->changes;
      const auto wanted = [&](const record::Change& each) { return wants(each.collection); };
      current = change.commit->revision;
      of = static_cast<std::size_t>(std::count_if(changes.begin(), changes.end(), wanted));
      position = static_cast<std::size_t>(std::count_if(
          changes.begin(), changes.begin() + static_cast<std::ptrdiff_t>(change.position), wanted));
      commit_begin = text.size();
    }
    ++scanned;
    skip_ = change.position + 1;
    if (!wants(change.change->collection)) return true;
    append(text, view, change, position++, of, times.time_of(*change.commit));
    ++items;
    if (request_.form == FeedForm::page && text.size() - commit_begin > commit_bytes_max)
      failed = fail(Errc::too_large, "the changes in revision " + std::to_string(current) +
                                         " are too large for one page of the change feed. Request "
                                         "a stream with Accept: application/x-ndjson");
    return failed.has_value();
  };
  const auto is_wanted = [this](const std::string& collection) { return wants(collection); };
  TRY(record::scan_changes_of(is_wanted, view, after_, skip_, take));
  TRY(failed);
  // The scan was not cut short, so it has reached the newest revision.
  if (!cut) {
    after_ = std::max(after_, view.counters().revision);
    skip_ = 0;
  }
  return text;
}

// Returns the current revision and the URL of each requested collection's records. A client that
// has missed expired changes starts again from these.
std::string Feed::snapshot_json(const record::StateReader& view) const {
  std::set<std::string> names;  // The set sorts the names and removes duplicates.
  if (request_.collections) {
    for (const std::string& name : *request_.collections)
      if (view.find_collection(name) || record::system_declaration(name) != nullptr)
        names.insert(name);
  } else {
    view.scan_collections([&](std::string_view name, const record::Collection&) {
      if (wants(std::string{name})) names.emplace(name);
      return true;
    });
  }
  std::string records;
  for (const std::string& name : names)
    records.append(records.empty() ? "\"" : ",\"")
        .append(name)
        .append("\":\"/v1/collections/")
        .append(name)
        .append("/records\"");
  return "{\"revision\":" + std::to_string(view.counters().revision) + ",\"records\":{" + records +
         "}}";
}

http::Response Feed::failure(const Error& error, const record::StateReader& view,
                             const std::string& instance) const {
  if (error.code != Errc::compacted) return failure_response(error, {}, instance);
  const record::Counters counters = view.counters();
  return failure_response(
      Error{error.code, error.message +
                            ". Read the current records, then resume the feed after revision " +
                            std::to_string(counters.revision) +
                            ". The feed may then repeat changes that you have already read. Skip a "
                            "change unless its version is newer than your copy of the record"},
      {}, instance, {},
      {{"floor", std::to_string(counters.floor)}, {"snapshot", snapshot_json(view)}});
}

}  // namespace mainstay::api
