#include "runtime/daemon/request_meter.hpp"

#include <map>
#include <mutex>
#include <utility>

#include "runtime/base/metrics/families.hpp"

namespace mainstay::daemon {

namespace {

// The web console marks its requests, so that its polling does not count as the clients' load.
constexpr std::string_view console_header = "Mainstay-Console";

bool is_data_route(std::string_view pattern) {
  return pattern.starts_with("/v1/collections/{collection}/") || pattern == "/v1/transactions" ||
         pattern == "/v1/batch";
}

}  // namespace

struct RequestMeter::Route {
  Route(metrics::NodeMetrics& metrics, std::string route_pattern)
      : pattern{std::move(route_pattern)},
        serves_data{is_data_route(pattern)},
        seconds{metrics::http_seconds(metrics.registry, pattern)} {}

  void count(metrics::NodeMetrics& metrics, http::Method method, int status) {
    const std::lock_guard lock{mutex};
    auto at = counters.find({method, status});
    if (at == counters.end())
      at = counters
               .emplace(std::pair{method, status},
                        metrics::http_requests(metrics.registry, to_string(method), pattern,
                                               std::to_string(status)))
               .first;
    at->second.add();
  }

  const std::string pattern;
  const bool serves_data;
  metrics::Histogram seconds;
  std::mutex mutex;
  std::map<std::pair<http::Method, int>, metrics::Counter> counters;
};

// Intercepts the router's response to measure it, and forwards it to the connection.
class RequestMeter::Metered final : public http::Exchange {
 public:
  Metered(const RequestMeter& meter, http::Responder responder, const http::Request& request,
          Route& route)
      : meter_{meter},
        responder_{std::move(responder)},
        method_{request.method},
        is_load_{route.serves_data && !request.headers.find(console_header)},
        route_{route},
        began_{meter.clock_.monotonic()} {}

  void answer(http::Response response) override {
    count(response.status);
    responder_.answer(std::move(response));
  }
  // A stream is counted when it begins, because the client decides how long it lasts.
  void stream(http::Response head, std::shared_ptr<http::BodySource> source) override {
    count(head.status);
    responder_.stream(std::move(head), std::move(source));
  }
  void post(std::function<void()> work) override { responder_.post(std::move(work)); }
  void resume(std::function<void()> work) override { responder_.resume(std::move(work)); }

 private:
  void count(int status) {
    const std::chrono::duration<double> took = meter_.clock_.monotonic() - began_;
    route_.seconds.observe(took.count());
    route_.count(meter_.metrics_, method_, status);
    // The remaining metrics cover only data requests from real clients. A 404 counts as a completed
    // read, because it only says that the record does not exist.
    if (!is_load_) return;
    if (status >= 500 || status == 429)
      meter_.metrics_.client_errors.add();
    else if (method_ == http::Method::get && (status < 400 || status == 404))
      meter_.metrics_.client_read_latency.observe(took.count());
  }

  const RequestMeter& meter_;
  const http::Responder responder_;
  const http::Method method_;
  // True for a request that reads or writes records and does not come from the web console.
  const bool is_load_;
  Route& route_;
  const MonotonicTime began_;
};

RequestMeter::RequestMeter(const http::Router& router, metrics::NodeMetrics& metrics,
                           const sys::Clock& clock)
    : router_{router}, metrics_{metrics}, clock_{clock} {
  for (const std::string& pattern : router.patterns())
    routes_.push_back(std::make_unique<Route>(metrics, pattern));
  routes_.push_back(std::make_unique<Route>(metrics, "other"));
}

RequestMeter::~RequestMeter() = default;

void RequestMeter::operator()(http::Request request, const http::Responder& responder) const {
  const std::size_t found = router_.find(request.path());
  const auto exchange = std::make_shared<Metered>(*this, responder, request, *routes_.at(found));
  router_.dispatch(found, std::move(request), http::Responder{exchange});
}

}  // namespace mainstay::daemon
