// The route GET /v1/recovery. It shows which points in time the backups can restore, and how much
// data a disaster would lose at this moment (the "exposure").
#include "runtime/cluster/recovery.hpp"

#include <cstdint>

#include "runtime/api/flows.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/times.hpp"
#include "runtime/cluster/backups.hpp"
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
  backups::Listing listing = backups::listing_of(
      record::find_value(view, backups::listings, exposure.service).value_or(Value::object()));
  // A listing of another cluster or of a former repository is ignored.
  if (listing.cluster != saved.cluster || listing.repository != saved.repository) listing = {};
  backups::extend_newest_window(listing, saved, exposure);
  Value value = to_value(listing);
  value.erase("cluster");
  value.set("service", Value::string(exposure.service));
  value.set("exposure", exposure_value(exposure));
  return value;
}

http::Response recovery_response(const record::StateReader& view, const Context& context,
                                 ReadLevel level, std::optional<WallTime> now) {
  const ClusterView cluster = context.backend.cluster();
  // The cluster's overall exposure, which is the data that a disaster would lose, is that of its
  // best backup service.
  backups::Exposure best = backups::exposure_of({}, now);
  json::Array listed;
  for (const auto& [name, service] : services_in(view, freshness_of(context, level))) {
    if (service.kind != backups::kind) continue;
    const backups::SavedState saved = backup_status(view, cluster, name, service, UINT64_MAX);
    const auto exposure = backups::exposure_of(saved, now);
    if (listed.empty() || exposure.is_better_than(best)) best = exposure;
    listed.push_back(service_recovery_value(view, saved, exposure));
  }
  return http::json_response(
      200, json::to_text(Value::object({{"exposure", exposure_value(best)},
                                        {"services", Value::array(std::move(listed))}})));
}

}  // namespace

void show_recovery(const CallPtr& call) {
  const auto need = level_of_flow_read(*call, {backups::states, placement::services.placed});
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
