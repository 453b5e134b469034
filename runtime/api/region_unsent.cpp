// The route GET /v1/region/unsent, which lists this region's writes that the other region has not
// acknowledged.
//
// record::Pairing is the stored state of the link between the two regions. Its `self` is this
// region's number, and `acknowledged` is the last revision of this region that the other region has
// confirmed. A "tombstone" is the marker that a deleted record leaves behind.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::api {

namespace {

struct UnsentRequest {
  std::string collection, key;  // The last record of the previous page.
  // Only writes after this revision are listed. The default is the last revision that the other
  // region has acknowledged.
  std::optional<record::Revision> since;
  std::size_t limit = 0;
  ReadNeed need;
};

Result<UnsentRequest> unsent_request_of(const http::Request& request) {
  TRY(check_query(request, {"since", "after", "limit", "level"}));
  UnsentRequest asked;
  if (const std::string* after = request.parameter("after")) {
    const std::size_t slash = after->find('/');
    if (slash == std::string::npos || after->size() - slash - 1 > limits::record_key_bytes_max)
      return fail(Errc::invalid_argument,
                  "the parameter 'after' must be the value of 'next' in the previous page");
    asked.collection = after->substr(0, slash);
    asked.key = after->substr(slash + 1);
  }
  TRY_ASSIGN(asked.since, number_parameter(request, "since", 0, UINT64_MAX));
  TRY_ASSIGN(asked.limit, limit_of(request));
  TRY_ASSIGN(asked.need, need_of(request));
  return asked;
}

// Checks that `since` is 0 or a revision of this region. Each region numbers its revisions in its
// own range, and last_restore() returns the start of that range.
Result<void> check_own_revision(const record::StateReader& view, const record::Pairing& pairing,
                                record::Revision since) {
  const record::Revision first = record::last_restore(pairing.started_at);
  const record::Revision last = view.counters().revision;
  if (since == 0 || (first <= since && since <= last)) return {};
  return fail(Errc::invalid_argument,
              fmt::format("revision {} is not in the history of region '{}', whose revisions here "
                          "run from {} to {}. Use the revision in the line `merged` of `mainstay "
                          "region status` in region '{}'. If you did, this copy of the data is "
                          "older than what that region has received",
                          since, pairing.self_name, first, last, pairing.peer_name));
}

// Returns true if the caller may see the record. Only tokens and collection declarations are
// checked here. For all other records, unsent_response() has already checked the access to their
// collection.
bool may_list_unsent(const Principal& principal, std::string_view collection, std::string_view key,
                     const record::Record& record) {
  // A revoked token is listed for every caller, because its tombstone reveals only the token's ID.
  // The other region has not received the revocation, so the token would stay valid there if this
  // list omitted it.
  if (collection == record::system_collection::tokens)
    return record.tombstone || principal.may_see(collection);
  if (collection != record::system_collection::collections) return true;
  return !key.starts_with('_') && record::is_replicated(collection, key) && principal.may_see(key);
}

std::string token_without_hash(const record::Record& record) {
  const auto token = parse_token_record(record.value.view());
  return token ? "{" + token_members(*token) + "}" : std::string{"null"};
}

void append_unsent(std::string& out, std::string_view collection, std::string_view key,
                   const record::Record& record) {
  out += fmt::format(R"({{"collection":{},"key":{},"revision":{},"time":"{}",)",
                     json_string(collection), json_string(key), record.revision,
                     time_text(record.stamp.millis));
  out += record.tombstone ? R"("deleted":true)" : R"("value":)";
  if (collection == record::system_collection::tokens && !record.tombstone)
    out += token_without_hash(record);
  else
    out += record.value.view();
  out += '}';
}

// Returns true if the tombstones of all deletions after the revision `since` still exist, so that
// the list misses no deletion. Either of two conditions guarantees that:
//
//   - `since` is at least `floor`, the revision up to which old tombstones may have expired.
//   - The regions are paired, and `since` is at least `kept_since` and the acknowledged
//     revision. From `kept_since` on, both regions have a cluster version that keeps a
//     tombstone until the other region has acknowledged it.
bool has_all_deletions(const record::StateReader& view, const record::Pairing& pairing,
                       record::Revision since) {
  if (view.counters().floor <= since) return true;
  const record::Revision kept_since = record::read_distinct_since(view);
  return pairing.is_paired() && kept_since != 0 &&
         std::max(kept_since, pairing.acknowledged) <= since;
}

// Scans all replicated collections in name order, and lists the records that this region last wrote
// after the revision `since`. The stored pairing keeps its last values after the regions are
// unpaired, so this route also works on a cluster that was restored from a backup.
Result<http::Response> unsent_response(const record::StateReader& view, const UnsentRequest& asked,
                                       const Principal& principal) {
  const record::Pairing pairing = record::read_pairing(view);
  if (pairing.self == 0)
    return fail(Errc::conflict, "this cluster has never been paired with another region");
  TRY(check_own_revision(view, pairing, asked.since.value_or(0)));
  const record::Revision since = asked.since.value_or(pairing.acknowledged);
  std::vector<std::string> names;
  for (const char* name :
       {record::system_collection::collections, record::system_collection::tokens})
    if (name >= asked.collection) names.emplace_back(name);
  view.scan_collections([&](std::string_view name, const record::Collection&) {
    if (name >= asked.collection && !name.starts_with('_') && record::is_replicated(name) &&
        principal.may_see(name))
      names.emplace_back(name);
    return true;
  });
  std::ranges::sort(names);
  Page page{"records", asked.limit};
  std::string last;
  for (auto name = names.begin(); name != names.end() && !page.full(); ++name)
    view.scan_records(*name, "", *name == asked.collection ? asked.key : "",
                      [&](std::string_view key, const record::Record& record) {
                        if (!page.take_row()) return false;
                        last.assign(*name).append("/").append(key);
                        if (record.origin_region == pairing.self && record.revision > since &&
                            may_list_unsent(principal, *name, key, record))
                          append_unsent(page.begin_item(), *name, key, record);
                        return true;
                      });
  http::Response response = std::move(page).finish(json_string(last));
  if (!has_all_deletions(view, pairing, since))
    // The page is already JSON text, so the field is inserted after its opening brace.
    response.body =
        Bytes{std::string{response.body.view()}.insert(1, R"("may_lack_deletions":true,)")};
  return response;
}

void list_unsent(const CallPtr& call) {
  read_asked(call, unsent_request_of(call->request),
             [call](const record::StateReader& view, const UnsentRequest& asked) {
               return unsent_response(view, asked, call->principal);
             });
}

}  // namespace

void add_unsent_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/region/unsent", list_unsent);
}

}  // namespace mainstay::api
