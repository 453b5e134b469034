#include "runtime/lab/torture/load.hpp"

#include <fmt/format.h>

#include "runtime/lab/torture/files.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis final_patience{30'000};
// The number of clients per node that test linearizability on a few shared records ("registers").
constexpr int registers_a_node = 2;

}  // namespace

ClusterLoad::ClusterLoad(const std::vector<config::Endpoint>& endpoints, Timeline& timeline,
                         Evidence& evidence, std::uint64_t seed, const std::filesystem::path& plant,
                         const Mes& mes, const std::atomic<bool>& interrupted)
    : Load{timeline.client_pace()},
      evidence_{evidence},
      interrupted_{interrupted},
      registers_{evidence} {
  const auto nodes = static_cast<std::uint32_t>(endpoints.size());
  std::uint64_t client = 0;
  for (std::uint32_t node = 1; node <= nodes; ++node) {
    couriers_.push_back(std::make_unique<Courier>(endpoints, node - 1, timeline));
    Courier& courier = *couriers_.back();
    const auto next_seed = [&] { return seed * 1000 + ++client; };
    for (int i = 0; i < registers_a_node; ++i)
      workers_.push_back(register_client(courier, evidence, registers_, timeline,
                                         fmt::format("r{}{}", node, i), next_seed()));
    workers_.push_back(set_writer(courier, evidence, fmt::format("s{}", node)));
    workers_.push_back(
        counter_writer(courier, evidence, sums_, fmt::format("c{}", node), next_seed()));
    workers_.push_back(
        ledger_writer(courier, evidence, sums_, fmt::format("l{}", node), next_seed()));
    workers_.push_back(
        pair_writer(courier, evidence, sums_, fmt::format("t{}", node), next_seed()));
    workers_.push_back(
        feed_reader(courier, evidence, feed_sums_, fmt::format("reader {}", node), interrupted));
  }
  // The order matters. The MES check runs after the file check has waited for all orders to arrive.
  workers_.push_back(plant_files(*couriers_.front(), evidence, plant));
  workers_.push_back(mes_orders(*couriers_.front(), evidence, mes));
}

void ClusterLoad::add_accounts(std::uint64_t seed) {
  evidence_.expect(check::turns, "calls");
  accounts_ = std::make_unique<AccountBook>(evidence_);
  for (std::size_t i = 0; i < couriers_.size(); ++i)
    workers_.push_back(
        account_caller(*couriers_[i], evidence_, *accounts_, fmt::format("a{}", i + 1), seed + i));
}

void Load::plant_lost_write() {
  for (const auto& worker : workers_) worker->plant_lost_write();
}

void Load::start() {
  for (std::size_t i = 0; i < workers_.size(); ++i)
    threads_.emplace_back([this, i] { run(*workers_[i], i); });
}

void Load::run(Worker& worker, std::size_t number) {
  // The workers' first steps are staggered. At the default `pace`, worker n first waits n ms,
  // modulo the pace. A slower `pace_` stretches these waits in proportion.
  Millis wait{static_cast<std::int64_t>(number) * (pace_ / pace) % pace_.count()};
  std::unique_lock lock{mutex_};
  for (; !stopped_.wait_for(lock, wait, [this] { return stopping_; }); wait = pace_) {
    if (paused_) continue;
    ++steps_under_way_;
    lock.unlock();
    worker.step();
    lock.lock();
    --steps_under_way_;
    step_ended_.notify_all();
  }
}

void Load::pause(bool paused) {
  std::unique_lock lock{mutex_};
  paused_ = paused;
  step_ended_.wait(lock, [this] { return !paused_ || steps_under_way_ == 0; });
}

void Load::stop() {
  {
    const std::lock_guard guard{mutex_};
    stopping_ = true;
  }
  stopped_.notify_all();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

void ClusterLoad::check() {
  // Checks the linearizability of the calls that were not yet checked during the run.
  registers_.judge_rest();
  Courier& courier = *couriers_.front();
  // This last write gives a revision that is later than all writes of the load.
  const Answer last = courier.ask_quietly(
      {http::Method::put, "/v1/collections/torture-registers/records/last", "1", "last"},
      final_patience);
  if (last.revision == 0)
    evidence_.wrong(check::acknowledged,
                    "the cluster still accepts no writes, although all injected faults have ended");
  for (const auto& worker : workers_) {
    worker->finish(last.revision);
    if (interrupted_) return;
  }
  if (accounts_) accounts_->compare(courier, interrupted_);
  compare_sums(courier, evidence_, sums_);
  // Each record of "torture-set" is written once, so every feed reader must have seen one change
  // for each of them. All readers must also have seen the same changes.
  const Answer set =
      courier.ask_quietly({http::Method::get, "/v1/collections/torture-set"}, final_patience);
  const std::uint64_t members = number_at(object_in(set.body), "records");
  for (const auto& [name, sum] : feed_sums_.of_reader) {
    if (sum.set_changes != members)
      evidence_.wrong(
          check::feed,
          fmt::format("{} saw {} inserts in the change feed, but the test inserted {} records",
                      name, sum.set_changes, members));
    if (!(sum == feed_sums_.of_reader.begin()->second))
      evidence_.wrong(check::feed,
                      fmt::format("two feed readers saw different changes: {} saw {} changes, and "
                                  "another reader saw {}",
                                  name, sum.changes, feed_sums_.of_reader.begin()->second.changes));
  }
}

}  // namespace mainstay::torture
