// The route GET /v1/recovery. It shows which points in time the backups can restore, and how much
// data a disaster would lose at this moment (the "exposure").
#include "runtime/cluster/recovery.hpp"

#include <cstdint>
#include <map>

#include "runtime/api/row_changes.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/repository_name.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using json::Value;
namespace backups = cluster::backups;

Value exposure_value(const backups::Exposure& exposure) {
  const auto& until = exposure.restorable_until;
  return Value::object(
      {{"state", Value::string(std::string{to_string(exposure.state)})},
       {"cause", Value::string(std::string{
                     backups::cause_names.at(static_cast<std::size_t>(exposure.cause))})},
       {"damaged", Value::boolean(exposure.is_damaged)},
       {"report_age_ms",
        exposure.report_age ? Value::number(exposure.report_age->count()) : Value{}},
       {"service", cluster::string_or_null(exposure.service)},
       {"restorable_until", until ? Value::string(time_text(sys::millis_of(*until))) : Value{}},
       {"lost_ms", exposure.lost_time ? Value::number(exposure.lost_time->count()) : Value{}},
       {"lost_commits", exposure.lost_commits ? Value::number(*exposure.lost_commits) : Value{}},
       {"text", Value::string(exposure.text())}});
}

// Describes one backup service. Its "listing" is the content of its repository as the service last
// stored it, including the time windows that can be restored.
Value service_recovery_value(const record::StateReader& view, const backups::SavedState& saved,
                             const backups::Exposure& exposure) {
  backups::Listing listing = backups::listing_in(view, saved.name, saved.cluster, saved.repository);
  backups::update_listing(listing, saved, exposure);
  Value value = to_value(listing);
  for (const char* internal : {"cluster", "verified_for"}) value.erase(internal);
  const auto request = record::find_value(view, backups::requests, backups::verify_key(saved.name));
  value.set("verifying",
            Value::boolean(request && text_of(*request, "operation") != listing.verified_for));
  value.set("service", Value::string(exposure.service));
  value.set("exposure", exposure_value(exposure));
  return value;
}

// Returns why the last run of a drill failed on the service's repository, or "".
std::string drill_problem_of(const record::StateReader& view,
                             const std::map<std::string, placement::Health>& defined,
                             const backups::SavedState& saved) {
  for (const auto& [name, service] : defined) {
    if (service.kind != backups::drill_kind) continue;
    const Value row = record::find_value(view, backups::drills, name).value_or(Value::object());
    const Value* last = row.find("last");
    if (last != nullptr && !json::flag_at(*last, "passed") &&
        text_of(row, "cluster") == saved.cluster &&
        backups::is_same_repository(text_of(row, "repository"), saved.repository))
      return text_of(*last, "problem");
  }
  return {};
}

http::Response recovery_response(const record::StateReader& view, const Context& context,
                                 ReadLevel level, std::optional<WallTime> now) {
  const ClusterView cluster = context.backend.cluster();
  // The cluster's overall exposure, which is the data that a disaster would lose, is that of its
  // best backup service. Damage to any repository is reported, though.
  backups::Exposure best = backups::exposure_of({}, now);
  bool is_any_damaged = false;
  json::Array listed;
  const auto defined = services_in(view, freshness_of(context, level));
  for (const auto& [name, service] : defined) {
    if (service.kind != backups::kind) continue;
    backups::SavedState saved = backup_status(view, cluster, name, service, UINT64_MAX);
    saved.drill_problem = drill_problem_of(view, defined, saved);
    const auto exposure = backups::exposure_of(saved, now);
    if (listed.empty() || exposure.is_better_than(best)) best = exposure;
    is_any_damaged = is_any_damaged || exposure.is_damaged;
    listed.push_back(service_recovery_value(view, saved, exposure));
  }
  best.is_damaged = is_any_damaged;
  return http::json_response(
      200, json::to_text(Value::object({{"exposure", exposure_value(best)},
                                        {"services", Value::array(std::move(listed))}})));
}

}  // namespace

void show_recovery(const CallPtr& call) {
  const auto need = level_of_row_read(*call, {backups::states, placement::services.placed});
  if (!need) return call->refuse(need.error());
  // Only a linearizable read proves that the view has every write that was acknowledged before
  // `now`.
  const auto now = need->level == ReadLevel::linearizable
                       ? std::optional{call->context->clock.wall()}
                       : std::nullopt;
  read(call, *need, [now, level = need->level, call](const record::StateReader& view) {
    return recovery_response(view, *call->context, level, now);
  });
}

}  // namespace mainstay::api
