// The route POST /v1/alerts/test, which sends a test message to every alert channel.
#include "runtime/api/monitoring.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::api {

namespace {

// Sends the test message and responds with the result. The test writes no audit entry, because it
// changes nothing in the cluster and must work without a quorum.
void test_alerts(const CallPtr& call) {
  if (const auto valid = check_query(call->request, {}); !valid) return call->refuse(valid.error());
  const auto& test = call->context->options.test_alerts;
  if (!test) return call->refuse({Errc::not_found, "this node sends no alerts"});
  log_info("alerts", "{} from {} requested a test", call->principal.name, call->request.from);
  test([call](const Result<json::Value>& result) {
    if (!result) return call->refuse(result.error());
    call->answer(http::json_response(200, json::to_text(*result)));
  });
}

}  // namespace

void add_alert_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/alerts/test", test_alerts);
}

}  // namespace mainstay::api
