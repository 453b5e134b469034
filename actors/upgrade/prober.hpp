// Measures this node's read latency, write latency and memory use with its own probe requests. Two
// releases can thus be compared even on a cluster without clients. The Prober never blocks.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/cluster.hpp"
#include "runtime/operations/upgrade/judge.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::upgrader {

class Prober {
 public:
  // `cluster` and `clock` must outlive the Prober and all of its pending requests.
  Prober(cluster::Cluster& cluster, const sys::Clock& clock, NodeId node)
      : cluster_{cluster}, clock_{clock}, node_{node} {}

  // Starts a few reads and one write. Call it a few times a second. Returns the measurements of a
  // time window if that window has ended since the last call. Each window lasts `length`, and the
  // windows are aligned across all nodes.
  std::optional<upgrade::Window> probe(Millis length, const std::string& release);

 private:
  // The latencies of one window. A request that is still pending or has failed counts as one
  // second.
  struct Answers {
    std::mutex mutex;
    std::vector<std::uint64_t> reads_us, writes_us;
  };
  // Selects the list of read latencies or the list of write latencies.
  using Times = std::vector<std::uint64_t> Answers::*;
  // Starts timing a request. The returned callback takes whether the request succeeded, and records
  // the latency if it did.
  static std::function<void(bool)> stopwatch(const sys::Clock& clock,
                                             std::shared_ptr<Answers> answers, Times times);
  static void read(cluster::Cluster& cluster, const sys::Clock& clock,
                   std::shared_ptr<Answers> answers, int times);

  cluster::Cluster& cluster_;
  const sys::Clock& clock_;
  const NodeId node_;
  // The latencies of the current window.
  std::shared_ptr<Answers> answers_ = std::make_shared<Answers>();
  bool whole_ = false;  // True if the current window was measured from its start.
  std::uint64_t window_ = 0, probes_ = 0;
};

}  // namespace mainstay::upgrader
