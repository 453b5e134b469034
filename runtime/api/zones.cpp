// The routes that list the availability zones, and that isolate a zone from the network for a
// failure drill.
//
// Starting a drill takes three steps. isolation_of() checks that the cluster can lose the zone. A
// "reservation" record is then committed, so that no second drill starts at the same time. Finally,
// isolate_reserved_zone() cuts the zone off for the requested time.
#include "runtime/operations/doctor/zones.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/nodes.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

doctor::Evidence zone_evidence(const Context& context) {
  return doctor::evidence_of(survey_nodes(context), context.clock.wall());
}

json::Value zone_json(const doctor::ZoneSeen& seen) {
  return to_json(doctor::Params{{"name", seen.zone.name},
                                {"nodes", doctor::numbers_of(seen.zone.nodes)},
                                {"voters", seen.zone.voters.size()},
                                {"voters_ready", seen.voters_ready},
                                {"has_leader", seen.has_leader},
                                {"isolated", seen.isolated_ms != 0},
                                {"state", to_string(seen.state)},
                                {"layout_survives_loss", seen.layout_survives_loss},
                                {"survives_loss_now", seen.survives_loss_now}});
}

json::Value zone_link_json(const doctor::ZoneLink& link) {
  return to_json(
      doctor::Params{{"zones", std::vector<std::string>{link.zone, link.other_zone}},
                     {"connected", link.pairs != 0 && link.pairs_connected == link.pairs},
                     rtt_param(link.rtt_us)});
}

void list_zones(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  const doctor::Evidence evidence = zone_evidence(*call->context);
  const doctor::ZoneReport report = doctor::zones_of(evidence);
  json::Array zones, links;
  for (const doctor::ZoneSeen& seen : report.zones) zones.push_back(zone_json(seen));
  for (const doctor::ZoneLink& link : report.links) links.push_back(zone_link_json(link));
  const doctor::Params answer{{"node", evidence.observer},
                              {"leader", report.leader},
                              {"voters", report.layout.voters},
                              {"quorum", cluster::quorum_of(report.layout.voters)},
                              {"zones", json::Value::array(std::move(zones))},
                              {"unlabelled", doctor::numbers_of(report.layout.unlabelled)},
                              {"unknown", doctor::numbers_of(report.layout.unknown)},
                              {"links", json::Value::array(std::move(links))}};
  call->answer(http::json_response(200, json::to_text(to_json(answer))));
}

