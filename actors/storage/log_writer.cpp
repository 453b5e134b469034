#include "actors/storage/log_writer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/kit/errors.hpp"
#include "actors/kit/mailbox.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::storage {

LogWriter::LogWriter(caf::actor_config& config, store::LogStore& log, metrics::NodeMetrics& metrics,
                     std::shared_ptr<SharedState> shared,
                     std::shared_ptr<const Listeners> listeners, store::FatalHandler fatal)
    : caf::event_based_actor{config},
      log_{log},
      metrics_{metrics},
      shared_{std::move(shared)},
      listeners_{std::move(listeners)},
      fatal_{std::move(fatal)} {}

caf::behavior LogWriter::make_behavior() {
  kit::route_errors(*this, "log_writer");
  return {
      [this](WritePersist& request) { on_write_persist(request); },
      [this](WriteQueued) { on_write_queued(); },
      [this](const CompactLog& request) { on_compact_log(request); },
      [this](const WithdrawSnapshot& request) { on_withdraw_snapshot(request); },
      [this](CompactStep) { on_compact_step(); },
  };
}

// The log's open write transaction belongs to this thread, so it must be committed here.
void LogWriter::on_exit() {
  if (const auto settled = log_.settle(); !settled)
    log_warn("log_writer",
             "cannot close the log cleanly, so the node will recover the log automatically at its "
             "next start: {}",
             to_string(settled.error()));
}

// Queues a request for the next commit. If other messages are waiting, the commit is deferred with
// a WriteQueued message at the end of the mailbox. When that message arrives, all earlier requests
// are in `queued_`.
void LogWriter::on_write_persist(WritePersist& request) {
  queued_.push_back(std::move(request.persist));
  if (queued_.size() > 1) return;
  if (kit::nothing_else_waits(*this)) return on_write_queued();
  send(this, WriteQueued{});
}

void LogWriter::on_write_queued() {
  std::vector<const consensus::Persist*> persists;
  std::size_t entries = 0;
  for (const consensus::Persist& persist : queued_) {
    persists.push_back(&persist);
    entries += persist.entries.size();
  }
  const auto start = sys::system_clock().monotonic();
  shared_->log_write_began = start.time_since_epoch().count();
  if (const auto written = log_.write(persists); !written) fatal_(written.error());
  const auto time = sys::system_clock().monotonic() - start;
  shared_->log_write_began = 0;
  shared_->log_write_slowest_ns = std::max(shared_->log_write_slowest_ns.load(), time.count());
  const std::chrono::duration<double> took = time;
  const std::uint64_t sequence = queued_.back().mark.sequence;
  queued_.clear();
  shared_->log_used = log_.usage().used_bytes;  // The replica throttles writes based on this value.
  listeners_->persisted(PersistDone{sequence});
  metrics_.log_write.observe(took.count());
  metrics_.log_writes.add();
  metrics_.log_written_entries.add(static_cast<double>(entries));
  if (took > std::chrono::milliseconds{limits::disk_stall_ms_max})
    log_warn("log_writer", "the disk is slow: writing and flushing log entries took {:.0f} ms",
             took.count() * 1000);
}

void LogWriter::on_compact_log(const CompactLog& request) {
  if (request.snapshot.index > log_.snapshot().index)
    if (const auto published = log_.set_snapshot(request.snapshot); !published)
      fatal_(published.error());
  compact_to_ = std::max(compact_to_, request.to);
  if (!std::exchange(compacting_, true)) send(this, CompactStep{});
}

void LogWriter::on_withdraw_snapshot(const WithdrawSnapshot& request) {
  if (log_.snapshot().id != request.id) return;
  if (const auto withdrawn = log_.set_snapshot({}); !withdrawn) fatal_(withdrawn.error());
}

// Compacts the log in small steps, so that a write waits for at most one step.
void LogWriter::on_compact_step() {
  const consensus::Index before = log_.first_index();
  const consensus::Index to = std::min(compact_to_, log_.last_index());
  compacting_ = false;
  if (to < before) return;
  const auto first = log_.compact(to);
  if (!first) fatal_(first.error());
  shared_->log_used = log_.usage().used_bytes;
  // Continue if this step has made progress and has not reached `to` yet.
  if (*first > before && *first <= to) {
    compacting_ = true;
    send(this, CompactStep{});
  }
}

}  // namespace mainstay::storage
