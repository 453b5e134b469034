// One look at a counterpart for reconciliation: everything of a kind that it holds, as it says
// itself, against the records here. Private to reconcile.hpp.
//
// Records are compared as they are read; all that stays in memory is a hash for each of them, and
// the differences. Of a ledger the balances are compared: those that the counterpart gives, by the
// dimensions that it gives, with the sums here over all others.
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

struct Looked {
  WallTime cut;  // what changed here after this is not judged
  std::uint64_t equal = 0;
  std::uint64_t pending = 0;  // differs, and is on its way
  std::uint64_t held = 0;     // of these: by an open effect or a letter, however old
  std::map<std::string, Difference> differences;  // by key
  // Set if nothing was compared although the external system has items, and no record comes from
  // the system that `where` names.
  bool lacks_origin = false;
  bool skips_own_records = false;  // The filter has thereby left out all that the adapter imports.
};

class Look {
 public:
  // All must outlive it; used once.
  Look(const AdapterDefinition& definition, const ReconcileDefinition& what, Adapter& adapter,
       cluster::Port& port);

  // Errors: of Adapter::observe, of the port, too_large, not_found (no such collection here),
  // invalid_argument (a balance without quantity or dimensions).
  Result<Looked> run();

 private:
  struct Sum {
    Decimal here, there;
    std::string id;
    record::Revision revision = 0;
    // These are set if quantities can be converted. A family is a group without its unit.
    std::string family, item, unit;
    DatedAmounts parts;  // Of `here`.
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
  // These are in look_units.cpp.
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
  void waits(const record::StateReader& view, const std::string& key);
  void letter_waits(const record::StateReader& view, const LetterRow& letter);
  std::string group_of(const record::Dimensions& dimensions) const;
  void settle(const record::StateReader& view);
  bool changed_lately(const record::StateReader& view, const std::string& key) const;

  const AdapterDefinition& definition_;
  const ReconcileDefinition& what_;
  Adapter& adapter_;
  cluster::Port& port_;
  Where where_, except_;  // of pointers
  Looked looked_;
  WallTime summed_until_ = WallTime::max();  // The sums leave out later entries.
  std::optional<record::LedgerDeclaration> ledger_;
  std::unordered_set<Hash128, HashOf> seen_;
  std::optional<std::set<std::string>> dimensions_;  // that the counterpart gives
  Sums sums_;                                        // balances, by the joined dimensions
  std::set<std::string> waiting_;                    // keys with an open effect or a letter
  std::set<std::string> waiting_families_;
  std::set<std::string> locations_;                // that the counterpart names
  std::map<std::string, std::string> warehouses_;  // of the bins that it does not know
  std::set<std::string> waiting_ids_;              // the same, by the counterpart's name
};

}  // namespace mainstay::integration
