// The routes for health probes and metrics, and for the OpenAPI document and the error pages.
#include <fmt/format.h>

#include "runtime/api/context.hpp"
#include "runtime/api/regions.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/cluster/safe_stop.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/operations/doctor/alert_status.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Response;

// The time limit for collecting the metrics. A limit longer than the scrape interval would only let
// scrapes pile up.
constexpr Millis metrics_deadline{5000};

// Wraps the handler of a route that accepts no query parameters.
template <Handler handler>
void plain(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  handler(call);
}

void serve_metrics(const CallPtr& call) {
  call->backend().metrics(call->context->clock.monotonic() + metrics_deadline,
                          [call](Result<std::string> text) {
                            if (!text) return call->refuse(text.error());
                            Response response;
                            response.content_type = "text/plain; version=0.0.4; charset=utf-8";
                            response.body = Bytes{std::move(*text)};
                            call->answer(std::move(response));
                          });
}

// Serves the page that the field `type` of a problem document links to.
void serve_error_page(const CallPtr& call) {
  const std::string& name = call->request.captures.at(0);
  const auto code = errc_of(name);
  if (!code) return call->refuse(Error{Errc::not_found, "there is no error type '" + name + "'"});
  call->answer(http::json_response(
      200, fmt::format(R"({{"type":"{}","title":{},"status":{},"exit_code":{},"retry_soon":{}}})",
                       http::problem_type(*code), json_string(title_of(*code)),
                       http_status_of(*code), exit_code_of(*code), http::retry_soon(*code))));
}

void serve_liveness(const CallPtr& call) {
  call->answer(checks_response(call->backend().liveness()));
}

void serve_readiness(const CallPtr& call) {
  call->answer(checks_response(call->backend().readiness()));
}

// Checks that this region is the primary and holds its lease. The lease ends before the other
// region can take over, so even a disconnected node fails this check in time.
Check primary_check(const Call& call) {
  const auto view = call.backend().view();
  if (!view) return {"primary", false, view.error().message};
  if (!record::is_primary(**view)) return {"primary", false, "the other region is the primary"};
  const bool has_lease = record::read_pairing(**view).has_lease(region_facts_of(call).now_millis);
  return {"primary", has_lease, has_lease ? "" : "this region's lease has expired"};
}

void serve_primacy(const CallPtr& call) {
  std::vector<Check> checks = call->backend().readiness();
  checks.push_back(primary_check(*call));
  call->answer(checks_response(checks));
}

// Returns true if the node's latest status report says that its certificate files are unusable.
bool has_unusable_certificate(const cluster::NodeReports& reports, NodeId node) {
  const auto own = reports.find(node);
  if (own == reports.end() || !own->second.latest) return false;
  const auto status = doctor::decode_alert_status(own->second.latest->alerts);
  return status && !status->faults.certificate.empty();
}

// Serves /sparez, which reports whether this node is safe to stop.
void serve_safe_stop(const CallPtr& call) {
  using json::Value;
  const ClusterView view = call->backend().cluster();
  cluster::StopSafety answer = cluster::unless_certificate_expired(
      cluster::can_stop_safely(view, view.self), view, call->context->clock.wall());
  // Even if the other nodes keep a quorum, stopping is unsafe if this node could not rejoin.
  const bool cannot_return = answer.reason == cluster::StopSafetyReason::quorum_remains &&
                             has_unusable_certificate(*call->backend().node_reports(), view.self);
  if (cannot_return)
    answer = {
        cluster::StopSafetyReason::quorum_at_risk,
        fmt::format("node {} could not rejoin after a stop, because its certificate files are "
                    "unusable. Run `mainstay doctor`",
                    view.self.value)};
  Value body = Value::object({{"ok", Value::boolean(answer.ok())},
                              {"reason", Value::string(std::string{to_string(answer.reason)})},
                              {"detail", Value::string(answer.detail)},
                              {"node", Value::number(view.self.value)},
                              {"voters", Value::number(view.voters)},
                              {"voters_taking_part", Value::number(view.voters_taking_part)}});
  if (cannot_return) body.set("certificate_unusable", Value::boolean(true));
  Response response = http::json_response(answer.ok() ? 200 : 503, json::to_text(body));
  response.headers.emplace_back("Cache-Control", "no-store");
  call->answer(std::move(response));
}

void serve_startup(const CallPtr& call) {
  const bool started = call->backend().standing().started;
  call->answer(
      checks_response({Check{"started", started, started ? "" : "the node is still starting"}}));
}

void serve_openapi(const CallPtr& call) {
  call->answer(http::json_response(200, std::string{openapi_document()}));
}

}  // namespace

void add_health_routes(Routes& routes) {
  routes.add(Method::get, "/livez", plain<serve_liveness>);
  routes.add(Method::get, "/readyz", plain<serve_readiness>);
  routes.add(Method::get, "/primaryz", plain<serve_primacy>);
  routes.add(Method::get, "/sparez", plain<serve_safe_stop>);
  routes.add(Method::get, "/startupz", plain<serve_startup>);
  if (routes.context().options.metrics) routes.add(Method::get, "/metrics", plain<serve_metrics>);
  routes.add(Method::get, "/v1/openapi.json", plain<serve_openapi>);
  routes.add(Method::get, "/errors/{name}", plain<serve_error_page>);
}

std::string errors_document() {
  std::string text =
      "# Error reference\n\nWhen the API rejects a request, it returns a problem document (RFC "
      "9457, `application/problem+json`) with these main fields:\n\n| Field | Content "
      "|\n|---|---|\n| `type` | The error type, as `/errors/<name>`. Error names are stable, so "
      "use this field in programs. |\n| `title` | A short description of the error type. |\n| "
      "`status` | The HTTP status code. |\n| `detail` | An explanation of this failure for people. "
      "The wording can change between releases. |\n\nEvery node describes an error type at its "
      "path, for example `GET /errors/not_found`.\n\n## Handle an error\n\n- If the table marks "
      "the error as temporary, wait briefly and retry the request.\n- After `outcome_unknown`, the "
      "write may or may not have been applied. Retry it with the same idempotency key.\n- For "
      "other errors, read `detail` and fix the cause before you retry.\n\n## Error types\n\nThe "
      "`mainstay` command exits with the code in this table, or with 0 on success.\n\n| Name | "
      "HTTP status | Exit code | Meaning | Temporary |\n|---|---|---|---|---|\n";
  // The X macro expands the list of errors into an array of all error codes.
  constexpr Errc all[] = {
#define X(name, status, exit_code, title) Errc::name,
#include "runtime/base/errc.def"
#undef X
  };
  for (const Errc code : all)
    text += fmt::format("| `{}` | {} | {} | {} | {} |\n", to_string(code), http_status_of(code),
                        exit_code_of(code), title_of(code), http::retry_soon(code) ? "yes" : "");
  return text;
}

}  // namespace mainstay::api
