// ReconcilePass compares one collection of the hub ("here") with the objects that an adapter reads
// from its external system ("there"), and returns the differences. It writes nothing. Records are
// compared as they are read, so only one hash per record and the differences stay in memory.
//
// A difference is "pending", and is not reported, if a change that is still in transit may explain
// it. That applies if the record changed after the cut (see PassResult), or if the difference is
// "held". A difference is held if an open outbound operation or a dead letter concerns its record.
// The members named `waiting…` collect these records.
//
// For a ledger, the balances are compared. A balance is identified by its dimensions, such as item,
// location and unit. The hub's balances are summed over the dimensions that the external system
// does not report.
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
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/integration/extended_adapter.hpp"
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
  // The pending objects that wait for an open operation or a dead letter, however old their change
  // is.
  std::uint64_t held = 0;
  std::set<std::string> pending_keys;  // The keys of the differences that count as pending.
  std::map<std::string, Difference> differences;  // Keyed by Difference::key.
  // Set if nothing was compared although the external system has items, because no record comes
  // from the system that the filter `where` names.
  bool lacks_origin = false;
};

class ReconcilePass {
 public:
  // All references must outlive this object, which is used for a single run.
  ReconcilePass(const AdapterDefinition& definition, const ReconcileDefinition& what,
                ExtendedAdapter& adapter, cluster::Port& port);

  // Runs the comparison. Passes on errors from reading the external system or the cluster. It also
  // fails with too_large (too many items or differences), not_found (the collection does not exist)
  // and invalid_argument (a balance has no valid quantity, dimensions or time).
  Result<PassResult> run();

 private:
  // The two sides of one balance. Its key in `sums_`, the joined dimensions, is called its group.
  struct Sum {
    Decimal here, there;
    // The balance's ID in the external system, or "" if that system did not report it.
    std::string id;
    // The latest revision that changed the hub's side.
    record::Revision revision = 0;
    // These are set if the quantities can be converted between units. The family is the group
    // without its unit, so the balances of one item in pieces and in boxes share a family.
    std::string family, item, unit;
    DatedAmounts parts;  // The amounts that make up `here`, by unit.
  };
  using Sums = std::map<std::string, Sum>;
  struct HashOf {
    std::size_t operator()(const Hash128& hash) const { return hash[1]; }
  };

  // Sets the cut, and reads the collection's declaration.
  Result<void> begin();
  // Maps one external object, and passes each resulting record to take_record() or take_balance().
  // take_record() compares it with the hub's record, and take_balance() adds it to `sums_`. `id` is
  // the object's ID in the external system.
  Result<void> take(const Observed& observed);
  Result<void> take_record(const record::StateReader& view, const MappedRecord& mapped,
                           const std::string& id);
  Result<void> take_balance(const MappedRecord& mapped, const std::string& id);
  // Reads the time at which the external system had this balance, if the mapping supplies it.
  Result<void> take_cutoff(const json::Value& balance, const std::string& id);
  // Returns the external value in the form in which the hub would store it.
  json::Value compared_value(const MappedRecord& mapped) const;
  // Returns whether the reconciliation's filter accepts the value.
  bool takes_part(const json::Value& value) const;
  Result<void> add(Difference difference);
  // Reports the hub's records that the external system did not return.
  Result<void> find_unseen(const record::StateReader& view);
  // Sets `lacks_origin` in the result.
  void check_origin(const record::StateReader& view);
  // Adds the hub's balances to `sums_`.
  Result<void> sum_balances(const record::StateReader& view);
  // Returns whether a ledger entry is later than `summed_until_`.
  bool is_later_entry(const json::Value& data, const record::Record& stored) const;
  // Rolls the hub's balances back to `time`.
  Result<void> undo_later_entries(const record::StateReader& view, WallTime time);
  // `observed` is the time of the external data, if that data is an earlier snapshot.
  Result<void> compare_balances(const record::StateReader& view, std::optional<WallTime> observed);
  // The functions from here to position_waits() are in pass_units.cpp.
  //
  // Fills `warehouses_` with the bins whose stock is compared as part of their warehouse.
  void find_warehouses(const record::StateReader& view);
  // Returns the warehouse for a bin that is compared as part of it, and otherwise `value`.
  const std::string& compared_as(const std::string& dimension, const std::string& value) const;
  // Returns the balance's entry in `sums_`, which is created if necessary.
  Sum& sum_at(const record::Dimensions& dimensions);
  // A family is the set of balances that differ only in their unit. Converts each family whose two
  // sides disagree to a single unit, with merge_family().
  void merge_units(const record::StateReader& view);
  // Sums the ledger entries of items whose conversion factors have changed over time, by family.
  void sum_entries(const record::StateReader& view, const std::set<std::string>& items,
                   ItemUnits& units, std::map<std::string, DatedAmounts>& families) const;
  // Merges the balances of one family into one. `here` holds the hub's amounts for that family.
  Result<void> merge_family(const std::vector<Sums::iterator>& members, const DatedAmounts& here,
                            ItemUnits& units);
  std::string family_of(record::Dimensions dimensions) const;
  // Returns whether the reconciliation's filter accepts the balance with these dimensions.
  bool takes_part_at(const record::Dimensions& dimensions) const;
  // Marks a balance as affected by a change that is in transit.
  void position_waits(const record::Dimensions& dimensions);

  // Fills the `waiting…` members from the adapter's open operations and dead letters.
  void find_waiting(const record::StateReader& view);
  // Marks the record `key` as waiting or, for a ledger entry, the two balances that it changes.
  void mark_in_transit(const record::StateReader& view, const std::string& key);
  // Marks the records or balances that this dead letter would change.
  void letter_waits(const record::StateReader& view, const LetterRow& letter);
  std::string group_of(const record::Dimensions& dimensions) const;
  // Moves a difference to the pending count if its change is in transit, or if its record changed
  // after PassResult::cut.
  void settle(const record::StateReader& view);
  bool changed_lately(const record::StateReader& view, const std::string& key) const;

  const AdapterDefinition& definition_;
  const ReconcileDefinition& what_;
  ExtendedAdapter& adapter_;
  cluster::Port& port_;
  Where where_, except_;  // The filters, with all names as JSON pointers.
  PassResult result_;
  std::optional<WallTime> stated_cutoff_;    // The time that the external balances state.
  WallTime summed_until_ = WallTime::max();  // The sums exclude entries after this time.
  std::optional<record::LedgerDeclaration> ledger_;
  // The hashes of the record keys that the external system has returned.
  std::unordered_set<Hash128, HashOf> seen_;
  bool has_record_of_object_ = false;  // Whether the hub has a record under any of these keys.
  // The dimensions that the external system reports.
  std::optional<std::set<std::string>> dimensions_;
  Sums sums_;                      // The balances, by group.
  std::set<std::string> waiting_;  // The keys that have an open operation or a dead letter.
  std::set<std::string> waiting_families_;
  std::set<std::string> locations_;  // The locations that the external system reports.
  // The warehouse of each bin, if the external system reports only the warehouse as a whole.
  std::map<std::string, std::string> warehouses_;
  std::set<std::string> waiting_ids_;  // The external IDs that have a dead letter.
};

}  // namespace mainstay::integration
