#include "runtime/cluster/backup_listing.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::cluster::backups {

namespace {

json::Value span_value(const std::string& from, const std::string& until) {
  return json::Value::object(
      {{"from", json::Value::string(from)}, {"until", json::Value::string(until)}});
}

json::Value restorable_window_value(const Listing::Window& window) {
  json::Value value = span_value(window.from, window.until);
  value.set("first_entry", json::Value::number(window.first));
  value.set("last_entry", json::Value::number(window.last));
  return value;
}

json::Value restorable_windows_value(const std::vector<Listing::Window>& windows) {
  json::Array items;
  for (const Listing::Window& window : windows) items.push_back(restorable_window_value(window));
  return json::Value::array(std::move(items));
}

Listing::Window restorable_window_of(const json::Value& value) {
  return {text_of(value, "from"), text_of(value, "until"), json::number_at(value, "first_entry"),
          json::number_at(value, "last_entry")};
}

json::Value listed_set_value(const Listing::Set& set) {
  using json::Value;
  Value value = Value::object({{"set", Value::string(set.name)},
                               {"kind", Value::string(set.is_full ? "full" : "increment")},
                               {"at", Value::string(set.at)},
                               {"entry", Value::number(set.entry)}});
  record::set_if_any(value, "until", set.until);
  if (set.bytes != 0) value.set("bytes", Value::number(set.bytes));
  record::set_if_any(value, "damage", set.damage);
  record::set_if_any(value, "verified_at", set.verified_at);
  json::Array files;
  for (const std::string& file : set.damaged_log) files.push_back(Value::string(file));
  if (!files.empty()) value.set("damaged_log", Value::array(std::move(files)));
  if (set.unchecked_log != 0) value.set("unchecked_log", Value::number(set.unchecked_log));
  return value;
}

Listing::Set listed_set_of(const json::Value& value) {
  Listing::Set set{text_of(value, "set"),           text_of(value, "at"),
                   text_of(value, "until"),         text_of(value, "kind") == "full",
                   json::number_at(value, "entry"), json::number_at(value, "bytes"),
                   text_of(value, "damage"),        text_of(value, "verified_at")};
  for (const json::Value& file : json::items_at(value, "damaged_log"))
    set.damaged_log.push_back(file.text());
  set.unchecked_log = json::number_at(value, "unchecked_log");
  return set;
}

// Adds the parts of `rest` that none of the windows covers to `losses`.
void add_uncovered(Listing::Loss rest, const std::vector<Listing::Window>& windows,
                   std::vector<Listing::Loss>& losses) {
  Listing::Window& span = rest.span;
  for (const Listing::Window& window : windows) {
    if (window.last < span.first || window.first > span.last) continue;
    if (window.first > span.first)
      losses.push_back({{span.from, window.from, span.first, window.first - 1}, rest.number});
    if (window.last >= span.last) return;
    span.from = window.until;
    span.first = window.last + 1;
  }
  losses.push_back(std::move(rest));
}

}  // namespace

json::Value to_value(const std::vector<Listing::Loss>& losses) {
  json::Array items;
  for (const Listing::Loss& loss : losses) {
    items.push_back(restorable_window_value(loss.span));
    items.back().set("number", json::Value::number(loss.number));
  }
  return json::Value::array(std::move(items));
}

std::vector<Listing::Loss> losses_in(const json::Value& row) {
  std::vector<Listing::Loss> losses;
  for (const json::Value& loss : json::items_at(row, "lost_restore_points"))
    losses.push_back({restorable_window_of(loss), json::number_at(loss, "number")});
  return losses;
}

