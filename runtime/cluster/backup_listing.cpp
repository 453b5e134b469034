#include "runtime/cluster/backup_listing.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::cluster::backups {

namespace {

// A flag that is stored as the field "kind", with one of two names.
void kind_field(json::Fields& f, bool& flag, const char* if_set, const char* otherwise) {
  std::string kind;
  f.read_only("kind", kind);
  f.write_only("kind", std::string_view{flag ? if_set : otherwise});
  if (f.is_reading()) flag = kind == if_set;
}

void window_fields(json::Fields& f, Listing::Window& window) {
  f("from", window.from);
  f("until", window.until);
  f("first_entry", window.first);
  f("last_entry", window.last);
}

void hole_fields(json::Fields& f, Listing::Hole& hole) {
  f("from", hole.from);
  f("until", hole.until);
  kind_field(f, hole.is_lost, "lost", "not_kept");
}

void loss_fields(json::Fields& f, Listing::Loss& loss) {
  window_fields(f, loss.span);
  f("number", loss.number);
}

void listed_set_fields(json::Fields& f, Listing::Set& set) {
  f("set", set.name);
  kind_field(f, set.is_full, "full", "increment");
  f("at", set.at);
  f("entry", set.entry);
  f.optional("until", set.until);
  f.optional("bytes", set.bytes);
  f.optional("damage", set.damage);
  f.optional("verified_at", set.verified_at);
  f.optional("damaged_log", set.damaged_log);
  f.optional("unchecked_log", set.unchecked_log);
}

void listing_fields(json::Fields& f, Listing& listing) {
  f.or_null("listed_at", listing.at);
  f("windows", listing.windows, window_fields);
  f.write_only("unconfirmed", listing.unconfirmed, window_fields);
  f("holes", listing.holes, hole_fields);
  f("lost_restore_points", listing.losses, loss_fields);
  f("sets", listing.sets, listed_set_fields);
  f("sets_total", listing.sets_total);
  f.optional("cluster", listing.cluster);
  f.optional("repository", listing.repository);
  f.optional("listing_problem", listing.problem);
  f.optional("next_verification", listing.next_verification);
  f.optional("verified_for", listing.verified_for);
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
  return json::write(losses, loss_fields);
}

std::vector<Listing::Loss> losses_in(const json::Value& row) {
  const json::Value* losses = row.find("lost_restore_points");
  if (losses == nullptr) return {};
  return json::read<std::vector<Listing::Loss>>(*losses, loss_fields);
}

json::Value to_value(const Listing& listing) {
  return json::write(listing, listing_fields);
}

Listing listing_of(const json::Value& row) {
  return json::read<Listing>(row, listing_fields);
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
