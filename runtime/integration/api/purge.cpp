// The routes that remove data in three ways:
//
//   Purge:  deletes old records, and leaves marks that keep adapters from bringing them back.
//   Erase:  removes a text, such as a person's name, from the stored data.
//   Shrink: drops the documents of an adapter's outbound operations once they reach an age.
//
// Purging and erasing work page by page. integration::plan_purge() and plan_erase() each compute
// one page, with a report and the command that carries it out. This file checks that the removal is
// allowed, and commits that command through commit_page().
//
// A client requests each page of a purge twice. The first response contains the records, which the
// client archives. The second request carries the SHA-256 digest of the archived data in the field
// "archived", and the node deletes the page only if the digest still matches.
#include "runtime/integration/hub/purge/purge.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/api/audit.hpp"
#include "runtime/api/author.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/record_filter.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/answers/moves.hpp"
#include "runtime/integration/answers/order_moves.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/purge/erase.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/region/status.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using json::Value;
namespace hub = integration::hub;

constexpr std::uint64_t shrink_seconds_max = 20ULL * 366 * 86'400;
constexpr std::size_t purge_filters_max = 8;

Result<void> check_may_remove(const record::StateReader& view) {
  if (const auto role = placement::region_role(view); role.is_standby)
    return fail(Errc::wrong_region,
                "only the primary region can remove data. Send the request to "
                "region " +
                    role.primary);
  return {};
}

// Rejects a purge while the link to the other region is down. That region could change a record
// before it learns of the purge, which would bring the whole record back. After a takeover, the
// purge is allowed, because the other region may never return. If it does, the merge reports any
// purge that loses a conflict.
Result<void> check_peer_follows(const Call& call, const record::StateReader& view) {
  const region::Status status = region::status_of(view, sys::millis_of(call.context->clock.wall()));
  if (!status.pairing.is_paired() || status.pairing.awaits_return() ||
      !region::peer_exists(status.pairing) || status.link == region::LinkState::up)
    return {};
  return fail(Errc::conflict, "cannot purge while the link to region " + status.pairing.peer_name +
                                  " is not up, because a write there could bring a record back. "
                                  "Run `mainstay region status`");
}

// Calls `Serve` with the fields of the request body, once this node has applied all committed
// writes.
template <Result<void> (*Serve)(const CallPtr&, Members&)>
void serve_purge_page(const CallPtr& call) {
  when_shown(call, {ReadLevel::linearizable, 0}, [call] {
    std::string wrong_at;
    const auto served = [&]() -> Result<void> {
      TRY(check_query(call->request, {}));
      TRY_ASSIGN(const Value body, body_of(call->request));
      TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
      return Serve(call, members);
    }();
    if (!served) call->refuse(served.error(), {}, wrong_at);
  });
}

Result<std::string> short_text_in(Members& members, const char* name, std::size_t most) {
  TRY_ASSIGN(const auto given, members.optional_text(name));
  if (given && (given->empty() || given->size() > most))
    return members.at(name).wrong(fmt::format("must have 1 to {} bytes", most));
  return given.value_or("");
}

// Returns a function that tells whether goods at a location still count as the plant's stock. That
// holds for locations inside the plant and for goods in transit.
std::function<bool(const std::string&)> stock_locations_in(const record::StateReader& view) {
  answers::Locations locations;
  view.scan_records("locations", "", "",
                    [&locations](std::string_view, const record::Record& stored) {
                      if (!stored.tombstone) locations.add(json::Raw{stored.value.view()});
                      return true;
                    });
  return [locations = std::move(locations)](const std::string& code) {
    return answers::is_own(locations.place_of(code));
  };
}

