// The client load of the torture test. Each Worker is one simulated client that runs on its own
// thread. Every node has its own set of clients.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "runtime/lab/torture/accounts.hpp"
#include "runtime/lab/torture/courier.hpp"
#include "runtime/lab/torture/evidence.hpp"
#include "runtime/lab/torture/mes.hpp"
#include "runtime/lab/torture/registers.hpp"
#include "runtime/lab/torture/timeline.hpp"
#include "runtime/lab/torture/worker.hpp"

namespace mainstay::torture {

// Runs the workers' threads. A subclass adds the workers, and must call stop() in its destructor.
class Load {
 public:
  // `client_pace` is the pause between two steps of each worker.
  explicit Load(Millis client_pace) : pace_{client_pace} {}
  virtual ~Load() = default;
  Load(const Load&) = delete;
  Load& operator=(const Load&) = delete;

  // Makes the workers count a write as acknowledged that was never sent, to prove that the checks
  // detect lost writes. Call it before start().
  void plant_lost_write();
  void start();
  // pause(true) returns when no worker is in the middle of a step. pause(false) lets them continue.
  void pause(bool paused);
  void stop();  // Returns when every request has got its response or timed out.
  // Verifies that the cluster has everything that it acknowledged. Call it after stop(), when all
  // nodes are healthy.
  virtual void check() = 0;

 protected:
  std::vector<std::unique_ptr<Worker>> workers_;

 private:
  void run(Worker& worker, std::size_t number);

  const Millis pace_;
  std::mutex mutex_;
  std::condition_variable stopped_;
  std::condition_variable step_ended_;
  bool stopping_ = false;
  bool paused_ = false;
  std::size_t steps_under_way_ = 0;
  std::vector<std::thread> threads_;
};

// The load for a test of a single cluster, as opposed to a pair of regions.
class ClusterLoad final : public Load {
 public:
  // `plant` is the directory with the folders of the simulated ERP and warehouse. `mes` is the
  // simulated manufacturing execution system, and must outlive this object. Setting `interrupted`
  // ends check() early.
  ClusterLoad(const std::vector<config::Endpoint>& endpoints, Timeline& timeline,
              Evidence& evidence, std::uint64_t seed, const std::filesystem::path& plant,
              const Mes& mes, const std::atomic<bool>& interrupted);
  ~ClusterLoad() override { stop(); }

  // Adds the callers of durable actors. Call it before start().
  void add_accounts(std::uint64_t seed);
  void check() override;

 private:
  Evidence& evidence_;
  const std::atomic<bool>& interrupted_;
  Sums sums_;
  std::unique_ptr<AccountBook> accounts_;
  FeedSums feed_sums_;
  RegisterHistory registers_;
  std::vector<std::unique_ptr<Courier>> couriers_;  // One for each node, in node order.
};

}  // namespace mainstay::torture
