// Wraps the HTTP router to count and time the requests by route and status. It is thread-safe after
// construction.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/net/http/router.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::daemon {

class RequestMeter {
 public:
  // The router must already have all its routes. `router`, `metrics` and `clock` must outlive the
  // meter.
  RequestMeter(const http::Router& router, metrics::NodeMetrics& metrics, const sys::Clock& clock);
  ~RequestMeter();

  // Passes the request to the router, and counts the response when it is sent.
  void operator()(http::Request request, const http::Responder& responder) const;

 private:
  class Metered;
  struct Route;

  const http::Router& router_;
  metrics::NodeMetrics& metrics_;
  const sys::Clock& clock_;
  // One route for each of the router's patterns, and then the route "other". A path chosen by a
  // client thus never becomes a metric label.
  std::vector<std::unique_ptr<Route>> routes_;
};

}  // namespace mainstay::daemon