// Parses which records to purge.
Result<integration::PurgeSelection> purge_selection_of(const Call& call,
                                                       const record::StateReader& view,
                                                       Members& members) {
  integration::PurgeSelection selection{std::string{call.request.captures.at(0)}};
  // The status of a lot that is still in stock must not be purged.
  if (selection.collection == "lot_status") selection.holds_stock = stock_locations_in(view);
  // An order that its stock moves have reopened stays, even if the caller may not read them.
  answers::Asker node;
  node.may_see = [](std::string_view) { return true; };
  selection.apply_moves = std::bind_front(&answers::OrderMoves::apply_at_once,
                                          std::make_shared<answers::OrderMoves>(std::move(node)));
  TRY(check_writable(selection.collection));
  // The records of these related collections are purged too, so the caller needs access to them.
  for (const std::string& facts : integration::fact_collections(selection.collection))
    TRY(call.principal.need_collection(facts));
  TRY_ASSIGN(selection.key, short_text_in(members, "key", limits::record_key_bytes_max));
  TRY_ASSIGN(selection.after, short_text_in(members, "after", limits::record_key_bytes_max));
  TRY_ASSIGN(selection.any_status, members.flag("any_status"));
  TRY_ASSIGN(selection.only_counts, members.flag("dry_run"));
  if (members.has("before") || selection.key.empty()) {
    TRY_ASSIGN(const std::string before, members.text("before"));
    const auto time = mainstay::time_of(before);
    if (!time) return members.at("before").wrong("must be a time such as 2026-01-01T00:00:00Z");
    selection.before = *time;
  }
  if (!members.has("where")) return selection;
  TRY_ASSIGN(const json::Array* filters, members.array("where", purge_filters_max));
  RecordFilter where;
  for (const Value& filter : *filters) {
    const std::string condition = filter.is(json::Type::string) ? filter.text() : "";
    const std::size_t equals = condition.find('=');
    if (equals == std::string::npos)
      return members.at("where").wrong("must have conditions such as /status=done");
    TRY(where.add(condition.substr(0, equals), condition.substr(equals + 1)));
  }
  if (const auto declared =
          record::find_value(view, record::system_collection::collections, selection.collection))
    TRY(where.check(*declared));
  if (!where.empty())
    selection.where = [where](std::string_view value) { return where.matches(value); };
  return selection;
}

// Computes one page of the purge. A record is left out if an adapter still has unfinished work for
// it (OpenWork), so this function first lists all adapters that may run again.
Result<integration::PurgePage> purge_page_in(const Call& call, const record::StateReader& view,
                                             const integration::PurgeSelection& selection) {
  TRY(collection_in(*call.context, view, selection.collection));
  if (ledger_in(view, selection.collection))
    return fail(Errc::conflict, "cannot purge '" + selection.collection +
                                    "', because the entries of a ledger are permanent");
  TRY(check_may_remove(view));
  if (!selection.only_counts) TRY(check_peer_follows(call, view));
  if (!selection.key.empty() && !view.find_record(selection.collection, selection.key))
    return fail(Errc::not_found, fmt::format("collection '{}' has no record '{}'",
                                             selection.collection, selection.key));
  const auto definitions = adapter_definitions(*call.context);
  std::set<std::string> adapters;
  for (const auto& definition : definitions->usable) adapters.insert(definition->name);
  for (const auto& [name, mistake] : definitions->mistakes) adapters.insert(name);
  // An empty `kind` means that no node defines the adapter. Such an adapter counts as retired only
  // if it is also paused, because the definition may be missing by accident.
  std::set<std::string> undefined;
  for (const auto& [name, health] : adapter_health_in(*call.context, view)) {
    if (health.kind.empty() && health.hosting.placed.paused) continue;
    if (adapters.insert(name).second && health.kind.empty()) undefined.insert(name);
  }
  TRY_ASSIGN(const auto work, integration::OpenWork::read(view, *definitions, adapters, undefined));
  return integration::plan_purge(view, work, selection, &hub_state(*call.context).order_links);
}

// Returns the response for one page of a purge. A "part" holds the page's records of one
// collection. `with_lines` includes the records themselves, for the client to archive.
Value purge_page_value(const integration::PurgePage& page, bool with_lines) {
  json::Array parts, refused;
  for (const auto& [collection, part] : page.parts) {
    parts.push_back(Value::object(
        {{"collection", Value::string(collection)}, {"records", Value::number(part.records)}}));
    if (with_lines) record::set_if_any(parts.back(), "lines", part.lines);
  }
  for (const auto& [key, reason] : page.refused)
    refused.push_back(
        Value::object({{"key", Value::string(key)}, {"reason", Value::string(reason)}}));
  return Value::object({{"parts", Value::array(std::move(parts))},
                        {"refused", Value::array(std::move(refused))},
                        {"scanned", Value::number(page.scanned)},
                        {"unfinished", Value::number(page.unfinished)},
                        {"timers", Value::number(page.timers)},
                        {"next", page.is_last ? Value{} : Value::string(page.next)}});
}

