// Caches the rows and declarations of the collections that one log entry touches. A collection's
// row holds its ID, record counts and index states, and its declaration holds the user's settings.
// Each row is read once and written back once. This header is private to the state machine's apply
// step.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

// The state of one collection while a log entry is applied. A system collection has a declaration
// but no row.
struct OpenCollection {
  std::string_view name;
  Collection row;
  bool has_row = false;
  bool changed = false;
  InForce in_force;  // The current declaration, which is null if the collection does not exist.

  const Declaration* declaration() const { return in_force.declaration.get(); }
};

class Collections {
 public:
  Collections(StateWriter& state, Declarations& declarations, ClusterVersion version = 1)
      : state_{state}, declarations_{declarations}, version_{version} {}

  // Returns the collection's state. The reference stays valid until the log entry has been applied.
  OpenCollection& find(std::string_view name);
  // Writes the rows that changed.
  void finish();

 private:
  StateWriter& state_;
  Declarations& declarations_;
  ClusterVersion version_;
  std::map<std::string, OpenCollection, std::less<>> open_;
};

}  // namespace mainstay::record
