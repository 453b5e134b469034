#include "actors/adapter_host/jobs.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/adapter_host/adapter_metrics.hpp"
#include "actors/adapter_host/guarded_adapter.hpp"
#include "runtime/integration/hub/inbound/position.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/outbound/numbers.hpp"
#include "runtime/integration/hub/reconcile/reconcile.hpp"
#include "runtime/integration/hub/status/setup.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::adapter_host {

// A job runs one class of the integration hub step by step, and publishes its metrics:
//
//   SourceJob     Source      fetches inbound messages and commits them as records
//   ExportJob     Exporter    turns record changes into queued outbound operations
//   LaneJob       Lane        sends the queued operations
//   ReconcileJob  Reconciler  compares the records with the external system's data
//
// An Adapter speaks the external system's protocol. A NodePort is a job's connection to the
// cluster, through which it reads and commits.
namespace {

using integration::ExtendedAdapter;
using integration::Step;

Result<std::unique_ptr<ExtendedAdapter>> make_adapter(const JobParts& parts) {
  integration::AdapterContext context;
  context.name = parts.definition->name;
  context.settings = parts.definition->settings;
  context.call_timeout = parts.definition->effects.call_timeout;
  context.directory = parts.definition->directory;
  TRY_ASSIGN(auto adapter, parts.kinds->make(parts.definition->kind, context));
  return guarded(std::move(adapter));
}

// Returns the author that the record history shows for this adapter's writes.
Bytes author_of_job(const JobParts& parts) {
  return record::encode_author({record::AuthorKind::adapter, parts.definition->name});
}

// The objects that read from the external system: an Adapter, the Source that fetches and commits
// its messages, and their metrics. They are replaced together when the read position changes.
struct Reading {
  Reading(const JobParts& parts, std::unique_ptr<ExtendedAdapter> made, cluster::Port& port)
      : adapter{std::move(made)},
        source{*parts.definition, parts.epoch, *adapter, port, *parts.random},
        metrics{*parts.registry, parts.definition->name} {}

  const std::unique_ptr<ExtendedAdapter> adapter;
  integration::Source source;
  SourceMetrics metrics;
};

// Reads inbound messages. Between steps, it also executes an operator's request to change the read
// position.
class SourceJob final : public Job {
 public:
  SourceJob(const JobParts& parts, std::unique_ptr<ExtendedAdapter> adapter)
      : parts_{parts},
        port_{*parts.cluster, *parts.clock, parts.stopping, author_of_job(parts)},
        numbers_{parts.epoch, port_} {
    start(std::move(adapter));
  }
  Result<Step> step() override {
    if (port_.monotonic() >= next_collection_check_) {
      next_collection_check_ = port_.monotonic() + check_collections_every;
      // Raises a notice for each collection that the source writes to but that has no schema.
      TRY(report_bare_collections(port_, parts_.epoch, *parts_.definition->source));
    }
    TRY_ASSIGN(auto asked, asked_position());
    return asked ? reposition(*std::move(asked)) : reading_->source.step();
  }
  void show() override { reading_->metrics.show(reading_->source); }
  Millis pause() const override { return reading_->source.pause(); }
  bool follows_records() const override { return false; }

