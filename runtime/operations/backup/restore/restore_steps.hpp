// The part of a restore that only the application which runs the adapters can do. The external
// systems keep what a restore undoes, and these steps prevent duplicate deliveries to them. Every
// function that needs the steps therefore takes them as a required argument.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::backup {

// The outbound operations (actions in external systems) that were completed or discarded after the
// restore point. Each value is the action that stores one of them in the restored cluster.
using UndoneOperations = std::map<std::string, record::Action>;

// The functions only read the view and plan writes. They must be deterministic, because all nodes
// that share a restore plan must make the same writes.
class RestoreSteps {
 public:
  virtual ~RestoreSteps() = default;

  // Returns the declarations of the collections that adapters need and the restored records lack.
  virtual std::vector<record::Action> declare_missing(const record::StateReader& view) const = 0;
  // Returns the writes that make the adapters check their external systems before they send again.
  virtual std::vector<record::Action> verify(const record::StateReader& view,
                                             const std::set<std::string>& adapters) const = 0;

  // Returns whether the rows of the collection are outbound operations.
  virtual bool holds_operations(std::string_view collection) const = 0;
  // Updates `list` with a write of such a row after the restore point. Writes arrive in log order.
  virtual void add_undone(const record::StateReader& restored, const std::string& key,
                          std::string_view row, UndoneOperations& list) const = 0;
  // Called after the log of a later cluster has changed the list from `earlier` to `list`.
  virtual void dispute_undone(const UndoneOperations& earlier, UndoneOperations& list) const = 0;
};

}  // namespace mainstay::backup
