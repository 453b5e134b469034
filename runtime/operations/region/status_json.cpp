// Defines to_json() of status.hpp, which converts the status of a pair of regions to the JSON
// response of GET /v1/region (schemas/openapi.yaml).
//
// `status.pairing` is the stored state of the pair. The peer is the other region, and the link
// replicates commits between the two. A home is the right to write to a collection, which a region
// can use only while it has a lease. The hold is how long a region keeps commits that the peer has
// not acknowledged. The arbiter is an optional third cluster that allows an automatic take-over.
#include <algorithm>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/region/keeper.hpp"
#include "runtime/operations/region/status.hpp"

namespace mainstay::region {

namespace {

using json::Value;

Value time_value(std::uint64_t millis) {
  return millis == 0 ? Value{} : Value::string(time_text(WallTime{} + Millis{millis}));
}

template <class Integer>
Value number_or_null(const std::optional<Integer>& number) {
  return number ? Value::number(*number) : Value{};
}

Value reason_value(const std::optional<Fault>& fault, const Status& status) {
  return fault ? describe(*fault, status.pairing.peer_name).to_value() : Value{};
}

Value peer_value(const Status& status) {
  const record::Pairing& pairing = status.pairing;
  const std::uint64_t heard = std::min(pairing.heard_millis, status.now_millis);
  return Value::object(
      {{"region", Value::string(pairing.peer_name)},
       {"number", Value::number(pairing.peer)},
       {"cluster", cluster::string_or_null(pairing.peer_cluster)},
       {"joined", Value::boolean(pairing.has_heard_peer())},
       {"cluster_version_max", Value::number(pairing.peer_newest_version)},
       {"clock_offset_ms", number_or_null(status.clock_offset_ms)},
       {"last_page", time_value(pairing.heard_millis)},
       {"silent_ms", heard == 0 ? Value{} : Value::number(status.now_millis - heard)}});
}

Value link_value(const Status& status) {
  const std::uint64_t paused_until = status.pairing.paused_until_millis;
  return Value::object(
      {{"state", Value::string(std::string{to_string(status.link)})},
       {"reason", reason_value(status.link_fault, status)},
       {"lag_ms", number_or_null(status.lag_ms)},
       {"merged", Value::number(status.pairing.position)},
       {"acknowledged", Value::number(status.pairing.acknowledged)},
       {"unacknowledged_ms", Value::number(status.unacknowledged_ms)},
       {"paused_until", time_value(status.now_millis < paused_until ? paused_until : 0)}});
}

Value lease_value(const Status& status) {
  const record::Pairing& pairing = status.pairing;
  const std::uint64_t until = std::max(pairing.lease_until_millis, status.now_millis);
  // A region without an arbiter renews its own lease. While a region is in the process of giving up
  // its arbiter, only the peer's acknowledgements renew the lease.
  const char* renewed_by = "arbiter";
  if (pairing.arbiter.empty()) renewed_by = "self";
  if (pairing.arbiter == changing_arbiter) renewed_by = "peer";
  return Value::object(
      {{"valid", Value::boolean(status.has_lease())},
       {"remaining_ms", Value::number(status.has_lease() ? until - status.now_millis : 0)},
       {"duration_ms", Value::number(pairing.times.lease_ms)},
       {"silence_ms", Value::number(pairing.times.silence_ms)},
       {"renewed_by", Value::string(renewed_by)}});
}

const char* arbiter_state_of(const std::optional<Fault>& fault) {
  if (!fault) return "ready";
  if (fault->cause == Cause::marked_lost) return "marked_lost";
  const bool is_waiting =
      fault->cause == Cause::not_enrolled || fault->cause == Cause::peer_not_enrolled ||
      fault->cause == Cause::outdated || fault->cause == Cause::definitions_missing;
  return is_waiting ? "waiting" : "failing";
}

Value arbiter_value(const Status& status) {
  if (!status.has_arbiter) return {};
  return Value::object({{"state", Value::string(arbiter_state_of(status.arbiter_fault))},
                        {"reason", reason_value(status.arbiter_fault, status)}});
}

Value take_over_value(const Status& status) {
  if (!status.taken_over_millis) return {};
  return Value::object({{"time", time_value(*status.taken_over_millis)},
                        {"acknowledged", Value::boolean(!status.pairing.awaits_return())}});
}

Value homes_value(const Status& status) {
  json::Array homes;
  for (const auto& [collection, home] : status.homes) {
    const bool is_default = collection == record::default_home;
    // The default home, which covers all collections without their own home, is listed first.
    homes.insert(is_default ? homes.begin() : homes.end(),
                 Value::object({{"collection", is_default ? Value{} : Value::string(collection)},
                                {"home", Value::string(status.pairing.name_of(home.belongs))},
                                {"holder", Value::string(status.pairing.name_of(home.holder))}}));
  }
  return Value::array(std::move(homes));
}

Value conflicts_value(const record::ConflictCounts& counts) {
  // In the API, "open" counts all stored conflicts. `counts.open` counts only those that a person
  // must decide, which the API calls "undecided". "more" means that a count has reached its limit.
  return Value::object(
      {{"open", Value::number(counts.open + counts.expiring)},
       {"undecided", Value::number(counts.open)},
       {"more", Value::boolean(std::max(counts.open, counts.expiring) >= counted_conflicts_max)}});
}

Value problems_value(const std::vector<Problem>& problems) {
  json::Array items;
  for (const Problem& problem : problems) {
    Value& item = items.emplace_back(problem.what.to_value());
    item.set("severity", Value::string(problem.is_critical ? "critical" : "warning"));
    item.set("mend", Value::string(problem.remedy));
  }
  return Value::array(std::move(items));
}

}  // namespace

json::Value to_json(const Status& status, const std::string& cluster) {
  const record::Pairing& pairing = status.pairing;
  if (!pairing.is_paired())
    return Value::object({{"paired", Value::boolean(false)}, {"problems", Value::array()}});
  return Value::object(
      {{"paired", Value::boolean(true)},
       {"region", Value::string(pairing.self_name)},
       {"number", Value::number(pairing.self)},
       {"cluster", Value::string(cluster)},
       {"revision", Value::number(status.revision)},
       {"primary", Value::string(status.is_primary() ? pairing.self_name : pairing.peer_name)},
       {"is_primary", Value::boolean(status.is_primary())},
       {"healthy", Value::boolean(status.cause == "none")},
       {"cause", Value::string(status.cause)},
       {"report_age_ms", number_or_null(status.report_age_ms)},
       {"peer", peer_value(status)},
       {"link", link_value(status)},
       {"lease", lease_value(status)},
       {"hold", Value::object({{"duration_ms", Value::number(pairing.times.hold_ms)},
                               {"remaining_ms", Value::number(status.hold_remaining_ms())}})},
       {"arbiter", arbiter_value(status)},
       {"take_over", take_over_value(status)},
       {"homes", homes_value(status)},
       {"conflicts", conflicts_value(status.conflicts)},
       {"problems", problems_value(status.problems)}});
}

}  // namespace mainstay::region