 private:
  static constexpr Millis position_poll_interval{500};
  static constexpr Millis check_collections_every{10'000};

  void start(std::unique_ptr<ExtendedAdapter> adapter) {
    adapter->take_numbers(numbers_);
    adapter->take_notices(integration::notice_board(port_, parts_.epoch));
    reading_ = std::make_unique<Reading>(parts_, std::move(adapter), port_);
  }

  // Returns an operator's pending request to change the read position, if there is one.
  Result<std::optional<integration::CommandRow>> asked_position() {
    if (port_.monotonic() < next_poll_) return std::optional<integration::CommandRow>{};
    next_poll_ = port_.monotonic() + position_poll_interval;
    TRY_ASSIGN(const auto view, port_.view());
    return integration::pending_position(*view, parts_.epoch.adapter);
  }

  // Changes the read position. The Adapter object is replaced, because it may hold state for the
  // old position. Only one Adapter exists at a time, because it may own a network port or a
  // session. The worker does not use this job again after an error or after the epoch has ended.
  Result<Step> reposition(integration::CommandRow command) {
    show();
    reading_.reset();
    // A temporary Adapter tests the requested position with one fetch before it is saved.
    TRY_ASSIGN(auto trial, make_adapter(parts_));
    trial->take_numbers(numbers_);
    TRY_ASSIGN(const Step step,
               integration::change_position(port_, parts_.epoch, std::move(command), *trial));
    trial.reset();
    if (step == Step::ended) return step;
    TRY_ASSIGN(auto adapter, make_adapter(parts_));
    start(std::move(adapter));
    return Step::worked;
  }

  const JobParts parts_;
  cluster::NodePort port_;
  integration::HubNumbers numbers_;
  std::unique_ptr<Reading> reading_;
  MonotonicTime next_poll_{};
  MonotonicTime next_collection_check_{};
};

// Turns record changes into queued outbound operations, which the LaneJobs send.
class ExportJob final : public Job {
 public:
  ExportJob(const JobParts& parts, bool is_idempotent)
      : parts_{parts},
        port_{*parts.cluster, *parts.clock, parts.stopping, author_of_job(parts)},
        exporter_{*parts_.definition, parts.epoch, port_, is_idempotent},
        metrics_{*parts.registry, parts.definition->name} {}
  Result<Step> step() override { return exporter_.step(); }
  void show() override { metrics_.show(exporter_); }
  Millis pause() const override { return Millis{1'000}; }
  bool follows_records() const override { return true; }

 private:
  const JobParts parts_;
  cluster::NodePort port_;
  integration::Exporter exporter_;
  ExportMetrics metrics_;
};

// Runs one delivery worker (a Lane), which sends outbound operations to the external system.
class LaneJob final : public Job {
 public:
  LaneJob(const JobParts& parts, std::size_t number, std::unique_ptr<ExtendedAdapter> adapter)
      : parts_{parts},
        adapter_{std::move(adapter)},
        port_{*parts.cluster, *parts.clock, parts.stopping, author_of_job(parts)},
        numbers_{parts.epoch, port_},
        lane_{*parts_.definition, parts.epoch, number, *adapter_, port_, *parts.random},
        metrics_{*parts.registry, parts.definition->name, number} {
    adapter_->take_numbers(numbers_);
    adapter_->take_notices(integration::notice_board(port_, parts.epoch));
  }
  Result<Step> step() override { return lane_.step(); }
  void show() override { metrics_.show(lane_); }
  Millis pause() const override { return lane_.pause(); }
  bool follows_records() const override { return true; }

 private:
  const JobParts parts_;
  const std::unique_ptr<ExtendedAdapter> adapter_;
  cluster::NodePort port_;
  integration::HubNumbers numbers_;
  integration::Lane lane_;
  LaneMetrics metrics_;
};

// Compares the records with the external system's data, to find discrepancies.
class ReconcileJob final : public Job {
 public:
  ReconcileJob(const JobParts& parts, std::unique_ptr<ExtendedAdapter> adapter)
      : parts_{parts},
        adapter_{std::move(adapter)},
        port_{*parts.cluster, *parts.clock, parts.stopping, author_of_job(parts)},
        reconciler_{*parts_.definition, parts.epoch, *adapter_, port_} {
    adapter_->take_notices(integration::notice_board(port_, parts.epoch));
  }
  Result<Step> step() override { return reconciler_.step(); }
  void show() override {
    if (const auto view = port_.view())
      show_reconciliations(*parts_.registry, **view, parts_.definition->name);
  }
  Millis pause() const override { return std::min(reconciler_.pause(), request_poll_interval); }
  bool follows_records() const override { return false; }

 private:
  // How often the job checks whether an operator has requested a reconciliation.
  static constexpr Millis request_poll_interval{500};

  const JobParts parts_;
  const std::unique_ptr<ExtendedAdapter> adapter_;
  cluster::NodePort port_;
  integration::Reconciler reconciler_;
};

}  // namespace

std::vector<NamedJob> jobs_of(const JobParts& parts) {
  const integration::AdapterDefinition& definition = *parts.definition;
  std::vector<NamedJob> jobs;
  if (definition.source)
    jobs.push_back({definition.name + "/source", [parts]() -> Result<std::unique_ptr<Job>> {
                      TRY_ASSIGN(auto adapter, make_adapter(parts));
                      return std::make_unique<SourceJob>(parts, std::move(adapter));
                    }});
  if (!definition.reconciles.empty())
    jobs.push_back({definition.name + "/reconcile", [parts]() -> Result<std::unique_ptr<Job>> {
                      TRY_ASSIGN(auto adapter, make_adapter(parts));
                      return std::make_unique<ReconcileJob>(parts, std::move(adapter));
                    }});
  if (definition.exports.empty()) return jobs;
  jobs.push_back({definition.name + "/export", [parts]() -> Result<std::unique_ptr<Job>> {
                    TRY_ASSIGN(const auto adapter, make_adapter(parts));
                    return std::make_unique<ExportJob>(parts, adapter->traits().idempotent);
                  }});
  for (std::size_t number = 0; number < definition.effects.lanes; ++number)
    jobs.push_back({definition.name + "/lane-" + std::to_string(number),
                    [parts, number]() -> Result<std::unique_ptr<Job>> {
                      TRY_ASSIGN(auto adapter, make_adapter(parts));
                      return std::make_unique<LaneJob>(parts, number, std::move(adapter));
                    }});
  return jobs;
}

}  // namespace mainstay::adapter_host