// The nodes' status reports show an isolation only after a delay. Until then, a reservation record
// keeps other drills from starting. It is stored in the collection upgrade::rows, whose other
// readers ignore unknown keys.
constexpr const char* zone_reservation_key = "zone-drill";
constexpr Millis zone_reservation_lasts{15'000};
// A zone's isolation must start within this time of the request's checks. The rest of the
// reservation's lifetime lets the nodes' status reports show the isolation.
constexpr Millis zone_isolation_starts_within{5'000};

struct Isolation {
  cluster::Zone zone;
  std::uint32_t seconds = 0;
  bool is_dry_run = false;
  // The command that stores this drill's reservation. It fails if another drill has made a
  // reservation since the checks.
  record::Command reservation;
  MonotonicTime start_by;
};

Error isolation_error(Errc code, std::string_view zone, std::string_view reason) {
  return Error{code, fmt::format("cannot isolate zone {}: {}", zone, reason)};
}

// Returns the command that reserves the drill. Errors: conflict, if another drill's reservation has
// not expired.
Result<record::Command> zone_reservation_for(const Call& call, const std::string& zone) {
  TRY_ASSIGN(const auto view, call.backend().view());
  const WallTime now = call.context->clock.wall();
  if (const auto row = record::find_value(*view, upgrade::rows, zone_reservation_key)) {
    const auto left = WallTime{Millis{json::number_at(*row, "until")}} - now;
    // A reservation with an expiry far in the future is ignored. It means that the cluster time was
    // set back, and would otherwise block drills for a long time.
    if (left > Millis{0} && left <= 2 * zone_reservation_lasts)
      return Failure{isolation_error(
          Errc::conflict, zone,
          fmt::format("a drill of zone {} was requested moments ago. Wait at least {} s, and until "
                      "that drill has ended",
                      text_of(*row, "zone"),
                      std::chrono::ceil<std::chrono::seconds>(left).count()))};
  }
  const doctor::Params row{{"zone", zone}, {"until", sys::millis_of(now + zone_reservation_lasts)}};
  return record::guarded_put(*view, upgrade::rows, zone_reservation_key, to_json(row));
}

// Rejects a zone drill during an upgrade, because the upgrade restarts nodes and would roll back if
// a zone became unreachable.
Result<void> check_not_upgrading(Backend& backend) {
  TRY_ASSIGN(const auto view, backend.view());
  const auto row = record::find_value(*view, upgrade::rows, upgrade::plan_key);
  if (!row) return {};
  const auto plan = upgrade::plan_of(*row);
  if (!plan || !plan->is_open()) return {};
  return fail(
      Errc::conflict,
      "cannot isolate a zone during an upgrade. Finalize the upgrade or roll it back first");
}

Result<Isolation> isolation_of(const Call& call, std::string& wrong_at) {
  Isolation isolation;
  TRY(check_query(call.request, {"dry_run"}));
  TRY_ASSIGN(isolation.is_dry_run, switch_parameter(call.request, "dry_run"));
  TRY_ASSIGN(const json::Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto seconds,
             members.optional_number("seconds", 1, limits::zone_isolation_seconds_max));
  if (!seconds)
    return members.location().wrong(
        "requires the field \"seconds\" (the duration of the isolation)");
  TRY(members.finish());
  isolation.seconds = static_cast<std::uint32_t>(*seconds);
  isolation.start_by = call.context->clock.monotonic() + zone_isolation_starts_within;
  // The order matters. The status reports must be read after the check that the previous
  // reservation has expired, so that they show that drill's isolation.
  TRY_ASSIGN(isolation.reservation, zone_reservation_for(call, call.request.captures.at(0)));
  TRY_ASSIGN(isolation.zone,
             doctor::check_isolation(zone_evidence(*call.context), call.request.captures.at(0)));
  TRY(check_not_upgrading(call.backend()));
  return isolation;
}

void answer_isolation(const Call& call, const Isolation& isolation) {
  const std::vector<std::uint64_t> nodes = doctor::numbers_of(isolation.zone.nodes);
  const std::string result = fmt::format("zone {} (node IDs: {}) {} isolated for {} s",
                                         isolation.zone.name, fmt::join(nodes, ", "),
                                         isolation.is_dry_run ? "can be" : "is", isolation.seconds);
  const doctor::Params answer{{"result", result},
                              {"zone", isolation.zone.name},
                              {"nodes", nodes},
                              {"seconds", isolation.seconds}};
  call.answer(http::json_response(200, json::to_text(to_json(answer))));
}

// Isolates the zone, once its reservation is committed, and responds. The audit entry is written
// first, because this node may be unable to write once the zone is isolated.
void isolate_reserved_zone(const CallPtr& call, const Isolation& isolation) {
  const std::string target = fmt::format("{} for {} s", isolation.zone.name, isolation.seconds);
  write_audit(call, {"isolate zone", target, "asked", {}}, [call, isolation] {
    if (call->context->clock.monotonic() > isolation.start_by)
      return call->refuse(
          isolation_error(Errc::not_ready, isolation.zone.name,
                          "the cluster responds too slowly. Run `mainstay doctor`"));
    const auto started = call->backend().isolate_zone(isolation.zone.name, isolation.seconds);
    if (!started) return call->refuse(started.error());
    answer_isolation(*call, isolation);
  });
}

Error zone_reservation_error(const std::string& zone, const Result<record::Outcome>& outcome) {
  if (outcome && outcome->refused == Errc::precondition_failed)
    return isolation_error(Errc::conflict, zone,
                           "another drill started at the same time. Wait until it has ended");
  return isolation_error(Errc::not_ready, zone,
                         fmt::format("the drill could not be recorded ({}). Run `mainstay doctor`",
                                     outcome ? outcome->detail : outcome.error().message));
}

// Submits the command and calls `then` if it succeeds. Otherwise, it rejects the request. The
// client's idempotency key is not used, because a replayed outcome would be mistaken for a fresh
// reservation.
void write_before_isolation(const CallPtr& call, const Isolation& isolation,
                            record::Command command, std::function<void()> then) {
  command.operation = call->backend().make_operation_id();
  call->backend().submit(std::move(command), std::min(call->deadline, isolation.start_by),
                         [call, zone = isolation.zone.name,
                          then = std::move(then)](const Result<record::Outcome>& outcome) {
                           if (!outcome || outcome->refused)
                             return call->refuse(zone_reservation_error(zone, outcome));
                           call->responder.post(then);
                         });
}

void start_isolation(const CallPtr& call) {
  std::string wrong_at;
  const auto checked = isolation_of(*call, wrong_at);
  if (!checked) return call->refuse(checked.error(), {}, wrong_at);
  if (checked->is_dry_run) return answer_isolation(*call, *checked);
  const auto reserve = [call, isolation = *checked] {
    write_before_isolation(call, isolation, isolation.reservation,
                           [call, isolation] { isolate_reserved_zone(call, isolation); });
  };
  // The collection for the reservation is declared first if it does not exist.
  if (const auto view = call->backend().view(); view && (*view)->find_collection(upgrade::rows))
    return reserve();
  write_before_isolation(call, *checked, record::declare_rows(upgrade::rows, upgrade::declaration),
                         reserve);
}

// Ends the isolation on this node, which must be in the zone. The audit entry is written last,
// because an isolated node cannot write.
void end_isolation(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  const std::string& zone = call->request.captures.at(0);
  if (call->backend().cluster().zone != zone)
    return call->refuse(
        Error{Errc::conflict,
              fmt::format("this node is not in zone {}. Send the request to each node of that zone",
                          zone)});
  if (auto ended = call->backend().isolate_zone(zone, 0); !ended)
    return call->refuse(ended.error());
  write_audit(call, {"end zone isolation", zone, "done", {}}, [call] {
    call->answer(
        http::json_response(200, R"({"result":"this node reconnects to the other zones"})"));
  });
}

}  // namespace

doctor::Param rtt_param(std::uint64_t rtt_us) {
  if (rtt_us == 0) return {"rtt_ms", json::Value{}};
  return {"rtt_ms", static_cast<double>(rtt_us) / 1000};
}

void add_zone_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/zones", list_zones);
  routes.add(http::Method::post, "/v1/zones/{zone}/isolation", start_isolation);
  routes.add(http::Method::remove, "/v1/zones/{zone}/isolation", end_isolation);
}

}  // namespace mainstay::api
