// A simulated manufacturing execution system (MES) with an HTTP API, for the torture test. The
// cluster's adapter sends it a job for each order, and polls it for a report on each job. The MES
// ignores a repeated request with the same key. A second job for the same order under another key
// counts as a duplicate.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/lab/torture/worker.hpp"
#include "runtime/net/http/server.hpp"

namespace mainstay::torture {

class Mes {
 public:
  // Listens on a free port of `host`. Fails with `unavailable`.
  static Result<std::unique_ptr<Mes>> start(const std::string& host);

  config::Endpoint endpoint() const { return server_->endpoint(); }
  // Writes the definition and the mappings of the adapter for this MES. Fails with `io_error`.
  Result<void> define(const std::filesystem::path& adapters) const;

  struct Jobs {
    std::uint64_t orders = 0;          // The number of orders that have a job.
    std::vector<std::string> doubled;  // The orders that have more than one job.
  };
  Jobs jobs() const;

 private:
  Mes() = default;
  http::Response answer(const http::Request& request);

  mutable std::mutex mutex_;
  std::map<std::string, std::set<std::string>> jobs_;  // The job keys of each order.
  // For each finished job, oldest first, the ID of its order.
  std::vector<std::string> done_;
  std::unique_ptr<http::Server> server_;  // Declared last, so that it stops first.
};

// Returns a worker that checks, at the end of the run, that each order in the cluster has exactly
// one job and one report.
std::unique_ptr<Worker> mes_orders(Courier& courier, Evidence& evidence, const Mes& mes);

}  // namespace mainstay::torture
