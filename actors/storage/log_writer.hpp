// The log writer actor is the only writer of the log. It uses group commit, which means that all
// requests that arrive during one commit are written together in the next. It has its own thread.
// If it fails, the process stops.
#pragma once

#include <memory>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/replication/store/fatal.hpp"
#include "runtime/replication/store/log_store.hpp"

namespace mainstay::storage {

class LogWriter final : public caf::event_based_actor {
 public:
  // `log` and `metrics` must outlive the actor.
  LogWriter(caf::actor_config& config, store::LogStore& log, metrics::NodeMetrics& metrics,
            std::shared_ptr<SharedState> shared, std::shared_ptr<const Listeners> listeners,
            store::FatalHandler fatal);

  caf::behavior make_behavior() override;
  const char* name() const override { return "log_writer"; }
  void on_exit() override;

 private:
  void on_write_persist(WritePersist& request);
  void on_write_queued();
  void on_compact_log(const CompactLog& request);
  void on_withdraw_snapshot(const WithdrawSnapshot& request);
  void on_compact_step();

  store::LogStore& log_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<SharedState> shared_;
  const std::shared_ptr<const Listeners> listeners_;
  const store::FatalHandler fatal_;
  std::vector<consensus::Persist> queued_;
  consensus::Index compact_to_ = 0;
  bool compacting_ = false;
};

}  // namespace mainstay::storage