json::Value to_value(const Listing& listing) {
  using json::Value;
  json::Array holes, sets;
  for (const Listing::Hole& hole : listing.holes) {
    holes.push_back(span_value(hole.from, hole.until));
    holes.back().set("kind", Value::string(hole.is_lost ? "lost" : "not_kept"));
  }
  for (const Listing::Set& set : listing.sets) sets.push_back(listed_set_value(set));
  Value row =
      Value::object({{"listed_at", listing.at.empty() ? Value{} : Value::string(listing.at)},
                     {"windows", restorable_windows_value(listing.windows)},
                     {"unconfirmed", restorable_windows_value(listing.unconfirmed)},
                     {"holes", Value::array(std::move(holes))},
                     {"lost_restore_points", to_value(listing.losses)},
                     {"sets", Value::array(std::move(sets))},
                     {"sets_total", Value::number(listing.sets_total)}});
  record::set_if_any(row, "cluster", listing.cluster);
  record::set_if_any(row, "repository", listing.repository);
  record::set_if_any(row, "listing_problem", listing.problem);
  record::set_if_any(row, "next_verification", listing.next_verification);
  record::set_if_any(row, "verified_for", listing.verified_for);
  return row;
}

Listing listing_of(const json::Value& row) {
  Listing listing;
  listing.cluster = text_of(row, "cluster");
  listing.repository = text_of(row, "repository");
  listing.at = text_of(row, "listed_at");
  listing.problem = text_of(row, "listing_problem");
  listing.sets_total = json::number_at(row, "sets_total");
  listing.next_verification = text_of(row, "next_verification");
  listing.verified_for = text_of(row, "verified_for");
  listing.losses = losses_in(row);
  for (const json::Value& window : json::items_at(row, "windows"))
    listing.windows.push_back(restorable_window_of(window));
  for (const json::Value& hole : json::items_at(row, "holes"))
    listing.holes.push_back(
        {text_of(hole, "from"), text_of(hole, "until"), text_of(hole, "kind") == "lost"});
  for (const json::Value& set : json::items_at(row, "sets"))
    listing.sets.push_back(listed_set_of(set));
  return listing;
}

Listing listing_in(const record::StateReader& view, const std::string& service,
                   const std::string& cluster, const std::string& repository) {
  Listing listing =
      listing_of(record::find_value(view, listings, service).value_or(json::Value::object()));
  if (listing.cluster != cluster || listing.repository != repository) return {};
  const std::uint64_t acknowledged = acknowledged_in(view, service);
  std::erase_if(listing.losses,
                [acknowledged](const Listing::Loss& loss) { return loss.number <= acknowledged; });
  return listing;
}

// Periods are compared by their log entries, because the cluster's time can be set back.
std::vector<Listing::Loss> find_losses(const Listing& before,
                                       const std::vector<Listing::Window>& windows,
                                       std::uint64_t pruned, std::uint64_t acknowledged) {
  std::vector<Listing::Loss> losses;
  std::uint64_t highest = acknowledged;
  for (const Listing::Loss& loss : before.losses) {
    highest = std::max(highest, loss.number);
    if (loss.number > acknowledged) add_uncovered(loss, windows, losses);
  }
  for (Listing::Window window : before.windows) {
    if (window.last == 0 || window.last < pruned) continue;
    window.first = std::max(window.first, pruned);
    add_uncovered({window, highest + 1}, windows, losses);
  }
  return losses;
}

bool is_outdated(const json::Value& drill_result, const Listing& listing) {
  const json::Value* restored = drill_result.find("newest");
  // A listing that was stored without a time belongs to a repository that has just been replaced.
  if (listing.at.empty()) return !listing.cluster.empty() && listing.problem.empty();
  // A listing from before the drill may not have the backup yet.
  if (restored == nullptr || listing.at <= text_of(drill_result, "at")) return false;
  const auto set = std::ranges::find(listing.sets, text_of(*restored, "set"), &Listing::Set::name);
  if (set != listing.sets.end()) return !set->is_intact();
  return listing.sets.size() == listing.sets_total;
}

std::string verify_key(const std::string& service) {
  return service + "/verify";
}

std::string acknowledge_key(const std::string& service) {
  return service + "/acknowledge";
}

std::uint64_t acknowledged_in(const record::StateReader& view, const std::string& service) {
  const auto row = record::find_value(view, requests, acknowledge_key(service));
  return row ? json::number_at(*row, "number") : 0;
}

}  // namespace mainstay::cluster::backups