Result<void> serve_purge(const CallPtr& call, Members& members) {
  // The cache of links between orders is shared, and must be locked before the view is opened.
  auto lock = hub_state(*call->context).order_links.lock();
  TRY_ASSIGN(auto view, call->backend().view());
  TRY_ASSIGN(const auto selection, purge_selection_of(*call, *view, members));
  TRY_ASSIGN(const auto archived, members.optional_text("archived"));
  TRY(members.finish());
  TRY_ASSIGN(auto page, purge_page_in(*call, *view, selection));
  const bool is_declared = view->find_collection(hub::purged).has_value();
  view.reset();
  lock.unlock();
  std::string lines, target;
  for (const auto& [collection, part] : page.parts) {
    lines += part.lines;
    target += fmt::format("{}{} of {}", target.empty() ? "" : ", ", part.records, collection);
  }
  if (archived && *archived != tls::sha256_hex(lines))
    return fail(Errc::precondition_failed,
                "nothing was purged, because the records differ from those that were archived. "
                "Read and archive the page again");
  // If the request has `archived`, the digest of the records that the client has archived, the page
  // is purged. Otherwise, the request only returns the records, and declares the collection for the
  // marks of purged records if it is missing.
  const Value response = purge_page_value(page, !archived);
  if (archived)
    commit_page(call, std::move(page.command), response, "purge records", target);
  else if (is_declared || page.command.actions.empty())
    call->answer(http::json_response(200, json::to_text(response)));
  else
    commit_page(call,
                record::declare_rows(hub::purged, R"({"description":"Marks of purged records"})"),
                response, "declare collection", hub::purged);
  return {};
}

// Rejects erasing an account name that several people have used, because it is ambiguous.
Result<void> check_one_holder(const record::StateReader& view, const std::string& account) {
  const auto names = integration::holders_of_account(view, account);
  if (names.empty()) return {};
  return fail(Errc::conflict, fmt::format("nothing was erased, because several people have had "
                                          "this account: '{}'. Give one of these names instead",
                                          fmt::join(names, "', '")));
}

// Rejects erasing an account while the same person has former names, which must be erased first.
// Only the sign-in records link a person's names, and this erasure would remove that link.
Result<void> check_no_former_names(const record::StateReader& view, const std::string& account) {
  const auto names = integration::former_names(view, account);
  if (names.empty()) return {};
  return fail(Errc::conflict,
              fmt::format("nothing was erased, because this person also signed in as '{}'. Erase "
                          "each of these names first",
                          fmt::join(names, "', '")));
}

// Rejects erasing an account while tokens exist that the person has created. They must be revoked
// explicitly first. An erasure does not revoke them, because programs may depend on them.
Result<void> check_no_tokens(const record::StateReader& view, const std::string& account) {
  const auto made = integration::tokens_made_by(view, account);
  if (made.empty()) return {};
  return fail(
      Errc::conflict,
      fmt::format(
          "nothing was erased, because the account would no longer lead to the tokens that this "
          "person created: {}. Run `mainstay token revoke --user ACCOUNT` first",
          fmt::join(made, ", ")));
}

