// Reconciler is the worker that verifies that the records agree with an external system. It always
// reads the external system itself (pass.hpp). A difference must appear in two passes before it
// becomes a discrepancy. The setting `settle` is the time between them:
//
//   compare ──no unknown differences──► done
//      │ unknown differences: wait `settle`, and compare again
//      ▼
//   same difference ──► pending, if it changed recently or has an open operation or dead letter
//                       otherwise a row in hub-discrepancies, until a later run finds it equal
//
// See also docs/integration/hub-rules.md. The worker has no thread of its own, is not
// thread-safe, and may be stopped during any call.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/reconcile/pass.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// What a repair has done about one discrepancy. The values from `no_operation` on leave it open.
enum class Repair : std::uint8_t {
  backfill,
  effect,
  no_operation,
  no_source,
  not_repeatable,
  dead_letter,
  discarded,
  already_received,
};

// The outcome of a repair.
struct RepairCounts {
  // A backfill is a request to read an object from the external system again.
  std::uint64_t backfills = 0;  // Backfills requested for records that the hub lacks.
  // Outbound operations queued again for objects that are missing or different externally.
  std::uint64_t effects = 0;
  std::uint64_t left = 0;  // Discrepancies that cannot be repaired automatically.
  std::map<Repair, std::uint64_t> reasons = {};  // The same discrepancies, by reason.
};

class Reconciler {
 public:
  // All references must outlive the Reconciler.
  Reconciler(const AdapterDefinition& definition, AdapterEpoch epoch, ExtendedAdapter& adapter,
             cluster::Port& port);

  // Runs one `reconcile` or `repair` command, or one reconciliation that is due. It fails if the
  // cluster cannot be read or written. The caller must then create another Reconciler.
  Result<Step> step();
  // Returns how long to wait after an idle step.
  Millis pause() const { return pause_; }

  // Runs one complete reconciliation and stores its results. If reading the external system fails,
  // nothing is stored. It also fails if the cluster cannot be read or written, with too_large (too
  // many items or differences), and with precondition_failed (the adapter's epoch has ended).
  Result<ReconciliationRow> run(const ReconcileDefinition& what);
  // Repairs the discrepancy `key`, if that is possible without applying anything twice. An empty
  // key selects all open discrepancies, except those whose operation an operator has discarded. It
  // fails if the cluster cannot be read or written.
  Result<RepairCounts> repair(const ReconcileDefinition& what, const std::string& key);

 private:
  // The open and explained discrepancies, by key.
  using Known = std::map<std::string, DiscrepancyRow>;

  Result<Step> run_command(CommandRow command);
  Result<Step> run_due(const ReconcileDefinition& what);
  Result<json::Value> carry_out(const CommandRow& command);
  // Converts the result of the step's last write into the result of step().
  Result<Step> finish(Result<void> result);

  Result<void> wait_settled(const ReconcileDefinition& what);
  // Reads the stored discrepancies that are not resolved.
  Known known(const record::StateReader& view, const ReconcileDefinition& what) const;
  ReconciliationRow row_before(const record::StateReader& view,
                               const ReconcileDefinition& what) const;
  Result<void> write(std::vector<record::Action> actions,
                     std::vector<record::RecordCheck> checks = {});
  // Returns the writes that store the results of a run, and updates the summary `row`.
  std::vector<record::Action> row_changes(const ReconcileDefinition& what,
                                          const PassResult& pass_result, Known before,
                                          ReconciliationRow& row) const;
  Result<void> record_failure(const ReconcileDefinition& what, const Error& error);
  Result<Repair> ask_backfill(const ReconcileDefinition& what, const DiscrepancyRow& row);
  Result<Repair> send_again(const DiscrepancyRow& row, const std::string& key,
                            const record::Record& record, bool is_named);
  Result<Repair> repeat_effect(const DiscrepancyRow& row, const std::string& key,
                               const record::Record& record, EffectRow effect);

  const AdapterDefinition& definition_;
  const AdapterEpoch epoch_;
  ExtendedAdapter& adapter_;
  cluster::Port& port_;
  Millis pause_{};
  bool ended_ = false;
  // The time of each reconciliation's last failed run.
  std::map<std::string, MonotonicTime> failed_;
};

// Returns the reconciliation's row after a run. `before` is the row from the previous run, and
// `explained` is the number of differences that an operator has accepted.
//
// `verified_through` is the time up to which all data is known to agree. It advances to the run's
// `cut`, or to the previous run's if an object is pending, only under four conditions. No
// discrepancy is open, no difference waits for a dead letter or an operation, none has stayed
// pending since the previous run, and that run was recent and passed too. An intermittent
// difference or a gap in the runs therefore delays it by one more run.
ReconciliationRow judged(const ReconcileDefinition& what, const PassResult& pass_result,
                         std::uint64_t explained, ReconciliationRow before);

}  // namespace mainstay::integration
