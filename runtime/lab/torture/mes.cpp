#include "runtime/lab/torture/mes.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <poll.h>

#include "runtime/lab/torture/files.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis jobs_settle_max{90'000};
constexpr int jobs_poll_ms = 100;

// This definition follows the sample plant (config/examples/plant/http). The reports have
// increasing numbers, and each poll asks for the reports after the last number that it has seen.
// `overlap` is written as a duration, but here it makes each poll read the last hundred reports
// again. In these definitions, an "effect" is an outbound operation and a "subject" is its ordering
// key.
constexpr const char* mes_definition = R"(kind = "http"
[settings]
url = "http://{}:{}"
idempotent = true
[[settings.poll]]
type = "report"
path = "/reports"
paging = "link"
id = "/report"
version = "/version"
subject = "/order"
since = "after"
since_field = "/number"
overlap = "100s"
[[settings.out]]
type = "job"
path = "/jobs/{{key}}"
form = "plain"
[source]
poll = "100ms"
[source.types.report]
mapping = "mes-report.json"
messages = "events"
[[export]]
collection = "orders"
mapping = "mes-job.json"
where = {{}}
)";

constexpr const char* mes_report_mapping = R"({
  "mapping": "mes-report", "version": 1, "description": "What the MES has done",
  "records": [{"collection": "torture-reports", "key": "/report", "value": {"order": "/order"}}],
  "trace": "/order"
})";

constexpr const char* mes_job_mapping = R"({
  "mapping": "mes-job", "version": 1, "description": "An order for the MES, once",
  "effects": [{
    "type": "job",
    "key": {"$format": "job_{/order}"},
    "subject": "/order",
    "document": {"order": "/order"}}],
  "trace": "/order"
})";

class MesOrders final : public Worker {
 public:
  MesOrders(Courier& courier, Evidence& evidence, const Mes& mes)
      : Worker{courier, evidence}, mes_{mes} {}

  void step() override {}

  void finish(std::uint64_t /*revision*/) override {
    const std::uint64_t orders = records_of("orders");
    const auto until = sys::monotonic_now() + jobs_settle_max;
    std::uint64_t reports = records_of("torture-reports");
    while ((mes_.jobs().orders < orders || reports < orders) && sys::monotonic_now() < until) {
      ::poll(nullptr, 0, jobs_poll_ms);
      reports = records_of("torture-reports");
    }
    const Mes::Jobs jobs = mes_.jobs();
    evidence_.count_examined(check::jobs, orders);
    if (jobs.orders != orders || reports != orders)
      evidence_.wrong(
          check::jobs,
          fmt::format("each of the {} orders should have one job and one report in the simulated "
                      "MES. However, {} orders have a job and {} orders have a report",
                      orders, jobs.orders, reports));
    for (const std::string& order : jobs.doubled)
      evidence_.wrong(check::jobs,
                      "the simulated MES received more than one job for order " + order);
  }

 private:
  std::uint64_t records_of(const std::string& collection) {
    const Answer answer =
        courier_.ask_quietly({http::Method::get, "/v1/collections/" + collection});
    return number_at(object_in(answer.body), "records");
  }

  const Mes& mes_;
};

}  // namespace

Result<std::unique_ptr<Mes>> Mes::start(const std::string& host) {
  std::unique_ptr<Mes> mes{new Mes};
  http::ServerOptions options;
  options.listen = {host, 0};
  options.threads = 1;
  TRY_ASSIGN(mes->server_,
             http::Server::start(options, sys::system_clock(),
                                 [self = mes.get()](const http::Request& request,
                                                    const http::Responder& responder) {
                                   responder.answer(self->answer(request));
                                 }));
  return mes;
}

Result<void> Mes::define(const std::filesystem::path& adapters) const {
  const config::Endpoint at = endpoint();
  TRY(sys::write_file_durably(
      adapters / "mes.toml",
      fmt::format(fmt::runtime(mes_definition), at.host, at.port) + effects_definition));
  TRY(sys::write_file_durably(adapters / "mes-report.json", mes_report_mapping));
  return sys::write_file_durably(adapters / "mes-job.json", mes_job_mapping);
}

// Serves the two requests of the MES:
//
//   POST /jobs/KEY        creates a job, which finishes at once. A known KEY changes nothing.
//   GET /reports?after=N  lists one report for each job after the first N jobs.
http::Response Mes::answer(const http::Request& request) {
  const std::lock_guard lock{mutex_};
  if (request.method == http::Method::post) {
    const std::string order = text_of(object_in(std::string{request.body.view()}), "order");
    if (order.empty()) return http::json_response(400, "{}");
    const std::string_view path = request.path();
    std::set<std::string>& jobs = jobs_[order];
    if (jobs.emplace(path.substr(path.rfind('/') + 1)).second) done_.push_back(order);
    return http::json_response(201, "{}");
  }
  const std::size_t at = request.target.find("after=");
  const std::int64_t after =
      at == std::string::npos ? 0 : signed_in(std::string_view{request.target}.substr(at + 6));
  std::string reports;
  for (auto i = static_cast<std::size_t>(std::max<std::int64_t>(after, 0)); i < done_.size(); ++i)
    reports += fmt::format(R"({}{{"report":"R-{}","version":1,"number":{},"order":"{}"}})",
                           reports.empty() ? "" : ",", i + 1, i + 1, done_[i]);
  return http::json_response(200, "[" + reports + "]");
}

Mes::Jobs Mes::jobs() const {
  const std::lock_guard lock{mutex_};
  Jobs found;
  found.orders = jobs_.size();
  for (const auto& [order, jobs] : jobs_)
    if (jobs.size() > 1) found.doubled.push_back(order);
  return found;
}

std::unique_ptr<Worker> mes_orders(Courier& courier, Evidence& evidence, const Mes& mes) {
  return std::make_unique<MesOrders>(courier, evidence, mes);
}

}  // namespace mainstay::torture