// Erases a text from one page of records. The first page is the request without the cursor "after".
//
//   1. Validate the text. On the first page, check that an account of that name may be erased.
//   2. Compute the page, and check that this cluster and region may change its records.
//   3. List the matching records, commit the page, and write the audit entry.
//
// A dry run only lists the matches. The field "history" also lets the old versions of matching
// records expire.
Result<void> serve_erase(const CallPtr& call, Members& members) {
  TRY_ASSIGN(const std::string wanted, short_text_in(members, "text", limits::kib));
  TRY_ASSIGN(const std::string after, short_text_in(members, "after", limits::kib));
  // The cursor has the form COLLECTION/KEY.
  if (after.size() - (after.find('/') + 1) > limits::record_key_bytes_max) return foreign_cursor();
  TRY_ASSIGN(const bool is_dry_run, members.flag("dry_run"));
  TRY_ASSIGN(const bool ends_history, members.flag("history"));
  TRY(members.finish());
  TRY_ASSIGN(auto view, call->backend().view());
  // A text below the minimum length is accepted only if it is a person's account. That is checked
  // only on the first page, because that page may erase the account itself.
  if (const std::size_t size = trimmed(wanted, " \\").size();
      size == 0 || (size < integration::erased_text_bytes_min && after.empty() &&
                    !integration::is_account(*view, wanted)))
    return members.at("text").wrong(
        fmt::format("must have at least {} bytes, or be a person's account",
                    integration::erased_text_bytes_min));
  TRY_ASSIGN(const Bytes caller, author_of(*call));
  if (!is_dry_run && integration::author_mentions(caller, wanted))
    return fail(Errc::invalid_argument,
                "your name or note contains the text, so the erasure would store it again. Use "
                "another token or note");
  if (!is_dry_run && after.empty()) {
    TRY(check_one_holder(*view, wanted));
    TRY(check_no_tokens(*view, wanted));
    TRY(check_no_former_names(*view, wanted));
  }
  integration::ErasePage page =
      integration::plan_erase(*view, wanted, after, ends_history && !is_dry_run);
  // `is_local` is true if this is a standby region and the page changes nothing but its audit log.
  // A standby may not normally remove data, but each region has its own audit log, so such a page
  // is allowed. `is_local` is false if the whole search is a single page without changes, so that a
  // standby rejects that request as usual.
  const auto is_audit = [](const record::Action& action) {
    return action.collection == record::system_collection::audit;
  };
  const bool may_have_work = !page.command.actions.empty() || !after.empty() || !page.next.empty();
  const bool is_local = placement::region_role(*view).is_standby && may_have_work &&
                        std::ranges::all_of(page.command.actions, is_audit);
  if (!is_dry_run && !is_local) TRY(check_may_remove(*view));
  if (is_dry_run) page.command = {};
  json::Array matches;
  for (const auto& match : page.matches) {
    matches.push_back(Value::object({{"collection", Value::string(match.collection)},
                                     {"key", Value::string(match.key)},
                                     {"erased", Value::boolean(match.is_erased)}}));
    if (match.is_in_history) matches.back().set("in_history", Value::boolean(true));
    if (const auto stored = view->find_record(match.collection, match.key);
        stored && integration::author_mentions(stored->author, wanted))
      matches.back().set("in_author", Value::boolean(true));
  }
  view.reset();
  // The audit entry must not contain the erased text.
  const std::string target = fmt::format("{} of the hub's records", page.command.actions.size());
  const Value answer = Value::object({{"matches", Value::array(std::move(matches))},
                                      {"next", cluster::string_or_null(page.next)}});
  // The erasure is audited even if no current record has the text. Old versions may have it, so a
  // later restore must be able to detect the erasure.
  if (!is_dry_run && after.empty() && page.command.actions.empty())
    write_audit(call, {"erase text", target, "done", ""}, [call, body = json::to_text(answer)] {
      call->answer(http::json_response(200, body));
    });
  else
    commit_page(call, std::move(page.command), answer, "erase text", target);
  return {};
}

Result<void> set_shrink_age(const CallPtr& call, Members& members) {
  TRY_ASSIGN(const std::string adapter, placed_name_of(call->request, placement::adapters));
  TRY_ASSIGN(const auto seconds, members.optional_number("after_seconds", 0, shrink_seconds_max));
  if (!seconds) return members.location().wrong(R"(requires the field "after_seconds")");
  TRY(members.finish());
  change_rows(call, "set shrink age", fmt::format("{} {}s", adapter, *seconds),
              [adapter, age = std::chrono::seconds{*seconds}](const record::StateReader& view,
                                                              const std::string&) -> Result<Write> {
                TRY(check_placed(view, placement::adapters, adapter));
                if (age.count() != 0) TRY(check_may_remove(view));
                Write write;
                write.command = record::single(integration::put_shrink_age(adapter, age));
                return write;
              });
  return {};
}

void change_shrink_age(const CallPtr& call) {
  if (const auto allowed = need_collections(call->principal, {hub::commands}); !allowed)
    return call->refuse(allowed.error());
  serve_purge_page<set_shrink_age>(call);
}

void show_shrink_age(const CallPtr& call) {
  read_adapter(call, [](const record::StateReader& view, const std::string& adapter) {
    return Value::object(
        {{"after_seconds", Value::number(integration::shrink_age(view, adapter).count())}});
  });
}

}  // namespace

void add_purge_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/collections/{collection}/purge",
             serve_purge_page<serve_purge>);
  routes.add(http::Method::post, "/v1/erase", serve_purge_page<serve_erase>);
  routes.add(http::Method::get, "/v1/adapters/{adapter}/shrink", show_shrink_age);
  routes.add(http::Method::post, "/v1/adapters/{adapter}/shrink", change_shrink_age);
}

}  // namespace mainstay::api
