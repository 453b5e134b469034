// A Sprint is a short speed measurement that runs in addition to the normal load. Its clients send
// requests without pausing.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "runtime/lab/torture/courier.hpp"

namespace mainstay::torture {

struct Speed {
  std::string release;  // The release that all nodes ran.
  Millis lasted{};
  // The latency histograms of the successful writes and reads.
  Bands writes, reads;
};

// Runs two clients for each node. Each client alternately writes and reads its own record. Not
// thread-safe.
class Sprint {
 public:
  // Starts the clients. `name` must be unique among the sprints of a run. No fault may be injected
  // during the sprint.
  Sprint(const std::vector<config::Endpoint>& endpoints, std::string name);
  ~Sprint();
  Sprint(const Sprint&) = delete;
  Sprint& operator=(const Sprint&) = delete;
  // Stops the clients and returns the latencies. Each client first completes its current write and
  // read. Failed and rejected requests are not counted.
  Speed stop();

 private:
  void run(std::size_t client, Speed& speed);

  const std::string name_;
  const MonotonicTime began_;
  std::atomic<bool> stopping_{false};
  Timeline unused_;  // A Courier needs a Timeline, but a sprint records no requests in it.
  std::vector<std::unique_ptr<Courier>> couriers_;  // One for each node.
  std::vector<Speed> speeds_;                       // One for each client.
  std::vector<std::thread> threads_;
};

}  // namespace mainstay::torture
