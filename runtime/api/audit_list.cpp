// The route that lists the audit log, newest entry first. The keys begin with the time in
// milliseconds, and the store can scan only forwards. The log is therefore read in time windows
// from newest to oldest, and the window width adapts to the density of the entries.
#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "runtime/api/monitoring.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::api {

namespace {

using json::Value;

constexpr std::size_t audit_time_digits = 13;
// The first time that no longer fits into 13 digits.
constexpr std::uint64_t audit_time_end = 10'000'000'000'000;
constexpr std::size_t audit_window_keys_max = 256;
constexpr const char* audit_fields[] = {"time",    "who",  "what", "target",
                                        "outcome", "from", "token"};

struct AuditQuery {
  std::string after;
  std::size_t limit = 0;
  ReadNeed need;
  std::string search;  // In lower case.
};

std::optional<std::uint64_t> audit_time_of(std::string_view key) {
  if (key.size() < audit_time_digits) return std::nullopt;
  std::uint64_t millis = 0;
  const char* end = key.data() + audit_time_digits;
  if (std::from_chars(key.data(), end, millis).ptr != end) return std::nullopt;
  return millis;
}

// Returns the keys that have at least the time `from` and are less than `before`, in ascending
// order. Returns nullopt if there are more than `keys_max`.
std::optional<std::vector<std::string>> audit_keys(const record::StateReader& view,
                                                   std::uint64_t from, const std::string& before,
                                                   std::size_t keys_max) {
  std::vector<std::string> keys;
  view.scan_records(record::system_collection::audit, "", fmt::format("{:013}", from),
                    [&](std::string_view key, const record::Record&) {
                      if (key >= before) return false;
                      keys.emplace_back(key);
                      return keys.size() <= keys_max;
                    });
  if (keys.size() > keys_max) return std::nullopt;
  return keys;
}

// Visits the keys that are less than `cursor` in descending order, until `visit` returns false. An
// empty `cursor` starts at the newest key.
void scan_audit_backwards(const record::StateReader& view, const std::string& cursor,
                          const std::function<bool(const std::string&)>& visit) {
  std::string before = cursor.empty() ? ":" : cursor;  // ':' sorts after all digits.
  std::uint64_t end = audit_time_of(cursor).value_or(audit_time_end - 1) + 1;
  std::uint64_t width = 1;
  // The window covers the `width` milliseconds before `end`. It is halved if it has too many keys,
  // and doubled after each success. A window of 1 ms cannot shrink, so it has no limit.
  while (end > 0) {
    width = std::min(width, end);
    const auto keys =
        audit_keys(view, end - width, before, width == 1 ? SIZE_MAX : audit_window_keys_max);
    if (!keys) {
      width /= 2;
      continue;
    }
    if (!std::all_of(keys->rbegin(), keys->rend(), visit)) return;
    end -= width;
    before = fmt::format("{:013}", end);
    width *= 2;
  }
}

// Returns the entry, or nullopt if it is missing or none of its fields contains `search`.
std::optional<Value> audit_entry(const record::StateReader& view, const std::string& key,
                                 const std::string& search) {
  const auto stored = view.find_record(record::system_collection::audit, key);
  if (!stored || stored->tombstone) return std::nullopt;
  const auto row = json::parse(stored->value.view());
  if (!row) return std::nullopt;
  Value entry = Value::object({{"id", Value::string(key)}});
  bool matches = false;
  for (const char* field : audit_fields) {
    std::string content = json::text_of(*row, field);
    matches = matches || lower(content).find(search) != std::string::npos;
    entry.set(field, Value::string(std::move(content)));
  }
  if (const std::string name = json::text_of(*row, "name"); !name.empty()) {
    matches = matches || lower(name).contains(search);
    entry.set("name", Value::string(name));
  }
  if (!matches) return std::nullopt;
  return entry;
}

http::Response audit_page(const record::StateReader& view, const AuditQuery& query) {
  Page page{"entries", query.limit};
  std::string last;
  scan_audit_backwards(view, query.after, [&](const std::string& key) {
    if (!page.take_row()) return false;
    last = key;
    if (const auto entry = audit_entry(view, key, query.search))
      json::append_text(page.begin_item(), *entry);
    return true;
  });
  return std::move(page).finish(json_string(last));
}

Result<AuditQuery> audit_query_of(const http::Request& request) {
  TRY(check_query(request, {"after", "limit", "search", "level"}));
  TRY_ASSIGN(const ListRequest list, list_request_of(request));
  if (!list.after.empty() && !audit_time_of(list.after))
    return fail(Errc::invalid_argument,
                "the parameter 'after' must be the value of 'next' from the previous page");
  const std::string* search = request.parameter("search");
  return AuditQuery{list.after, list.limit, list.need,
                    search == nullptr ? "" : lower(trimmed(*search))};
}

void list_audit(const CallPtr& call) {
  read_asked(call, audit_query_of(call->request), audit_page);
}

}  // namespace

void add_audit_list_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/audit", list_audit);
}

}  // namespace mainstay::api
