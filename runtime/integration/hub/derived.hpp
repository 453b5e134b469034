// Maintains the derived fields of canonical (standard) records. The hub computes them from records
// in other collections, called facts, so no external system has to supply them:
//
//   Collection         Derived fields                      Facts
//   orders             shipped, open, status of each line  the order's shipments
//   production_orders  good, scrap, rework, finished       the order's production_reports
//   lot_status         status, and the deciding result     the lot's quality_results
//
// The fields are pure functions of the facts (lattice.hpp). A worker that writes such a record
// fills them in within the same commit. An exporter, which is the worker that sends a collection's
// changes to an external system, updates them in all other cases: when a fact is added, corrected
// or deleted, or when another writer changes the record. The leader does the same for `lot_status`
// (lot_upkeep.hpp), which therefore needs no export.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/canonical/from_facts.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the collection that holds the facts for `collection`, or "" if it has no derived fields.
std::string_view facts_of(std::string_view collection);

// Computes the record's derived fields from the facts in `view`. If no facts remain, it removes the
// fields that it derived earlier. Returns messages for the operator about facts that cannot be
// counted.
Uncounted fill_derived(const record::StateReader& view, std::string_view collection,
                       std::string_view key, json::Value& record);

// Fills in the derived fields of a record that a message is about to write. Orders and
// production orders get them only if an adapter exports their collection. A record
// that is read again unchanged keeps its stored fields, and a delivered shipment keeps its
// `shipped_at`.
void fill_if_kept(const record::StateReader& view, std::string_view collection,
                  std::string_view key, json::Value& record);

// Returns whether a change affects only derived fields. A null value stands for a missing record.
bool only_derives(std::string_view collection, json::Value before, json::Value after);

// Returns the record without its derivable fields, regardless of who wrote them. A lot keeps a
// status that a person or a message has set.
json::Value without_derived(std::string_view collection, json::Value record);

// Returns whether any adapter exports the collection. Its exporter then maintains the derived
// fields and the rows in `hub-references`.
bool is_exported(const record::StateReader& view, std::string_view collection);

// The records that may need an update after a change to a record or fact. They are called the
// followers of that change. Each map is keyed by collection and key.
struct Followers {
  using Records = std::map<std::pair<std::string, std::string>, json::Value>;
  // The rows of `hub-references` to write. Such a row leads from an order or lot number to a record
  // that no index finds by that number. A null value deletes the row.
  Records references;
  // The records whose derived fields must be recomputed. The value is the initial content if the
  // record does not exist yet. With a null value, a missing record is not created.
  Records records;
  // The records that are affected only by an old change, which the exporter reads a second time
  // while catching up. They are updated only if they are not closed and have no derived fields yet.
  // Their uncountable facts cause no dead letter.
  Records untouched;
  // The orders whose shipments changed only because the same message was converted again with a
  // newer mapping. They are updated unless they are closed. Their uncountable facts cause no dead
  // letter.
  Records remapped;
  // Whether to also recompute the records that have a dead letter because some of their facts (the
  // records from which their derived fields are computed) could not be counted. Those facts may
  // have become countable.
  bool retries_letters = false;
};

// Adds to `followers` the changed record itself, and the records that depend on it or did so before
// the change. Only collections that satisfy `wanted` are considered. `is_old` means that the
// exporter has already processed this version of the record.
void add_followers(const record::StateReader& view, std::string_view collection,
                   std::string_view key, const record::Record& record,
                   const std::function<bool(std::string_view)>& wanted, Followers& followers,
                   bool is_old = false);

// Adds the outdated records of single items for the lots in `records` (shared_lots.hpp).
void add_item_statuses(const record::StateReader& view, Followers::Records& records);

// Returns whether the change concerns an export's dead letter for a shipment. That dead letter
// replaces one about the same line in the shipment's order, so the caller sets `retries_letters`.
bool is_shipment_letter(const record::Change& change);

// Updates the records whose derived fields disagree with their facts. A record with uncountable
// facts has a dead letter until they can be counted. Returns Step::idle when all records are up to
// date, or Step::worked if a concurrent write interfered and the caller must call again. The leader
// passes an empty `epoch`, and creates no dead letters.
Result<Step> write_followers(cluster::Port& port, const AdapterEpoch& epoch,
                             const Followers& followers);

}  // namespace mainstay::integration
