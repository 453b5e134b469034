// The route GET /v1/sla, which returns the monthly availability report with its error budget.
#include "runtime/api/monitoring.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/sla_report.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using json::Value;
namespace levels = cluster::service_levels;

struct SlaRequest {
  levels::Month month;
  ReadNeed need;
};

Result<SlaRequest> sla_request_of(const Call& call) {
  TRY(check_query(call.request, {"month", "level"}));
  TRY(call.principal.need_collection(levels::spans));
  const std::string* given = call.request.parameter("month");
  const auto month =
      given == nullptr ? levels::month_at(call.context->clock.wall()) : levels::month_of(*given);
  if (!month)
    return fail(Errc::invalid_argument, "the parameter 'month' must be a month such as 2026-12");
  TRY_ASSIGN(const ReadNeed need, need_of(call.request));
  return SlaRequest{*month, need};
}

// Builds the report from the stored "spans", which are the periods in which the cluster was
// available. If there is no data or the clocks were wrong, the result says why the month was not
// measured.
Value sla_value(const Call& call, const record::StateReader& view, const levels::Month& month) {
  levels::Measurements stored;
  record::scan_rows(view, levels::spans, "", [&stored](std::string_view, const Value& row) {
    stored.add(row);
    return true;
  });
  const levels::Clocks clocks =
      levels::clocks_of(cluster_time_value(view, call.backend().cluster()));
  const auto report = levels::report_of(month, std::move(stored.served), clocks,
                                        call.context->clock.wall(), stored.take_overs);
  Value value = report ? to_value(*report, mainstay::time_text)
                       : Value::object({{"month", Value::string(month.name)}});
  value.set("measured", Value::boolean(report.has_value()));
  value.set("target_percent", Value::number(levels::target_percent));
  if (report) {
    add_budget(value, *report);
  } else {
    value.set("reason",
              Value::string(report.error().code == Errc::conflict ? "clocks_wrong" : "no_data"));
    value.set("detail", Value::string(report.error().message));
  }
  return value;
}

void show_sla(const CallPtr& call) {
  read_asked(call, sla_request_of(*call),
             [call](const record::StateReader& view, const SlaRequest& asked) {
               return http::json_response(200, json::to_text(sla_value(*call, view, asked.month)));
             });
}

}  // namespace

void add_sla_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/sla", show_sla);
}

}  // namespace mainstay::api
