// Runs one comparison pass of a reconciliation. It reads all objects of one kind from the external
// system ("there"), and compares them with the hub's records ("here"). This header is private to
// reconcile.hpp.
//
// Records are compared as they are read, so only one hash per record and the differences stay in
// memory. For a ledger, the balances are compared. The hub's balances are summed over the
// dimensions that the external system does not report.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::integration {

// The result of one comparison pass.
struct PassResult {
  WallTime cut;  // Records that changed after this time are not reported as different.
  std::uint64_t equal = 0;
  std::uint64_t pending = 0;  // Objects that differ because a change is in transit.
  // Those pending objects that wait for an open operation or a dead letter, however old.
  std::uint64_t held = 0;
  std::map<std::string, Difference> differences;  // Keyed by Difference::key.
  // Set if nothing was compared although the external system has items, because no record comes
  // from the system that the filter `where` names.
  bool lacks_origin = false;
  // Set if that filter also excludes the records that this adapter imports.
  bool skips_own_records = false;
};

class ReconcilePass {
 public:
  // All references must outlive this object, which is used for a single run.
  ReconcilePass(const AdapterDefinition& definition, const ReconcileDefinition& what,
                Adapter& adapter, cluster::Port& port);

  // Runs the comparison. Errors: those of Adapter::observe() and of the port, too_large, not_found
  // (the collection does not exist) and invalid_argument (a balance lacks its quantity or
  // dimensions).
  Result<PassResult> run();

 private:
  // The two sides of one balance. Its key in `sums_`, the joined dimensions, is called its group.
  struct Sum {
    Decimal here, there;
    std::string id;
    record::Revision revision = 0;
    // These are set if the quantities can be converted. The family is the group without its unit.
    std::string family, item, unit;
    DatedAmounts parts;  // The amounts that make up `here`, by unit.
  };
  using Sums = std::map<std::string, Sum>;
  struct HashOf {
    std::size_t operator()(const Hash128& hash) const { return hash[1]; }
  };

  Result<void> begin();
  Result<void> take(const Observed& observed);
  Result<void> take_record(const record::StateReader& view, const MappedRecord& mapped,
                           const std::string& id);
  Result<void> take_balance(const MappedRecord& mapped, const std::string& id);
  json::Value compared_value(const MappedRecord& mapped) const;
  bool takes_part(const json::Value& value) const;
  Result<void> add(Difference difference);
  Result<void> find_unseen(const record::StateReader& view);
  void check_origin(const record::StateReader& view);
  Result<void> sum_balances(const record::StateReader& view);
  bool is_later_entry(const json::Value& data, const record::Record& stored) const;
  Result<void> undo_later_entries(const record::StateReader& view, WallTime time);
  Result<void> compare_balances(const record::StateReader& view, std::optional<WallTime> observed);
  // These are in pass_units.cpp.
  void find_warehouses(const record::StateReader& view);
  const std::string& compared_as(const std::string& dimension, const std::string& value) const;
  Sum& sum_at(const record::Dimensions& dimensions);
  void merge_units(const record::StateReader& view);
  void sum_entries(const record::StateReader& view, const std::set<std::string>& items,
                   ItemUnits& units, std::map<std::string, DatedAmounts>& families) const;
  Result<void> merge_family(const std::vector<Sums::iterator>& members, const DatedAmounts& here,
                            ItemUnits& units);
  std::string family_of(record::Dimensions dimensions) const;
  bool takes_part_at(const record::Dimensions& dimensions) const;
  void position_waits(const record::Dimensions& dimensions);

  void find_waiting(const record::StateReader& view);
  void mark_in_transit(const record::StateReader& view, const std::string& key);
  void letter_waits(const record::StateReader& view, const LetterRow& letter);
  std::string group_of(const record::Dimensions& dimensions) const;
  void settle(const record::StateReader& view);
  bool changed_lately(const record::StateReader& view, const std::string& key) const;

  const AdapterDefinition& definition_;
  const ReconcileDefinition& what_;
  Adapter& adapter_;
  cluster::Port& port_;
  Where where_, except_;  // The filters, with all names as JSON pointers.
  PassResult result_;
  WallTime summed_until_ = WallTime::max();  // The sums exclude entries after this time.
  std::optional<record::LedgerDeclaration> ledger_;
  std::unordered_set<Hash128, HashOf> seen_;
  // The dimensions that the external system reports.
  std::optional<std::set<std::string>> dimensions_;
  Sums sums_;                      // The balances, by group.
  std::set<std::string> waiting_;  // The keys that have an open operation or a dead letter.
  std::set<std::string> waiting_families_;
  std::set<std::string> locations_;  // The locations that the external system reports.
  // The warehouse of each bin that it does not report separately.
  std::map<std::string, std::string> warehouses_;
  std::set<std::string> waiting_ids_;  // The external IDs that have a dead letter.
};

}  // namespace mainstay::integration
